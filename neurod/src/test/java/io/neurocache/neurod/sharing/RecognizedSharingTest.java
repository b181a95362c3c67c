package io.neurocache.neurod.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.SiteTags;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.Recognitions;
import io.neurocache.neurod.config.TestOrigins;
import io.neurocache.neurod.presets.Preset;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a lifetime that the operator did not configure is used only to share content that
 * anyone can see.
 */
@Tag("long")
class RecognizedSharingTest {
    private static final String OFFICE = "203.0.113.7";
    private static final String OUTSIDER = "198.51.100.1";
    private static final String STRANGER = "192.88.99.1";

    /** The status with which nginx closes the connection instead of responding. */
    private static final int HANG_UP = 444;

    private static final String PAGE = "the real page";

    @TempDir Path folder;

    private final List<String> addresses = new CopyOnWriteArrayList<>();

    /** The status that outsiders get, or 0 if the site is public. */
    private volatile int refusal;

    private volatile String notice = "no";
    private volatile String link = "</wp-json/>; rel=\"https://api.w.org/\"";
    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::respond));
    private VirtualEdge edge;

    /** Admits the office and, like many real allow lists, any address that is not public. */
    private void respond(Conversation.Request request, Conversation with) throws IOException {
        String chain = String.valueOf(request.field("X-Forwarded-For"));
        // The preset's polls are not requests for a page.
        if (!request.target().matches(".*(feed|rest_route).*")) {
            addresses.add(chain.split(",", 2)[0]);
        }
        boolean isAdmitted =
                refusal == 0
                        || chain.startsWith(OFFICE)
                        || chain.matches("(0|10|127)[.].*")
                        || OFFICE.equals(request.field("X-Real-IP"));
        if (!isAdmitted && refusal == HANG_UP) {
            with.reset();
            return;
        }
        String body = isAdmitted ? PAGE : notice;
        String tag = "\"" + body.hashCode() + "\"";
        boolean isSame = tag.equals(request.field("If-None-Match"));
        with.pause(Duration.ofMillis(50));
        with.send(
                FakeOrigin.lines(
                        "HTTP/1.1 " + (isSame ? 304 : isAdmitted ? 200 : refusal) + " Status",
                        "Content-Type: text/html",
                        "Link: " + link,
                        "ETag: " + tag,
                        "Content-Length: " + body.length(),
                        "",
                        isSame || request.method().equals("HEAD") ? "" : body));
    }

    @BeforeEach
    void start() throws Exception {
        String yaml =
                """
                trusted-proxies: [127.0.0.1, 10.0.0.0/8]
                sites:
                  - { hosts: '*', origin: '%1$s', request-headers: { X-Real-IP: $remote_addr } }
                  - { hosts: example.com, origin: '%1$s', default-ttl: 1h, preset: none }
                """
                        .formatted(origin.address());
        Origins origins = TestOrigins.read(Files.writeString(folder.resolve("origins.yaml"), yaml));
        var known =
                Recognitions.NONE.with(
                        origins.recognizableSites().getFirst(), Optional.of(Preset.WORDPRESS));
        edge =
                VirtualEdge.start(
                        folder, origins.with(known).routes(), core -> new FakeCluster(core::apply));
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            edge.close();
        }
    }

    private HttpResponse<String> get(String client, String target) throws IOException {
        return edge.get(target, "X-Forwarded-For", client);
    }

    private static boolean isHit(HttpResponse<String> response) {
        return response.headers().firstValue("Cache-Status").orElseThrow().contains("; hit");
    }

    private void purgeDefaultSite() {
        edge.cluster()
                .purge(
                        new Purge(
                                Purge.Target.TAGS,
                                List.of(SiteTags.ofWildcard(HostMap.ANY)),
                                false),
                        _ -> {});
        edge.settle();
    }

    @Test
    void aCaptchaIsNotStoredEvenIfItIsTheFirstPageThatTheNodeSees() throws Exception {
        refusal = 200;
        notice = "captcha";
        link = "</captcha.js>; rel=preload";
        for (int i = 0; i < 3; i++) {
            get(OUTSIDER, "/page");
        }

        refusal = 0;

        assertThat(get(OUTSIDER, "/page").body()).isEqualTo(PAGE);
    }

    @Test
    void onlyTheFirstVisitToAPublicPagePassesThrough() throws Exception {
        get(OFFICE, "/a");
        get(OFFICE, "/a");
        assertThat(isHit(get(OUTSIDER, "/a"))).isTrue();
        assertThat(addresses).containsExactly(OFFICE, STRANGER);

        edge.pass(Duration.ofHours(1));
        get(OFFICE, "/a");
        purgeDefaultSite();
        get(OFFICE, "/a");
        assertThat(isHit(get(OUTSIDER, "/a"))).isTrue();
        assertThat(addresses).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a?s=", "/a?vote="})
    void aQueryThatIsUsedOnceReachesTheOriginOnceWithTheRealAddress(String prefix)
            throws Exception {
        get(OFFICE, "/a");
        edge.pass(Duration.ofSeconds(1));
        addresses.clear();
        for (int i = 0; i < 3; i++) {
            get(OUTSIDER, prefix + i);
        }
        assertThat(addresses).containsExactly(OUTSIDER, OUTSIDER, OUTSIDER);

        get(OUTSIDER, prefix + 0);
        assertThat(isHit(get(OFFICE, prefix + 0))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 429, HANG_UP, 503})
    void aBanOfTheStrangerDoesNotAffectVisitors(int status) throws Exception {
        get(OFFICE, "/a");
        edge.pass(Duration.ofSeconds(1));
        refusal = status;
        purgeDefaultSite();
        assertThat(get(OFFICE, "/a").body()).isEqualTo(PAGE);
    }

    @ParameterizedTest
    @ValueSource(ints = {429, HANG_UP, 503})
    void aBanOfTheStrangerDoesNotKeepAnExpiredPageAlive(int status) throws Exception {
        get(OFFICE, "/a");
        edge.pass(Duration.ofSeconds(610));
        refusal = status;
        for (int i = 0; i < 2; i++) {
            assertThat(get(OFFICE, "/a").body()).isEqualTo(PAGE);
            edge.pass(Duration.ofSeconds(10));
        }
        assertThat(addresses).filteredOn(OFFICE::equals).hasSizeGreaterThan(1);
        assertThat(get(OUTSIDER, "/a").body()).isNotEqualTo(PAGE);
    }

    @ParameterizedTest
    @ValueSource(ints = {301, 302, 401, 403, 404, 503})
    void aRestrictedPageReachesOnlyPermittedAddresses(int status) throws Exception {
        refusal = status;
        assertThat(get(OFFICE, "/a").headers().allValues("Cache-Status").getFirst())
                .endsWith("detail=first-visit");
        for (int i = 0; i < 3; i++) {
            assertThat(get(OFFICE, "/a").body()).isEqualTo(PAGE);
        }
        assertThat(get(OUTSIDER, "/a").body()).isEqualTo(notice);
        assertThat(addresses).containsOnlyOnce(STRANGER);
    }

    @Test
    void aPageWithAnInternalDetailIsSharedWithoutIt() throws Exception {
        refusal = 200;
        notice = "x".repeat(PAGE.length());
        assertThat(get(OFFICE, "/a").body()).isEqualTo(PAGE);
        assertThat(get(OUTSIDER, "/a").body()).isEqualTo(notice);
    }

    @ParameterizedTest
    @CsvSource({"/a, 0, 2", "/a?p=1, 0, 2", "/a, 403, 11"})
    void concurrentVisitorsShareOnlyAPublicPage(String target, int status, int originRequests)
            throws Exception {
        refusal = status;
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            calls.add(
                    edge.begin(
                            "GET", target, "", "X-Forwarded-For", i % 2 == 0 ? OFFICE : OUTSIDER));
            edge.settle();
        }
        for (int i = 0; i < 10; i++) {
            assertThat(calls.get(i).get().body())
                    .isEqualTo(status == 0 || i % 2 == 0 ? PAGE : notice);
        }
        assertThat(addresses).hasSize(originRequests);
    }

    @ParameterizedTest
    @CsvSource({
        "HEAD, Accept, */*",
        "GET, Range, bytes=0-1",
        "GET, If-None-Match, '\"a\"'",
        "GET, Sec-Purpose, prefetch",
        "GET, Cookie, a=1"
    })
    void noKindOfRequestStoresARestrictedPage(String method, String name, String value)
            throws Exception {
        refusal = 403;
        assertThat(edge.send(method, "/a", "", "X-Forwarded-For", OFFICE, name, value).statusCode())
                .isIn(200, 206);
        assertThat(get(OUTSIDER, "/a").statusCode()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "403, false"})
    void aPrefetchStoresOnlyAPublicPage(int status, boolean isStored) throws Exception {
        refusal = status;
        edge.edge()
                .refresher()
                .refresh("http://127.0.0.1:" + edge.port() + "/a", "", Purpose.REFRESH, _ -> {});
        edge.pass(Duration.ofSeconds(1));
        assertThat(addresses).hasSize(1);
        assertThat(isHit(get(OUTSIDER, "/a"))).isEqualTo(isStored);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 25})
    void aPermittedVisitorDoesNotRenewAPageThatHasBecomeRestricted(int hours) throws Exception {
        get(OFFICE, "/a");
        edge.pass(Duration.ofHours(hours));
        refusal = 403;
        assertThat(get(OFFICE, "/a").body()).isEqualTo(PAGE);
        assertThat(get(OUTSIDER, "/a").statusCode()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({
        "/invite?token=abc, false",
        "/invoice/3f2a9c1b-77d0-4e5f-a1b2-0c9d8e7f6a5b/, false",
        "/?fbclid=0817bb31bb13cfc0&key=1, false",
        "/2024/05/top-10-mp3-players/, true",
        "/%D0%BF%D1%80%D0%B8%D0%B2%D0%B5%D1%82/, true"
    })
    void aLinkWithATokenGetsNoLifetime(String target, boolean isShared) throws Exception {
        get(OFFICE, target);
        get(OFFICE, target);
        assertThat(isHit(get(OUTSIDER, target))).isEqualTo(isShared);
        assertThat(addresses).hasSize(isShared ? 2 : 3);
    }

    @Test
    void aVisitorWhoHasSeenTheLoginFormIsStillAnonymous() throws Exception {
        String cookie = "wordpress_test_cookie=WP%20Cookie%20check";
        get(OFFICE, "/a");
        get(OFFICE, "/a");
        assertThat(isHit(edge.get("/a", "Cookie", cookie))).isTrue();
        edge.send("POST", "/login-elsewhere", "", "Cookie", cookie);
        assertThat(List.copyOf(origin.requests()).getLast().field("Cookie")).isEqualTo(cookie);
    }

    @Test
    void theDefaultSiteCanBePurgedWithoutTheOtherSites() throws Exception {
        get(OFFICE, "/a");
        get(OFFICE, "/a");
        edge.ask("GET", "example.com", "/a");
        purgeDefaultSite();
        assertThat(isHit(get(OFFICE, "/a"))).isFalse();
        assertThat(edge.ask("GET", "example.com", "/a")).contains("; hit");
    }
}
