package io.neurocache.edge.model.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.edge.http.Authority;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.http.rules.Invalidation;
import io.neurocache.edge.testing.FuzzInputs;
import io.neurocache.testing.ParserLimits;
import java.net.URLDecoder;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/**
 * Gives one text to everything that parses a URL or a part of one. Access rules and cache keys
 * depend on these parsers, so they are compared with RFC 3986 and with the JDK.
 */
@Tag("long")
final class UrlFuzzTest {
    /** These limits are high because even a short path can have hundreds of interpretations. */
    private static final ParserLimits LIMITS = new ParserLimits(8 << 20, 16 << 10);

    private static final int MAX_CHARS = 8 << 10;
    private static final String SITE = "https://example.com";
    private static final Pattern BROKEN_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");
    private static final Pattern DOT_SEGMENT = Pattern.compile("(?i)/(\\.|%2e)(\\.|%2e)?(?=/|\\z)");
    private static final KeyNormalizer NORMALIZER =
            new KeyNormalizer(List.of(KeyNormalizer.Parameters.parse("utm_*")), true, "");
    private static final NamedPattern PREVIEW =
            NamedPattern.parse(NamedPattern.Place.QUERY, "preview=on");
    private static final SignedUrls SIGNED = new SignedUrls(List.of("a key that signed nothing"));

    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        String text = FuzzInputs.text(input, MAX_CHARS);
        LIMITS.check(
                text.length(),
                () -> {
                    checkPercentEncoding(text);
                    checkAuthority(text);
                    checkRoundTrip(text, HostPort::parse);
                    checkRoundTrip(text, OriginAddress::parse);
                    checkRoundTrip(text, AddressRange::parse);
                    checkLocation(text);
                    assertThat(UrlText.of(text + "?a&token=\u2603")).doesNotContain("\u2603");
                    if (text.startsWith("/") && Tokens.isTarget(text) && !text.contains("#")) {
                        checkPath(text);
                        checkQuery(text);
                        checkKey(text);
                    }
                });
    }

    private static void checkPercentEncoding(String text) {
        String decoded = UrlPath.decoded(text);
        if (!BROKEN_ESCAPE.matcher(text).find()) {
            assertThat(decoded).isEqualTo(URLDecoder.decode(text.replace("+", "%2B"), UTF_8));
        }
        assertThat(UrlPath.decoded(UrlPath.escaped(decoded, '%', "%"))).isEqualTo(decoded);
    }

    private static void checkAuthority(String text) {
        String canonical = Authority.canonical(text);
        if (Authority.isValid(text)) {
            assertThat(Authority.isValid(canonical)).as("%s is valid", canonical).isTrue();
            assertThat(Authority.canonical(canonical)).isEqualTo(canonical);
            assertThat(CacheKey.authority(CacheKey.ofPage("http", canonical, "/")))
                    .isEqualTo(canonical);
        }
    }

    private static void checkRoundTrip(String text, Function<String, Object> parser) {
        Object parsed;
        try {
            parsed = parser.apply(text);
        } catch (IllegalArgumentException rejected) {
            // The messages of subclasses, such as NumberFormatException, mean nothing to operators.
            assertThat(rejected).isExactlyInstanceOf(IllegalArgumentException.class);
            return;
        }
        assertThat(parser.apply(parsed.toString())).isEqualTo(parsed);
        if (parsed instanceof OriginAddress origin) {
            assertThat(Authority.isValid(origin.authority()))
                    .as("%s has a valid Host", origin)
                    .isTrue();
        }
    }

    /**
     * A Location header must resolve to the same form as a request target, or its purge would match
     * nothing.
     */
    private static void checkLocation(String text) {
        var response = new ResponseHead(201, Fields.of("Location", text));
        for (String target : Invalidation.targets(get("/a/b?c").withMethod("POST"), response)) {
            assertThat(target)
                    .startsWith("/")
                    .doesNotContain("#")
                    .isEqualTo(UrlPath.withoutDotSegments(target));
        }
    }

    private static void checkPath(String target) {
        String path = target.split("\\?", 2)[0];
        String normalized = UrlPath.withoutDotSegments(target);
        if (normalized != null) {
            assertThat(normalized)
                    .isEqualTo(removeDotSegments(path) + target.substring(path.length()));
        }
        UrlPath parsed = UrlPath.of(target);
        assertThat(parsed.literal()).doesNotStartWith("/").doesNotContain("//");
        if (!parsed.isAmbiguous()) {
            assertThat(normalized).as("an unambiguous path has no dot segments").isEqualTo(target);
            assertThat(parsed.readings()).contains(parsed.literal());
        }
        if (parsed.literal().startsWith("old/")) {
            String moved = "/new/" + UrlPath.after("/old/", target);
            assertThat(UrlPath.of(moved).literal())
                    .isEqualTo(parsed.literal().replaceFirst("old", "new"));
        }
    }

    /** Follows RFC 3986 §5.2.4, with encoded dots counting as dots. */
    private static String removeDotSegments(String path) {
        StringBuilder output = new StringBuilder();
        Matcher dots = DOT_SEGMENT.matcher(path);
        int copied = 0;
        while (dots.find()) {
            output.append(path, copied, dots.start());
            if (dots.group(2) != null) {
                output.setLength(Math.max(0, output.lastIndexOf("/")));
            }
            copied = dots.end();
        }
        return output + (copied == path.length() ? "/" : path.substring(copied));
    }

    private static void checkQuery(String target) {
        List<String> parameters = parameters(target);
        String normalized = NORMALIZER.target(target);
        assertThat(parameters(normalized))
                .isEqualTo(parameters.stream().filter(each -> !each.startsWith("utm_")).toList());
        assertThat(NORMALIZER.target(normalized)).isEqualTo(normalized);

        Match match = PREVIEW.match(get(target));
        assertThat(match == Match.LITERAL || match == Match.CERTAIN)
                .isEqualTo(parameters.contains("preview=on"));
        assertThat(SIGNED.permit(get(target), 0)).as("a forged signature is valid").isFalse();
        assertThat(target).startsWith(SignedUrls.unsigned(target));
    }

    private static List<String> parameters(String target) {
        String query = target.contains("?") ? target.substring(target.indexOf('?') + 1) : "";
        return Stream.of(query.split("&", -1)).filter(each -> !each.isEmpty()).sorted().toList();
    }

    private static void checkKey(String target) {
        String key = SITE + target;
        assertThat(CacheKey.authority(key)).isEqualTo("example.com");
        assertThat(CacheKey.target(CacheKey.conditional(key))).isEqualTo(target);
        assertThat(CacheKey.canonical(key)).isEqualTo(key);
        assertThat(CacheKey.keysMatchedBy(CacheKey.withoutScheme(key))).contains(key);
        String versions = DictionaryRules.pattern(key);
        if (versions != null) {
            int star = versions.indexOf('*');
            assertThat(target)
                    .startsWith(versions.substring(0, star))
                    .endsWith(versions.substring(star + 1));
        }
    }

    private static RequestHead get(String target) {
        return new RequestHead("GET", "https", "example.com", target, Fields.EMPTY);
    }
}
