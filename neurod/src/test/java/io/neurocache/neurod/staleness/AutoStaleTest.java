package io.neurocache.neurod.staleness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.insight.CopyChanges;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.admin.Diagnosis;
import io.neurocache.neurod.common.config.Origins;
import io.neurocache.neurod.common.config.OriginsFile;
import io.neurocache.neurod.common.config.Preset;
import io.neurocache.neurod.common.config.Recognitions;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks {@code stale-while-revalidate: auto} from the configuration file to the responses. */
@Tag("long")
class AutoStaleTest {
    private static final String AUTO = "stale-while-revalidate: auto";
    private static final String STALE = "detail=auto-stale";
    private static final String LIFETIME = "Cache-Control: max-age=10";
    private static final String WORDPRESS_LINK = "Link: </wp-json/>; rel=\"https://api.w.org/\"";
    private static final String URL = "http://example.com/page";

    @TempDir Path folder;

    private volatile int status = 200;
    private volatile String headers = LIFETIME;
    private volatile String type = "text/html";
    private volatile String body = "old";
    private volatile CountDownLatch mayRespond = new CountDownLatch(0);
    private volatile Duration latency = Duration.ZERO;
    private Duration pastExpiry = Duration.ofSeconds(11);

    /** Sends chunked pages, so that the headers do not reveal a change. */
    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((request, with) -> {
                        with.await(mayRespond);
                        if (latency.isPositive()) {
                            with.pause(latency);
                        }
                        String page = "The text is " + body;
                        String head = "Content-Type: " + type + "\r\n" + headers + "\r\n";
                        with.send(
                                headers.contains("ETag: " + request.field("If-None-Match"))
                                        ? "HTTP/1.1 304 Not Modified\r\n" + head + "\r\n"
                                        : "HTTP/1.1 %d Status\r\n%sTransfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n"
                                                .formatted(status, head, page.length(), page));
                    }));

    private VirtualEdge rig;

    @BeforeEach
    void startEdge() throws IOException {
        rig = VirtualEdge.startObserved(folder, Routes.NONE, Unobserved.EDGE);
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.close();
        }
    }

    private Origins configure(String settings) throws Exception {
        String text =
                "trusted-proxies: 127.0.0.1\nsites: [{ hosts: example.com, origin: '%s', %s }]"
                        .formatted(origin.address(), settings);
        Origins origins = OriginsFile.read(Files.writeString(folder.resolve("origins.yaml"), text));
        rig.edge().activate(origins.routes());
        return origins;
    }

    private String get(String... fields) throws IOException {
        return getPath("/page", fields);
    }

    private String getPath(String path, String... fields) throws IOException {
        return rig.ask("GET", "example.com", path, fields);
    }

    /** Lets the node see a page unchanged several times, and leaves its copy just expired. */
    private void learn(String path) throws IOException {
        for (int i = 0; i < 4; i++) {
            getPath(path);
            rig.pass(pastExpiry);
        }
    }

    private void start(String settings) throws Exception {
        configure(settings);
        learn("/page");
    }

    private UrlReport report() {
        return rig.edge().explain(URL, new RequestHead("GET", "http", "", "/", Fields.EMPTY));
    }

    private String explanation() {
        return Diagnosis.of(report(), rig.now().toEpochMilli()).text();
    }

    private CopyChanges changes() {
        return Objects.requireNonNull(report().copy()).changes();
    }

    private long outdated() {
        return rig.edge().counters().autoOutdated.sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\r\nETag: \"1\""})
    void servesAnUnchangedPageWithoutExtraRequests(String validator) throws Exception {
        headers = LIFETIME + validator;
        body = "long enough to be compressed ".repeat(100);
        start(AUTO);
        assertThat(get()).contains("hit; ttl=-1; " + STALE, LIFETIME);
        assertThat(get()).contains("hit; ttl=").doesNotContain(STALE);
        assertThat(origin.requests()).hasSize(5);
        assertThat(outdated()).isZero();
        assertThat(explanation())
                .contains(
                        "unchanged for 44 s",
                        "visitors get the expired copy",
                        "0 of 4 expired pages had changed");
    }

    @Test
    void observingReportsAnOutdatedResponseWithoutServingIt() throws Exception {
        start(AUTO + ", observe: on");
        assertThat(origin.requests()).hasSize(4);
        body = "new";
        assertThat(get()).contains("detail=observed", "new");
        // One difference could be random content, so the next visits have to confirm the edit.
        for (int i = 0; i < 6; i++) {
            rig.pass(Duration.ofMillis(10));
            get();
        }
        rig.pass(Duration.ofSeconds(2));
        var audit =
                Objects.requireNonNull(rig.edge().counters().audit.reports().get("example.com"));
        assertThat(audit.counts().outdated()).isOne();
        assertThat(audit.saved().requests()).as("only the fresh hits").isEqualTo(6);
        assertThat(outdated()).isZero();
    }

    @Test
    void countsEveryOutdatedResponse() throws Exception {
        start(AUTO);
        body = "new";
        mayRespond = new CountDownLatch(1);
        for (int i = 0; i < 3; i++) {
            assertThat(get()).contains(STALE).endsWith("old");
        }
        mayRespond.countDown();
        rig.settle();

        assertThat(get()).endsWith("new");
        assertThat(outdated()).isEqualTo(3);
        assertThat(rig.edge().counters().audit.reports())
                .hasEntrySatisfying(
                        "example.com", site -> assertThat(site.counts().outdated()).isEqualTo(3));
        assertThat(changes().unchangedMillis()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"text/html, fwd=stale", "image/png, " + STALE})
    void aCrawlerCannotOutrunTheOrigin(String mediaType, String expected) throws Exception {
        type = mediaType;
        configure(AUTO);
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 10; i++) {
                getPath("/" + i);
            }
            rig.pass(pastExpiry);
        }
        latency = Duration.ofMillis(200);
        for (int i = 0; i < 8; i++) {
            assertThat(getPath("/" + i)).contains(STALE);
        }
        assertThat(getPath("/8", "X-Forwarded-For: 192.0.2.1")).contains(STALE);
        assertThat(getPath("/9")).contains(expected);
        rig.pass(latency);
    }

    @Test
    void neverServesAPageThatAlwaysChanges() throws Exception {
        configure(AUTO);
        for (int i = 0; i < 20; i++) {
            body = "version " + i;
            assertThat(get()).contains(body);
            rig.pass(pastExpiry);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "max-age=10, must-revalidate",
                "max-age=10, proxy-revalidate",
                "max-age=10, no-cache",
                "max-age=10, stale-while-revalidate=0",
                "s-maxage=10",
                "max-age=0"
            })
    void directivesTakePrecedence(String directives) throws Exception {
        // An HTML page with no-cache would not be stored at all.
        type = "application/xml";
        headers = "Cache-Control: " + directives + "\r\nETag: \"1\"";
        start(AUTO);
        assertThat(get()).contains("fwd=stale");
        assertThat(changes().decision()).isEqualTo(CopyChanges.Decision.FORBIDDEN);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Cache-Control: max-age=0", "Cache-Control: no-cache", "Cookie: session=1"})
    void reloadsAndUnknownSessionsWait(String header) throws Exception {
        start(AUTO);
        body = "new";
        assertThat(get(header)).contains("new").doesNotContain(STALE);
    }

    @Test
    void maxTtlDoesNotCancelSharedMaxAge() throws Exception {
        headers = "Cache-Control: s-maxage=11";
        start(AUTO + ", max-ttl: 10s");
        assertThat(get()).contains("fwd=stale");
    }

    @ParameterizedTest
    @CsvSource({
        "/page, text/html, 9, true",
        "/page, text/html, 13, false",
        "/a.png, image/png, 25, true"
    })
    void aPresetsPageDoesNotOutliveItsNonces(
            String path, String mediaType, int hours, boolean isServed) throws Exception {
        type = mediaType;
        headers = WORDPRESS_LINK + "\r\nLast-Modified: Mon, 01 Jan 2024 00:00:00 GMT";
        pastExpiry = Duration.ofHours(hours);
        configure(AUTO + ", preset: wordpress");
        learn(path);
        learn(path);
        assertThat(getPath(path)).contains(isServed ? STALE : "fwd=stale");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ttl: 10s", "default-ttl: 10s, pass-cookies: none"})
    void noncesAlsoLimitAPresetWithACustomLifetime(String settings) throws Exception {
        headers = WORDPRESS_LINK;
        start(AUTO + ", preset: wordpress, " + settings);
        rig.pass(Duration.ofHours(10));
        assertThat(explanation()).contains("more than 10 hours old");
        assertThat(get()).contains("fwd=stale");
    }

    @Test
    void reportsThatACopyExpiredTooLongAgo() throws Exception {
        start(AUTO);
        headers = LIFETIME + "\r\nETag: \"1\"\r\nAge: " + Duration.ofDays(8).toSeconds();
        get();
        assertThat(changes().decision()).isEqualTo(CopyChanges.Decision.TOO_STALE);
    }

    @Test
    void aSignedInVisitorNeitherGetsNorRevalidatesTheExpiredCopy() throws Exception {
        start(AUTO);
        int before = origin.requests().size();
        assertThat(get("Cookie: visitor=1")).contains("detail=signed-in");
        assertThat(origin.requests()).hasSize(before + 1);
        assertThat(get()).contains(STALE);
    }

    @Test
    void aCopyThatAReloadCouldNotConfirmIsNotServed() throws Exception {
        start(AUTO);
        status = 400;
        headers = "X-Reason: withdrawn";
        body = "gone";
        assertThat(get("Cache-Control: max-age=0")).contains("gone");
        assertThat(explanation()).contains("the last revalidation failed");
        assertThat(get()).contains("gone");
    }

    @Test
    void doesNotExtendALinkWithASecret() throws Exception {
        configure(AUTO);
        learn("/invoice?token=abc");
        assertThat(getPath("/invoice?token=abc")).contains("fwd=stale");
    }

    @Test
    void needsALease() throws Exception {
        start(AUTO);
        rig.cluster().loseLease(1);
        assertThat(get()).contains("fwd=stale");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void purgesOfAnExpiredCopyTakePrecedence(boolean isSoft, boolean isForgotten) throws Exception {
        start(AUTO);
        for (int i = 0; i < 10; i++) {
            learn("/page");
        }
        body = "new";
        rig.cluster().apply(new Purge(Purge.Target.PREFIX, List.of(URL), isSoft));
        if (isForgotten) {
            rig.passUntil(() -> rig.cluster().activePurges().isSwept(), () -> "not swept");
            restart();
            assertThat(changes().decision()).isEqualTo(CopyChanges.Decision.FORBIDDEN);
        }
        assertThat(get()).contains("new").doesNotContain(STALE);
    }

    @ParameterizedTest
    @CsvSource({
        "404, X-Reason: deleted",
        "403, X-Reason: protected",
        "302, Location: /login",
        "200, Cache-Control: private",
        "400, X-Reason: unknown"
    })
    void aWithdrawnPageIsServedOnlyOnceMore(int newStatus, String header) throws Exception {
        start(AUTO);
        status = newStatus;
        headers = header;
        body = "gone";
        assertThat(get()).contains(STALE);
        assertThat(get()).contains("gone");
        assertThat(outdated()).isEqualTo(1);
    }

    /**
     * The first guest's response casts doubt on the copy, and the node's own request on behalf of
     * the second guest removes it.
     */
    @ParameterizedTest
    @CsvSource({"auto, 404", "auto, 200", "1h, 404", "1h, 200"})
    void aPageThatAnEditWithdrawsIsNotServedStaleAndThenRemoved(String window, int newStatus)
            throws Exception {
        String edits = "purge-after: [{ path: /edit, status: 200 }]";
        rig.close();
        rig = VirtualEdge.start(folder, Routes.NONE, edge -> new FakeCluster(edge::apply));
        start("stale-while-revalidate: " + window + ", " + edits);
        assertThat(get()).contains("; hit").contains("old");
        rig.pass(pastExpiry);

        assertThat(rig.ask("POST", "example.com", "/edit", "Cookie: session=1"))
                .contains("detail=purged");
        status = newStatus;
        headers = "Cache-Control: no-store, private";
        body = "gone";

        assertThat(get()).contains("gone");
        assertThat(report().copy()).isNotNull();
        assertThat(get()).contains("gone");
        assertThat(report().copy()).isNull();
    }

    private void restart() throws Exception {
        rig.close();
        startEdge();
        configure(AUTO);
    }

    @Test
    void remembersChangesAcrossARestart() throws Exception {
        start(AUTO);
        var counts = rig.edge().changes();
        restart();
        assertThat(rig.edge().changes()).isNotEmpty().isEqualTo(counts);
        assertThat(get()).contains(STALE);
    }

    @Test
    void toleratesACorruptFile() throws Exception {
        start(AUTO);
        rig.close();
        Files.writeString(folder.resolve("slab.changes"), "example.com % ?");
        startEdge();
        configure(AUTO);
        assertThat(rig.edge().changes()).isEmpty();
        assertThat(get()).contains(STALE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1", "2001:db8:1:N::1"})
    void oneClientCannotStopTheRouteByRepeatingARequest(String address) throws Exception {
        start(AUTO + ", max-outdated: 5%");
        body = "new";
        mayRespond = new CountDownLatch(1);
        for (int i = 0; i < 20; i++) {
            get("X-Forwarded-For: " + address.replace("N", Integer.toString(i)));
        }
        mayRespond.countDown();
        rig.settle();

        assertThat(outdated()).isEqualTo(20);
        assertThat(rig.edge().counters().autoStops.sum()).isZero();
    }

    @Test
    void stopsAboveTheToleranceAndResumes() throws Exception {
        start(AUTO + ", max-outdated: 5%");
        body = "new";
        mayRespond = new CountDownLatch(1);
        for (int i = 0; i < 12; i++) {
            get("X-Forwarded-For: 192.0.2." + i);
        }
        mayRespond.countDown();
        rig.settle();
        assertThat(rig.edge().counters().autoStops.sum()).isEqualTo(1);

        learn("/page");
        assertThat(changes().decision()).isEqualTo(CopyChanges.Decision.STOPPED);
        assertThat(get()).contains("fwd=stale");
        for (int i = 0; i < 1_000 && changes().decision() != CopyChanges.Decision.SERVE; i++) {
            get("X-Forwarded-For: 192.0.2." + i % 250);
            rig.pass(pastExpiry);
        }
        assertThat(get()).contains(STALE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    prefetch: on                                   | Cache-Control: max-age=10 |  11 | false
                    default-ttl: 10s                               | Server: app               |  11 | false
                    preset: wordpress                              | Cache-Control: max-age=10 |  11 | false
                    preset: wordpress, default-ttl: 10s            | Server: app               |  11 | false
                    preset: wordpress, stale-while-revalidate: off | Server: app               | 3601 | false
                    preset: django                                 | Server: app               |  31 | false
                    preset: django, stale-while-revalidate: auto   | Server: app               |  11 | true
                    preset: astro                                  | Server: app               |  11 | false
                    preset: nextjs                                 | Cache-Control: max-age=99 |  11 | false
                    """)
    void isOnByDefaultOnlyForOurOwnLifetimes(
            String settings, String header, int seconds, boolean isOn) throws Exception {
        headers = header;
        pastExpiry = Duration.ofSeconds(seconds);
        start(settings);
        assertThat(get()).contains(isOn ? STALE : "fwd=stale");
    }

    @ParameterizedTest
    @CsvSource({
        "prefetch: on, text/xml, true",
        "max-ttl: 10s, text/xml, false",
        "preset: nextjs, text/xml, false",
        "preset: wordpress, application/pdf, true",
        "prefetch: on, text/html, false",
        "stale-while-revalidate: auto, text/html, false"
    })
    void isOnByDefaultForAnEstimatedLifetimeExceptOfHtml(
            String settings, String mediaType, boolean isOn) throws Exception {
        type = mediaType;
        headers =
                "Date: Thu, 01 Jan 2026 00:01:40 GMT\r\n"
                        + "Last-Modified: Thu, 01 Jan 2026 00:00:00 GMT";
        start(settings);
        assertThat(get()).contains(isOn ? STALE : "fwd=stale");
    }

    @ParameterizedTest
    @CsvSource({
        "WORDPRESS, 3601, ; hit",
        "WORDPRESS, 36001, fwd=stale",
        "GHOST, 3601, ; hit",
        "GHOST, 36001, fwd=stale",
        "DJANGO, 31, fwd=stale",
        "ASTRO, 11, fwd=stale"
    })
    void recognizedPresetsHaveTheSameDefaults(Preset preset, int seconds, String status)
            throws Exception {
        headers = WORDPRESS_LINK;
        body = "<meta name=\"generator\" content=\"Ghost 5.0\">";
        pastExpiry = Duration.ofSeconds(seconds);
        Origins origins = configure("prefetch: on");
        var site = origins.recognizableSites().getFirst();
        rig.edge()
                .activate(origins.with(Recognitions.NONE.with(site, Optional.of(preset))).routes());
        learn("/page");
        assertThat(get()).contains(status).doesNotContain(STALE);
    }

    @ParameterizedTest
    @CsvSource({
        "stale-while-revalidate: always, must be auto",
        "max-outdated: 0.1, must be a percentage",
        "max-outdated: 101%, must be a percentage"
    })
    void rejectsInvalidSettings(String setting, String message) {
        assertThatThrownBy(() -> configure(setting)).hasMessageContaining(message);
    }
}
