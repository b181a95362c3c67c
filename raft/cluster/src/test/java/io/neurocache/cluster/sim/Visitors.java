package io.neurocache.cluster.sim;

import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.PlacedObject;
import io.neurocache.cluster.protocol.RandomRequests;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.sim.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everyone who uses the cluster besides the {@link RegisterClient}s, each at random times:
 *
 * <ul>
 *   <li>a client that sends every operation with random and boundary values
 *   <li>an operator who changes the members, transfers the leadership and takes snapshots
 *   <li>nodes that purge up to 1,000 objects through any server, and report stored objects
 * </ul>
 *
 * <p>Single-threaded.
 */
final class Visitors {
    private static final int MAX_NAMES = 1_000;

    /**
     * A request times out after at most 5 s plus four measured election timeouts, and its server
     * may also be paused for a while.
     */
    private static final int ANSWERED_SECONDS = 12;

    private static final CacheObject OBJECT =
            new CacheObject(1, ByteString.wrap(new byte[CacheObject.HASH_BYTES]), 0);

    private static final String LONG_NAME = "https://example.com/" + "path/".repeat(24);

    private final ServerSimulation simulation;
    private final World world;
    private final SimRandom random;
    private final RandomRequests requests;
    private boolean isOver;
    private long lastId;

    Visitors(ServerSimulation simulation, SimRandom random) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.random = random;
        this.requests = new RandomRequests(random);
    }

    /** Starts all visits. */
    void start(SetClient set) {
        int slowdown = simulation.plan().isJoining() ? 3 : simulation.edges().tuning().slowdown();
        every(80 * slowdown, set::add);
        if (!simulation.plan().isJoining()) {
            // Random requests can change members' roles, so they are sent only if the cluster does
            // not manage roles itself.
            every(20 * slowdown, this::sendAnything);
        }
        every(500, this::purge);
        if (simulation.plan().storesObjects()) {
            every(200, this::storeObject);
        }
        if (simulation.plan().operatorMillis() > 0) {
            every(simulation.plan().operatorMillis(), this::operate);
        }
    }

    /** Ends all visits. */
    void stop() {
        isOver = true;
    }

    private void every(int millis, Runnable visit) {
        world.after(
                (1 + random.nextInt(2 * millis)) * World.MILLI,
                () -> {
                    if (!isOver) {
                        visit.run();
                        every(millis, visit);
                    }
                });
    }

    /** A connection for a few requests, whose replies do not matter. */
    ClientSocket visit(int server) {
        ClientSocket[] socket = new ClientSocket[1];
        socket[0] =
                new ClientSocket(
                        simulation.network(),
                        server,
                        new ClientSocket.Listener() {
                            @Override
                            public void replied(ReplyFrame reply) {
                                world.note(reply.id());
                            }

                            @Override
                            public void lost() {
                                world.note(server);
                            }
                        });
        world.after(World.SECOND, () -> socket[0].close());
        return socket[0];
    }

    private void sendAnything() {
        ClientSocket socket = visit(simulation.anyServer());
        for (int left = random.between(1, 4); left > 0; left--) {
            String request = requests.next(++lastId);
            // A fence claims that a node is dead, so only LeaseTroubles sends one.
            if (!request.contains("\"fence\"")
                    && (!simulation.plan().needsItsVoters()
                            || !request.contains("\"removeMember\""))) {
                socket.send(request);
            }
        }
    }

    private void operate() {
        int leader = simulation.leader();
        if (leader == 0) {
            return;
        }
        ClientSocket socket = visit(leader);
        int member = random.between(1, simulation.plan().voters() + simulation.plan().spares());
        switch (random.nextInt(6)) {
            case 0 -> socket.send(new MemberRequest.TransferLeader(++lastId, member));
            case 1 -> socket.send(new MemberRequest.PromoteMember(++lastId, member));
            case 2 -> socket.send(new ServerRequest.Snapshot(++lastId));
            case 3 -> socket.send(new MemberRequest.RemoveMember(++lastId, member));
            case 4 -> {
                // Send a second membership change immediately after the first.
                socket.send(new MemberRequest.RemoveMember(++lastId, member));
                add(socket, random.nextBoolean() ? member : simulation.maxId());
            }
            default -> add(socket, member);
        }
    }

    private void add(ClientSocket socket, int member) {
        simulation.host(member).start();
        String address = Network.host(member) + ":" + Network.PORT;
        socket.send(
                new MemberRequest.AddMember(++lastId, member, address, "", random.nextBoolean()));
    }

    private void storeObject() {
        SimHost host = simulation.host(simulation.anyServer());
        @Nullable SimulatedServer server = host.server();
        if (server != null) {
            ByteString key = ByteString.utf8("object-" + random.nextInt(3));
            List<PlacedObject> placed = List.of(new PlacedObject(key, OBJECT, 1));
            host.run(() ->
                    server.sendToLeader(
                            id ->
                                    new EdgeRequest.Place(
                                            id,
                                            server.node().id(),
                                            Long.MAX_VALUE,
                                            placed,
                                            List.of()),
                            _ -> world.note(host.id())));
        }
    }

    private void purge() {
        SimHost host = simulation.host(simulation.anyServer());
        @Nullable SimulatedServer server = host.server();
        if (server == null) {
            return;
        }
        int count =
                simulation.plan().hasLargeRequests() && random.chance(300)
                        ? MAX_NAMES
                        : 1 + random.nextInt(3);
        List<ByteString> names = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            names.add(ByteString.utf8(LONG_NAME + i));
        }
        boolean[] isAnswered = new boolean[1];
        // Use the timeout that applies when the server handles the request, which may be after a
        // pause.
        Duration[] timeout = {server.electionTimeout()};
        host.run(() ->
                server.sendToLeader(
                        id -> {
                            timeout[0] = server.electionTimeout();
                            return new EdgeRequest.Purge(
                                    id, EdgeRequest.Purge.Target.KEYS, names, false);
                        },
                        reply -> {
                            isAnswered[0] = true;
                            if (reply instanceof Reply.Purged purged) {
                                simulation.purged(purged);
                            }
                        }));
        Runnable check =
                () -> {
                    if (!isAnswered[0] && host.server() == server) {
                        world.violated("EveryRequestEnds", "a purge at n" + host.id() + " is open");
                    }
                };
        world.after(
                ANSWERED_SECONDS * World.SECOND,
                () -> world.after(4 * timeout[0].toNanos(), check));
    }
}
