package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One node with an origin that violates the protocol in many ways. Every request ends, and the node
 * keeps working.
 */
@Order(5)
@Tag("long")
class BadOriginIT {
    private static final String STORABLE = "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\n";
    private static final AtomicInteger NUMBER = new AtomicInteger();

    @TempDir static Path folder;
    private static FakeOrigin origin;
    private static NeurodProcess node;

    @BeforeAll
    static void start() throws IOException {
        origin = FakeOrigin.start(FakeOrigin.each(BadOriginIT::respond));
        // Only the requests that are expected to time out have a short timeout.
        Path origins =
                Files.writeString(
                        folder.resolve("origins.yaml"),
                        """
                        origins:
                          - { pattern: "{never,stall}", origin: "%1$s", response-timeout: 2s }
                          - { pattern: "**", origin: "%1$s" }
                        """
                                .formatted(origin.address()));
        node =
                NeurodProcess.start(
                        folder.resolve("data"),
                        "--slab-size",
                        "16m",
                        "--origins",
                        origins.toString());
    }

    @AfterAll
    static void stop() throws Exception {
        try (FakeOrigin _ = origin;
                NeurodProcess _ = node) {
            node.stop();
            node.complaints().forEach(System.out::println);
            String warning = "WARN  n1 FailureLog origin " + origin.address().hostAndPort();
            assertThat(node.log())
                    .as("the log describes the failure of the origin")
                    .contains(warning);
            assertThat(node.complaints()).noneMatch(line -> line.contains(" ERROR "));
            assertThat(node.complaints()).noneMatch(line -> line.contains("LEAK"));
        }
    }

    static void respond(Conversation.Request request, Conversation with)
            throws IOException, InterruptedException {
        String path = request.target().substring(1);
        switch (path.contains("-") ? path.substring(0, path.indexOf('-')) : path) {
            case "drop" -> with.reset();
            case "dropLater" -> {
                with.send(STORABLE + "Content-Length: 100000\r\n\r\n" + "x".repeat(50_000));
                with.reset();
            }
            case "shorter" -> {
                with.send(STORABLE + "Content-Length: 1000\r\n\r\n" + "x".repeat(500));
                with.socket().close();
            }
            case "longer" ->
                    with.send(STORABLE + "Content-Length: 10\r\n\r\n0123456789HTTP/1.1 200 no\r\n");
            case "endless" -> {
                with.send("HTTP/1.1 200 OK\r\n");
                for (int i = 0; i < 1_000_000; i++) {
                    with.send("X-Field-" + i + ": " + "y".repeat(200) + "\r\n");
                }
            }
            case "garbage" -> with.send("SSH-2.0-OpenSSH_9.9\r\n\r\n");
            case "never" -> with.awaitEnd();
            case "stall" -> {
                with.send(STORABLE + "Content-Length: 1000\r\n\r\nxxx");
                with.awaitEnd();
            }
            default -> with.send(STORABLE + "Content-Length: 4\r\n\r\nfine");
        }
    }

    /** Ensures that other requests still work. */
    @AfterEach
    void assertNodeWorks() throws Exception {
        assertEquals(200, node.get("/health").statusCode());
        HttpResponse<byte[]> fine = node.get("/fine-" + NUMBER.incrementAndGet());
        assertEquals("fine", new String(fine.body(), StandardCharsets.ISO_8859_1));
    }

    private static void expect(int status, String path) throws Exception {
        HttpResponse<byte[]> response = node.get(path);
        String text = new String(response.body(), StandardCharsets.UTF_8);
        String how = response.headers().firstValue("Cache-Status").orElse("no Cache-Status");
        System.out.printf("%s: %d, %s, %s%n", path, response.statusCode(), how, text.strip());
        assertEquals(status, response.statusCode(), text);
        assertTrue(text.length() > 10, "no explanation: " + text);
    }

    /** Ensures that the client notices an incomplete body and that it is not cached. */
    private static void expectTruncation(String path) {
        for (int i = 0; i < 2; i++) {
            IOException seen = assertThrows(IOException.class, () -> node.get(path));
            System.out.printf("%s: the client saw %s%n", path, seen.getMessage());
        }
        assertEquals(2, requests(path), "an incomplete body was stored");
    }

    private static long requests(String path) {
        List<Conversation.Request> all = origin.requests();
        return all.stream().filter(request -> request.target().equals(path)).count();
    }

    @Test
    void aDroppedConnectionIsABadGateway() throws Exception {
        expect(502, "/drop");
    }

    @Test
    void anotherProtocolIsABadGateway() throws Exception {
        expect(502, "/garbage");
    }

    @Test
    void endlessHeadersAreABadGateway() throws Exception {
        expect(502, "/endless");
    }

    @Test
    void noResponseIsAGatewayTimeout() throws Exception {
        expect(504, "/never");
    }

    @Test
    void aBodyShorterThanItsLengthIsNotStored() {
        expectTruncation("/shorter");
    }

    @Test
    void aBodyWithADroppedConnectionIsNotStored() {
        expectTruncation("/dropLater");
    }

    @Test
    void aStalledBodyIsNotStored() {
        expectTruncation("/stall");
    }

    @Test
    void bytesAfterTheBodyAreIgnored() throws Exception {
        for (int i = 0; i < 20; i++) {
            assertEquals("0123456789", text("/longer-" + i));
            assertEquals("fine", text("/after-" + i));
            assertEquals("0123456789", text("/longer-" + i));
        }
    }

    private static String text(String path) throws Exception {
        return new String(node.get(path).body(), StandardCharsets.ISO_8859_1);
    }
}
