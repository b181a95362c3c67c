package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests responses from applications that were written for Fastly, Souin or another surrogate. */
class SurrogateControlTest {
    private static final String NAME = "Surrogate-Control";

    @TempDir Path folder;

    private String credential = "Cookie";
    private String surrogateControl = "max-age=60";
    private String otherHeader = "Cache-Control: max-age=0";
    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::respond));
    private VirtualEdge edge;

    private void respond(Conversation.Request request, Conversation with) throws IOException {
        String page = Objects.toString(request.field(credential), "anonymous") + " ".repeat(2_000);
        with.send(
                request.field("If-None-Match") != null
                        ? FakeOrigin.lines("HTTP/1.1 304 Not Modified", otherHeader, "", "")
                        : FakeOrigin.lines(
                                "HTTP/1.1 200 OK",
                                otherHeader,
                                "surrogate-control: " + surrogateControl,
                                "ETag: \"a\"",
                                "Content-Type: text/html",
                                "Content-Length: " + page.length(),
                                "",
                                page));
    }

    @BeforeEach
    void start() throws IOException {
        Rule all = Rules.of(Glob.of("**"), List.of(origin.address())).with(RouteKey.COMPRESS, true);
        edge = VirtualEdge.start(folder, new Routes(List.of(all)));
    }

    @AfterEach
    void stop() throws IOException {
        edge.close();
        origin.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    max-age=60                        | Cache-Control: s-maxage=5         | ttl=60
                    Max-Age=60                        | Cache-Control: no-cache, no-store | ttl=60
                    max-age=60                        | Expires: 0                        | ttl=60
                    max-age=60+600, content="ESI/1.0" | Cache-Control: max-age=600        | ttl=60
                    max-age=60                        | CDN-Cache-Control: max-age=5      | ttl=5
                    max-age=60                        | Cache-Control: private            | private
                    max-age=60                        | Cache-Control: no-cache="ETag"    | private
                    max-age=60                        | Set-Cookie: a=1                   | set-cookie
                    max-age=60                        | Surrogate-Control: no-store       | no-store
                    max-age=0                         | Cache-Control: max-age=5          | no-freshness-no-validator
                    max-age=soon                      | Cache-Control: max-age=5          | no-freshness-no-validator
                    max-age=60; private               | Cache-Control: max-age=5          | private
                    no-store; no-transform            | Cache-Control: max-age=5          | no-store
                    no-store, content="BigPipe/1.0"   | Cache-Control: max-age=5          | no-store
                    no-store                          | Cache-Control: must-understand    | no-store
                    no-store-remote, max-age=60       | Cache-Control: max-age=5          | no-store
                    content="ESI/1.0"                 | Cache-Control: max-age=5          | ttl=5
                    content="ESI/1.0"                 | Cache-Control: no-store           | no-store
                    max-age=60;other                  | Cache-Control: no-store           | no-store
                    no-store;other, max-age=60        | Cache-Control: max-age=5          | ttl=60
                    no-store, max-age=60;NeuroCache   | Cache-Control: max-age=5          | ttl=60
                    no-store;neurocache, max-age=60   | Cache-Control: max-age=5          | no-store
                    no-store, content="a";neurocache  | Cache-Control: max-age=5          | no-store
                    """)
    @Tag("long")
    void combinesWithTheOtherHeaders(String value, String other, String thirdStatus)
            throws IOException {
        surrogateControl = value;
        otherHeader = other;
        assertThat(edge.get("/a").headers().allValues(NAME)).isEmpty();

        edge.get("/a");
        var third = edge.get("/a");
        assertThat(EdgeRig.status(third)).endsWith(thirdStatus);
        assertThat(third.headers().allValues(NAME)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "max-age=60+60 | max-age=0, must-revalidate",
                "max-age=60, stale-while-revalidate=60 | stale-while-revalidate=1",
                "max-age=60 | stale-while-revalidate=60"
            })
    void servesStaleAndKeepsTheLifetimeAfterA304(String value, String cacheControl)
            throws IOException {
        surrogateControl = value;
        otherHeader = "Cache-Control: " + cacheControl;
        edge.get("/a");
        edge.pass(Duration.ofSeconds(90));
        assertThat(EdgeRig.status(edge.get("/a"))).endsWith("hit; ttl=-30");
        assertThat(EdgeRig.status(edge.get("/a"))).endsWith("hit; ttl=60");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "max-age=0",
                "no-store",
                "public",
                "public, max-age=0",
                "public, no-cache, max-age=5"
            })
    void doesNotShareASignedInVisitorsPage(String cacheControl) throws IOException {
        otherHeader = "Cache-Control: " + cacheControl;
        assertThat(edge.get("/a", "Cookie", "user=alice").body()).startsWith("user=alice");
        assertThat(edge.get("/a").body()).startsWith("anonymous");
        assertThat(edge.get("/a", "Cookie", "user=bob").body()).startsWith("user=bob");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Accept-Encoding: gzip",
                "Range: bytes=0-1",
                "Range: bytes=0-1,900-901",
                "If-None-Match: \"a\""
            })
    void isHiddenInEveryKindOfHit(String header) throws IOException {
        edge.ask("GET", "example.com", "/a", "Accept-Encoding: gzip");
        assertThat(edge.ask("GET", "example.com", "/a", header))
                .contains("; hit", otherHeader)
                .doesNotContainIgnoringCase(NAME);
    }

    @ParameterizedTest
    @ValueSource(strings = {"max-age=60", "no-store"})
    void reachesAnotherSurrogate(String value) throws IOException {
        surrogateControl = value;
        edge.get("/a");
        assertThat(
                        edge.get("/a", "Surrogate-Capability", "cdn=\"Surrogate/1.0\"")
                                .headers()
                                .allValues(NAME))
                .containsExactly(value);
    }

    @Test
    void doesNotShareThePageOfAVisitorWhoSignsInWithAHeader() throws IOException {
        credential = "X-Customer";
        otherHeader = "Cache-Control: no-store";
        assertThat(edge.get("/a", credential, "alice").body()).startsWith("alice");
        assertThat(edge.get("/a").body().strip()).isEqualTo("anonymous");
        assertThat(edge.get("/a", credential, "bob").body()).startsWith("bob");
        assertThat(EdgeRig.status(edge.get("/a"))).contains("hit");
    }
}
