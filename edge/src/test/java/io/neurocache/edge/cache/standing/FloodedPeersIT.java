package io.neurocache.edge.cache.standing;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.client.QueueReport;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.exchange.Standing.Kind;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.edge.testing.PeerSets;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.SharedCatalog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests browsers that connect to one node over HTTP/2, and request pages that another node fetches.
 * The origin holds the only slot of each node until the test releases it.
 */
@Tag("long")
class FloodedPeersIT {
    @TempDir Path folder;
    private final CountDownLatch release = new CountDownLatch(1);
    private final List<EdgeRig> nodes = new ArrayList<>();
    private final List<PeerSet.Peer> peers = new ArrayList<>();
    private final List<Browser> browsers = new ArrayList<>();
    private int pages;

    @SuppressWarnings("NullAway.Init") // Initialized by start().
    private FakeOrigin origin;

    /** One connection to the first node, with an address of its own. */
    private final class Browser {
        private final Http2Frames frames;
        private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
        private final String address =
                "10.0." + browsers.size() / 256 + "." + browsers.size() % 256;
        private int nextStream = 1;
        private String userAgent = "Mozilla/5.0 Mobile";
        private String hinted = "";

        Browser() throws IOException {
            frames =
                    Http2Frames.connect(
                            new InetSocketAddress(
                                    InetAddress.getLoopbackAddress(), nodes.get(0).port()));
            browsers.add(this);
        }

        Browser get(String path, String site) throws IOException {
            frames.headers(
                    nextStream,
                    true,
                    ":method",
                    "GET",
                    ":scheme",
                    "http",
                    ":authority",
                    "example.com",
                    ":path",
                    path,
                    "x-forwarded-for",
                    address,
                    "user-agent",
                    userAgent,
                    "accept",
                    "text/html",
                    "sec-fetch-mode",
                    "navigate",
                    "sec-fetch-site",
                    site);
            nextStream += 2;
            return this;
        }

        /** Loads the hinted sheet with another user agent, as a tab does that emulates a phone. */
        void followHint() throws IOException {
            userAgent = "Mozilla/5.0 Desktop";
            get(hinted, "same-origin");
        }

        /** Returns the next headers of the first request. */
        Http2Headers response() throws IOException, Http2Exception {
            while (true) {
                Http2Frames.Frame frame = frames.await(Http2Frames.HEADERS);
                Http2Headers headers =
                        decoder.decodeHeaders(
                                frame.stream(), Unpooled.wrappedBuffer(frame.payload()));
                if (frame.stream() == 1) {
                    return headers;
                }
            }
        }
    }

    @BeforeEach
    void start() throws Exception {
        origin =
                FakeOrigin.start(
                        FakeOrigin.each((_, with) -> {
                            with.await(release);
                            with.send(
                                    "HTTP/1.1 200 OK\r\n"
                                            + "Cache-Control: max-age=60\r\n"
                                            + "Content-Length: 0\r\n\r\n");
                        }));
        Rule rule =
                Rules.of(Glob.of("**"), List.of(origin.address())).with(RouteKey.MAX_REQUESTS, 1);
        var site = new Site(List.of("example.com"), true, false, List.of(rule));
        var routes =
                new Routes(
                        new HostMap<>(Map.of("example.com", site)),
                        List.of(),
                        List.of(AddressRange.parse("127.0.0.1")));
        var catalog = new SharedCatalog();
        for (int member : List.of(1, 2)) {
            Path own = Files.createDirectory(folder.resolve("node-" + member));
            EdgeRig node =
                    EdgeRig.startPeer(
                            PeerTransport.HTTP3,
                            own,
                            routes,
                            Limits.DEFAULTS,
                            EdgeRig.SLAB_BYTES,
                            cluster -> catalog.of(member, cluster));
            nodes.add(node);
            peers.add(new PeerSet.Peer(member, node.peerAddress(), PeerSet.Place.DEFAULT));
        }
        for (int member : List.of(1, 2)) {
            nodes.get(member - 1).edge().replacePeers(PeerSets.of(member, peers));
        }
        new Browser().get(pageOfPeer(), "none");
        Await.until(() -> origin.requests().size() == 1, () -> "the first request has not arrived");
    }

    @AfterEach
    void stop() throws Exception {
        release.countDown();
        for (Browser browser : browsers) {
            browser.frames.close();
        }
        for (EdgeRig node : nodes) {
            node.close();
        }
        origin.close();
    }

    /** Returns a new path that the second node fetches for the cluster. */
    private String pageOfPeer() {
        String path = "/page/" + ++pages;
        boolean isOwn =
                PeerSets.of(1, peers).ahead("http://example.com" + path, _ -> true).isEmpty();
        return isOwn ? pageOfPeer() : path;
    }

    private QueueReport.Counts atPeer(Kind kind) {
        return nodes.get(1).edge().originQueue(origin.address()).of(kind);
    }

    private void awaitAtPeer(Kind kind, int waiting) {
        Await.promptly(() -> atPeer(kind).waiting() == waiting, () -> atPeer(kind).toString());
    }

    /** Sends a scraper's request every 50 ms until the condition holds. */
    private void floodUntil(String site, BooleanSupplier condition) {
        long[] lastNanos = {System.nanoTime()};
        Await.promptly(
                () -> {
                    if (System.nanoTime() - lastNanos[0] > 50_000_000) {
                        lastNanos[0] = System.nanoTime();
                        scrape(site);
                    }
                    return condition.getAsBoolean();
                },
                () -> atPeer(Kind.BROWSER).toString());
    }

    private void scrape(String site) {
        try {
            new Browser().get(pageOfPeer(), site);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a browser that has been sent back from the peer's queue, and has got its hint. */
    private Browser hintedBrowser(String path, String site) throws Exception {
        Browser browser = new Browser().get(path, site);
        awaitAtPeer(Kind.BROWSER, 1);
        floodUntil("none", () -> atPeer(Kind.BROWSER).sentBack() > 0);
        Http2Headers hint = browser.response();
        assertThat(hint.status()).hasToString("103");
        String link = String.valueOf(hint.get("link"));
        assertThat(link).startsWith("<" + CrowdControl.PROOF).endsWith(">; rel=preload; as=style");
        browser.hinted = link.substring(1, link.indexOf('>'));
        return browser;
    }

    @Test
    void aLinkFromAnotherSiteMovesUpWhenItsBrowserFollowsTheHint() throws Exception {
        String path = pageOfPeer();
        Browser browser = hintedBrowser(path, "cross-site");

        browser.followHint();

        awaitAtPeer(Kind.NEWCOMER, 1);
        release.countDown();
        assertThat(browser.response().status()).hasToString("200");
        assertThat(origin.requests())
                .filteredOn(request -> request.target().equals(path))
                .extracting(request -> request.field("Sec-Fetch-Site"))
                .containsExactly("cross-site");
        for (EdgeRig node : nodes) {
            OriginStats stats = node.edge().originStats(origin.address());
            assertThat(stats.errors() + stats.calls(OriginStats.Result.MAINTENANCE)).isZero();
        }
        assertThat(nodes.get(0).edge().originStats(origin.address()).calls()).isZero();
    }

    @Test
    void aBrowserThatIgnoresTheHintGetsTheInterimPage() throws Exception {
        Http2Headers page = hintedBrowser(pageOfPeer(), "none").response();

        assertThat(page.status()).hasToString("503");
        assertThat(page.get("refresh")).hasToString("0");
    }

    @Test
    void aLinkFromAnotherSiteIsQueuedIfItsBrowserIgnoresTheHint() throws Exception {
        Browser browser = hintedBrowser(pageOfPeer(), "cross-site");

        awaitAtPeer(Kind.UNPROVEN, 1);
        release.countDown();

        assertThat(browser.response().status()).hasToString("200");
    }

    @Test
    void aLateProofStillHelpsALinkWhoseGroupIsCrowded() throws Exception {
        Browser browser = hintedBrowser(pageOfPeer(), "cross-site");
        awaitAtPeer(Kind.UNPROVEN, 1);
        floodUntil("cross-site", () -> atPeer(Kind.UNPROVEN).sentBack() > 0);

        browser.followHint();

        awaitAtPeer(Kind.NEWCOMER, 1);
        release.countDown();
        assertThat(browser.response().status()).hasToString("200");
    }

    @Test
    void aClientThatLeavesAlsoLeavesThePeersQueue() throws Exception {
        Browser browser = new Browser().get(pageOfPeer(), "none");
        awaitAtPeer(Kind.BROWSER, 1);

        browser.frames.reset(1);

        awaitAtPeer(Kind.BROWSER, 0);
        assertThat(atPeer(Kind.BROWSER).refused()).isZero();
    }
}
