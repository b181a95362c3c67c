package io.neurocache.edge.model.tls;

import io.neurocache.base.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.util.Base64;

/**
 * The secret that a node includes in its requests to authenticate itself to its peers. The secret
 * is sent only to peers and only over encrypted connections. Peers verify it against a fingerprint
 * that the cluster distributes.
 *
 * @param text the secret in Base64, or an unverified value received from a client
 */
public record PeerKey(String text) {
    /** The placeholder for a node that has no certificate. Peers never accept this key. */
    public static final PeerKey NONE = new PeerKey("");

    /**
     * A domain separation label, which keeps the secret and its fingerprint distinct from other
     * hashes of the same keys.
     */
    private static final byte[] CONTEXT = "NeuroCache-Peer".getBytes(StandardCharsets.US_ASCII);

    /**
     * Derives the secret from a certificate's private key, so that it stays the same across
     * restarts.
     */
    static PeerKey of(PrivateKey key) {
        byte[] secret = Sha256.newMac(KeyFingerprint.encoded(key)).doFinal(CONTEXT);
        return new PeerKey(Base64.getEncoder().encodeToString(secret));
    }

    /** Returns the hash that peers use to verify this secret. */
    public KeyFingerprint fingerprint() {
        MessageDigest digest = Sha256.newDigest();
        digest.update(CONTEXT);
        return KeyFingerprint.ofBytes(digest.digest(text.getBytes(StandardCharsets.ISO_8859_1)));
    }

    /** Returns a description that shows the fingerprint instead of the secret. */
    @Override
    public String toString() {
        return "PeerKey[" + fingerprint() + "]";
    }
}
