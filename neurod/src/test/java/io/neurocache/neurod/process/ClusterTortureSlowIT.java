package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three daemons under load that are killed, paused, disconnected and restarted. The history of all
 * operations must be linearizable, and all acknowledged writes must be on all nodes in the end.
 *
 * <p>Nodes are disconnected only if {@link NetworkNamespaces} are allowed.
 *
 * <p>The seed determines the faults and the operations, but not how processes and threads
 * interleave. A seed therefore makes a failure likely to occur again, but not certain. {@code
 * -Dtorture.seconds=600} runs longer, {@code -Dtorture.seed=N} repeats a run.
 */
class ClusterTortureSlowIT {
    private static final int NODES = 3;
    private static final int CLIENTS = 20;
    private static final String SECRET = "the-secret-of-a-cluster-in-a-test";

    /**
     * Assigned to clients in turn. Short timeouts leave more operations with an unknown outcome.
     */
    private static final List<Duration> TIMEOUTS =
            List.of(
                    Duration.ofMillis(400),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(10));

    private static final Duration TIMEOUT_AT_THE_END = Duration.ofSeconds(20);
    private static final int PAGE = 1_000;

    private final long seconds = Long.getLong("torture.seconds", 30);
    private final long seed = Long.getLong("torture.seed", 1);
    private final TortureHistories histories = new TortureHistories();
    private final Recovery recovery = new Recovery();
    private final AtomicBoolean isStopped = new AtomicBoolean();

    @TempDir Path folder;

    @Test
    void historiesAreLinearizableAndNoAcknowledgedWriteIsLost() throws Exception {
        System.out.println("torture: " + replay());
        if (NetworkNamespaces.areAllowed()) {
            Path secret = Files.writeString(folder.resolve("secret"), SECRET);
            try (NetworkNamespaces network = NetworkNamespaces.make(NODES)) {
                run(network, network, "--raft-secret-file", secret.toString());
            }
        } else {
            run(Ground.LOOPBACK, null);
        }
    }

    private void run(Ground ground, @Nullable NetworkNamespaces network, String... options)
            throws Exception {
        List<String> all = new ArrayList<>(List.of(options));
        all.add(NeurodProcess.ALL_COMPILERS);
        try (NeurodCluster cluster =
                NeurodCluster.start(folder, ground, NODES, all.toArray(String[]::new))) {
            try {
                torture(cluster, network);
                verify(cluster);
                stop(cluster);
            } catch (AssertionError | Exception failed) {
                throw new AssertionError(replay() + "\n" + failed + "\n" + cluster.logs(), failed);
            }
        }
    }

    private String replay() {
        return "./mvnw -pl neurod -am verify -Dit.test=ClusterTortureSlowIT -Dtest=NONE"
                + " -Dsurefire.failIfNoSpecifiedTests=false"
                + " -Dfailsafe.failIfNoSpecifiedTests=false"
                + " -Dtorture.seconds="
                + seconds
                + " -Dtorture.seed="
                + seed;
    }

    private void torture(NeurodCluster cluster, @Nullable NetworkNamespaces network)
            throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        TortureFaults faults =
                new TortureFaults(cluster, network, recovery, random.split(), seconds);
        int failed = 0;
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<Integer>> running = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                RaftClient client = cluster.client(TIMEOUTS.get(i % TIMEOUTS.size()));
                TortureClient one = new TortureClient(client, histories, recovery, random.split());
                running.add(threads.submit(() -> one.run(isStopped::get)));
            }
            try {
                faults.run();
            } finally {
                isStopped.set(true);
            }
            for (Future<Integer> one : running) {
                failed += one.get(60, TimeUnit.SECONDS);
            }
        }
        System.out.printf(
                "torture: seed %d, %d s, %s%n%s%n%d calls failed%n",
                seed, seconds, faults.report(), histories.counts(), failed);
        assertThat(histories.acknowledgedCount()).isPositive();
    }

    /**
     * Checks that all nodes have the same contents and that these match the acknowledged writes.
     */
    private void verify(NeurodCluster cluster) throws IOException {
        Map<String, TortureHistories.Call> reads = histories.callAll();
        Map<String, Integer> all;
        try (RaftClient client = cluster.client(TIMEOUT_AT_THE_END)) {
            all = scan(client, Consistency.LINEARIZABLE);
        }
        histories.readAll(reads, all);
        for (int i = 0; i < NODES; i++) {
            int node = i;
            cluster.await(
                    () -> staleScan(cluster, node).equals(all),
                    () -> "node " + (node + 1) + " has the same contents as the cluster");
        }
        TortureHistories.Verdict verdict = histories.check();
        System.out.printf(
                "torture: %d keys, %d of them there in the end and the same on all nodes; %d"
                        + " histories undecided%n",
                verdict.keys(), all.size(), verdict.undecided());
        assertEquals("", verdict.wrong(), "not linearizable");
        assertEquals(0, verdict.undecided(), "undecided histories");
    }

    private static Map<String, Integer> staleScan(NeurodCluster cluster, int node) {
        try (RaftClient client = cluster.clientOf(node, TIMEOUT_AT_THE_END)) {
            return scan(client, Consistency.STALE);
        } catch (RaftClientException e) {
            return Map.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, Integer> scan(RaftClient client, Consistency read)
            throws IOException {
        Map<String, Integer> all = new TreeMap<>();
        ByteString after = ByteString.EMPTY;
        boolean more = true;
        while (more) {
            Reply.Scanned page = client.scan(ByteString.utf8("torture/"), after, PAGE, false, read);
            for (Reply.Item item : page.items()) {
                if (item.value() instanceof Content.Value(ByteString value)) {
                    String key = new String(item.key().array(), StandardCharsets.UTF_8);
                    all.put(key, TortureClient.number(value));
                }
                after = item.key();
            }
            more = page.more();
        }
        return all;
    }

    private static void stop(NeurodCluster cluster) throws Exception {
        for (int i = 0; i < NODES; i++) {
            cluster.node(i).stop();
        }
        for (NeurodProcess process : cluster.allEver()) {
            List<String> failures =
                    process.complaints().stream().filter(line -> !line.contains(" WARN ")).toList();
            assertEquals(List.of(), failures);
        }
    }
}
