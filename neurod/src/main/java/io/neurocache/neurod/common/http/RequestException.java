package io.neurocache.neurod.common.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.exchange.Exchange;

/** Rejects a request. The message is meant for the client. */
public final class RequestException extends Exception {
    private final int status;
    private final transient Fields fields;

    /** Rejects an invalid request with 400. */
    public RequestException(String message) {
        this(400, message);
    }

    public RequestException(int status, String message) {
        this(status, message, Fields.EMPTY);
    }

    public RequestException(int status, String message, Fields fields) {
        super(message);
        this.status = status;
        this.fields = fields;
    }

    public void send(Exchange exchange) {
        Responses.send(
                exchange, status, Responses.TEXT, (getMessage() + "\n").getBytes(UTF_8), fields);
    }
}
