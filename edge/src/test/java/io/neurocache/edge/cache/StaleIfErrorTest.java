package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which expired responses clients get while the origin is failing. */
class StaleIfErrorTest {
    private static final int SILENT = 0;
    private static final int STOPPED = -1;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @TempDir Path folder;

    private volatile int status = 200;
    private volatile String cacheControl = "max-age=10";
    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::respond));
    private Rule rule = Rules.of(Glob.of("**"), List.of(origin.address()));

    private void respond(Conversation.Request request, Conversation with) throws IOException {
        if (status == SILENT) {
            with.awaitEnd();
        } else {
            with.send(
                    FakeOrigin.lines(
                            "HTTP/1.1 " + status + " Status",
                            "Cache-Control: " + cacheControl,
                            "ETag: \"a\"",
                            "Content-Length: 2",
                            "",
                            "hi"));
        }
    }

    @AfterEach
    void stopOrigin() {
        origin.close();
    }

    private VirtualEdge startWithPage() throws IOException {
        VirtualEdge edge = VirtualEdge.start(folder, new Routes(List.of(rule)));
        edge.get("/a");
        return edge;
    }

    private void failWith(int failure) {
        status = failure;
        cacheControl = "no-store";
        if (failure == STOPPED) {
            origin.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {500, 502, 503, 504, 429, SILENT, STOPPED})
    void everyKindOfOutageIsCoveredByDefault(int failure) throws IOException {
        try (VirtualEdge edge = startWithPage()) {
            edge.pass(MINUTE);
            failWith(failure);

            assertThat(edge.get("/a").statusCode()).isEqualTo(200);
            assertThat(edge.send("HEAD", "/a", "").statusCode()).isEqualTo(200);
            assertThat(edge.get("/a", "Cache-Control", "no-cache").statusCode()).isEqualTo(200);
            assertThat(edge.get("/a", "If-None-Match", "\"a\"").statusCode()).isEqualTo(304);
            assertThat(edge.get("/a", "Range", "bytes=1-").body()).isEqualTo("i");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # Cache-Control                | setting        | seconds | age   | error | result
                    max-age=10                     |                | 0       | 86409 | 500   | 200
                    max-age=10                     |                | 0       | 86411 | 500   | 500
                    max-age=10                     |                | 0       | 60    | 404   | 404
                    max-age=10                     |                | 0       | 60    | 501   | 501
                    max-age=10                     | stale-if-error | 0       | 60    | 500   | 500
                    max-age=10                     | stale-if-error | 0       | 60    | -1    | 502
                    max-age=0                      |                | 0       | 60    | -1    | 200
                    max-age=0                      | stale-if-error | 600     | 60    | 500   | 200
                    max-age=0, stale-if-error=600  |                | 0       | 60    | 500   | 200
                    public, max-age=0              |                | 0       | 60    | 503   | 503
                    max-age=0                      |                | 0       | 60    | 429   | 429
                    max-age=10, stale-if-error=0   |                | 0       | 60    | 500   | 500
                    max-age=10, must-revalidate    |                | 0       | 60    | 500   | 500
                    max-age=10, proxy-revalidate   | stale-if-error | 600     | 60    | 500   | 500
                    max-age=100, no-cache          | max-ttl        | 10      | 60    | 500   | 500
                    s-maxage=10                    |                | 0       | 60    | 500   | 500
                    s-maxage=10                    | stale-if-error | 600     | 60    | 500   | 200
                    s-maxage=31536000              | max-ttl        | 10      | 60    | 500   | 200
                    s-maxage=31536000              | ttl            | 10      | 60    | 500   | 200
                    max-age=100, must-revalidate   | max-ttl        | 10      | 99    | 500   | 200
                    max-age=100, must-revalidate   | max-ttl        | 10      | 101   | 500   | 500
                    max-age=100, stale-if-error=20 | ttl            | 10      | 119   | 500   | 200
                    max-age=100, stale-if-error=20 | ttl            | 10      | 121   | 500   | 500
                    """)
    @Tag("long")
    void directivesAndSettingsDecideHowLongACopyIsServed(
            String directives,
            @Nullable String setting,
            int seconds,
            int age,
            int error,
            int result)
            throws IOException {
        cacheControl = directives;
        Duration value = Duration.ofSeconds(seconds);
        rule =
                switch (setting) {
                    case "stale-if-error" -> rule.with(RouteKey.STALE_IF_ERROR, value);
                    case "max-ttl" -> rule.with(RouteKey.MAX_TTL, value);
                    case "ttl" -> rule.with(RouteKey.TTL, value);
                    case null, default -> rule;
                };
        try (VirtualEdge edge = startWithPage()) {
            // A page without a lifetime is stored on its second visit.
            edge.get("/a");
            edge.pass(Duration.ofSeconds(age));
            failWith(error);

            assertThat(edge.get("/a").statusCode()).isEqualTo(result);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "max-age=600, false, 500",
        "max-age=600, true, 200",
        "s-maxage=600, true, 200",
        "'max-age=600, must-revalidate', true, 500"
    })
    void onlyASoftPurgeKeepsACopyForAnOutage(String directives, boolean isSoft, int result)
            throws IOException {
        cacheControl = directives;
        try (VirtualEdge edge = startWithPage()) {
            edge.pass(MINUTE);
            edge.holdWorkers("edge-sweep");
            edge.send("POST", "/purge", "{\"all\":true,\"soft\":" + isSoft + "}");
            failWith(500);
            assertThat(edge.get("/a").statusCode()).as("before the sweep").isEqualTo(result);

            edge.releaseWorkers();
            edge.pass(MINUTE);
            assertThat(edge.get("/a").statusCode()).as("after the sweep").isEqualTo(result);
        }
    }

    @Test
    void signedInClientLearnsThatItHasExceededItsRateLimit() throws IOException {
        rule = rule.with(RouteKey.SHARING, StorePolicy.Sharing.AS_STATED);
        try (VirtualEdge edge = startWithPage()) {
            edge.pass(MINUTE);
            failWith(429);

            HttpResponse<String> response = edge.get("/a", "Cookie", "session=1");

            assertThat(response.statusCode()).isEqualTo(429);
            assertThat(EdgeRig.status(response)).contains("fwd=stale");
        }
    }

    @Test
    void onlyOneClientWaitsForAHangingOrigin() throws IOException {
        try (VirtualEdge edge = startWithPage()) {
            edge.pass(MINUTE);
            failWith(SILENT);
            Instant start = edge.now();
            Call first = edge.begin("/a");

            assertThat(edge.get("/a").body()).isEqualTo("hi");
            assertThat(edge.get("/a").body()).isEqualTo("hi");

            assertThat(edge.now()).isEqualTo(start.plusSeconds(5));
            assertThat(origin.requests()).hasSize(2);
            assertThat(first.get().body()).isEqualTo("hi");
        }
    }

    @ParameterizedTest
    @CsvSource({"'max-age=10, must-revalidate', false", "max-age=10, true"})
    void clientsKeepWaitingIfTheCopyMustNotBeServed(String directives, boolean isPurged)
            throws IOException {
        cacheControl = directives;
        try (VirtualEdge edge = startWithPage()) {
            edge.pass(MINUTE);
            failWith(SILENT);
            Instant start = edge.now();
            Call first = edge.begin("/a");
            Call second = edge.begin("/a");
            if (isPurged) {
                edge.send("POST", "/purge", "{\"all\":true}");
            }

            assertThat(second.get().statusCode()).isEqualTo(504);
            assertThat(edge.now()).isAfter(start.plusSeconds(5));
            assertThat(first.get().statusCode()).isEqualTo(504);
        }
    }

    @Test
    void copySurvivesARestartDuringTheOutage() throws IOException {
        startWithPage().close();
        failWith(500);
        try (VirtualEdge edge = startWithPage()) {
            edge.pass(MINUTE);

            assertThat(EdgeRig.status(edge.get("/a"))).contains("stale-if-error");
        }
    }

    @Test
    void cachedErrorIsReplacedByTheNextError() throws IOException {
        status = 503;
        rule = rule.with(RouteKey.TTL_BY_STATUS, Map.of("503", Duration.ofSeconds(10)));
        try (VirtualEdge edge = startWithPage()) {
            edge.pass(MINUTE);
            edge.get("/a");

            assertThat(EdgeRig.status(edge.get("/a"))).contains("; hit");
        }
    }
}
