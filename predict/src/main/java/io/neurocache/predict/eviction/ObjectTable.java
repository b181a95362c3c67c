package io.neurocache.predict.eviction;

import io.neurocache.base.HashIndex;
import java.util.SplittableRandom;

/**
 * Tracks every object that the learned policy knows about. This includes cached objects as well as
 * ghosts, which are objects that are not cached but whose access history is retained.
 *
 * <p>Each object is identified by an integer called its node. Ghosts use the nodes below {@value
 * #MAX_GHOSTS}, and a cached object's node is its ID plus {@value #MAX_GHOSTS}. An object's node
 * therefore changes when it enters or leaves the cache, and its {@linkplain AccessHistories
 * history} is copied to the new node.
 *
 * <p>Cached objects are grouped into classes by size and access pattern, with one LRU list per
 * class. Ghosts share one additional list. The oldest ghost is dropped once the number of ghosts
 * reaches both 65,536 and twice the number of cached objects. Each node uses 39 bytes off-heap, and
 * all ghosts together use at most 10 MB.
 */
final class ObjectTable {
    static final int NONE = -1;

    static final int MAX_GHOSTS = 1 << 18;

    private static final int MIN_GHOSTS = 65_536;

    /** The number of size groups, each of which covers one power of two. */
    private static final int SIZES = 32;

    static final int CLASSES = SIZES * AccessHistories.PATTERNS;

    /** The index of the ghost list, which comes after the per-class lists. */
    private static final int GHOSTS = CLASSES;

    /**
     * The number of ages that are capped at once, and the number of requests between such steps.
     */
    private static final int AGES_PER_STEP = 1 << 10;

    /**
     * The number of random IDs to try before falling back to the oldest object in a random class.
     */
    private static final int ATTEMPTS = 24;

    private final SplittableRandom random;
    private final Lists lists = new Lists(CLASSES + 1);
    private final HashIndex index = new HashIndex();
    final AccessHistories histories = new AccessHistories();
    final EvictionAge evictionAge;

    /** The total size of the cached objects in each size group. */
    private final long[] bytesBySize = new long[SIZES];

    /** The logical clock, which is the number of requests so far. */
    private long now;

    /** One more than the highest object ID that has been used. */
    private int ids;

    private int cached;
    private long cachedBytes;
    private int nextLimited;

    ObjectTable(long capacity, SplittableRandom random) {
        this.random = random;
        evictionAge = new EvictionAge(capacity);
    }

    long now() {
        return now;
    }

    /** Returns how many requests ago an object was last requested, up to about one billion. */
    int age(int node) {
        return histories.age(node, (int) now);
    }

    /** Advances the clock and records a request for an object. */
    void request(int node) {
        if (++now % AGES_PER_STEP == 0) {
            limitAges();
        }
        evictionAge.request(hash(node), bytes(node), now);
        histories.request(node, (int) now, evictionAge.requests());
        if (isCached(node)) {
            lists.move(classOf(node, sizeGroup(node)), node);
        }
    }

    /** Writes an object's current {@link Observation} to the array. The cache must not be empty. */
    void observe(int node, float[] observation) {
        float meanBytes = (float) cachedBytes / cached;
        histories.observe(
                node,
                (int) now,
                evictionAge.requests(),
                (float) bytes(node),
                meanBytes,
                observation);
    }

    /**
     * Returns whether an object is {@linkplain AccessHistories#isNewlyPopular newly popular} at the
     * moment.
     */
    boolean isNewlyPopular(int node) {
        return histories.isNewlyPopular(node, (int) now, evictionAge.requests());
    }

    private int classOf(int node, int sizeGroup) {
        return sizeGroup * AccessHistories.PATTERNS
                + histories.pattern(node, evictionAge.requests());
    }

    private int sizeGroup(int cachedNode) {
        return lists.listOf(cachedNode) / AccessHistories.PATTERNS;
    }

    /**
     * Returns the node of the object with the given hash, or {@link #NONE} if the object is not
     * tracked.
     */
    int find(long hash) {
        return index.find(hash);
    }

    /** Returns the node for an object ID, or {@link #NONE} if no cached object has that ID. */
    int nodeOf(int id) {
        return id >= 0 && id < ids && isCached(MAX_GHOSTS + id) ? MAX_GHOSTS + id : NONE;
    }

    int idOf(int node) {
        return node - MAX_GHOSTS;
    }

    boolean isCached(int node) {
        return node >= MAX_GHOSTS && lists.contains(node);
    }

    long bytes(int node) {
        return lists.bytesOf(node);
    }

    long hash(int node) {
        return index.hash(node);
    }

    int cached() {
        return cached;
    }

    long cachedBytes() {
        return cachedBytes;
    }

    /** Adds an unknown object as the newest ghost and returns its node. */
    int enter(long hash, long bytes) {
        int node = takeGhost();
        index.put(hash, node);
        lists.add(GHOSTS, node, bytes);
        histories.begin(node, (int) now);
        return node;
    }

    /** Moves a ghost to the newest end of the ghost list and updates its size. */
    void refresh(int ghost, long bytes) {
        lists.remove(ghost);
        lists.add(GHOSTS, ghost, bytes);
    }

    /** Converts a ghost into a cached object with the given ID and size. */
    void cache(int ghost, int id, long bytes) {
        int node = MAX_GHOSTS + id;
        ids = Math.max(ids, id + 1);
        int sizeGroup = Math.clamp(Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes), 0, SIZES - 1);
        lists.add(classOf(ghost, sizeGroup), node, bytes);
        bytesBySize[sizeGroup] += lists.bytesOf(node);
        histories.copy(ghost, node);
        index.move(ghost, node);
        lists.remove(ghost);
        index.free(ghost);
        cached++;
        cachedBytes += lists.bytesOf(node);
    }

    /** Converts a cached object into a ghost and returns its new node. */
    int uncache(int node) {
        bytesBySize[sizeGroup(node)] -= lists.bytesOf(node);
        int ghost = takeGhost();
        lists.add(GHOSTS, ghost, lists.bytesOf(node));
        histories.copy(node, ghost);
        index.move(node, ghost);
        lists.remove(node);
        cached--;
        cachedBytes -= lists.bytesOf(node);
        return ghost;
    }

    /**
     * Allocates a node for a new ghost, first dropping the oldest ghosts if the limit has been
     * reached.
     */
    private int takeGhost() {
        int limit = (int) Math.min(MAX_GHOSTS, Math.max(MIN_GHOSTS, 2L * cached));
        while (lists.count(GHOSTS) >= limit) {
            int oldest = lists.oldest(GHOSTS);
            lists.remove(oldest);
            index.remove(oldest);
            index.free(oldest);
        }
        return index.allocate();
    }

    /**
     * Applies {@link AccessHistories#limitAge} to the next batch of nodes. Repeated calls cycle
     * through the whole table.
     */
    private void limitAges() {
        for (int i = 0; i < AGES_PER_STEP; i++) {
            if (nextLimited >= index.allocated() && nextLimited < MAX_GHOSTS) {
                nextLimited = MAX_GHOSTS;
            }
            if (nextLimited >= MAX_GHOSTS + ids) {
                nextLimited = 0;
            }
            if (lists.contains(nextLimited)) {
                histories.limitAge(nextLimited, (int) now);
            }
            nextLimited++;
        }
    }

    /** Returns the oldest object in a class, or {@link #NONE} if the class is empty. */
    int oldest(int objectClass) {
        return lists.oldest(objectClass);
    }

    /**
     * Returns the oldest object in a class that is chosen in proportion to its bytes. A uniform
     * sample would rarely contain the few large objects that take up most of the space. The cache
     * must not be empty.
     */
    int oldestOfRandomClass() {
        long offset = Math.unsignedMultiplyHigh(random.nextLong(), cachedBytes);
        int sizeGroup = 0;
        while (offset >= bytesBySize[sizeGroup]) {
            offset -= bytesBySize[sizeGroup++];
        }
        int objectClass = sizeGroup * AccessHistories.PATTERNS;
        while (offset >= lists.bytes(objectClass)) {
            offset -= lists.bytes(objectClass++);
        }
        return lists.oldest(objectClass);
    }

    /**
     * Returns the next newer object in the same class, or {@link #NONE} if the given object is the
     * newest.
     */
    int newer(int node) {
        return lists.newer(node);
    }

    /** Returns a random cached object. The cache must not be empty. */
    int randomCached() {
        for (int i = 0; i < ATTEMPTS; i++) {
            int node = MAX_GHOSTS + randomBelow(ids);
            if (lists.contains(node)) {
                return node;
            }
        }
        return oldestOfRandomClass();
    }

    /**
     * Returns a nearly uniform random number in [0, bound), using a multiplication to avoid the
     * cost of a division.
     */
    private int randomBelow(int bound) {
        return (int) (((random.nextInt() & 0xFFFF_FFFFL) * bound) >>> 32);
    }
}
