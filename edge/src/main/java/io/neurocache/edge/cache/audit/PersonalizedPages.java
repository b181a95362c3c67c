package io.neurocache.edge.cache.audit;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.LruTable;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.AuditLog;
import io.neurocache.edge.model.insight.PersonalizedPage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the {@link Evidence} for the pages that differ between visitors.
 *
 * <p>When an edge stops sharing a page, it purges the page together with a <i>notice</i>, a
 * reserved key that names the page and the kinds of visitors who got their own version. The notice
 * thereby reaches every edge, with the same guarantees as any purge. An edge that joins later finds
 * it in the cluster's purge history. Each edge saves its notices in a file, and uses its own checks
 * to decide when to resume sharing.
 *
 * <p>Notices are much smaller than evidence, so many more of them are kept. If a page's evidence
 * was dropped to make room, the next check rebuilds it from the notice. When sharing resumes, the
 * notice is <i>lifted</i> rather than deleted, so that the edge can take precautions in case the
 * page is still personalized.
 *
 * <p>This class is thread-safe.
 */
public final class PersonalizedPages {
    /** The maximum URL length of a page that is checked for personalization. */
    public static final int MAX_URL_CHARS = 700;

    /** The maximum length of a notice, which leaves room for its witnesses and a host name. */
    private static final int MAX_NOTICE_CHARS = MAX_URL_CHARS + 400;

    private static final Logger LOG = LoggerFactory.getLogger(PersonalizedPages.class);
    private static final Pattern NOTICE =
            Pattern.compile(
                    Purge.NOTICE_PREFIX
                            + "(%1$s(?:-%1$s){0,2})/([^/]+)/(https?://[!-~]+)"
                                    .formatted(Evidence.Summary.SYNTAX));
    private static final Pattern POSITION =
            Pattern.compile("log ([0-9a-f]{1,16}) index ([0-9a-f]{1,16})");
    private static final int MAX_PAGES = 1_024;
    private static final int MAX_NOTICE_BYTES = 24 << 20;

    /** The estimated heap usage of a notice, not counting its site name and URL. */
    private static final int NOTICE_OVERHEAD_BYTES = 400;

    /** The text that precedes a lifted notice in the file. */
    private static final String LIFTED = "lifted ";

    /** How long a page is checked more often after its sharing has resumed. */
    private static final long RECHECK_NANOS = Duration.ofDays(1).toNanos();

    /**
     * How long a page must go without a detected difference before sharing can resume, indexed by
     * the number of times that it has resumed before. The wait grows so that sharing does not keep
     * resuming if the affected visitors come only rarely.
     */
    private static final List<Duration> HOLDS =
            List.of(Duration.ofSeconds(30), Duration.ofMinutes(30), Duration.ofDays(1));

    private final SteadyClock clock;
    private final Worker worker;
    private final Path file;

    /**
     * The evidence for each URL. It is read without a lock, but modified only while holding this
     * object's lock.
     */
    private final Map<String, Evidence> pages = new ConcurrentHashMap<>();

    /** The notices by URL, including lifted ones. The locking rules for {@link #pages} apply. */
    private final Map<String, Notice> notices = new ConcurrentHashMap<>();

    /**
     * The keys of {@link #notices}, in the order in which they are evicted when the memory limit is
     * reached. Lifted notices come first, followed by the others from oldest to newest. Guarded by
     * this.
     */
    private final SequencedSet<String> noticeOrder = new LinkedHashSet<>();

    /** The estimated heap usage of all notices. Guarded by this. */
    private int noticeBytes;

    /** How often sharing has resumed for each URL. Guarded by this. */
    private final LruTable<Integer> resumptions = new LruTable<>(256 << 10);

    private final AtomicBoolean isSaveQueued = new AtomicBoolean();

    /** The last entry of the cluster's Raft log whose notices this edge has applied. */
    private volatile Position position = new Position(0, 0);

    /**
     * A position in the cluster's Raft log.
     *
     * @param log an ID that changes if the log is replaced, which makes earlier indexes meaningless
     * @param index the index of an entry in that log
     */
    private record Position(long log, long index) {
        String toLine() {
            return "log %x index %x".formatted(log, index);
        }
    }

    /**
     * States that the sharing of a page was stopped because the page differed between visitors.
     *
     * @param witnesses up to three of the visitors who got their own version
     * @param nanos when this edge last saw or heard of a difference, or when it lifted the notice
     * @param isLifted whether this edge has resumed sharing the page
     */
    private record Notice(
            String site, List<Evidence.Summary> witnesses, long nanos, boolean isLifted) {
        Notice(String site, List<Evidence.Summary> witnesses, long nanos) {
            this(site, witnesses, nanos, /* isLifted= */ false);
        }

        String toLine(String url) {
            return (isLifted ? LIFTED : "") + toKey(url);
        }

        String toKey(String url) {
            return Purge.NOTICE_PREFIX
                    + witnesses.stream()
                            .map(Evidence.Summary::format)
                            .collect(Collectors.joining("-"))
                    + "/"
                    + site
                    + "/"
                    + url;
        }
    }

    /** Restores the notices from a file, if it exists. The worker is used to write that file. */
    public PersonalizedPages(SteadyClock clock, Worker worker, Path file) {
        this.clock = clock;
        this.worker = worker;
        this.file = file;
        try {
            if (Files.exists(file)) {
                // Backdate the notices, or every restart would raise a problem for pages that have
                // since been made private.
                long nanos = clock.nanoTime() - Evidence.RECENT_NANOS;
                Files.readAllLines(file, StandardCharsets.ISO_8859_1)
                        .forEach(line -> restore(line, nanos));
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot read {}, so personalized pages are shared until they are detected"
                            + " again: {}",
                    file,
                    e.getMessage());
        }
    }

    /**
     * Returns whether there is any evidence about a page. This is cheap enough to call for every
     * request.
     */
    public boolean contains(String key) {
        return isUnshared(key) || (!pages.isEmpty() && find(key) != null);
    }

    /** Returns whether a page was found to differ between visitors within the last hour. */
    public synchronized boolean differedRecently(String key) {
        Evidence evidence = find(key);
        return evidence != null && evidence.isRecent(clock.nanoTime());
    }

    private boolean isUnshared(String key) {
        return !notices.isEmpty() && activeNotice(CacheKey.unconditional(key)) != null;
    }

    private @Nullable Notice activeNotice(String url) {
        Notice notice = notices.get(url);
        return notice == null || notice.isLifted() ? null : notice;
    }

    /**
     * Returns whether the sharing of a page resumed within the last day, and a check of this
     * visitor could show that it resumed by mistake.
     */
    public boolean needsRecheck(String key, Witness visitor) {
        Notice notice = notices.get(CacheKey.unconditional(key));
        return notice != null
                && notice.isLifted()
                && clock.nanoTime() - notice.nanos() < RECHECK_NANOS
                && (visitor.isMember()
                        || notice.witnesses().stream()
                                .anyMatch(each -> !Witness.isMember(each.kind())));
    }

    /**
     * Returns whether the sharing of a page was ever stopped, even if it has resumed since. This is
     * cheap enough to call for every request.
     */
    public boolean wasEverUnshared(String key) {
        return !notices.isEmpty() && notices.containsKey(CacheKey.unconditional(key));
    }

    private @Nullable Evidence find(String key) {
        return pages.get(CacheKey.unconditional(key));
    }

    /** Returns whether a visitor must get a page from the origin. */
    public boolean excludes(String key, Witness visitor) {
        Evidence evidence = find(key);
        return isUnshared(key) || (evidence != null && evidence.excludes(visitor));
    }

    /**
     * Decides whether a hit should be checked in addition to the routine samples, because its page
     * may be personalized. If so, returns the network in which the difference was seen.
     */
    public Optional<Network> takeFollowUp(String key, Witness visitor) {
        Evidence evidence = find(key);
        return evidence == null ? Optional.empty() : evidence.takeFollowUp(visitor);
    }

    /**
     * Records that a visitor received a personalized response. Returns the notice for the other
     * edges if the page is no longer shared as a result.
     */
    public synchronized Optional<String> differed(
            String site, String key, Witness witness, PageSize size) {
        String url = CacheKey.unconditional(key);
        Evidence evidence = open(site, url);
        boolean wasShared = evidence.isShared();
        evidence.differed(witness, size, clock.nanoTime());
        if (evidence.isShared()) {
            return Optional.empty();
        }
        var notice = new Notice(site, evidence.summaries(), clock.nanoTime());
        putNotice(url, notice);
        if (!wasShared) {
            return Optional.empty();
        }
        saveLater();
        return Optional.of(notice.toKey(url));
    }

    /**
     * Records that a visitor received the same page as an anonymous client.
     *
     * @param coversMembers whether the result also applies to visitors with credentials
     * @param beforeResuming an action that runs first if this result causes sharing to resume. It
     *     must not block.
     */
    public synchronized void agreed(
            String key,
            Witness witness,
            PageSize size,
            boolean coversMembers,
            Runnable beforeResuming) {
        String url = CacheKey.unconditional(key);
        Notice notice = activeNotice(url);
        Evidence evidence = notice == null ? pages.get(url) : open(notice.site(), url);
        if (evidence == null) {
            return;
        }
        evidence.agreed(witness, size, coversMembers, clock.nanoTime());
        if (notice != null && evidence.isShared()) {
            LOG.info(
                    "sharing {} again, because recent checks found no differences between visitors",
                    AuditLog.urlOf(url));
            resumptions.put(url, Math.min(resumptionsOf(url) + 1, HOLDS.size() - 1), 0);
            beforeResuming.run();
            lift(url, notice.site(), notice.witnesses());
            saveLater();
        } else if (isObsolete(evidence)) {
            pages.remove(url);
        }
    }

    /**
     * Prepares to receive notices from the given Raft log. Call this before {@link #apply}. If the
     * log has been replaced or truncated since the file was saved, its new entries are applied even
     * though their indexes were used before.
     *
     * @param log the ID of the log
     * @param lastIndex the index of the last entry in the log
     */
    public synchronized void attach(long log, long lastIndex) {
        Position saved = position;
        position = new Position(log, log == saved.log() ? Math.min(saved.index(), lastIndex) : 0);
        if (position.index() != saved.index()) {
            saveLater();
        }
    }

    /**
     * Stops sharing the pages that are named by the notices in a log entry. An entry that has been
     * applied before is ignored, because its pages may have been fixed since then. This method does
     * not block.
     *
     * @param index the index of the log entry
     * @param keys the notices in that entry
     * @param mayBeOld whether the entry may have been written long ago, in which case its pages are
     *     not reported as a problem until a check confirms the difference
     */
    public synchronized void apply(long index, List<String> keys, boolean mayBeOld) {
        if (index > position.index()) {
            long nanos = clock.nanoTime() - (mayBeOld ? Evidence.RECENT_NANOS : 0);
            // Ignore notices that no node could have sent. An administrator can write one by hand,
            // and oversized or non-ASCII ones would take too much memory to save.
            keys.stream()
                    .filter(key -> key.length() <= MAX_NOTICE_CHARS && Tokens.isAscii(key))
                    .forEach(key -> adopt(key, nanos));
            position = new Position(position.log(), index);
            saveLater();
        }
    }

    private void restore(String line, long nanos) {
        Matcher saved = POSITION.matcher(line);
        if (saved.matches()) {
            position =
                    new Position(
                            HexFormat.fromHexDigitsToLong(saved.group(1)),
                            HexFormat.fromHexDigitsToLong(saved.group(2)));
        } else if (line.startsWith(LIFTED)) {
            Matcher parts = NOTICE.matcher(line.substring(LIFTED.length()));
            if (parts.matches()) {
                lift(parts.group(3), parts.group(2), witnessesOf(parts));
            }
        } else {
            adopt(line, nanos);
        }
    }

    private synchronized void adopt(String notice, long nanos) {
        Matcher parts = NOTICE.matcher(notice);
        if (!parts.matches() || activeNotice(parts.group(3)) != null) {
            return;
        }
        String site = parts.group(2);
        String url = parts.group(3);
        List<Evidence.Summary> witnesses = witnessesOf(parts);
        // If the evidence table is full, store only the notice, which is enough to stop sharing the
        // page. Making room takes a scan of the table, and thousands of notices may be loaded at
        // startup.
        if (pages.size() < MAX_PAGES || pages.containsKey(url)) {
            open(site, url).adopt(witnesses, nanos);
        }
        putNotice(url, new Notice(site, witnesses, nanos));
    }

    private static List<Evidence.Summary> witnessesOf(Matcher notice) {
        return Stream.of(notice.group(1).split("-")).map(Evidence.Summary::parse).toList();
    }

    private void lift(String url, String site, List<Evidence.Summary> witnesses) {
        pages.remove(url);
        putNotice(url, new Notice(site, witnesses, clock.nanoTime(), /* isLifted= */ true));
    }

    private void putNotice(String url, Notice notice) {
        if (notice.isLifted()) {
            noticeOrder.addFirst(url);
        } else {
            noticeOrder.addLast(url);
        }
        Notice replaced = notices.put(url, notice);
        noticeBytes += bytesOf(url, notice) - bytesOf(url, replaced);
        while (noticeBytes > MAX_NOTICE_BYTES) {
            String oldest = noticeOrder.getFirst();
            LOG.warn(
                    "treating {} as an ordinary page although it may still differ between visitors,"
                            + " because the list of personalized pages is full. {}",
                    AuditLog.urlOf(oldest),
                    PersonalizedPage.ADVICE);
            forget(oldest);
        }
    }

    private void forget(String url) {
        pages.remove(url);
        noticeOrder.remove(url);
        noticeBytes -= bytesOf(url, notices.remove(url));
    }

    private static int bytesOf(String url, @Nullable Notice notice) {
        return notice == null ? 0 : NOTICE_OVERHEAD_BYTES + notice.site().length() + url.length();
    }

    /** Finds or creates the evidence for a page. */
    private Evidence open(String site, String url) {
        if (pages.size() >= MAX_PAGES && !pages.containsKey(url)) {
            pages.remove(leastImportantUrl());
        }
        Evidence evidence =
                pages.computeIfAbsent(url, _ -> new Evidence(site, HOLDS.get(resumptionsOf(url))));
        Notice notice = activeNotice(url);
        if (notice != null && evidence.isShared()) {
            evidence.adopt(notice.witnesses(), notice.nanos());
        }
        return evidence;
    }

    /**
     * Returns the URL whose evidence should be dropped from a full table. If unshared pages take up
     * more than half of the table, the least recently checked one is dropped to leave room for
     * newly detected pages. Otherwise, pages that are still shared are dropped first, starting with
     * those reported by the networks that have the most entries. A client that floods the table
     * therefore displaces its own entries.
     */
    private String leastImportantUrl() {
        var unshared =
                pages.entrySet().stream().filter(each -> !each.getValue().isShared()).toList();
        if (unshared.size() > MAX_PAGES / 2) {
            return Collections.min(
                            unshared,
                            Comparator.comparingLong(each -> each.getValue().checkedNanos()))
                    .getKey();
        }
        long now = clock.nanoTime();
        Map<Set<Network>, Long> entries =
                pages.values().stream()
                        .collect(Collectors.groupingBy(Evidence::networks, Collectors.counting()));
        Comparator<Evidence> importance =
                Comparator.<Evidence, Boolean>comparing(each -> !each.isShared())
                        .thenComparing(each -> each.isRecent(now))
                        .thenComparingLong(each -> -entries.getOrDefault(each.networks(), 0L));
        return Collections.min(pages.entrySet(), Map.Entry.comparingByValue(importance)).getKey();
    }

    private int resumptionsOf(String url) {
        return Objects.requireNonNullElse(resumptions.get(url), 0);
    }

    private boolean isObsolete(Evidence evidence) {
        return evidence.isShared() && !evidence.isRecent(clock.nanoTime());
    }

    /**
     * Returns the pages that have evidence, sorted by URL, after dropping any evidence that has
     * become obsolete.
     *
     * @param isWanted selects the pages by their unredacted URLs
     */
    public synchronized List<PersonalizedPage> list(Predicate<String> isWanted) {
        pages.values().removeIf(this::isObsolete);
        List<PersonalizedPage> list = new ArrayList<>();
        var sorted = new TreeMap<>(pages);
        sorted.keySet().removeIf(isWanted.negate());
        sorted.forEach((url, each) ->
                list.add(
                        new PersonalizedPage(
                                each.site(),
                                AuditLog.urlOf(url),
                                each.isShared(),
                                each.isRecent(clock.nanoTime()))));
        return list;
    }

    private void saveLater() {
        if (!isSaveQueued.getAndSet(true)) {
            worker.execute(this::save);
        }
    }

    private synchronized List<String> urlsInEvictionOrder() {
        return List.copyOf(noticeOrder);
    }

    private void save() {
        isSaveQueued.set(false);
        // Read the position first, so that the file contains all notices up to that position.
        StringBuilder text = new StringBuilder(position.toLine()).append('\n');
        for (String url : urlsInEvictionOrder()) {
            Notice notice = notices.get(url);
            if (notice != null) {
                text.append(notice.toLine(url)).append('\n');
            }
        }
        try {
            AtomicFiles.writeSecret(file, text.toString().getBytes(StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            LOG.warn(
                    "cannot write {}, so personalized pages must be detected again after a restart:"
                            + " {}",
                    file,
                    e.getMessage());
        }
    }
}
