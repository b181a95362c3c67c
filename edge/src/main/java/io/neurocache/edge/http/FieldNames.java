package io.neurocache.edge.http;

import java.util.Arrays;
import java.util.List;

/**
 * A set of names that are compared as CGI, WSGI and PHP do: in any case, and with all characters
 * besides letters and digits alike. For them, both {@code X-Real-IP} and {@code x_real_ip} are the
 * variable {@code HTTP_X_REAL_IP}. Lookups do not allocate. Immutable.
 */
final class FieldNames {
    /** The names by their length. */
    private final String[][] names;

    private final String[] prefixes;

    private FieldNames(List<String> exact, List<String> prefixes) {
        this.names = new String[exact.stream().mapToInt(String::length).max().orElse(0) + 1][];
        Arrays.setAll(
                names,
                length ->
                        exact.stream()
                                .filter(name -> name.length() == length)
                                .toArray(String[]::new));
        this.prefixes = prefixes.toArray(String[]::new);
    }

    /** Parses names that white space separates. One that ends in {@code *} is a prefix. */
    static FieldNames of(String text) {
        List<String> all = List.of(text.strip().split("\\s+"));
        return new FieldNames(
                all.stream().filter(name -> !name.endsWith("*")).toList(),
                all.stream()
                        .filter(name -> name.endsWith("*"))
                        .map(name -> name.substring(0, name.length() - 1))
                        .toList());
    }

    boolean contains(String name) {
        return contains(name, 0, name.length());
    }

    /** Returns whether the set has the name between two indexes of a text. */
    boolean contains(String text, int start, int end) {
        int length = end - start;
        if (length < names.length) {
            for (String name : names[length]) {
                if (startsWith(text, start, name)) {
                    return true;
                }
            }
        }
        for (String prefix : prefixes) {
            if (prefix.length() <= length && startsWith(text, start, prefix)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether such applications take two names for the same. */
    static boolean areAlike(String one, String other) {
        return one.length() == other.length() && startsWith(one, 0, other);
    }

    /** Returns whether a name consists of letters, digits and hyphens, as almost all do. */
    static boolean isPlain(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (folded(name.charAt(i)) == '-' && name.charAt(i) != '-') {
                return false;
            }
        }
        return true;
    }

    private static boolean startsWith(String text, int start, String prefix) {
        for (int i = 0; i < prefix.length(); i++) {
            if (folded(text.charAt(start + i)) != folded(prefix.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static int folded(char c) {
        int lower = c | 0x20;
        return lower >= 'a' && lower <= 'z' ? lower : c >= '0' && c <= '9' ? c : '-';
    }
}
