package io.neurocache.neurod.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import io.neurocache.edge.http.Fields;
import java.io.ByteArrayInputStream;
import java.io.IOException;

/**
 * A response from the demo origin. Its content is the {@code count} bytes of {@code body} that
 * start at {@code offset}.
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared for equality.
record DemoResponse(int status, Fields headers, byte[] body, int offset, int count) {
    static final String PLAIN = "text/plain; charset=utf-8";
    static final String HTML = "text/html; charset=utf-8";

    static DemoResponse text(int status, String type, String cacheControl, String text) {
        byte[] body = text.getBytes(UTF_8);
        Fields headers = Fields.of("Content-Type", type, "Cache-Control", cacheControl);
        return new DemoResponse(status, headers, body, 0, body.length);
    }

    DemoResponse with(String name, String value) {
        return new DemoResponse(
                status, headers.toBuilder().add(name, value).build(), body, offset, count);
    }

    void send(HttpExchange exchange) throws IOException {
        headers.forEach(exchange.getResponseHeaders()::set);
        boolean isHead = exchange.getRequestMethod().equals("HEAD");
        if (isHead) {
            exchange.getResponseHeaders().set("Content-Length", Long.toString(count));
        }
        boolean hasBody = count > 0 && !isHead;
        exchange.sendResponseHeaders(status, hasBody ? count : -1);
        if (hasBody) {
            // Write the body in chunks, because the JDK's HTTP server copies each write in full.
            new ByteArrayInputStream(body, offset, count).transferTo(exchange.getResponseBody());
        }
    }
}
