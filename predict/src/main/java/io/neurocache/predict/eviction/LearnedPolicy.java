package io.neurocache.predict.eviction;

import java.util.Optional;
import java.util.SplittableRandom;

/**
 * An eviction policy that keeps the objects with the highest estimated value. It also rejects any
 * new object that is less valuable than the objects it would displace.
 *
 * <p>No fixed policy works well for every workload. LRU is vulnerable to scans, frequency-based
 * policies adapt slowly to change, and neither accounts for object size. Switching to whichever
 * policy did best recently does not solve this, because it takes time to notice a change. This
 * policy therefore values each object individually. A small {@link SurvivalModel}, trained online,
 * uses an object's size and request history to predict whether it will be requested again within a
 * short and a long time horizon. The object's value is the fetch cost that its hits are expected to
 * save, per byte and per unit of time in the cache.
 *
 * <p>The {@link ObjectTable} retains an object's history after the object leaves the cache. This
 * lets the {@link ValueModelTrainer} learn from rejected and evicted objects too. Otherwise the
 * model would never notice its mistakes. {@link VictimSearch} examines only a few candidates for
 * each eviction.
 *
 * <p>The design draws on the following work:
 *
 * <ul>
 *   <li>Beckmann, Chen and Cidon, "LHD: improving cache hit rate by maximizing hit density", NSDI
 *       2018, which ranks objects by expected hits per byte and time, estimated from their age.
 *   <li>Song, Berger, Li and Lloyd, "Learning relaxed Belady for content distribution network
 *       caching", NSDI 2020, which trains a model online on request gaps and decayed counts.
 *   <li>Aggarwal, Wolf and Yu, 1999, which keeps one LRU list per size class.
 * </ul>
 *
 * <p>The policy uses 39 bytes off-heap per tracked object, plus 3 MB for training samples and 34 KB
 * for the model. A hit costs two list updates and a small amount of training. A miss in a full
 * cache costs about 30 model evaluations.
 */
public final class LearnedPolicy implements Policy {
    final ObjectTable objects;
    final ValueModelTrainer trainer;
    private final VictimSearch search;
    private long capacity;

    LearnedPolicy(PolicyConfig config) {
        capacity = config.capacity();
        SplittableRandom random = new SplittableRandom(config.seed());
        objects = new ObjectTable(random);
        trainer = new ValueModelTrainer(config, objects, random);
        search = new VictimSearch(objects, trainer);
    }

    @Override
    public boolean admit(long hash, long bytes, float priceFactor) {
        int node = requestOutside(hash, bytes);
        trainer.missed(node, priceFactor);
        float value = trainer.value(node);
        // Plan to free no more than this object's size. The cache may be far over its limit after
        // the capacity has shrunk, and planning to evict the entire excess would be slow.
        long missing = Math.min(bytes, objects.cachedBytes() + bytes - capacity);
        return search.plan(missing, value, bytes);
    }

    @Override
    public void added(int id, long hash, long bytes) {
        int node = objects.find(hash);
        if (node == NONE) {
            node = requestOutside(hash, bytes);
        } else if (objects.isCached(node)) {
            // A newer response is replacing the cached object. The cache adds the new response
            // before it removes the old one.
            node = uncache(node);
        }
        objects.refresh(node, bytes);
        objects.cache(node, id, trainer.classOf(node));
    }

    @Override
    public void hit(int id) {
        int node = objects.nodeOf(id);
        if (node != NONE) {
            trainer.request(node);
            objects.move(node, trainer.classOf(node));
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
        int node = search.next();
        if (node == NONE && objects.cached() > 0) {
            search.plan(1, Float.POSITIVE_INFINITY, 1);
            node = search.next();
        }
        return node == NONE ? NONE : objects.idOf(node);
    }

    /**
     * Trains the model on a miss, as {@link #admit} does, but without making an admission decision.
     */
    void observe(long hash, long bytes, float priceFactor) {
        trainer.missed(requestOutside(hash, bytes), priceFactor);
    }

    @Override
    public void setCapacity(long bytes) {
        capacity = bytes;
        trainer.shadow().capacity(bytes, trainer.now());
    }

    @Override
    public Optional<LearnedPolicy> learned() {
        return Optional.of(this);
    }

    /**
     * Returns a 36 KB snapshot of the trained model, or an empty optional if the weights are out of
     * range.
     */
    public Optional<ValueTables> tables() {
        return trainer.model.tables(trainer.requestsBefore + trainer.now());
    }

    /**
     * Replaces the model with a saved snapshot, from which training continues. Object histories are
     * not affected.
     */
    public void restore(ValueTables tables) {
        trainer.model.restore(tables);
        trainer.requestsBefore = tables.requests();
    }

    private int uncache(int node) {
        search.removed(node);
        return objects.uncache(node);
    }

    /**
     * Records a miss and returns the object's node. The object is usually a ghost, meaning that it
     * is tracked but not cached, although it can also be a cached object whose response has
     * expired.
     */
    private int requestOutside(long hash, long bytes) {
        int node = objects.find(hash);
        if (node == NONE) {
            node = objects.enter(hash, bytes);
            trainer.begin(node);
        } else if (!objects.isCached(node)) {
            objects.refresh(node, bytes);
        }
        trainer.request(node);
        if (objects.isCached(node)) {
            objects.move(node, trainer.classOf(node));
        }
        return node;
    }
}
