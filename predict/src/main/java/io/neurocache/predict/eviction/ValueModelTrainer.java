package io.neurocache.predict.eviction;

import io.neurocache.base.FetchCost;
import java.util.SplittableRandom;

/**
 * Trains a {@link SurvivalModel} on the request stream and uses it to compute the value of each
 * object.
 *
 * <p>Time is measured in requests, and ages are expressed relative to the {@linkplain EvictionAge
 * eviction age}. Each request creates up to three training samples: one for the requested object,
 * one for a random cached object, and one for a random ghost (an object that is tracked but not
 * cached). After an initial training phase, only a fraction of requests create samples. The rate is
 * also reduced if the eviction age is so long that too many samples would be waiting for their
 * outcome.
 */
final class ValueModelTrainer {
    private static final int MAX_SAMPLES = 1 << 16;

    private static final int SAMPLES_PER_REQUEST = 3;

    /**
     * The length of the initial phase, in which every request is sampled. Afterward, sampling a
     * fraction of the requests is enough to track changes in the workload.
     */
    private static final int TRAINING_REQUESTS = 100_000;

    private static final float LATER_RATE = 0.25f;

    /**
     * The maximum age of a sampled ghost, in eviction ages. The model never has to value objects
     * that are older than this.
     */
    private static final int MAX_GHOST_AGE = 16;

    /**
     * The batch size for capping object ages. It is also the number of requests between batches,
     * which works out to one object per request.
     */
    private static final int AGES_PER_STEP = 1 << 10;

    /**
     * The number of long horizons that must pass before the model's second head is used. Until
     * then, that head has seen too few training examples.
     */
    private static final int SECOND_HEAD_INTERVALS = 10;

    private final ObjectTable objects;
    private final SplittableRandom random;
    private final AccessHistories histories;
    final SurvivalModel model = new SurvivalModel();
    private final OpenSamples samples = new OpenSamples(model, MAX_SAMPLES);
    private final EvictionAge evictionAge;

    /** The logical clock, which is the number of requests seen so far. */
    private long now;

    /**
     * The number of requests that the model had already been trained on when it was restored from a
     * snapshot.
     */
    long requestsBefore;

    private float evictionAgeLog;

    /** The reciprocal of the eviction age. */
    private float perEvictionAge;

    ValueModelTrainer(PolicyConfig config, ObjectTable objects, SplittableRandom random) {
        this.objects = objects;
        histories = objects.histories;
        this.random = random;
        evictionAge = new EvictionAge(config.capacity());
    }

    /**
     * Returns the simulated LRU cache that estimates the eviction age. It also reports whether LRU
     * would have served the latest request.
     */
    EvictionAge shadow() {
        return evictionAge;
    }

    long now() {
        return now;
    }

    /** Returns the eviction age in requests. */
    float evictionAge() {
        return evictionAge.requests();
    }

    /**
     * Returns how many requests the cache has received since this object was last requested, capped
     * at about one billion.
     */
    int age(int node) {
        return histories.age(node, (int) now);
    }

    /** Initializes the history of an object that is being seen for the first time. */
    void begin(int node) {
        histories.begin(node, (int) now + 1);
    }

    /**
     * Records the {@linkplain FetchCost#priceFactor price factor} of the fetch that followed a
     * miss.
     */
    void missed(int node, float priceFactor) {
        histories.setPriceFactor(node, priceFactor);
    }

    /** Records a request for an object, and trains the model. */
    void request(int node) {
        long hash = objects.hash(node);
        now++;
        if (now % AGES_PER_STEP == 0) {
            objects.limitAges(AGES_PER_STEP, (int) now);
        }
        evictionAge.request(hash, objects.bytes(node), now);
        evictionAgeLog = FastLog.log2(evictionAge());
        perEvictionAge = 1 / evictionAge();
        samples.requested(hash, (int) now);
        samples.expire((int) now);
        histories.request(node, (int) now, perEvictionAge);
        float rate = now < TRAINING_REQUESTS ? 1 : LATER_RATE;
        float maxRate =
                MAX_SAMPLES / (SAMPLES_PER_REQUEST * SurvivalModel.horizon(1) * evictionAge());
        if (random.nextFloat() < Math.min(rate, maxRate)) {
            sample(node);
            sample(objects.randomCached());
            int ghost = objects.randomGhost();
            if (ghost != ObjectTable.NONE && age(ghost) < MAX_GHOST_AGE * evictionAge()) {
                sample(ghost);
            }
        }
    }

    /**
     * Returns log2 of an object's current value. The value is the expected number of hits per
     * eviction age, multiplied by the {@link FetchCost} that each hit saves and divided by the
     * object's size.
     */
    float value(int node) {
        return model.value(features(node), prior(node), usesBothHeads()) + costPerByteLog(node);
    }

    private boolean usesBothHeads() {
        return SurvivalModel.horizon(1) * evictionAge() * SECOND_HEAD_INTERVALS
                <= (float) (requestsBefore + now);
    }

    /** Returns log2 of the cost of fetching an object, divided by the space that it occupies. */
    private float costPerByteLog(int node) {
        double bytes = (double) Math.max(1, objects.bytes(node));
        return FastLog.log2((float) (FetchCost.DEFAULT.of(1, bytes) / bytes))
                + histories.priceFactorLog(node);
    }

    /**
     * Assigns an object to a class based on its size, its request count and the gap between its
     * last two requests. Within a class, an object's value depends almost entirely on its age.
     */
    int classOf(int node) {
        int count = histories.count(node);
        int kind = 0;
        if (count > 1) {
            int gap = Features.gap(histories.gap(node), evictionAgeLog);
            int gapClass = gap <= 4 ? 0 : gap <= 7 ? 1 : gap <= 9 ? 2 : 3;
            kind = (count == 2 ? 1 : count <= 6 ? 5 : 9) + gapClass;
        }
        return Features.sizeClass(objects.bytes(node)) * Features.KINDS + kind;
    }

    private void sample(int node) {
        if (node != ObjectTable.NONE) {
            samples.add(objects.hash(node), features(node), prior(node), (int) now, evictionAge());
        }
    }

    private long features(int node) {
        return histories.features(node, (int) now, perEvictionAge, evictionAgeLog)
                | (long) Features.sizeClass(objects.bytes(node)) << Features.SIZE
                | (objects.isCached(node) ? 1L << Features.CACHED : 0);
    }

    private float prior(int node) {
        int age = age(node);
        float rate = histories.longRate(node, age, perEvictionAge);
        return SurvivalModel.prior(rate, age, perEvictionAge);
    }
}
