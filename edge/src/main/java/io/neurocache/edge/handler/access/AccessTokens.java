package io.neurocache.edge.handler.access;

import io.neurocache.base.Sha256;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tokens that a node accepts. Its own one, and those derived from the cluster's secret, may do
 * everything. Tokens are identified by their SHA-256 in lower-case hexadecimal, which is all that
 * the node knows of those that operators created.
 */
public final class AccessTokens {
    private static final Pattern GENERATED = Pattern.compile("nc_[\\w-]{43}(\\.\\p{XDigit}{32})?");
    private static final int SECRET_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    final String own;

    private volatile String local = "";
    private volatile List<String> derived = List.of();
    private volatile Map<String, Scope> shared = Map.of();

    /** What a token allows. Each scope includes those before it. */
    public enum Scope {
        /** Metrics, events, the dashboard and everything else that only reads. */
        READ,
        /** Also removing objects from the cache, including uploads. */
        PURGE,
        /** Everything. */
        ADMIN
    }

    /** Creates the tokens of a node that is not in a cluster yet. */
    public AccessTokens(AccessToken own) {
        this.own = own.hash();
    }

    /** Replaces the tokens that operators created. Sessions that began with a missing one end. */
    public void replaceShared(Map<String, Scope> scopes) {
        shared = Map.copyOf(scopes);
    }

    /** Replaces the tokens that are derived from the cluster's secret. */
    public void replaceDerived(List<String> secrets) {
        derived = secrets.stream().map(Sha256::hex).toList();
    }

    /** Sets a token that counts as the node's own; null for none. */
    public void replaceLocal(@Nullable AccessToken token) {
        local = token == null ? "" : token.hash();
    }

    /** Returns the secret of a new token, with 256 random bits. */
    public static String generate() {
        byte[] secret = new byte[SECRET_BYTES];
        RANDOM.nextBytes(secret);
        return "nc_" + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    }

    /** Returns whether a secret has the form of those that nodes and neuroctl generate. */
    static boolean isGenerated(String secret) {
        return GENERATED.matcher(secret).matches();
    }

    /** Returns the hash of a secret; null if the secret is not valid. */
    @Nullable String find(@Nullable String secret) {
        if (secret == null || secret.length() > AccessToken.MAX_CHARS) {
            return null;
        }
        // The time that a lookup takes depends on the hash, which reveals nothing about the secret.
        String hash = Sha256.hex(secret);
        return hash.equals(local) ? own : scopeOf(hash) == null ? null : hash;
    }

    /** Returns the hashes of all valid tokens. */
    Stream<String> all() {
        return Stream.of(List.of(own), derived, shared.keySet()).flatMap(Collection::stream);
    }

    /** Returns what the token with this hash allows; null if it is not valid. */
    @Nullable Scope scopeOf(String hash) {
        return hash.equals(own) || derived.contains(hash) ? Scope.ADMIN : shared.get(hash);
    }
}
