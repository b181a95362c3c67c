package io.neurocache.edge.http;

import io.neurocache.edge.http.StructuredDictionary.ByteSequenceItem;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The SHA-256 of a whole representation, as in the Repr-Digest field (RFC 9530 §3). The same for a
 * 200 and all 206 responses of an object.
 *
 * @param base64 the hash in padded Base64, 44 characters
 */
public record ReprDigest(String base64) {
    /** The field's name, in a head or in trailers. */
    public static final String NAME = "Repr-Digest";

    private static final String ALGORITHM = "sha-256";
    private static final int HASH_BYTES = 32;

    public ReprDigest {
        byte[] hash = decoded(base64);
        if (hash == null || !Base64.getEncoder().encodeToString(hash).equals(base64)) {
            throw new IllegalArgumentException("the digest must be a SHA-256 in Base64");
        }
    }

    /** Creates a digest from a hash of 32 bytes. */
    public static ReprDigest ofSha256(byte[] hash) {
        return new ReprDigest(Base64.getEncoder().encodeToString(hash));
    }

    /**
     * Returns the digest in a head or in trailers, or null if it has no usable one: no field, an
     * invalid one (ignored as a whole, RFC 9651 §4.2), or one without a SHA-256.
     */
    public static @Nullable ReprDigest of(Fields fields) {
        Map<String, StructuredDictionary.Item> members = StructuredDictionary.of(fields, NAME);
        if (!(members.get(ALGORITHM) instanceof ByteSequenceItem(String sequence))) {
            return null;
        }
        byte[] hash = decoded(sequence);
        return hash == null ? null : ofSha256(hash);
    }

    /** Decodes the 32 bytes; returns null if the text is not valid. */
    private static byte @Nullable [] decoded(String text) {
        try {
            byte[] bytes = Base64.getDecoder().decode(text);
            return bytes.length == HASH_BYTES ? bytes : null;
        } catch (IllegalArgumentException _) {
            // The JDK has no check that does not throw.
            return null;
        }
    }
}
