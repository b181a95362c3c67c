package io.neurocache.edge.http.glob;

import io.neurocache.base.Check;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.GlobAutomaton.Spelling;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A compiled glob pattern that matches keys, used to select a route.
 *
 * <table>
 * <caption>Syntax</caption>
 * <tr><th>pattern</th><th>matches</th></tr>
 * <tr><td>{@code *}</td><td>any characters within one segment, or none</td></tr>
 * <tr><td>{@code **}</td><td>any characters, including {@code /}</td></tr>
 * <tr><td>{@code **}{@code /}</td><td>at the start of a segment: zero or more whole segments, so {@code a/**}{@code /b} matches {@code a/b}</td></tr>
 * <tr><td>{@code ?}</td><td>one character except {@code /}</td></tr>
 * <tr><td>{@code [a-z]}, {@code [!a-z]}</td><td>one character in or outside the class, never {@code /}</td></tr>
 * <tr><td>{@code {a,b}}</td><td>either pattern; may be empty and may be nested</td></tr>
 * <tr><td>{@code \*}</td><td>the character itself</td></tr>
 * </table>
 *
 * <p>Keys have no leading slash. A pattern that starts with <code>*.</code> and has no {@code /},
 * such as {@code *.js}, matches the last segment at any depth. A leading {@code /} anchors it at
 * the top, as in a {@code .gitignore}. Matching is case-sensitive, except in the methods that say
 * otherwise.
 *
 * <p>The pattern is compiled to one automaton whose states are bits (the shift-and algorithm), so a
 * match reads each character of the key once. The cost is the length of the key times the number of
 * 64-bit words that hold the states. Patterns of up to 64 states match without allocating.
 */
public final class Glob {
    public static final int MAX_PATTERN_CHARS = 1024;

    private static final Pattern ENCODED = Pattern.compile("(?:%[0-9A-Fa-f]{2})+");
    private static final Pattern SPECIAL = Pattern.compile("[*?\\[\\]{},!\\\\-]");

    private final String pattern;
    private final boolean everything;
    private final GlobAutomaton automaton;
    private final List<List<GlobElement>> alternatives;
    private final Spelling spelling;

    /** Built at its first use. Threads that race build equal ones. */
    private volatile @Nullable GlobAutomaton loose;

    private volatile @Nullable Glob folders;

    private Glob(String pattern, List<List<GlobElement>> alternatives, Spelling spelling) {
        this.pattern = pattern;
        this.everything = alternatives.contains(List.of(GlobElement.ANY));
        this.automaton = new GlobAutomaton(alternatives, Spelling.EXACT);
        this.alternatives = alternatives;
        this.spelling = spelling;
    }

    /**
     * Compiles a pattern.
     *
     * @throws IllegalArgumentException when the pattern is empty, too long or malformed; the
     *     message gives the error and its position, counted from 1
     */
    public static Glob of(String pattern) {
        return compile(pattern, decoded(pattern), GlobElement::parse, Spelling.PATH);
    }

    /**
     * Returns a pattern for decoded paths. Patterns may be written as in a URL, with {@code %20}
     * for a space.
     */
    private static String decoded(String pattern) {
        return ENCODED.matcher(pattern)
                .replaceAll(encoded -> {
                    String text = UrlPath.decoded(encoded.group());
                    return Matcher.quoteReplacement(SPECIAL.matcher(text).replaceAll("\\\\$0"));
                });
    }

    private static Glob compile(
            String pattern,
            String source,
            UnaryOperator<List<GlobElement>> parser,
            Spelling spelling) {
        Check.argument(!pattern.isEmpty(), "a pattern must not be empty");
        Check.argument(
                pattern.length() <= MAX_PATTERN_CHARS,
                "a pattern may have at most " + MAX_PATTERN_CHARS + " characters");
        return new Glob(
                pattern, new GlobScanner(source).scan().stream().map(parser).toList(), spelling);
    }

    /**
     * Compiles a pattern for texts that are not paths: every {@code *} matches any characters, and
     * neither {@code *.} nor a leading slash has a special meaning.
     *
     * @throws IllegalArgumentException as {@link #of}
     */
    public static Glob ofText(String pattern) {
        return compile(pattern, pattern, GlobElement::parseText, Spelling.TEXT);
    }

    /** Compiles a pattern for the names of fields, cookies and parameters, like {@link #ofText}. */
    public static Glob ofName(String pattern) {
        return compile(pattern, pattern, GlobElement::parseText, Spelling.NAME);
    }

    public String pattern() {
        return pattern;
    }

    /** Returns whether the whole key matches. */
    public boolean matches(CharSequence key) {
        return matches(key, 0, key.length());
    }

    /** Does the same for a part of a text; {@code end} is exclusive. */
    public boolean matches(CharSequence text, int start, int end) {
        Objects.checkFromToIndex(start, end, text.length());
        return everything || automaton.matches(text, start, end);
    }

    /** Returns whether a text matches in any case, or in another {@link Spelling}. */
    public boolean matchesLoosely(String text) {
        return matchesLoosely(text, 0, text.length());
    }

    public boolean matchesLoosely(String text, int start, int end) {
        return loose().matches(text, start, end);
    }

    private GlobAutomaton loose() {
        GlobAutomaton built = loose;
        if (built == null) {
            built = new GlobAutomaton(alternatives, spelling);
            loose = built;
        }
        return built;
    }

    /** Returns whether some server could take a path for one that matches. */
    public boolean matchesAnyReading(UrlPath path) {
        if (everything || path.isAmbiguous()) {
            return true;
        }
        List<String> readings = path.readings();
        for (int index = 0; index < readings.size(); index++) {
            String reading = readings.get(index);
            if (matchesLoosely(reading)
                    || (reading.endsWith("/")
                            && matchesLoosely(reading, 0, reading.length() - 1))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether some server could take a path for one that matches, or for one below it. So
     * {@code /admin} covers {@code /Admin/users}, but not {@code /administrator}.
     */
    public boolean coversAnyReading(UrlPath path) {
        if (everything || path.isAmbiguous()) {
            return true;
        }
        List<String> readings = path.readings();
        for (int index = 0; index < readings.size(); index++) {
            if (loose().matchesPathOrParent(readings.get(index))) {
                return true;
            }
        }
        return false;
    }

    /** Like {@link #matchesAnyReading}, but also for the folders that the pattern names. */
    public boolean matchesAsFolder(UrlPath path) {
        Glob built = folders;
        if (built == null) {
            built = new Glob(pattern, alternatives, Spelling.FOLDER);
            folders = built;
        }
        return path.literal().isEmpty() || built.matchesAnyReading(path);
    }

    /**
     * Returns whether every server takes a path for one that matches. A pattern that itself
     * continues after a PHP script is meant for the readings that do so, too.
     */
    public boolean matchesEveryReading(UrlPath path) {
        if (everything || path.isAmbiguous()) {
            return everything;
        }
        List<String> readings =
                pattern.contains(UrlPath.SCRIPT) ? path.readingsWithPathInfo() : path.readings();
        for (int index = 0; index < readings.size(); index++) {
            if (!matches(readings.get(index))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether this pattern surely matches every key that another one matches: it matches
     * everything, is the same, or is like {@code img/**} and the other one begins with that folder.
     */
    public boolean covers(Glob other) {
        if (everything || pattern.equals(other.pattern)) {
            return true;
        }
        String own = withoutSlash(pattern);
        String folder = own.substring(0, Math.max(0, own.length() - 2));
        return own.endsWith("/**")
                && withoutSlash(other.pattern).startsWith(folder)
                && !folder.matches(".*[*?\\[{\\\\].*");
    }

    private static String withoutSlash(String pattern) {
        return pattern.startsWith("/") ? pattern.substring(1) : pattern;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Glob glob && glob.pattern.equals(pattern);
    }

    @Override
    public int hashCode() {
        return pattern.hashCode();
    }

    @Override
    public String toString() {
        return pattern;
    }
}
