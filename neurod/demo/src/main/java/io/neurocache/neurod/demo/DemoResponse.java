package io.neurocache.neurod.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import io.neurocache.edge.http.Fields;
import java.io.ByteArrayInputStream;
import java.io.IOException;

/** A response of the demo origin, with {@code count} bytes of a body from {@code offset}. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record DemoResponse(int status, Fields headers, byte[] body, int offset, int count) {
    static final String PLAIN = "text/plain; charset=utf-8";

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
            // In pieces, because the server copies what it is given at once.
            new ByteArrayInputStream(body, offset, count).transferTo(exchange.getResponseBody());
        }
    }
}
