package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.Encoded;
import java.util.List;

/**
 * The information that a member announces about its edge (its HTTP cache), so that other nodes can
 * reach and authenticate it.
 *
 * @param address the edge's host:port address, used for both QUIC and TCP
 * @param fingerprints the SHA-256 hashes of the 1 to {@value #MAX_FINGERPRINTS} public keys that
 *     the node may present, each {@value #FINGERPRINT_BYTES} bytes long
 * @param isDraining whether the node is shutting down and should not receive new requests
 * @param zone the name of the node's zone (a group of nearby nodes), or an empty string for the
 *     default zone
 * @param cacheBytes the size of the node's cache, which determines the node's share of the keys
 *     within the zone
 * @param isEmpty whether the node started with an empty cache and has not stored anything since
 */
public record EdgeIdentity(
        int member,
        @JsonProperty("edge") String address,
        @Encoded(Encoded.As.HEX) List<ByteString> fingerprints,
        @JsonProperty("draining") @Default boolean isDraining,
        @Default String zone,
        @JsonProperty("cache_bytes") @Default("1") long cacheBytes,
        @JsonProperty("empty") @Default boolean isEmpty) {
    public static final int FINGERPRINT_BYTES = 32;

    /**
     * The maximum number of fingerprints. The limit leaves room for the current key, the next key,
     * and keys that are being replaced.
     */
    public static final int MAX_FINGERPRINTS = 4;

    private static final int MAX_ZONE_CHARS = 63;

    public EdgeIdentity {
        Limits.checkMember(member);
        Limits.checkRange("cache_bytes", cacheBytes, 1, Long.MAX_VALUE);
        Check.argument(
                zone.length() <= MAX_ZONE_CHARS,
                "the zone name must be at most 63 characters long");
        fingerprints =
                Limits.checkList(
                        "fingerprints",
                        fingerprints,
                        1,
                        MAX_FINGERPRINTS,
                        each ->
                                Check.argument(
                                        each.length() == FINGERPRINT_BYTES,
                                        "a fingerprint must be 32 bytes long"));
        Check.argument(
                !address.isEmpty() && address.length() <= Limits.MAX_ADDRESS_CHARS,
                "the address must be between 1 and 260 characters long");
    }
}
