package io.neurocache.edge.cache.inspection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.LruTable;
import io.neurocache.edge.model.environment.StateFile;
import io.neurocache.edge.model.environment.SteadyClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Remembers which sites lack the <i>marks</i> of their application, such as WordPress's {@code
 * Link} header, because their operators have removed them.
 *
 * <p>Only a visitor's response can show that, because a firewall may have banned the node. That ban
 * may also apply to the visitors' requests, which come from the same address, so a single page with
 * marks outweighs all pages without them for several days. An operator may well restart the node
 * during a ban, so the time of that page is saved in a file.
 *
 * <p>An unknown site is assumed to have marks. This class is thread-safe.
 */
final class PageMarks {
    /**
     * How long marks are expected after they were last seen. This outlasts a ban over a weekend.
     */
    private static final Duration MEMORY = Duration.ofDays(3);

    /** How often the time of a site's marks is updated, which limits the writes to the file. */
    private static final Duration PRECISION = Duration.ofHours(1);

    /** The heap limit of the table, which is enough for several thousand sites. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int SITE_BYTES = 32;

    private final SteadyClock clock;
    private final StateFile file;
    private final Executor writer;

    // Guarded by this.
    private final LruTable<Site> sites = new LruTable<>(MAX_BYTES);
    private boolean isUnsaved;

    /** Whether a site has marks, and when a page showed that. */
    private record Site(String name, boolean hasMarks, long seenMillis) {}

    PageMarks(SteadyClock clock, Path path, Executor writer) {
        this.clock = clock;
        this.file = new StateFile(path, "a firewall's captcha may be cached after a restart");
        this.writer = writer;
        file.read(saved ->
                Files.readAllLines(saved).stream()
                        .map(line -> line.split(" ", 2))
                        .filter(words -> words.length == 2)
                        .forEach(words ->
                                put(
                                        new Site(
                                                words[1],
                                                /* hasMarks= */ true,
                                                Long.parseLong(words[0])))));
    }

    private void put(Site site) {
        sites.put(site.name, site, SITE_BYTES);
    }

    /** Returns whether a visitor has got a page without marks, and no recent page has had any. */
    synchronized boolean areAbsent(String site) {
        Site known = sites.get(site);
        return known != null && !known.hasMarks;
    }

    /** Learns from a page that a visitor or the node itself has received. */
    synchronized void learn(String site, boolean isForVisitor, boolean hasMarks) {
        if ((hasMarks || isForVisitor) && !hadMarksWithin(site, hasMarks ? PRECISION : MEMORY)) {
            put(new Site(site, hasMarks, clock.millis()));
            if (hasMarks && !isUnsaved) {
                isUnsaved = true;
                writer.execute(() -> file.write(this::takeUnsaved));
            }
        }
    }

    private boolean hadMarksWithin(String site, Duration period) {
        Site known = sites.get(site);
        return known != null
                && known.hasMarks
                && clock.millis() - known.seenMillis < period.toMillis();
    }

    private synchronized byte[] takeUnsaved() {
        isUnsaved = false;
        return sites.values().stream()
                .filter(Site::hasMarks)
                .map(site -> site.seenMillis + " " + site.name + "\n")
                .collect(Collectors.joining())
                .getBytes(UTF_8);
    }
}
