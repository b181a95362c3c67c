package io.neurocache.edge.write;

import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;

/**
 * Handles {@code DELETE /cache/{key}}. When the client gets 204 or 404, no edge serves the object
 * anymore.
 *
 * <p>Confined to the exchange's event loop.
 */
final class DeleteHandler {
    private final ObjectApi.Shared shared;
    private final Exchange exchange;
    private final String key;
    private final WritePreconditions condition;

    private DeleteHandler(ObjectApi.Shared shared, Exchange exchange, String key) {
        this.shared = shared;
        this.exchange = exchange;
        this.key = key;
        this.condition = new WritePreconditions(shared, exchange, key);
    }

    /** Deletes the object, immediately or after other writes of the key. */
    static void start(ObjectApi.Shared shared, Exchange exchange, String key) {
        DeleteHandler deleteHandler = new DeleteHandler(shared, exchange, key);
        boolean entered =
                shared.keyLocks()
                        .lock(
                                key,
                                deleteHandler.condition.lockMode(),
                                exchange::execute,
                                deleteHandler::purge);
        if (!entered) {
            shared.responses().overloaded(exchange);
        }
    }

    private void purge() {
        if (condition.holds()) {
            shared.commands().delete(exchange, key, this::respond);
        } else {
            shared.keyLocks().unlock(key);
            shared.responses().preconditionFailed(exchange);
        }
    }

    private void respond(Cluster.Outcome outcome) {
        shared.keyLocks().unlock(key);
        switch (outcome) {
            case Cluster.Outcome.Done(long _, boolean isFound) -> {
                if (isFound) {
                    shared.responses().empty(exchange, 204, Fields.EMPTY);
                } else {
                    shared.responses().text(exchange, 404, "No such object is cached.");
                }
            }
            case Cluster.Outcome.Pending pending ->
                    shared.commands().respondPending(exchange, pending);
            case Cluster.Outcome.Unknown unknown ->
                    shared.commands().respondUnconfirmed(exchange, unknown);
        }
    }
}
