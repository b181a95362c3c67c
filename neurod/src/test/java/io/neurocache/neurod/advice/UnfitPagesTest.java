package io.neurocache.neurod.advice;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.CacheRefresher;
import io.neurocache.edge.model.insight.PageProblems;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.config.TestOrigins;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the node stores the answer to its own request only if that answer is fit for everyone,
 * and that it tells the operator why it has not.
 */
class UnfitPagesTest {
    private static final String GENERIC = "preset: generic";
    private static final String HTML = "Content-Type: text/html";
    private static final String OLD = "Last-Modified: Mon, 01 Jan 2001 00:00:00 GMT";
    private static final String IMAGE = FakeOrigin.lines("Content-Type: image/jpeg", OLD);
    private static final String MARKED =
            FakeOrigin.lines(HTML, "Link: </wp-json/>; rel=\"https://api.w.org/\"");
    private static final String START = "<html><title>News</title><p>The harbor has a new crane.";
    private static final String PAGE = START + " It lifts forty tons.</html>";
    private static final String REDESIGN =
            "<html><title>Port</title><h1>Ships, ferries and boats of every size</h1></html>";
    private static final String CHALLENGE =
            "<html><title>One moment</title>We are checking that you are human, which takes a"
                    + " second.</html>";

    @TempDir Path folder;

    /** The origin's response. Each @ in it is replaced by a value that is new in every response. */
    private volatile Function<Conversation.Request, String> answer = _ -> ok(HTML, PAGE);

    private final List<String> senders = new CopyOnWriteArrayList<>();
    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((request, with) -> {
                        if (request.target().startsWith("/p")) {
                            senders.add(isNode(request) ? "node" : "visitor");
                            with.send(answer.apply(request));
                        } else {
                            with.send(response(404, HTML, ""));
                        }
                    }));

    @SuppressWarnings("NullAway.Init") // Each test starts it with its own settings.
    private VirtualEdge rig;

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.close();
        }
    }

    private void start(String settings) throws Exception {
        rig = VirtualEdge.start(folder, routes(settings)).inBrowser();
    }

    private Routes routes(String settings) throws Exception {
        String text =
                "trusted-proxies: 127.0.0.1\nsites: [{ hosts: 127.0.0.1, origin: '%s', check-hits: off, %s }]"
                        .formatted(origin.address(), settings);
        return TestOrigins.read(Files.writeString(folder.resolve("origins.yaml"), text)).routes();
    }

    private static boolean isNode(Conversation.Request request) {
        return "192.88.99.1".equals(request.field("X-Forwarded-For"));
    }

    private String ok(String headers, String body) {
        return response(200, headers, withValue(body));
    }

    private String withValue(String body) {
        return body.replace("@", "%016x".formatted((senders.size() + 1) * 0x9E3779B97F4A7C15L));
    }

    private static String response(int status, String headers, String body) {
        return FakeOrigin.lines(
                "HTTP/1.1 " + status + " X", headers, "Content-Length: " + body.length(), "", body);
    }

    private static String gzip(String text) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(ISO_8859_1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toString(ISO_8859_1);
    }

    private List<String> visit(int times, String... headers) throws IOException {
        List<String> bodies = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            bodies.add(rig.get("/p", headers).body());
        }
        return bodies;
    }

    private String status(String... headers) throws IOException {
        return EdgeRig.status(rig.get("/p", headers));
    }

    private String url() {
        return "http://127.0.0.1:" + rig.port() + "/p";
    }

    private Diagnosis explain() {
        return explain(url());
    }

    private Diagnosis explain(String url) {
        var question = new RequestHead("GET", "http", "127.0.0.1:" + rig.port(), "/", Fields.EMPTY);
        return Diagnosis.of(rig.edge().explain(url, question), List.of(), rig.now().toEpochMilli());
    }

    private List<Reason> reported() {
        return rig.edge().pageProblems().stream()
                .map(problem -> ((PageProblems.Unfit) problem).reason())
                .toList();
    }

    /** Returns whether a refresh has stored the page. */
    private boolean refresh() {
        List<CacheRefresher.Result> results = new ArrayList<>();
        rig.edge().refresher().refresh(url(), "", Purpose.REFRESH, results::add);
        rig.passUntil(() -> !results.isEmpty(), () -> "the refresh is still running");
        return results.getFirst().lifetimeMillis() > 0;
    }

    @ParameterizedTest
    @ValueSource(strings = {"preset: none", "preset: django", "preset: wordpress", GENERIC})
    void aPageThatIsCutOffPassesThroughUntilItIsRepaired(String preset) throws Exception {
        start(preset);
        String headers = preset.endsWith("none") ? FakeOrigin.lines(HTML, OLD) : MARKED;
        answer = _ -> ok(headers, START);
        visit(6);
        assertThat(senders).filteredOn("node"::equals).hasSizeLessThan(2);
        assertThat(explain().code()).isEqualTo("incomplete");
        assertThat(reported()).containsExactly(Reason.INCOMPLETE);
        assertThat(rig.edge().originRefusals()).isEmpty();

        answer = _ -> ok(headers, PAGE);
        rig.pass(Duration.ofSeconds(10));
        assertThat(visit(3)).containsOnly(PAGE);
        assertThat(status()).contains("; hit");
        assertThat(reported()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {START, ""})
    void aRefreshDoesNotStoreAPageThatIsCutOff(String broken) throws Exception {
        start("preset: wordpress");
        answer = _ -> ok(MARKED, PAGE);
        visit(2);
        rig.pass(Duration.ofMinutes(550));
        answer = _ -> response(200, MARKED + "\r\nContent-Encoding: gzip", gzip(broken));
        assertThat(refresh()).isFalse();

        answer = _ -> response(503, HTML, "down");
        assertThat(visit(1)).as("the copy still covers an outage").containsOnly(PAGE);
    }

    @Test
    void aVisitorsPageWithALifetimeIsStoredWithoutItsEndTag() throws Exception {
        start("");
        answer = _ -> ok(HTML + "\r\nCache-Control: max-age=60", START);
        visit(1);
        assertThat(status()).contains("; hit");
        assertThat(reported()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "300000, false", "300000, true"})
    void guestsNeverShareAValueThatDiffersBetweenRenders(int padding, boolean isCompressed)
            throws Exception {
        start(GENERIC);
        String page = START + " ".repeat(padding) + "<script>chat.join('@')</script></html>";
        answer =
                _ ->
                        isCompressed
                                ? response(
                                        200,
                                        HTML + "\r\nContent-Encoding: gzip",
                                        gzip(withValue(page)))
                                : ok(HTML, page);
        assertThat(visit(8).stream().map(String::hashCode)).doesNotHaveDuplicates();
        assertThat(senders).filteredOn("node"::equals).hasSizeLessThan(3);
        assertThat(status()).endsWith("detail=random-value");
        assertThat(reported()).containsExactly(Reason.RANDOM_VALUE);
        assertThat(rig.edge().originRefusals()).isEmpty();
    }

    @Test
    void aSessionThatAppearsDuringARestartIsNotStored() throws Exception {
        start(GENERIC);
        visit(2);
        rig.close();
        start(GENERIC);
        rig.pass(Duration.ofMinutes(2));
        answer = _ -> ok(HTML, "<a data-session=@>" + PAGE);
        assertThat(visit(6)).doesNotHaveDuplicates();
    }

    @Test
    void aPageWithAStableValueIsComparedWithItsCopyAfterARestart() throws Exception {
        answer = _ -> ok(HTML, "<script src=/app-9f8a7b6c5d4e3f2a1b0c.js></script>" + PAGE);
        start(GENERIC);
        visit(2);
        rig.close();
        start(GENERIC);
        rig.pass(Duration.ofMinutes(2));
        visit(3);
        assertThat(senders).containsOnlyOnce("visitor");
        assertThat(status()).contains("; hit");
    }

    @Test
    void theAdviceForARandomValueWarnsAndItsSettingRestoresTheHits() throws Exception {
        start(GENERIC);
        answer = _ -> ok(HTML, "<body data-request-id=\"@\">" + PAGE);
        visit(3);
        assertThat(explain().code()).isEqualTo("random-value");
        assertThat(explain().text()).contains("first after \"body data-request-id\"");
        assertThat(explain().change().text()).contains("may be a session");
        assertThat(explain().change().line()).endsWith("'ignore-random+=body data-request-id'");
        assertThat(explain().advice().fixes()).as("a button").isEmpty();

        rig.edge().activate(routes(GENERIC + ", ignore-random: body data-request-id"));
        visit(2);
        assertThat(status()).contains("; hit");
    }

    @Test
    void observeModeWarnsAboutARandomValue() throws Exception {
        start(GENERIC + ", observe: on");
        answer = _ -> ok(HTML, "<script>token = '@'</script>" + PAGE);
        visit(3);
        assertThat(Audits.report("127.0.0.1", List.of(Audits.of(rig.edge()))).summary())
                .contains("So far, caching would not have saved any requests.")
                .anyMatch(line ->
                        line.contains(
                                "/p would not be cached. Pages differ in every render, first after"
                                        + " \"script token\""));
    }

    @ParameterizedTest
    @CsvSource({
        "preset: none, false",
        "preset: none, true",
        "preset: wordpress, false",
        "preset: generic, false"
    })
    void aChallengeThatOnlyTheNodeGetsIsReportedInsteadOfStored(String preset, boolean isImage)
            throws Exception {
        start(preset);
        String page = FakeOrigin.lines(HTML, OLD);
        answer =
                request -> isNode(request) ? ok(page, CHALLENGE) : ok(isImage ? IMAGE : page, PAGE);
        assertThat(visit(5)).containsOnly(PAGE);
        assertThat(senders).filteredOn("node"::equals).hasSize(2);
        assertThat(explain().code()).isEqualTo("unlike-visitors");
        assertThat(rig.edge().originRefusals()).hasSize(1);

        answer = _ -> ok(isImage ? IMAGE : page, PAGE);
        rig.pass(Duration.ofSeconds(10));
        visit(2);
        assertThat(status()).contains("; hit");
        assertThat(rig.edge().originRefusals()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "image/jpeg, no hotlinks",
        "image/jpeg, block",
        "image/gif, photo",
        "text/plain, photo!"
    })
    void aPlaceholderDoesNotTakeThePlaceOfAnImage(String type, String placeholder)
            throws Exception {
        start("");
        answer =
                request ->
                        isNode(request)
                                ? ok(FakeOrigin.lines("Content-Type: " + type, OLD), placeholder)
                                : ok(IMAGE, "photo");
        assertThat(visit(5)).containsOnly("photo");
        assertThat(status()).endsWith("detail=unlike-visitors");
    }

    @Test
    void aRefreshAfterARestartDoesNotReplaceAnImageWithAPlaceholder() throws Exception {
        String headers = "Content-Type: image/jpeg\r\nCache-Control: max-age=100";
        answer = request -> ok(headers, isNode(request) ? "block" : "photo");
        start("");
        visit(1);
        rig.close();
        start("");
        rig.pass(Duration.ofSeconds(95));
        refresh();
        assertThat(senders).containsExactly("visitor", "node");
        assertThat(visit(1)).containsOnly("photo");
    }

    @Test
    void aUrlThatTurnsFromAPageIntoAFileIsStoredAgain() throws Exception {
        start("");
        answer = _ -> ok(FakeOrigin.lines(HTML, OLD), PAGE);
        visit(2);
        rig.pass(Duration.ofHours(1));
        answer = _ -> ok(FakeOrigin.lines("Content-Type: text/css", OLD), "a{}");
        assertThat(visit(3)).endsWith("a{}");
        assertThat(status()).contains("; hit");
    }

    @Test
    void anErrorDoesNotEndTheOriginsStaleWindow() throws Exception {
        start("");
        answer =
                _ ->
                        ok(
                                HTML
                                        + "\r\n"
                                        + "Cache-Control: public, max-age=2,"
                                        + " stale-while-revalidate=600",
                                PAGE);
        visit(1);
        rig.pass(Duration.ofSeconds(5));
        answer = _ -> response(503, HTML, "down");
        for (int i = 0; i < 4; i++) {
            assertThat(visit(1, "Cookie", "a=b")).containsOnly(PAGE);
            rig.pass(Duration.ofSeconds(1));
        }
    }

    @Test
    void aFileIsNotReplacedByAnAnswerOfAnotherType() throws Exception {
        start("");
        answer =
                request ->
                        isNode(request)
                                ? ok("Content-Type: text/plain\r\n" + OLD, "blocked")
                                : ok("Content-Type: text/css\r\n" + OLD, "a{}");
        assertThat(visit(4)).containsOnly("a{}");
    }

    @ParameterizedTest
    @CsvSource({"preset: none, false", "preset: none, true", "preset: generic, false"})
    void aRedesignCostsOneMoreMissAndRaisesNoAlarm(String preset, boolean isImage)
            throws Exception {
        start(preset + ", stale-while-revalidate: off");
        String headers = isImage ? IMAGE : FakeOrigin.lines(HTML, OLD);
        answer = _ -> ok(headers, PAGE);
        visit(2);
        rig.pass(Duration.ofHours(25));
        senders.clear();
        answer = _ -> ok(headers, REDESIGN);
        assertThat(visit(4)).containsOnly(REDESIGN);
        assertThat(senders).containsExactly("node", "visitor", "node");
        assertThat(rig.edge().originRefusals()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "'preset: generic, stale-while-revalidate: 1d', Server: a, Accept",
        "'stale-while-revalidate: 1d', '" + OLD + "', Accept",
        "preset: wordpress, Server: a, Accept",
        "preset: none, 'Cache-Control: public, max-age=60, stale-while-revalidate=86400',"
                + " Authorization"
    })
    void aRedesignEndsTheStaleWindowOfTheOldPage(
            String settings, String header, String visitorsHeader) throws Exception {
        start(settings);
        answer = _ -> ok(FakeOrigin.lines(HTML, header), PAGE);
        visit(2, visitorsHeader, "*/*");
        rig.pass(Duration.ofHours(2));
        answer = _ -> ok(FakeOrigin.lines(HTML, header), REDESIGN);
        assertThat(visit(1, visitorsHeader, "*/*")).containsOnly(PAGE);
        rig.pass(Duration.ofSeconds(1));
        assertThat(visit(2, visitorsHeader, "*/*")).containsOnly(REDESIGN);
        assertThat(status(visitorsHeader, "*/*")).contains("; hit");
    }

    @Test
    void variantsThatDifferAreAllStoredWithoutAnAlarm() throws Exception {
        start("");
        answer =
                request ->
                        ok(IMAGE + "\r\nVary: X-Format", "pixels as " + request.field("X-Format"));
        for (int round = 0; round < 4; round++) {
            for (String format : List.of("avif", "webp", "jpeg")) {
                assertThat(visit(1, "X-Format", format)).containsOnly("pixels as " + format);
            }
        }
        for (String format : List.of("avif", "webp", "jpeg")) {
            assertThat(status("X-Format", format)).contains("; hit");
        }
        assertThat(rig.edge().originRefusals()).isEmpty();
    }

    @Test
    void aDeploymentWithNewHashesIsNotTakenForASession() throws Exception {
        start(GENERIC);
        for (String hash :
                List.of("9f8a7b6c5d4e3f2a1b0c", "0123456789abcdef", "fedcba9876543210")) {
            answer = _ -> ok(HTML, "<script src=/" + hash + ".js></script>" + PAGE);
            // The first visitor may get the expired page, and the second confirms the new one.
            assertThat(visit(3).subList(1, 3)).allMatch(page -> page.contains(hash));
            assertThat(status()).contains("; hit");
            assertThat(reported()).isEmpty();
            rig.pass(Duration.ofMinutes(2));
        }
    }

    @Test
    void aVisitorWhoConfirmsARedesignIsNotSentAnUnknownCoding() throws Exception {
        start("");
        answer = _ -> ok(FakeOrigin.lines(HTML, OLD), PAGE);
        visit(1);
        answer = _ -> ok(FakeOrigin.lines(HTML, OLD), REDESIGN);
        visit(1, "Accept-Encoding", "zstd, gzip");
        assertThat(senders).containsExactly("visitor", "node", "visitor");
        assertThat(origin.requests().getLast().field("Accept-Encoding")).isEqualTo("gzip");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/p?utm_source=flyer",
                "?utm_source=flyer#top",
                "//127.0.0.1:PORT/p?gclid=1"
            })
    void aRedirectToItsOwnKeyIsNotStored(String location) throws Exception {
        start("preset: wordpress");
        String redirect =
                "Cache-Control: max-age=3600\r\nLocation: "
                        + location.replace("PORT", String.valueOf(rig.port()));
        answer =
                request ->
                        request.target().contains("?")
                                ? ok(MARKED, PAGE)
                                : response(301, redirect, "");
        for (int i = 0; i < 3; i++) {
            assertThat(rig.get("/p?utm_source=flyer").body()).isEqualTo(PAGE);
            assertThat(rig.get("/p").statusCode()).isEqualTo(301);
        }
        assertThat(explain().code()).isEqualTo("redirect-loop");
        assertThat(reported()).containsExactly(Reason.REDIRECT_LOOP);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/p?page=2", "/p/", "https://127.0.0.1/p"})
    void aRedirectToAnotherKeyIsStored(String location) throws Exception {
        start("preset: wordpress");
        answer = _ -> response(301, "Cache-Control: max-age=3600\r\nLocation: " + location, "");
        visit(1);
        assertThat(status()).contains("; hit");
    }

    @Test
    void signedInVisitorsShareAnImageUnderAPreset() throws Exception {
        start("preset: wordpress");
        answer = _ -> ok(IMAGE, "photo");
        rig.visitTwice("/photo.jpg", "Cookie", "wordpress_logged_in_1=a");
        assertThat(EdgeRig.status(rig.get("/photo.jpg", "Cookie", "wordpress_logged_in_1=b")))
                .contains("; hit");
    }

    @ParameterizedTest
    @CsvSource({
        "'Cache-Control: max-age=60', preset: none, true",
        "'" + OLD + "', preset: none, false",
        "Server: a, 'preset: generic, prefetch: on', false"
    })
    void anOperatorCanPrefetchAnUnvisitedPageUnlessItNeedsProof(
            String header, String settings, boolean isStored) throws Exception {
        start(settings);
        answer = _ -> ok(FakeOrigin.lines(HTML, header), PAGE);
        rig.edge().prefetch(List.of(url()));
        rig.pass(Duration.ofSeconds(1));
        assertThat(senders).containsExactly("node");
        assertThat(status().contains("; hit")).isEqualTo(isStored);
    }

    @Test
    void aPageThatIsTooLargeToReadIsNotStored() throws Exception {
        start("preset: wordpress");
        answer =
                _ ->
                        response(
                                200,
                                MARKED + "\r\nContent-Encoding: gzip",
                                gzip(PAGE + " ".repeat(4 << 20)));
        for (int i = 0; i < 3; i++) {
            assertThat(status("Accept-Encoding", "gzip")).doesNotContain("; hit", "stored");
        }
        assertThat(explain().code()).isEqualTo("incomplete");
    }

    @Test
    void aMissingMarkAndAFormAreNamed() throws Exception {
        start("preset: wordpress");
        answer = request -> ok(isNode(request) ? HTML : MARKED, PAGE);
        visit(2);
        assertThat(explain().code()).isEqualTo("unmarked");

        rig.edge().activate(routes(GENERIC));
        answer = _ -> ok(HTML + "\r\nSet-Cookie: a=b", "<form method=post>" + PAGE);
        visit(1);
        assertThat(explain().code()).isEqualTo("form");
    }

    @Test
    void aTestWithCurlIsToldToUseABrowser() throws Exception {
        start(GENERIC);
        visit(3, "User-Agent", "curl/8");
        assertThat(explain().code()).isEqualTo("unconfirmed");
        assertThat(explain().change().text()).contains("in a browser's");
        assertThat(explain().text()).contains("curl");
    }

    @Test
    void aQueryIsNamedWithTheSettingThatAllowsIt() throws Exception {
        start(GENERIC);
        rig.get("/p?id=1");
        Diagnosis found = explain(url() + "?id=1");
        assertThat(found.code()).isEqualTo("query");
        assertThat(found.change().text()).contains("prefetch-query", "count a vote");
        assertThat(found.change().line()).endsWith(" prefetch-query+=id --path=/p");
        assertThat(found.advice().fixes().getFirst().paths()).containsExactly("/p");
    }

    @Test
    void aQueryThatMayActOrIsNotPlainGetsNoSetting() throws Exception {
        start(GENERIC);
        for (String query : List.of("?id=1&do=delete", "?id=1&$(id)=2")) {
            rig.get("/p" + query);
            Diagnosis found = explain(url() + query);
            assertThat(found.code()).isEqualTo("query");
            assertThat(found.change().line()).isEmpty();
            assertThat(found.advice().fixes()).isEmpty();
        }
    }

    @Test
    void aValueThatOnlyTheNodeGetsIsNamedWithItsRisk() throws Exception {
        start(GENERIC);
        answer = request -> ok(HTML, "<p data-country=" + (isNode(request) ? "XX>" : "DE>") + PAGE);
        visit(4);
        assertThat(explain().code()).isEqualTo("unlike-visitors");
        assertThat(explain().text())
                .contains("first after \"p data-country\"")
                .doesNotContain("DE", "XX");
        assertThat(explain().change().text()).contains("instead of their own");
        assertThat(explain().change().line()).endsWith("'ignore-random+=p data-country'");
    }

    @Test
    void anOriginCannotLabelItsOwnResponse() throws Exception {
        start(GENERIC);
        answer = _ -> ok(HTML + "\r\nNeuroCache-Inspection: guest", "<a id=@>" + PAGE);
        assertThat(visit(4)).doesNotHaveDuplicates();
    }
}
