package io.neurocache.predict.eviction;

import io.neurocache.predict.agent.Agent;
import io.neurocache.predict.agent.Batch;
import io.neurocache.predict.agent.Observation;
import java.util.Arrays;

/**
 * The few cached objects among which the agent chooses a victim, ordered from the lowest score to
 * the highest. As in Redis's eviction pool, the lowest candidates of one search take part in the
 * next, which makes a small sample nearly as good as scoring the whole cache.
 */
final class Candidates {
    /** The number of candidates, which leaves one place in an episode for the new object. */
    private static final int MAX_SIZE = Batch.CANDIDATES - 1;

    private static final int KEPT = 7;
    private static final int DRAWN = 8;

    /** The number of objects that are drawn for each further victim of the same miss. */
    private static final int REDRAWN = 4;

    /** The number of candidates that stand for everything that a large object would displace. */
    private static final int MAX_COMPARED = 7;

    /**
     * The score of a newly popular object that has just been requested, which is far above the
     * agent's scores. It falls with the object's age, so that such objects leave last and in LRU
     * order.
     */
    private static final float POPULAR_SCORE = 1_000;

    private final ObjectTable objects;
    private final Agent agent;
    private final Candidate[] ranked = new Candidate[MAX_SIZE];
    private final Candidate newcomer = new Candidate();
    private int size;
    private long searchTime = -1;
    private boolean hasShrunk;

    /** A reusable record of an object and its score. */
    private static final class Candidate {
        final float[] observation = new float[Observation.LENGTH];
        int node;
        float score;
    }

    Candidates(ObjectTable objects, Agent agent) {
        this.objects = objects;
        this.agent = agent;
        Arrays.setAll(ranked, _ -> new Candidate());
    }

    /**
     * Returns whether an object is worth more per byte than those that it would displace are on
     * average. The cache must not be empty.
     *
     * @param neededBytes the space that would have to be freed, which must be positive
     */
    boolean areOutrankedBy(int node, long neededBytes) {
        search();
        score(newcomer, node);
        double lost = 0;
        long freed = 0;
        for (int i = 0; i < Math.min(size, MAX_COMPARED) && freed < neededBytes; i++) {
            long bytes = Math.min(neededBytes - freed, objects.bytes(ranked[i].node));
            lost += (double) FastLog.exp2(ranked[i].score - newcomer.score) * bytes;
            freed += bytes;
        }
        return lost < freed;
    }

    /** Starts an episode for the last call to {@link #areOutrankedBy}. */
    void addTo(Episodes episodes) {
        episodes.add(objects.hash(newcomer.node), newcomer.observation, objects.now());
        for (int i = 0; i < MAX_SIZE; i++) {
            // Any unused places repeat the least likely victim.
            Candidate candidate = ranked[Math.min(i, size - 1)];
            episodes.add(objects.hash(candidate.node), candidate.observation, objects.now());
        }
    }

    /** Returns the node with the lowest score. The cache must not be empty. */
    int lowest() {
        if (searchTime != objects.now()) {
            search();
        } else if (hasShrunk) {
            draw(REDRAWN);
        }
        return ranked[0].node;
    }

    /** Forgets an object that is leaving the cache, because its node may be reused. */
    void remove(int node) {
        int index = indexOf(node);
        if (index >= 0) {
            Candidate removed = ranked[index];
            System.arraycopy(ranked, index + 1, ranked, index, --size - index);
            ranked[size] = removed;
            hasShrunk = true;
        }
    }

    private void search() {
        searchTime = objects.now();
        int kept = Math.min(size, KEPT);
        size = 0;
        while (size < kept) {
            insert(ranked[size].node);
        }
        draw(DRAWN);
    }

    /**
     * Adds up to {@code count} candidates. Half of them are the oldest objects of their classes,
     * which tend to be good victims. The others are random, so that any object can be evicted.
     */
    private void draw(int count) {
        hasShrunk = false;
        size = Math.min(size, MAX_SIZE - count);
        for (int i = 0; i < count; i++) {
            int node = i % 2 == 0 ? objects.oldestOfRandomClass() : objects.randomCached();
            while (node != ObjectTable.NONE && indexOf(node) >= 0) {
                node = objects.newer(node);
            }
            if (node != ObjectTable.NONE) {
                insert(node);
            }
        }
    }

    private void insert(int node) {
        Candidate candidate = ranked[size];
        score(candidate, node);
        int index = size++;
        for (; index > 0 && ranked[index - 1].score > candidate.score; index--) {
            ranked[index] = ranked[index - 1];
        }
        ranked[index] = candidate;
    }

    private void score(Candidate candidate, int node) {
        candidate.node = node;
        objects.observe(node, candidate.observation);
        candidate.score =
                objects.isNewlyPopular(node)
                        ? POPULAR_SCORE - candidate.observation[Observation.AGE]
                        : agent.weights().score(candidate.observation);
    }

    private int indexOf(int node) {
        for (int i = 0; i < size; i++) {
            if (ranked[i].node == node) {
                return i;
            }
        }
        return -1;
    }
}
