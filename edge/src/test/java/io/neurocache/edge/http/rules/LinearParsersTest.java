package io.neurocache.edge.http.rules;

import static io.neurocache.testing.LinearTime.assertLinear;

import io.neurocache.edge.http.AcceptEncoding;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestCheck;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.SessionCookie;
import io.neurocache.edge.http.StructuredDictionary;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.CookieFilter;
import io.neurocache.edge.model.config.NamedPattern;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Visitor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each parser of client input takes linear time, whichever piece of syntax the input repeats. */
@Tag("long")
class LinearParsersTest {
    private static final int CHARS = 16 << 10;
    private static final Routes PROXIES =
            new Routes(
                    new HostMap<>(Map.of()), List.of(), List.of(AddressRange.parse("0.0.0.0/0")));

    /** The inputs, each given as a prefix and a fragment to repeat. */
    private static final List<List<String>> SHAPES =
            List.of(
                    List.of("\"", "\\\""),
                    List.of("", "\""),
                    List.of("a=\"", "\\\\"),
                    List.of("", ","),
                    List.of("", "a,"),
                    List.of("", "a;"),
                    List.of("", "a=1, "),
                    List.of("a", " "),
                    List.of("a=(", "a "),
                    List.of("", "1"),
                    List.of("", "\u00e9"),
                    List.of("", "W/\"a~br\","),
                    List.of("", "10.0.0.1,"),
                    List.of("bytes=", "0-1,"),
                    List.of("", "/"),
                    List.of("", "a/../"),
                    List.of("", "%2e%"),
                    List.of("", ".;\\"),
                    List.of("?", "&"),
                    List.of("?", "a=&"));

    private static final Map<String, Consumer<String>> PARSERS = parsersByName();

    private static Map<String, Consumer<String>> parsersByName() {
        Map<String, Consumer<String>> parsers = new LinkedHashMap<>();
        parsers.put("lists", Tokens::list);
        parsers.put("quoted strings", text -> Tokens.unquote(text + '"'));
        parsers.put(
                "structured fields", text -> StructuredDictionary.of(Fields.of("X", text), "X"));
        parsers.put("dates", text -> HttpDate.parse(text, 0));
        parsers.put("Range", text -> ByteRanges.parse(text, 1000));
        parsers.put(
                "Accept-Encoding",
                text -> AcceptEncoding.weight(Fields.of("Accept-Encoding", text), "br"));
        parsers.put(
                "Cache-Control", text -> CacheControl.ofRequest(Fields.of("Cache-Control", text)));
        parsers.put(
                "If-None-Match",
                text ->
                        EntityTags.anyMatch(
                                Fields.of("If-None-Match", text),
                                "If-None-Match",
                                "\"b\"",
                                EntityTags::weakMatch));
        parsers.put("If-Match", text -> CompressionRules.toOrigin(Fields.of("If-Match", text)));
        parsers.put(
                "Cache-Tag",
                text -> CacheTag.of(Fields.of("Cache-Tag", text, "Surrogate-Key", text)));
        parsers.put(
                "fields in Vary",
                text ->
                        VaryKey.of(
                                Fields.of("Vary", "Accept, Cookie"),
                                Fields.of("Accept", text, "Cookie", text)));
        parsers.put(
                "X-Forwarded-For",
                text ->
                        Visitor.none("http")
                                .resolve(
                                        Fields.of(
                                                "X-Forwarded-For", text, "X-Forwarded-Proto", text),
                                        PROXIES));
        parsers.put("Connection", text -> check("/", Fields.of("Connection", text)));
        parsers.put("Transfer-Encoding", text -> check("/", Fields.of("Transfer-Encoding", text)));
        parsers.put("Content-Length", text -> check("/", Fields.of("Content-Length", text)));
        parsers.put("targets", text -> check("/" + text, Fields.EMPTY));
        parsers.put("URLs for people", UrlText::of);
        parsers.put("values for people", text -> UrlText.of("?a=" + text));
        parsers.put("readings of paths", text -> UrlPath.of("/" + text).readings());
        parsers.put(
                "credentials",
                text -> Credentials.find(Fields.of("Cookie", text, "Authorization", text)));
        parsers.put(
                "session cookies",
                text -> SessionCookie.removeFrom(Fields.of("Cookie", text + SessionCookie.PREFIX)));
        List<Glob> names = List.of(Glob.ofText("*a*b"));
        var filter =
                new CookieFilter(List.of(), names, names, names, CookieFilter.Others.LIKELY_LOGINS);
        parsers.put(
                "cookies that pass", text -> filter.apply(Fields.of("Cookie", text), _ -> false));
        for (NamedPattern.Place place : NamedPattern.Place.values()) {
            NamedPattern condition = new NamedPattern(place, Glob.ofText("a"), Glob.ofText("*a*b"));
            parsers.put(
                    "conditions on " + place,
                    text ->
                            condition.match(
                                    new RequestHead(
                                            "GET",
                                            "http",
                                            "",
                                            "/?" + text,
                                            Fields.of("A", text, "Cookie", text))));
        }
        parsers.put("names in purges", text -> CacheKey.canonical("https://" + text));
        parsers.put(
                "names of scripts", text -> DictionaryRules.pattern("https://example.com/" + text));
        return parsers;
    }

    private static void check(String target, Fields fields) {
        Fields all = fields.toBuilder().add("Host", "example.com").build();
        RequestCheck.check(
                HttpVersion.HTTP_1_1,
                new RequestHead("GET", "http", "", target, all),
                1 << 20,
                1 << 20);
    }

    static Set<String> parsers() {
        return PARSERS.keySet();
    }

    @ParameterizedTest
    @MethodSource("parsers")
    void parsesInLinearTime(String name) {
        for (List<String> shape : SHAPES) {
            String repeated = shape.getLast();
            assertLinear(
                    name + " with " + shape,
                    CHARS / repeated.length(),
                    count -> shape.getFirst() + repeated.repeat(count) + "x",
                    Objects.requireNonNull(PARSERS.get(name)));
        }
    }

    @Test
    void connectionHeaderHandlingIsNotQuadratic() {
        assertLinear(
                "Connection",
                RequestCheck.MAX_FIELD_LINES - 4,
                lines -> {
                    Fields.Builder fields =
                            Fields.builder().add("Connection", "zzzz,".repeat(30 * lines));
                    for (int line = 0; line < lines; line++) {
                        fields.add("z" + (100 + line), "");
                    }
                    return fields.build();
                },
                fields -> {
                    check("/", fields);
                    HopByHop.endToEnd(fields);
                });
    }
}
