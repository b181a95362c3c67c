package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.predict.agent.AgentWeights;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.testing.Subprocess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends the same requests to a node and to {@code neurod replay}. */
class ReplayAgreementSlowIT {
    private static final int REQUESTS = 1_500;
    private static final int OBJECTS = 350;

    /** Larger than a quarter of the slab, so that it is passed through. */
    private static final int TOO_LARGE = OBJECTS;

    @TempDir Path folder;

    /** Returns a size from 200 bytes to 200 KB. */
    private static int size(int key) {
        return key == TOO_LARGE
                ? 3_000_000
                : (int) (200 * Math.pow(1_000, new SplittableRandom(key).nextDouble()));
    }

    @Test
    void replayPredictsTheHitsOfANode() throws Exception {
        SplittableRandom random = new SplittableRandom(1);
        int[] keys =
                IntStream.range(0, REQUESTS)
                        .map(i -> i < 2 ? TOO_LARGE : random.nextInt(OBJECTS))
                        .toArray();
        long allBytes = IntStream.of(keys).mapToLong(ReplayAgreementSlowIT::size).sum();
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.each(ReplayAgreementSlowIT::respond));
                NeurodProcess node = start(origin, "lru")) {
            for (int key : keys) {
                assertEquals(size(key), node.get("/" + key).body().length);
            }
            double hits = 1 - (double) origin.requests().size() / REQUESTS;
            List<Double> replayed = replay(keys, "lru");
            assertEquals(hits, replayed.getFirst(), .01);
            assertTrue(
                    replayed.getLast() > hits + .02, "the slab's waste must matter: " + replayed);

            long fetchedBytes = origin.requests().stream().mapToLong(each -> size(key(each))).sum();
            node.awaitMetric("bytes_from_origin", fetchedBytes);
            node.awaitMetric("bytes_from_cache", allBytes - fetchedBytes);
        }
    }

    /** The agent's decisions depend on random samples, so this comparison needs more requests. */
    @Test
    void replayPredictsTheHitsOfANodeThatLearns() throws Exception {
        int[] keys =
                new SplittableRandom(1)
                        .doubles(12_000)
                        .mapToInt(share -> TOO_LARGE + (int) Math.pow(5_000, share))
                        .toArray();
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.each(ReplayAgreementSlowIT::respond));
                NeurodProcess node = start(origin, "ppo")) {
            for (int key : keys) {
                assertEquals(size(key), node.get("/" + key).body().length);
            }
            double hits = 1 - (double) origin.requests().size() / keys.length;

            assertEquals(replay(keys, "ppo").getFirst(), hits, .01);
            assertThat(hits).isGreaterThan(replay(keys, "lru").getFirst() + .05);
            node.stop();
        }
        ModelFile saved = ModelFile.read(folder.resolve("data/eviction.model"));
        assertThat(AgentWeights.of(saved).updates())
                .isGreaterThan(AgentWeights.shipped().updates());
    }

    private NeurodProcess start(FakeOrigin origin, String policy) throws Exception {
        String origins = NeurodProcess.origins(folder, origin.address()).toString();
        return NeurodProcess.start(
                folder.resolve("data"),
                "--slab-size",
                "8m",
                "--eviction",
                policy,
                "--origins",
                origins);
    }

    private static void respond(Conversation.Request request, Conversation with)
            throws IOException {
        int size = size(key(request));
        with.socket().setTcpNoDelay(true);
        with.send(
                "HTTP/1.1 200 OK\r\n"
                        + "Cache-Control: max-age=3600\r\n"
                        + "Content-Type: image/png\r\n"
                        + "Content-Length: "
                        + size
                        + "\r\n\r\n"
                        + "x".repeat(size));
    }

    private static int key(Conversation.Request request) {
        return Integer.parseInt(request.target().substring(1));
    }

    /**
     * Returns the replayed hit ratios for an 8 MiB slab, and for an ideal cache that is one byte
     * smaller and wastes no space.
     */
    private List<Double> replay(int[] keys, String policy)
            throws IOException, InterruptedException {
        Path trace = folder.resolve("trace.csv");
        Files.write(
                trace,
                IntStream.of(keys).mapToObj(key -> ",,%d,%d".formatted(key, size(key))).toList());
        String jars =
                PackagedNeurod.jars("lib/replay").stream()
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator));
        Path report = folder.resolve("report.csv");
        Process replay =
                Subprocess.builder(
                                List.of(
                                        PackagedNeurod.java().getFirst(),
                                        "@../bin/replay.options",
                                        "-XX:TieredStopAtLevel=1",
                                        "-cp",
                                        jars,
                                        "io.neurocache.predict.replay.ReplayMain",
                                        trace.toString(),
                                        "--sizes=8m,8388607",
                                        "--policies=" + policy,
                                        "-o=csv"))
                        .redirectOutput(report.toFile())
                        .start();
        String errors = new String(replay.getErrorStream().readAllBytes(), UTF_8);
        assertEquals(0, replay.waitFor(), errors);
        return Files.readAllLines(report).stream()
                .skip(1)
                .map(line -> Double.parseDouble(line.split(",", -1)[4]))
                .toList();
    }
}
