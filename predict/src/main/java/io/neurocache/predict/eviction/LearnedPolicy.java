package io.neurocache.predict.eviction;

import java.util.SplittableRandom;

/**
 * An eviction policy that leaves its decisions to an {@link Agent}. When a new object does not fit,
 * the agent scores it along with a few cached {@link Candidates}. The new object is rejected if it
 * scores lower than those that it would displace. Otherwise, the lowest candidates are evicted. A
 * sample of these decisions become {@link Episodes}, from which the agent learns.
 *
 * <p>One rule overrides the agent, which needs time to notice that the traffic has changed: a
 * {@linkplain AccessHistories#isNewlyPopular newly popular} object is always admitted, and is
 * evicted only if all other candidates are newly popular too.
 *
 * <p>Scoring a sample of the objects by their request gaps and decayed counts follows Song, Berger,
 * Li and Lloyd, "Learning relaxed Belady for content distribution network caching", NSDI 2020.
 */
final class LearnedPolicy implements Policy {
    /** The fraction of decisions that the agent learns from, which limits the cost of training. */
    private static final float EPISODE_SHARE = .25f;

    final ObjectTable objects;
    private final Candidates candidates;
    private final Episodes episodes;
    private final SplittableRandom random;
    private long capacity;

    LearnedPolicy(PolicyConfig config) {
        capacity = config.capacity();
        random = new SplittableRandom(config.seed());
        objects = new ObjectTable(capacity, random);
        candidates = new Candidates(objects, config.agent());
        episodes = new Episodes(config.agent());
    }

    @Override
    public boolean admit(long hash, long bytes, float priceFactor) {
        int node = miss(hash, bytes, priceFactor);
        // The cache may be far over its limit after the capacity has shrunk, but the new object
        // has to justify only its own size.
        long needed = Math.min(bytes, objects.cachedBytes() + bytes - capacity);
        // A new response for a cached object takes the place of the old one.
        if (needed <= 0 || objects.cached() == 0 || objects.isCached(node)) {
            return true;
        }
        boolean isAdmitted =
                candidates.areOutrankedBy(node, needed) || objects.isNewlyPopular(node);
        if (random.nextFloat() < EPISODE_SHARE
                && episodes.hasRoom(objects.now(), objects.evictionAge.requests())) {
            candidates.addTo(episodes);
        }
        return isAdmitted;
    }

    @Override
    public void added(int id, long hash, long bytes) {
        int node = objects.find(hash);
        if (node == NONE) {
            node = objects.enter(hash, bytes);
            objects.request(node);
        } else if (objects.isCached(node)) {
            // A newer response is replacing the cached object. The cache adds the new response
            // before it removes the old one.
            node = uncache(node);
        }
        objects.cache(node, id, bytes);
    }

    @Override
    public void hit(int id) {
        int node = objects.nodeOf(id);
        if (node != NONE) {
            request(node);
        }
    }

    @Override
    public void removed(int id) {
        int node = objects.nodeOf(id);
        if (node != NONE) {
            uncache(node);
        }
    }

    @Override
    public int victim() {
        return objects.cached() == 0 ? NONE : objects.idOf(candidates.lowest());
    }

    @Override
    public void setCapacity(long bytes) {
        capacity = bytes;
        objects.evictionAge.capacity(bytes, objects.now());
    }

    /**
     * Records a miss without deciding on admission, and returns the object's node. The object may
     * be cached, if its response has expired.
     */
    int miss(long hash, long bytes, float priceFactor) {
        int node = objects.find(hash);
        if (node == NONE) {
            node = objects.enter(hash, bytes);
        } else if (!objects.isCached(node)) {
            objects.refresh(node, bytes);
        }
        objects.histories.setPriceFactor(node, priceFactor);
        request(node);
        return node;
    }

    private void request(int node) {
        objects.request(node);
        episodes.request(objects.hash(node), objects.now(), objects.evictionAge.requests());
    }

    private int uncache(int node) {
        candidates.remove(node);
        return objects.uncache(node);
    }
}
