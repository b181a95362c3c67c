package io.neurocache.edge.http.rules;

/**
 * Defines the layout of a route identity, the positive number that records which route fetched a
 * stored response. The low bits hold a hash of the route's settings, which is the same on every
 * edge. The high bits hold the site's generation, which can differ between edges and therefore must
 * not affect anything that is sent to a peer.
 */
public final class RouteIdentity {
    /** The size of the settings hash, in bits. */
    public static final int HASH_BITS = 48;

    private RouteIdentity() {}

    /** Returns the identity for a settings hash and a generation, of which 15 bits are used. */
    public static long of(long settingsHash, int generation) {
        return (((long) generation << HASH_BITS) | settingsHash) & Long.MAX_VALUE;
    }

    static long settingsHash(long identity) {
        return identity & ((1L << HASH_BITS) - 1);
    }
}
