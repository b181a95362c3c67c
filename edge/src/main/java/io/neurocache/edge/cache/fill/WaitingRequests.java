package io.neurocache.edge.cache.fill;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for a fill: the initiator, which gets any response; joined requests, which
 * get it if it may be shared; and deferred requests, which retry when the fill is over.
 *
 * <p>The memory budget limits their number: each has an exchange, and is removed when that ends.
 */
final class WaitingRequests {
    private final AtomicInteger total;
    private @Nullable WaitingRequest initiator;
    private final Set<WaitingRequest> joined = new LinkedHashSet<>();
    private final Set<WaitingRequest> deferred = new LinkedHashSet<>();
    private boolean isDeferring = true;

    /**
     * Creates an empty set.
     *
     * @param total counts those of all fills
     */
    WaitingRequests(AtomicInteger total) {
        this.total = total;
    }

    /** Returns the initiator; null if the fill has no initiator or it has been taken. */
    @Nullable WaitingRequest initiator() {
        return initiator;
    }

    void setInitiator(WaitingRequest request) {
        initiator = request;
        total.incrementAndGet();
    }

    void join(WaitingRequest request) {
        joined.add(request);
        total.incrementAndGet();
    }

    void defer(WaitingRequest request) {
        deferred.add(request);
        total.incrementAndGet();
    }

    /** Removes a request of any kind. Returns false if it does not wait here. */
    boolean remove(WaitingRequest request) {
        if (request.equals(initiator)) {
            initiator = null;
        } else if (!joined.remove(request) && !deferred.remove(request)) {
            return false;
        }
        total.decrementAndGet();
        return true;
    }

    /** Returns whether no request waits for the response. */
    boolean isEmpty() {
        return initiator == null && joined.isEmpty();
    }

    @Nullable WaitingRequest takeInitiator() {
        WaitingRequest taken = initiator;
        initiator = null;
        total.addAndGet(taken == null ? 0 : -1);
        return taken;
    }

    List<WaitingRequest> takeJoined() {
        return take(joined);
    }

    private List<WaitingRequest> take(Set<WaitingRequest> from) {
        List<WaitingRequest> taken = List.copyOf(from);
        from.clear();
        total.addAndGet(-taken.size());
        return taken;
    }

    /** Takes the initiator and the joined requests, and gives each its outcome. */
    void takeAll(Consumer<WaitingRequest> toInitiator, Consumer<WaitingRequest> toJoined) {
        WaitingRequest first = takeInitiator();
        if (first != null) {
            toInitiator.accept(first);
        }
        takeJoined().forEach(toJoined);
    }

    boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    /** Returns whether requests can still be deferred. */
    boolean isDeferring() {
        return isDeferring;
    }

    /** Removes and returns the deferred requests. Later ones should retry at once. */
    List<WaitingRequest> stopDeferring() {
        isDeferring = false;
        return take(deferred);
    }
}
