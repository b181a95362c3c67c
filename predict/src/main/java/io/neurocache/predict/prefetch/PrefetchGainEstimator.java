package io.neurocache.predict.prefetch;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Continuously measures how much prefetching improves the hit ratio. Two shadow caches process all
 * requests for one in {@value #ONE_IN} keys, and only one of them receives prefetched objects. Both
 * use LRU, have the same share of the real cache's bytes, and expire stale objects. So the
 * difference between their hit ratios is due to prefetching, whatever the real eviction policy.
 *
 * <p>Each holds at most {@value #MAX_ENTRIES} objects.
 */
public final class PrefetchGainEstimator {
    /** One in this many keys is sampled. */
    public static final int ONE_IN = 16;

    private static final int MAX_ENTRIES = 8_192;

    /** Number of requests after which older ones count half. */
    private static final int HALF_LIFE = 16_384;

    /** Minimum number of requests for a result. */
    private static final int MIN_REQUESTS = 4_096;

    private static final long NEVER = Long.MAX_VALUE;

    private final ShadowLru with = new ShadowLru();
    private final ShadowLru without = new ShadowLru();
    private double requests;
    private double hitsWith;
    private double hitsWithout;
    private long counted;

    public PrefetchGainEstimator() {}

    /** An object of a shadow cache, with the time when it becomes stale in ms since the epoch. */
    private record Entry(long bytes, long staleAt) {}

    /** One of the two shadow caches. */
    private static final class ShadowLru {
        /** By the hash of the key; a collision only changes the estimate a little. */
        private final Map<Integer, Entry> entries = new LinkedHashMap<>(256, .75f, true);

        private long used;

        boolean hits(String key, long nowMillis) {
            Entry entry = entries.get(key.hashCode());
            return entry != null && entry.staleAt > nowMillis;
        }

        void put(String key, Entry entry, long capacity) {
            Entry before = entries.put(key.hashCode(), entry);
            used += entry.bytes - (before == null ? 0 : before.bytes);
            Iterator<Entry> oldest = entries.values().iterator();
            while ((used > capacity || entries.size() > MAX_ENTRIES) && oldest.hasNext()) {
                used -= oldest.next().bytes;
                oldest.remove();
            }
        }
    }

    private static boolean isSampled(String key) {
        // The low bits of a String's hash depend mostly on its last characters.
        return (key.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - 4) == 0;
    }

    /**
     * Records a request of a client.
     *
     * @param bytes size of the object, negative if it cannot be stored
     * @param lifetimeSeconds freshness lifetime when fetched, below 1 if unknown
     * @param capacity of the real cache in bytes
     */
    public void requested(
            String key, long bytes, int lifetimeSeconds, long nowMillis, long capacity) {
        if (!isSampled(key)) {
            return;
        }
        requests++;
        hitsWith += request(with, key, bytes, lifetimeSeconds, nowMillis, capacity);
        hitsWithout += request(without, key, bytes, lifetimeSeconds, nowMillis, capacity);
        if (++counted % HALF_LIFE == 0) {
            requests /= 2;
            hitsWith /= 2;
            hitsWithout /= 2;
        }
    }

    private static int request(
            ShadowLru model,
            String key,
            long bytes,
            int lifetimeSeconds,
            long nowMillis,
            long capacity) {
        if (model.hits(key, nowMillis)) {
            return 1;
        }
        if (bytes >= 0) {
            model.put(key, entry(bytes, lifetimeSeconds, nowMillis), capacity / ONE_IN);
        }
        return 0;
    }

    private static Entry entry(long bytes, int lifetimeSeconds, long nowMillis) {
        return new Entry(bytes, lifetimeSeconds < 1 ? NEVER : nowMillis + lifetimeSeconds * 1_000L);
    }

    /** Records the arrival of a prefetched object. */
    public void prefetched(
            String key, long bytes, int lifetimeSeconds, long nowMillis, long capacity) {
        if (isSampled(key) && bytes >= 0) {
            with.put(key, entry(bytes, lifetimeSeconds, nowMillis), capacity / ONE_IN);
        }
    }

    /** Returns the hit ratio with prefetching minus that without; NaN after too few requests. */
    public double gain() {
        return counted < MIN_REQUESTS ? Double.NaN : (hitsWith - hitsWithout) / requests;
    }

    /** Returns the hit ratio without prefetching; NaN after too few requests. */
    public double hitRatioWithout() {
        return counted < MIN_REQUESTS ? Double.NaN : hitsWithout / requests;
    }
}
