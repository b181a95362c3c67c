package io.neurocache.edge.cache.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.handler.codec.DateFormatter;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.http.AcceptEncoding;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.SessionCookie;
import io.neurocache.edge.http.StructuredDictionary;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.Upgrades;
import io.neurocache.edge.http.UploadStep;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.ByteRanges;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.http.rules.Conditional;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.http.rules.VariantSet;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.config.CookieFilter;
import io.neurocache.edge.model.config.Match;
import io.neurocache.edge.model.config.NamedPattern;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.testing.FuzzInputs;
import io.neurocache.testing.ParserLimits;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/**
 * Gives one header value to the parsers of all the headers that clients, origins and peers send.
 * They are small and share most of their syntax, so one corpus serves them all.
 */
@Tag("long")
final class HeaderValueFuzzTest {
    /**
     * These limits apply to each of the checks. The parsers allocate a few hundred bytes for each
     * byte of a long list, but the fuzzer adds up to 13 KB by tracing their comparisons.
     */
    private static final ParserLimits LIMITS = new ParserLimits(256 << 10, 16 << 10);

    private static final int MAX_CHARS = 8 << 10;
    private static final long NOW_MILLIS = 1_767_225_600_000L;
    private static final int BODY_BYTES = 1000;
    private static final RequestHead GET =
            new RequestHead("GET", "https", "example.com", "/", Fields.EMPTY);
    private static final Pattern RANGE = Pattern.compile("(\\d{0,18})-(\\d{0,18})");
    private static final Pattern GZIP =
            Pattern.compile("(?i)gzip(?:[ \t]*+;[ \t]*+q=(0(?:\\.\\d{0,3})?|1))?");
    private static final Pattern DICTIONARY = dictionaryGrammar();
    private static final Routes BEHIND_PROXY =
            new Routes(
                    new HostMap<>(Map.of()), List.of(), List.of(AddressRange.parse("10.0.0.0/8")));
    private static final Visitor PROXY =
            new Visitor(InetAddress.ofLiteral("10.0.0.1"), List.of(), "http", HttpVersion.HTTP_1_1);
    private static final CookieFilter LANGUAGE_ONLY =
            new CookieFilter(
                    List.of(Glob.ofName("lang")),
                    List.of(),
                    List.of(),
                    List.of(),
                    CookieFilter.Others.NONE);
    private static final NamedPattern SESSION =
            new NamedPattern(NamedPattern.Place.COOKIE, Glob.ofName("sid"), Glob.ofText("*"));

    private static final List<Consumer<String>> CHECKS =
            List.of(
                    HeaderValueFuzzTest::checkListsAndNumbers,
                    HeaderValueFuzzTest::checkCacheControl,
                    HeaderValueFuzzTest::checkRange,
                    HeaderValueFuzzTest::checkContentRange,
                    HeaderValueFuzzTest::checkDate,
                    HeaderValueFuzzTest::checkDictionary,
                    HeaderValueFuzzTest::checkNegotiation,
                    HeaderValueFuzzTest::checkCookies,
                    HeaderValueFuzzTest::checkForwardedFor,
                    HeaderValueFuzzTest::checkEntityTags,
                    HeaderValueFuzzTest::checkOtherHeaders);

    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        String value = Tokens.trim(FuzzInputs.text(input, MAX_CHARS));
        // The decoders reject a message with any other value.
        if (Tokens.isFieldValue(value)) {
            for (Consumer<String> check : CHECKS) {
                LIMITS.check(value.length(), () -> check.accept(value));
            }
        }
    }

    private static void checkListsAndNumbers(String value) {
        if (!value.contains("\"")) {
            assertThat(Tokens.list(value)).isEqualTo(split(value, ","));
        }
        String quoted = '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
        assertThat(Tokens.unquote(quoted)).isEqualTo(value);
        assertThat(Tokens.list(quoted + ", a")).containsExactly(quoted, "a");
        long number = Tokens.digits(value, Long.MAX_VALUE);
        if (number != Tokens.NOT_A_NUMBER && value.length() < 100) {
            assertThat(number)
                    .isEqualTo(
                            new BigInteger(value)
                                    .min(BigInteger.valueOf(Long.MAX_VALUE))
                                    .longValue());
        }
    }

    /** Nothing that precedes a restriction may hide or weaken it. */
    private static void checkCacheControl(String value) {
        Fields fields = Fields.of("Cache-Control", value + ", private, max-age=60");
        CacheControl.Response response = CacheControl.ofResponse(fields);
        assertThat(response.isPrivate()).as("private").isTrue();
        assertThat(response.maxAge()).isBetween(0L, 60L);
        assertThat(response.sharedMaxAge())
                .isBetween(CacheControl.ABSENT, CacheControl.MAX_DELTA_SECONDS);
        assertThat(CacheControl.ofRequest(fields).maxAge()).isEqualTo(response.maxAge());

        Fields withSurrogate = Fields.of("Surrogate-Control", value, "Cache-Control", "private");
        assertThat(CacheControl.ofResponse(withSurrogate).isPrivate())
                .as("private despite Surrogate-Control")
                .isTrue();

        CacheControl.Response targeted =
                CacheControl.ofResponse(
                        Fields.of(
                                "CDN-Cache-Control",
                                value + ", no-store",
                                "Cache-Control",
                                "no-store"));
        assertThat(targeted.noStore()).as("no-store").isTrue();
        assertThat(targeted.maxAge())
                .isBetween(CacheControl.ABSENT, CacheControl.MAX_DELTA_SECONDS);
    }

    /** A response has every byte that was requested, and no byte twice. */
    private static void checkRange(String value) {
        List<ByteRanges.Single> parts =
                switch (ByteRanges.parse(value, BODY_BYTES)) {
                    case ByteRanges.Whole _ -> List.of(new ByteRanges.Single(0, BODY_BYTES - 1));
                    case ByteRanges.Single single -> List.of(single);
                    case ByteRanges.Multi multi -> multi.parts();
                    case ByteRanges.Unsatisfiable _ -> List.of();
                };
        BitSet sent = new BitSet();
        for (ByteRanges.Single part : parts) {
            assertThat(served(ByteRanges.contentRange(part, BODY_BYTES)))
                    .isEqualTo(
                            new ServedRange(
                                    part.first(), part.last() + 1, BODY_BYTES, "", null, ""));
            sent.set((int) part.first(), (int) part.last() + 1);
        }
        assertThat(parts.stream().mapToLong(ByteRanges.Single::length).sum())
                .isEqualTo(sent.cardinality());
        BitSet missing = requestedBytes(value);
        missing.andNot(sent);
        assertThat(missing).as("bytes that are missing").isEqualTo(new BitSet());
    }

    private static BitSet requestedBytes(String value) {
        BitSet bytes = new BitSet();
        for (String element : split(value.substring(value.indexOf('=') + 1), ",")) {
            Matcher range = RANGE.matcher(element);
            if (range.matches()) {
                boolean isSuffix = range.group(1).isEmpty();
                long second =
                        range.group(2).isEmpty() ? BODY_BYTES : Long.parseLong(range.group(2));
                int start =
                        Math.clamp(
                                isSuffix ? BODY_BYTES - second : Long.parseLong(range.group(1)),
                                0,
                                BODY_BYTES);
                bytes.set(start, isSuffix ? BODY_BYTES : Math.clamp(second + 1, start, BODY_BYTES));
            }
        }
        return bytes;
    }

    private static void checkContentRange(String value) {
        ServedRange range = served(value);
        if (range != null) {
            assertThat(value).matches("(?i)bytes \\d+-\\d+/(\\d+|\\*)");
            assertThat(range.from()).isNotNegative().isLessThan(range.end());
            if (range.length() != ServedRange.UNKNOWN) {
                assertThat(range.end()).isLessThanOrEqualTo(range.length());
            }
        }
    }

    private static @Nullable ServedRange served(String contentRange) {
        return ServedRange.of(
                GET, new ResponseHead(206, Fields.of("Content-Range", contentRange)), -1);
    }

    private static void checkDate(String value) {
        long millis = HttpDate.parse(value, NOW_MILLIS);
        // Neither Netty nor the JDK accepts a leap second.
        if (millis == HttpDate.INVALID || value.contains(":60")) {
            return;
        }
        String formatted = HttpDate.format(millis);
        assertThat(HttpDate.parse(formatted, NOW_MILLIS)).isEqualTo(millis);
        ZonedDateTime time = ZonedDateTime.parse(formatted, DateTimeFormatter.RFC_1123_DATE_TIME);
        assertThat(time.toInstant().toEpochMilli()).isEqualTo(millis);
        // Netty maps every two-digit year into this range.
        if (time.getYear() >= 1970 && time.getYear() < 2070) {
            assertThat(DateFormatter.parseHttpDate(value)).hasTime(millis);
        }
    }

    /** Returns the ABNF of a dictionary (RFC 9651 Appendix C) as a regular expression. */
    private static Pattern dictionaryGrammar() {
        String key = "[a-z*][-a-z0-9_.*]*+";
        String bareItem =
                Stream.of(
                                "-?\\d{1,12}\\.\\d{1,3}",
                                "@?-?\\d{1,15}",
                                "\"(?:[ !#-\\[\\]-~]|\\\\[\"\\\\])*+\"",
                                "[A-Za-z*][-!#$%&'*+.^`|~\\w:/]*+",
                                ":[A-Za-z0-9+/=]*+:",
                                "\\?[01]",
                                "%\"(?:[ !#$&-~]|%[0-9a-f]{2})*+\"")
                        .collect(Collectors.joining("|", "(?:", ")"));
        String parameters = "(?:; *+" + key + "(?:=" + bareItem + ")?)*+";
        String item = bareItem + parameters;
        String innerList = "\\( *+(?:" + item + "(?: ++" + item + ")*+ *+)?\\)";
        String member = key + "(?:=(?:" + bareItem + "|" + innerList + "))?" + parameters;
        return Pattern.compile(member + "(?:[ \t]*+,[ \t]*+" + member + ")*+");
    }

    private static void checkDictionary(String value) {
        String peer = PeerRequestInfo.NAME;
        Fields fields = Fields.of(peer, value);
        boolean isValid = !StructuredDictionary.of(fields, peer).isEmpty();
        assertThat(isValid).as("is a dictionary").isEqualTo(DICTIONARY.matcher(value).matches());
        if (isValid) {
            checkRoundTrip(peer, value, PeerRequestInfo::of, PeerRequestInfo::fieldValue);
            checkRoundTrip(peer, value, PeerResponseInfo::of, PeerResponseInfo::fieldValue);
            checkRoundTrip(peer, value, UploadStep::of, UploadStep::fieldValue);
            checkRoundTrip(peer, value, Slice::ofPeer, Slice::toPeer);
            checkRoundTrip(peer, value, Visitor::fromPeer, Visitor::toPeer);
            checkRoundTrip(
                    ReprDigest.NAME,
                    value,
                    ReprDigest::of,
                    digest -> "sha-256=:" + digest.base64() + ":");
        }
    }

    /** Parses one header of a message, and returns null if it is not valid. */
    private interface HeaderParser<T> {
        @Nullable T parse(Fields fields);
    }

    private static <T> void checkRoundTrip(
            String name, String value, HeaderParser<T> parser, Function<T, String> writer) {
        T parsed = parser.parse(Fields.of(name, value));
        if (parsed != null) {
            Object again = parser.parse(Fields.of(name, writer.apply(parsed)));
            assertThat(again).isEqualTo(parsed);
        }
    }

    private static void checkNegotiation(String value) {
        Fields request = Fields.of("Accept-Encoding", value, "Accept-Language", value);
        int weight = AcceptEncoding.weight(request, "gzip");
        assertThat(weight).isBetween(AcceptEncoding.NOT_LISTED, 1000);
        Matcher gzip =
                GZIP.matcher(
                        split(value, ",").stream()
                                .filter(each -> Tokens.lower(each).startsWith("gzip"))
                                .findFirst()
                                .orElse(""));
        if (gzip.matches()) {
            assertThat(weight)
                    .isEqualTo(
                            gzip.group(1) == null
                                    ? 1000
                                    : new BigDecimal(gzip.group(1)).movePointRight(3).intValue());
        }
        // A request that passes through a peer is normalized twice.
        Fields shared = UpstreamFields.forSharedResponse(request);
        assertThat(UpstreamFields.forSharedResponse(shared)).isEqualTo(shared);

        Fields response = Fields.of("Vary", value);
        if (VaryKey.isUsable(response)) {
            var variant = new VariantSet.Variant(VaryKey.of(response, request), 1, 1, NOW_MILLIS);
            VariantSet variants = VariantSet.EMPTY.with(variant).set();
            assertThat(variants.match(1, shared)).isEqualTo(variant);
            assertThat(VariantSet.decode(variants.encode())).isEqualTo(variants);
        }
    }

    private static void checkCookies(String value) {
        Fields request = Fields.of("Cookie", value);
        List<String> cookies = split(value, ";");
        assertThat(Tokens.cookies(LANGUAGE_ONLY.apply(request, _ -> false)))
                .isEqualTo(
                        cookies.stream()
                                .filter(each -> each.matches("(?s)lang[ \t]*=.*"))
                                .toList());
        assertThat(Tokens.cookies(SessionCookie.removeFrom(request)))
                .noneMatch(each -> each.startsWith(SessionCookie.PREFIX));

        Match match = SESSION.match(GET.withFields(request));
        String credential = Credentials.find(Credentials.withoutHarmlessCookies(request));
        if (cookies.stream().anyMatch(each -> each.startsWith("sid="))) {
            assertThat(match).isNotEqualTo(Match.NONE);
            assertThat(credential).isEqualTo("Cookie");
        }
    }

    private static void checkForwardedFor(String value) {
        Visitor reported =
                PROXY.resolve(
                        Fields.of("X-Forwarded-For", value, "X-Forwarded-Proto", value),
                        BEHIND_PROXY);
        assertThat(Visitor.fromPeer(Fields.of(PeerRequestInfo.NAME, reported.toPeer())))
                .isEqualTo(reported);
        // Nothing that a client sends may hide the address that its proxy appends.
        Visitor appended =
                PROXY.resolve(Fields.of("X-Forwarded-For", value + ", 192.0.2.1"), BEHIND_PROXY);
        assertThat(appended.address().getHostAddress()).isEqualTo("192.0.2.1");
    }

    private static void checkEntityTags(String value) {
        String tag = "\"v1\"";
        var stored = new ResponseHead(200, Fields.of("ETag", tag));
        Conditional.Outcome outcome =
                Conditional.evaluate(
                        GET.with("If-None-Match", value),
                        stored,
                        Conditional.Role.CACHE,
                        NOW_MILLIS);
        if (outcome == Conditional.Outcome.NOT_MODIFIED) {
            assertThat(split(value, ",")).containsAnyOf(tag, "W/" + tag, "*");
        }
        assertThat(
                        Conditional.rangeApplies(
                                Fields.of("If-Range", value), stored.fields(), NOW_MILLIS))
                .isEqualTo(value.equals(tag));
    }

    private static void checkOtherHeaders(String value) {
        assertThat(Upgrades.allowed(Fields.of("Upgrade", value))).doesNotContainIgnoringCase("h2c");
        assertThat(ResponseFraming.idleNanos(Fields.of("Keep-Alive", value), 1))
                .isBetween(0L, 30_000_000_000L);
        checkRoundTrip(Slices.FIELD, value, Slices::of, Slices::fieldValue);
        CacheTag.Tags tags = CacheTag.of(Fields.of("Cache-Tag", value));
        if (tags.dropped() == 0) {
            assertThat(tags.tags()).isEqualTo(split(value, ",").stream().distinct().toList());
        }
    }

    private static List<String> split(String value, String separator) {
        return Stream.of(value.split(separator, -1))
                .map(String::trim)
                .filter(each -> !each.isEmpty())
                .toList();
    }
}
