package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.Glob;
import java.net.InetAddress;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A rule condition that matches a header, cookie or query parameter by its name and, optionally,
 * its value.
 *
 * <p>The match is {@linkplain Match#LITERAL literal} if the name and value match exactly as sent.
 * It is {@linkplain Match#CERTAIN certain} if, in addition, the same name does not also appear with
 * a non-matching value. It is {@linkplain Match#POSSIBLE possible} if the request matches only
 * after allowing for these variations, which common servers accept:
 *
 * <ul>
 *   <li>differences in case, percent-encoding, surrounding whitespace, and quotes around values;
 *   <li>names in which spaces and the characters {@code _-.+[} are interchanged, and names of the
 *       form {@code name[index]} (PHP, CGI);
 *   <li>alternative separators, namely commas between cookies or header values, whitespace or
 *       non-ASCII bytes between cookies, and semicolons between query parameters.
 * </ul>
 *
 * <p>For GET and HEAD requests, a condition that matches every cookie ignores the cookies that are
 * {@linkplain Credentials known to be harmless}. Otherwise, an analytics cookie would cause every
 * returning visitor to match.
 *
 * <p>Matching takes linear time.
 *
 * @param value the pattern for the value, or null to accept any value
 */
public record NamedPattern(Place place, Glob name, @Nullable Glob value)
        implements Conditions.Condition {
    /**
     * The part of the request to search. In lower case, each constant's name is the corresponding
     * key in origins.yaml.
     */
    public enum Place implements Flaw.Finder {
        HEADER(NameKind.HEADER, NameKind.HEADER_VALUE),
        COOKIE(NameKind.COOKIE, NameKind.COOKIE_VALUE),
        QUERY(NameKind.PARAMETER, NameKind.PARAMETER_VALUE);

        private final NameKind names;
        private final NameKind values;

        Place(NameKind names, NameKind values) {
            this.names = names;
            this.values = values;
        }

        @Override
        public Optional<Flaw> find(String condition) {
            String[] parts = condition.split("=", 2);
            Optional<Flaw> ofValue = parts.length == 1 ? Optional.empty() : values.find(parts[1]);
            return NameKind.mostSerious(
                    Stream.concat(names.find(parts[0]).stream(), ofValue.stream()));
        }
    }

    // Bit flags that record what the search has found in a request.
    private static final int AS_WRITTEN = 1;
    private static final int LOOSE_MATCH = 2;
    private static final int WITH_OTHER_VALUE = 4;

    /**
     * Parses a condition of the form {@code name} or {@code name=value}. Wildcards are allowed
     * everywhere except in header names.
     */
    static NamedPattern parse(Place place, String text) {
        String[] parts = text.split("=", 2);
        Check.argument(
                place != Place.HEADER || (Tokens.isToken(parts[0]) && !parts[0].contains("*")),
                "must be a header name, or NAME=PATTERN to match the header's value");
        return new NamedPattern(
                place, Glob.ofName(parts[0]), parts.length == 1 ? null : Glob.ofText(parts[1]));
    }

    @Override
    public Match match(RequestHead request, @Nullable InetAddress client) {
        return match(request);
    }

    /** Returns the degree of certainty with which a request has a matching name and value. */
    public Match match(RequestHead request) {
        int found = 0;
        if (place == Place.QUERY) {
            int mark = request.target().indexOf('?');
            found = mark < 0 ? 0 : findInList(request.target(), mark + 1, '&', ';');
        } else {
            Fields fields = request.fields();
            for (int index = 0; index < fields.count(); index++) {
                String field = fields.name(index);
                String line = fields.value(index);
                boolean isCookie = field.equalsIgnoreCase("Cookie");
                if (isCookie && request.isRead() && isForAnyCookie()) {
                    line = Credentials.withoutHarmlessCookies(line);
                    if (line.isEmpty()) {
                        continue;
                    }
                }
                if (place == Place.HEADER) {
                    found |= findInField(field, line);
                } else if (isCookie) {
                    found |= findInList(line, 0, ';', ',');
                }
            }
        }
        if ((found & AS_WRITTEN) != 0) {
            return (found & WITH_OTHER_VALUE) == 0 ? Match.CERTAIN : Match.LITERAL;
        }
        return (found & LOOSE_MATCH) == 0 ? Match.NONE : Match.POSSIBLE;
    }

    /**
     * Returns whether this condition matches cookies in general, as {@code "*"} does, rather than a
     * specific cookie.
     */
    private boolean isForAnyCookie() {
        if (place == Place.HEADER && !name.matchesLoosely("Cookie")) {
            return false;
        }
        Glob cookies = place == Place.HEADER ? value : name;
        String pattern = cookies == null ? "" : cookies.pattern();
        for (int at = 0; at < pattern.length(); at++) {
            if (Character.isLetterOrDigit(pattern.charAt(at))) {
                return false;
            }
        }
        return true;
    }

    private int findInField(String field, String line) {
        if (!name.matchesLoosely(field)) {
            return 0;
        }
        if (value != null
                && isWordSearch(value.pattern())
                && line.indexOf('%') < 0
                && !value.matchesLoosely(line)) {
            // If the whole header line does not contain the word, there is no need to split it.
            return WITH_OTHER_VALUE;
        }
        int found = findValue(field.equalsIgnoreCase(name.pattern()), line);
        if (value != null && line.indexOf(',') >= 0) {
            for (String member : line.split(",", -1)) {
                found |= findValue(false, member) & LOOSE_MATCH;
            }
        }
        return found;
    }

    /** Returns whether a pattern has the form {@code *word*} or <code>*{word,other}*</code>. */
    private static boolean isWordSearch(String pattern) {
        for (int at = 1; at < pattern.length() - 1; at++) {
            char next = pattern.charAt(at);
            if (!Character.isLetterOrDigit(next) && "{,}".indexOf(next) < 0) {
                return false;
            }
        }
        return pattern.startsWith("*") && pattern.endsWith("*");
    }

    /**
     * Searches a list of {@code name=value} pairs. Each pair is also split at {@code rare}, an
     * alternative separator that only some servers recognize.
     */
    private int findInList(String list, int from, char separator, char rare) {
        int found = 0;
        int end;
        for (int start = from; start < list.length(); start = end + 1) {
            end = Tokens.indexOf(list, separator, start, list.length());
            while (start < end && list.charAt(start) == ' ') {
                start++;
            }
            found |= findInPair(list, start, end);
            if (partEnd(list, rare, start, end) < end) {
                int partEnd;
                for (int part = start; part < end; part = partEnd + 1) {
                    partEnd = partEnd(list, rare, part, end);
                    found |= findInPair(list, part, partEnd) & ~AS_WRITTEN;
                }
            }
        }
        return found;
    }

    /**
     * Returns the index of the next alternative separator, or {@code end}. Whitespace and non-ASCII
     * characters count as separators, because Python's parsers split cookies at whitespace or trim
     * Unicode whitespace from their names.
     */
    private static int partEnd(String list, char rare, int start, int end) {
        int at = start;
        while (at < end && list.charAt(at) != rare && Tokens.isVisible(list.charAt(at))) {
            at++;
        }
        return at;
    }

    private int findInPair(String list, int start, int end) {
        int nameEnd = Tokens.indexOf(list, '=', start, end);
        if (start == end
                || !(name.matchesLoosely(list, start, nameEnd)
                        || isOtherName(list, start, nameEnd))) {
            return 0;
        }
        return findValue(
                name.matches(list, start, nameEnd),
                value == null ? "" : list.substring(Math.min(nameEnd + 1, end), end));
    }

    private boolean isOtherName(String list, int start, int end) {
        int at = start;
        while (at < end && list.charAt(at) > ' ' && "%+[".indexOf(list.charAt(at)) < 0) {
            at++;
        }
        if (at == end) {
            return false;
        }
        String text = decoded(list.substring(start, end));
        int nameEnd = Tokens.indexOf(text, '\0', 0, text.length());
        text = text.substring(0, nameEnd).trim();
        return name.matchesLoosely(text)
                || name.matchesLoosely(text, 0, Tokens.indexOf(text, '[', 0, text.length()));
    }

    private int findValue(boolean isNameAsWritten, String text) {
        if (value == null || value.matches(text)) {
            return isNameAsWritten ? AS_WRITTEN | LOOSE_MATCH : LOOSE_MATCH;
        }
        String bare = text.trim();
        if (bare.length() > 1 && bare.startsWith("\"") && bare.endsWith("\"")) {
            bare = bare.substring(1, bare.length() - 1);
        }
        boolean isOther =
                value.matchesLoosely(bare)
                        || value.matchesLoosely(UrlPath.decoded(bare))
                        || value.matchesLoosely(decoded(bare).trim());
        return isOther ? LOOSE_MATCH | WITH_OTHER_VALUE : WITH_OTHER_VALUE;
    }

    private static String decoded(String text) {
        return UrlPath.decoded(text.replace('+', ' '));
    }

    /** Describes the condition with its value masked, because the value may be a secret. */
    @Override
    public String toString() {
        return Tokens.lower(place.name()) + " " + name + (value == null ? "" : "=***");
    }
}
