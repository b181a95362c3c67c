package io.neurocache.neurod;

import io.neurocache.edge.server.OpenRequest;
import java.time.Duration;
import java.util.List;

/**
 * Decides when a node without peers closes its ports, and how long it waits after that.
 *
 * <p>No other node can serve this node's visitors, and its successor starts only after it has
 * exited. The node therefore waits for requests while its ports are still open, and closes them
 * when no request is in progress. A busy node may never have such a moment, so it also closes them
 * once all requests have been short for a while. Those requests finish just after the ports have
 * closed.
 */
final class LoneStop {
    /**
     * The longest time that a short request takes. Reads get this long to finish once the ports are
     * closed, which leaves enough time to exit within a second.
     */
    private static final Duration SHORT = Duration.ofMillis(500);

    /** How long a busy node must have had only short requests before it closes its ports. */
    private static final Duration CALM = Duration.ofSeconds(2);

    /**
     * The age above which a request is not waited for once the ports are closed. A younger write is
     * worth a longer outage, because its client could not tell whether it has taken effect.
     */
    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    private final Duration timeout;
    private Duration lastLongRequest = Duration.ZERO;

    LoneStop(Duration timeout) {
        this.timeout = timeout;
    }

    /** Returns whether the node may close its ports, given how long it has waited so far. */
    boolean mayClosePorts(Duration waited, List<OpenRequest> requests) {
        if (requests.stream().anyMatch(each -> each.age().compareTo(SHORT) > 0)) {
            lastLongRequest = waited;
        }
        return requests.isEmpty()
                || waited.minus(lastLongRequest).compareTo(CALM) >= 0
                || waited.compareTo(timeout) >= 0;
    }

    /** Returns whether the node may exit, given how long its ports have been closed. */
    static boolean mayExit(Duration closed, List<OpenRequest> requests) {
        return requests.stream()
                .filter(each -> each.age().compareTo(MAX_AGE) < 0)
                .allMatch(each -> closed.compareTo(each.isWrite() ? MAX_AGE : SHORT) >= 0);
    }
}
