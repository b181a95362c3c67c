package io.neurocache.edge.access;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.base.Sha256;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The tokens that a node accepts: its own, which may do everything, and those of the cluster, of
 * which it knows only the hashes.
 */
public final class AccessTokens {
    /** Represents the node's own token. */
    static final String OWN = "";

    /** Represents a token that is not valid any more. */
    static final String REVOKED = "revoked";

    private final AccessToken own;

    /** By the SHA-256 of the secret, in lower-case hexadecimal. */
    private volatile Map<String, Scope> shared = Map.of();

    /** What a token allows. Each scope includes those before it. */
    public enum Scope {
        /** Metrics, events, the dashboard and everything else that only reads. */
        READ,
        /** Also removing objects from the cache, which their origins can replace. */
        PURGE,
        /** Everything. */
        ADMIN
    }

    /** Creates the tokens of a node that is not in a cluster yet. */
    public AccessTokens(AccessToken own) {
        this.own = own;
    }

    /**
     * Replaces the tokens of the cluster. Sessions that began with a missing one end.
     *
     * @param scopes by the SHA-256 of the secret, in lower-case hexadecimal
     */
    public void replaceShared(Map<String, Scope> scopes) {
        shared = Map.copyOf(scopes);
    }

    /** Returns the hash of a secret, or {@link #OWN}; null if the secret is not valid. */
    @Nullable String find(String secret) {
        if (own.matches(secret)) {
            return OWN;
        }
        if (secret.length() > AccessToken.MAX_CHARS) {
            return null;
        }
        // The time that a lookup takes depends on the hash, which reveals nothing about the secret.
        String hash = sha256(secret);
        return shared.containsKey(hash) ? hash : null;
    }

    /** Returns what a token allows that {@link #find} returned; null if it was revoked. */
    @Nullable Scope scopeOf(String token) {
        return token.equals(OWN) ? Scope.ADMIN : shared.get(token);
    }

    private static String sha256(String secret) {
        byte[] hash = Sha256.of(secret.getBytes(US_ASCII));
        return HexFormat.of().formatHex(hash);
    }
}
