package io.neurocache.edge.model.tls;

import io.neurocache.base.Check;
import io.neurocache.base.Sha256;
import java.security.Key;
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

    public KeyFingerprint {
        Check.argument(Sha256.isBase64(sha256), "a fingerprint must be a SHA-256 in Base64");
    }

    public static KeyFingerprint of(PublicKey key) {
        return ofBytes(Sha256.of(encoded(key)));
    }

    public static KeyFingerprint of(X509Certificate certificate) {
        return of(certificate.getPublicKey());
    }

    public static KeyFingerprint ofBytes(byte[] bytes) {
        return new KeyFingerprint(Base64.getEncoder().encodeToString(bytes));
    }

    /** Returns the hash, 32 bytes. */
    public byte[] bytes() {
        return Base64.getDecoder().decode(sha256);
    }

    /** Returns the hash in the form used in configuration files. */
    @Override
    public String toString() {
        return sha256;
    }

    static byte[] encoded(Key key) {
        byte[] encoded = key.getEncoded();
        Check.argument(encoded != null, "the " + key.getAlgorithm() + " key has no encoding");
        return encoded;
    }
}
