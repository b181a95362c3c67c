package io.neurocache.edge.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.config.RouteKey;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.glob.Glob;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Http3Clients;
import io.neurocache.edge.testing.Rules;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** max-upload for bodies whose length is not declared. */
class UploadLimitIT {
    /** More than the edge collects before it calls the origin. */
    private static final int LIMIT = 200_000;

    @TempDir Path folder;

    private EdgeRig start(FakeOrigin origin, long limit) throws Exception {
        return EdgeRig.start(
                folder,
                new Routes(
                        List.of(
                                Rules.of(Glob.of("**"), List.of(origin.address()))
                                        .with(RouteKey.MAX_UPLOAD, limit))));
    }

    /** The origin only records requests whose bodies are complete. */
    private static List<Integer> uploads(FakeOrigin origin) {
        return origin.requests().stream().map(request -> request.body().length).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void theOriginNeverSeesTheEndOfABodyThatIsTooLong(int version) throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("stored"));
                EdgeRig rig = start(origin, LIMIT)) {
            URI uri = URI.create("https://127.0.0.1:" + rig.port() + "/a");
            HttpClient client =
                    version == 3
                            ? Http3Clients.connected(uri.resolve("/health"))
                            : HttpClient.newBuilder()
                                    .sslContext(ProtocolsIT.trustAll())
                                    .version(
                                            version == 1
                                                    ? HttpClient.Version.HTTP_1_1
                                                    : HttpClient.Version.HTTP_2)
                                    .build();

            assertEquals(413, post(client, uri, LIMIT + 1));
            assertEquals(200, post(client, uri, LIMIT));
            assertEquals(List.of(LIMIT), uploads(origin));
        }
    }

    private static int post(HttpClient client, URI uri, int length) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(uri)
                        .timeout(Duration.ofSeconds(60))
                        .POST(
                                BodyPublishers.ofInputStream(
                                        () -> new ByteArrayInputStream(new byte[length])))
                        .build();
        return client.send(request, BodyHandlers.discarding()).statusCode();
    }

    @Test
    void theRestOfTheBodyIsNotTakenForARequest() throws Exception {
        String rest = "GET /smuggled HTTP/1.1\r\nHost: a\r\n\r\n";
        String requests =
                "POST /a HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n4\r\n1234\r\n"
                        + Integer.toHexString(rest.length())
                        + "\r\n"
                        + rest
                        + "\r\n0\r\n\r\n"
                        + "GET /next HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("page"));
                EdgeRig rig = start(origin, 3);
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), rig.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(requests.getBytes(ISO_8859_1));
            String responses = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);

            assertTrue(
                    responses.startsWith("HTTP/1.1 413") && responses.endsWith("page"), responses);
            assertEquals(
                    List.of("/next"),
                    origin.requests().stream().map(each -> each.target()).toList());
        }
    }
}
