package io.neurocache.edge.cache.inspection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.Cookies;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.model.config.PrecedingText;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The text by which two renders of a page are compared. Every difference counts except these:
 *
 * <ul>
 *   <li>the {@linkplain CurrentTimes current time};
 *   <li>the duration of the render;
 *   <li>the nonce of the response's own Content Security Policy;
 *   <li>the values that the operator has listed in {@code ignore-random}.
 * </ul>
 *
 * <p>A value that the response also sets in a cookie is the guest's session, so it always counts,
 * unless that cookie is a CSRF token. The text ends with the headers, apart from those that are
 * known to be harmless, because the readers of a copy would share any session in them.
 *
 * <p>Instances are immutable. Creating one takes time in proportion to the length of the page.
 */
public final class PageText {
    /** Takes the place of a harmless difference. */
    static final char GAP = '\0';

    /** A shorter value may occur in another place by chance. */
    static final int MIN_UNIQUE_CHARS = 8;

    /** The most values that are looked for throughout a page, and the most cookies. */
    private static final int MAX_VALUES = 32;

    private static final int MAX_DURATION_CHARS = 24;

    private static final Pattern DURATION =
            Pattern.compile(
                    "\\d{1,5}+(?:[.,]\\d{1,18}+)?+(?=(?:</\\w{1,9}>)?"
                        + " ?(?:ms|msec|milliseconds)\\b)|\\d\\d?+[.,]\\d{1,18}+(?=(?:</\\w{1,9}>)?"
                        + " ?(?:s|secs?|seconds)\\b)"
                        + "|(?<=[eE]\\W{1,4})(?<=(?i:(?:response|render|execution)_?time)\\W{1,4})"
                        + "\\d{1,5}+(?:\\.\\d{1,18}+)?+(?!\\w)");

    private static final Pattern NONCE =
            Pattern.compile("(?:'|&#39;|&#x27;)nonce-([\\w+/=-]{8,256}+)");

    private static final Pattern META_POLICY =
            Pattern.compile("<meta [^<>]{0,4096}?(?i:content-security-policy)[^<>]{0,4096}+");

    /**
     * Matches the escapes of Base64's {@code +}, {@code /} and {@code =} in URLs, HTML and JSON.
     */
    private static final Pattern ESCAPE =
            Pattern.compile(
                    "(?=[%&\\\\])(?i:(%2b|&#0?43;|&#x2b;|\\\\{1,3}u002b)"
                            + "|(%2f|&#0?47;|&#x2f;|\\\\{1,3}(?:/|u002f))"
                            + "|%3d|&#0?61;|&#x3d;|\\\\{1,3}u003d)");

    private static final Pattern CSRF_NAME = Pattern.compile("(?i)[cx]srf");
    private static final Pattern SECRET_NAME = Pattern.compile("(?i)[cx]srf|sess|token|auth|user");

    /**
     * The response headers that may differ, besides those that are harmless in a request. They
     * describe a response's transfer, age and cost, or identify it and the servers on its way.
     */
    private static final Pattern HARMLESS_NAME =
            Pattern.compile(
                    """
                    Accept-Ranges | Alt-Svc | Vary | (Content|Repr)-(Digest|Encoding|Length|MD5|Range)
                    | Age | Date | ETag | Last-Modified | Surrogate-.* | .*Cache.*
                    | Content-Security-Policy.* | NEL | Report-To | Reporting-Endpoints
                    | .*(Duration|Elapsed|Latency|Time|Timing)(-Ms)? | .*Rate-?Limit.*
                    | .*(Backend|Host|Instance|Node|Pod|Pop|Router|Server|Upstream)(-?Name|-Id)?
                    | X-(Served|Seen)-By | CF-Ray | Akamai-GRN | X-Amz-Id-2 | X-Iinfo | X-MSEdge-Ref
                    | (X-)?Trace(response)? | SPRequestGuid
                    | .*(Req|Trans|Transaction|Unique|Context|Apigw|Upload|Rndr|Eagle|Vercel)-?Id
                    """,
                    Pattern.CASE_INSENSITIVE | Pattern.COMMENTS);

    private final List<String> sessions;

    /** The text without its harmless differences, apart from the current time. */
    private final String text;

    private final CurrentTimes times;

    /**
     * Reads a page.
     *
     * @param html the decoded body, with one character for each byte
     * @param accepted the entries of {@code ignore-random}
     * @param nowMillis the wall-clock time, which counts only if the response has no Date header
     */
    public PageText(String html, Fields response, List<PrecedingText> accepted, long nowMillis) {
        sessions =
                Cookies.setBy(response).stream()
                        .filter(pair -> !CSRF_NAME.matcher(Cookies.name(pair)).find())
                        .map(pair -> unescaped(pair.substring(pair.indexOf('=') + 1)))
                        .filter(value -> value.length() >= MIN_UNIQUE_CHARS)
                        .limit(MAX_VALUES)
                        .toList();
        String page = html + headers(response, accepted);
        text = withoutDurations(withoutValues(page, nonces(html, response), accepted));
        long date = HttpDate.parse(response, "Date", nowMillis);
        times =
                new CurrentTimes(
                        text,
                        Instant.ofEpochMilli(date == HttpDate.INVALID ? nowMillis : date),
                        this::isSession);
    }

    /** Neither the order of the headers nor the case of their names counts. */
    private String headers(Fields response, List<PrecedingText> accepted) {
        List<String> lines = new ArrayList<>();
        response.forEach((name, value) -> {
            if (!name.equalsIgnoreCase("Set-Cookie") && mayCarrySession(name, value, accepted)) {
                lines.add('\n' + Tokens.lower(name) + ": " + value);
            }
        });
        Collections.sort(lines);
        Cookies.setBy(response).stream()
                .filter(pair -> CSRF_NAME.matcher(Cookies.name(pair)).find())
                .forEach(pair -> lines.add('\n' + pair));
        return String.join("", lines);
    }

    private boolean mayCarrySession(String name, String value, List<PrecedingText> accepted) {
        return sessions.stream().anyMatch(value::contains)
                || (!isHarmless(name)
                        && accepted.stream()
                                .noneMatch(entry -> entry.words().equalsIgnoreCase(name)));
    }

    private static boolean isHarmless(String name) {
        return !SECRET_NAME.matcher(name).find()
                && (FieldKind.HOP_BY_HOP.includes(name)
                        || FieldKind.HARMLESS.includes(name)
                        || HARMLESS_NAME.matcher(name).matches());
    }

    private static List<String> nonces(String html, Fields response) {
        Stream<String> inPage =
                html.contains("nonce-")
                        ? META_POLICY.matcher(html).results().limit(1).map(MatchResult::group)
                        : Stream.empty();
        Stream<String> inHeaders =
                Stream.of("Content-Security-Policy", "Content-Security-Policy-Report-Only")
                        .flatMap(name -> response.all(name).stream());
        return Stream.concat(inHeaders, inPage)
                .flatMap(policy -> NONCE.matcher(unescaped(policy)).results())
                .map(nonce -> nonce.group(1))
                .distinct()
                .limit(MAX_VALUES)
                .toList();
    }

    /** Returns a text in which each Base64 value is written in the same way. */
    static String unescaped(String escaped) {
        return ESCAPE.matcher(escaped)
                .replaceAll(
                        escape -> escape.start(1) >= 0 ? "+" : escape.start(2) >= 0 ? "/" : "=");
    }

    /** Removes the nonces and the accepted values, wherever the page repeats them. */
    private String withoutValues(String page, List<String> nonces, List<PrecedingText> accepted) {
        if (nonces.isEmpty() && accepted.isEmpty()) {
            return page;
        }
        String plain = unescaped(page);
        var gaps = new BitSet();
        Set<String> values = new LinkedHashSet<>(nonces);
        values.removeIf(this::isSession);
        for (PrecedingText entry : accepted) {
            entry.forEachValue(
                    plain,
                    (value, start, end) -> {
                        if (!isSession(value)) {
                            gaps.set(start, end);
                            if (value.length() >= MIN_UNIQUE_CHARS && values.size() < MAX_VALUES) {
                                values.add(value);
                            }
                        }
                    });
        }
        values.forEach(value -> markAll(plain, value, gaps));
        return withGaps(plain, gaps);
    }

    private boolean isSession(String value) {
        return sessions.stream()
                .anyMatch(session ->
                        value.contains(session)
                                || (value.length() >= MIN_UNIQUE_CHARS && session.contains(value)));
    }

    private static void markAll(String page, String value, BitSet gaps) {
        for (int at = page.indexOf(value); at >= 0; at = page.indexOf(value, at + value.length())) {
            // Base64 may begin with characters that were taken for the punctuation before a value.
            int start = at;
            while (start > 0
                    && !gaps.get(start - 1)
                    && "+/-_".indexOf(page.charAt(start - 1)) >= 0) {
                start--;
            }
            gaps.set(start, at + value.length());
        }
    }

    private static String withoutDurations(String page) {
        var gaps = new BitSet();
        Matcher duration = DURATION.matcher(page).useTransparentBounds(true);
        for (int at = CurrentTimes.nextNumber(page, 0);
                at >= 0;
                at = CurrentTimes.nextNumber(page, at + 1)) {
            if (mayBeDuration(page, at) && duration.region(at, page.length()).lookingAt()) {
                gaps.set(at, duration.end());
            }
        }
        return withGaps(page, gaps);
    }

    /** Rules out most numbers much faster than the pattern does. */
    private static boolean mayBeDuration(String page, int start) {
        int end = start;
        while (end < page.length()
                && end - start < MAX_DURATION_CHARS
                && "0123456789.,".indexOf(page.charAt(end)) >= 0) {
            end++;
        }
        if (page.startsWith("</", end)) {
            end =
                    Tokens.indexOf(
                                    page,
                                    '>',
                                    end,
                                    Math.min(page.length(), end + MAX_DURATION_CHARS))
                            + 1;
        }
        int unit = page.startsWith(" ", end) ? end + 1 : end;
        int name = start;
        while (name > 0
                && start - name < 4
                && !Tokens.isAlphanumericOr("_", page.charAt(name - 1))) {
            name--;
        }
        return page.startsWith("m", unit)
                || page.startsWith("s", unit)
                || page.regionMatches(true, name - 4, "time", 0, 4);
    }

    private static String withGaps(String page, BitSet gaps) {
        var kept = new StringBuilder();
        int from = 0;
        for (int start = gaps.nextSetBit(0); start >= 0; start = gaps.nextSetBit(from)) {
            kept.append(page, from, start).append(GAP);
            from = gaps.nextClearBit(start);
        }
        return from == 0 ? page : kept.append(page, from, page.length()).toString();
    }

    /** Returns up to four hashes. Two renders match if they have one of them in common. */
    List<Long> hashes() {
        return Stream.concat(Stream.of(text), times.forms().stream().map(times::without))
                .map(PageText::hash)
                .toList();
    }

    /** Returns the first 64 bits of the SHA-256 of a text that has one character for each byte. */
    public static long hash(String text) {
        return ByteBuffer.wrap(Sha256.of(text.getBytes(ISO_8859_1))).getLong();
    }

    /**
     * Returns the text without its harmless differences. Times without seconds stay, because too
     * many fixed times would look current for a minute.
     */
    public String stable() {
        return times.without(CurrentTimes.Form.SECONDS);
    }

    /** Returns the text without anything that may be harmless, or that the given entries accept. */
    String without(List<PrecedingText> more) {
        return withoutValues(unescaped(times.without(CurrentTimes.Form.MINUTES)), List.of(), more);
    }

    /** Returns the number of characters in the text. */
    int length() {
        return text.length();
    }
}
