package io.neurocache.edge.cache.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.RedirectHost;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.FileOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mirror follows a registry's redirects to the server that stores the files. */
class RedirectingCallTest {
    @TempDir Path folder;

    private final FileOrigin file = new FileOrigin(100);
    private volatile Conversation.Answer storeAnswer = file;

    @AutoClose
    private final FakeOrigin store =
            FakeOrigin.inMemory(FakeOrigin.each((request, with) -> storeAnswer.to(request, with)));

    private volatile String location = store.address() + "/files/a?signature=1";
    private volatile String registryFields = "";
    private volatile int redirectStatus = 302;

    @AutoClose
    private final FakeOrigin registry =
            FakeOrigin.inMemory(
                    FakeOrigin.each((_, with) -> with.send(redirect(location, registryFields))));

    private String redirect(String to, String fields) {
        return "HTTP/1.1 "
                + redirectStatus
                + " Moved\r\nLocation: "
                + to
                + "\r\n"
                + fields
                + "Content-Length: 5\r\n\r\nmoved";
    }

    private VirtualEdge start() throws IOException {
        return start(rule -> rule.with(RouteKey.DEFAULT_TTL, Duration.ofDays(1)));
    }

    private VirtualEdge start(UnaryOperator<Rule> change) throws IOException {
        Rule rule =
                Rules.of(Glob.of("**"), List.of(registry.address()))
                        .with(RouteKey.REQUEST_HEADERS, Rules.fields(Map.of("X-Key", "secret")))
                        .with(
                                RouteKey.FOLLOW_REDIRECTS,
                                List.of(
                                        RedirectHost.parse(store.address() + "/files"),
                                        RedirectHost.parse(registry.address().toString())));
        return VirtualEdge.start(folder, new Routes(List.of(change.apply(rule))));
    }

    @Test
    void cachesTheFileAndRevalidatesItWithANewSignature() throws IOException {
        file.fields =
                "Cache-Control: max-age=60\r\nETag: \"%d\"\r\n"
                        + "Last-Modified: Wed, 01 Jan 2020 00:00:00 GMT\r\n";
        try (VirtualEdge edge = start()) {
            edge.get("/a");
            edge.get("/a");
            assertThat(store.requests()).hasSize(1);
            location = store.address() + "/files/a?signature=2";
            edge.pass(Duration.ofMinutes(2));

            assertThat(edge.begin("/a").bytes().body()).isEqualTo(FileOrigin.bytes(1, 0, 100));
            assertThat(file.sentBytes).hasValue(100);
            assertThat(store.requests().getLast().target()).endsWith("signature=2");
            assertThat(store.requests().getLast().field("If-Modified-Since")).isNull();
        }
    }

    @Test
    void fetchesOnlyTheNeededSlicesOfALargeFile() throws IOException {
        file.length = 1L << 32;
        try (VirtualEdge edge = start()) {
            String range = "bytes=" + (file.length - 10) + "-";
            for (int i = 0; i < 3; i++) {
                assertThat(edge.begin("GET", "/a", "", "Range", range).bytes().body())
                        .isEqualTo(FileOrigin.bytes(1, file.length - 10, 10));
            }
            assertThat(store.requests()).as("the headers and one slice").hasSize(2);
            assertThat(registry.connections()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Authorization", "Cookie", "X-Tenant"})
    void storeNeitherSeesCredentialsNorMakesAPrivateFilePublic(String credential)
            throws IOException {
        file.fields =
                "Cache-Control: public, max-age=60\r\n"
                        + "Set-Cookie: a=b\r\n"
                        + "Cache-Group-Invalidation: \"a\"\r\n";
        storeAnswer =
                (request, with) -> {
                    location = "/login";
                    file.to(request, with);
                };
        try (VirtualEdge edge = start()) {
            assertThat(edge.ask("GET", "localhost", "/a", credential + ": session=secret"))
                    .startsWith("HTTP/1.1 200")
                    .doesNotContain("Set-Cookie", "Cache-Group", "signature");
            assertThat(edge.ask("GET", "localhost", "/a")).startsWith("HTTP/1.1 302");
            assertThat(store.requests().getFirst().fields().toString())
                    .doesNotContain("secret", "Forwarded", "localhost");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Cache-Control: private", "Cache-Control: max-age=1", "Vary: X-Device"})
    void originsCachingHeadersTakePrecedence(String field) throws IOException {
        registryFields = field + "\r\n";
        try (VirtualEdge edge = start()) {
            edge.get("/a");
            edge.pass(Duration.ofSeconds(5));
            file.version = 2;
            assertThat(edge.begin("GET", "/a", "", "X-Device", "b").bytes().body())
                    .isEqualTo(FileOrigin.bytes(2, 0, 100));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"no-store", "no-transform, public; no-store"})
    void theStoresRestrictionApplies(String directives) throws IOException {
        file.fields = "Cache-Control: " + directives + "\r\n";
        try (VirtualEdge edge = start()) {
            edge.visitTwice("/a");
            file.version = 2;
            assertThat(edge.begin("/a").bytes().body()).isEqualTo(FileOrigin.bytes(2, 0, 100));
        }
    }

    @Test
    void errorsOfTheStoreAreNotCached() throws IOException {
        registryFields = "Cache-Control: max-age=3600\r\n";
        storeAnswer = (_, with) -> with.send("HTTP/1.1 403 Expired\r\nContent-Length: 0\r\n\r\n");
        try (VirtualEdge edge = start()) {
            assertThat(edge.get("/a").statusCode()).isEqualTo(403);
            storeAnswer = file;
            assertThat(edge.get("/a").statusCode()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/admin",
                "",
                "STORE/other",
                "STORE/files/../other",
                "STORE@example.com/files/a",
                "unix:///run/a.sock",
                "http:a",
                "http://127.0.0.1:1/files/a"
            })
    void otherRedirectsGoToTheClient(String to) throws IOException {
        try (VirtualEdge edge = start()) {
            assertThat(edge.send("POST", "/a", "").statusCode()).isEqualTo(302);
            location = to.replace("STORE", store.address().toString());
            assertThat(edge.get("/a").body()).isEqualTo("moved");
            assertThat(store.requests()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"b, 5", "?again, 5", "/files/b#c, 5", "../other, 1", "//example.com/files/a, 1"})
    void everyHopIsCheckedAndCounted(String to, int requests) throws IOException {
        storeAnswer = (_, with) -> with.send(redirect(to, ""));
        try (VirtualEdge edge = start()) {
            assertThat(edge.get("/a").statusCode()).isEqualTo(502);
            assertThat(store.requests()).hasSize(requests);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 404, 503})
    void errorsOfTheStoreAreNotCachedEvenIfTheRouteIgnoresNoStore(int status) throws IOException {
        storeAnswer =
                (_, with) ->
                        with.send("HTTP/1.1 " + status + " Error\r\nContent-Length: 0\r\n\r\n");
        try (VirtualEdge edge =
                start(rule ->
                        rule.with(RouteKey.TTL, Duration.ofDays(1))
                                .with(
                                        RouteKey.IGNORE_CACHE_CONTROL,
                                        List.of(StorePolicy.Directive.NO_STORE)))) {
            assertThat(edge.get("/a").statusCode()).isEqualTo(status);
            storeAnswer = file;
            assertThat(edge.get("/a").statusCode()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    302 |      | Cache-Control: max-age=31536000, immutable   | 2
                    307 |      | Last-Modified: Sat, 01 Jan 2000 00:00:00 GMT | 2
                    302 | PT5S | Cache-Control: max-age=31536000              | 2
                    302 | PT5S | Expires: Fri, 01 Jan 2100 00:00:00 GMT       | 2
                    302 | PT1H | Cache-Control: max-age=5                     | 2
                    302 | PT1H | Cache-Control: max-age=31536000              | 1
                    301 |      | Cache-Control: max-age=31536000              | 1
                    """)
    void aFileIsNotCachedForLongerThanItsRedirect(
            int status, @Nullable Duration defaultTtl, String header, int version)
            throws IOException {
        redirectStatus = status;
        file.fields = header + "\r\nETag: \"%d\"\r\n";
        try (VirtualEdge edge =
                start(rule ->
                        defaultTtl == null ? rule : rule.with(RouteKey.DEFAULT_TTL, defaultTtl))) {
            edge.visitTwice("/latest");
            file.sentBytes.set(0);
            edge.get("/latest");
            assertThat(file.sentBytes).as("an unchanged file is not downloaded again").hasValue(0);
            file.version = 2;
            edge.pass(Duration.ofMinutes(1));

            assertThat(edge.begin("/latest").bytes().body())
                    .isEqualTo(FileOrigin.bytes(version, 0, 100));
        }
    }

    @Test
    void aRouteCanCacheAFileWhoseRedirectForbidsIt() throws IOException {
        registryFields = "Cache-Control: no-store\r\n";
        try (VirtualEdge edge =
                start(rule ->
                        rule.with(RouteKey.TTL, Duration.ofDays(1))
                                .with(
                                        RouteKey.IGNORE_CACHE_CONTROL,
                                        List.of(StorePolicy.Directive.NO_STORE)))) {
            edge.get("/a");
            edge.get("/a");
            assertThat(store.requests()).hasSize(1);
        }
    }
}
