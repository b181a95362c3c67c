package io.neurocache.raft.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.Check;
import io.neurocache.base.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The secret that the members and operators of a cluster share. It is proved in a handshake and
 * never sent.
 *
 * <p>A proof is an HMAC-SHA-256 (RFC 2104) over the side that proves and the nonces of both sides,
 * so it cannot be reused by the other side or on another connection. There may be several secrets:
 * the first one is used for proofs, and all are accepted. This allows rotation without downtime:
 * first add the new secret after the old one on every server, then move it to the front, then
 * remove the old one.
 *
 * <p>It also {@linkplain #seal seals} small values for the replicated log, which is stored and,
 * without TLS, sent in the clear.
 *
 * <p>Immutable; safe from any thread.
 */
public final class SharedSecret {
    /** The size of a nonce in bytes. */
    public static final int NONCE_BYTES = 32;

    /** The minimum length: a recorded handshake allows offline attacks on short secrets. */
    public static final int MIN_CHARACTERS = 32;

    /** The maximum length. */
    public static final int MAX_CHARACTERS = 512;

    /** The maximum number of secrets. */
    public static final int MAX_SECRETS = 4;

    private static final int MAX_FILE_BYTES = MAX_SECRETS * (MAX_CHARACTERS + 2);
    private static final String ALGORITHM = "HmacSHA256";
    private static final String CIPHER = "AES/GCM/NoPadding";
    private static final int CIPHER_NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final byte[] SEALING = "neurocache seal 1".getBytes(US_ASCII);
    private static final int SEALING_KEY_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final List<SecretKeySpec> keys;

    /** The side that creates a proof. */
    public enum Side {
        /** The side that made the connection. */
        CLIENT("neurocache raft 1 caller"),
        /** The side that accepted the connection. */
        SERVER("neurocache raft 1 called");

        private final String label;

        Side(String label) {
            this.label = label;
        }
    }

    private SharedSecret(List<SecretKeySpec> keys) {
        this.keys = List.copyOf(keys);
    }

    /** Creates an instance from 1 to {@link #MAX_SECRETS} secrets. */
    public static SharedSecret of(List<String> secrets) {
        Check.argument(
                !secrets.isEmpty() && secrets.size() <= MAX_SECRETS,
                "there must be 1 to 4 secrets",
                secrets.size());
        List<SecretKeySpec> keys = new ArrayList<>();
        for (String secret : secrets) {
            Check.argument(
                    isSecret(secret), "a secret must have 32 to 512 visible ASCII characters");
            keys.add(new SecretKeySpec(secret.getBytes(US_ASCII), ALGORITHM));
        }
        return new SharedSecret(keys);
    }

    /**
     * Reads a file with one secret per line.
     *
     * @throws AuthException if the content is invalid; the message never contains it
     * @throws IOException if the file cannot be read
     */
    public static SharedSecret read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_FILE_BYTES + 1);
        } catch (NoSuchFileException e) {
            throw new AuthException(file + ": no such file", e);
        }
        List<String> lines = new String(bytes, US_ASCII).lines().map(String::strip).toList();
        List<String> secrets = lines.stream().filter(line -> !line.isEmpty()).toList();
        boolean fits = bytes.length <= MAX_FILE_BYTES && secrets.size() <= MAX_SECRETS;
        if (!fits || secrets.isEmpty() || !secrets.stream().allMatch(SharedSecret::isSecret)) {
            throw new AuthException(
                    file
                            + ": must contain 1 to 4 secrets, one per line, each with 32 to 512"
                            + " visible ASCII characters; create one with openssl rand -hex 32");
        }
        return of(secrets);
    }

    private static boolean isSecret(String text) {
        return text.length() >= MIN_CHARACTERS
                && text.length() <= MAX_CHARACTERS
                && text.chars().allMatch(c -> c > ' ' && c < 0x7f);
    }

    /** Returns a new random nonce. */
    public static byte[] nonce() {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        return nonce;
    }

    /** Returns a proof with the first secret. */
    public byte[] prove(Side side, byte[] clientNonce, byte[] serverNonce) {
        return proof(keys.getFirst(), side, clientNonce, serverNonce);
    }

    /**
     * Returns whether a proof matches one of the secrets; takes the same time for each wrong one.
     */
    public boolean isProof(Side side, byte[] clientNonce, byte[] serverNonce, byte[] proof) {
        boolean found = false;
        for (SecretKeySpec key : keys) {
            found |= MessageDigest.isEqual(proof(key, side, clientNonce, serverNonce), proof);
        }
        return found;
    }

    private static byte[] proof(
            SecretKeySpec key, Side side, byte[] clientNonce, byte[] serverNonce) {
        Check.argument(
                clientNonce.length == NONCE_BYTES && serverNonce.length == NONCE_BYTES,
                "a nonce must have 32 bytes");
        Mac mac = Sha256.newMac(key.getEncoded());
        mac.update(side.label.getBytes(US_ASCII));
        mac.update(clientNonce);
        mac.update(serverNonce);
        return mac.doFinal();
    }

    /**
     * Encrypts a value with the first secret (AES-256-GCM, its key by HKDF).
     *
     * @param name where the value belongs: it opens under no other name
     */
    public byte[] seal(String name, byte[] value) {
        byte[] nonce = new byte[CIPHER_NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            byte[] encrypted =
                    cipher(Cipher.ENCRYPT_MODE, keys.getFirst(), name, nonce).doFinal(value);
            byte[] sealed = Arrays.copyOf(nonce, nonce.length + encrypted.length);
            System.arraycopy(encrypted, 0, sealed, nonce.length, encrypted.length);
            return sealed;
        } catch (GeneralSecurityException e) {
            throw new AssertionError("AES-GCM is not available", e);
        }
    }

    /** A decrypted value, and whether the first secret had sealed it. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared, and short-lived.
    public record Opened(byte[] value, boolean isCurrent) {}

    /**
     * Decrypts a value. One that is not current should be sealed again before its secret is
     * removed.
     *
     * @return empty if none of the secrets sealed this value under this name
     */
    public Optional<Opened> open(String name, byte[] sealed) {
        if (sealed.length < CIPHER_NONCE_BYTES) {
            return Optional.empty();
        }
        byte[] nonce = Arrays.copyOf(sealed, CIPHER_NONCE_BYTES);
        for (SecretKeySpec key : keys) {
            try {
                byte[] value =
                        cipher(Cipher.DECRYPT_MODE, key, name, nonce)
                                .doFinal(sealed, nonce.length, sealed.length - nonce.length);
                return Optional.of(new Opened(value, key.equals(keys.getFirst())));
            } catch (AEADBadTagException _) {
                // Sealed with another secret, or not by us: the next one may fit.
            } catch (GeneralSecurityException e) {
                throw new AssertionError("AES-GCM is not available", e);
            }
        }
        return Optional.empty();
    }

    private static Cipher cipher(int mode, SecretKeySpec secret, String name, byte[] nonce)
            throws GeneralSecurityException {
        SecretKey key =
                KDF.getInstance("HKDF-SHA256")
                        .deriveKey(
                                "AES",
                                HKDFParameterSpec.ofExtract()
                                        .addIKM(secret)
                                        .thenExpand(SEALING, SEALING_KEY_BYTES));
        Cipher cipher = Cipher.getInstance(CIPHER);
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(name.getBytes(UTF_8));
        return cipher;
    }

    /** Does not reveal the secrets. */
    @Override
    public String toString() {
        return "SharedSecret[" + keys.size() + "]";
    }
}
