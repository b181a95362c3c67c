package io.neurocache.edge.model.tls;

import io.neurocache.base.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.util.Base64;

/**
 * The secret by which an edge proves to its peers that a request comes from it. It is only sent to
 * peers, encrypted. The cluster distributes its fingerprint.
 *
 * @param text the secret in Base64, or what a client claims to be one
 */
public record PeerKey(String text) {
    /** What an edge without a certificate has. No edge accepts it. */
    public static final PeerKey NONE = new PeerKey("");

    /** Makes both hashes differ from those of other uses of the same keys. */
    private static final byte[] CONTEXT = "NeuroCache-Peer".getBytes(StandardCharsets.US_ASCII);

    /** Derives the secret from the key of a certificate, so that it survives a restart. */
    static PeerKey of(PrivateKey key) {
        byte[] secret = Sha256.newMac(KeyFingerprint.encoded(key)).doFinal(CONTEXT);
        return new PeerKey(Base64.getEncoder().encodeToString(secret));
    }

    /** Returns the hash by which peers recognize the secret. */
    public KeyFingerprint fingerprint() {
        MessageDigest digest = Sha256.newDigest();
        digest.update(CONTEXT);
        return KeyFingerprint.ofBytes(digest.digest(text.getBytes(StandardCharsets.ISO_8859_1)));
    }

    /** Hides the secret. */
    @Override
    public String toString() {
        return "PeerKey[" + fingerprint() + "]";
    }
}
