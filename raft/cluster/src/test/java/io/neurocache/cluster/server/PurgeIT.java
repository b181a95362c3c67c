package io.neurocache.cluster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.protocol.EdgeIdentity;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.PlacedObject;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.HardState;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests purges and leases on real servers. */
@Tag("long")
class PurgeIT {
    private final Map<Integer, Cache> caches = new ConcurrentHashMap<>();
    @TempDir Path root = Path.of("");
    private Servers servers;

    /** Takes the place of an edge; written on the server's event loop. */
    private static final class Cache implements CacheListener {
        private final Map<Long, EdgeRequest.Purge> purges = new ConcurrentHashMap<>();
        private final Collection<ByteString> prefetched = new ConcurrentLinkedQueue<>();
        private volatile List<KnownEdge> edgesChanged = List.of();
        private volatile String holds = "";
        private volatile boolean hasRoom = true;
        private volatile long applied;
        private volatile Lease lease = Lease.none(System.nanoTime());
        private volatile long lastDropped = -1;

        @Override
        public void restored(long appliedIndex, PurgeHistory known) {
            known.forEachAfter(0, purge -> purges.put(purge.index(), purge.purge()));
            applied = appliedIndex;
            lastDropped = known.lastDropped();
        }

        @Override
        public boolean hasRoomFor(EdgeRequest.Purge purge) {
            return hasRoom;
        }

        @Override
        public boolean purged(KvPurge purge) {
            purges.put(purge.index(), purge.purge());
            return purge.purge().names().contains(ByteString.utf8(holds));
        }

        @Override
        public void edgesChanged(List<KnownEdge> known) {
            edgesChanged = known;
        }

        @Override
        public void prefetch(List<ByteString> keys) {
            prefetched.addAll(keys);
        }

        @Override
        public void applied(long index) {
            applied = index;
        }

        @Override
        public long staleNanos() {
            return 0;
        }

        @Override
        public void leaseChanged(Lease next) {
            lease = next;
        }

        boolean isLeased(long now) {
            return lease.covers(now, applied, 0);
        }
    }

    @BeforeEach
    void threeServersWithCaches() throws IOException {
        servers = new Servers(root, 3);
        servers.caches(id -> {
            Cache cache = new Cache();
            caches.put(id, cache);
            return cache;
        });
        for (int id = 1; id <= 3; id++) {
            servers.start(id);
        }
        servers.leader();
        allAreLeased();
    }

    @AfterEach
    void stop() throws IOException {
        servers.close();
    }

    private void allAreLeased() {
        Servers.await(
                () -> caches.values().stream().allMatch(cache -> cache.isLeased(System.nanoTime())),
                () -> "not all have a lease: " + servers.states());
    }

    private CompletableFuture<Reply> purge(
            int server, EdgeRequest.Purge.Target target, String name) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        List<ByteString> names = name.isEmpty() ? List.of() : List.of(ByteString.utf8(name));
        servers.running(server)
                .sendToLeader(
                        id -> new EdgeRequest.Purge(id, target, names, false), reply::complete);
        return reply;
    }

    /** Waits until a purge is confirmed, as a publisher does. */
    private Reply.Purged done(CompletableFuture<Reply> reply) throws Exception {
        Reply.Purged purged =
                assertInstanceOf(
                        Reply.Purged.class, reply.get(TestTimeouts.SECONDS, TimeUnit.SECONDS));
        Reply.Purged status = purged;
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!status.pending().isEmpty()) {
            assertTrue(System.nanoTime() - deadline < 0, status.toString());
            status =
                    assertInstanceOf(
                            Reply.Purged.class,
                            request(
                                    servers.leader(),
                                    id -> new LeaseRequest.Pending(id, purged.index())));
        }
        return purged;
    }

    @Test
    void purgesAreRetriedDuringALeadershipTransfer() throws Exception {
        for (int i = 0; i < 10; i++) {
            servers.running(1)
                    .sendToLeader(
                            id -> new MemberRequest.TransferLeader(id, HardState.NONE), _ -> {});
            for (int id = 1; id <= 3; id++) {
                done(purge(id, EdgeRequest.Purge.Target.TAGS, "t"));
            }
        }
    }

    @Test
    void aClientCannotPurgeWhileTheCacheHasNoRoom() throws Exception {
        caches.values().forEach(cache -> cache.hasRoom = false);
        assertThat(purgeAsClient(servers.follower())).isInstanceOf(Reply.NotLeader.class);
        assertThat(purgeAsClient(servers.leader()))
                .matches(reply -> reply.hasCode(ErrorCode.OVERLOADED));
        assertThat(caches.values()).allMatch(cache -> cache.purges.isEmpty());
        done(purge(1, EdgeRequest.Purge.Target.TAGS, "from-an-edge"));

        caches.values().forEach(cache -> cache.hasRoom = true);
        assertThat(purgeAsClient(servers.leader())).isInstanceOf(Reply.Purged.class);
    }

    private Reply purgeAsClient(int server) throws IOException {
        try (Client client = servers.client(server)) {
            return client.call(
                    new EdgeRequest.Purge(
                            1,
                            EdgeRequest.Purge.Target.TAGS,
                            List.of(ByteString.utf8("t")),
                            false));
        }
    }

    @Test
    void purgeCompletesWhenAllEdgesHaveAppliedIt() throws Exception {
        for (int id = 1; id <= 3; id++) {
            Reply.Purged purged = done(purge(id, EdgeRequest.Purge.Target.TAGS, "release-" + id));
            for (Cache cache : caches.values()) {
                EdgeRequest.Purge seen = cache.purges.get(purged.index());
                assertEquals(List.of(ByteString.utf8("release-" + id)), seen.names());
            }
            assertFalse(purged.found(), "no node searches for a tag");
        }
    }

    @Test
    void clientsOfThePortCanPurge() throws Exception {
        try (Client client = servers.client(servers.leader())) {
            client.sendFrame("{\"id\":7,\"op\":\"purge\",\"prefix\":\"img/\"}");
            ReplyFrame reply = client.receiveFrame();
            assertEquals(7, reply.id());
            Reply.Purged purged = assertInstanceOf(Reply.Purged.class, reply.reply());
            caches.values().forEach(cache -> assertThat(cache.purges).containsKey(purged.index()));
            client.sendFrame("{\"id\":8,\"op\":\"lease\",\"member\":1,\"holder\":1,\"applied\":1}");
            Reply.Failed rejected = assertInstanceOf(Reply.Failed.class, client.receive());
            assertEquals(ErrorCode.UNAUTHORIZED, rejected.code());
        }
    }

    @Test
    void reportsWhetherAnyEdgeHeldTheObject() throws Exception {
        int follower = servers.follower();
        assertFalse(done(purge(follower, EdgeRequest.Purge.Target.KEYS, "a")).found());
        for (int id = 1; id <= 3; id++) {
            caches.get(id).holds = "only-n" + id;
        }
        for (int id = 1; id <= 3; id++) {
            assertTrue(done(purge(follower, EdgeRequest.Purge.Target.KEYS, "only-n" + id)).found());
        }
        assertFalse(done(purge(follower, EdgeRequest.Purge.Target.KEYS, "unknown")).found());
    }

    @Test
    void waitsForTheLeaseOfAStoppedEdge() throws Exception {
        int gone = servers.follower();
        Cache cache = caches.get(gone);
        servers.stop(gone);
        Reply.Purged purged = done(purge(servers.leader(), EdgeRequest.Purge.Target.ALL, ""));
        long now = System.nanoTime();
        assertThat(cache.purges).doesNotContainKey(purged.index());
        assertFalse(cache.isLeased(now), "its lease had not expired");
    }

    @Test
    void newLeaderWaitsForUnknownLeases() throws Exception {
        int old = servers.leader();
        Cache cache = caches.get(old);
        servers.stop(old);
        int other = servers.follower();
        Reply.Purged purged = done(purge(other, EdgeRequest.Purge.Target.KEYS, "a"));
        assertFalse(cache.isLeased(System.nanoTime()));
        assertThat(caches.get(other).purges).containsKey(purged.index());
    }

    @Test
    void restartedEdgeGetsMissedPurges() throws Exception {
        int away = servers.follower();
        servers.stop(away);
        Reply.Purged first = done(purge(servers.leader(), EdgeRequest.Purge.Target.TAGS, "t"));
        // Write enough to compact the entry, so that a snapshot is needed.
        for (int i = 0; i < 100; i++) {
            servers.put("k" + i, "v".repeat(1000));
        }
        try (Client client = servers.client(servers.leader())) {
            assertInstanceOf(Reply.Written.class, client.call(new ServerRequest.Snapshot(1)));
        }
        servers.start(away);
        servers.settle();
        Cache cache = caches.get(away);
        assertThat(cache.purges).containsKey(first.index());
        assertEquals(0, cache.lastDropped);
        allAreLeased();
    }

    private Reply request(int server, LongFunction<Request> request) throws Exception {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        servers.running(server).sendToLeader(request, reply::complete);
        return reply.get(TestTimeouts.SECONDS, TimeUnit.SECONDS);
    }

    private CacheEntry located(int server, String key) throws Exception {
        CompletableFuture<List<CacheEntry>> reply = new CompletableFuture<>();
        List<ByteString> keys = List.of(ByteString.utf8("unknown"), ByteString.utf8(key));
        servers.running(server).findCacheEntries(keys, reply::complete);
        List<CacheEntry> found = reply.get(TestTimeouts.SECONDS, TimeUnit.SECONDS);
        return found.isEmpty() ? null : found.getFirst();
    }

    @Test
    void catalogIsReplicatedUntilAPurge() throws Exception {
        int follower = servers.follower();
        CacheObject object = new CacheObject(5, ByteString.wrap(new byte[4]), 1_900_000_000L);
        List<PlacedObject> placed = List.of(new PlacedObject(ByteString.utf8("a"), object, 0));
        assertInstanceOf(
                Reply.Written.class,
                request(follower, id -> new EdgeRequest.Place(id, follower, 0, placed, List.of())));
        // A server cannot report for another server's edge.
        Reply rejected =
                request(
                        follower,
                        id -> new EdgeRequest.Place(id, servers.leader(), 0, placed, List.of()));
        assertEquals(ErrorCode.UNAUTHORIZED, ((Reply.Failed) rejected).code());
        servers.settle();
        for (int id = 1; id <= 3; id++) {
            assertEquals(List.of(follower), located(id, "a").edges());
            assertNull(located(id, "b"));
        }
        try (Client client = servers.client(servers.leader())) {
            client.sendFrame(
                    "{\"id\":9,\"op\":\"place\",\"member\":1,\"applied\":99,\"placed\":[],\"removed\":[]}");
            Reply.Failed failed = assertInstanceOf(Reply.Failed.class, client.receive());
            assertEquals(ErrorCode.UNAUTHORIZED, failed.code());
        }
        done(purge(follower, EdgeRequest.Purge.Target.KEYS, "a"));
        assertNull(located(follower, "a"));
    }

    @Test
    void putReplacesAllOtherCopies() throws Exception {
        int follower = servers.follower();
        CacheObject old = new CacheObject(5, ByteString.wrap(new byte[4]), 1_900_000_000);
        List<PlacedObject> placed = List.of(new PlacedObject(ByteString.utf8("a"), old, 0));
        request(follower, id -> new EdgeRequest.Place(id, follower, 0, placed, List.of()));
        CacheObject object = new CacheObject(6, ByteString.wrap(new byte[4]), 1_900_000_000);
        PlacedObject put = new PlacedObject(ByteString.utf8("a"), object, 0);
        int leader = servers.leader();
        Reply.Purged done =
                assertInstanceOf(
                        Reply.Purged.class,
                        request(
                                leader,
                                id -> new EdgeRequest.Supersede(id, leader, put, 81, List.of())));
        // The reply comes when every node has applied it, so all servers know it by then.
        for (int id = 1; id <= 3; id++) {
            assertEquals(object, located(id, "a").object());
            assertEquals(List.of(leader), located(id, "a").edges());
            assertEquals(
                    EdgeRequest.Purge.Target.KEYS,
                    caches.get(id).purges.get(done.index()).target());
        }
    }

    @Test
    void aRetriedUploadDoesNotReplaceALaterOne() throws Exception {
        int leader = servers.leader();
        List<Long> indexes = new ArrayList<>();
        for (int version : new int[] {1, 2, 1}) {
            PlacedObject put =
                    new PlacedObject(
                            ByteString.utf8("a"),
                            new CacheObject(version, ByteString.wrap(new byte[4]), 0),
                            0);
            Reply reply =
                    request(
                            leader,
                            id -> new EdgeRequest.Supersede(id, leader, put, version, List.of()));
            Reply.Purged purged = assertInstanceOf(Reply.Purged.class, reply);
            assertFalse(purged.found(), "no cache has the key, so a retry must not claim a find");
            indexes.add(purged.index());
        }
        assertEquals(indexes.getFirst(), indexes.getLast());
        assertEquals(2, located(leader, "a").version());
        assertEquals(2, caches.get(leader).purges.size());
    }

    @Test
    void edgeAddressesAreReplicated() throws Exception {
        int follower = servers.follower();
        List<ByteString> keys = List.of(ByteString.wrap(new byte[32]));
        EdgeIdentity edge = new EdgeIdentity(follower, "127.0.0.1:8081", keys, false, "", 1, false);
        request(follower, id -> new EdgeRequest.Announce(id, edge));
        servers.settle();
        for (int id = 1; id <= 3; id++) {
            assertEquals(List.of(new KnownEdge(edge, false)), caches.get(id).edgesChanged);
        }
        EdgeIdentity leaving =
                new EdgeIdentity(follower, "127.0.0.1:8081", keys, true, "", 1, false);
        request(follower, id -> new EdgeRequest.Announce(id, leaving));
        servers.settle();
        assertEquals(
                List.of(new KnownEdge(leaving, false)), caches.get(servers.leader()).edgesChanged);
        EdgeIdentity another =
                new EdgeIdentity(servers.leader(), "127.0.0.1:8080", keys, false, "", 1, false);
        Reply rejected = request(follower, id -> new EdgeRequest.Announce(id, another));
        assertEquals(ErrorCode.UNAUTHORIZED, ((Reply.Failed) rejected).code());
    }

    @Test
    void drainedEdgeStaysDrainedAfterAnAnnouncement() throws Exception {
        int leader = servers.leader();
        List<ByteString> keys = List.of(ByteString.wrap(new byte[32]));
        EdgeIdentity edge = new EdgeIdentity(leader, "127.0.0.1:8081", keys, false, "", 1, false);
        Reply unknown = request(leader, id -> new EdgeRequest.Drain(id, leader, true));
        assertEquals(ErrorCode.NOT_FOUND, ((Reply.Failed) unknown).code());
        request(leader, id -> new EdgeRequest.Announce(id, edge));
        request(leader, id -> new EdgeRequest.Drain(id, leader, true));
        request(leader, id -> new EdgeRequest.Announce(id, edge));
        servers.settle();
        for (int id = 1; id <= 3; id++) {
            assertEquals(List.of(new KnownEdge(edge, true)), caches.get(id).edgesChanged);
        }
        request(leader, id -> new EdgeRequest.Drain(id, leader, false));
        servers.settle();
        assertEquals(List.of(new KnownEdge(edge, false)), caches.get(leader).edgesChanged);
    }

    @Test
    void prefetchReachesTheSelectedEdges() throws Exception {
        int follower = servers.follower();
        List<ByteString> keys = List.of(ByteString.utf8("a"));
        request(follower, id -> new EdgeRequest.Prefetch(id, keys, List.of()));
        request(follower, id -> new EdgeRequest.Prefetch(id, keys, List.of((long) follower)));
        servers.settle();
        for (int id = 1; id <= 3; id++) {
            assertEquals(id == follower ? 2 : 1, caches.get(id).prefetched.size());
        }
    }
}
