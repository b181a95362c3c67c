package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster's access tokens. The list is stored as a single value in the key-value store, with
 * one line per token, and contains only hashes of the secrets. It is written by {@code neuroctl}
 * and read by every node.
 */
public record TokenList(List<Token> tokens) {
    /**
     * The key under which the list is stored. After changing the list, {@code neuroctl} waits for
     * the change to reach every node by purging a nonexistent cache object named after this key.
     * This works because a purge completes only after all nodes have applied the writes that
     * precede it.
     */
    public static final ByteString KEY = ByteString.utf8("neurocache/tokens");

    public static final int MAX_TOKENS = 1000;

    /** Separates a scope from a key prefix, as in {@code upload:/cache/gradle/}. */
    public static final String OBJECTS = ":/cache/";

    /**
     * Separates a scope from a site's host, as in {@code purge:site:example.com}. The limit is part
     * of the scope, so that a node that does not know it rejects the token.
     */
    public static final String SITE = ":site:";

    /** The cluster version from which every node can limit a purge to a site. */
    public static final int SITE_SINCE = 2;

    private static final int FIELDS = 6;

    /**
     * The stored description of one access token.
     *
     * @param id the identifier by which operators refer to the token
     * @param scope one of {@code read}, {@code purge} or {@code admin}. A token that is limited to
     *     objects has {@code read} or {@code upload}, followed by {@link #OBJECTS} and the prefix
     *     of their keys. One that is limited to a site has {@code read} or {@code purge}, followed
     *     by {@link #SITE} and a host.
     * @param sha256 the hash of the secret, in lowercase hexadecimal
     * @param authority the first 32 digits of the hash of the cluster's CA; the token ends with the
     *     same digits
     * @param created the creation time, in seconds since the Unix epoch
     * @param name a single-line description of the token's purpose, which may be empty
     */
    public record Token(
            String id, String scope, String sha256, String authority, long created, String name) {
        private static Stream<Token> parse(String line) {
            String[] fields = line.split(" ", FIELDS);
            if (fields.length < FIELDS || !fields[4].matches("\\d{1,18}")) {
                return Stream.empty();
            }
            long created = Long.parseLong(fields[4]);
            return Stream.of(
                    new Token(fields[0], fields[1], fields[2], fields[3], created, fields[5]));
        }

        /** Returns whether this token was issued for the cluster whose CA has the given hash. */
        public boolean isOf(String hash) {
            return authority.equals(authorityOf(hash));
        }

        private String line() {
            return String.join(" ", id, scope, sha256, authority, Long.toString(created), name);
        }
    }

    public TokenList {
        tokens = List.copyOf(tokens);
    }

    /** Returns the part of a CA hash that a token records, namely the first 32 digits. */
    public static String authorityOf(String hash) {
        return "%.32s".formatted(hash);
    }

    /** Parses the stored list, skipping any invalid lines. An absent value yields an empty list. */
    public static TokenList of(Content stored) {
        if (!(stored instanceof Content.Value(ByteString value))) {
            return new TokenList(List.of());
        }
        return new TokenList(value.text().lines().flatMap(Token::parse).toList());
    }

    public ByteString stored() {
        return ByteString.utf8(tokens.stream().map(Token::line).collect(Collectors.joining("\n")));
    }

    /** Returns a copy of this list with the given token appended. */
    public TokenList with(Token token) {
        return new TokenList(Stream.concat(tokens.stream(), Stream.of(token)).toList());
    }

    /** Returns a copy of this list without the token that has the given ID. */
    public TokenList without(String id) {
        return new TokenList(tokens.stream().filter(token -> !token.id().equals(id)).toList());
    }
}
