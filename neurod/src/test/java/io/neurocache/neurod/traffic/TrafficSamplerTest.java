package io.neurocache.neurod.traffic;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply.TopEntry;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.testing.EndedResponse;
import io.neurocache.edge.testing.Rules;
import io.neurocache.neurod.traffic.TrafficSampler.Window;
import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Estimates are random. Each tolerance is at least eight standard deviations. */
class TrafficSamplerTest {
    private static final Route SHOP = route("shop.example");
    private static final int ALL = 1 << 20;

    private final TrafficSampler sampler = new TrafficSampler(0);

    private static Route route(String host) {
        var rule = Rules.of(Glob.of("**"), List.of(OriginAddress.parse("http://origin.example")));
        var sites =
                new HostMap<>(Map.of(host, new Site(List.of(host), true, false, List.of(rule))));
        return new Routes(sites, List.of(), List.of()).all().getFirst().route();
    }

    /** A request whose fields a test changes before it ends. */
    private static final class Request {
        Route route = SHOP;
        String target;
        String client = "192.0.2.1";
        String agent = "curl";
        Outcome source;
        int status = 200;
        long waitMillis = 100;

        Request(String target, Outcome source) {
            this.target = target;
            this.source = source;
        }

        Request inBrowser() {
            agent = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";
            return this;
        }

        EndedResponse ended() {
            var ended =
                    new EndedResponse(
                                    new RequestHead(
                                            "GET",
                                            "https",
                                            route.site(),
                                            target,
                                            Fields.of("User-Agent", agent, "Accept", "text/html")),
                                    new Visitor(
                                            InetAddress.ofLiteral(client),
                                            List.of(),
                                            "https",
                                            HttpVersion.HTTP_2),
                                    source)
                            .served(status, route)
                            .measured(1_000, waitMillis * 1_000_000, 9_000_000_000L);
            return target.endsWith(".png") ? ended : ended.html();
        }
    }

    private void send(int times, Request request) {
        EndedResponse ended = request.ended();
        for (int i = 0; i < times; i++) {
            sampler.responseEnded(ended);
        }
    }

    private Traffic read(Window window) {
        return sampler.read("", window, ALL);
    }

    private static long total(Traffic traffic) {
        return traffic.parts().stream().mapToLong(Traffic.Part::requests).sum();
    }

    private static List<TopEntry> top(Traffic traffic, Function<SampledRequest, String> name) {
        return SampledRequest.top(traffic.requests(), name, TopEntry::requests, 3);
    }

    @Test
    void fewRequestsAreCountedExactly() {
        send(7, new Request("/a?x=1", Outcome.HIT));
        send(1, new Request("/a?x=2", Outcome.PEER));
        send(2, new Request("/a", Outcome.MISS));
        Request failed = new Request("/b", Outcome.MISS);
        failed.status = 503;
        send(3, failed);
        send(5, new Request("/c", Outcome.TO_PEER));
        send(5, new Request("/c", Outcome.OPERATOR));

        Traffic traffic = read(Window.MINUTES);
        assertFalse(traffic.isEstimated());
        assertEquals(
                List.of(
                        new TopEntry("https://shop.example/a", 10, 8, 2, 0, 10_000, 200, ""),
                        new TopEntry("https://shop.example/b", 3, 0, 0, 3, 3_000, 300, "")),
                top(traffic, SampledRequest::url));
        assertEquals(
                new TopEntry("first", 2, 0, 2, 0, 2_000, 200, ""),
                top(traffic, SampledRequest::reason).getLast());
        assertEquals(
                1,
                SampledRequest.top(traffic.requests(), SampledRequest::url, TopEntry::errors, 9)
                        .size());
    }

    @Test
    void theExampleOfAPathIsItsUrlWithTheMostOfTheMeasure() {
        send(3, new Request("/find?q=tea", Outcome.HIT));
        send(1, new Request("/find?q=cups", Outcome.MISS));

        List<SampledRequest> all = read(Window.HOUR).requests();
        assertThat(SampledRequest.topPaths(all, TopEntry::requests, 5))
                .extracting(TopEntry::name, TopEntry::requests, TopEntry::example)
                .containsExactly(
                        tuple("https://shop.example/find", 4L, "https://shop.example/find?q=tea"));
        assertThat(SampledRequest.topPaths(all, TopEntry::origin, 5))
                .extracting(TopEntry::example)
                .containsExactly("https://shop.example/find?q=cups");
    }

    @Test
    void completesTheLatestTruncatedUrlsWithoutTheirSecrets() {
        String path = "/" + "a".repeat(SampledRequest.MAX_CHARS);
        send(1, new Request(path + "?token=s3cret", Outcome.MISS));
        String target = read(Window.HOUR).requests().getFirst().target();
        assertEquals("https://shop.example" + path + "?token=REDACTED", sampler.inFull(target));

        for (int i = 0; i < TruncatedUrls.MAX_URLS; i++) {
            send(1, new Request("/" + i + path, Outcome.MISS));
        }
        assertEquals(target, sampler.inFull(target));
    }

    @Test
    void truncatesSanitizesAndRedactsClientInput() {
        Request request = new Request("/é;jsessionid=s3cret?q=tea&token=s3cret", Outcome.HIT);
        request.agent = "\u009b2J\t" + "x".repeat(8_000);
        request.client = "2001:db8:1:2:3:4:5:6";
        send(1, request);
        // This secret looks random only before it is truncated.
        send(
                1,
                new Request(
                        "/?" + "a".repeat(SampledRequest.MAX_CHARS - 8) + "=s3cret1a2b3c4d5e6f7",
                        Outcome.MISS));

        SampledRequest hit =
                read(Window.HOUR).requests().stream()
                        .filter(each -> each.source() == Outcome.HIT)
                        .findAny()
                        .orElseThrow();
        assertEquals("https://shop.example/%E9;jsessionid=REDACTED", hit.url());
        assertEquals("q=tea&token=REDACTED", hit.query());
        assertEquals("%9B2J%09" + "x".repeat(SampledRequest.MAX_CHARS - 8) + "...", hit.agent());
        assertEquals("2001:db8:1:2::/64", hit.client());
        assertThat(AdminJson.write(read(Window.HOUR))).doesNotContain("s3cret");
    }

    @Test
    void samplesLateRequestsFairly() {
        for (int minute = 1; minute <= 30; minute++) {
            for (int i = 0; i < 1_000; i++) {
                Request visit = new Request("/product/" + i, Outcome.MISS);
                visit.client = "10.0." + i / 250 + "." + i % 250;
                send(1, visit);
            }
            send(2_000, new Request("/search", Outcome.MISS));
            sampler.advance(MINUTES.toNanos(minute));
        }

        Traffic traffic = sampler.read("", Window.HOUR, 1_000);
        assertTrue(traffic.isEstimated());
        assertEquals(90_000, total(traffic));
        assertEquals(
                90_000, (double) top(traffic, SampledRequest::site).getFirst().requests(), 100);
        TopEntry scraper = top(traffic, SampledRequest::client).getFirst();
        assertEquals("192.0.2.1", scraper.name());
        assertEquals(60_000, (double) scraper.requests(), 3_600);
    }

    @Test
    void aFloodOfHitsDisplacesNeitherErrorsNorOtherSites() {
        send(50_000, new Request("/", Outcome.HIT));
        Request failed = new Request("/cart", Outcome.PASS);
        failed.status = 502;
        send(3, failed);
        Request docs = new Request("/", Outcome.HIT);
        docs.route = route("docs.example");
        send(4, docs);

        assertEquals(
                List.of(50_000L, 4L, 3L),
                top(sampler.read("", Window.HOUR, 20), SampledRequest::url).stream()
                        .map(TopEntry::requests)
                        .toList());
        assertFalse(sampler.read("docs.example", Window.HOUR, 20).isEstimated());
        assertEquals(4, total(sampler.read("docs.example", Window.HOUR, 20)));
    }

    @Test
    void eachWindowMatchesItsReportedPeriod() {
        for (int minute = 1; minute <= 1_700; minute++) {
            send(1, new Request("/", Outcome.HIT));
            sampler.advance(MINUTES.toNanos(minute));
            if (minute % 37 == 0) {
                assertWindow(Window.MINUTES, 4, 4);
                assertWindow(Window.HOUR, Math.min(minute, 50), 60);
                assertWindow(Window.DAY, Math.min(minute, 22 * 60), 24 * 60);
            }
        }
        sampler.advance(MINUTES.toNanos(9_000));
        assertEquals(0, total(read(Window.DAY)));
    }

    private void assertWindow(Window window, long minMinutes, long maxMinutes) {
        Traffic traffic = read(window);
        assertEquals(traffic.seconds() / 60, total(traffic));
        assertTrue(
                total(traffic) >= minMinutes && total(traffic) <= maxMinutes,
                window + " " + total(traffic));
    }

    @Test
    void estimatesTimeSavedFromTheMedianUrl() {
        for (long millis : new long[] {10, 20, 5_000}) {
            Request fill = new Request("/" + millis, Outcome.MISS);
            fill.waitMillis = millis;
            send(millis == 5_000 ? 100 : 1, fill);
        }
        IntStream.rangeClosed(1, 10).forEach(minute -> sampler.advance(MINUTES.toNanos(minute)));

        Traffic traffic = read(Window.MINUTES);
        assertEquals(5 * 20, traffic.savedMillis("shop.example", 5));
        assertEquals(0, traffic.savedMillis("docs.example", 5));
    }

    @Test
    void theTrafficOfNodesAddsUp() throws IOException {
        send(2, new Request("/", Outcome.MISS));
        Traffic sent = AdminJson.read(AdminJson.write(read(Window.HOUR)), Traffic.class);
        assertEquals(read(Window.HOUR), sent);
        assertEquals(
                4, top(Traffic.sum(List.of(sent, sent)), SampledRequest::url).getFirst().origin());
    }

    /**
     * All texts have the same length in both runs, so the sample's size reflects its memory use.
     */
    @Test
    @Tag("long")
    void sampleSizeDoesNotGrowWithDistinctPathsAndClients() {
        int few = sampleSize(1_000);
        assertTrue(few <= 4 * TrafficSampler.PERIOD_REQUESTS, "" + few);
        assertEquals(few, sampleSize(TestSize.of(100_000, 1_000_000)));
    }

    private static int sampleSize(int distinct) {
        TrafficSampler sampler = new TrafficSampler(0);
        for (int i = 0; i < 1_000_000; i++) {
            int id = i % distinct;
            Request request = new Request("/" + (1_000_000 + id), Outcome.MISS);
            request.client = "10." + (id >> 16) + "." + (id >> 8 & 255) + "." + (id & 255);
            sampler.responseEnded(request.ended());
            if (i % 250_000 == 0) {
                sampler.advance(MINUTES.toNanos(i / 250_000));
            }
        }
        return sampler.read("", Window.DAY, ALL).requests().size();
    }

    @Test
    void aDayOfManySitesIsBounded() {
        List<Route> sites = IntStream.range(0, 40).mapToObj(i -> route(i + ".example")).toList();
        Request request = new Request("/", Outcome.HIT);
        for (int minute = 20; minute <= 1_600; minute += 20) {
            for (Route site : sites) {
                request.route = site;
                send(40, request);
            }
            sampler.advance(MINUTES.toNanos(minute));
        }
        assertThat(read(Window.DAY).requests().size())
                .isLessThanOrEqualTo(16 * TrafficSampler.PERIOD_REQUESTS);
    }

    @Test
    void onlySampledHitsAllocate() {
        Request hit = new Request("/", Outcome.HIT).inBrowser();
        send(200_000, hit);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        send(200_000, hit);
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(bytes < 200_000 * 4, bytes + " bytes");
    }

    @Test
    void pageViewsAreCountedExactlyAndOnceOnABusySite() {
        for (int minute = 1; minute <= 3; minute++) {
            send(2_000, new Request("/", Outcome.HIT).inBrowser());
            send(7, new Request("/", Outcome.PEER).inBrowser());
            send(3, new Request("/", Outcome.REVALIDATED).inBrowser());
            send(5_000, new Request("/", Outcome.HIT));
            send(1, new Request("/", Outcome.TO_PEER).inBrowser());
            send(1, new Request("/", Outcome.OPERATOR).inBrowser());
            sampler.drain((_, _) -> {});
            sampler.advance(MINUTES.toNanos(minute));
        }
        assertEquals(new PageCounts(3 * 7_010, 3 * 2_010, 3 * 2_007), sampler.total().pages());
    }

    @Test
    void minuteRolloverLosesNoRequests() throws InterruptedException {
        List<Thread> loops =
                IntStream.range(0, 4)
                        .mapToObj(_ ->
                                Thread.ofPlatform()
                                        .start(() -> send(50_000, new Request("/", Outcome.HIT))))
                        .toList();
        sampler.advance(MINUTES.toNanos(1));
        for (Thread loop : loops) {
            loop.join();
        }
        assertEquals(200_000, total(read(Window.MINUTES)));
    }

    @Test
    void eachRequestIsDrainedOnce() {
        List<SiteCounts> drained = new ArrayList<>();
        for (int second = 0; second < 200; second += 20) {
            sampler.drain((_, counts) -> drained.add(counts));
            send(3, new Request("/", Outcome.HIT));
            sampler.advance(second * 1_000_000_000L);
            send(1, new Request("/", Outcome.MISS));
        }
        sampler.drain((_, counts) -> drained.add(counts));

        assertThat(drained.stream().reduce(SiteCounts.NONE, SiteCounts::plus))
                .extracting(SiteCounts::requests, SiteCounts::cached, SiteCounts::waitMicros)
                .containsExactly(40L, 30L, 1_000_000L);
    }

    @Test
    void filesAndProgramsDoNotCrowdOutTheFewPageViewsOfADay() {
        for (int hour = 1; hour <= 20; hour++) {
            send(3, new Request("/" + hour, Outcome.HIT).inBrowser());
            send(200, new Request("/" + hour, Outcome.HIT));
            send(200, new Request("/" + hour + ".png", Outcome.HIT));
            sampler.advance(TimeUnit.HOURS.toNanos(hour));
        }
        var sample = sampler.read("", Window.DAY, 128).requests();
        assertThat(sample)
                .hasSizeLessThanOrEqualTo(128)
                .filteredOn(each -> each.pageView().isByPerson())
                .hasSize(60)
                .allMatch(each -> each.weight() == 1);
    }
}
