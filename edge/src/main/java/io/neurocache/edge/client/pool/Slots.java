package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.Priority;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the requests that an origin is serving and counts them per client, so that the origin's
 * capacity can be shared fairly. Each request holds one <i>slot</i>.
 *
 * <p>Unlike a {@link io.neurocache.base.Budget}, this class selects a request to shed only if its
 * client holds significantly more slots than the client that needs one. An origin that is busy with
 * many ordinary clients can therefore finish the requests it has started. This class is not
 * thread-safe.
 */
final class Slots<T extends Slots.Holder> {
    /**
     * The properties of a request that determine whether it gets a slot and whether it keeps that
     * slot.
     */
    interface Holder {
        /**
         * Returns the key of the client that is charged for the request. This method may be called
         * from any thread.
         */
        Object client();

        /**
         * Returns the request's priority in a queue. Once the request is queued, this method may be
         * called from any thread.
         */
        Priority priority();

        /** Returns whether the request has a connection, and already had it at the given time. */
        boolean wasConnectedAt(long nanos);

        /** Returns whether the final response headers have arrived. */
        boolean hasResponse();

        /**
         * Returns whether the request is receiving a response that other clients may also be
         * reading.
         */
        boolean mayBeShared();

        /**
         * Returns whether the origin is waiting for the client to send the request body or to read
         * the response.
         */
        boolean isHeldUpByClient();
    }

    /**
     * The number of concurrent requests that is still considered normal for one client. For
     * comparison, browsers open six connections per host.
     */
    private static final int FEW = 8;

    /** The requests that hold slots, oldest first. */
    private final Set<T> holders = new LinkedHashSet<>();

    private final Map<Object, Integer> byClient = new HashMap<>();

    /**
     * Returns how many slots a client can hold and still count as a light user, given a total of
     * {@code max} slots.
     */
    static int few(int max) {
        return Math.clamp(max / 2, 1, FEW);
    }

    void add(T holder) {
        if (holders.add(holder)) {
            byClient.merge(holder.client(), 1, Integer::sum);
        }
    }

    /** Frees a request's slot, if it holds one. */
    void remove(T holder) {
        if (holders.remove(holder)) {
            byClient.computeIfPresent(holder.client(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    int heldBy(Object client) {
        return byClient.getOrDefault(client, 0);
    }

    /**
     * Returns the clients that have at least a {@link #few} requests that match a condition. This
     * method takes linear time.
     *
     * @param max the total number of slots
     */
    Set<Object> clientsWithMany(int max, Predicate<T> condition) {
        Map<Object, Integer> counts = new HashMap<>();
        holders.stream()
                .filter(condition)
                .forEach(holder -> counts.merge(holder.client(), 1, Integer::sum));
        counts.values().removeIf(count -> count < few(max));
        return counts.keySet();
    }

    /**
     * Returns the oldest request that matches a condition, or null if none matches. This method
     * takes linear time.
     */
    @Nullable T oldest(Predicate<T> condition) {
        return holders.stream().filter(condition).findFirst().orElse(null);
    }

    /**
     * Returns the oldest request of the client that holds the most slots, provided that its slot
     * count exceeds that of {@code client} by more than {@link #few}. Returns null if there is no
     * such request. This method takes linear time.
     *
     * @param max the total number of slots
     * @param mayShed selects the requests that are eligible to be shed
     */
    @Nullable T excess(Object client, int max, Predicate<T> mayShed) {
        T found = null;
        int most = heldBy(client) + few(max);
        for (T holder : holders) {
            int held = heldBy(holder.client());
            if (held > most && mayShed.test(holder)) {
                found = holder;
                most = held;
            }
        }
        return found;
    }
}
