package io.neurocache.edge.cache.purging;

import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.purging.Invalidator.Change;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes purges to the {@link Invalidator} at a limited pace. Repeated purges of the same key,
 * prefix or tag are merged and delayed, but never skipped. Each cause and mode has a {@link
 * PurgeBackoff} of its own, so that a flood of one kind delays no other.
 *
 * <p>This class is thread-safe.
 */
final class PacedPurges {
    /**
     * The interval between repeated purges for signed-in visitors. It is shorter than the time for
     * which their responses wait, so that a delayed purge can still be confirmed in time.
     */
    private static final Duration EDITOR_INTERVAL = Duration.ofSeconds(3);

    private static final int MAX_NAMES = 4096;

    /**
     * The placeholder client for a delayed purge, which may combine the changes of many clients.
     */
    private static final Object SEVERAL_CLIENTS = "several clients";

    /** The ticket of a purge, and whether the purge has to wait for its backoff. */
    record Submission(PurgeTicket ticket, boolean isDelayed) {}

    /**
     * The rate limiter for repeated purges of the same content, together with any delayed purge
     * that later requests can join.
     */
    private static final class Repeats {
        final PurgeBackoff backoff;
        @Nullable PurgeTicket delayed;

        Repeats(PurgeBackoff backoff) {
            this.backoff = backoff;
        }
    }

    private final Invalidator invalidator;

    /** The recent purges from least to most recently used. Guarded by this. */
    private final SequencedMap<Change, Repeats> recent = new LinkedHashMap<>();

    PacedPurges(Invalidator invalidator) {
        this.invalidator = invalidator;
    }

    /** Submits a purge now, or as soon as its backoff allows. */
    synchronized Submission submit(EventLoop loop, Object client, Change change, long nowNanos) {
        Repeats repeats = repeatsOf(change, nowNanos);
        if (repeats.delayed != null) {
            return new Submission(repeats.delayed, /* isDelayed= */ true);
        }
        long delayNanos = repeats.backoff.reserve(nowNanos);
        if (delayNanos == 0) {
            return new Submission(invalidator.purge(loop, client, change), /* isDelayed= */ false);
        }
        repeats.delayed = new PurgeTicket();
        Runnable later = () -> submitDelayed(loop, change, repeats);
        var _ = loop.schedule(later, delayNanos, TimeUnit.NANOSECONDS);
        return new Submission(repeats.delayed, /* isDelayed= */ true);
    }

    private Repeats repeatsOf(Change change, long nowNanos) {
        Repeats repeats = recent.get(change);
        if (repeats == null) {
            repeats =
                    new Repeats(
                            switch (change.cause()) {
                                case ANONYMOUS -> PurgeBackoff.forAnonymous(nowNanos);
                                case UNVERIFIED -> PurgeBackoff.forUnverified(nowNanos);
                                case EDITOR, URL, RETRY ->
                                        new PurgeBackoff(
                                                EDITOR_INTERVAL, EDITOR_INTERVAL, nowNanos);
                            });
        }
        recent.putLast(change, repeats);
        if (recent.size() > MAX_NAMES) {
            recent.pollFirstEntry();
        }
        return repeats;
    }

    private synchronized void submitDelayed(EventLoop loop, Change change, Repeats repeats) {
        Objects.requireNonNull(repeats.delayed)
                .mergeInto(invalidator.purge(loop, SEVERAL_CLIENTS, change));
        repeats.delayed = null;
    }
}
