package io.neurocache.predict.eviction;

/** The eviction policies, with their names on the command line. */
public enum PolicyKind {
    /** Least recently used. */
    LRU("lru"),
    /** S3-FIFO. */
    S3FIFO("s3fifo"),
    /** Greedy dual, size and frequency. */
    GDSF("gdsf"),
    /**
     * Evicts the object with the lowest learned value. A {@link Guard} lets S3-FIFO or LRU choose
     * instead while that gives far more hits.
     */
    LEARNED("learned"),
    /** The learned policy without its guard, for comparison. */
    UNGUARDED("unguarded");

    private final String label;

    PolicyKind(String label) {
        this.label = label;
    }

    /** Returns the name used on the command line. */
    public String label() {
        return label;
    }

    /** Creates a policy for an empty cache. */
    public Policy create(PolicyConfig config) {
        return switch (this) {
            case LRU -> new LruPolicy();
            case S3FIFO -> new S3FifoPolicy(config.capacity());
            case GDSF -> new GdsfPolicy();
            case LEARNED -> new GuardedPolicy(config);
            case UNGUARDED -> new LearnedPolicy(config);
        };
    }
}
