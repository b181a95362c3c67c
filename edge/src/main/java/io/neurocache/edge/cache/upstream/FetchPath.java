package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import java.util.List;

/**
 * The peers that a fetch asks in turn, before the origin.
 *
 * <pre>
 * visitor -> any edge -> the key's owner in that zone -> its owner in the shield zone -> origin
 * </pre>
 *
 * <p>Edges may disagree about members, weights and shields, so that two take each other for the
 * owner. Therefore a request names the hop that it makes, and its receiver continues with a later
 * one: there is no loop. And a request only joins a fill that has {@linkplain #hasReached reached}
 * such a hop: each wait leads closer to the origin, so there is no deadlock.
 *
 * <p>Safe from any thread.
 */
public final class FetchPath {
    private final List<Step> steps;

    /** The earliest hop at which the fetch may still wait. */
    private volatile Hop position;

    /** Whom a fetch asks, ordered by the distance to the origin. */
    public enum Hop {
        /** The owner in this zone. */
        OWNER,
        /** The owner in the shield zone. */
        SHIELD,
        /** The cache of an earlier owner in this zone, which neither fetches nor waits. */
        PREVIOUS_OWNER,
        ORIGIN
    }

    record Step(Peer peer, Hop hop) {}

    FetchPath(List<Step> steps) {
        this.steps = List.copyOf(steps);
        this.position = steps.stream().map(Step::hop).min(Hop::compareTo).orElse(Hop.ORIGIN);
    }

    /** Returns whether the fetch will not wait for a hop before this one. */
    public boolean hasReached(Hop hop) {
        return position.compareTo(hop) >= 0;
    }

    /** Returns whether only the origin is asked. */
    public boolean isDirect() {
        return steps.isEmpty();
    }

    List<Step> steps() {
        return steps;
    }

    /** Records whom the fetch asks now. A previous owner is asked before the shield. */
    void asking(Hop hop) {
        position = hop == Hop.PREVIOUS_OWNER && !hasReached(hop) ? Hop.SHIELD : hop;
    }
}
