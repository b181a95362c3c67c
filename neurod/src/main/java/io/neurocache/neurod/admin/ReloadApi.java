package io.neurocache.neurod.admin;

import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.neurod.common.http.Responses;
import java.util.ArrayList;
import java.util.List;

/**
 * Serves {@code POST /admin/reload}, which does the same as SIGHUP and responds with the outcome.
 * The daemon reloads on its main thread, so requests wait here for it.
 */
public final class ReloadApi {
    private static final int MAX_REQUESTS = 16;
    private static final String RESTART =
            "The new configuration is active, except for its listeners: restart neurod to use"
                    + " them.";

    /** Requests that the next reload serves. */
    private List<Exchange> waiting = new ArrayList<>();

    /** Requests that arrived before the current reload has read the files. */
    private List<Exchange> served = List.of();

    private boolean isStopping;
    private Runnable onRequest = () -> {};

    ReloadApi() {}

    synchronized void request(Exchange exchange) {
        if (isStopping || waiting.size() == MAX_REQUESTS) {
            String message = isStopping ? "The node is stopping." : "Too many requests at once.";
            Responses.text(exchange, 503, message);
        } else {
            waiting.add(exchange);
            onRequest.run();
        }
    }

    /** Sets what runs when a client starts to wait. It must not block. */
    public synchronized void watch(Runnable listener) {
        onRequest = listener;
    }

    /**
     * Returns whether a client waits for a reload, which the caller must start now and report by
     * {@link #succeeded} or {@link #failed}.
     */
    public synchronized boolean take() {
        served = waiting;
        waiting = new ArrayList<>();
        return !served.isEmpty();
    }

    /**
     * Reports that the new configuration is active.
     *
     * @param certificateProblems why some hosts did not get their certificates. The status is then
     *     400, so that a script that has replaced them notices it
     */
    public void succeeded(boolean needsRestart, List<String> certificateProblems) {
        if (certificateProblems.isEmpty()) {
            respond(200, needsRestart ? RESTART : "The new configuration is active.");
        } else {
            respond(
                    400,
                    String.join("\n", certificateProblems) + "\nAll other changes are active.");
        }
    }

    /** The old configuration stays active because of these errors. */
    public void failed(List<String> errors) {
        respond(400, String.join("\n", errors));
    }

    /** Responds to all clients, because there are no more reloads. */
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
