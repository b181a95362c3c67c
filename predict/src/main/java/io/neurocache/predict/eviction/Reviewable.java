package io.neurocache.predict.eviction;

/** A policy whose objects near eviction an {@link EvictionAdvisor} can judge. */
public interface Reviewable {
    /**
     * Objects to judge.
     *
     * @param hashes of their keys
     * @param evictionAge in requests
     * @param requests how many the policy has seen
     */
    @SuppressWarnings("ArrayRecordComponent") // Neither modified nor compared.
    record Review(long[] hashes, float evictionAge, long requests) {}

    /** Returns whether objects wait to be judged. */
    boolean needsReview();

    /** Takes at most some of the waiting objects, the latest first. */
    Review review(int max);

    /** Moves an object's value toward an agent's estimate. Ignores unknown objects. */
    void correct(long hash, float hitsPerEvictionAge);
}
