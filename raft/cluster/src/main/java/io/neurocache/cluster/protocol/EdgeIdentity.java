package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.Encoded;
import java.util.List;

/**
 * Address, public keys and place of a member's edge.
 *
 * @param address host:port of the edge, for QUIC and TCP
 * @param fingerprints SHA-256 of the public keys that the edge may present, {@value
 *     #FINGERPRINT_BYTES} bytes each; 1 to {@value #MAX_FINGERPRINTS}
 * @param isDraining whether the edge is shutting down and should get no new requests
 * @param zone the name of its zone; empty for the default zone
 * @param cacheBytes the size of its cache, which decides its share of the zone's keys
 */
public record EdgeIdentity(
        int member,
        @JsonProperty("edge") String address,
        @Encoded(Encoded.As.HEX) List<ByteString> fingerprints,
        @JsonProperty("draining") @Default boolean isDraining,
        @Default String zone,
        @JsonProperty("cache_bytes") @Default("1") long cacheBytes) {
    public static final int FINGERPRINT_BYTES = 32;

    /**
     * The maximum number of keys: the current and the next one, and some that are being replaced.
     */
    public static final int MAX_FINGERPRINTS = 4;

    private static final int MAX_ZONE_CHARS = 63;

    public EdgeIdentity {
        Limits.checkMember(member);
        Limits.checkRange("cache_bytes", cacheBytes, 1, Long.MAX_VALUE);
        Check.argument(zone.length() <= MAX_ZONE_CHARS, "zone must have at most 63 characters");
        fingerprints =
                Limits.checkList(
                        "fingerprints",
                        fingerprints,
                        1,
                        MAX_FINGERPRINTS,
                        each ->
                                Check.argument(
                                        each.length() == FINGERPRINT_BYTES,
                                        "a fingerprint must have 32 bytes"));
        Check.argument(
                !address.isEmpty() && address.length() <= Limits.MAX_ADDRESS_CHARS,
                "address must have 1 to 260 characters");
    }
}
