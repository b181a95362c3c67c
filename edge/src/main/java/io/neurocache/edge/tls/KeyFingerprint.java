package io.neurocache.edge.tls;

import io.neurocache.base.Sha256;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Base64;

/**
 * The SHA-256 of a public key (SubjectPublicKeyInfo). Identifies a key independently of its
 * certificates.
 *
 * @param sha256 the hash in padded Base64, 44 characters, as in Chromium's {@code
 *     --ignore-certificate-errors-spki-list}
 */
public record KeyFingerprint(String sha256) {
    private static final int HASH_BYTES = 32;

    public KeyFingerprint {
        byte[] hash = decoded(sha256);
        if (hash.length != HASH_BYTES || !Base64.getEncoder().encodeToString(hash).equals(sha256)) {
            throw new IllegalArgumentException("a fingerprint must be a SHA-256 in Base64");
        }
    }

    public static KeyFingerprint of(PublicKey key) {
        byte[] encoded = key.getEncoded();
        if (encoded == null) {
            throw new IllegalArgumentException(
                    "the " + key.getAlgorithm() + " key has no encoding");
        }
        return new KeyFingerprint(Base64.getEncoder().encodeToString(Sha256.of(encoded)));
    }

    public static KeyFingerprint of(X509Certificate certificate) {
        return of(certificate.getPublicKey());
    }

    /** Returns the fingerprint with these {@link #bytes}. */
    public static KeyFingerprint ofBytes(byte[] bytes) {
        return new KeyFingerprint(Base64.getEncoder().encodeToString(bytes));
    }

    /** Returns the hash, 32 bytes. */
    public byte[] bytes() {
        return decoded(sha256);
    }

    private static byte[] decoded(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("a fingerprint must be a SHA-256 in Base64", e);
        }
    }

    /** Returns the hash in the form used in configuration files. */
    @Override
    public String toString() {
        return sha256;
    }
}
