package io.neurocache.cluster.protocol;

/**
 * The cluster's record of a member's edge (its HTTP cache).
 *
 * @param isDrained whether an operator has taken the node out of service
 */
public record KnownEdge(EdgeIdentity identity, boolean isDrained) {
    public int member() {
        return identity.member();
    }

    /** Returns whether the node accepts new requests. */
    public boolean isAvailable() {
        return !isDrained && !identity.isDraining();
    }
}
