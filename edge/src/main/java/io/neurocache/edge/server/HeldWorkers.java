package io.neurocache.edge.server;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Keeps one client from occupying an origin's workers with responses that it has {@linkplain Stalls
 * paused}. This class is thread-safe.
 *
 * <p>The node does not know how many workers an origin has. A client may therefore pause any number
 * of responses until another client's request to that origin is overdue, and then keeps only the
 * two that it paused last. If more than two of its own requests are overdue, it also loses the
 * reads among them, because they would take the workers next.
 */
final class HeldWorkers {
    private static final int MAX_KEPT = 2;

    /** A client of one origin. */
    record Key(Object origin, Object client) {}

    /** A request that holds a worker because it is paused, or else is overdue and waits for one. */
    record Hold(Key key, boolean isPaused, BaseExchange exchange) {}

    /** One client's requests to one origin, oldest first. */
    private record Holds(SequencedSet<Hold> paused, SequencedSet<Hold> overdue) {
        Set<Hold> like(Hold hold) {
            return hold.isPaused ? paused : overdue;
        }
    }

    // These fields are guarded by this.
    private final Map<Key, Holds> holds = new HashMap<>();
    private final Set<Key> excessive = new LinkedHashSet<>();

    private volatile boolean hasExcess;

    /**
     * Returns whether some client has paused more responses than it may keep. Overdue requests need
     * to be added only while that is so. This method takes no lock.
     */
    boolean hasExcess() {
        return hasExcess;
    }

    /** Adds a request. The caller must remove it when its state changes. */
    synchronized void add(Hold hold) {
        Holds own =
                holds.computeIfAbsent(
                        hold.key, _ -> new Holds(new LinkedHashSet<>(), new LinkedHashSet<>()));
        own.like(hold).add(hold);
        changed(hold.key, own);
    }

    synchronized void remove(Hold hold) {
        Holds own = holds.get(hold.key);
        if (own != null) {
            own.like(hold).remove(hold);
            changed(hold.key, own);
        }
    }

    private void changed(Key key, Holds own) {
        if (own.paused.size() > MAX_KEPT) {
            excessive.add(key);
        } else {
            excessive.remove(key);
        }
        hasExcess = !excessive.isEmpty();
        if (own.paused.isEmpty() && own.overdue.isEmpty()) {
            holds.remove(key);
        }
    }

    /** Aborts the requests of other clients that must give way to an overdue request. */
    synchronized void makeRoom(Key waiting) {
        for (Key key : List.copyOf(excessive)) {
            Holds own = holds.get(key);
            if (own != null && key.origin.equals(waiting.origin) && !key.equals(waiting)) {
                abortOldest(own.overdue, own.overdue.size() > MAX_KEPT ? 0 : MAX_KEPT);
                abortOldest(own.paused, MAX_KEPT);
                changed(key, own);
            }
        }
    }

    private static void abortOldest(SequencedSet<Hold> requests, int kept) {
        while (requests.size() > kept) {
            requests.removeFirst().exchange.giveWay();
        }
    }
}
