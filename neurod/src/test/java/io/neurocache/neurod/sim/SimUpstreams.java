package io.neurocache.neurod.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.neurocache.cluster.sim.World;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerClient;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.raft.sim.SimRandom;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The connections of a {@link SimEdge} to the origin and to its peers. Single-threaded. */
final class SimUpstreams implements OriginClient, PeerClient {
    private static final long HELD_NANOS = 400 * World.MILLI;
    private static final long PEER_TIMEOUT_MILLIS = 600;

    private final NodeSimulation simulation;
    private final int id;
    private final World world;
    private final SimRandom random;

    /** For each member, the time at which a request to it failed. */
    private final Map<Integer, Long> failedNanos = new HashMap<>();

    /** The index of the last purge when this node first passed on each visit. */
    private final Map<Integer, Long> purgeIndexByVisit = new HashMap<>();

    SimUpstreams(NodeSimulation simulation, int id) {
        this.simulation = simulation;
        this.id = id;
        this.world = simulation.world();
        this.random = simulation.random();
    }

    @Override
    public OriginCall send(
            EventLoop loop,
            OriginGroup group,
            RequestHead request,
            long bodyLength,
            Caller caller,
            OriginListener listener) {
        Call call = new Call(loop, "origin", request, listener);
        simulation.zones().askedOrigin(id, request);
        if (caller.purpose() == Purpose.REFRESH) {
            simulation.refreshed(id, request);
        }
        long askedIndex = Objects.requireNonNull(simulation.edge(id)).appliedIndex();
        world.after(
                originDelay() + simulation.renderNanos(request),
                () -> {
                    Origin.Response response = simulation.respond(request, askedIndex);
                    world.trace(
                            "origin to n"
                                    + id
                                    + ": "
                                    + request.target()
                                    + " "
                                    + response.head().status()
                                    + " "
                                    + response.head().fields().first(Origin.VERSION));
                    world.after(
                            simulation.origin().isHeld(request) ? HELD_NANOS : originDelay(),
                            () -> {
                                if (!simulation.isCalm() && random.chance(20)) {
                                    call.fail(OriginFailure.Kind.UNREACHABLE);
                                    return;
                                }
                                call.head(response.head());
                                boolean isTruncated = !simulation.isCalm() && random.chance(20);
                                world.after(
                                        random.nextBoolean() ? 0 : originDelay(),
                                        () ->
                                                call.end(
                                                        isTruncated ? null : response.body(),
                                                        Fields.EMPTY));
                            });
                });
        return call;
    }

    private long originDelay() {
        boolean isSlow = !simulation.isCalm() && random.chance(50);
        return random.between(1, 1000 * (isSlow ? 1_000 : simulation.plan().originMillis()))
                * World.MICRO;
    }

    @Override
    public OriginCall fetch(
            EventLoop loop,
            PeerAddress address,
            RequestHead request,
            Object client,
            OriginListener listener) {
        int peer = member(address);
        simulation.zones().askedPeer(id, peer, request);
        Call call = new Call(loop, address.hostAndPort(), request, listener);
        long askedIndex = Objects.requireNonNull(simulation.edge(id)).appliedIndex();
        SimExchange.Receiver back =
                new SimExchange.Receiver() {
                    @Override
                    public void head(ResponseHead head) {
                        world.trace(
                                "n"
                                        + peer
                                        + " to n"
                                        + id
                                        + ": "
                                        + request.target()
                                        + " "
                                        + head.status()
                                        + " "
                                        + head.fields().first(Origin.VERSION)
                                        + " "
                                        + head.fields().first(PeerRequestInfo.NAME));
                        checkIndex(peer, head);
                        simulation.zones().peerResponded(request, head);
                        ResponseHead dated = askedAt(askedIndex, head);
                        simulation.network().send(peer, id, () -> call.head(dated));
                    }

                    @Override
                    public void end(@Nullable String body, Fields trailers) {
                        boolean isTruncated =
                                request.authority().equals(Application.HOST)
                                        && !simulation.isCalm()
                                        && random.chance(200);
                        simulation
                                .network()
                                .send(
                                        peer,
                                        id,
                                        () -> call.end(isTruncated ? null : body, trailers));
                    }
                };
        simulation
                .network()
                .send(
                        id,
                        peer,
                        () -> {
                            SimEdge edge = simulation.edge(peer);
                            SimExchange exchange =
                                    edge == null ? null : edge.accept(request, "", back);
                            if (exchange == null) {
                                back.end(null, Fields.EMPTY);
                            } else {
                                call.whenCanceled =
                                        () -> simulation.network().send(id, peer, exchange::leave);
                            }
                        });
        world.after(
                simulation.zones().isWatched(request)
                        ? 60 * World.SECOND
                        : PEER_TIMEOUT_MILLIS * World.MILLI + 2 * simulation.renderNanos(request),
                () -> {
                    if (!call.isOver) {
                        failedNanos.put(peer, world.nowNanos());
                        call.fail(OriginFailure.Kind.TIMEOUT);
                        call.whenCanceled.run();
                    }
                });
        return call;
    }

    /**
     * Purges match responses by log index, so a copy must not have a higher index than its
     * original.
     */
    private void checkIndex(int peer, ResponseHead head) {
        PeerResponseInfo info = PeerResponseInfo.of(head.fields());
        String asked = head.fields().first(Origin.ASKED_INDEX);
        if (info != null && asked != null && info.asOfIndex() > Long.parseLong(asked)) {
            world.violated("CopiesKeepTheirIndex", "n" + peer + " sends " + head);
        }
    }

    /**
     * Notes this node's index in a response that a peer has fetched for it. The peer may lag
     * behind, but it asked the origin only after this node had applied that index.
     */
    private static ResponseHead askedAt(long index, ResponseHead head) {
        PeerResponseInfo info = PeerResponseInfo.of(head.fields());
        String asked = head.fields().first(Origin.ASKED_INDEX);
        if (info == null || asked == null || info.asOfIndex() != PeerResponseInfo.NOW) {
            return head;
        }
        String latest = String.valueOf(Math.max(index, Long.parseLong(asked)));
        return head.withFields(head.fields().toBuilder().set(Origin.ASKED_INDEX, latest).build());
    }

    /**
     * Returns whether a response is a peer's stored copy that is older than a purge that this node
     * may have applied.
     */
    private boolean isOvertakenCopy(ResponseHead head) {
        PeerResponseInfo info = PeerResponseInfo.of(head.fields());
        return info != null
                && info.asOfIndex() != PeerResponseInfo.NOW
                && info.asOfIndex() < simulation.lastPurgeIndex();
    }

    /** Returns whether a peer reports that it got nothing from the origin that it can pass on. */
    private static boolean isFailureOfPeer(ResponseHead head) {
        return head.status() == 502 && PeerResponseInfo.of(head.fields()) == null;
    }

    private static int member(PeerAddress address) {
        return Traffic.number(address.host());
    }

    @Override
    public boolean isFailing(OriginGroup group) {
        return simulation.origin().isDown() && random.chance(300);
    }

    @Override
    public boolean takeRetry(OriginGroup group) {
        return random.nextBoolean();
    }

    @Override
    public List<PeerAddress> order(Collection<PeerAddress> peers) {
        int first = random.nextInt(8);
        return peers.stream()
                .sorted(Comparator.comparingInt(peer -> member(peer) ^ first))
                .toList();
    }

    @Override
    public boolean isBackingOff(PeerAddress peer) {
        Long failed = failedNanos.get(member(peer));
        return failed != null && world.nowNanos() - failed < World.SECOND;
    }

    @Override
    public void retain(Collection<PeerAddress> members) {
        failedNanos.keySet().retainAll(members.stream().map(SimUpstreams::member).toList());
    }

    /** Passes a response to the event loop of its request. The end may overtake the head. */
    private final class Call implements OriginCall {
        private final EventLoop loop;
        private final String upstream;
        private final RequestHead request;
        private final OriginListener listener;
        private final long purgeIndex;
        private Runnable whenCanceled = () -> {};
        private Runnable afterHead = () -> {};
        private boolean hasHead;
        private boolean isOver;

        Call(EventLoop loop, String upstream, RequestHead request, OriginListener listener) {
            this.loop = loop;
            this.upstream = upstream;
            this.request = request;
            this.listener = listener;
            this.purgeIndex =
                    purgeIndexByVisit.computeIfAbsent(
                            Application.visitOf(request), _ -> simulation.lastPurgeIndex());
        }

        void head(ResponseHead head) {
            String length = head.fields().first("Content-Length");
            hasHead = true;
            long bodyLength = length == null ? -1 : Long.parseLong(length);
            deliver(() -> {
                // A node starts over if it meant to replace an error with a copy that is now
                // purged.
                boolean isOvertakenError =
                        StaleIfError.isOutage(head.status())
                                && purgeIndex < simulation.lastPurgeIndex();
                if (isOvertakenCopy(head) || isOvertakenError || isFailureOfPeer(head)) {
                    simulation.allowRetry(request);
                }
                listener.head(head, head.status() == 304 ? 0 : bodyLength);
            });
            afterHead.run();
        }

        void end(@Nullable String body, Fields trailers) {
            if (body == null) {
                fail(hasHead ? OriginFailure.Kind.TRUNCATED : OriginFailure.Kind.UNREACHABLE);
            } else if (!hasHead) {
                afterHead = () -> end(body, trailers);
            } else {
                if (!body.isEmpty()) {
                    deliver(() -> listener.data(Unpooled.wrappedBuffer(body.getBytes(ISO_8859_1))));
                }
                deliver(() -> {
                    isOver = true;
                    listener.end(trailers);
                });
            }
        }

        void fail(OriginFailure.Kind kind) {
            deliver(() -> {
                isOver = true;
                simulation.allowRetry(request);
                if (hasHead) {
                    // If the next peer cannot continue the body, the origin is asked as well.
                    simulation.allowRetry(request);
                }
                listener.failed(new OriginFailure(kind, upstream, "simulated"));
            });
        }

        private void deliver(Runnable event) {
            loop.execute(() -> {
                if (!isOver) {
                    event.run();
                }
            });
        }

        @Override
        public void cancel() {
            if (!isOver) {
                isOver = true;
                whenCanceled.run();
            }
        }

        @Override
        public String upstream() {
            return upstream;
        }

        @Override
        public void pause() {
            // There is nothing to pause, because the whole body arrives in one read.
        }

        @Override
        public void resume() {}
    }
}
