package io.neurocache.bench.jmh;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.base.Check;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures the cost of a 1 KB cache hit over HTTP/1.1, with typical browser headers. Requests are
 * pipelined on one loopback connection, so that the result reflects the edge's work rather than a
 * round trip. The client does not allocate: {@code -prof gc} shows the edge's allocation.
 */
public class HitBenchmark extends Measured {
    private static final int PIPELINED = 16;
    private static final int BODY_BYTES = 1024;
    private static final int TIMEOUT_MILLIS = 30_000;

    /** The last byte of the body, which occurs nowhere else in a response. */
    private static final char END = '\0';

    private static final String REQUEST =
            FakeOrigin.lines(
                            "GET /1k HTTP/1.1",
                            "Host: localhost",
                            "User-Agent: Mozilla/5.0 (X11; Linux x86_64) Chrome/140.0.0.0"
                                    + " Safari/537.36",
                            "Accept: image/avif,image/webp,image/apng,image/*,*/*;q=0.8",
                            "Accept-Encoding: gzip, deflate, br, zstd",
                            "Accept-Language: en-US,en;q=0.9",
                            "Referer: https://localhost/",
                            "Sec-Fetch-Site: same-origin",
                            "Sec-Fetch-Mode: no-cors",
                            "Sec-Fetch-Dest: image")
                    + "\r\n\r\n";

    private final byte[] requests = REQUEST.repeat(PIPELINED).getBytes(US_ASCII);
    private final byte[] received = new byte[64 << 10];
    private Scratch scratch;
    private FakeOrigin origin;
    private EdgeRig edge;
    private Socket client;

    @Setup
    public void start() throws IOException {
        String head =
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        "Content-Type: text/plain",
                        "ETag: \"1\"",
                        "Cache-Control: max-age=86400",
                        "Content-Length: " + BODY_BYTES);
        scratch = Scratch.create();
        origin =
                FakeOrigin.start(
                        FakeOrigin.always(head + "\r\n\r\n" + "x".repeat(BODY_BYTES - 1) + END));
        edge = EdgeRig.start(scratch.directory(), origin);
        client = new Socket(InetAddress.getLoopbackAddress(), edge.port());
        client.setTcpNoDelay(true);
        client.setSoTimeout(TIMEOUT_MILLIS);
        hit();
    }

    @Benchmark
    @OperationsPerInvocation(PIPELINED)
    public void hit() throws IOException {
        client.getOutputStream().write(requests);
        int responses = 0;
        while (responses < PIPELINED) {
            int length = client.getInputStream().read(received);
            Check.state(length > 0, "the node closed the connection");
            for (int i = 0; i < length; i++) {
                responses += received[i] == END ? 1 : 0;
            }
        }
    }

    @TearDown
    public void stop() throws IOException {
        int fetches = origin.requests().size();
        client.close();
        edge.close();
        origin.close();
        scratch.close();
        Check.state(fetches == 1, "not all requests after the first were hits");
    }
}
