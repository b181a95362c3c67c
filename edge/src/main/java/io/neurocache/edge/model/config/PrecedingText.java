package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Tokens;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An entry in {@code ignore-random}, which names a value in a page by the text that precedes it.
 * Only the words of that text count, so {@code data-id} and {@code data-id="} are the same entry,
 * and an operator does not have to escape any quotes.
 *
 * @param words the words, separated by single spaces
 */
public record PrecedingText(String words) {
    /** The greatest length of an entry, including its punctuation. */
    public static final int MAX_CHARS = 100;

    private static final Pattern BETWEEN_WORDS = Pattern.compile("[-_]*+(?:\\W(?<!-)[-_]*+)++");

    /** The characters that a value may have besides ASCII letters and digits. */
    private static final String VALUE_MARKS = "+/_.:~%|-";

    /** Matches what stands between the words and the value. Empty quotes are the value. */
    private static final String PUNCTUATION = "(?:(?!\"\"|'')[\\p{Punct}\\s]){1,100}+";

    /** Receives the values that an entry names. */
    public interface ValueVisitor {
        /**
         * Receives one value.
         *
         * @param start the index in the page at which the punctuation before the value begins
         * @param end the index after the value
         */
        void visit(String value, int start, int end);
    }

    /**
     * Parses an entry.
     *
     * @throws IllegalArgumentException if the text has no word, or is too long
     */
    public static PrecedingText parse(String text) {
        String words = wordsOf(text);
        Check.argument(
                !words.isEmpty() && text.length() <= MAX_CHARS,
                "must have between 1 and 100 characters, including an ASCII letter or a digit");
        return new PrecedingText(words);
    }

    /**
     * Returns the words of a text, separated by single spaces. A word consists of ASCII letters and
     * digits, and may have hyphens and underscores inside.
     */
    public static String wordsOf(String text) {
        return BETWEEN_WORDS.matcher(" " + text + " ").replaceAll(" ").strip();
    }

    /**
     * Finds the values that follow this entry in a page, in time proportional to its length. A
     * value begins with the next letter or digit, and goes on to the {@link #endOfValue}.
     *
     * @param page the decoded body, with one character for each byte
     */
    public void forEachValue(String page, ValueVisitor visitor) {
        String[] each = words.split(" ", -1);
        String entry =
                Stream.of(each)
                        .map(Pattern::quote)
                        .collect(Collectors.joining("\\P{Alnum}{1," + MAX_CHARS + "}+"));
        Matcher found =
                Pattern.compile("(?<!\\p{Alnum}[-_]{0,8})(" + entry + ")" + PUNCTUATION)
                        .matcher(page)
                        .useTransparentBounds(true);
        int end = 0;
        for (int at = page.indexOf(each[0]); at >= 0; at = page.indexOf(each[0], at + 1)) {
            // The previous value may have run into this entry, but is not searched a second time.
            if (found.region(at, page.length()).lookingAt() && found.end() >= end) {
                end = endOfValue(page, found.end());
                visitor.visit(page.substring(found.end(), end), found.end(1), end);
            }
        }
    }

    /** Returns the index after the value that goes on at the given index, and its padding. */
    public static int endOfValue(String page, int from) {
        int end = from;
        while (end < page.length() && isInValue(page.charAt(end))) {
            end++;
        }
        while (page.startsWith("=", end)) {
            end++;
        }
        return end;
    }

    /** Returns whether a character can be part of a token, a number, a time or a foreign word. */
    public static boolean isInValue(char c) {
        return c > 127 || Tokens.isAlphanumericOr(VALUE_MARKS, c);
    }

    @Override
    public String toString() {
        return words;
    }
}
