package io.neurocache.neurod;

import static io.neurocache.neurod.RemedyCase.BODY;
import static io.neurocache.neurod.RemedyCase.BROWSER;
import static io.neurocache.neurod.RemedyCase.FRESH;
import static io.neurocache.neurod.RemedyCase.page;
import static io.neurocache.neurod.RemedyCase.response;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.reasons.Remedy;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.testing.TestTimeouts;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goes through the table of reasons on a real node. For each row with a remedy, a {@link
 * RemedyCase} provokes the reason, applies the remedy as it is printed, gets the promised result
 * and sees the advice disappear, while a private page beside it stays uncached.
 */
@ResourceLock(DaemonIT.NODES_IN_THIS_JVM)
@Timeout(TestTimeouts.TEST_SECONDS)
class RemediesSlowIT {
    private static final String GENERIC = "preset: generic";
    private static final String OLD = "Last-Modified: Mon, 05 Jan 2015 10:00:00 GMT";
    private static final String BRIEF = "Cache-Control: max-age=1";
    private static final String MARK = "Link: </wp-json/>; rel=\"https://api.w.org/\"";
    private static final String LARGE = BODY + " ".repeat(1_500_000);

    @TempDir Path folder;

    @Test
    void everyRowWithARemedyHasACase() {
        assertThat(
                        Stream.concat(ofPages().stream(), ofTheCache().stream())
                                .map(each -> each.reason))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(Reason.values())
                                .filter(row -> row.remedy().place() != Remedy.Place.NOWHERE)
                                .toList());
    }

    @Test
    void theRemediesForPagesWork() throws Exception {
        check(ofPages(), "--slab-size", "64m");
    }

    /** Each of these cases fills or restarts its node, so it gets one of its own. */
    @ParameterizedTest
    @MethodSource("ofTheCache")
    void theRemediesForTheCacheWork(RemedyCase site) throws Exception {
        check(List.of(site), "--slab-size", "16m", "--limit", "max-body=2MiB");
    }

    private void check(List<RemedyCase> cases, String... options) throws Exception {
        Map<String, RemedyCase> byHost =
                cases.stream().collect(Collectors.toMap(each -> each.host, each -> each));
        Conversation.Answer answer =
                (request, with) -> {
                    String host = requireNonNull(request.field("Host")).split(":", 2)[0];
                    RemedyCase site = requireNonNull(byHost.get(host));
                    if (site.reason == Reason.SLOW_AND_EXPIRED || site.reason == Reason.TRUNCATED) {
                        // These origins take their time to render a page.
                        LockSupport.parkNanos(Duration.ofMillis(150).toNanos());
                    }
                    site.serve(request, with);
                };
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.each(answer))) {
            // With two sites, every command names its site.
            StringBuilder sites = new StringBuilder("  other.example: 'localhost:1'\n");
            for (RemedyCase site : cases) {
                site.originAddress = origin.address().toString();
                site.folder = Files.createDirectory(folder.resolve(site.host));
                if (site.reason != Reason.NO_ROUTE) {
                    sites.append(
                            "  %s: { origin: '%s', http: serve, %s }\n"
                                    .formatted(
                                            site.host,
                                            site.reason == Reason.NO_FILE
                                                    ? site.folder
                                                    : site.originAddress,
                                            site.settings));
                }
            }
            try (RemedyNode node = new RemedyNode(folder, sites.toString(), options)) {
                cases.forEach(site -> site.node = node);
                Map<String, Throwable> failures = new ConcurrentSkipListMap<>();
                // A change of settings makes the node forget some of what it knows about any site.
                for (RemedyCase.Step step :
                        List.<RemedyCase.Step>of(
                                RemedyCase::provoke, RemedyCase::applyRemedy, RemedyCase::verify)) {
                    onAll(cases, step, failures);
                }
                assertThat(failures).isEmpty();
            }
        }
    }

    private static void onAll(
            List<RemedyCase> cases, RemedyCase.Step step, Map<String, Throwable> failures) {
        try (var threads = Executors.newFixedThreadPool(8)) {
            for (RemedyCase site : cases) {
                threads.execute(() -> {
                    try {
                        if (!failures.containsKey(site.toString())) {
                            step.on(site);
                        }
                    } catch (Exception | AssertionError e) {
                        failures.put(site.toString(), e);
                    }
                });
            }
        }
    }

    private static RemedyCase site(Reason reason, String... headers) {
        return new RemedyCase(reason, headers);
    }

    private static List<RemedyCase> ofPages() {
        return Stream.of(ofCopies(), ofRequests(), ofResponses(), ofBodies(), ofRoutes())
                .flatMap(List::stream)
                .toList();
    }

    private static List<RemedyCase> ofCopies() {
        return List.of(
                site(Reason.ESTIMATED, OLD)
                        .promising(site -> {
                            site.node.admin(
                                    "POST",
                                    "/purge",
                                    "{\"prefix\":\"http://"
                                            + site.host
                                            + ":"
                                            + site.node.port
                                            + "/page\"}");
                            site.awaitHit();
                        }),
                site(Reason.CDN_HEADER, FRESH, "Vary: CF-IPCountry"),
                site(Reason.TRACKING, FRESH)
                        .at("/page?utm_source=a")
                        .promising(site -> {
                            site.awaitHit();
                            assertThat(site.get("/page?utm_source=b", BROWSER)).contains("; hit");
                        }),
                site(Reason.EXPIRED, BRIEF)
                        .with("prefetch: off")
                        .provokedBy(RemediesSlowIT::visitRarely)
                        .promising(site -> {
                            site.await(
                                    () ->
                                            site.visit().contains("; hit")
                                                    && site.secondsFresh() > 60,
                                    "the lifetime is short");
                            site.visit();
                        }),
                site(Reason.SLOW_AND_EXPIRED, BRIEF)
                        .provokedBy(RemediesSlowIT::visitRarely)
                        .promising(site -> {
                            site.awaitHit();
                            site.awaitExpiry();
                            assertThat(site.visit()).contains("; hit");
                        }),
                site(Reason.VARY_MANY, FRESH, "Vary: X-Visitor")
                        .provokedBy(site -> {
                            for (int i = 0; i < 8; i++) {
                                site.sending("X-Visitor: " + i).visit();
                            }
                        })
                        .repairedTo(FRESH)
                        .promising(site -> {
                            site.sending("X-Visitor: new").visit();
                            assertThat(site.sending("X-Visitor: newer").visit()).contains("; hit");
                        }),
                site(Reason.ERROR_TTL)
                        .with("error-ttl: 2s")
                        .answering(_ -> response(404, "text/html", BODY))
                        .promising(site ->
                                site.await(
                                        () ->
                                                site.visit().contains("; hit")
                                                        && site.secondsFresh() > 5,
                                        "the lifetime is short")),
                site(Reason.NO_CACHE)
                        .answering(_ ->
                                response(
                                        200,
                                        "text/css",
                                        "p {}",
                                        "Cache-Control: no-cache",
                                        "ETag: \"1\"")),
                site(Reason.NO_LIFETIME)
                        .answering(_ -> response(200, "text/css", "p {}", "ETag: \"1\"")),
                site(Reason.EXPIRED_ON_ARRIVAL, FRESH, "Age: 9000", "ETag: \"1\"")
                        .repairedTo(FRESH));
    }

    private static void visitRarely(RemedyCase site) throws Exception {
        site.visit();
        for (int i = 0; i < 3; i++) {
            site.awaitExpiry();
            site.visit();
        }
    }

    private static List<RemedyCase> ofRequests() {
        return List.of(
                site(Reason.GUESTS_UNKNOWN)
                        .with(GENERIC)
                        .sending("Cookie: sid=1")
                        .answering(_ -> page(BODY, "Set-Cookie: sid=" + UUID.randomUUID()))
                        .byHand(site -> site.visitor = BROWSER),
                site(Reason.PREFERENCE_COOKIE, FRESH).sending("Cookie: theme=dark"),
                site(Reason.NOTICE_COOKIE, FRESH)
                        .sending("Cookie: banner=1")
                        .bySetting("pass-cookies=sid"),
                site(Reason.SIGNED_IN_BY_HEADER, FRESH)
                        .with("request-headers: { X-Site: a }")
                        .sending("X-Api-Key: proxy")
                        .byEditing("X-Site: a", "X-Api-Key: ''"),
                site(Reason.SELECTOR, FRESH).sending("HX-Request: true"),
                site(Reason.BYPASSED, FRESH)
                        .with("request-headers: { X-Device: $http_x_device }")
                        .sending("X-Device: phone")
                        .byEditing(
                                "request-headers: { X-Device: $http_x_device }",
                                "key-headers: X-Device"));
    }

    private static List<RemedyCase> ofResponses() {
        return List.of(
                site(Reason.NEEDS_PRESET, "Cache-Control: no-store"),
                site(Reason.NOT_REUSABLE),
                site(Reason.POLLED_JSON)
                        .answering(_ ->
                                response(200, "application/json", "{}", "Cache-Control: no-cache")),
                site(Reason.NO_STORE, "Cache-Control: no-store"),
                site(Reason.PRIVATE, "Cache-Control: private"),
                site(Reason.SET_COOKIE, FRESH, "Set-Cookie: seen=1").repairedTo(FRESH),
                site(Reason.LANGUAGE_COOKIE, FRESH, "Set-Cookie: lang=en"),
                site(Reason.FORM_COOKIE, FRESH, "Set-Cookie: csrftoken=1").repairedTo(FRESH),
                site(Reason.SAME_COOKIE, "Set-Cookie: server=1")
                        .with(GENERIC)
                        .bySetting("pass-cookies=sid"),
                site(Reason.TOKEN, OLD).at("/page?token=9f8e7d6c5b4a39281706f5e4d3c2b1a0"),
                site(Reason.STATUS).answering(_ -> response(202, "text/html", BODY)),
                site(Reason.NOT_UNDERSTOOD)
                        .answering(
                                _ -> response(299, "text/html", BODY, FRESH + ", must-understand"))
                        .repairedTo(FRESH),
                site(Reason.VARY, FRESH, "Vary: *").repairedTo(FRESH, "Vary: Accept"),
                site(Reason.TAGS, FRESH, "Cache-Tag: " + "t".repeat(300))
                        .repairedTo(FRESH, "Cache-Tag: t"),
                site(Reason.PARTIAL)
                        .answering(_ ->
                                response(
                                        206,
                                        "text/html",
                                        "ab",
                                        FRESH,
                                        "Content-Range: bytes 0-1/9"))
                        .repairedTo(FRESH),
                site(Reason.DEGRADED, FRESH, "X-Ghost-Degraded-Render: 1").repairedTo(FRESH),
                site(Reason.REDIRECT_LOOP)
                        .with("ignore-query: [utm_*]")
                        .answering(_ ->
                                response(
                                        301,
                                        "text/html",
                                        "",
                                        FRESH,
                                        "Location: /page?utm_source=a"))
                        .bySetting("'ignore-query+=!utm_source'"));
    }

    private static List<RemedyCase> ofBodies() {
        String form = "<form method=post action=/currency><button></form>" + BODY;
        return List.of(
                site(Reason.FORM)
                        .with(GENERIC)
                        .answering(_ -> page(form, "Set-Cookie: sid=" + UUID.randomUUID()))
                        .provokedBy(site -> visitPages(site, "/page")),
                site(Reason.QUERY)
                        .with(GENERIC)
                        .at("/page?id=")
                        .provokedBy(site -> visitPages(site, "/page?id=")),
                site(Reason.RANDOM_VALUE)
                        .with(GENERIC)
                        .answering(_ ->
                                page(
                                        "<body data-request-id=\""
                                                + UUID.randomUUID()
                                                + "\">"
                                                + BODY)),
                site(Reason.INCOMPLETE)
                        .answering(_ -> page("<html><title>News</title><p>The", OLD))
                        .repairedTo(OLD),
                site(Reason.NODE_REFUSED)
                        .answering(request ->
                                response(isNode(request) ? 403 : 200, "text/html", BODY, OLD))
                        .repairedTo(OLD),
                site(Reason.UNMARKED)
                        .with("preset: wordpress")
                        .answering(request -> isNode(request) ? page(BODY) : page(BODY, MARK))
                        .repairedTo(MARK),
                site(Reason.UNLIKE_VISITORS)
                        .answering(request ->
                                page(
                                        isNode(request)
                                                ? "<html><title>Wait</title>Are you human?</html>"
                                                : BODY,
                                        OLD))
                        .repairedTo(OLD),
                site(Reason.UNCONFIRMED)
                        .with(GENERIC)
                        .provokedBy(site -> {
                            for (int i = 0; i < 3; i++) {
                                site.get(site.target, List.of("User-Agent: curl/8"));
                            }
                        })
                        .byHand(RemedyCase::visit),
                site(Reason.INSTALLER)
                        .with("preset: auto")
                        .answering(_ ->
                                response(302, "text/html", "", "Location: /wp-admin/install.php"))
                        .repairedTo(MARK, FRESH));
    }

    private static boolean isNode(Conversation.Request request) {
        return Objects.equals(request.field("X-Forwarded-For"), "192.88.99.1");
    }

    /** The node names a form or a parameter once nearly all pages have it. */
    private static void visitPages(RemedyCase site, String prefix) throws Exception {
        for (int i = 0; i < 8; i++) {
            site.get(prefix + i, BROWSER);
        }
        site.visit();
    }

    private static List<RemedyCase> ofRoutes() {
        String failure = response(500, "text/html", BODY);
        return List.of(
                site(Reason.CACHE_OFF, FRESH)
                        .with("routes: [{ path: /page, cache: off }]")
                        .bySetting("cache=on --path=/page"),
                site(Reason.OBSERVED, FRESH).with("observe: on").bySetting("observe=off"),
                site(Reason.FIRST_VISIT, OLD)
                        .provokedBy(RemedyCase::visit)
                        .byHand(RemedyCase::visit),
                site(Reason.ORIGIN_FAILED).answering(_ -> failure).repairedTo(FRESH),
                site(Reason.STALE_FORBIDDEN, "Cache-Control: s-maxage=1")
                        .with("prefetch: off")
                        .provokedBy(site -> {
                            site.visit();
                            site.answer = _ -> failure;
                            site.awaitExpiry();
                            assertThat(site.visit()).startsWith("HTTP/1.1 500");
                        })
                        .promising(site -> assertThat(site.visit()).startsWith("HTTP/1.1 200")),
                site(Reason.TRUNCATED)
                        .answering(
                                _ -> page(BODY, FRESH, "Connection: close").replace("</html>", ""))
                        .provokedBy(RemedyCase::visit)
                        .repairedTo(FRESH),
                site(Reason.NO_FILE)
                        .at("/page.html")
                        .byHand(site -> Files.writeString(site.folder.resolve("page.html"), BODY))
                        .promising(site ->
                                site.await(
                                        () -> site.visit().endsWith(BODY),
                                        "the file is not served")),
                site(Reason.NO_ROUTE, FRESH),
                site(Reason.NO_OBJECT)
                        .at("/cache/report")
                        .provokedBy(_ -> {})
                        .byHand(site -> site.node.admin("PUT", site.target, BODY))
                        .promising(site ->
                                assertThat(site.node.admin("GET", site.target, ""))
                                        .isEqualTo(BODY)),
                site(Reason.NEVER_REQUESTED, FRESH).provokedBy(_ -> {}).byHand(RemedyCase::visit));
    }

    static List<RemedyCase> ofTheCache() {
        RemedyCase.Step enlarge = site -> site.node.restart("--slab-size", "128m");
        return List.of(
                site(Reason.TOO_LARGE).answering(_ -> page(LARGE + LARGE, FRESH)),
                site(Reason.NOT_ADMITTED)
                        .answering(_ -> page(LARGE, FRESH))
                        .provokedBy(site -> {
                            fill(site, 2);
                            site.await(() -> rejectsANewPage(site), "every new page is admitted");
                        })
                        .byHand(enlarge),
                site(Reason.EVICTED)
                        .answering(_ -> page(LARGE, FRESH))
                        .provokedBy(site -> {
                            for (int i = 0; i < 12; i++) {
                                fill(site, 1);
                            }
                        })
                        .byHand(enlarge)
                        .promising(site -> {
                            site.awaitHit();
                            fill(site, 2);
                            assertThat(site.visit()).contains("; hit");
                        }),
                site(Reason.NO_ROOM)
                        .provokedBy(RemediesSlowIT::visitDuringDownloads)
                        .byHand(enlarge)
                        .promising(site -> {
                            visitDuringDownloads(site);
                            site.awaitHit();
                        }));
    }

    /** Requests more pages than the small cache can hold, each the given number of times. */
    private static void fill(RemedyCase site, int times) throws Exception {
        for (int i = 0; i < 14 * times; i++) {
            site.get("/other" + i % 14, BROWSER);
        }
    }

    /** The policy admits some new pages, because it compares them with a random sample. */
    private static boolean rejectsANewPage(RemedyCase site) throws Exception {
        fill(site, 1);
        site.target = "/page" + site.responses.get();
        site.visit();
        return site.explain().text().contains(Reason.NOT_ADMITTED.explanation());
    }

    private static void visitDuringDownloads(RemedyCase site) throws Exception {
        String whole = page(LARGE, FRESH);
        site.answer =
                request ->
                        request.target().equals(site.target)
                                ? whole
                                : whole.substring(0, whole.length() - 1);
        List<Socket> downloads = new ArrayList<>();
        try {
            for (int i = 0; i < 14; i++) {
                downloads.add(site.node.open(site.host, "/other" + i, BROWSER));
                downloads.getLast().getInputStream().readNBytes(LARGE.length() - 1);
            }
            site.visit();
        } finally {
            for (Socket download : downloads) {
                download.close();
            }
        }
    }
}
