package io.neurocache.edge.cache.forwarding;

import io.neurocache.edge.client.ForwardingListener;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.exchange.Exchange;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request that would have been a hit, but was sent to the origin for a check. If the origin fails
 * or is slow to respond, the request is served from the cache after all, so that the check does not
 * turn a hit into an error.
 *
 * <p>An instance is confined to the exchange's event loop.
 */
final class CheckedHit implements ForwardingListener {
    private static final int TIMEOUT_SECONDS = 5;

    private final OriginListener next;
    private final Consumer<OriginCall> onAccepted;
    private final Runnable fallback;
    private @Nullable OriginCall call;

    /** The timeout for the response headers, or null if this request is not waiting for them. */
    private @Nullable Future<?> timeout;

    /**
     * Creates a listener for the origin's response.
     *
     * @param next receives the response, unless it is late, a server error or a 429
     * @param onAccepted becomes responsible for canceling the origin request, and runs just before
     *     {@code next} receives the response
     * @param fallback serves the request if there is no acceptable response
     */
    CheckedHit(OriginListener next, Consumer<OriginCall> onAccepted, Runnable fallback) {
        this.next = next;
        this.onAccepted = onAccepted;
        this.fallback = fallback;
    }

    /**
     * Starts the timeout for the origin's response headers, and cancels the origin request if the
     * client disconnects before they arrive.
     *
     * @param started the origin request, which must deliver its response to this listener
     */
    void await(Exchange exchange, OriginCall started) {
        call = started;
        timeout = exchange.eventLoop().schedule(this::giveUp, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        exchange.setListener(_ -> {
            if (stopWaiting()) {
                started.cancel();
            }
        });
    }

    /**
     * Cancels the timeout, and returns whether this request was still waiting for the response
     * headers.
     */
    private boolean stopWaiting() {
        if (timeout == null) {
            return false;
        }
        timeout.cancel(false);
        timeout = null;
        return true;
    }

    private void giveUp() {
        if (stopWaiting()) {
            Objects.requireNonNull(call).cancel();
            fallback.run();
        }
    }

    @Override
    public OriginListener next() {
        return next;
    }

    /** Drops an interim response, because the request may still be served from the cache. */
    @Override
    public void interim(ResponseHead head) {}

    @Override
    public void head(ResponseHead head, long bodyLength) {
        if (head.status() >= 500 || head.status() == 429) {
            giveUp();
        } else if (stopWaiting()) {
            onAccepted.accept(Objects.requireNonNull(call));
            next.head(head, bodyLength);
        }
    }

    @Override
    public void failed(OriginFailure failure) {
        if (stopWaiting()) {
            fallback.run();
        } else {
            next.failed(failure);
        }
    }
}
