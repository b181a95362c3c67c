package io.neurocache.edge.write;

import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.config.NameParser;
import io.neurocache.edge.exchange.BodyAggregator;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import java.util.ArrayList;
import java.util.List;

/**
 * Handles {@code POST /purge}. When the client gets 200, no edge serves the purged objects anymore.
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
            case PurgeBody.Result.Accepted purge -> submit(purge);
            case PurgeBody.Result.Rejected(String message) ->
                    shared.responses().text(exchange, 400, message);
        }
    }

    private void submit(PurgeBody.Result.Accepted purge) {
        NameParser parser = shared.names().get();
        List<String> names = new ArrayList<>();
        for (String name : purge.names()) {
            try {
                names.addAll(
                        switch (purge.target()) {
                            case KEYS -> parser.parse(name);
                            case PREFIX -> parser.parsePrefix(name);
                            case TAGS, ALL -> List.of(name);
                        });
            } catch (IllegalArgumentException e) {
                String text =
                        "Nothing was purged, because of \""
                                + PurgeBody.printable(name)
                                + "\": "
                                + e.getMessage()
                                + ".";
                shared.responses().text(exchange, 400, text);
                return;
            }
        }
        boolean isOfKeys = purge.target() == Purge.Target.KEYS;
        shared.commands()
                .purge(
                        exchange,
                        purge.target(),
                        names,
                        purge.isSoft(),
                        outcome -> respond(outcome, isOfKeys));
    }

    /** Responds. Edges only look for the objects of keys, so other purges cannot tell of a find. */
    private void respond(Cluster.Outcome outcome, boolean isOfKeys) {
        switch (outcome) {
            case Cluster.Outcome.Done(long index, boolean isFound) ->
                    shared.responses()
                            .json(
                                    exchange,
                                    200,
                                    "{\"index\":"
                                            + index
                                            + (isOfKeys ? ",\"found\":" + isFound : "")
                                            + "}");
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
