package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import java.util.regex.Pattern;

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

    /** Returns whether a result of {@link #wordsOf} ends with the words of this entry. */
    public boolean ends(String otherWords) {
        return otherWords.equals(words) || otherWords.endsWith(" " + words);
    }

    @Override
    public String toString() {
        return words;
    }
}
