package io.neurocache.edge.handler.write;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestCheck;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.NameParser;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.testing.FuzzInputs;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.TestOptions;
import io.neurocache.testing.ParserLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import tools.jackson.databind.json.JsonMapper;

/**
 * Parses each input as every kind of purge request: as the JSON body of {@code POST /purge}, as a
 * name that an operator types, and as the target and header lines of a PURGE request.
 */
@Tag("long")
final class PurgeFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(512 << 10, 8 << 10);
    private static final int MAX_CHARS = 32 << 10;
    private static final JsonMapper PLAIN_JSON = new JsonMapper();
    private static final NameParser NAMES = namesOfOneSite();

    private static NameParser namesOfOneSite() {
        Rule rule = Rules.of(Glob.of("**"), List.of(OriginAddress.parse("localhost:3000")));
        Site site = new Site(List.of("example.com"), false, false, List.of(rule));
        Routes routes =
                new Routes(new HostMap<>(Map.of("example.com", site)), List.of(), List.of());
        return new NameParser(routes, List.of(443, 8443), true);
    }

    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        String text = FuzzInputs.text(input, MAX_CHARS);
        byte[] bytes = text.getBytes(ISO_8859_1);
        LIMITS.check(bytes.length, () -> checkBody(bytes));
        LIMITS.check(bytes.length, () -> checkName(new String(bytes, UTF_8), NAMES::storedKeys));
        LIMITS.check(
                bytes.length, () -> checkName(new String(bytes, UTF_8), NAMES::storedPrefixes));
        LIMITS.check(bytes.length, () -> checkRequest(text));
    }

    /**
     * No part of an accepted body may be ignored, because the client is told that the purge
     * succeeded.
     */
    private static void checkBody(byte[] body) throws IOException {
        PurgeBody purge;
        try {
            purge = PurgeBody.read(body);
        } catch (IllegalArgumentException rejected) {
            assertThat(rejected.getMessage())
                    .endsWith(".")
                    .doesNotContain("\n")
                    .hasSizeLessThan(1024);
            return;
        }
        Map<String, Object> sent = PLAIN_JSON.readerForMapOf(Object.class).readValue(body);
        assertThat(purge.isSoft()).isEqualTo(Objects.equals(sent.remove("soft"), true));
        Map<String, Object> understood =
                switch (purge.target()) {
                    case KEYS -> Map.of("keys", purge.names());
                    case TAGS -> Map.of("tags", purge.names());
                    case PREFIX ->
                            Map.of(
                                    purge.isOfPages() ? "pages" : "prefix",
                                    purge.names().getFirst());
                    case ALL -> Map.of("all", true);
                };
        assertThat(understood).isEqualTo(sent);
    }

    /** A name must be turned into keys that a request can have. */
    private static void checkName(String name, Function<String, List<String>> parser) {
        List<String> keys;
        try {
            keys = parser.apply(name);
        } catch (IllegalArgumentException rejected) {
            assertThat(rejected.getMessage()).containsAnyOf("enter ", "use a prefix");
            return;
        }
        assertThat(keys).isNotEmpty();
        for (String key : keys) {
            assertThat(key).matches("[!-~]+").isEqualTo(CacheKey.canonical(key));
        }
    }

    /** A client that may purge only one site must not be able to name the pages of another. */
    private static void checkRequest(String text) {
        String[] lines = text.split("\n", -1);
        Fields.Builder fields = Fields.builder().add("Host", "example.com");
        for (int i = 1; i < lines.length; i++) {
            String[] field = lines[i].split(":", 2);
            fields.add(field[0], field.length == 2 ? field[1].trim() : "");
        }
        var sent = new RequestHead("PURGE", "https", "", "/" + lines[0], fields.build());
        if (!(TestOptions.LIMITS.check(HttpVersion.HTTP_1_1, sent)
                instanceof RequestCheck.Accepted accepted)) {
            return;
        }
        PurgeBody purge;
        try {
            var scope =
                    new PurgeScope(
                            NAMES.routes(),
                            accepted.head(),
                            InetAddress.getLoopbackAddress(),
                            false);
            purge = PurgeMethod.purge(accepted.head(), scope);
        } catch (PurgeRefusedException refused) {
            assertThat(refused.status).isIn(405, 501);
            return;
        }
        assertThat(purge.names()).hasSizeBetween(1, CacheTag.MAX_TAGS);
        if (purge.target() == Purge.Target.TAGS) {
            assertThat(purge.names()).allMatch(CacheTag::isValid);
        } else {
            assertThat(purge.names()).allMatch(name -> name.startsWith("//example.com/"));
        }
    }
}
