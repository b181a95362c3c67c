package io.neurocache.edge.write;

import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.exchange.BodyAggregator;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;

/**
 * Handles {@code POST /purge}. When the client gets its response, no edge serves the purged objects
 * anymore.
 *
 * <p>Confined to the exchange's event loop.
 */
final class PurgeHandler {
    /** The maximum length of a body. */
    static final int MAX_BODY_BYTES = 1024 * 1024;

    private final ObjectApi.Shared shared;
    private final Exchange exchange;

    private PurgeHandler(ObjectApi.Shared shared, Exchange exchange) {
        this.shared = shared;
        this.exchange = exchange;
    }

    /** Receives the body and submits the purge. */
    static void start(ObjectApi.Shared shared, Exchange exchange) {
        if (!exchange.request().method().equals("POST")) {
            Fields allow = Fields.of("Allow", "POST");
            shared.responses().text(exchange, 405, "Use POST.", allow);
        } else {
            var handler = new PurgeHandler(shared, exchange);
            BodyAggregator.collect(exchange, MAX_BODY_BYTES, handler::submit, handler::tooLarge);
        }
    }

    private void submit(byte[] body) {
        switch (PurgeBody.read(body)) {
            case PurgeBody.Result.Accepted(Purge purge) ->
                    shared.commands().purge(exchange, purge, this::respond);
            case PurgeBody.Result.Rejected(String message) ->
                    shared.responses().text(exchange, 400, message);
        }
    }

    private void respond(Cluster.Outcome outcome) {
        switch (outcome) {
            case Cluster.Outcome.Done(long index, boolean isFound) ->
                    shared.responses()
                            .json(
                                    exchange,
                                    200,
                                    "{\"index\":" + index + ",\"found\":" + isFound + "}");
            case Cluster.Outcome.Pending pending ->
                    shared.commands().respondPending(exchange, pending);
            case Cluster.Outcome.Unknown unknown ->
                    shared.commands().respondUnconfirmed(exchange, unknown);
        }
    }

    private void tooLarge() {
        String text = "The body is larger than the limit of " + MAX_BODY_BYTES + " bytes.";
        shared.responses().text(exchange, 413, text);
    }
}
