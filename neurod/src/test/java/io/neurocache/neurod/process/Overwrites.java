package io.neurocache.neurod.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Clients that overwrite their own object with new versions until the node is killed. Afterwards
 * the node must have the last acknowledged version or the one in progress. This class is not
 * thread-safe.
 */
final class Overwrites {
    private static final int WRITERS = 24;
    private static final int WRITES_PER_ROUND = 600;

    /** Body lengths that range from a single slot to several extents. */
    private static final int[] LENGTHS = {10, 2_000, 40_000, 300_000};

    private final int[] acknowledged = new int[WRITERS];
    private final int[] sent = new int[WRITERS];
    private final AtomicInteger applied = new AtomicInteger();
    private int unanswered;

    /** Checks that every object exists in one of the allowed versions. */
    void verify(NeurodProcess node) throws IOException, InterruptedException {
        for (int writer = 0; writer < WRITERS; writer++) {
            if (acknowledged[writer] == 0) {
                continue;
            }
            HttpResponse<byte[]> response = node.get(path(writer));
            int key = writer;
            assertEquals(
                    200,
                    response.statusCode(),
                    () ->
                            path(key)
                                    + (" after " + acknowledged[key] + " of " + sent[key])
                                    + ("; the log:\n" + node.log()));
            String found = Bytes.hash(response.body());
            boolean isNew = found.equals(Bytes.hash(body(writer, sent[writer])));
            boolean isOld = found.equals(Bytes.hash(body(writer, acknowledged[writer])));
            assertTrue(isNew || isOld, () -> path(key) + " has another body");
            unanswered += sent[writer] > acknowledged[writer] ? 1 : 0;
            applied.addAndGet(isNew && sent[writer] > acknowledged[writer] ? 1 : 0);
            acknowledged[writer] = isNew ? sent[writer] : acknowledged[writer];
        }
    }

    void killUnderLoad(NeurodProcess node) throws Exception {
        CountDownLatch stored = new CountDownLatch(WRITES_PER_ROUND);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                int writer = i;
                running.add(threads.submit(() -> write(node, writer, stored)));
            }
            boolean enough = stored.await(60, TimeUnit.SECONDS);
            node.kill();
            for (Future<?> one : running) {
                one.get();
            }
            assertTrue(enough, () -> "too slow: " + stored.getCount() + " more writes expected");
        }
    }

    private @Nullable Void write(NeurodProcess node, int writer, CountDownLatch stored)
            throws InterruptedException {
        try {
            while (true) {
                int version = sent[writer] + 1;
                sent[writer] = version;
                int status = node.put(path(writer), body(writer, version)).statusCode();
                assertEquals(2, status / 100);
                acknowledged[writer] = version;
                stored.countDown();
            }
        } catch (IOException killed) {
            return null;
        }
    }

    private static String path(int writer) {
        return "/cache/overwritten/" + writer;
    }

    private static byte[] body(int writer, int version) {
        SplittableRandom random = new SplittableRandom(1_000_003L * writer + version);
        return Bytes.of(random.nextLong(), LENGTHS[random.nextInt(LENGTHS.length)]);
    }

    /** Returns a summary. */
    String report() {
        return unanswered + " unacknowledged PUTs, " + applied + " of them applied";
    }
}
