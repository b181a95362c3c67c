package io.neurocache.cluster.protocol;

/**
 * A member's edge, as known to the cluster.
 *
 * @param isDrained whether an operator has drained it
 */
public record KnownEdge(EdgeIdentity identity, boolean isDrained) {
    public int member() {
        return identity.member();
    }

    /** Returns whether the edge accepts new requests. */
    public boolean isAvailable() {
        return !isDrained && !identity.isDraining();
    }
}
