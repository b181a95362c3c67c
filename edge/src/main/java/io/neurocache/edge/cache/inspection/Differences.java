package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.Label.Difference;
import io.neurocache.edge.model.config.PrecedingText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells an operator where two renders of a page differ. It names each place by the words before it,
 * which both renders have, and never by the value there.
 */
final class Differences {
    private static final int MAX_TEXTS = 8;
    private static final int MAX_PLACES = 1_024;
    private static final int MAX_WORDS = 3;
    private static final int MAX_CHARS = 48;

    /** Matches the ordinary words at the start of a value, as in {@code /baskets/48211}. */
    private static final Pattern LEADING_WORDS =
            Pattern.compile("(?:\\p{Alpha}{0,15}+[+/_.:-]){0,16}+");

    /** A tag without attributes does not end a clause, because its name alone says too little. */
    private static final Pattern CLAUSE_END =
            Pattern.compile("[,;{]|\\n(?!\\s*+</?\\w{1,20}+>)|<(?=\\w{1,20}+\\s)");

    /** No entry can reach across a harmless difference, or begin with the unit that follows one. */
    private static final Pattern UP_TO_GAP = Pattern.compile("(?s)^.*" + PageText.GAP + "[\\w-]*");

    private Differences() {}

    /** Returns where two pages differ, in time proportional to their length. */
    static Difference between(PageText one, PageText other) {
        List<String> texts = textsBefore(one.without(List.of()), other.without(List.of()));
        List<PrecedingText> entries = texts.stream().map(PrecedingText::new).toList();
        return !texts.isEmpty() && one.without(entries).equals(other.without(entries))
                ? new Difference(texts, /* canBeIgnored= */ true)
                : new Difference(texts.stream().limit(1).toList(), /* canBeIgnored= */ false);
    }

    /** Walks through both texts for as long as they differ only in single values. */
    private static List<String> textsBefore(String one, String other) {
        Set<String> texts = new LinkedHashSet<>();
        Set<String> values = new HashSet<>();
        int at = 0;
        int otherAt = 0;
        for (int place = 0; place < MAX_PLACES && texts.size() < MAX_TEXTS; place++) {
            int common = commonChars(one, at, other, otherAt);
            int start = startOfValue(one, at, at + common);
            String words =
                    lastWords(one.substring(Math.max(at, start - PrecedingText.MAX_CHARS), start));
            boolean isAtEnd = at + common == one.length() && otherAt + common == other.length();
            if (isAtEnd || words.isEmpty()) {
                break;
            }
            at = PrecedingText.endOfValue(one, at + common);
            otherAt = PrecedingText.endOfValue(other, otherAt + common);
            // One entry accepts a long value wherever the page repeats it.
            if (values.add(one.substring(start, at)) || at - start < PageText.MIN_UNIQUE_CHARS) {
                texts.add(words);
            }
        }
        return List.copyOf(texts);
    }

    private static int commonChars(String one, int at, String other, int otherAt) {
        int limit = Math.min(one.length() - at, other.length() - otherAt);
        int count = 0;
        while (count < limit && one.charAt(at + count) == other.charAt(otherAt + count)) {
            count++;
        }
        return count;
    }

    private static int startOfValue(String text, int floor, int difference) {
        int start = difference;
        while (start > floor && PrecedingText.isInValue(text.charAt(start - 1))) {
            start--;
        }
        Matcher words = LEADING_WORDS.matcher(text).region(start, difference);
        return words.lookingAt() ? words.end() : start;
    }

    /** Returns the last few words of a text. Those with digits may differ from page to page. */
    private static String lastWords(String text) {
        String clause =
                CLAUSE_END
                        .splitAsStream(UP_TO_GAP.matcher(text).replaceFirst(""))
                        .map(PrecedingText::wordsOf)
                        .reduce("", (earlier, later) -> later.isEmpty() ? earlier : later);
        List<String> kept = new ArrayList<>();
        int chars = 0;
        for (String word : List.of(clause.split(" ", -1)).reversed()) {
            chars += word.length() + 1;
            boolean hasDigit = word.chars().anyMatch(Tokens::isDigit);
            if (kept.size() == MAX_WORDS || chars > MAX_CHARS || (hasDigit && !kept.isEmpty())) {
                break;
            }
            kept.addFirst(word);
        }
        return String.join(" ", kept);
    }
}
