package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends many times the slab's size of distinct objects through a node, each requested once, and
 * checks its memory. The objects range from 1 KB to 1 MB and are generated from their numbers. One
 * instance per run; safe from any thread.
 */
final class Churn {
    private static final int CLIENTS = 4;
    private static final int LARGEST = 1 << 20;
    private static final byte[] BLOCK = Bytes.of(11, 2 * LARGEST);

    /** Memory growth above this limit in the second half of the run counts as a leak. */
    private static final long MAX_GROWTH_BYTES = 48L << 20;

    private final NeurodProcess node;
    private final long totalBytes;
    private final AtomicLong objects = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong anonymousAtHalf = new AtomicLong();

    private Churn(NeurodProcess node, long totalBytes) {
        this.node = node;
        this.totalBytes = totalBytes;
    }

    /** Starts a node with a slab of this size and sends the given number of bytes through it. */
    static void run(Path folder, String slabSize, long totalBytes) throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(Churn::serve)) {
            String origins = NeurodProcess.origins(folder, origin.address()).toString();
            Path data = folder.resolve("data");
            try (NeurodProcess node =
                    NeurodProcess.start(data, "--slab-size", slabSize, "--origins", origins)) {
                new Churn(node, totalBytes).run();
                node.stop();
                assertEquals(List.of(), node.complaints());
            }
        }
    }

    /** Responds with the object of the number in the path. Does not record the requests. */
    private static void serve(Conversation with) throws IOException {
        for (var request = with.nextHead(); request != null; request = with.nextHead()) {
            byte[] body = body(Long.parseLong(request.target().substring("/object-".length())));
            with.send(
                    "HTTP/1.1 200 OK\r\nCache-Control: max-age=86400\r\nContent-Length: "
                            + body.length
                            + "\r\n\r\n");
            with.send(body);
        }
    }

    private static byte[] body(long number) {
        SplittableRandom random = new SplittableRandom(number);
        int length = 1000 + Bytes.length(random, LARGEST - 1000);
        int from = random.nextInt(LARGEST);
        return Arrays.copyOfRange(BLOCK, from, from + length);
    }

    private void run() throws Exception {
        long start = System.nanoTime();
        long anonymousAtStart = node.metric("memory_anonymous_bytes");
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Boolean>> running = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                running.add(clients.submit(this::request));
            }
            for (Future<Boolean> one : running) {
                assertTrue(one.get());
            }
        }
        long anonymousAtEnd = node.metric("memory_anonymous_bytes");
        System.out.printf(
                "churn: %d objects, %d MB in %.1f s; %d evictions, %d not stored; RssAnon at the"
                        + " start %.1f, in the middle %.1f, at the end %.1f MB; RSS %.1f MB%n",
                objects.get(),
                bytes.get() >> 20,
                (System.nanoTime() - start) / 1e9,
                node.metric("evictions"),
                node.metric("not_stored"),
                megabytes(anonymousAtStart),
                megabytes(anonymousAtHalf.get()),
                megabytes(anonymousAtEnd),
                megabytes(node.metric("resident_memory_bytes")));
        assertThat(node.metric("evictions")).isPositive();
        assertEquals(0, node.metric("corrupted"));
        assertTrue(anonymousAtEnd - anonymousAtHalf.get() < MAX_GROWTH_BYTES, "memory leak");
    }

    private static double megabytes(long bytes) {
        return bytes / (double) (1 << 20);
    }

    /** Requests objects until the total size is reached. */
    private boolean request() throws IOException, InterruptedException {
        while (bytes.get() < totalBytes) {
            long number = objects.incrementAndGet();
            HttpResponse<byte[]> response = node.get("/object-" + number);
            assertEquals(200, response.statusCode());
            assertTrue(Arrays.equals(body(number), response.body()), () -> "object " + number);
            long after = bytes.addAndGet(response.body().length);
            boolean crossedHalf =
                    after >= totalBytes / 2 && after - response.body().length < totalBytes / 2;
            if (crossedHalf) {
                anonymousAtHalf.set(node.metric("memory_anonymous_bytes"));
            }
        }
        return true;
    }
}
