package io.neurocache.edge.http.glob;

import io.neurocache.base.Check;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.GlobAutomaton.MatchMode;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A compiled glob pattern, which routes use to match paths and object keys. Instances are
 * thread-safe.
 *
 * <table>
 *   <caption>Syntax</caption>
 *   <tr><th>pattern</th><th>matches</th></tr>
 *   <tr><td>{@code *}</td><td>zero or more characters within a single segment</td></tr>
 *   <tr><td>{@code **}</td><td>zero or more characters, including {@code /}</td></tr>
 *   <tr><td>{@code **}{@code /}</td><td>zero or more whole segments when it starts a segment, so
 *       {@code a/**}{@code /b} matches {@code a/b}</td></tr>
 *   <tr><td>{@code ?}</td><td>any single character except {@code /}</td></tr>
 *   <tr><td>{@code [a-z]}, {@code [!a-z]}</td><td>a single character that is in (or not in) the
 *       class, but never {@code /}</td></tr>
 *   <tr><td>{@code {a,b}}</td><td>any of the alternatives, which may be empty or nested</td></tr>
 *   <tr><td>{@code \*}</td><td>the escaped character itself</td></tr>
 * </table>
 *
 * <p>Keys are matched without a leading slash. A pattern that starts with <code>*.</code> and
 * contains no {@code /}, such as {@code *.js}, matches the last segment at any depth. As in a
 * {@code .gitignore} file, a leading {@code /} anchors the pattern at the root. Matching is
 * case-sensitive unless a method is documented otherwise.
 *
 * <p>The pattern is compiled to a bit-parallel automaton (the shift-and algorithm), which reads
 * each character of the key once. The cost of a match is proportional to the key's length times the
 * number of 64-bit words needed to hold the states. A pattern of Latin-1 characters is matched
 * without allocating if each of its alternatives needs at most 64 states.
 */
public final class Glob {
    public static final int MAX_PATTERN_CHARS = 1024;

    private static final Pattern ENCODED = Pattern.compile("(?:%[0-9A-Fa-f]{2})+");
    private static final Pattern SPECIAL = Pattern.compile("[*?\\[\\]{},!\\\\-]");

    private final String pattern;
    private final boolean everything;
    private final List<List<GlobElement>> alternatives;
    private final MatchMode mode;

    /**
     * The automaton for exact matching. Like the one for loose matching, it is built lazily,
     * because most redirects are rarely requested. A race is harmless because every thread builds
     * an equivalent automaton.
     */
    private volatile @Nullable GlobAutomaton exact;

    private volatile @Nullable GlobAutomaton loose;
    private volatile @Nullable Glob folders;

    private Glob(String pattern, List<List<GlobElement>> alternatives, MatchMode mode) {
        this.pattern = pattern;
        this.everything = alternatives.contains(List.of(GlobElement.ANY));
        this.alternatives = alternatives;
        this.mode = mode;
    }

    /**
     * Compiles a pattern for paths.
     *
     * @throws IllegalArgumentException if the pattern is empty, too long or malformed. For a syntax
     *     error, the message includes the error's one-based position.
     */
    public static Glob of(String pattern) {
        return compile(pattern, decoded(pattern), GlobElement::parse, MatchMode.PATH);
    }

    /**
     * Decodes percent-escapes such as {@code %20} in a pattern, because patterns are matched
     * against decoded paths. Decoded metacharacters are escaped so that they match literally.
     */
    static String decoded(String pattern) {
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
            MatchMode mode) {
        Check.argument(!pattern.isEmpty(), "a pattern must not be empty");
        Check.argument(
                pattern.length() <= MAX_PATTERN_CHARS,
                "a pattern must not exceed " + MAX_PATTERN_CHARS + " characters");
        List<List<GlobElement>> alternatives =
                new GlobScanner(source).scan().stream().map(parser).map(List::copyOf).toList();
        GlobAutomaton.countStates(alternatives);
        return new Glob(pattern, alternatives, mode);
    }

    /**
     * Compiles a pattern for strings other than paths. In such a pattern, {@code *} also matches
     * slashes, and a leading {@code *.} or slash has no special meaning.
     *
     * @throws IllegalArgumentException if the pattern is empty, too long or malformed
     */
    public static Glob ofText(String pattern) {
        return compile(pattern, pattern, GlobElement::parseText, MatchMode.TEXT);
    }

    /**
     * Compiles a pattern for header, cookie or parameter names, using the same syntax as {@link
     * #ofText}.
     */
    public static Glob ofName(String pattern) {
        return compile(pattern, pattern, GlobElement::parseText, MatchMode.NAME);
    }

    /**
     * Compiles a pattern for query parameter names that have been percent-decoded and had their
     * spaces replaced with plus signs. The pattern is normalized in the same way, and otherwise has
     * the same syntax as in {@link #ofText}.
     *
     * @throws IllegalArgumentException if the pattern is empty, too long or malformed
     */
    public static Glob ofParameter(String pattern) {
        String source = decoded(pattern).replace(' ', '+');
        return compile(pattern, source, GlobElement::parseText, MatchMode.TEXT);
    }

    public String pattern() {
        return pattern;
    }

    List<List<GlobElement>> alternatives() {
        return alternatives;
    }

    /** Returns whether the entire text matches at least one of the patterns. */
    public static boolean anyMatches(List<Glob> patterns, String text) {
        for (int index = 0; index < patterns.size(); index++) {
            if (patterns.get(index).matches(text)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the entire key matches this pattern. */
    public boolean matches(CharSequence key) {
        return matches(key, 0, key.length());
    }

    /**
     * Returns whether the characters from {@code start} (inclusive) to {@code end} (exclusive)
     * match this pattern.
     */
    public boolean matches(CharSequence text, int start, int end) {
        Objects.checkFromToIndex(start, end, text.length());
        return everything || exact().matches(text, start, end);
    }

    private GlobAutomaton exact() {
        GlobAutomaton built = exact;
        if (built == null) {
            built = new GlobAutomaton(alternatives, MatchMode.EXACT);
            exact = built;
        }
        return built;
    }

    /**
     * Returns whether a string matches this pattern, ignoring case. A path pattern also tolerates a
     * missing trailing slash, and a name pattern treats separators such as {@code -} and {@code _}
     * as equal.
     */
    public boolean matchesLoosely(String text) {
        return matchesLoosely(text, 0, text.length());
    }

    /**
     * Returns whether the characters from {@code start} (inclusive) to {@code end} (exclusive)
     * {@linkplain #matchesLoosely(String) match loosely}.
     */
    public boolean matchesLoosely(String text, int start, int end) {
        return loose().matches(text, start, end);
    }

    private GlobAutomaton loose() {
        GlobAutomaton built = loose;
        if (built == null) {
            built = new GlobAutomaton(alternatives, mode);
            loose = built;
        }
        return built;
    }

    /**
     * Returns whether any server might interpret the path in a way that matches this pattern,
     * ignoring case.
     *
     * @see UrlPath#readings
     */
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
     * Returns whether any interpretation of the path, or of one of its parent directories, matches
     * this pattern, ignoring case. For example, {@code /admin} covers {@code /Admin/users} but not
     * {@code /administrator}.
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

    /**
     * Works like {@link #matchesAnyReading}, but also accepts the pattern's parent directories. For
     * example, the pattern {@code /a/b/c} accepts the path {@code /a/b}.
     */
    public boolean matchesAsFolder(UrlPath path) {
        Glob built = folders;
        if (built == null) {
            built = new Glob(pattern, alternatives, MatchMode.FOLDER);
            folders = built;
        }
        return path.literal().isEmpty() || built.matchesAnyReading(path);
    }

    /**
     * Returns whether the path matches this pattern no matter how a server interprets the path. If
     * the pattern continues past a PHP script, as in {@code /index.php/a}, only interpretations
     * that keep the whole path are considered.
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
     * Returns whether this pattern is known to match every key that the other pattern matches. The
     * check is conservative and recognizes only three cases: this pattern matches everything, the
     * patterns are equal, or this pattern has the form {@code img/**} and the other pattern starts
     * with the same directory.
     */
    public boolean covers(Glob other) {
        if (everything || pattern.equals(other.pattern)) {
            return true;
        }
        String folder = coveredFolder();
        return folder != null && withoutSlash(other.pattern).startsWith(folder);
    }

    /** Returns {@code img/} for a pattern such as {@code /img/**}, and null for other forms. */
    private @Nullable String coveredFolder() {
        String own = withoutSlash(pattern);
        if (!own.endsWith("/**")) {
            return null;
        }
        String folder = own.substring(0, own.length() - 2);
        return folder.chars().anyMatch(c -> "*?[{\\".indexOf(c) >= 0) ? null : folder;
    }

    /** Returns a key that is among the {@link #keysOfCovering} of each pattern that this covers. */
    public String coverKey() {
        return everything ? "" : Objects.requireNonNullElse(coveredFolder(), pattern);
    }

    /** Returns the {@link #coverKey} of every pattern that may {@linkplain #covers cover} this. */
    public Set<String> keysOfCovering() {
        Set<String> keys = new HashSet<>(List.of("", coverKey()));
        String own = withoutSlash(pattern);
        for (int slash = own.indexOf('/'); slash >= 0; slash = own.indexOf('/', slash + 1)) {
            keys.add(own.substring(0, slash + 1));
        }
        return keys;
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
