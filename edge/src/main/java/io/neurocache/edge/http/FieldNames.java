package io.neurocache.edge.http;

import java.util.Arrays;
import java.util.List;

/**
 * A set of names that are compared as CGI, WSGI and PHP do: in any case, and with all characters
 * besides letters and digits alike. For them, both {@code X-Real-IP} and {@code x_real_ip} are the
 * variable {@code HTTP_X_REAL_IP}. Lookups do not allocate. Immutable.
 */
final class FieldNames {
    private static final int SLOTS = 64;

    /** The folded names and prefixes, by their first character. A prefix ends in {@code *}. */
    private final byte[][][] entries = new byte[SLOTS][][];

    private FieldNames(List<String> names) {
        Arrays.setAll(
                entries,
                slot ->
                        names.stream()
                                .filter(name -> slot(name.charAt(0)) == slot)
                                .map(FieldNames::entry)
                                .toArray(byte[][]::new));
    }

    /** Parses names that white space separates. One that ends in {@code *} is a prefix. */
    static FieldNames of(String text) {
        return new FieldNames(List.of(text.strip().split("\\s+")));
    }

    private static int slot(char first) {
        return folded(first) % SLOTS;
    }

    private static byte[] entry(String name) {
        byte[] entry = new byte[name.length()];
        for (int i = 0; i < entry.length; i++) {
            entry[i] = (byte) (name.charAt(i) == '*' ? '*' : folded(name.charAt(i)));
        }
        return entry;
    }

    boolean contains(String name) {
        return contains(name, 0, name.length());
    }

    /** Returns whether the set has the name between two indexes of a text. */
    boolean contains(String text, int start, int end) {
        if (start == end) {
            return false;
        }
        for (byte[] entry : entries[slot(text.charAt(start))]) {
            boolean isPrefix = entry[entry.length - 1] == '*';
            int length = isPrefix ? entry.length - 1 : entry.length;
            if (isPrefix ? length <= end - start : length == end - start) {
                int at = 0;
                while (at < length && folded(text.charAt(start + at)) == entry[at]) {
                    at++;
                }
                if (at == length) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether such applications take two names for the same. */
    static boolean areAlike(String one, String other) {
        int at = 0;
        while (at < one.length()
                && at < other.length()
                && folded(one.charAt(at)) == folded(other.charAt(at))) {
            at++;
        }
        return at == one.length() && at == other.length();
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

    private static int folded(char c) {
        int lower = c | 0x20;
        return lower >= 'a' && lower <= 'z' ? lower : c >= '0' && c <= '9' ? c : '-';
    }
}
