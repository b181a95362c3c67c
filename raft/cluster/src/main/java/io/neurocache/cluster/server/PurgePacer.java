package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.server.Driver;
import io.neurocache.raft.wire.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total size of the purges that have been proposed but not yet applied. Purges are much
 * more expensive to apply than other writes, and a server can neither send nor answer heartbeats
 * while it applies them. Committing too many at once would therefore cause an election.
 *
 * <p>A purge that does not fit waits until earlier purges have been applied. Small and large purges
 * use separate lanes, so that neither kind can starve the other.
 *
 * <p>Every purge request passes through here on its way into the log, so this is also where the
 * leader {@linkplain EdgeRequest.Purge#atVersion adapts it to the cluster version}.
 */
final class PurgePacer {
    /** The extra bytes charged for each name, because even a short name requires cache lookups. */
    private static final int NAME_OVERHEAD_BYTES = 64;

    private static final int MAX_SMALL_PURGE_BYTES = 4 << 10;

    /** The limit for each lane. A purge that exceeds it is proposed on its own. */
    private static final int MAX_PROPOSED_BYTES = 64 << 10;

    private static final int MAX_WAITING_BYTES = 8 << 20;

    private static final String TOO_MANY =
            "purges are arriving faster than the cluster can apply them";

    private final Driver driver;
    private final ClusterVersion version;
    private final @Nullable CacheListener cache;
    private final Lane small = new Lane();
    private final Lane large = new Lane();

    /**
     * A purge that is waiting or has been proposed.
     *
     * @param bytes the number of bytes that are charged for the purge
     * @param isAdmitted decides, when the purge's turn comes, whether it may be proposed
     */
    private record Proposal(
            PendingRequest request, ByteString command, long bytes, BooleanSupplier isAdmitted) {}

    PurgePacer(Driver driver, ClusterVersion version, @Nullable CacheListener cache) {
        this.driver = driver;
        this.version = version;
        this.cache = cache;
    }

    /**
     * Queues a client's purge, which is rejected if the leader's cache has no room when its turn
     * comes.
     */
    void proposeForClient(EdgeRequest.Purge purge, ByteString command, PendingRequest request) {
        propose(purge, command, request, () -> admits(purge));
    }

    /** A follower admits every purge, so that the client is redirected to the leader. */
    private boolean admits(EdgeRequest.Purge purge) {
        return cache == null
                || driver.node().leader() != driver.node().id()
                || cache.hasRoomFor(purge);
    }

    /**
     * Queues a server's purge. The cache is not consulted, because nodes throttle their own purges.
     */
    void proposeForServer(EdgeRequest.Purge purge, ByteString command, PendingRequest request) {
        propose(purge, command, request, () -> true);
    }

    private void propose(
            EdgeRequest.Purge purge,
            ByteString command,
            PendingRequest request,
            BooleanSupplier isAdmitted) {
        long nameBytes = purge.names().stream().mapToLong(ByteString::length).sum();
        if (nameBytes > Limits.MAX_NEW_PURGE_BYTES) {
            request.reject(
                    ErrorCode.INVALID_REQUEST,
                    "the names total "
                            + nameBytes
                            + " bytes, but the limit is "
                            + Limits.MAX_NEW_PURGE_BYTES
                            + "; split them into several purges");
            return;
        }
        long bytes = nameBytes + (long) NAME_OVERHEAD_BYTES * purge.names().size();
        Lane lane = bytes <= MAX_SMALL_PURGE_BYTES ? small : large;
        EdgeRequest.Purge supported = purge.atVersion(version.current());
        ByteString entry = supported.mode() == purge.mode() ? command : supported.encoded();
        lane.add(new Proposal(request, entry, bytes, isAdmitted));
    }

    /** Makes room after a purge has been applied or has failed. Other requests are ignored. */
    void release(PendingRequest request) {
        if (request.request instanceof EdgeRequest.Purge) {
            small.release(request);
            large.release(request);
        }
    }

    /**
     * Forgets the proposed purges, so that the purges that are waiting behind them are promptly
     * redirected to the new leader.
     */
    void steppedDown() {
        small.releaseAll();
        large.releaseAll();
    }

    /** Proposes purges of a similar size in their order of arrival. */
    private final class Lane {
        private final Deque<Proposal> waiting = new ArrayDeque<>();
        private final IdentityHashMap<PendingRequest, Proposal> proposed = new IdentityHashMap<>();
        private long waitingBytes;
        private long proposedBytes;

        void add(Proposal proposal) {
            if (waitingBytes + proposal.bytes > MAX_WAITING_BYTES) {
                proposal.request.reject(ErrorCode.OVERLOADED, TOO_MANY);
                return;
            }
            waiting.addLast(proposal);
            waitingBytes += proposal.bytes;
            advance();
        }

        private void advance() {
            while (!waiting.isEmpty() && hasRoomFor(waiting.getFirst())) {
                Proposal next = waiting.removeFirst();
                waitingBytes -= next.bytes;
                if (next.request.deadlineNanos() - driver.nanoTime() <= 0
                        || !next.isAdmitted.getAsBoolean()) {
                    next.request.reject(ErrorCode.OVERLOADED, TOO_MANY);
                } else {
                    proposed.put(next.request, next);
                    proposedBytes += next.bytes;
                    driver.propose(next.command, next.request);
                }
            }
        }

        private boolean hasRoomFor(Proposal next) {
            return proposed.isEmpty() || proposedBytes + next.bytes <= MAX_PROPOSED_BYTES;
        }

        void release(PendingRequest request) {
            Proposal released = proposed.remove(request);
            if (released != null) {
                proposedBytes -= released.bytes;
                advanceLater();
            }
        }

        void releaseAll() {
            proposed.clear();
            proposedBytes = 0;
            advanceLater();
        }

        /** Uses a separate task, because the Raft core may be in the middle of an event. */
        private void advanceLater() {
            if (!waiting.isEmpty()) {
                driver.execute(this::advance);
            }
        }
    }
}
