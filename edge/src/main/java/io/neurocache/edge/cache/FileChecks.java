package io.neurocache.edge.cache;

import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.StaticSite;
import io.neurocache.edge.model.config.UrlChange;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.StoredHead;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Renews the stored copies of a directory's files in memory. Such a copy is fresh for only a
 * second, so most requests find it expired. A fill would then open the file and rewrite the stored
 * headers, which costs many times as much as a hit. A check only reads the file's attributes.
 *
 * <p>The results are kept in a table of fixed size, in which a check may overwrite that of another
 * copy. That costs only another check. This class is thread-safe.
 */
final class FileChecks {
    private static final int SLOTS = 1 << 14;

    private final SteadyClock clock;
    private final OriginClient origins;
    private final AtomicReferenceArray<@Nullable Check> checks = new AtomicReferenceArray<>(SLOTS);

    /** The slots whose files are being checked. Each file has at most one check at a time. */
    private final Set<Integer> running = ConcurrentHashMap.newKeySet();

    /**
     * A check that has found a file unchanged.
     *
     * @param sequence the {@linkplain ObjectRef#sequence sequence number} of the file's copy
     * @param millis when the check began
     * @param date the same time, as the value of a {@code Date} header
     */
    private record Check(long sequence, long millis, String date) {}

    FileChecks(SteadyClock clock, OriginClient origins) {
        this.clock = clock;
        this.origins = origins;
    }

    /**
     * Returns a copy as if it had been fetched at the time of its latest check, if there was one.
     * Takes ownership of the reference, and returns one that the caller must close.
     */
    ObjectRef renew(CacheRequest request, ObjectRef copy) {
        if (!isForDirectory(request)) {
            return copy;
        }
        long sequence = copy.sequence();
        Check check = checks.get(slot(sequence));
        if (check == null || check.sequence() != sequence) {
            return copy;
        }
        try (copy) {
            return copy.shareWith(copy.head().renewedAt(check.millis(), check.date()));
        }
    }

    /**
     * Starts checking the file of an expired copy, unless only a fill can renew it. Requests that
     * arrive during a check are also left to a fill, which they share.
     *
     * @param copy the stored response. Returning true takes ownership of the reference.
     * @param lookAgain runs after the check, whatever its result, if the client is still there
     */
    boolean start(Exchange exchange, CacheRequest request, ObjectRef copy, Runnable lookAgain) {
        long millis = clock.millis();
        String tag = isForDirectory(request) ? tagToCheck(copy.head(), millis) : null;
        if (tag == null || !running.add(slot(copy.sequence()))) {
            return false;
        }
        var check = new Check(copy.sequence(), millis, HttpDate.format(clock.wallMillis()));
        copy.close();
        var isGone = new AtomicBoolean();
        exchange.setListener(isComplete -> isGone.set(!isComplete));
        origins.checkFile(
                exchange.eventLoop(),
                request.group(),
                fileOf(request),
                tag,
                isUnchanged -> {
                    if (isUnchanged) {
                        checks.set(slot(check.sequence()), check);
                    }
                    running.remove(slot(check.sequence()));
                    if (!isGone.get()) {
                        lookAgain.run();
                    }
                });
        return true;
    }

    private static boolean isForDirectory(CacheRequest request) {
        Route route = request.route();
        return route != null && route.isDirectory();
    }

    /** Returns the entity tag of a file that has merely grown too old, and otherwise null. */
    private static @Nullable String tagToCheck(StoredHead head, long nowMillis) {
        Freshness freshness = head.freshness();
        // Only a page that stands in for a missing file belongs to a group.
        return head.status() == 200
                        && !freshness.isFresh(nowMillis)
                        && !freshness.isSoftPurged()
                        && !head.fields().contains("Cache-Groups")
                ? head.fields().first("ETag")
                : null;
    }

    /** Returns the target that a fill would request from the directory first. */
    private static String fileOf(CacheRequest request) {
        String key = request.key();
        String target = CacheKey.isPage(key) ? CacheKey.target(key) : request.target();
        UrlChange rewrite = Objects.requireNonNull(request.route()).rewrite();
        String sent = rewrite == null ? target : Objects.requireNonNull(rewrite.apply(target));
        return request.group().rules().staticSite().isOn() ? StaticSite.withIndex(sent) : sent;
    }

    private static int slot(long sequence) {
        return (int) sequence & (SLOTS - 1);
    }
}
