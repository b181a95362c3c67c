package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.store.ResponseStore;

/**
 * Remembers the outcome of recent {@linkplain Fill fills} for each key, so that later requests can
 * choose a better way to fetch the object. Some hints distinguish members (clients with
 * credentials) from guests (clients without credentials).
 *
 * <p>Hints last for up to two minutes, and may be lost or outdated. They therefore affect only how
 * a response is fetched, never who may receive it.
 *
 * <p>This class is thread-safe.
 */
public final class KeyHints {

    private final SteadyClock clock;
    private final ResponseStore store;
    private final UncacheableKeys uncacheable = new UncacheableKeys();
    private final UncacheableKeys tooLarge = new UncacheableKeys();
    private final UncacheableKeys unread = new UncacheableKeys();
    private final UncacheableKeys unsliced = new UncacheableKeys();
    private final UncacheableKeys uncacheableForGuests = new UncacheableKeys();

    private final PrivateKeys privateKeys = new PrivateKeys(uncacheable);

    /**
     * Creates an empty set of hints.
     *
     * @param store the store, which is consulted to find out whether a key's disk has stalled
     */
    public KeyHints(SteadyClock clock, ResponseStore store) {
        this.clock = clock;
        this.store = store;
    }

    /**
     * Returns whether the last response for a key was not stored, in which case requests for the
     * key should not be collapsed.
     */
    public boolean isUncacheable(String key) {
        return uncacheable.contains(key, clock.nanoTime());
    }

    /**
     * Temporarily disables request collapsing for the key. Does nothing for prefetches, because the
     * origin may treat them differently from client requests.
     */
    void markUncacheable(FillRequest request, int status) {
        if (!request.isPrefetch()) {
            // If the disk has stalled, use the short expiry that applies to server errors.
            boolean isStalled = !store.isWritable(CacheKey.bytes(request.key()));
            uncacheable.add(request.key(), isStalled ? 503 : status, clock.nanoTime());
        }
    }

    /**
     * Returns whether observe mode has recently fetched the key without credentials and could not
     * store the response. In contrast, {@link #isUncacheable} may also reflect a signed-in
     * visitor's response or an earlier configuration.
     */
    public boolean isUncacheableForGuests(String key) {
        return isUncacheable(key) && uncacheableForGuests.contains(key, clock.nanoTime());
    }

    /** Records that observe mode has finished fetching the key without credentials. */
    public void fetchedAsGuest(String key) {
        if (isUncacheable(key)) {
            uncacheableForGuests.add(key, 200, clock.nanoTime());
        }
    }

    /** Drops the hints that would keep new routes from storing a response. */
    public void routesReplaced() {
        privateKeys.clear();
        uncacheableForGuests.clear();
    }

    /** Re-enables request collapsing for the key. */
    void markCacheable(String key) {
        uncacheable.remove(key);
    }

    /**
     * Returns whether the request comes from a member and members have recently received
     * personalized responses for its key.
     */
    public boolean isPersonal(FillRequest request) {
        return request.isForMember() && isUncacheable(ofMembers(request.key()));
    }

    /**
     * Disables collapsing of members' requests for the key, because each member needs a separate
     * response. Guests' requests are still collapsed.
     */
    void markPersonal(FillRequest member) {
        uncacheable.add(ofMembers(member.key()), 200, clock.nanoTime());
    }

    /** Re-enables collapsing of members' requests for the key. */
    void unmarkPersonal(FillRequest member) {
        uncacheable.remove(ofMembers(member.key()));
    }

    /**
     * Returns the key under which members' requests are tracked. It cannot collide with a real
     * cache key, because cache keys never begin with a line feed.
     */
    static String ofMembers(String key) {
        return '\n' + key;
    }

    /** Returns whether a body of unknown length recently turned out to be too large to store. */
    public boolean isTooLarge(String key) {
        return tooLarge.contains(key, clock.nanoTime());
    }

    void markTooLarge(String key, int status) {
        tooLarge.add(key, status, clock.nanoTime());
    }

    /** Returns whether a recent fill for a key was stopped because no client read its body. */
    public boolean wasUnread(String key) {
        return unread.contains(key, clock.nanoTime());
    }

    void markUnread(String key, int status) {
        unread.add(key, status, clock.nanoTime());
    }

    /**
     * Returns whether slicing is disabled for an object because the origin recently failed to send
     * the requested ranges.
     */
    boolean isKeptWhole(String key) {
        return unsliced.contains(key, clock.nanoTime());
    }

    /**
     * Causes the object to be fetched in one piece, directly from its origin, for the next two
     * minutes.
     */
    public void keepWhole(String key) {
        unsliced.add(key, 200, clock.nanoTime());
    }

    /**
     * Returns the keys whose responses are consistently private, so that their requests can skip
     * the fill.
     */
    public PrivateKeys privateKeys() {
        return privateKeys;
    }
}
