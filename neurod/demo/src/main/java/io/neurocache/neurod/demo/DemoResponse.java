package io.neurocache.neurod.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import io.neurocache.edge.http.Fields;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;

/** A response of the demo origin. */
sealed interface DemoResponse {
    String PLAIN = "text/plain; charset=utf-8";

    /** Returns the status, or 0 if no response is sent. */
    int status();

    void send(HttpExchange exchange) throws IOException, InterruptedException;

    static Reply text(int status, String type, String cacheControl, String text) {
        byte[] body = text.getBytes(UTF_8);
        return new Reply(
                status,
                Fields.of("Content-Type", type, "Cache-Control", cacheControl),
                body,
                0,
                body.length);
    }

    /** A header with {@code count} bytes of a body from {@code offset}. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Reply(int status, Fields headers, byte[] body, int offset, int count)
            implements DemoResponse {
        Reply with(String name, String value) {
            return new Reply(
                    status, headers.toBuilder().add(name, value).build(), body, offset, count);
        }

        @Override
        public void send(HttpExchange exchange) throws IOException {
            headers.forEach(exchange.getResponseHeaders()::set);
            boolean isHead = exchange.getRequestMethod().equals("HEAD");
            if (isHead) {
                exchange.getResponseHeaders().set("Content-Length", Long.toString(count));
            }
            boolean hasBody = count > 0 && !isHead;
            exchange.sendResponseHeaders(status, hasBody ? count : -1);
            if (hasBody) {
                // In pieces, because the server copies what it is given at once.
                new ByteArrayInputStream(body, offset, count)
                        .transferTo(exchange.getResponseBody());
            }
        }
    }

    /** Lines of text without a Content-Length, with a pause before each. */
    record Drip(int lines, Duration pause) implements DemoResponse {
        @Override
        public int status() {
            return 200;
        }

        @Override
        public void send(HttpExchange exchange) throws IOException, InterruptedException {
            exchange.getResponseHeaders().set("Content-Type", PLAIN);
            exchange.getResponseHeaders().set("Cache-Control", "public, max-age=30");
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(200, -1);
                return;
            }
            exchange.sendResponseHeaders(200, 0);
            OutputStream out = exchange.getResponseBody();
            for (int line = 1; line <= lines; line++) {
                Thread.sleep(pause);
                out.write(("drop " + line + " of " + lines + "\n").getBytes(UTF_8));
                out.flush();
            }
        }
    }

    /** Closes the connection without a response. */
    record Drop() implements DemoResponse {
        @Override
        public int status() {
            return 0;
        }

        @Override
        public void send(HttpExchange exchange) {
            exchange.close();
        }
    }

    /** Closes the connection after the first half of the body. */
    record Truncated(int lengthBytes) implements DemoResponse {
        @Override
        public int status() {
            return 200;
        }

        @Override
        public void send(HttpExchange exchange) throws IOException {
            exchange.getResponseHeaders().set("Cache-Control", "public, max-age=60");
            exchange.sendResponseHeaders(200, lengthBytes);
            OutputStream out = exchange.getResponseBody();
            out.write(new byte[lengthBytes / 2]);
            out.flush();
            exchange.close();
        }
    }
}
