package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.model.config.PrecedingText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The random values in one render of a page. A value that differs between two renders may be a
 * session, which all readers of a cached copy would share.
 *
 * <p>A value is a run of Base64 or hexadecimal characters that has at least 16 characters apart
 * from its ordinary words. That definition is generous, because it must not miss a session that
 * consists only of letters or only of digits. It also covers the hashes in file names, but those
 * are the same in every render and cost nothing.
 *
 * <p>CSRF tokens and the nonces of a Content Security Policy are left out, and so are the values
 * that the operator has accepted.
 */
final class RandomValues {
    static final int MIN_CHARS = 16;

    /** The result for a page whose values do not matter. */
    static final RandomValues NONE = new RandomValues("", List.of(), /* hasCsrfToken= */ false);

    /**
     * The most values whose surroundings are examined, which limits the time for a page that lists
     * many hashes. Later values count as random whatever precedes them.
     */
    private static final int MAX_EXAMINED = 2_048;

    private static final int MAX_TAG_CHARS = 512;
    private static final int MAX_SUGGESTED_WORDS = 3;
    private static final int MAX_SUGGESTED_CHARS = 48;

    /** Matches the escapes of {@code +} and {@code /} in URLs, HTML and JSON. */
    private static final Pattern ESCAPE =
            Pattern.compile("%2[bBfF]|&#(?:0?4[37]|x2[bBfF]);|\\\\{1,3}(?:/|u002[bBfF])");

    /** Matches any other escape, whose digits must not be mistaken for the start of a value. */
    private static final Pattern OTHER_ESCAPE =
            Pattern.compile("%\\p{XDigit}{2}|&#?\\w{1,8};|\\\\(?:u\\p{XDigit}{4}|[nrt])");

    private static final String SEPARATORS = "+/-_";

    private static final Pattern CSRF_NAME =
            Pattern.compile("(?i)csrf|xsrf|authenticity|verificationtoken|forgery|\\b_token\\b");

    private static final Pattern NONCE_NAME = Pattern.compile("(?i)csp[-_]?nonce");

    /** Matches the whole number before the digits of a decimal fraction. */
    private static final Pattern WHOLE_NUMBER = Pattern.compile("(?<!\\w)\\d++\\.$");

    /** Matches the end of the text between a name and its value, as in {@code name": "}. */
    private static final Pattern ASSIGNMENT = Pattern.compile("[=:(,]\\W{0,16}$");

    private static final Pattern NAME_ATTRIBUTE =
            Pattern.compile("(?i)\\b(?:name|property)\\s*+=\\W{0,4}+([^\\s\"'\\\\>]++)");

    private static final Pattern HIDDEN_INPUT =
            Pattern.compile("(?is)input\\b.*\\btype\\s*+=\\W{0,4}+hidden");

    private static final Pattern CLAUSE_END = Pattern.compile("[<,;{\\n]");

    private final String html;
    private final List<Value> values;
    private final boolean hasCsrfToken;

    /**
     * A value without its escapes.
     *
     * @param start the index in the page at which the value begins
     */
    private record Value(String text, int start) {
        /** Returns the index after any words at the start, as in {@code chart-3f9a…}. */
        int startOfRandomPart() {
            int at = 0;
            while (at < text.length()
                    && (isSeparator(text.charAt(at)) || isWord(text, at, endOfPart(text, at)))) {
                at = Math.max(at + 1, endOfPart(text, at));
            }
            return start + at;
        }
    }

    private RandomValues(String html, List<Value> values, boolean hasCsrfToken) {
        this.html = html;
        this.values = values;
        this.hasCsrfToken = hasCsrfToken;
    }

    /**
     * Finds the values in a page, in time proportional to its length.
     *
     * @param html the decoded body, with one character for each byte
     * @param target the requested path and query. A value that the page repeats from there is not a
     *     session that the application has made up.
     */
    static RandomValues in(
            String html, Fields response, String target, List<PrecedingText> accepted) {
        List<Value> found = find(html);
        Set<String> harmless = new HashSet<>();
        String policies =
                (response.all("Content-Security-Policy")
                                + " "
                                + response.all("Content-Security-Policy-Report-Only"))
                        .replace('+', '/');
        find(target).forEach(value -> harmless.add(value.text));
        boolean hasCsrfToken = false;
        for (Value value : found.subList(0, Math.min(found.size(), MAX_EXAMINED))) {
            String name = nameOf(html, value);
            boolean isCsrfToken = CSRF_NAME.matcher(name).find();
            hasCsrfToken |= isCsrfToken;
            if (isCsrfToken
                    || isNonce(html, value, name, policies)
                    || isAccepted(html, value, accepted)) {
                harmless.add(value.text);
            }
        }
        found.removeIf(value -> harmless.contains(value.text));
        return new RandomValues(html, found, hasCsrfToken);
    }

    private static List<Value> find(String html) {
        List<Value> found = new ArrayList<>();
        Matcher escape = ESCAPE.matcher(html);
        Matcher otherEscape = OTHER_ESCAPE.matcher(html);
        int start = 0;
        int at = 0;
        boolean hasEscape = false;
        while (at <= html.length()) {
            char c = at < html.length() ? html.charAt(at) : ' ';
            if (isInValue(c)) {
                at++;
            } else if (isEscapeAt(escape, c, at, html.length())) {
                at = escape.end();
                hasEscape = true;
            } else {
                if (at - start >= MIN_CHARS) {
                    String run = html.substring(start, at);
                    String text = hasEscape ? ESCAPE.matcher(run).replaceAll("/") : run;
                    if (isRandom(text)) {
                        found.add(new Value(text.replace('+', '/'), start));
                    }
                }
                at = isEscapeAt(otherEscape, c, at, html.length()) ? otherEscape.end() : at + 1;
                start = at;
                hasEscape = false;
            }
        }
        return found;
    }

    /**
     * Returns whether a run of characters has enough of them in a row that do not form words.
     * Base64 now and then forms a word by chance, so a word does not end the row if the cases are
     * mixed.
     */
    private static boolean isRandom(String text) {
        int rowStart = -1;
        int longestRow = 0;
        int total = 0;
        boolean hasUpper = false;
        boolean hasLower = false;
        int end;
        for (int start = 0; start < text.length(); start = end + 1) {
            end = endOfPart(text, start);
            if (isWord(text, start, end)) {
                rowStart = -1;
                continue;
            }
            total += end - start + (rowStart < 0 ? 0 : 1);
            rowStart = rowStart < 0 ? start : rowStart;
            longestRow = Math.max(longestRow, end - rowStart);
            for (int at = start; at < end; at++) {
                hasUpper |= Character.isUpperCase(text.charAt(at));
                hasLower |= Character.isLowerCase(text.charAt(at));
            }
        }
        return (hasUpper && hasLower ? total : longestRow) >= MIN_CHARS;
    }

    private static int endOfPart(String text, int start) {
        int end = start;
        while (end < text.length() && !isSeparator(text.charAt(end))) {
            end++;
        }
        return end;
    }

    private static boolean isSeparator(char c) {
        return SEPARATORS.indexOf(c) >= 0;
    }

    /** Returns whether a part is cased like a word. Hexadecimal digits may be part of a UUID. */
    private static boolean isWord(String text, int start, int end) {
        if (end - start < 3 || end - start >= MIN_CHARS) {
            return false;
        }
        boolean isHexadecimal = true;
        for (int at = start; at < end; at++) {
            char c = text.charAt(at);
            if (at == start ? !Character.isLetter(c) : !Character.isLowerCase(c)) {
                return false;
            }
            isHexadecimal &= Character.digit(c, 16) >= 0;
        }
        return !isHexadecimal;
    }

    private static boolean isEscapeAt(Matcher escape, char first, int at, int end) {
        return (first == '%' || first == '&' || first == '\\')
                && escape.region(at, end).lookingAt();
    }

    /** Returns whether a character occurs in Base64, in its variant for URLs, or in a UUID. */
    static boolean isInValue(char c) {
        return Tokens.isAlphanumericOr(SEPARATORS, c);
    }

    /**
     * Returns the name to which a value is assigned, or an empty string. For the content of a
     * {@code meta} or {@code input} element, that is the element's name.
     */
    private static String nameOf(String html, Value value) {
        String before = textBefore(html, value.start).replace("&quot;", "\"");
        if (!ASSIGNMENT.matcher(before).find()) {
            return "";
        }
        String words = PrecedingText.wordsOf(before.replace('.', '_'));
        String name = words.substring(words.lastIndexOf(' ') + 1);
        if (!name.equalsIgnoreCase("content") && !name.equalsIgnoreCase("value")) {
            // A leading underscore is not part of a word, but is all that marks Laravel's token.
            return before.startsWith("_", before.lastIndexOf(name) - 1) ? "_" + name : name;
        }
        String tag = tagAround(html, value);
        Matcher attribute = NAME_ATTRIBUTE.matcher(tag);
        String field = attribute.find() ? attribute.group(1) : "";
        // The rules for forms decide about a hidden field that they take for a CSRF token.
        return HIDDEN_INPUT.matcher(tag).lookingAt() && FormFinder.isTokenField(field)
                ? "csrf"
                : field;
    }

    private static String tagAround(String html, Value value) {
        String before = html.substring(Math.max(0, value.start - MAX_TAG_CHARS), value.start);
        int limit = Math.min(html.length(), value.start + value.text.length() + MAX_TAG_CHARS);
        return before.substring(before.lastIndexOf('<') + 1)
                + html.substring(value.start, Tokens.indexOf(html, '>', value.start, limit));
    }

    private static boolean isNonce(String html, Value value, String name, String policies) {
        return (name.equals("nonce") && textBefore(html, value.start).contains(" nonce="))
                || NONCE_NAME.matcher(name).matches()
                || value.text.startsWith("nonce-")
                || policies.contains("'nonce-" + value.text);
    }

    private static boolean isAccepted(String html, Value value, List<PrecedingText> accepted) {
        if (accepted.isEmpty()) {
            return false;
        }
        String beforeValue = PrecedingText.wordsOf(textBefore(html, value.start));
        String beforePart = PrecedingText.wordsOf(textBefore(html, value.startOfRandomPart()));
        return accepted.stream().anyMatch(text -> text.ends(beforeValue) || text.ends(beforePart));
    }

    private static String textBefore(String html, int index) {
        String before = html.substring(Math.max(0, index - PrecedingText.MAX_CHARS), index);
        return before.endsWith(".") ? WHOLE_NUMBER.matcher(before).replaceFirst("") : before;
    }

    boolean hasCsrfToken() {
        return hasCsrfToken;
    }

    /** Returns the distinct hashes of the values, in ascending order. */
    int[] hashes() {
        return values.stream()
                .mapToInt(value -> value.text.hashCode())
                .sorted()
                .distinct()
                .toArray();
    }

    /** Returns a hash of all values that does not depend on their order. */
    int digest() {
        return Arrays.hashCode(hashes());
    }

    /**
     * Returns an entry for {@code ignore-random} that accepts the first value that an earlier
     * render lacked. The result is empty if there is no such value, or if no word precedes it.
     *
     * @param earlier the {@link #hashes} of the earlier render
     */
    String textBeforeNewValue(int[] earlier) {
        return values.stream()
                .filter(value -> Arrays.binarySearch(earlier, value.text.hashCode()) < 0)
                .findFirst()
                .map(value -> lastWords(textBefore(html, value.startOfRandomPart())))
                .orElse("");
    }

    /** Returns the last few words of a text, without any that may differ in the next render. */
    private static String lastWords(String text) {
        String clause =
                CLAUSE_END
                        .splitAsStream(text)
                        .map(PrecedingText::wordsOf)
                        .reduce("", (earlier, later) -> later.isEmpty() ? earlier : later);
        List<String> kept =
                Arrays.asList(clause.split(" ", -1)).reversed().stream()
                        .takeWhile(word -> word.chars().noneMatch(Tokens::isDigit))
                        .limit(MAX_SUGGESTED_WORDS)
                        .collect(Collectors.toCollection(ArrayList::new));
        while (String.join(" ", kept).length() > MAX_SUGGESTED_CHARS) {
            kept.removeLast();
        }
        return String.join(" ", kept.reversed());
    }
}
