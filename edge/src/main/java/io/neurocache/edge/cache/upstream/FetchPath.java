package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import java.util.List;

/**
 * The sequence of peers that a fetch tries before it contacts the origin. In each zone (a group of
 * nearby nodes), one node <i>owns</i> a key and fetches it for the other nodes. The <i>shield</i>
 * zone contacts the origin on behalf of all other zones.
 *
 * <pre>
 * client -> any node -> the key's owner in that zone -> its owner in the shield zone -> origin
 * </pre>
 *
 * <p>Nodes may temporarily disagree about membership, weights or shields, so two nodes could each
 * consider the other to be the owner. To prevent loops, every request specifies its hop, and the
 * receiver may continue only with a later hop. To prevent deadlocks, a request may join a running
 * fetch only if that fetch has already {@linkplain #hasReached reached} a later hop.
 *
 * <p>This class is thread-safe.
 */
public final class FetchPath {
    private final List<Step> steps;

    /** The earliest hop at which the fetch may still wait. */
    private volatile Hop position;

    /** The stages of a fetch, ordered by decreasing distance from the origin. */
    public enum Hop {
        /** The node that owns the key in this zone. */
        OWNER,
        /** The node that owns the key in the shield zone. */
        SHIELD,
        /**
         * A node that may hold the object, usually because it previously owned the key. It only
         * checks its cache, and never fetches or waits.
         */
        PREVIOUS_OWNER,
        ORIGIN
    }

    /** A peer to try, together with its role on the path. */
    record Step(Peer peer, Hop hop) {}

    FetchPath(List<Step> steps) {
        this.steps = List.copyOf(steps);
        this.position = steps.stream().map(Step::hop).min(Hop::compareTo).orElse(Hop.ORIGIN);
    }

    /**
     * Returns whether the fetch has advanced to the given hop or beyond, so that it will never wait
     * for an earlier hop.
     */
    public boolean hasReached(Hop hop) {
        return position.compareTo(hop) >= 0;
    }

    /** Returns whether the fetch goes straight to the origin. */
    public boolean isDirect() {
        return steps.isEmpty();
    }

    List<Step> steps() {
        return steps;
    }

    /**
     * Records the hop that the fetch is now trying. A previous owner is tried before the shield, so
     * it does not advance the position past {@code SHIELD}.
     */
    void asking(Hop hop) {
        position = hop == Hop.PREVIOUS_OWNER && !hasReached(hop) ? Hop.SHIELD : hop;
    }
}
