package io.neurocache.edge.cache.audit;

import io.neurocache.base.Sha256;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Three hashes of a response's status, redirect target and decoded body, by which responses are
 * compared without keeping their text.
 *
 * @param exact the hash of the whole text
 * @param stable the hash of the text without the words that look like a nonce, a timestamp or a
 *     timing
 * @param content the hash of the same text without its {@link Widgets}
 */
public record PageVersion(int status, long exact, long stable, long content) {
    private static final int MAX_DECODED_BYTES = 4 << 20;

    /**
     * The characters that end a word, besides whitespace. Characters that occur inside Base64
     * strings, UUIDs and times are left out, so that each of those is one word.
     */
    private static final String SEPARATORS = "<>\"',;&|=?(){}[]\\";

    /**
     * Matches the HTML and JSON escapes for {@code +} and {@code /}, which would split a Base64
     * nonce.
     */
    private static final Pattern BASE64_ESCAPE =
            Pattern.compile("&#(?:4[37]|x2[bBfF]);|\\\\{1,3}(?:/|u002[bBfF])");

    /** Finds a hexadecimal nonce or Unix time, an alphanumeric nonce, or a time with seconds. */
    private static final Pattern TOKEN =
            Pattern.compile("\\p{XDigit}{8}|\\p{Alnum}{20}|\\d:\\d\\d:\\d\\d");

    private static final Pattern BASE64 =
            Pattern.compile("(?=(?:[a-z0-9+/_-]*+[A-Z]){2})[\\w+/-]{16,}+");

    /**
     * Matches a number that reports how long the origin took, as in {@code 12 ms} or {@code
     * "responseTime":12}.
     */
    private static final Pattern TIMING =
            Pattern.compile(
                    "[\\d.]{1,20}+(?= ?(?:ms|s|secs?|(?:milli)?seconds)\\b)"
                            + "|(?=[:\\d])(?<=\\w[tT]ime\\W{1,4}):?[\\d.]{1,20}+\\b");

    /**
     * Hashes a response, in time proportional to its decoded size.
     *
     * @throws IOException if the body cannot be decoded or is too large
     */
    public static PageVersion of(RecordedResponse response) throws IOException {
        int status = response.head().status();
        String text =
                status
                        + " "
                        + response.head().fields().all("Location")
                        + " "
                        + new String(
                                response.decode(MAX_DECODED_BYTES), StandardCharsets.ISO_8859_1);
        String plain = BASE64_ESCAPE.matcher(text).replaceAll("/");
        return new PageVersion(
                status,
                hash(text),
                hash(withoutTokens(plain)),
                hash(withoutTokens(Widgets.remove(plain))));
    }

    private static String withoutTokens(String text) {
        Matcher token = TOKEN.matcher(text);
        Matcher base64 = BASE64.matcher(text);
        Matcher timing = TIMING.matcher(text).useTransparentBounds(true);
        var kept = new StringBuilder();
        int end;
        for (int start = 0; start < text.length(); start = end + 1) {
            end = start;
            while (end < text.length()
                    && text.charAt(end) > ' '
                    && SEPARATORS.indexOf(text.charAt(end)) < 0) {
                end++;
            }
            if (end > start
                    && !token.region(start, end).find()
                    && !base64.region(start, end).matches()
                    && !timing.region(start, end).lookingAt()) {
                kept.append(text, start, end).append(' ');
            }
        }
        return kept.toString();
    }

    private static long hash(String text) {
        return ByteBuffer.wrap(Sha256.of(text)).getLong();
    }

    /** Returns whether the origin denied access to the page. */
    boolean isRefusal() {
        return status == 401 || status == 403 || status == 451;
    }
}
