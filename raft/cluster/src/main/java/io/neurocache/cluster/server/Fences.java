package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.LeaseHolder;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.server.Driver;
import io.neurocache.raft.wire.ErrorCode;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests to fence a node (declare it dead), and tracks which nodes are fenced.
 *
 * <p>Purges do not wait for a fenced node, so fencing a node that is still running could let it
 * serve purged content. The leader therefore probes the node first and refuses the request if the
 * node responds. A forced fence is committed first and the node is probed afterward, because the
 * probe tells the node that it has been fenced. As a result, any node that the leader can reach has
 * stopped serving by the time the operator receives the reply.
 *
 * <p>The public methods are thread-safe. All other methods must be called on the event loop.
 */
public final class Fences {
    /** The result of probing a node. */
    public enum Liveness {
        /** The node responds to this server or to another member. */
        RESPONDS,
        /** No member has heard from the node. */
        SILENT,
        /**
         * The node could not be probed, because it was removed and its address is no longer known.
         */
        UNKNOWN
    }

    /** Finds out whether another node is running. */
    @FunctionalInterface
    public interface Prober {
        /**
         * Probes a node without blocking.
         *
         * @param result a callback that is called exactly once, on any thread, within a few seconds
         */
        void probe(int member, Consumer<Liveness> result);
    }

    /** The members that may hold a {@link Lease} as of the given log index. */
    private record Holders(long index, Set<Integer> members) {}

    private final Driver driver;
    private final Map<Integer, Long> indexes = new ConcurrentHashMap<>();
    private volatile Holders holders = new Holders(0, Set.of());
    private volatile @Nullable Prober prober;

    Fences(Driver driver) {
        this.driver = driver;
    }

    /**
     * Sets the prober that checks whether nodes are running. A server without a prober assumes that
     * every node to be fenced has stopped.
     */
    public void probeWith(Prober nodes) {
        prober = nodes;
    }

    /**
     * Returns the log index at which a node was fenced. Returns 0 if no fence for the node has been
     * applied since this server started, or if the node has registered again.
     */
    public long indexOf(int member) {
        return indexes.getOrDefault(member, 0L);
    }

    /**
     * Returns whether a node is registered to serve from its cache, which means that purges wait
     * for it.
     */
    public boolean holdsLease(int member) {
        return holders.members().contains(member);
    }

    /**
     * Returns the IDs of all nodes that are registered to serve from their caches, including nodes
     * that were removed while they were unreachable.
     */
    public Set<Integer> leaseHolders() {
        return holders.members();
    }

    /**
     * Returns whether a node may still be serving from its cache, either because it is registered
     * or because it was fenced and may not have stopped.
     */
    public boolean mayBeServing(int member) {
        return holdsLease(member) || indexes.containsKey(member);
    }

    /**
     * Returns a log index at which the given node was not allowed to serve from its cache, or 0 if
     * it is currently allowed to serve. Unlike {@link #indexOf}, the result survives a restart, but
     * it does not distinguish a fence from a lease that was returned or has expired.
     */
    public long indexWithoutLease(int member) {
        Holders known = holders;
        return known.members().contains(member) ? 0 : known.index();
    }

    void serve(LeaseRequest.Fence fence, PendingRequest request) {
        ByteString command = new LeaseRequest.Fence(fence.id(), fence.member()).encoded();
        if (fence.force()) {
            driver.propose(command, request);
        } else if (driver.changes(request) != null) {
            probe(
                    fence.member(),
                    result -> {
                        if (result == Liveness.RESPONDS) {
                            request.reject(
                                    ErrorCode.INVALID_REQUEST,
                                    "n%d is still responding and could serve purged content if it were fenced; stop neurod on that node first, or use --force"
                                            .formatted(fence.member()));
                        } else if (result == Liveness.UNKNOWN && holdsLease(fence.member())) {
                            request.reject(
                                    ErrorCode.INVALID_REQUEST,
                                    "n%d was removed, and the leader no longer knows its address; make sure it is stopped, then use --force"
                                            .formatted(fence.member()));
                        } else {
                            driver.propose(command, request);
                        }
                    });
        }
    }

    /**
     * Records an applied fence, and sends the reply if this server received the original request.
     */
    void applied(int member, Reply reply, @Nullable PendingRequest own) {
        if (reply instanceof Reply.Written(long index)) {
            indexes.put(member, index);
        }
        if (own != null && own.request instanceof LeaseRequest.Fence fence && fence.force()) {
            probe(member, _ -> own.reply(reply));
        } else if (own != null) {
            own.reply(reply);
        }
    }

    void holdersChanged(KvStateMachine kv) {
        Set<Integer> members =
                kv.edges().holders().stream()
                        .map(LeaseHolder::member)
                        .collect(Collectors.toUnmodifiableSet());
        holders = new Holders(kv.appliedIndex(), members);
        indexes.keySet().removeAll(members);
    }

    private void probe(int member, Consumer<Liveness> onLoop) {
        Prober nodes = prober;
        if (nodes == null) {
            onLoop.accept(Liveness.SILENT);
        } else {
            nodes.probe(member, result -> driver.execute(() -> onLoop.accept(result)));
        }
    }
}
