package io.neurocache.base.staleness;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides which of a route's expired responses may be served while they are revalidated.
 *
 * <p>A stale response is <em>outdated</em> if the origin has already replaced its content. The
 * <em>tolerance</em> is the share of stale responses that may be outdated. The rule enforces it
 * separately for each {@linkplain ContentKind kind of content}, in three steps:
 *
 * <ol>
 *   <li>On a new route, an object may be served stale for a quarter of the time that it is known to
 *       have remained unchanged, up to a day.
 *   <li>Every refetch shows whether a copy had changed. As this evidence accumulates, it replaces
 *       the initial assumption: a copy is served if the share of similar copies that had changed is
 *       within the tolerance (see {@link RiskTable}).
 *   <li>If too many stale responses are outdated anyway, the rule stops allowing them. It resumes
 *       once ordinary refetches show that it would stay within the tolerance again (see {@link
 *       CircuitBreaker}).
 * </ol>
 *
 * <p>Clients choose which objects are refetched, so the rule limits each client's influence on the
 * others (see {@link EvidencePool}). The caller identifies each client by a number that the client
 * cannot easily change, such as its IP address.
 *
 * <p>The caller remains responsible for purges and for directives that forbid stale responses. This
 * class is thread-safe.
 */
public final class StaleRule {
    /** The tolerance that applies unless the operator specifies another. */
    public static final double DEFAULT_TOLERANCE = 0.1;

    /** The maximum time past its expiry that a response may be served. */
    public static final long MAX_STALE_MILLIS = Duration.ofDays(7).toMillis();

    /** The client ID to use when asking how the rule would treat a new visitor. */
    public static final long NEW_CLIENT = Long.MIN_VALUE;

    /** The estimated heap size of one {@link ChangeEvidence} object and its owner. */
    private static final int EVIDENCE_HEAP_BYTES = ChangeEvidence.BYTES + 256;

    private static final byte FORMAT = 2;
    private static final int BYTES = 1 + ContentKind.values().length * KindStatistics.BYTES;

    private final Map<ContentKind, KindStatistics> kinds = new EnumMap<>(ContentKind.class);

    /**
     * The running totals for one kind of content.
     *
     * @param refetches the number of completed refetches of expired copies
     * @param changed the number of refetches that found new content
     * @param servedStale the number of stale responses that a refetch has since checked
     * @param outdated the number of those stale responses whose content had been replaced
     * @param avoidableWaits the number of refetches that a client waited for, although the rule
     *     would have allowed a stale response
     * @param avoidableOutdated the number of avoidable waits in which the refetch found new content
     */
    public record Counts(
            long refetches,
            long changed,
            long servedStale,
            long outdated,
            long avoidableWaits,
            long avoidableOutdated) {}

    /** Creates a rule for a route that has no history yet. */
    public StaleRule() {
        for (ContentKind kind : ContentKind.values()) {
            kinds.put(kind, new KindStatistics());
        }
    }

    /**
     * Returns whether a copy may be served to a client while it is revalidated. This method has no
     * side effects.
     *
     * @param tolerance the share of stale responses that may be outdated, from 0 to 1
     */
    public synchronized boolean allows(ExpiredCopy copy, long client, double tolerance) {
        return of(copy.kind()).pool().of(client).allows(copy, tolerance);
    }

    /**
     * Records the result of refetching an expired copy. Call this method even if the copy was not
     * served stale, because the rule needs these results to decide when to resume stale responses
     * after suspending them.
     *
     * @param hasWaited whether a client waited for the refetch
     * @param tolerance the share of stale responses that may be outdated, from 0 to 1
     */
    public synchronized void refetched(Revalidation result, boolean hasWaited, double tolerance) {
        of(result.old().kind()).refetched(result, hasWaited, tolerance);
    }

    /**
     * Returns whether stale responses are suspended for a kind of content because too many were
     * outdated.
     */
    public synchronized boolean isStopped(ContentKind kind) {
        return of(kind).pool().of(NEW_CLIENT).isStopped();
    }

    /** Returns a snapshot of the totals for a kind of content. */
    public synchronized Counts counts(ContentKind kind) {
        return of(kind).counts();
    }

    /**
     * Returns a conservative estimate of the rule's heap usage in bytes. The value can change with
     * each call to {@link #refetched}.
     */
    public synchronized int heapBytes() {
        int copies = 0;
        for (KindStatistics statistics : kinds.values()) {
            copies += 1 + statistics.pool().trackedClients();
        }
        return copies * EVIDENCE_HEAP_BYTES;
    }

    /** Encodes the totals and the shared evidence, so that they can survive a restart. */
    public synchronized byte[] toBytes() {
        ByteBuffer out = ByteBuffer.allocate(BYTES).put(FORMAT);
        kinds.values().forEach(statistics -> statistics.writeTo(out));
        return out.array();
    }

    /**
     * Decodes the output of {@link #toBytes}. Returns an empty result if the bytes have a different
     * format or contain invalid values.
     */
    public static Optional<StaleRule> fromBytes(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length != BYTES || in.get() != FORMAT) {
            return Optional.empty();
        }
        StaleRule rule = new StaleRule();
        for (KindStatistics statistics : rule.kinds.values()) {
            if (!statistics.readFrom(in)) {
                return Optional.empty();
            }
        }
        return Optional.of(rule);
    }

    private KindStatistics of(ContentKind kind) {
        return Objects.requireNonNull(kinds.get(kind));
    }
}
