package io.neurocache.edge.http;

import io.neurocache.base.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/** Computes the SHA-256 of a body, piece by piece. Confined to one thread. */
public final class BodyDigest {
    private final MessageDigest hash = Sha256.newDigest();

    public BodyDigest() {}

    /** Adds the remaining bytes of these buffers, which are read to their limits. */
    public void update(ByteBuffer... data) {
        for (ByteBuffer each : data) {
            hash.update(each);
        }
    }

    /** Returns the digest of all added bytes, and resets. */
    public ReprDigest finish() {
        return ReprDigest.ofSha256(hash.digest());
    }
}
