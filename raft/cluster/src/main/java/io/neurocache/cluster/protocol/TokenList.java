package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The access tokens of the cluster: a value in the key-value store, with one line for each. It has
 * only hashes of the secrets. {@code neuroctl} writes it, and every node reads it.
 */
public record TokenList(List<Token> tokens) {
    /**
     * The key in the store. After a change, {@code neuroctl} purges the object of this name, which
     * never exists: a purge is complete when all nodes have applied what was written before it.
     */
    public static final ByteString KEY = ByteString.utf8("neurocache/tokens");

    public static final int MAX_TOKENS = 1000;

    private static final int FIELDS = 6;

    /**
     * A token.
     *
     * @param id selects it for operators
     * @param scope {@code read}, {@code purge} or {@code admin}
     * @param sha256 the hash of the secret, in lower-case hexadecimal
     * @param authority the first 32 digits of the hash of the cluster's CA, with which it ends
     * @param created in seconds since the epoch
     * @param name says what it is for; without line breaks, may be empty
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

    public static String authorityOf(String hash) {
        return "%.32s".formatted(hash);
    }

    /** Parses the stored form. Ignores lines that are not valid. */
    public static TokenList of(Content stored) {
        if (!(stored instanceof Content.Value(ByteString value))) {
            return new TokenList(List.of());
        }
        return new TokenList(value.text().lines().flatMap(Token::parse).toList());
    }

    public ByteString stored() {
        return ByteString.utf8(tokens.stream().map(Token::line).collect(Collectors.joining("\n")));
    }

    public TokenList with(Token token) {
        return new TokenList(Stream.concat(tokens.stream(), Stream.of(token)).toList());
    }

    public TokenList without(String id) {
        return new TokenList(tokens.stream().filter(token -> !token.id().equals(id)).toList());
    }
}
