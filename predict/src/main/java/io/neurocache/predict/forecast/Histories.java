package io.neurocache.predict.forecast;

import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The histories of a limited number of objects, by the hash of their key. At the limit, the one
 * that was used least recently is forgotten. Confined to one thread.
 */
public final class Histories {
    private final int limit;
    private final LinkedHashMap<Long, History> byHash = new LinkedHashMap<>();
    private double firstRequest = Double.POSITIVE_INFINITY;

    /** Creates an empty table for at most some objects, above 0. */
    public Histories(int limit) {
        this.limit = limit;
    }

    /**
     * Returns the history of a requested object; one without visits if it is unknown.
     *
     * @param keyHash well mixed, and not predictable for clients
     */
    public History of(long keyHash) {
        History history = byHash.get(keyHash);
        if (history == null) {
            history = new History(this);
        }
        byHash.putLast(keyHash, history);
        if (byHash.size() > limit) {
            byHash.pollFirstEntry();
        }
        return history;
    }

    /** Returns the history of an object, or null if it is unknown. That is no use of it. */
    public @Nullable History find(long keyHash) {
        return byHash.get(keyHash);
    }

    void request(double now) {
        firstRequest = Math.min(firstRequest, now);
    }

    /** Returns the seconds since the first request. */
    double age(double now) {
        return Math.max(0, now - firstRequest);
    }
}
