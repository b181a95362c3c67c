package io.neurocache.edge.model.exchange;

import io.netty.buffer.Unpooled;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.config.FixedResponse;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;

/**
 * Sends the small responses that the node generates itself, such as error messages. Each method
 * must be called on the event loop of the given exchange.
 */
public final class SyntheticResponses {
    private final LongSupplier wallMillis;

    /**
     * Creates an instance that uses the given clock for the Date header. The clock must return
     * milliseconds since the epoch.
     */
    public SyntheticResponses(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    /** Sends a one-line text response that is marked as uncacheable. */
    public void text(Exchange exchange, int status, String sentence) {
        text(exchange, status, sentence, Fields.EMPTY);
    }

    /**
     * Sends a one-line text response with additional headers. Errors are formatted as an HTML page
     * if the client is a browser.
     */
    public void text(Exchange exchange, int status, String sentence, Fields more) {
        String id = exchange.visitor().requestId();
        Fields fields =
                status < 400 || id.isEmpty()
                        ? more
                        : more.toBuilder().add("X-Request-Id", id).build();
        String accepted = exchange.request().fields().first("Accept");
        if (status >= 400 && accepted != null && accepted.startsWith("text/html")) {
            send(exchange, status, "text/html; charset=utf-8", page(status, sentence, id), fields);
        } else {
            send(exchange, status, "text/plain; charset=utf-8", sentence, fields);
        }
    }

    private static String page(int status, String sentence, String id) {
        // Escape the message, because it may contain text from the request.
        String escaped = sentence.replace("&", "&amp;").replace("<", "&lt;");
        return """
        <!doctype html>
        <html lang="en">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <title>Error %1$s</title>
        <body style="font: 1rem/1.5 system-ui; max-width: 36rem; margin: 20vh auto; padding: 1rem">
        <h1>%2$s</h1>
        <p>%3$s</p>
        <p><small>Error %1$s. Request ID: <code>%4$s</code></small></p>
        </body>
        </html>\
        """
                .formatted(status, heading(status), escaped, id);
    }

    private static String heading(int status) {
        return switch (status) {
            case 401, 403 -> "You do not have access to this page";
            case 404 -> "This page does not exist";
            case 429, 502, 503, 504 -> "Please try again in a moment";
            default -> "This request could not be completed";
        };
    }

    private void send(Exchange exchange, int status, String type, String line, Fields more) {
        Fields.Builder fields = dated().add("Content-Type", type).add("Cache-Control", "no-store");
        exchange.send(status, fields.addAll(more), (line + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a new header builder that already contains the current Date. */
    public Fields.Builder dated() {
        return Fields.builder().add("Date", HttpDate.format(wallMillis.getAsLong()));
    }

    /** Sends a response with the given status and headers, and no body. */
    public void empty(Exchange exchange, int status, Fields more) {
        Fields.Builder fields = dated();
        if (status != 204 && status != 304) {
            fields.add("Content-Length", "0");
        }
        ResponseHead head = new ResponseHead(status, fields.addAll(more).build());
        exchange.respond(head, Unpooled.EMPTY_BUFFER, false);
    }

    /** Sends the fixed response from a route's {@code respond} setting. */
    public void fixed(Exchange exchange, FixedResponse response) {
        if (response.body().isEmpty()) {
            empty(exchange, response.status(), Fields.EMPTY);
            return;
        }
        Fields.Builder fields = dated().add("Content-Type", "text/plain; charset=utf-8");
        exchange.send(response.status(), fields, response.body().getBytes(StandardCharsets.UTF_8));
    }

    /** Sends a 412 (Precondition Failed) response. */
    public void preconditionFailed(Exchange exchange) {
        text(exchange, 412, "The object does not meet the request's preconditions.");
    }

    /** Sends a 503 response that asks the client to retry after one second. */
    public void unavailable(Exchange exchange, String sentence) {
        text(exchange, 503, sentence, Fields.of("Retry-After", "1"));
    }

    /** Sends a JSON document as an uncacheable response with the given additional headers. */
    public void json(Exchange exchange, int status, String json, Fields more) {
        send(exchange, status, "application/json", json, more);
    }
}
