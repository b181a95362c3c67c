package io.neurocache.predict.eviction;

/** The available eviction policies. Each constant serves as a factory for its {@link Policy}. */
public enum PolicyKind {
    /** Evicts the least recently used object. */
    LRU,
    /** S3-FIFO, which uses a small probationary queue to evict rarely requested objects quickly. */
    S3FIFO,
    /**
     * Greedy-Dual-Size-Frequency, which is available only in {@code neurod replay} for comparison.
     */
    GDSF,
    /**
     * Evicts the object that the agent considers least valuable. A {@link Guard} falls back to
     * S3-FIFO or LRU whenever one of those policies would cost the origins significantly less.
     */
    LEARNED,
    /** The learned policy without its guard, for comparison. */
    UNGUARDED;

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
