package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.server.Driver;
import io.neurocache.raft.server.Survivors;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests to recover a cluster that has lost its majority, and determines whether the
 * surviving members can trust their caches.
 */
final class RecoveryRequests {
    /**
     * The period after the last {@link Lease} renewal during which a message from the leader counts
     * as evidence that this node was up to date. A healthy node renews its lease every second, so
     * messages that arrive much later may have been delayed in transit.
     */
    private static final long MAX_RENEWAL_AGE_NANOS = 2_000_000_000L;

    private final Driver driver;
    private final Survivors survivors;
    private final Status status;
    private final CacheCoordinator caches;
    private final Vitals vitals;
    private final long leaseNanos;

    RecoveryRequests(
            Driver driver, Status status, CacheCoordinator caches, Vitals vitals, Duration lease) {
        this.driver = driver;
        this.survivors = driver.survivors();
        this.status = status;
        this.caches = caches;
        this.vitals = vitals;
        this.leaseNanos = lease.toNanos();
    }

    Reply plan() {
        ErrorReply obstacle = obstacle();
        return obstacle != null
                ? Reply.of(obstacle)
                : new Reply.RecoveryPlan(
                        members(survivors.reachable()),
                        members(survivors.missing()),
                        mayLackPurges());
    }

    /**
     * Returns why this server must not recover the cluster now, or null if it may. A stalled server
     * must not start a recovery, because the recovery would take effect at some unknown later time.
     */
    private @Nullable ErrorReply obstacle() {
        String stall = vitals.stall();
        return stall.isEmpty()
                ? survivors.obstacle()
                : new ErrorReply(
                        ErrorCode.INVALID_REQUEST,
                        "n%d cannot recover the cluster because %s; stop that node and run the command on another survivor"
                                .formatted(driver.node().id(), stall));
    }

    private List<Reply.Member> members(List<Integer> ids) {
        return status.members().stream().filter(each -> ids.contains(each.id())).toList();
    }

    /**
     * Returns whether the unreachable members may have replied to a purge that is not in this
     * server's log. The other survivors will receive this log, so the result applies to them as
     * well.
     *
     * <p>As long as this node's lease allows it to serve, no such purge can have been confirmed. A
     * leader could still have reported the purge as pending, but only after waiting for this node.
     * To remain leader for that long, it must have had a majority until one election timeout before
     * the end of the wait.
     */
    private boolean mayLackPurges() {
        // After an interrupted recovery, the configuration no longer lists all the servers that may
        // have kept running as a separate cluster.
        if (driver.lineage().isRecoveryPending()) {
            return true;
        }
        if (!survivors.isMajorityMissing()) {
            return false;
        }
        Lease lease = caches.lease();
        OptionalLong upToDate = survivors.upToDateNanos();
        if (lease == null
                || upToDate.isEmpty()
                || !lease.covers(driver.nanoTime(), driver.node().lastApplied(), Long.MAX_VALUE)) {
            return true;
        }
        long renewedNanos = lease.endNanos() - leaseNanos;
        long informedNanos =
                renewedNanos + Math.min(upToDate.getAsLong() - renewedNanos, MAX_RENEWAL_AGE_NANOS);
        long neededNanos =
                Math.max(0, PendingPurges.MAX_WAIT_NANOS - driver.electionTimeoutNanos());
        return survivors.mayMajorityHaveRunAfter(informedNanos + neededNanos);
    }

    Reply recover(ServerRequest.Recover request) {
        ErrorReply obstacle = obstacle();
        if (obstacle != null) {
            return Reply.of(obstacle);
        }
        List<Integer> named =
                Stream.concat(request.stopped().stream(), request.running().stream())
                        .sorted()
                        .toList();
        if (!named.equals(survivors.missing())) {
            return new Reply.Failed(
                    ErrorCode.INVALID_REQUEST,
                    "nothing was changed because the missing nodes are now "
                            + Configuration.names(survivors.missing()));
        }
        List<ByteString> commands = new ArrayList<>();
        if (!request.keepCaches()) {
            // The purge must be the first new entry, because it replaces any lost purge whose index
            // is reused.
            commands.add(
                    new EdgeRequest.Purge(0, EdgeRequest.Purge.Target.ALL, List.of(), false)
                            .encoded());
        }
        request.stopped().forEach(id -> commands.add(new LeaseRequest.Fence(0, id).encoded()));
        survivors.recover(commands);
        return new Reply.Done();
    }
}
