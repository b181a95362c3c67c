package io.neurocache.edge.model.insight;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Remembers the purges that this node has refused, so that it can report them to the operator. Most
 * applications ignore the response to a purge, so outdated pages would otherwise be the only
 * symptom.
 *
 * <p>Only the first refusal per address per hour is kept, for at most {@value #MAX_CLIENTS}
 * addresses, so that clients cannot flood the log. This class is thread-safe.
 */
public final class RefusedPurges {
    private static final int MAX_CLIENTS = 8;
    private static final long KEPT_NANOS = Duration.ofHours(1).toNanos();

    private final LongSupplier nanoTime;
    private final Map<String, Entry> byClient = new LinkedHashMap<>();

    /**
     * A purge that was refused.
     *
     * @param client the sender's IP address
     * @param reason a sentence that says what was wrong
     * @param hint a sentence that says what to change
     */
    public record Refusal(String client, String reason, String hint) {}

    /** A refusal and the monotonic time at which it happened. */
    private record Entry(Refusal refusal, long nanos) {}

    /** Creates an empty list that reads a monotonic time, in nanoseconds, from the given source. */
    public RefusedPurges(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Remembers a refusal, unless its client is already listed or the list is full. */
    public synchronized void add(Refusal refusal) {
        removeExpired();
        if (byClient.size() < MAX_CLIENTS) {
            byClient.putIfAbsent(refusal.client(), new Entry(refusal, nanoTime.getAsLong()));
        }
    }

    /** Returns the refusals from the last hour, oldest first. */
    public synchronized List<Refusal> recent() {
        removeExpired();
        return byClient.values().stream().map(Entry::refusal).toList();
    }

    /** Forgets all refusals. Call this when the configuration changes, since that may fix them. */
    public synchronized void clear() {
        byClient.clear();
    }

    private void removeExpired() {
        long now = nanoTime.getAsLong();
        byClient.values().removeIf(entry -> now - entry.nanos() >= KEPT_NANOS);
    }
}
