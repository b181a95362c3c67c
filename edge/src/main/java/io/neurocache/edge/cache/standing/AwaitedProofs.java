package io.neurocache.edge.cache.standing;

import io.neurocache.edge.model.exchange.Exchange;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The navigations that are waiting for their browser to load the style sheet. The sheet may arrive
 * on another connection and event loop. Each wait belongs to an open exchange, so the server's
 * limits on exchanges also bound this table.
 */
final class AwaitedProofs {
    private final Map<Client, Set<Wait>> waits = new HashMap<>();

    /**
     * Waits for the proof of a request's client. Unless the client disconnects first, exactly one
     * of the callbacks runs on the exchange's event loop, possibly before this method returns.
     *
     * @param hasProved tells whether the proof has arrived before the wait began
     */
    void await(
            Exchange exchange,
            Duration timeout,
            BooleanSupplier hasProved,
            Runnable onProof,
            Runnable onTimeout) {
        var wait = new Wait(exchange, onProof);
        add(wait);
        wait.timer =
                exchange.eventLoop()
                        .schedule(
                                () -> wait.end(onTimeout), timeout.toNanos(), TimeUnit.NANOSECONDS);
        exchange.setListener(_ -> wait.end(() -> {}));
        if (hasProved.getAsBoolean()) {
            wait.end(onProof);
        }
    }

    /** Ends the waits of a client that has loaded the style sheet. */
    synchronized void arrived(Client client) {
        Set<Wait> ofClient = waits.remove(client);
        if (ofClient != null) {
            ofClient.forEach(wait -> wait.exchange.execute(() -> wait.end(wait.onProof)));
        }
    }

    private synchronized void add(Wait wait) {
        waits.computeIfAbsent(wait.client, _ -> new LinkedHashSet<>()).add(wait);
    }

    private synchronized void remove(Wait wait) {
        Set<Wait> ofClient = waits.get(wait.client);
        if (ofClient != null && ofClient.remove(wait) && ofClient.isEmpty()) {
            waits.remove(wait.client);
        }
    }

    /** One request's wait, whose mutable state is confined to the exchange's event loop. */
    private final class Wait {
        final Exchange exchange;
        final Client client;
        final Runnable onProof;

        /** The timer of the wait, or null once the wait has ended. */
        @Nullable Future<?> timer;

        Wait(Exchange exchange, Runnable onProof) {
            this.exchange = exchange;
            this.client = Client.of(exchange);
            this.onProof = onProof;
        }

        void end(Runnable next) {
            if (timer != null) {
                timer.cancel(false);
                timer = null;
                remove(this);
                next.run();
            }
        }
    }
}
