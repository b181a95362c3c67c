package io.neurocache.edge.http;

import io.neurocache.base.Check;
import io.neurocache.base.Sha256;
import io.neurocache.edge.http.StructuredDictionary.ByteSequenceItem;
import java.util.Base64;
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

    public ReprDigest {
        Check.argument(Sha256.isBase64(base64), "the digest must be a SHA-256 in Base64");
    }

    public static ReprDigest ofSha256(byte[] hash) {
        return new ReprDigest(Base64.getEncoder().encodeToString(hash));
    }

    /**
     * Returns the digest in a head or in trailers, or null if it has no usable one: no field, an
     * invalid one (ignored as a whole, RFC 9651 §4.2), or one without a SHA-256.
     */
    public static @Nullable ReprDigest of(Fields fields) {
        try {
            return StructuredDictionary.of(fields, NAME).get(ALGORITHM)
                            instanceof ByteSequenceItem(String sequence)
                    ? ofSha256(Base64.getDecoder().decode(sequence))
                    : null;
        } catch (IllegalArgumentException notSha256) {
            return null;
        }
    }
}
