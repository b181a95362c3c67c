package io.neurocache.edge.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Varies the inputs of fuzz tests. Every choice is derived from a hash of the input, so a saved
 * input always behaves the same and needs no control bytes that would make it hard to read.
 */
public final class FuzzInputs {
    private static final int STRETCH_ONE_IN = 256;
    private static final int MAX_REPEATED_CHARS = 8;

    private FuzzInputs() {}

    /**
     * Returns an input as text, with one char for each byte. For one input in 256, a short part of
     * it is repeated until the text has about {@code maxChars}. Fuzzers prefer short inputs, which
     * reveal neither quadratic time nor deep recursion.
     */
    public static String text(byte[] input, int maxChars) {
        String text = new String(input, ISO_8859_1);
        var random = new SplittableRandom(text.hashCode());
        if (text.isEmpty() || text.length() >= maxChars || random.nextInt(STRETCH_ONE_IN) != 0) {
            return text;
        }
        int start = random.nextInt(text.length());
        int end = Math.min(text.length(), start + 1 + random.nextInt(MAX_REPEATED_CHARS));
        int times = (maxChars - text.length()) / (end - start);
        return text.substring(0, end)
                + text.substring(start, end).repeat(times)
                + text.substring(end);
    }

    /** Splits a text into the reads in which a socket might deliver it, down to single bytes. */
    public static List<String> reads(String text) {
        var random = new SplittableRandom(~text.hashCode());
        int maxChars = (1 << random.nextInt(7)) + text.length() / 256;
        List<String> reads = new ArrayList<>();
        int start = 0;
        while (start < text.length()) {
            int end = Math.min(text.length(), start + 1 + random.nextInt(maxChars));
            reads.add(text.substring(start, end));
            start = end;
        }
        return reads;
    }
}
