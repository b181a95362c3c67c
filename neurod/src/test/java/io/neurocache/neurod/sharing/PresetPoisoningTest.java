package io.neurocache.neurod.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.common.config.Origins;
import io.neurocache.neurod.common.config.OriginsFile;
import io.neurocache.neurod.common.config.Preset;
import io.neurocache.neurod.common.config.Recognitions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that ordinary browser headers cannot poison a page that is cached only because of a
 * preset. The application does not expect a cache, so it has no reason to send Vary.
 */
@Tag("long")
class PresetPoisoningTest {
    private static final String HOST = "example.com";
    private static final String BROWSER = "Accept: text/html,*/*;q=0.8";
    private static final String AS_IMAGE = "Sec-Fetch-Dest: image";

    @TempDir Path folder;

    private volatile String otherType = "text/html";
    private volatile String echoed = "Referer";
    private volatile String validator = "Server: example";
    private volatile String status = "200 OK";
    private volatile String typeHeader = "Content-Type";
    private volatile Optional<String> directStatus = Optional.empty();
    private String hosts = HOST;
    private volatile String vary = "Cookie";
    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::respond));

    @AfterEach
    void stop() {
        origin.close();
    }

    /** Sends a page with a link back to the referrer, as HTML only if the client asks for HTML. */
    private void respond(Conversation.Request request, Conversation with) throws IOException {
        if (request.field("If-None-Match") != null) {
            with.send(FakeOrigin.lines("HTTP/1.1 304 Not Modified", "Vary: " + vary, "", ""));
            return;
        }
        boolean wantsHtml = String.valueOf(request.field("Accept")).contains("text/html");
        String body = "text ".repeat(100) + "back=" + Objects.toString(request.field(echoed), "");
        with.send(
                FakeOrigin.lines(
                        "HTTP/1.1 "
                                + (request.field("Referer") == null
                                        ? directStatus.orElse(status)
                                        : status),
                        typeHeader + ": " + (wantsHtml ? "text/html" : otherType),
                        "Vary: " + vary,
                        validator,
                        "Content-Length: " + body.length(),
                        "",
                        body));
    }

    /** Starts an edge that has recognized Django, unless the settings name a preset. */
    private VirtualEdge start(String settings) throws Exception {
        String yaml =
                "sites: [{ hosts: %s, origin: '%s', %s }]"
                        .formatted(hosts, origin.address(), settings);
        Origins origins = OriginsFile.read(Files.writeString(folder.resolve("origins.yaml"), yaml));
        Recognitions known = Recognitions.NONE;
        for (var site : origins.recognizableSites()) {
            known = known.with(site, Optional.of(Preset.DJANGO));
        }
        return VirtualEdge.start(folder, origins.with(known).routes());
    }

    @ParameterizedTest
    @CsvSource({
        "preset: none, 400, 200",
        "preset: none, 403, 200",
        "preset: wordpress, 406, 200",
        "ttl: 1h, 503, 200",
        "ttl: { 403: 1m }, 403, 403",
        "ttl: { 5xx: 1m }, 503, 503"
    })
    void oneClientsErrorIsSharedOnlyIfTheRouteListsItsStatus(
            String settings, int error, int expected) throws Exception {
        validator = "Cache-Control: public, max-age=86400";
        try (VirtualEdge edge = start(settings)) {
            status = error + " Refused";
            assertThat(edge.ask("GET", HOST, "/a", "User-Agent: BadBot"))
                    .startsWith("HTTP/1.1 " + error);
            status = "200 OK";

            assertThat(edge.ask("GET", HOST, "/a")).startsWith("HTTP/1.1 " + expected);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "preset: django, application/*, application/json",
        "preset: wordpress, */*, application/activity+json",
        "'', text/*, text/markdown"
    })
    void browsersDoNotGetAFormatThatAnotherClientSelectedWithAWildcard(
            String settings, String accept, String type) throws Exception {
        otherType = type;
        try (VirtualEdge edge = start(settings)) {
            edge.ask("GET", HOST, "/a", "Accept: " + accept);

            assertThat(edge.ask("GET", HOST, "/a", "Accept: " + accept)).contains("; hit", type);
            assertThat(edge.ask("GET", HOST, "/a", BROWSER)).doesNotContain(type);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "preset: django, Referer, javascript:alert(1)",
        "preset: wordpress, Referer, https://other.example.com/",
        "default-ttl: 1m, Referer, http://example.com.example.com/",
        "default-ttl: 1m, Referer, http://example.com//other.example.com",
        "default-ttl: 1m, Referer, http://example.com/a onclick=alert(1)",
        "default-ttl: 1m, Referer, http://example.com/a\tonclick=alert(1)",
        "default-ttl: 1m, Referer, http://example.com/?q=%3cscript%3e",
        "default-ttl: 1m, Referer, http://example.com/reset?token=abc",
        "default-ttl: 1m, Referer, http://example.com/?&#39;-alert(1)-&#39;",
        "default-ttl: 1m, Referer, http://example.com/?&apos;-alert(1)-&apos;",
        "default-ttl: 1m, Referer, http://example.com/?&quot-alert(1)-&quot",
        "default-ttl: 1m, User-Agent, {{alert(1)}}",
        "default-ttl: 1m, User-Agent, ${alert(1)}",
        "ttl: 1m, Accept-Language, % 3cscript% 3e",
        "ttl: 1m, Accept-Language, <script>",
        "'', User-Agent, <script>"
    })
    void anUnsafeValueIsEchoedOnlyToClientsThatSentIt(String settings, String name, String value)
            throws Exception {
        echoed = name;
        String unsafe = name + ": " + value;
        try (VirtualEdge edge = start(settings)) {
            edge.ask("GET", HOST, "/a", BROWSER, unsafe);
            assertThat(edge.ask("GET", HOST, "/a", BROWSER, unsafe)).contains("; hit");
            assertThat(edge.ask("GET", HOST, "/a", BROWSER)).endsWith("back=");
            assertThat(edge.ask("GET", HOST, "/a", BROWSER, unsafe + "2"))
                    .contains("; hit")
                    .endsWith("back=");
        }
    }

    @Test
    void aPageThatWasReachedFromTheSameSiteIsShared() throws Exception {
        try (VirtualEdge edge = start("default-ttl: 1m")) {
            edge.ask("GET", HOST, "/a", BROWSER, "Referer: https://example.com/list?page=2");
            assertThat(edge.ask("GET", HOST, "/a", BROWSER)).contains("; hit");
        }
    }

    @Test
    void revalidationNeitherAddsNorRemovesAnImpliedVary() throws Exception {
        validator = "ETag: \"1\"";
        String foreign = "Referer: https://other.example.com/";
        try (VirtualEdge edge = start("default-ttl: 1m")) {
            edge.ask("GET", HOST, "/shared", BROWSER);
            edge.ask("GET", HOST, "/separate", BROWSER, foreign);
            edge.pass(Duration.ofMinutes(2));
            for (int visit = 0; visit < 2; visit++) {
                assertThat(edge.ask("GET", HOST, "/shared", BROWSER, foreign))
                        .doesNotContain("Referer")
                        .endsWith("back=");
                assertThat(edge.ask("GET", HOST, "/separate", BROWSER, foreign))
                        .contains("Referer");
            }
            assertThat(edge.ask("GET", HOST, "/separate", BROWSER)).endsWith("back=");
        }
    }

    @Test
    void aVisitorsReferrerDoesNotReachOtherVisitors() throws Exception {
        try (VirtualEdge edge = start("")) {
            for (int round = 0; round < 2; round++) {
                edge.ask("GET", HOST, "/a", BROWSER, "Referer: javascript:alert(1)");

                assertThat(edge.ask("GET", HOST, "/a", BROWSER))
                        .contains("; hit")
                        .endsWith("back=");
                edge.pass(Duration.ofMinutes(1));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"'', Referer", "key-headers: [Referer], Cookie"})
    void aPageThatVariesByReferrerStillShowsEachVisitorsOwn(String settings, String varied)
            throws Exception {
        vary = varied;
        try (VirtualEdge edge = start(settings)) {
            edge.ask("GET", HOST, "/a");
            for (String referrer : new String[] {"/b", "/b", "/c", "/c"}) {
                assertThat(edge.ask("GET", HOST, "/a", "Referer: " + referrer))
                        .endsWith("back=" + referrer);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "preset: none | 404 Not Found | Server: example",
                "preset: django | 404 Not Found | Server: example",
                "'' | 404 Not Found | Server: example",
                "preset: none | 200 OK | Last-Modified: Sat, 01 Jan 2000 00:00:00 GMT",
                "preset: none | 200 OK | ETag: W/\"revision-1\""
            })
    void aPageThatIsStoredWithoutAConfiguredLifetimeIsProtectedToo(
            String settings, String statusLine, String header) throws Exception {
        status = statusLine;
        validator = header;
        try (VirtualEdge edge = start(settings)) {
            for (int visit = 0; visit < 3; visit++) {
                edge.ask("GET", HOST, "/a", BROWSER, "Referer: javascript:alert(1)");
            }
            assertThat(edge.ask("GET", HOST, "/a", BROWSER)).endsWith("back=");
        }
    }

    @ParameterizedTest
    @CsvSource({"example.com:8443", "other.example.com"})
    void aForgedHostDoesNotMakeAForeignReferrerLookLocal(String forged) throws Exception {
        hosts = "[example.com, '*']";
        try (VirtualEdge edge = start("default-ttl: 1m, share-hosts: on")) {
            assertThat(edge.ask("GET", forged, "/a", BROWSER, "Referer: https://" + forged + "/"))
                    .contains("back=");
            assertThat(edge.ask("GET", HOST, "/a", BROWSER)).endsWith("back=");
        }
    }

    @ParameterizedTest
    @CsvSource({"Cache-Control: max-age=0", "Expires: 0", "'Cache-Control: no-cache, max-age=60'"})
    void aPageThatIsRevalidatedOnEveryRequestIsProtectedToo(String header) throws Exception {
        validator = FakeOrigin.lines("ETag: W/\"revision-1\"", header);
        try (VirtualEdge edge = start("preset: none")) {
            for (int visit = 0; visit < 3; visit++) {
                edge.ask("GET", HOST, "/a", BROWSER, "Referer: javascript:alert(1)");
            }

            assertThat(edge.ask("GET", HOST, "/a", BROWSER)).endsWith("back=");
        }
    }

    @ParameterizedTest
    @CsvSource({"''", "text"})
    void aResponseWithAnInvalidContentTypeIsTreatedAsAPage(String type) throws Exception {
        otherType = type;
        try (VirtualEdge edge = start("default-ttl: 1m")) {
            edge.ask("GET", HOST, "/a", "Referer: javascript:alert(1)");

            assertThat(edge.ask("GET", HOST, "/a")).endsWith("back=");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "image/svg+xml, document, Referer, https://other.example.com/",
        "image/svg+xml, image, Referer, https://other.example.com/<script>",
        "image/svg+xml, image, Referer, https://other.example.com/reset?token=abc",
        "image/svg+xml; charset=utf-8, image, User-Agent, <script>",
        "application/xml, document, Referer, javascript:alert(1)",
        "text/xsl, document, Referer, javascript:alert(1)"
    })
    void anXmlDocumentIsTreatedAsAPage(String type, String destination, String name, String value)
            throws Exception {
        otherType = type;
        echoed = name;
        String use = "Sec-Fetch-Dest: " + destination;
        try (VirtualEdge edge = start("default-ttl: 1m")) {
            edge.ask("GET", HOST, "/a", use, name + ": " + value);

            assertThat(edge.ask("GET", HOST, "/a", use)).endsWith("back=");
        }
    }

    @ParameterizedTest
    @CsvSource({"Sec-Fetch-Dest: document", "Sec-Fetch-Dest: object", "User-Agent: old"})
    void sitesThatEmbedAnSvgShareACopyThatIsServedOnlyAsAnImage(String otherUse) throws Exception {
        otherType = "image/svg+xml";
        validator = "ETag: \"1\"";
        try (VirtualEdge edge = start("default-ttl: 1m")) {
            edge.ask("GET", HOST, "/a", AS_IMAGE, "Referer: https://a.example.com/");
            assertThat(edge.ask("GET", HOST, "/a", AS_IMAGE, "Referer: https://b.example.com/"))
                    .contains("; hit");

            edge.pass(Duration.ofMinutes(2));
            edge.ask("GET", HOST, "/a", AS_IMAGE);
            assertThat(edge.ask("GET", HOST, "/a", AS_IMAGE)).contains("; hit", "Sec-Fetch-Dest");
            assertThat(edge.ask("GET", HOST, "/a", otherUse)).endsWith("back=");
        }
    }

    @Test
    void revalidationKeepsTheNamesThatTheOriginListedInVary() throws Exception {
        validator = FakeOrigin.lines("ETag: \"1\"", "Cache-Control: max-age=60", "Vary: X-Theme");
        try (VirtualEdge edge = start("preset: none")) {
            edge.ask("GET", HOST, "/a");
            edge.pass(Duration.ofMinutes(2));

            assertThat(edge.ask("GET", HOST, "/a")).contains("fwd-status=304", "X-Theme");
            assertThat(edge.ask("GET", HOST, "/a")).contains("; hit", "X-Theme");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "preset: django",
        "preset: wordpress",
        "ttl: 1m",
        "'ttl: 1m, stale-while-revalidate: 1h'"
    })
    void aVisitorFromAnotherSiteDoesNotDisplaceTheCopyForOutages(String settings) throws Exception {
        try (VirtualEdge edge = start(settings)) {
            edge.ask("GET", HOST, "/a", BROWSER);
            edge.pass(Duration.ofMinutes(10));
            edge.ask("GET", HOST, "/a", BROWSER, "Referer: https://other.example.com/");
            edge.pass(Duration.ofMinutes(10));
            origin.close();

            assertThat(edge.ask("GET", HOST, "/a", BROWSER)).endsWith("back=");
        }
    }

    @ParameterizedTest
    @CsvSource({"302 Found", "403 Forbidden", "404 Not Found"})
    void anOriginThatRequiresAReferrerStillGetsIt(String refusal) throws Exception {
        directStatus = Optional.of(refusal);
        try (VirtualEdge edge = start("preset: django")) {
            edge.ask("GET", HOST, "/a", BROWSER, "Referer: https://example.com/");
            edge.pass(Duration.ofMinutes(10));

            assertThat(edge.ask("GET", HOST, "/a", BROWSER, "Referer: https://other.example.com/"))
                    .endsWith("back=https://other.example.com/");
        }
    }

    @ParameterizedTest
    @CsvSource({"301 Moved Permanently", "403 Forbidden", "404 Not Found"})
    void aRefusalCausedByOmittingTheReferrerIsNotCached(String refusal) throws Exception {
        directStatus = Optional.of(refusal);
        try (VirtualEdge edge = start("ttl: 1m")) {
            edge.ask("GET", HOST, "/a", BROWSER, "Referer: https://example.com/");
            edge.pass(Duration.ofMinutes(10));
            edge.ask("GET", HOST, "/a", BROWSER, "Referer: https://other.example.com/");

            assertThat(edge.ask("GET", HOST, "/a", BROWSER, "Referer: https://example.com/"))
                    .startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void aPageThatStartsToVaryByReferrerIsFetchedWithTheReferrer() throws Exception {
        try (VirtualEdge edge = start("ttl: 1m")) {
            edge.ask("GET", HOST, "/a", BROWSER);
            edge.pass(Duration.ofMinutes(10));
            vary = "Referer";

            String response =
                    edge.ask("GET", HOST, "/a", BROWSER, "Referer: https://other.example.com/");

            assertThat(origin.requests().size()).isEqualTo(1 + 2);
            assertThat(response).endsWith("back=https://other.example.com/");
        }
    }

    @Test
    void aRateLimitedRefetchIsNotRepeatedWithTheReferrer() throws Exception {
        try (VirtualEdge edge = start("ttl: 1m")) {
            edge.ask("GET", HOST, "/a", BROWSER);
            edge.pass(Duration.ofMinutes(10));
            status = "429 Too Many Requests";
            edge.ask("GET", HOST, "/a", BROWSER, "Referer: https://other.example.com/");

            assertThat(origin.requests()).hasSize(1 + 1);
        }
    }

    @Test
    void aResponseWithoutAContentTypeIsTreatedAsAPage() throws Exception {
        typeHeader = "X-Type";
        try (VirtualEdge edge = start("default-ttl: 1m")) {
            edge.ask("GET", HOST, "/a", BROWSER, "Referer: javascript:alert(1)");
            assertThat(edge.ask("GET", HOST, "/a", BROWSER)).endsWith("back=");
        }
    }
}
