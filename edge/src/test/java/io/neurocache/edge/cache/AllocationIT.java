package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.netty.util.ResourceLeakDetector;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.server.Http3RawClient;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.TestCertificates;
import io.neurocache.testing.TestTimeouts;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Limits the heap memory that the event loops allocate for a 1 KB response. The limits are about an
 * eighth above the values measured without escape analysis, so they do not depend on how far the
 * JIT compiler has progressed. HTTP/2 runs over TLS.
 */
@Isolated
@Tag("long")
class AllocationIT {
    private static final int WARM_UP = 1000;
    private static final int HITS = 500;
    private static final int SAMPLES = 60;
    private static final int BODY_BYTES = 1024;

    @TempDir Path folder;

    private ResourceLeakDetector.Level level = ResourceLeakDetector.getLevel();

    /**
     * The leak detector records each buffer access, and its allocations would distort the result.
     */
    @BeforeEach
    void withoutLeakDetector() {
        level = ResourceLeakDetector.getLevel();
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }

    @AfterEach
    void withLeakDetector() {
        ResourceLeakDetector.setLevel(level);
    }

    private static Routes withoutChecks(FakeOrigin origin) {
        return new Routes(
                List.of(
                        Rules.of(Glob.of("**"), List.of(origin.address()))
                                .with(RouteKey.CHECK_HITS, false)));
    }

    private static FakeOrigin.Script responses(String cacheControl) {
        String head =
                "HTTP/1.1 200 OK\r\nServer: origin\r\nContent-Type: text/plain\r\n"
                        + "Last-Modified: Thu, 26 Nov 2026 10:00:00 GMT\r\nETag: \"1-400\"\r\n"
                        + "Cache-Control: "
                        + cacheControl
                        + "\r\nContent-Length: "
                        + BODY_BYTES
                        + "\r\n\r\n";
        return FakeOrigin.each((request, with) -> with.send(head + "x".repeat(BODY_BYTES)));
    }

    @ParameterizedTest
    @CsvSource({"h1, 2450", "h2, 6400"})
    void aHitAllocatesLessThanTheLimit(String protocol, long maxBytes) throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(responses("max-age=600"));
                EdgeRig rig = EdgeRig.start(folder, withoutChecks(origin))) {
            HttpClient client = client(protocol, rig);
            HttpRequest request = request(protocol, rig);
            for (int i = 0; i < WARM_UP; i++) {
                get(client, request);
            }
            long before = allocatedByLoops();
            for (int i = 0; i < HITS; i++) {
                get(client, request);
            }
            long bytes = (allocatedByLoops() - before) / HITS;
            assertEquals(1, origin.requests().size(), "all but the first are hits");
            assertTrue(
                    bytes <= maxBytes,
                    () -> protocol + ": " + bytes + " bytes a hit, ceiling " + maxBytes);
        }
    }

    @Test
    void anHttp3HitAllocatesLessThanTheLimit() throws Throwable {
        String[] request = {
            ":method", "GET", ":scheme", "https", ":authority", "localhost", ":path", "/1k"
        };
        try (FakeOrigin origin = FakeOrigin.start(responses("max-age=600"));
                EdgeRig rig = EdgeRig.start(folder, withoutChecks(origin));
                Http3RawClient client =
                        Http3RawClient.connect(
                                URI.create("https://127.0.0.1:" + rig.port()), "X25519")) {
            long bytes =
                    medianAllocation(_ ->
                            assertThat(client.send(request, "", new String[0], _ -> {}))
                                    .hasSize(BODY_BYTES));
            assertThat(origin.requests()).hasSize(1);
            // This limit has a wider margin, because the number of QUIC acknowledgments varies.
            assertThat(bytes).isLessThanOrEqualTo(13_000);
        }
    }

    @ParameterizedTest
    @CsvSource({"private, 12900", "max-age=600, 28800"})
    void aMissAllocatesLessThanTheLimit(String cacheControl, long maxBytes) throws Throwable {
        try (FakeOrigin origin = FakeOrigin.start(responses(cacheControl));
                EdgeRig rig = EdgeRig.start(folder, withoutChecks(origin))) {
            long bytes =
                    medianAllocation(number -> {
                        String query = cacheControl.equals("private") ? "" : "?" + number;
                        URI uri = URI.create(request("h1", rig).uri() + query);
                        get(rig.client(), HttpRequest.newBuilder(uri).build());
                    });

            assertThat(origin.requests()).hasSizeGreaterThanOrEqualTo(SAMPLES);
            assertThat(bytes).isLessThanOrEqualTo(maxBytes);
        }
    }

    /** Returns the median, which filters out allocations from class loading and timers. */
    private static long medianAllocation(ThrowingConsumer<Integer> request) throws Throwable {
        long[] bytes = new long[SAMPLES];
        long before = allocatedByLoops();
        for (int i = 0; i < SAMPLES; i++) {
            request.accept(i);
            bytes[i] = allocatedByLoops() - before;
            before += bytes[i];
        }
        Arrays.sort(bytes);
        return bytes[SAMPLES / 2];
    }

    private static HttpClient client(String protocol, EdgeRig rig) throws Exception {
        return switch (protocol) {
            case "h1" -> rig.client();
            case "h2" -> HttpClient.newBuilder().sslContext(TestCertificates.trustAll()).build();
            default -> throw new IllegalArgumentException(protocol);
        };
    }

    private static HttpRequest request(String protocol, EdgeRig rig) {
        boolean plain = protocol.equals("h1");
        URI uri = URI.create((plain ? "http" : "https") + "://127.0.0.1:" + rig.port() + "/1k");
        return HttpRequest.newBuilder(uri)
                .version(plain ? HttpClient.Version.HTTP_1_1 : HttpClient.Version.HTTP_2)
                .timeout(TestTimeouts.WAIT)
                .build();
    }

    private static void get(HttpClient client, HttpRequest request) throws Exception {
        HttpResponse<InputStream> response =
                client.send(request, HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream body = response.body()) {
            assertEquals(BODY_BYTES, body.readAllBytes().length);
        }
    }

    /** Heap bytes that the event loops have allocated since they started. */
    private static long allocatedByLoops() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("edge-io-"))
                .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.threadId()))
                .sum();
    }
}
