package io.neurocache.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.handler.access.AccessToken;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Prefetch;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.ExchangeHandler;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.edge.model.tls.PeerKey;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.LocalCatalog;
import io.neurocache.edge.testing.LoopEnvironment;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.PeerSets;
import io.neurocache.edge.testing.Purges;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.slab.SlabConfig;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a whole edge without sockets. The test randomly interleaves clients, an origin, a peer,
 * purges, prefetches, read-ahead and clock advances, so that fetches end in every state and in
 * every way. Afterwards, nothing may have leaked, and each client must have received a correct
 * response or a justified error.
 *
 * <p>Each run is determined by its seed, and {@code -Dseed=N} repeats it.
 */
class FillSimulationTest {
    private static final int SEEDS = TestSize.of(20, 100);
    private static final int STEPS = 150;
    private static final String HOST = "site.example";

    @TempDir Path folder;

    @SeededTest
    void everyFillReleasesItsResources(Seeds seeds) {
        Set<String> endings = new TreeSet<>();
        seeds.forEach(
                SEEDS,
                seed -> {
                    Path slab = folder.resolve("slab");
                    try (Run run = new Run(new Random(seed), slab, endings)) {
                        run.live();
                        Files.delete(slab);
                    }
                });
        if (seeds.runsAllFixedSeeds()) {
            assertThat(endings).containsAll(ALL_ENDINGS);
        }
    }

    @Test
    void doesNotRefetchAnObjectStoredAfterLookup() throws IOException {
        try (Run run = new Run(new Calm(), folder.resolve("slab"), new TreeSet<>())) {
            // The first request has missed the cache. Before it looks for a running fill, the
            // second one fetches the object.
            run.cluster.beforeNextLeaseCheck(() -> {
                run.get("/a");
                run.respond();
            });
            run.get("/a");
            run.finish();
            assertEquals(1, run.upstreams.requests());
        }
    }

    @Test
    void aPrefetchSkipsAnObjectThatIsStoredAfterItsLookup() throws IOException {
        try (Run run = new Run(new Calm(), folder.resolve("slab"), new TreeSet<>())) {
            run.get("/a");
            run.respond();
            run.pass(61_000);
            run.respond();
            // The prefetch has found an expired response, which a client's request then replaces.
            run.cluster.beforeNextPurgeCheck(() -> {
                run.get("/a");
                run.respond();
            });
            run.core.prefetch(List.of("https://" + HOST + "/a"));
            run.respond();
            run.finish();
            assertThat(run.upstreams.requests()).isEqualTo(2);
        }
    }

    /** A source of random numbers that never triggers a fault. */
    private static final class Calm extends Random {
        @Override
        public int nextInt(int bound) {
            return bound - 1;
        }

        @Override
        public boolean nextBoolean() {
            return false;
        }
    }

    private static final Set<String> ALL_ENDINGS =
            Set.of(
                    "read ahead",
                    "canceled before the head",
                    "canceled while passing",
                    "canceled while storing",
                    "done while passing",
                    "done while storing",
                    "failed before the head",
                    "failed while passing",
                    "failed while storing");

    /** One simulation run of an edge. */
    private static final class Run implements AutoCloseable {
        private final Random random;
        private final SimulatedSite site;
        private final SimulatedUpstreams upstreams;
        private final EmbeddedChannel channel = new EmbeddedChannel();
        private final List<SimulatedClient> clients = new ArrayList<>();

        private final FakeCluster cluster;
        private final EdgeCore core;
        private final ExchangeHandler handler;

        Run(Random random, Path slab, Set<String> endings) throws IOException {
            this.random = random;
            site = new SimulatedSite(random);
            upstreams = new SimulatedUpstreams(random, site, endings);
            channel.freezeTime();

            boolean isOverloaded = random.nextInt(4) == 0;
            Limits limits = new Limits(Map.of(Limit.MAX_FILLS, isOverloaded ? 3L : 1024L));
            if (isOverloaded) {
                SimulatedSite.PATHS.forEach(site::trouble);
            }
            var environment =
                    new LoopEnvironment(
                            channel.eventLoop(),
                            Instant.parse("2026-01-01T00:00:00Z"),
                            new Random(0));
            cluster = new FakeCluster(this::apply);
            core =
                    new EdgeCore(
                            new EdgeConfig(
                                    new HostPort("127.0.0.1", 0),
                                    true,
                                    AccessToken.of("a-token-for-the-tests-0123"),
                                    limits),
                            new EdgeCore.Storage(
                                    SlabConfig.of(slab, SlabConfig.MIN_SIZE_BYTES), LruPolicy::new),
                            new EdgeCore.Outside(
                                    environment, channel.eventLoop(), upstreams, upstreams),
                            cluster,
                            new LocalCatalog(cluster),
                            Unobserved.EDGE);
            core.activate(
                    new Routes(
                            List.of(
                                    Rules.of(
                                                    Glob.of("**"),
                                                    List.of(
                                                            new OriginAddress(
                                                                    false, "origin", 80, "")))
                                            .with(
                                                    RouteKey.EXTRA_PREFETCH,
                                                    List.of(Prefetch.READ_AHEAD)))));
            if (random.nextBoolean()) {
                PeerAddress address =
                        new PeerAddress("peer", 443, Set.of(KeyFingerprint.ofBytes(new byte[32])));
                PeerSet.Peer peer =
                        new PeerSet.Peer(SimulatedUpstreams.PEER, address, PeerSet.Place.DEFAULT);
                core.replacePeers(PeerSets.of(1, List.of(peer)));
            }
            handler =
                    core.serve(
                            PeerKey.NONE,
                            exchange -> {
                                throw new AssertionError("not a page of the site: " + exchange);
                            });
        }

        private int apply(long index, Purge purge) {
            return core.apply(index, purge);
        }

        void live() {
            for (int i = 0; i < STEPS; i++) {
                step();
                channel.runPendingTasks();
            }
            finish();
            upstreams.assertReleased();
            assertEquals(CacheInspector.InUse.NOTHING, core.inspector().inUse());
        }

        private void step() {
            switch (random.nextInt(20)) {
                case 0, 1, 2, 3, 4, 5 -> request();
                case 6 -> purge();
                case 7 -> core.prefetch(List.of("https://" + HOST + path()));
                case 8 -> pass(random.nextInt(5_000));
                case 9 -> {
                    if (random.nextInt(10) == 0) {
                        // Advance past all timeouts for the response head, and sometimes past those
                        // for the body.
                        SimulatedSite.PATHS.forEach(site::trouble);
                        pass(random.nextBoolean() ? 100_000 : 4_000_000);
                    }
                }
                case 10 -> client().leave();
                case 11 -> client().setStuck(true);
                case 12 -> client().setStuck(false);
                case 13 -> {
                    if (random.nextBoolean()) {
                        cluster.loseLease(Long.MAX_VALUE);
                    } else {
                        cluster.grant();
                    }
                }
                default -> upstreams.step(true);
            }
        }

        private String path() {
            int any = random.nextInt(40);
            return any == 0 ? SimulatedSite.LARGE : SimulatedSite.PATHS.get(any % 4);
        }

        private void pass(int millis) {

            channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        }

        private SimulatedClient client() {
            if (clients.isEmpty()) {
                request();
            }
            return clients.get(random.nextInt(clients.size()));
        }

        private void request() {
            Fields.Builder fields = Fields.builder();
            String path = path();
            if (random.nextInt(4) == 0) {
                fields.add("Accept-Language", random.nextBoolean() ? "de" : "en");
            }
            switch (random.nextInt(12)) {
                case 0 -> fields.add("Range", "bytes=" + random.nextInt(20) + "-");
                case 1 ->
                        fields.add(
                                "If-None-Match",
                                "\"" + path.substring(1) + "." + site.version(path) + ".en\"");
                case 2 -> fields.add("Authorization", "Basic eDp5");
                default -> {}
            }
            String method = random.nextInt(8) == 0 ? "HEAD" : "GET";
            RequestHead head = new RequestHead(method, "https", HOST, path, fields.build());
            send(head);
        }

        void get(String path) {
            send(new RequestHead("GET", "https", HOST, path, Fields.EMPTY));
        }

        private void send(RequestHead head) {
            SimulatedClient client = new SimulatedClient(channel.eventLoop(), site, head);
            clients.add(client);
            handler.handle(client);
        }

        /** Changes a page, and then purges either that page or the whole site. */
        private void purge() {
            String path = path();
            site.edit(path);
            if (random.nextInt(4) == 0) {
                SimulatedSite.PATHS.forEach(site::purged);
                cluster.apply(new Purge(Purge.Target.ALL, List.of(), false));
            } else {
                site.purged(path);
                cluster.apply(Purges.key("//" + HOST + path));
            }
        }

        /** Lets the upstreams finish all pending responses. */
        void respond() {
            do {
                channel.runPendingTasks();
            } while (upstreams.step(false) || channel.hasPendingTasks());
        }

        /** Lets all remaining work finish within a limited number of steps. */
        private void finish() {
            cluster.grant();
            clients.forEach(client -> client.setStuck(false));
            for (int i = 0; i < 10_000 && !isOver(); i++) {
                channel.runPendingTasks();
                if (!upstreams.step(false)) {
                    pass(10);
                }
            }
            channel.runPendingTasks();
            assertTrue(isOver(), "a client or an upstream still waits");
        }

        private boolean isOver() {
            return upstreams.isIdle()
                    && !channel.hasPendingTasks()
                    && clients.stream().allMatch(SimulatedClient::isEnded);
        }

        @Override
        public void close() throws IOException {
            core.close();
        }
    }
}
