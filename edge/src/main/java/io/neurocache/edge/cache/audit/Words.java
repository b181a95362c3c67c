package io.neurocache.edge.cache.audit;

import io.neurocache.base.Hashes;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * A response that has been reduced to the hashes of its words, so that it can be compared with
 * other responses without keeping its text. The status and the redirect target come first, followed
 * by the decoded body. Other headers are ignored. Instances are immutable.
 */
final class Words {
    private static final int MAX_DECODED_BYTES = 4 << 20;
    private static final int MAX_WORDS = 1 << 18;

    /**
     * The characters that end a word, besides whitespace. Characters that occur inside Base64
     * strings and UUIDs are left out, so that a nonce is always one word.
     */
    private static final String SEPARATORS = "<>\"',;:&|=?(){}[]\\";

    /**
     * Matches a number that reports how long the origin took, such as {@code 12 ms} or {@code
     * "responseTime":12}. Such a number often repeats by chance, so a few samples cannot reveal
     * that it is volatile.
     */
    private static final Pattern TIMING =
            Pattern.compile(
                    "[\\d.]{1,20}+(?="
                        + " ?(?:ms|s|secs?|(?:milli)?seconds)\\b)|(?<=\\w[tT]ime\\W{1,4})[\\d.]{1,20}+\\b");

    /**
     * Matches the HTML and JSON escapes for {@code +} and {@code /}. They contain separators, and
     * would otherwise split a Base64 nonce into a varying number of words.
     */
    private static final Pattern BASE64_ESCAPE =
            Pattern.compile("&#(?:4[37]|x2[bBfF]);|\\\\{1,3}(?:/|u002[bBfF])");

    /** The number of consecutive words that must match for a difference to end. */
    private static final int ANCHOR_WORDS = 3;

    /**
     * The length of the longest replaced passage whose end can still be found. It bounds the memory
     * for the search.
     */
    private static final int MAX_REPLACED_WORDS = 8_192;

    private final int status;
    private final long checksum;
    private final int[] hashes;

    /**
     * A difference between two responses. The words from {@code start} to {@code end} in the first
     * were replaced by the words from {@code otherStart} to {@code otherEnd} in the second. Both
     * ends are exclusive.
     */
    record Change(int start, int end, int otherStart, int otherEnd) {
        boolean keepsLength() {
            return end - start == otherEnd - otherStart;
        }
    }

    /**
     * Splits a response into words.
     *
     * @throws IOException if the body cannot be decoded or is too large
     */
    Words(RecordedResponse response) throws IOException {
        status = response.head().status();
        String text =
                status
                        + " "
                        + response.head().fields().all("Location")
                        + " -".repeat(ANCHOR_WORDS)
                        + " "
                        + new String(
                                response.decode(MAX_DECODED_BYTES), StandardCharsets.ISO_8859_1);
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        checksum = crc.getValue();
        hashes = split(BASE64_ESCAPE.matcher(text).replaceAll("/"));
    }

    private static int[] split(String text) throws IOException {
        IntStream.Builder words = IntStream.builder();
        Matcher timing = TIMING.matcher(text).useTransparentBounds(true);
        int count = 0;
        int end;
        for (int start = 0; start < text.length(); start = end + 1) {
            long hash = 1;
            for (end = start; end < text.length() && !isSeparator(text, end); end++) {
                hash = hash * 1_000_003 + text.charAt(end);
            }
            if (end > start) {
                boolean isTiming = isDigit(text, start) && timing.region(start, end).lookingAt();
                words.add(isTiming ? 1 : (int) Hashes.mix(hash));
                if (++count > MAX_WORDS) {
                    throw new IOException("the body has more than " + MAX_WORDS + " words");
                }
            }
        }
        return words.build().toArray();
    }

    private static boolean isSeparator(String text, int at) {
        char next = text.charAt(at);
        // A time of day stays in one piece, so that its minutes are as volatile as its seconds.
        boolean isInTime = next == ':' && isDigit(text, at - 1) && isDigit(text, at + 1);
        return next <= ' ' || (SEPARATORS.indexOf(next) >= 0 && !isInTime);
    }

    private static boolean isDigit(String text, int at) {
        return at < text.length() && Character.isDigit(text.charAt(at));
    }

    int status() {
        return status;
    }

    /** Returns a checksum of the exact text, including separators and timings. */
    long checksum() {
        return checksum;
    }

    /** Returns the approximate heap usage in bytes. */
    int bytes() {
        return hashes.length * Integer.BYTES;
    }

    /** Returns the hash of a word, or 0 for a position past the end. */
    int at(int position) {
        return position < hashes.length ? hashes[position] : 0;
    }

    /**
     * Returns the changes that turn this response into the other one. The result is not always
     * minimal, but it takes linear time, which matters because clients can influence both texts.
     */
    List<Change> changesTo(Words other) {
        List<Change> changes = new ArrayList<>();
        int position = 0;
        int otherPosition = 0;
        while (position < hashes.length || otherPosition < other.hashes.length) {
            if (position < hashes.length
                    && otherPosition < other.hashes.length
                    && at(position) == other.at(otherPosition)) {
                position++;
                otherPosition++;
            } else {
                Change change = changeAt(position, other, otherPosition);
                changes.add(change);
                position = change.end();
                otherPosition = change.otherEnd();
            }
        }
        return changes;
    }

    /**
     * Advances through both responses in step until it finds a sequence of words that they have in
     * common.
     */
    private Change changeAt(int start, Words other, int otherStart) {
        Map<Long, Integer> seen = new HashMap<>();
        Map<Long, Integer> otherSeen = new HashMap<>();
        for (int step = 0;
                start + step < hashes.length || otherStart + step < other.hashes.length;
                step++) {
            int end = Math.min(start + step, hashes.length);
            int otherEnd = Math.min(otherStart + step, other.hashes.length);
            long anchor = anchorAt(end);
            long otherAnchor = other.anchorAt(otherEnd);
            if (step > 0 && anchor == otherAnchor) {
                return new Change(start, end, otherStart, otherEnd);
            }
            Integer earlier = seen.get(otherAnchor);
            if (earlier != null) {
                return new Change(start, earlier, otherStart, otherEnd);
            }
            Integer otherEarlier = otherSeen.get(anchor);
            if (otherEarlier != null) {
                return new Change(start, end, otherStart, otherEarlier);
            }
            if (step < MAX_REPLACED_WORDS) {
                seen.putIfAbsent(anchor, end);
                otherSeen.putIfAbsent(otherAnchor, otherEnd);
            }
        }
        return new Change(start, hashes.length, otherStart, other.hashes.length);
    }

    /**
     * Returns a hash of the words that start at a position. It is 0 only at the end of the
     * response.
     */
    private long anchorAt(int position) {
        long hash = 0;
        for (int i = 0; i < ANCHOR_WORDS; i++) {
            hash = Hashes.mix(hash + at(position + i));
        }
        return position < hashes.length ? hash | 1 : 0;
    }
}
