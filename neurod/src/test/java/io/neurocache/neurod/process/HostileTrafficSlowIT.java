package io.neurocache.neurod.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.FakeOrigin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs abusive clients on every port and misbehaving origins while ordinary clients use the same
 * nodes. Ordinary clients must see no errors, and afterwards the nodes must hold no more memory,
 * threads, descriptors, fetches or cached bytes than before.
 *
 * <p>All clients act at once, in rounds. The abusive ones do not wait for responses, so without
 * rounds their requests would pile up on a machine that is too slow, until any request times out.
 * {@code -Dhostile.rounds=10000} runs longer.
 */
@Order(1)
class HostileTrafficSlowIT {
    private static final int ROUNDS = Integer.getInteger("hostile.rounds", 20);
    private static final int WARM_UP_ROUNDS = 10;

    /**
     * The allowance for Netty's pooled buffers, and for classes and compiled code that are loaded
     * on first use.
     */
    private static final long MAX_GROWTH_BYTES = 96 << 20;

    private static final int MAX_MORE_THREADS = 12;
    private static final int MAX_MORE_DESCRIPTORS = 40;

    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void ordinaryClientsSeeNoError(int nodes) throws Exception {
        try (FakeOrigin good = FakeOrigin.start(FakeOrigin.each(OrdinaryClient::answer));
                FakeOrigin bad = FakeOrigin.start(FakeOrigin.each(BadOriginIT::respond));
                NeurodCluster cluster =
                        NeurodCluster.start(
                                folder, nodes, "--origins", origins(good, bad).toString())) {
            run(cluster, WARM_UP_ROUNDS); // loads classes and fills pools
            List<Held> before = held(cluster);
            run(cluster, ROUNDS);
            compare(cluster, before);
            for (NeurodProcess node : cluster.allEver()) {
                node.stop();
                List<String> errors =
                        node.complaints().stream()
                                .filter(line -> !line.contains(" WARN "))
                                .toList();
                assertEquals(List.of(), errors);
            }
        }
    }

    private Path origins(FakeOrigin good, FakeOrigin bad) throws IOException {
        return Files.writeString(
                folder.resolve("origins.yaml"),
                """
                origins:
                  - { pattern: "good/**", origin: "%s", error-ttl: 0s, response-timeout: 30s }
                  - { pattern: "dead/**", origin: "http://127.0.0.1:1", connect-timeout: 200ms }
                  - { pattern: "**", origin: "%s", response-timeout: 2s }
                """
                        .formatted(good.address(), bad.address()));
    }

    private static void run(NeurodCluster cluster, int rounds) throws Exception {
        List<Traffic> all = new ArrayList<>();
        for (int i = 0; i < cluster.size(); i++) {
            NeurodProcess node = cluster.node(i);
            all.add(new OrdinaryClient(node, cluster.endpoints()));
            all.add(new HostileHttp1(node.address()));
            all.add(new HostileHttp2(node.address()));
            all.add(new HostileHttp3(node.address()));
            all.add(new HostileRaftClient(cluster.endpoints().get(i)));
        }
        for (int i = 0;
                i < rounds && all.stream().allMatch(each -> each.failures().isEmpty());
                i++) {
            List<Thread> threads =
                    all.stream().map(each -> Thread.ofPlatform().start(each::step)).toList();
            for (Thread thread : threads) {
                thread.join();
            }
        }
        for (Traffic traffic : all) {
            System.out.println(traffic);
            traffic.close();
            assertEquals(List.of(), traffic.failures(), cluster::logs);
        }
    }

    /** The resources that an idle node holds. */
    private record Held(long bytes, long threads, long descriptors) {
        static Held by(NeurodProcess node) throws Exception {
            try (Stream<Path> open = Files.list(Path.of("/proc/" + node.pid() + "/fd"))) {
                return new Held(anonymousBytes(node), node.metric("threads"), open.count());
            }
        }
    }

    /** Reads the kernel's figure, as requests for metrics would keep the node from being idle. */
    private static long anonymousBytes(NeurodProcess node) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/" + node.pid() + "/status"))) {
            return lines.filter(line -> line.startsWith("RssAnon:"))
                            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                            .findFirst()
                            .orElseThrow()
                    << 10;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Held> held(NeurodCluster cluster) throws Exception {
        List<Held> all = new ArrayList<>();
        for (int i = 0; i < cluster.size(); i++) {
            NeurodProcess node = cluster.node(i);
            node.awaitMetric("fills", 0);
            assertEquals(200, node.post("/purge", "{\"all\":true}").statusCode());
            // Slow readers pin the objects that they are reading until they are disconnected.
            node.awaitMetric("used_bytes", 0);
            all.add(Held.by(node));
        }
        return all;
    }

    private static void compare(NeurodCluster cluster, List<Held> before) throws Exception {
        List<Held> after = held(cluster);
        for (int i = 0; i < after.size(); i++) {
            NeurodProcess node = cluster.node(i);
            Held then = before.get(i);
            Held now = after.get(i);
            System.out.printf("node %d: before %s%n        after  %s%n", i + 1, then, now);
            assertTrue(node.isAlive());
            // An idle node returns the heap that a burst needed.
            node.await(
                    () -> anonymousBytes(node) - then.bytes() < MAX_GROWTH_BYTES,
                    "memory is returned");
            assertTrue(now.threads() - then.threads() <= MAX_MORE_THREADS, "threads are left");
            assertTrue(
                    now.descriptors() - then.descriptors() <= MAX_MORE_DESCRIPTORS,
                    "descriptors are left");
        }
    }
}
