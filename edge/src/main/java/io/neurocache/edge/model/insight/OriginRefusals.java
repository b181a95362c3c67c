package io.neurocache.edge.model.insight;

import io.neurocache.edge.http.UrlText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Remembers the sites whose origin has refused the node's own request, but served the request of
 * the visitor that followed it. Such a site works, so a lack of hits would otherwise be the only
 * symptom. An origin that delays the node's requests is remembered too, because the remedy is the
 * same.
 *
 * <p>Only the latest refusal of each site is kept. This class is thread-safe.
 */
public final class OriginRefusals {
    /** The answer of a refusal in which the node got a successful response of its own. */
    public static final String OTHER_RESPONSE = "a different response";

    private static final long KEPT_NANOS = Duration.ofMinutes(10).toNanos();

    private final LongSupplier nanoTime;
    private final Map<String, Entry> bySite = new ConcurrentHashMap<>();

    /**
     * A request of the node that an origin has refused.
     *
     * @param url the requested URL, without any secrets
     * @param answer what the node got, such as "status 403"
     * @param isDelay whether the origin has served the request, but much later than a visitor's
     */
    public record Refusal(String site, String url, String answer, boolean isDelay) {}

    /** A refusal with its cache key and the monotonic time at which it happened. */
    private record Entry(Refusal refusal, String key, long nanos) {
        boolean isExpired(long nowNanos) {
            return nowNanos - nanos >= KEPT_NANOS;
        }
    }

    /** Creates an empty list that reads a monotonic time, in nanoseconds, from the given source. */
    public OriginRefusals(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Records that a visitor got a cacheable response for a key, just after the node had not.
     *
     * @param answer what the node got, as in {@link Refusal}
     */
    public void add(String site, String key, String answer) {
        var refusal = new Refusal(site, UrlText.of(key), answer, /* isDelay= */ false);
        bySite.put(site, new Entry(refusal, key, nanoTime.getAsLong()));
    }

    /**
     * Records that an origin has delayed the node's request for a key. A recent refusal is kept
     * instead, because it is the graver problem.
     *
     * @param nodeMillis how long the node has waited for the response
     * @param visitorMillis how long the last visitor had waited for the same URL
     */
    public void addDelay(String site, String key, long nodeMillis, long visitorMillis) {
        String answer = "after " + nodeMillis + " ms, and a visitor after " + visitorMillis + " ms";
        long now = nanoTime.getAsLong();
        bySite.merge(
                site,
                new Entry(
                        new Refusal(site, UrlText.of(key), answer, /* isDelay= */ true), key, now),
                (old, delay) -> old.refusal().isDelay() || old.isExpired(now) ? delay : old);
    }

    /** Forgets a site's delay, because its origin has become slow for visitors too. */
    public void withdrawDelay(String site) {
        bySite.computeIfPresent(site, (_, entry) -> entry.refusal().isDelay() ? null : entry);
    }

    /** Forgets a site's refusal if it was for this key, because the node has now been served. */
    public void accepted(String site, String key) {
        bySite.computeIfPresent(
                site,
                (_, entry) -> entry.key().equals(key) && !entry.refusal().isDelay() ? null : entry);
    }

    /** Returns the latest refusal of each site that has had one in the last ten minutes. */
    public List<Refusal> recent() {
        long now = nanoTime.getAsLong();
        bySite.values().removeIf(entry -> entry.isExpired(now));
        return bySite.values().stream().map(Entry::refusal).toList();
    }

    /** Forgets all refusals. Call this when the configuration changes, since that may fix them. */
    public void clear() {
        bySite.clear();
    }
}
