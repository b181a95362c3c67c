package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.Storability.Reason;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Remembers for which keys the origin sends only private responses, so that requests for them are
 * relayed as they came, without a fill. Requests with and without credentials count separately.
 *
 * <p>A relayed response is never stored. So that no client can keep a page out of the cache, one
 * that could have been stored suspends this for its key, for two minutes.
 *
 * <p>Safe from any thread.
 */
public final class PrivateKeys {
    private static final Set<Reason> PRIVATE =
            EnumSet.of(
                    Reason.NO_STORE,
                    Reason.PRIVATE,
                    Reason.SET_COOKIE,
                    Reason.NOT_REUSABLE,
                    Reason.CREDENTIAL,
                    Reason.AUTHORIZATION);

    private static final int OK = 200;

    private final UncacheableKeys anonymous = new UncacheableKeys();
    private final UncacheableKeys withCredentials = new UncacheableKeys();
    private final UncacheableKeys mixed = new UncacheableKeys();
    private final UncacheableKeys uncollapsed;

    PrivateKeys(UncacheableKeys uncollapsed) {
        this.uncollapsed = uncollapsed;
    }

    /** Returns whether the response to a request will probably not be stored. */
    public boolean contains(String key, Fields request, long nowNanos) {
        return uncollapsed.contains(key, nowNanos)
                && keysFor(request).contains(key, nowNanos)
                && !mixed.contains(key, nowNanos);
    }

    /**
     * Records a response to a GET that was not stored.
     *
     * @param reason why it may not be; null if it could have been
     */
    public void passed(
            String key, Fields request, int status, @Nullable Reason reason, long nowNanos) {
        // Only a fill can start the guest check that gets such a page stored.
        if (reason == null || reason == Reason.NOT_PUBLIC) {
            mixed.add(key, OK, nowNanos);
        } else if (status == OK && PRIVATE.contains(reason)) {
            if (uncollapsed.contains(key, nowNanos)) {
                // No fill renews this while requests are relayed.
                uncollapsed.add(key, OK, nowNanos);
            }
            keysFor(request).add(key, OK, nowNanos);
        }
    }

    /** Drops all keys. */
    public void clear() {
        anonymous.clear();
        withCredentials.clear();
    }

    private UncacheableKeys keysFor(Fields request) {
        return Credentials.find(request) == null ? anonymous : withCredentials;
    }
}
