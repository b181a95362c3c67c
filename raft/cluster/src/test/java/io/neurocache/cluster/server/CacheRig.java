package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.state.KvResult;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Event;
import io.neurocache.raft.HardState;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.server.Proposals;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * The part of a server that serves caches: the real {@link CacheCoordinator} and {@link Proposals}
 * around a core and a state machine that a simulator drives. Each call is an event loop iteration,
 * as in {@link RequestHandler}. One thread.
 */
public final class CacheRig {
    private static final int MAX_BATCH_BYTES = 1 << 16;

    private static final ErrorReply NOT_LEADER =
            new ErrorReply(ErrorCode.NO_LEADER, "not the leader");

    private final RaftNode node;
    private final Environment environment;
    private final LongSupplier nanoClock;
    private final long timeoutNanos;
    private final CacheCoordinator caches;
    private final Proposals proposals;
    private KvStateMachine kv;

    /** The core and the network of the simulator. */
    public interface Environment {
        /** Sends a request to another server; it may be lost. */
        void sendRequest(int leader, Request request, ByteString command);

        /** Sends a reply to the server that made the request. */
        void sendReply(int to, ReplyFrame reply);

        /** Passes an event to the core. */
        void step(Event event);
    }

    /**
     * Creates the rig of a server that starts.
     *
     * @param timeout the timeout of requests
     * @param idBase ids of proposals and reads are higher than this
     */
    public CacheRig(
            RaftNode node,
            KvStateMachine kv,
            CacheListener cache,
            MemoryLeaseStore store,
            Duration lease,
            Duration timeout,
            long idBase,
            Environment environment,
            LongSupplier nanoClock) {
        this.node = node;
        this.kv = kv;
        this.environment = environment;
        this.nanoClock = nanoClock;
        this.timeoutNanos = timeout.toNanos();
        this.proposals = new Proposals(MAX_BATCH_BYTES, idBase, environment::step);
        this.caches =
                new CacheCoordinator(
                        lease, node, cache, store, new ToLeader(), nanoClock.getAsLong());
        caches.setStateMachine(kv, now());
    }

    /** Returns the state machine. */
    public KvStateMachine kv() {
        return kv;
    }

    // ---- Requests between servers.

    /** Sends a request of the local edge to the leader. */
    public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
        caches.sendToLeader(request, now() + timeoutNanos, now(), callback);
        endTurn();
    }

    /** Handles another server's request. */
    public void receivedRequest(int from, Request request, ByteString command) {
        serve(pending(request, reply -> environment.sendReply(from, reply)), command);
        endTurn();
    }

    /** Handles another server's reply. */
    public void receivedReply(ReplyFrame reply) {
        caches.handleReply(reply);
        endTurn();
    }

    private PendingRequest pending(Request request, Consumer<ReplyFrame> replies) {
        return new PendingRequest(
                request,
                now(),
                now() + timeoutNanos,
                (_, reply) -> replies.accept(new ReplyFrame(request.id(), reply)),
                (read, index) ->
                        read instanceof LeaseRequest.Pending purge
                                ? caches.pending(purge.index(), index, now())
                                : caches.grant((LeaseRequest.Renew) read, index));
    }

    private void serve(PendingRequest pendingRequest, ByteString command) {
        switch (pendingRequest.request()) {
            case LeaseRequest.Register register when !caches.mayRegister(register) ->
                    pendingRequest.reply(CacheCoordinator.NO_MEMBER);
            case LeaseRequest.Pending _ -> proposals.read(pendingRequest);
            case Request.Write _ -> proposals.write(command, pendingRequest);
            case LeaseRequest.Renew lease -> {
                Reply rejection = caches.handleLease(lease, now());
                if (rejection == null) {
                    proposals.read(pendingRequest);
                } else {
                    pendingRequest.reply(rejection);
                }
            }
            default -> throw new IllegalArgumentException("servers cannot forward this");
        }
    }

    private final class ToLeader implements LeaderRequests.Transport {
        @Override
        public int leader() {
            return node.leader();
        }

        @Override
        public boolean send(int leader, Request request, ByteString command) {
            if (leader == node.id()) {
                serve(pending(request, caches::handleReply), command);
            } else {
                environment.sendRequest(leader, request, command);
            }
            return true;
        }
    }

    private void endTurn() {
        caches.renewLease(kv, now());
        proposals.submit();
    }

    private long now() {
        return nanoClock.getAsLong();
    }

    // ---- Effects of the core.

    /** Handles an effect of the core. */
    public void handleEffect(Effect effect) {
        switch (effect) {
            case Effect.Accepted accepted -> proposals.accepted(accepted);
            case Effect.Refused refused -> proposals.rejected(refused.id(), NOT_LEADER);
            case Effect.ReadReady ready -> proposals.ready(ready);
            case Effect.BecameLeader _ -> caches.becameLeader(now());
            case Effect.SteppedDown _ -> caches.steppedDown();
            case Effect.LeaderChanged _ -> caches.leaderChanged(now());
            case Effect.ConfigurationChanged _ -> caches.edgesChanged(kv);
            default -> {}
        }
    }

    /** Applies the next entry of the log. */
    public void applied(Entry entry) {
        PendingRequest own = (PendingRequest) proposals.of(entry);
        KvResult result = kv.apply(entry);
        proposals.applied(entry);
        if (result instanceof KvResult.Registered) {
            caches.holdersChanged(kv, now());
        }
        if (result instanceof KvResult.Purged purged) {
            caches.purged(entry, purged, own, now());
        } else if (result != null && own != null) {
            own.reply(result.reply());
        }
        caches.applied(kv);
    }

    /** Switches to the state machine of a leader's snapshot. */
    public void restored(SnapshotMeta snapshot, KvStateMachine loaded) {
        kv = loaded;
        caches.setStateMachine(kv, now());
    }

    /** Checks deadlines; called after each iteration and from time to time. */
    public void tick() {
        proposals.expire(now());
        caches.tick(now(), this::propose);
        endTurn();
    }

    private void propose(Request request) {
        ByteSink command = new ByteSink();
        request.write(command);
        proposals.write(
                ByteString.wrap(command.array(), 0, command.length()), pending(request, _ -> {}));
    }

    /** Returns the lease, as a node does that stops. */
    public void returnLease(Runnable callback) {
        caches.returnLease(callback);
        endTurn();
    }

    /** Returns whether a leader is known here. */
    public boolean knowsLeader() {
        return node.leader() != HardState.NONE;
    }
}
