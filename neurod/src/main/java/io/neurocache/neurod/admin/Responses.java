package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.edge.access.AccessControl;
import io.neurocache.edge.access.AccessTokens.Scope;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.ResponseHead;
import java.time.Clock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends responses that the node creates itself. Stateless except for its clock; event loop only.
 */
final class Responses {
    static final String JSON = "application/json";

    private final Clock clock;

    Responses(Clock clock) {
        this.clock = clock;
    }

    /** Sends a record or a map as JSON. */
    void json(Exchange exchange, int status, Object body) {
        send(exchange, status, JSON, (AdminJson.write(body) + "\n").getBytes(UTF_8), Fields.EMPTY);
    }

    /** Returns a callback that sends a record as JSON, from any thread. */
    <T> Consumer<T> jsonLater(Exchange exchange) {
        return body -> exchange.eventLoop().execute(() -> json(exchange, 200, body));
    }

    /** Sends one sentence of plain text. */
    void text(Exchange exchange, int status, String message) {
        text(exchange, status, message, Fields.EMPTY);
    }

    /** Sends one sentence of plain text, with more header fields. */
    void text(Exchange exchange, int status, String message, Fields extraFields) {
        byte[] body = (message + "\n").getBytes(UTF_8);
        send(exchange, status, "text/plain; charset=utf-8", body, extraFields);
    }

    /** Sends a body that must not be cached. */
    void send(Exchange exchange, int status, String type, byte[] body, Fields extraFields) {
        Fields fields =
                Fields.of("Content-Type", type, "Cache-Control", "no-store").toBuilder()
                        .addAll(extraFields)
                        .build();
        send(exchange, status, fields, body);
    }

    /** Sends a body with these fields, {@code Date} and {@code Content-Length}. */
    void send(Exchange exchange, int status, Fields extraFields, byte[] body) {
        Fields.Builder fields = Fields.builder().add("Date", HttpDate.format(clock.millis()));
        exchange.send(status, fields.addAll(extraFields), body);
    }

    /** Sends a response without a body. */
    void empty(Exchange exchange, int status, Fields extraFields) {
        Fields fields =
                Fields.of("Date", HttpDate.format(clock.millis()), "Cache-Control", "no-store")
                        .toBuilder()
                        .addAll(extraFields)
                        .build();
        exchange.respond(new ResponseHead(status, fields), Unpooled.EMPTY_BUFFER, false);
    }

    /**
     * Returns whether a request has permission. If not, says so to the client.
     *
     * @param scope what it needs
     */
    boolean isAllowed(AccessControl accessControl, Scope scope, Exchange exchange) {
        AccessControl.@Nullable Denial denial =
                accessControl.check(scope, exchange.request(), exchange::isFromOwnUser);
        if (denial != null) {
            text(exchange, denial.status(), denial.message(), denial.fields());
        }
        return denial == null;
    }
}
