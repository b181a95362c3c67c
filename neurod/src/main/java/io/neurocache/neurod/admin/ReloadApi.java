package io.neurocache.neurod.admin;

import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.neurod.common.http.Responses;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Serves {@code POST /admin/reload}, which reloads the configuration as SIGHUP does and responds
 * with the outcome. The daemon reloads on its main thread, so this class holds the requests until
 * the reload has finished.
 */
public final class ReloadApi {
    private static final int MAX_REQUESTS = 16;

    private final Consumer<Exchange> onSuccess;

    /** The requests that are waiting for the next reload to start. */
    private List<Exchange> waiting = new ArrayList<>();

    /**
     * The requests that will receive the outcome of the current reload. They all arrived before
     * that reload read the files.
     */
    private List<Exchange> served = List.of();

    private boolean isStopping;
    private Runnable onRequest = () -> {};

    /**
     * Creates the endpoint.
     *
     * @param onSuccess responds to a request after this node has applied all changes. It must not
     *     block.
     */
    ReloadApi(Consumer<Exchange> onSuccess) {
        this.onSuccess = onSuccess;
    }

    synchronized void request(Exchange exchange) {
        if (isStopping || waiting.size() == MAX_REQUESTS) {
            String message =
                    isStopping
                            ? "The node is stopping."
                            : "Too many concurrent requests. Try again later.";
            Responses.text(exchange, 503, message);
        } else {
            waiting.add(exchange);
            onRequest.run();
        }
    }

    /**
     * Sets the listener that is called whenever a client requests a reload. The listener must not
     * block.
     */
    public synchronized void watch(Runnable listener) {
        onRequest = listener;
    }

    /**
     * Claims the waiting requests and returns whether there were any. If so, the caller must reload
     * now and then call {@link #succeeded} or {@link #failed}.
     */
    public synchronized boolean take() {
        served = waiting;
        waiting = new ArrayList<>();
        return !served.isEmpty();
    }

    /**
     * Tells the waiting clients that the new configuration is active.
     *
     * @param unapplied the changes that are not in effect, such as a port in use or an unreadable
     *     certificate. If there are any, the status is 400, so that a script notices the failure.
     */
    public synchronized void succeeded(List<String> unapplied) {
        if (unapplied.isEmpty()) {
            served.forEach(onSuccess);
            served = List.of();
        } else {
            respond(400, String.join("\n", unapplied) + "\nAll other changes are active.");
        }
    }

    /**
     * Tells the waiting clients that the reload failed with the given errors, leaving the old
     * configuration active.
     */
    public void failed(List<String> errors) {
        respond(400, String.join("\n", errors));
    }

    /** Rejects waiting and future requests with 503, because the node is shutting down. */
    synchronized void stop() {
        isStopping = true;
        take();
        respond(503, "The node is stopping.");
    }

    private synchronized void respond(int status, String message) {
        for (Exchange exchange : served) {
            Responses.text(exchange, status, message);
        }
        served = List.of();
    }
}
