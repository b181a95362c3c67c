package io.neurocache.edge.access;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.edge.http.Tokens;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The secret that authorizes remote clients to write to the cache and to use the operator pages.
 *
 * <p>Immutable.
 */
public final class AccessToken {
    /** The minimum length: 128 bits in base64url. */
    public static final int MIN_CHARS = 22;

    public static final int MAX_CHARS = 512;

    private final byte[] secret;

    private AccessToken(byte[] secret) {
        this.secret = secret;
    }

    /**
     * Creates a token.
     *
     * @throws IllegalArgumentException when the secret is too short, too long, or has a character
     *     that is not allowed in a bearer token (RFC 6750 §2.1)
     */
    public static AccessToken of(String secret) {
        if (secret.length() < MIN_CHARS || secret.length() > MAX_CHARS) {
            throw new IllegalArgumentException(
                    "a token must have " + MIN_CHARS + " to " + MAX_CHARS + " characters");
        }
        if (!secret.chars().allMatch(c -> Tokens.isAlphanumericOr("-._~+/=", c))) {
            throw new IllegalArgumentException(
                    "a token may only contain A-Z, a-z, 0-9 and the characters -._~+/=");
        }
        return new AccessToken(secret.getBytes(US_ASCII));
    }

    /** Compares a candidate with the secret, in constant time. */
    public boolean matches(CharSequence candidate) {
        if (candidate.length() > MAX_CHARS) {
            return false;
        }
        return MessageDigest.isEqual(secret, candidate.toString().getBytes(US_ASCII));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AccessToken token && MessageDigest.isEqual(secret, token.secret);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(secret);
    }

    /** Hides the secret. */
    @Override
    public String toString() {
        return "AccessToken[hidden]";
    }
}
