package io.neurocache.edge.cache.fill;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests that are waiting for a {@link Fill}. The <i>initiator</i> started the fill and
 * receives the response even if it is private. <i>Joined</i> requests receive the response only if
 * it can be shared, and <i>deferred</i> requests repeat their lookup when the fill ends.
 *
 * <p>The number of requests is bounded by the memory budget for exchanges, because a request is
 * removed as soon as its exchange ends.
 */
final class WaitingRequests {
    private final AtomicInteger total;
    private @Nullable WaitingRequest initiator;
    private final Set<WaitingRequest> joined = new LinkedHashSet<>();
    private final Set<WaitingRequest> deferred = new LinkedHashSet<>();
    private volatile boolean isDeferring = true;

    /**
     * Creates an empty set.
     *
     * @param total a shared counter of the waiting requests across all fills
     */
    WaitingRequests(AtomicInteger total) {
        this.total = total;
    }

    /** Returns the initiator, or null if there is none or it has already been removed. */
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

    /**
     * Removes a request of any kind. Returns false if the request was not waiting for this fill.
     */
    boolean remove(WaitingRequest request) {
        if (request.equals(initiator)) {
            initiator = null;
        } else if (!joined.remove(request) && !deferred.remove(request)) {
            return false;
        }
        total.decrementAndGet();
        return true;
    }

    /**
     * Returns whether there is neither an initiator nor a joined request. Deferred requests are not
     * counted.
     */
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

    /**
     * Removes the initiator and the joined requests, passing each to the corresponding consumer.
     */
    void takeAll(Consumer<WaitingRequest> toInitiator, Consumer<WaitingRequest> toJoined) {
        WaitingRequest first = takeInitiator();
        if (first != null) {
            toInitiator.accept(first);
        }
        takeJoined().forEach(toJoined);
    }

    /** Returns whether any request other than the initiator is waiting. */
    boolean hasOthers() {
        return !joined.isEmpty() || hasDeferred();
    }

    boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    /** Returns whether requests can still be deferred. Any thread may call this. */
    boolean isDeferring() {
        return isDeferring;
    }

    /**
     * Removes and returns the deferred requests. From now on, requests should retry immediately
     * instead of being deferred.
     */
    List<WaitingRequest> stopDeferring() {
        isDeferring = false;
        return take(deferred);
    }
}
