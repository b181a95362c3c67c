package io.neurocache.neurod.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.admin.AdminReply.Finding;
import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.reasons.Remedy;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.config.SiteEditor;
import io.neurocache.neurod.config.TestOrigins;
import io.neurocache.neurod.traffic.SampledRequest;
import io.neurocache.neurod.traffic.TrafficSampler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the advice names the real cause, that following it helps, and that it never harms. */
class AdviceTest {
    private static final String PAGE = "Content-Type: text/html";
    private static final String JSON = "Content-Type: application/json";
    private static final String FRESH = "Cache-Control: max-age=600";
    private static final String NO_STORE = "Cache-Control: no-store";
    private static final String NO_CACHE = "Cache-Control: no-cache";
    private static final String CURRENCY = "<form method=post action=/currency><button></form>";

    @TempDir Path folder;

    private final TrafficSampler sampler = new TrafficSampler(0);
    private volatile Function<Conversation.Request, String> application = _ -> ok("", PAGE);
    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((request, with) -> with.send(application.apply(request))));

    private String configuration = "";
    private VirtualEdge rig;

    @BeforeEach
    void startEdge() throws IOException {
        var observers = new EdgeObservers(Unobserved.CACHE, Unobserved.EVICTIONS, _ -> {}, sampler);
        rig = VirtualEdge.startObserved(folder, Routes.NONE, observers).inBrowser();
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.close();
        }
    }

    private static String ok(String body, String... headers) {
        return "HTTP/1.1 200 OK\r\n%s\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(String.join("~", headers).replace("~", "\r\n"), body.length(), body);
    }

    private void start(String settings) throws Exception {
        activate(
                "sites:\n  example.com: { origin: '%s', http: serve, %s }\n"
                        .formatted(origin.address(), settings));
    }

    private void activate(String text) throws Exception {
        configuration = text;
        Path file = Files.writeString(folder.resolve("origins.yaml"), text);
        rig.edge().activate(TestOrigins.read(file).routes());
        rig.pass(Duration.ofSeconds(1));
    }

    private String get(String target, String... headers) throws IOException {
        return rig.ask("GET", "example.com", target, headers);
    }

    private void visit(int times, String target, String... headers) throws IOException {
        for (int i = 0; i < times; i++) {
            get(target, headers);
        }
    }

    private List<SampledRequest> sample() {
        return sampler.read("", TrafficSampler.Window.HOUR, 4_096)
                .under(rig.edge().routes())
                .requests();
    }

    private UrlReport report(String url) {
        return rig.edge().explain(url, new RequestHead("GET", "http", "", "/", Fields.EMPTY));
    }

    private Diagnosis diagnose(String target) {
        UrlReport report = report("http://example.com" + target);
        return Diagnosis.of(report, sample(), rig.now().toEpochMilli());
    }

    private Change explain(String target) {
        return diagnose(target).change();
    }

    /** Returns the largest obstacle, as {@code site list} and the dashboard show it. */
    private Finding obstacle() {
        var site = rig.edge().routes().sites().find("example.com");
        return Objects.requireNonNull(
                PageViews.of(
                                site,
                                true,
                                sampler.total().pages(),
                                sample(),
                                new Causes(this::report))
                        .obstacle());
    }

    /** Applies a {@code site set} command whose arguments need no quotes. */
    private void follow(String command) throws Exception {
        assertThat(command).startsWith("neuroctl site set ");
        var isPath =
                Stream.of(command.split(" "))
                        .filter(word -> word.contains("="))
                        .collect(
                                Collectors.partitioningBy(
                                        word -> word.startsWith("--path="),
                                        Collectors.joining("\n")));
        String path = Objects.requireNonNull(isPath.get(true)).replace("--path=", "");
        String set = Objects.requireNonNull(isPath.get(false));
        activate(
                new SiteEditor(configuration)
                        .setAll("example.com", path.lines().toList(), set.lines().toList())
                        .text());
    }

    /** Lets guests start a session on each of some pages, and then go on to /next with it. */
    private void browseShop(String markup, int pages) throws Exception {
        application =
                request ->
                        request.field("Cookie") == null
                                ? ok(
                                        markup,
                                        PAGE,
                                        NO_STORE,
                                        "Set-Cookie: OCSESSID=" + origin.requests().size())
                                : ok(markup, PAGE, NO_STORE);
        start("preset: generic");
        for (int page = 0; page < pages; page++) {
            get("/p" + page);
            visit(2, "/p" + page, "Cookie: OCSESSID=1");
            visit(2, "/next", "Cookie: OCSESSID=1");
        }
    }

    @Test
    void formsOnEveryPageAreNamedBeforeTheirCookieAndTheCommandBringsHits() throws Exception {
        browseShop(CURRENCY + CURRENCY.replace("currency", "language"), 5);

        String command = explain("/next").line();
        assertThat(explain("/p0").line()).isEqualTo(command);
        assertThat(obstacle().title()).isEqualTo("Pages have a form that may need a session");
        assertThat(obstacle().text()).contains("25 of 25", command).doesNotContain("pass-cookies");
        assertThat(obstacle().fixes()).isEmpty();

        follow(command);
        visit(2, "/p0");
        assertThat(get("/p0")).contains("; hit");
    }

    @Test
    void aSingleGuestShowsThatTheCookieIsNotToBlame() throws Exception {
        browseShop(CURRENCY, 1);
        assertThat(obstacle().title()).contains("a form");
        assertThat(explain("/p0").text()).contains("keeps the form working");
        assertThat(diagnose("/next").text()).contains("cannot tell yet");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    <form method=post action=/member.php><input type=password></form> | a login
                    <form method=post action=/cart/add><button></form> | a cart
                    """)
    void formsThatNeedTheirSessionGetNoCommand(String form, String reason) throws Exception {
        browseShop(CURRENCY + form, 5);
        assertThat(List.of(obstacle().text(), explain("/p0").toString(), explain("/next").text()))
                .allSatisfy(advice ->
                        assertThat(advice)
                                .contains("No setting can", reason)
                                .doesNotContain("ignore-forms", "pass-cookies"));
    }

    @Test
    void theCookieOfACsrfTokenIsBlamedOnTheForm() throws Exception {
        application = _ -> ok("", PAGE, "Set-Cookie: csrftoken=k3J9x0Qm7Zr2Lp5Vt8Yw1Bn4");
        start("preset: django");
        get("/");
        visit(5, "/", "Cookie: csrftoken=k3J9x0Qm7Zr2Lp5Vt8Yw1Bn4");
        assertThat(obstacle().title()).startsWith("Pages have a form");
        assertThat(obstacle().text()).contains("no setting can").doesNotContain("stop setting");
    }

    @Test
    void anyOtherObstacleOfGuestsComesBeforeTheCookieToo() throws Exception {
        application = _ -> ok("", PAGE, "CDN-Cache-Control: no-store");
        start("preset: generic");
        get("/");
        visit(5, "/", "Cookie: sid=1");
        assertThat(obstacle().title()).contains("CDN-Cache-Control: no-store");
        assertThat(explain("/").line()).isEqualTo("CDN-Cache-Control: max-age=60");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"OCSESSID", "sid", "mybbuser", "x", "banner_user", "banner=1; app_session"})
    void noSettingIsSuggestedForACookieThatMayHoldALogin(String cookie) throws Exception {
        application = _ -> ok("", PAGE, FRESH);
        start("");
        get("/");
        visit(4, "/", "Cookie: " + cookie + "=1");
        assertThat(obstacle().title()).startsWith("Visitors count as signed in");
        assertThat(List.of(obstacle().text(), explain("/").text()))
                .allSatisfy(advice ->
                        assertThat(advice).contains("no setting can").doesNotContain("-cookies"));
    }

    @ParameterizedTest
    @CsvSource({
        "cookie_banner_closed, pass-cookies, pass-cookies=sid",
        "darkMode, key-cookies, key-cookies=darkMode"
    })
    void aHarmlessCookieGetsASettingThatHelps(String cookie, String advice, String setting)
            throws Exception {
        application = _ -> ok("", PAGE, FRESH);
        start("");
        visit(2, "/", "Cookie: " + cookie + "=1");
        assertThat(explain("/").text()).contains(advice);

        follow("neuroctl site set " + setting);
        visit(2, "/", "Cookie: " + cookie + "=1");
        assertThat(get("/", "Cookie: " + cookie + "=1")).contains("; hit");
        assertThat(get("/", "Cookie: sid=1; " + cookie + "=1")).doesNotContain("; hit");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/cart",
                "/de/Warenkorb/",
                "/shop/checkout.php",
                "/my-account/edit",
                "/users/sign_in",
                "/index.php?route=checkout%2Fcart"
            })
    void thePresetIsNotSuggestedOnAccountOfACart(String cart) throws Exception {
        application = _ -> ok("", PAGE, NO_STORE);
        start("");
        visit(3, cart);
        visit(3, cart, "Cookie: sid=1");
        assertThat(obstacle().fixes()).isEmpty();
        assertThat(List.of(obstacle().text(), explain(cart).toString()))
                .allSatisfy(advice ->
                        assertThat(advice).contains("no setting can").doesNotContain("generic"));

        get("/cartoons");
        assertThat(obstacle().fixes().getFirst().command()).endsWith("preset=generic");
        assertThat(obstacle().requests()).isEqualTo(1);
    }

    @Test
    void aPageThatACacheableSiteForbidsDoesNotCallForThePreset() throws Exception {
        application = request -> ok("", PAGE, request.target().equals("/") ? FRESH : NO_STORE);
        start("");
        get("/");
        get("/kosik");
        assertThat(explain("/kosik").toString())
                .contains("correct for a cart")
                .doesNotContain("generic");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Server: a",
                NO_CACHE,
                "ETag: \"1\"",
                "Expires: 0",
                "Cache-Control: max-age=0",
                "Cache-Control: s-maxage=0"
            })
    void aPageWithoutALifetimeAmongMarkedOnesGetsARemedyForItself(String header) throws Exception {
        application =
                request -> ok("", PAGE, request.target().startsWith("/product") ? FRESH : header);
        start("");
        get("/product/1");
        for (String page : List.of("/about", "/stock")) {
            visit(3, page);
            String command = explain(page).line();
            assertThat(command).endsWith("--path=" + page).doesNotContain("generic");
            assertThat(obstacle().text()).endsWith(command);
            if (page.equals("/about")) {
                follow(command);
            }
        }
        visit(2, "/about");
        assertThat(get("/about")).contains("; hit");
        assertThat(get("/stock")).doesNotContain("; hit");
    }

    @Test
    void storedPagesShowThatAnApplicationMarksThemEvenWithoutASample() throws Exception {
        application =
                request -> ok("", PAGE, request.target().startsWith("/product") ? FRESH : NO_CACHE);
        start("");
        get("/product/1");
        visit(3, "/about");
        var sinceRestart = sample().stream().filter(each -> each.url().endsWith("/about")).toList();

        UrlReport report = report("http://example.com/about");
        assertThat(Diagnosis.of(report, sinceRestart, rig.now().toEpochMilli()).change().line())
                .endsWith("--path=/about");
    }

    @Test
    void anEditorsResponseIsNotTakenForWhatGuestsGet() throws Exception {
        application = _ -> ok("<html></html>", PAGE, NO_STORE);
        start("preset: generic");
        visit(5, "/edited", "Cookie: session=1");

        assertThat(diagnose("/edited").reason()).isEqualTo(Reason.GUESTS_UNKNOWN);
    }

    @Test
    void aReaderSeesOnlyTheQueriesOfCacheablePages() throws Exception {
        application =
                request ->
                        request.target().startsWith("/list")
                                ? ok("", PAGE, FRESH)
                                : "HTTP/1.1 302 Found\r\nLocation: /\r\nContent-Length: 0\r\n\r\n";
        start("");
        get("/list?page=2");
        get("/leave?name=bob");

        var traffic = sampler.read("", TrafficSampler.Window.HOUR, 4_096);
        assertThat(traffic.withoutPersonalQueries().requests())
                .extracting(SampledRequest::query)
                .containsExactlyInAnyOrder("page=2", "REDACTED");
    }

    @Test
    void anOutageIsAnObstacleOnlyUntilTheSiteWorks() throws Exception {
        application = _ -> "no HTTP\r\n\r\n";
        start("");
        for (int i = 0; i < 3; i++) {
            get("/rare/" + i, "Accept: text/html");
        }
        assertThat(obstacle().text()).contains("origin is down");

        application = _ -> ok("", PAGE, NO_CACHE);
        rig.pass(Duration.ofMinutes(1));
        get("/about", "Accept: text/html");
        assertThat(obstacle().text()).doesNotContain("origin is down");
    }

    @Test
    void aPageThatSharesItsPathWithOthersGetsAHeaderInsteadOfARoute() throws Exception {
        application =
                request -> ok("", PAGE, request.target().startsWith("/product") ? FRESH : NO_CACHE);
        start("");
        get("/product/1");
        visit(3, "/index.php?page=about");

        assertThat(explain("/index.php?page=about").line()).isEqualTo(Remedy.LIFETIME);
    }

    @Test
    void aSettingForAPathSaysThatItCoversOtherQueries() throws Exception {
        application = _ -> ok("{}", JSON, NO_CACHE);
        start("");
        visit(3, "/scores?league=1");

        Change change = explain("/scores?league=1");
        assertThat(change.line()).endsWith("--path=/scores");
        assertThat(change.toString()).contains("every query on this path");
    }

    @ParameterizedTest
    @ValueSource(strings = {NO_STORE, "Server: a", FRESH + "~Vary: *", FRESH + "~Set-Cookie: a=1"})
    void adviceEndsOnceTheOriginHasFollowedIt(String headers) throws Exception {
        application = _ -> ok("", PAGE, headers);
        start("");
        visit(8, "/a");
        visit(2, "/b");
        application = request -> ok("", PAGE, request.target().equals("/a") ? FRESH : headers);
        get("/a");
        assertThat(explain("/a").line()).isEmpty();
        get("/a");

        assertThat(explain("/a")).isEqualTo(Change.NOTHING);
        assertThat(obstacle().url()).endsWith("/b");
        assertThat(obstacle().requests()).isEqualTo(2);
    }

    @Test
    void aGuestWhoIsGivenASessionIsToldTheNextStepTowardAHit() throws Exception {
        application =
                request ->
                        request.field("Cookie") == null
                                ? ok(
                                        "<html></html>",
                                        PAGE,
                                        NO_STORE,
                                        "Set-Cookie: sid=" + origin.requests().size())
                                : ok("<html></html>", PAGE, NO_STORE);
        start("preset: generic");
        get("/");
        visit(3, "/", "Cookie: sid=1");
        assertThat(List.of(obstacle().text(), explain("/").text()))
                .allSatisfy(advice ->
                        assertThat(advice)
                                .contains("Close all private windows")
                                .doesNotContain("no setting"));

        get("/");
        assertThat(get("/")).contains("; hit");
        assertThat(obstacle().title())
                .isEqualTo("Visitors count as signed in because of the cookie sid");
    }

    @Test
    void theCommandForALanguageCookieBringsHitsForEachLanguage() throws Exception {
        application =
                request -> {
                    String cookie = Objects.requireNonNullElse(request.field("Cookie"), "lang=en");
                    return ok("<html>" + cookie + "</html>", PAGE, FRESH, "Set-Cookie: " + cookie);
                };
        start("");
        get("/");
        visit(2, "/", "Cookie: lang=en");
        follow(explain("/").line());

        for (String cookie : List.of("DNT: 1", "Cookie: lang=en", "Cookie: lang=de")) {
            visit(2, "/", cookie);
            assertThat(get("/", cookie))
                    .contains("; hit", cookie.endsWith("de") ? "<html>lang=de" : "<html>lang=en");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/wp-admin/install.php", "/blog/wp-admin/setup-config.php?step=1"})
    void aWordPressThatIsBeingInstalledIsLeftToBeRecognized(String installer) throws Exception {
        String redirect =
                "HTTP/1.1 302 Found\r\nLocation: http://example.com%s\r\nContent-Length: 0\r\n\r\n"
                        .formatted(installer);
        application = request -> request.target().equals("/") ? redirect : ok("", PAGE, NO_STORE);
        start("");
        get("/");
        get(installer);
        assertThat(obstacle().fixes()).isEmpty();
        assertThat(List.of(obstacle().text(), explain("/").text(), explain(installer).toString()))
                .allSatisfy(advice ->
                        assertThat(advice)
                                .contains("Finish the installation")
                                .doesNotContain("generic"));
    }

    private void serveJson(String headers) {
        application = request -> ok("for " + request.field("Cookie"), JSON, headers);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    preset: none                                | Cache-Control: no-cache
                    preset: none                                | ETag: "1"
                    preset: generic                             | Cache-Control: no-cache
                    preset: generic, stale-while-revalidate: 9h | Server: a
                    preset: wordpress                           | Cache-Control: max-age=0, must-revalidate
                    sharing: as-stated                          | Cache-Control: public, no-cache, max-age=5
                    """)
    void theCommandForJsonSharesOnePathAmongGuestsForASecond(String settings, String headers)
            throws Exception {
        serveJson(headers);
        start(settings);
        get("/api/score");
        visit(3, "/api/score", "Cookie: sid_token=alice");
        assertThat(explain("/api/score").text()).contains("The risk is");
        follow(explain("/api/score").line());

        visit(3, "/api/score", "Cookie: sid_token=alice");
        visit(2, "/api/score");
        assertThat(get("/api/score")).contains("; hit").endsWith("for null");
        assertThat(get("/api/score", "Cookie: sid_token=bob")).endsWith("=bob");
        assertThat(get("/api/score", "Authorization: Bearer a")).doesNotContain("; hit");
        visit(2, "/api/score/more");
        assertThat(get("/api/score/more")).doesNotContain("; hit");
        rig.pass(Duration.ofSeconds(2));
        assertThat(get("/api/score")).doesNotContain("; hit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/%2A", "/{a,b}", "/[a-z]", "/$(id)'&b", "/caf%C3%A9", "/a|b$"})
    void aVisitorsPathIsEscapedInTheCommand(String path) throws Exception {
        serveJson(NO_CACHE);
        start("");
        activate(configuration + "  localhost: 'localhost:1'\n");
        get(path + "?page=1");
        String command = explain(path + "?page=1").line();
        assertThat(command).startsWith("neuroctl site set example.com ").matches("[\\w =/.%-]+");

        follow(command);
        visit(2, path);
        visit(2, "/a");
        assertThat(get(path)).contains("; hit");
        assertThat(get("/a")).doesNotContain("; hit");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /score           | Cache-Control: private, no-cache                   | DNT: 1
                    /score           | Cache-Control: no-store                            | DNT: 1
                    /score           | Cache-Control: no-cache~Set-Cookie: a=1            | DNT: 1
                    /score           | CDN-Cache-Control: no-cache~Cache-Control: private | DNT: 1
                    /score           | Cache-Control: no-cache                            | Authorization: Bearer a
                    /cart.js         | Cache-Control: no-cache                            | DNT: 1
                    /score?token=abc | Cache-Control: no-cache                            | DNT: 1
                    """)
    void personalJsonGetsNoCommand(String target, String response, String request)
            throws Exception {
        serveJson(response);
        start("");
        get(target, request);
        visit(3, target);
        assertThat(explain(target).toString())
                .contains("No setting can")
                .doesNotContain("neuroctl", "ttl", "ignore-cache-control");
    }

    @Test
    void aPathThatALifetimeWouldNotApplyToGetsAHeaderInstead() throws Exception {
        serveJson(NO_CACHE);
        start("");
        get("/a%2Fb");
        assertThat(explain("/a%2Fb").line()).isEqualTo(Remedy.LIFETIME);
    }
}
