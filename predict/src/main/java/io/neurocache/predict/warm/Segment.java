package io.neurocache.predict.warm;

import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The key of a numbered segment of an HLS or DASH playlist, such as {@code /720p/seg-017.m4s?v=2}.
 *
 * @param before the key up to the last number in the name of the file
 * @param digits of that number, with leading zeros
 * @param after the rest of the key
 */
record Segment(String before, long number, int digits, String after) {
    private static final Set<String> EXTENSIONS =
            Set.of("aac", "cmfa", "cmfv", "m4a", "m4s", "m4v", "mp4", "ts", "vtt", "webm");

    private static final int MAX_DIGITS = 18;

    /** Parses a key; null if it does not look like a segment. */
    static @Nullable Segment of(String key) {
        int query = key.indexOf('?');
        int pathEnd = query < 0 ? key.length() : query;
        int name = key.lastIndexOf('/', pathEnd) + 1;
        int end = key.lastIndexOf('.', pathEnd - 1);
        if (end < name
                || !EXTENSIONS.contains(key.substring(end + 1, pathEnd).toLowerCase(Locale.ROOT))) {
            return null;
        }
        while (end > name && !isDigit(key.charAt(end - 1))) {
            end--;
        }
        int start = end;
        while (start > name && end - start < MAX_DIGITS && isDigit(key.charAt(start - 1))) {
            start--;
        }
        return start == end
                ? null
                : new Segment(
                        key.substring(0, start),
                        Long.parseLong(key, start, end, 10),
                        end - start,
                        key.substring(end));
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    /** Returns the key of another segment of the playlist, with zeros up to a number of digits. */
    String key(int distance, int minDigits) {
        String text = Long.toString(number + distance);
        return before + "0".repeat(Math.max(0, minDigits - text.length())) + text + after;
    }
}
