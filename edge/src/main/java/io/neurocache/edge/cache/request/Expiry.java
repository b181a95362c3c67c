package io.neurocache.edge.cache.request;

import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.store.StoredHead;
import org.jspecify.annotations.Nullable;

/** Calculates when visitors start to wait for a stored response, and when it is due for renewal. */
public final class Expiry {
    private Expiry() {}

    /**
     * Returns how long a newly fetched response can be served without waiting for the origin, or 0
     * if the response is not eligible for refreshing. Whether {@code prefetch} is turned off is
     * checked only when a refresh is due.
     */
    public static long lifetimeMillis(@Nullable Route route, StoredHead head, long bodyBytes) {
        Freshness freshness = head.freshness();
        return route == null
                        || route.needsConsent(head.terms())
                        || head.status() != 200
                        || head.isUpload()
                        || freshness.alwaysValidate()
                        || head.isSliced()
                        || bodyBytes > Limits.MAX_SPECULATIVE_BODY_BYTES
                ? 0
                : servedMillis(freshness);
    }

    /** Returns how much longer a response can be served without waiting for the origin. */
    public static long freshMillis(Freshness freshness, long nowMillis) {
        return freshness.alwaysValidate()
                ? 0
                : Math.max(0, servedMillis(freshness) - freshness.currentAgeMillis(nowMillis));
    }

    private static long servedMillis(Freshness freshness) {
        return freshness.freshnessLifetimeMillis()
                + 1_000 * freshness.staleWhileRevalidateSeconds();
    }

    /**
     * Returns whether it is too early to refresh a response. A refresh is due during the last tenth
     * of the response's lifetime. For short lifetimes, this window is widened to one second or half
     * the lifetime, whichever is less. {@code KnownUrl.earlySeconds} must stay within the window.
     *
     * <p>A preset's page is due only during the last tenth of the time for which it may be served,
     * unless it has been purged or an operator asks for the prefetch.
     */
    public static boolean isYoung(Freshness freshness, Purpose purpose, long nowMillis) {
        if (freshness.isPresetPage() && !freshness.isSoftPurged() && purpose != Purpose.PREFETCH) {
            return freshMillis(freshness, nowMillis) > servedMillis(freshness) / 10;
        }
        long lifetime = freshness.freshnessLifetimeMillis();
        long lastPart = Math.max(lifetime / 10, Math.min(lifetime / 2, 1_000));
        return freshness.isServable(nowMillis + lastPart);
    }
}
