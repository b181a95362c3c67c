package io.neurocache.edge.model.insight;

import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.model.coherence.NameHashes;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.RequestRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The last requests for the {@value #MAX_KEYS} most requested keys, and what their origins sent.
 *
 * <p>Hits are counted elsewhere anyway and are added a few times a second ({@link #addHits}), so a
 * hit does no work for this. All other requests are added when their response begins. So hits may
 * appear up to a quarter of a second late among them.
 *
 * <p>Keys are kept as hashes, in buckets of a few entries. A new key replaces the least requested
 * one of its bucket. An entry takes about 1 KB at most.
 *
 * <p>Safe from any thread. Each call holds the lock of a bucket for a moment.
 */
public final class RequestHistory {
    public static final int MAX_KEYS = 5_000;

    public static final int MAX_OUTCOMES = 90;

    private static final int BUCKET_KEYS = 8;

    /** After this many requests in a bucket, older ones count half. */
    private static final int HALVE_AFTER = 1_024;

    private final Bucket[] buckets = new Bucket[MAX_KEYS / BUCKET_KEYS];

    private volatile String lastPage = "";

    public RequestHistory() {
        Arrays.setAll(buckets, _ -> new Bucket());
    }

    /** Changes the entry of a key, under the lock of its bucket. */
    private void update(String key, Consumer<Entry> change) {
        long hash = NameHashes.key(key);
        bucket(hash).update(hash, change);
    }

    private Bucket bucket(long hash) {
        return buckets[(int) Long.remainderUnsigned(hash, buckets.length)];
    }

    /**
     * Adds a visitor's request for content when its response starts, unless {@link #addHits} will.
     */
    public void add(RequestRecord request) {
        Outcome outcome = request.outcome();
        if (request.isObjectServed() && Outcome.HITS.contains(outcome)) {
            if (outcome == Outcome.STALE) {
                addStaleHit(request.key());
            }
        } else if (outcome.isOfVisitor() && outcome != Outcome.LOCAL && !request.key().isEmpty()) {
            add(request.key(), outcome);
        }
    }

    void add(String key, Outcome outcome) {
        if (CacheKey.isPage(key)) {
            lastPage = key;
        }
        update(key, entry -> entry.add(outcome, 1));
    }

    /** Adds hits since the last call. They include those of {@link #addStaleHit}. */
    public void addHits(String key, int count) {
        update(
                key,
                entry -> {
                    int stale = Math.min(count, entry.staleHits);
                    entry.staleHits -= stale;
                    entry.add(Outcome.HIT, count - stale);
                });
    }

    /** Adds a request that found an expired response and got it at once. */
    void addStaleHit(String key) {
        update(
                key,
                entry -> {
                    entry.staleHits++;
                    entry.add(Outcome.STALE, 1);
                });
    }

    /**
     * Records a response of the origin.
     *
     * @param isTypical whether it says something about other requests for the URL. Otherwise it
     *     does not replace an earlier response
     */
    public void responded(String key, OriginResponse response, boolean isTypical) {
        update(
                key,
                entry -> {
                    entry.response =
                            isTypical || entry.response == null ? response : entry.response;
                    entry.error = null;
                });
    }

    /** Records that the last response was not stored after all. */
    public void notStored(String key, Storability.Reason reason) {
        update(
                key,
                entry ->
                        entry.response =
                                entry.response == null ? null : entry.response.withReason(reason));
    }

    /** Records that the origin sent no response. */
    public void failed(String key, OriginError error) {
        update(key, entry -> entry.error = error);
    }

    /** Returns the key of the last page that was not a hit; empty if there was none. */
    public String lastPage() {
        return lastPage;
    }

    public KeyHistory find(String key) {
        long hash = NameHashes.key(key);
        return bucket(hash).find(hash);
    }

    private static final class Bucket {
        private final @Nullable Entry[] entries = new @Nullable Entry[BUCKET_KEYS];
        private int requests;

        synchronized void update(long hash, Consumer<Entry> change) {
            Entry entry = entry(hash);
            int before = entry.requests;
            change.accept(entry);
            requests += entry.requests - before;
            if (requests >= HALVE_AFTER) {
                requests = 0;
                for (Entry each : entries) {
                    if (each != null) {
                        each.requests /= 2;
                    }
                }
            }
        }

        synchronized KeyHistory find(long hash) {
            for (Entry entry : entries) {
                if (entry != null && entry.hash == hash) {
                    return new KeyHistory(entry.response, entry.error, entry.outcomes());
                }
            }
            return KeyHistory.NONE;
        }

        /** Returns the entry of a key. A new one replaces the least requested one. */
        private Entry entry(long hash) {
            int least = 0;
            int fewest = Integer.MAX_VALUE;
            for (int i = 0; i < entries.length; i++) {
                Entry entry = entries[i];
                if (entry != null && entry.hash == hash) {
                    return entry;
                }
                int requested = entry == null ? -1 : entry.requests;
                if (requested < fewest) {
                    fewest = requested;
                    least = i;
                }
            }
            Entry added = new Entry(hash);
            entries[least] = added;
            return added;
        }
    }

    /** What is known of one key. Guarded by its bucket. */
    private static final class Entry {
        private static final Outcome[] OUTCOMES = Outcome.values();

        private final long hash;

        /** The ordinals of the last outcomes, a ring that ends before {@link #next}. */
        private final byte[] ring = new byte[MAX_OUTCOMES];

        private int next;
        private int length;
        private int requests;
        private int staleHits;
        private @Nullable OriginResponse response;
        private @Nullable OriginError error;

        Entry(long hash) {
            this.hash = hash;
        }

        @SuppressWarnings("EnumOrdinal") // One byte for each request.
        void add(Outcome outcome, int count) {
            requests += Math.min(count, HALVE_AFTER);
            for (int i = Math.min(count, MAX_OUTCOMES); i > 0; i--) {
                ring[next] = (byte) outcome.ordinal();
                next = (next + 1) % MAX_OUTCOMES;
                length = Math.min(length + 1, MAX_OUTCOMES);
            }
        }

        List<Outcome> outcomes() {
            List<Outcome> outcomes = new ArrayList<>(length);
            for (int i = length; i > 0; i--) {
                outcomes.add(OUTCOMES[ring[(next - i + MAX_OUTCOMES) % MAX_OUTCOMES]]);
            }
            return outcomes;
        }
    }
}
