package io.neurocache.neurod.traffic;

import static io.neurocache.neurod.traffic.PageView.BY_PROGRAM;
import static io.neurocache.neurod.traffic.PageView.CACHED;
import static io.neurocache.neurod.traffic.PageView.NONE;
import static io.neurocache.neurod.traffic.PageView.WAITED;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which requests to a real node count as page views, and which of those have waited. */
class PageViewTest {
    private static final String FIREFOX =
            "Mozilla/5.0 (X11; rv:140.0) Gecko/20100101 Firefox/140.0";
    private static final String NAVIGATION = "text/html,application/xml;q=0.9,*/*;q=0.8";

    @TempDir Path folder;

    private final List<PageView> views = new ArrayList<>();
    private final TrafficSampler sampler = new TrafficSampler(0);
    private volatile int status = 200;
    private volatile String type = "Text/HTML; charset=UTF-8";
    private volatile String cacheControl = "max-age=60";
    private volatile boolean isSilent;

    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((_, with) -> {
                        if (!isSilent) {
                            with.pause(Duration.ofMillis(300));
                            with.send(
                                    FakeOrigin.lines(
                                            "HTTP/1.1 " + status + " Any",
                                            "Cache-Control: " + cacheControl,
                                            "ETag: \"1\"",
                                            "content-type: " + type,
                                            "Content-Length: 4",
                                            "",
                                            "body"));
                        }
                    }));

    private VirtualEdge node;

    @BeforeEach
    void start() throws IOException {
        var observers =
                new EdgeObservers(
                        Unobserved.CACHE,
                        Unobserved.EVICTIONS,
                        _ -> {},
                        ended -> {
                            views.add(PageView.of(ended));
                            sampler.responseEnded(ended);
                        });
        node = VirtualEdge.startObserved(folder, EdgeRig.routes(origin.address()), observers);
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            node.close();
        }
    }

    private Call open(String method, String... more) {
        var fields = new ArrayList<>(List.of("User-Agent", FIREFOX, "Accept", NAVIGATION));
        fields.addAll(List.of(more));
        return node.begin(method, "/page", "", fields.toArray(String[]::new));
    }

    private void visit(String... more) throws IOException {
        open("GET", more).get();
        node.pass(Duration.ofSeconds(1));
    }

    @Test
    void aPageFromADirectoryDoesNotWait() throws IOException {
        Files.writeString(folder.resolve("page.html"), "body");
        node.edge()
                .activate(
                        EdgeRig.routes(
                                OriginAddress.of(new Directory(folder.toString(), List.of()))));
        visit();
        assertThat(views).containsExactly(CACHED);
        sampler.drain((_, _) -> {});
        assertThat(sampler.total())
                .extracting(SiteCounts::cached, SiteCounts::misses)
                .containsExactly(1L, 0L);
    }

    @Test
    void theSampleOfAnotherReleaseCountsAlthoughItsReasonIsUnknown() throws IOException {
        visit();
        Traffic own = sampler.read("", TrafficSampler.Window.MINUTES, 10);
        String json = AdminJson.write(own);
        assertThat(AdminJson.read(json, Traffic.class)).isEqualTo(own);
        String older =
                json.replaceAll("(\"obstacle\":\\{\"kind\":\")\\w+", "$1COOKIE_AND_RESPONSE");
        assertThat(older).isNotEqualTo(json);
        assertThat(AdminJson.read(older, Traffic.class).requests())
                .extracting(SampledRequest::pageView)
                .containsExactly(WAITED);
    }

    @Test
    void aMissWaitsAndAHitDoesNot() throws IOException {
        visit();
        visit();
        visit("If-None-Match", "\"1\"");
        node.pass(Duration.ofHours(1));
        visit();
        assertThat(views).containsExactly(WAITED, CACHED, CACHED, WAITED);
    }

    @Test
    void aPageThatIsServedWhileItIsRefreshedDoesNotWait() throws IOException {
        cacheControl = "max-age=60, stale-while-revalidate=600";
        visit();
        node.pass(Duration.ofMinutes(2));
        visit();
        assertThat(origin.requests()).hasSize(2);
        assertThat(views).containsExactly(WAITED, CACHED);
    }

    @Test
    void aPageThatIsServedAfterTheOriginHasFailedHasWaited() throws IOException {
        cacheControl = "max-age=60, stale-if-error=600";
        visit();
        node.pass(Duration.ofMinutes(2));
        status = 503;
        assertThat(open("GET").get().statusCode()).isEqualTo(200);
        assertThat(views).containsExactly(WAITED, WAITED);
    }

    @Test
    void requestsThatShareAFetchAllWait() throws IOException {
        visit();
        node.pass(Duration.ofHours(1));
        for (Call each : List.of(open("GET"), open("GET"), open("GET"))) {
            each.get();
        }
        assertThat(origin.requests()).hasSize(2);
        assertThat(views).containsExactly(WAITED, WAITED, WAITED, WAITED);
    }

    @Test
    void aVisitorWhoGivesUpHasWaited() {
        isSilent = true;
        Call call = open("GET");
        node.pass(Duration.ofSeconds(3));
        call.disconnect();
        node.pass(Duration.ofMinutes(5));
        assertThat(views).containsExactly(WAITED);
    }

    @Test
    void signedInVisitorsCount() throws IOException {
        visit();
        visit("Cookie", "session=alice");
        assertThat(views).containsExactly(WAITED, WAITED);
    }

    @ParameterizedTest
    @CsvSource({"500, WAITED", "404, NONE", "301, NONE"})
    void onlyServerErrorsCountAmongOtherStatuses(int sent, PageView expected) throws IOException {
        status = sent;
        visit();
        assertThat(views).containsExactly(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json", "application/rss+xml", "image/png", "text/plain"})
    void otherContentIsNotAPageEvenIfABrowserOpensIt(String other) throws IOException {
        type = other;
        visit();
        visit();
        assertThat(views).containsExactly(NONE, NONE);
    }

    @Test
    void onlyGetRequestsCount() throws IOException {
        open("HEAD").get();
        open("POST").get();
        assertThat(views).containsExactly(NONE, NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "Mozilla/5.0 (compatible; Googlebot/2.1), text/html",
        "Uptime-Kuma/1.23, text/html",
        "kube-probe/1.31, */*",
        FIREFOX + ", */*"
    })
    void crawlersHealthChecksAndScriptsAreNotPeople(String agent, String accept)
            throws IOException {
        node.get("/page", "User-Agent", agent, "Accept", accept);
        node.get("/page", "User-Agent", agent, "Accept", accept);
        assertThat(views).containsExactly(BY_PROGRAM, BY_PROGRAM);
    }
}
