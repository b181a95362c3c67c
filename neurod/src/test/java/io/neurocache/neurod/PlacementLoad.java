package io.neurocache.neurod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.PlacedObject;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.server.ClusterListener;
import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.edge.address.HostPort;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.server.MemberAddress;
import io.neurocache.raft.server.RaftServerConfig;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Load generator for bench/placements.sh: a member of a cluster without an edge that reports cached
 * objects in batches of 1,000. Started by hand, not a test.
 *
 * <p>Arguments: its id, its data directory, and the Raft addresses of all members in the order of
 * their ids. Each line on stdin sets the number of objects to report per second. After each line
 * and at the end, it prints how many were accepted and rejected since the last output.
 */
final class PlacementLoad {
    private static final int BATCH = 1000;
    private static final int KEYS = 200_000;
    private static final int MAX_IN_FLIGHT = 4;

    private final ClusterServer server;
    private final int member;
    private final AtomicLong accepted = new AtomicLong();
    private final AtomicLong rejected = new AtomicLong();
    private final AtomicInteger inFlight = new AtomicInteger();
    private volatile int perSecond;
    private long elapsedMillis;
    private int nextKey;

    private PlacementLoad(ClusterServer server, int member) {
        this.server = server;
        this.member = member;
    }

    /** Runs until stdin ends. */
    public static void main(String[] args) throws Exception {
        int id = Integer.parseInt(args[0]);
        List<MemberAddress> members = new ArrayList<>();
        for (int i = 2; i < args.length; i++) {
            HostPort raft = HostPort.parse(args[i]);
            members.add(new MemberAddress(i - 1, raft.host(), raft.port(), ""));
        }
        HostPort own = HostPort.parse(args[1 + id]);
        RaftServerConfig config = RaftServerConfig.of(id, own.resolve(), members, Path.of(args[1]));
        try (ClusterServer server = new ClusterServer(ClusterServerConfig.of(config, "load"));
                ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
                BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            server.start(new Silent(), null);
            PlacementLoad load = new PlacementLoad(server, id);
            var _ = timer.scheduleAtFixedRate(load::tick, 10, 10, TimeUnit.MILLISECONDS);
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                load.report();
                load.perSecond = Integer.parseInt(line.strip());
            }
            load.report();
            timer.shutdownNow();
        }
    }

    private static final class Silent implements ClusterListener {
        @Override
        public void leaderChanged(long term, int leader) {}

        @Override
        public void failed(String message) {
            System.err.println(message);
        }
    }

    private void report() {
        System.out.println(
                "accepted " + accepted.getAndSet(0) + " rejected " + rejected.getAndSet(0));
    }

    /** Called every 10 ms. */
    private void tick() {
        elapsedMillis = Math.min(elapsedMillis + 10, 1000);
        int rate = perSecond;
        while (rate > 0
                && elapsedMillis * rate >= 1000L * BATCH
                && inFlight.get() < MAX_IN_FLIGHT) {
            elapsedMillis -= 1000L * BATCH / rate;
            reportBatch();
        }
    }

    private void reportBatch() {
        List<PlacedObject> placed = new ArrayList<>(BATCH);
        for (int i = 0; i < BATCH; i++) {
            nextKey = (nextKey + 1) % KEYS;
            byte[] hash = new byte[CacheObject.HASH_BYTES];
            hash[0] = (byte) nextKey;
            placed.add(
                    new PlacedObject(
                            ByteString.utf8("example.com/img/" + nextKey + ".jpg"),
                            new CacheObject(20_000, ByteString.wrap(hash), 1_900_000_000)));
        }
        inFlight.incrementAndGet();
        server.sendToLeader(
                id -> new EdgeRequest.Place(id, member, 0, placed, List.of()),
                reply -> {
                    inFlight.decrementAndGet();
                    boolean isAccepted = reply instanceof Reply.Written;
                    if (!isAccepted && rejected.get() == 0) {
                        System.err.println(reply);
                    }
                    (isAccepted ? accepted : rejected).addAndGet(BATCH);
                });
    }
}
