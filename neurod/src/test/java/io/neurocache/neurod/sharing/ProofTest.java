package io.neurocache.neurod.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.CacheRefresher;
import io.neurocache.edge.model.insight.PageProblems;
import io.neurocache.edge.testing.Conversation.Request;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.config.TestOrigins;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a page or an image without a lifetime is shared only after a browser has got it. */
class ProofTest {
    private static final String GENERIC = "preset: generic";
    private static final String WARM = GENERIC + ", prefetch: warm";
    private static final String OLD = "Last-Modified: Mon, 01 Jan 2001 00:00:00 GMT";
    private static final String HTML = "Content-Type: text/html";
    private static final String IMAGE = FakeOrigin.lines("Content-Type: image/png", OLD);
    private static final String[] FROM_OWN_PAGE = {"Referer", "http://127.0.0.1/gallery"};
    private static final String[] FROM_FORUM = {"Referer", "https://forum.example/"};

    private static final String[] ENGLISH = {"Accept-Language", "en"};

    @TempDir Path folder;

    /** The origin's response. Each @ in it is replaced by a digit that counts the responses. */
    private volatile Function<Request, String> answer = _ -> page("", "Text");

    private final List<String> senders = new CopyOnWriteArrayList<>();
    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((request, with) -> {
                        senders.add(isNode(request) ? "node" : "visitor");
                        with.send(
                                answer.apply(request)
                                        .replace("@", String.valueOf(senders.size() % 10)));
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

    private static boolean isNode(Request request) {
        return "192.88.99.1".equals(request.field("X-Forwarded-For"));
    }

    private static String response(int status, String headers, String body) {
        return FakeOrigin.lines(
                "HTTP/1.1 " + status + " X", headers, "Content-Length: " + body.length(), "", body);
    }

    private static String page(String header, String content) {
        String headers = header.isEmpty() ? HTML : FakeOrigin.lines(HTML, header);
        return response(200, headers, "<html><title>Shop</title><p>" + content + "</html>");
    }

    private static String byCountry(Request request) {
        boolean isAbroad = String.valueOf(request.field("X-Forwarded-For")).startsWith("192.");
        return page("", isAbroad ? "No shipping" : "49 euros");
    }

    private List<HttpResponse<String>> get(int times, String path, String... headers)
            throws IOException {
        List<HttpResponse<String>> responses = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            responses.add(rig.get(path, headers));
        }
        return responses;
    }

    private List<String> visit(int times, String... headers) throws IOException {
        return get(times, "/p", headers).stream().map(HttpResponse::body).toList();
    }

    private String status(String... headers) throws IOException {
        return EdgeRig.status(rig.get("/p", headers));
    }

    private void refresh() {
        List<CacheRefresher.Result> results = new ArrayList<>();
        rig.edge()
                .refresher()
                .refresh(
                        "http://127.0.0.1:" + rig.port() + "/p", "", Purpose.REFRESH, results::add);
        rig.passUntil(() -> !results.isEmpty(), () -> "the refresh is still running");
    }

    @ParameterizedTest
    @CsvSource({"preset: generic, A: b", "preset: django, A: b", "preset: none, '" + OLD + "'"})
    void evenOneCharacterThatDiffersIsNotShared(String settings, String header) throws Exception {
        start(settings);
        answer = _ -> page(header, "<a href=/baskets/@>Basket</a>");
        assertThat(visit(6)).doesNotHaveDuplicates();
        assertThat(status()).endsWith("detail=random-value");
        assertThat(senders).filteredOn("node"::equals).hasSizeLessThan(3);
    }

    @ParameterizedTest
    @CsvSource({
        "preset: wordpress, 'Link: </wp-json/>; rel=\"https://api.w.org/\"'",
        "preset: generic, Cache-Control: max-age=60"
    })
    void aPageWithMarksOrALifetimeNeedsNoProof(String settings, String header) throws Exception {
        start(settings);
        answer = _ -> page(header, "@ minutes ago");
        visit(2, "User-Agent", "curl/8");
        assertThat(status()).contains("; hit");
    }

    @ParameterizedTest
    @CsvSource({
        "curl/8, text/html",
        "Mozilla/5.0 ExampleBot, text/html",
        "Mozilla/5.0 (compatible; Monitor), text/html",
        "Mozilla/5.0 (Windows NT) PowerShell/7, */*"
    })
    void onlyABrowserConfirmsAPage(String userAgent, String accept) throws Exception {
        start(WARM);
        answer =
                request ->
                        page(
                                "",
                                "Mozilla/5.0".equals(request.field("User-Agent"))
                                        ? "Text"
                                        : "Robot?");
        visit(2, "User-Agent", userAgent, "Accept", accept);
        assertThat(status("User-Agent", userAgent, "Accept", accept))
                .endsWith("detail=unconfirmed");
        assertThat(senders).containsOnly("visitor");
        assertThat(visit(4)).allMatch(body -> body.contains("Text"));
    }

    @Test
    void aVisitorWhoIsTreatedLikeTheNodeDoesNotOverruleTheOthers() throws Exception {
        start(GENERIC);
        answer = ProofTest::byCountry;
        for (int round = 0; round < 3; round++) {
            assertThat(visit(3, ENGLISH)).allMatch(body -> body.contains("49 euros"));
            rig.pass(Duration.ofHours(10));
            rig.edge().activate(routes(GENERIC));
            visit(3, "Accept-Language", "en", "X-Forwarded-For", "192.0.2.1");
        }
        rig.pass(Duration.ofMinutes(1));
        visit(2, ENGLISH);
        assertThat(rig.edge().pageProblems())
                .singleElement()
                .isInstanceOfSatisfying(
                        PageProblems.Unfit.class,
                        page -> assertThat(page.difference().first()).isEqualTo("Shop title p"));

        answer = _ -> page("", "No shipping");
        for (int visitor = 0; visitor < 8; visitor++) {
            assertThat(status(ENGLISH)).doesNotContain("; hit", "stored");
            rig.pass(Duration.ofMinutes(1));
        }
        visit(1, ENGLISH);
        assertThat(status(ENGLISH)).contains("; hit");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientWithoutALanguageConfirmsNoPageForReaders(boolean isTranslated) throws Exception {
        start(GENERIC);
        answer =
                request ->
                        page(
                                "",
                                isTranslated && request.field("Accept-Language") == null
                                        ? "Hallo"
                                        : "Hello");
        visit(2);
        assertThat(status()).contains("; hit");
        assertThat(visit(3, "Accept-Language", "en")).allMatch(body -> body.contains("Hello"));
        assertThat(status("Accept-Language", "en").contains("; hit")).isEqualTo(!isTranslated);
    }

    @Test
    void aMonitorThatIsTreatedLikeTheNodeDoesNotHelpAStrangerToOverruleTheOthers()
            throws Exception {
        start(GENERIC);
        answer = ProofTest::byCountry;
        visit(3, "X-Forwarded-For", "192.0.2.1");
        assertThat(visit(4, ENGLISH)).allMatch(body -> body.contains("49 euros"));
        for (int check = 0; check < 12; check++) {
            rig.pass(Duration.ofHours(2));
            visit(1, "X-Forwarded-For", "192.0.2.1");
        }
        visit(2, "Accept-Language", "en", "X-Forwarded-For", "192.0.2.2");
        rig.pass(Duration.ofMinutes(1));
        assertThat(visit(4, ENGLISH)).allMatch(body -> body.contains("49 euros"));
    }

    @Test
    void anEditDoesNotLetAVisitorWhoIsTreatedLikeTheNodeOverruleTheOthers() throws Exception {
        start(GENERIC);
        answer = ProofTest::byCountry;
        visit(4, ENGLISH);
        answer = request -> byCountry(request).replace("Shop", "Mall");
        for (int round = 0; round < 3; round++) {
            rig.pass(Duration.ofMinutes(3));
            visit(3, "Accept-Language", "en", "X-Forwarded-For", "192.0.2.1");
            assertThat(visit(2, ENGLISH)).allMatch(page -> page.contains("49 euros"));
        }
    }

    @Test
    void aPageIsStoredSoonAfterTheNodeGetsTheReadersVersion() throws Exception {
        start(GENERIC);
        answer = ProofTest::byCountry;
        visit(4, ENGLISH);
        answer = _ -> page("", "49 euros");
        rig.pass(Duration.ofMinutes(3));
        visit(2, ENGLISH);
        assertThat(status(ENGLISH)).contains("; hit");
    }

    @ParameterizedTest
    @CsvSource({
        "?utm_source=news, ?utm_source=news",
        "?utm_source=news, ''",
        "?fbclid=1, ?fbclid=2"
    })
    void aPageThatRepeatsItsUrlGetsHitsAfterVisitsFromACampaign(String first, String later)
            throws Exception {
        start("preset: generic");
        answer = request -> page("", request.target());
        get(1, "/p" + first);
        get(2, "/p" + later);
        HttpResponse<String> last = rig.get("/p" + later);
        assertThat(EdgeRig.status(last)).contains("; hit");
        assertThat(last.body()).doesNotContain("?");
    }

    @Test
    void theVisitorWhoConfirmsAPageKeepsTheParametersOfARewrite() throws Exception {
        start(GENERIC + ", routes: [{ path: /p, rewrite: '/index.php?page=p' }]");
        answer = request -> page("", request.target() + " @");
        assertThat(visit(4)).allMatch(page -> page.contains("?page=p"));
    }

    @Test
    void readersFromACampaignKeepTheNodesOwnPageOutOfTheCache() throws Exception {
        start(GENERIC);
        answer = ProofTest::byCountry;
        visit(4, ENGLISH);
        for (int round = 0; round < 12; round++) {
            rig.pass(Duration.ofMinutes(1));
            visit(1, "Accept-Language", "en", "X-Forwarded-For", "192.0.2.1");
            assertThat(rig.get("/p?utm_source=ad", ENGLISH).body()).contains("49 euros");
        }
    }

    @Test
    void anObservedSiteIsNotBlamedForTheParametersOfACampaign() throws Exception {
        start(GENERIC + ", observe: on");
        answer = request -> page("", request.target());
        for (int click = 0; click < 5; click++) {
            get(1, "/p?fbclid=" + click);
        }
        assertThat(rig.edge().pageProblems()).isEmpty();
    }

    @Test
    void visitsFromACampaignDoNotHideWhereAPageDiffers() throws Exception {
        start("preset: generic");
        answer = request -> page("", request.target() + " csrf=abcdefgh@");
        get(5, "/p?utm_source=news");
        assertThat(rig.edge().pageProblems())
                .singleElement()
                .matches(each -> ((PageProblems.Unfit) each).difference().canBeIgnored());
    }

    @Test
    void twoEditsOfAQuietPageAreNoRandomValue() throws Exception {
        start(GENERIC + ", prefetch: on");
        visit(2);
        rig.pass(Duration.ofMinutes(59));
        answer = _ -> page("", "First edit");
        refresh();
        rig.pass(Duration.ofHours(3));
        answer = _ -> page("", "Second edit");
        assertThat(status()).endsWith("detail=first-visit");
        assertThat(rig.edge().pageProblems()).isEmpty();
    }

    @Test
    void readersGetHitsAfterAnEditOfAPageThatOnlyOthersHadConfirmed() throws Exception {
        start(GENERIC);
        visit(3);
        answer = _ -> page("", "Edited");
        assertThat(visit(3, ENGLISH)).allMatch(body -> body.contains("Edited"));
        assertThat(status(ENGLISH)).contains("; hit");
    }

    @Test
    void aBrowserConfirmsOnlyItsOwnLanguage() throws Exception {
        start(GENERIC);
        answer =
                request ->
                        page(
                                "",
                                "de-DE".equals(request.field("Accept-Language"))
                                        ? "Hallo"
                                        : "Hello");
        visit(2, "Accept-Language", "fr");
        assertThat(status("Accept-Language", "fr")).contains("; hit");
        assertThat(visit(4, "Accept-Language", "de-DE")).allMatch(body -> body.contains("Hallo"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  | session=@                  | ''
                    true  | lang=en                    | ''
                    true  | login=deleted; Max-Age=0   | ''
                    true  | partner=17                 | pass-cookies: login
                    true  | partner=17                 | set-cookie: strip
                    false | partner=17                 | ''
                    false | partner=17                 | login-cookies: login
                    false | partner=17                 | pass-cookies: partner
                    false | currency=@                 | key-cookies: currency
                    false | XSRF-TOKEN=@               | ''
                    """)
    void aCookieIsDroppedOrItsPagePassesThrough(boolean isStored, String cookie, String settings)
            throws Exception {
        start(GENERIC + ", " + settings);
        answer = _ -> page("Set-Cookie: " + cookie, "Text");
        assertThat(get(5, "/p").subList(1, 5))
                .allMatch(response ->
                        response.headers().firstValue("Set-Cookie").isEmpty() == isStored);
        assertThat(senders).filteredOn("node"::equals).hasSizeLessThan(2);
        assertThat(rig.edge().originRefusals()).isEmpty();
    }

    @Test
    void aPageStillChangesTheLanguageThatAGuestAlreadyHas() throws Exception {
        start(GENERIC);
        answer = _ -> page("Set-Cookie: lang=de", "Text");
        assertThat(get(4, "/p", "Cookie", "lang=en"))
                .allMatch(
                        response -> response.headers().allValues("Set-Cookie").contains("lang=de"));
    }

    @Test
    void aPageThatBecomesAReferralLeavesTheCache() throws Exception {
        start(GENERIC);
        visit(2);
        answer = _ -> page("Set-Cookie: partner=17", "Text");
        for (int refresh = 0; refresh < 2; refresh++) {
            rig.pass(Duration.ofMinutes(2));
            visit(1);
        }
        assertThat(rig.get("/p").headers().allValues("Set-Cookie")).containsExactly("partner=17");
    }

    @ParameterizedTest
    @CsvSource({"Set-Cookie: session=@, false", "A: b, true"})
    void aFormKeepsItsPageOutOfTheCacheOnlyWithACookie(String header, boolean isStored)
            throws Exception {
        start(GENERIC);
        answer = _ -> page(header, "<form method=post><input type=hidden value=1></form>");
        visit(2);
        assertThat(status()).contains(isStored ? "; hit" : "detail=form");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefreshThatDiffersTakesTheCopyOutOfUseUntilABrowserConfirmsIt(boolean hasRestarted)
            throws Exception {
        start(GENERIC + ", prefetch: on");
        visit(2);
        if (hasRestarted) {
            rig.close();
            start(GENERIC + ", prefetch: on");
        }
        rig.pass(Duration.ofMinutes(59));
        answer = _ -> page("", "Withdrawn");
        refresh();
        answer = _ -> response(503, HTML, "Down");
        assertThat(visit(1)).containsOnly("Down");

        answer = _ -> page("", "Withdrawn");
        rig.pass(Duration.ofSeconds(10));
        visit(3, "User-Agent", "curl/8");
        assertThat(status("User-Agent", "curl/8")).doesNotContain("; hit");
        visit(2);
        assertThat(status("User-Agent", "curl/8")).contains("; hit");
    }

    @ParameterizedTest
    @CsvSource({
        "<title>Shop</title>Edited</html>, 2, true",
        "<title>Shop</title>Edited @</html>, 2, false",
        "<title>Robot?</title>Edited</html>, 1, false",
        "<title>Shop</title>Edited, 1, false"
    })
    void aWarmPageIsReplacedIfItIsCompleteHasItsTitleAndRendersAlikeTwice(
            String edited, int renders, boolean isStored) throws Exception {
        start(WARM);
        visit(2);
        rig.pass(Duration.ofMinutes(59));
        senders.clear();
        answer = _ -> response(200, HTML, "<html>" + edited);
        refresh();
        assertThat(senders).hasSize(renders).containsOnly("node");

        answer = _ -> response(503, HTML, "Down");
        assertThat(visit(1).getFirst().contains("Edited")).isEqualTo(isStored);
    }

    @Test
    void anUnchangedPageWithTheCurrentTimeIsRefreshedWithOneRender() throws Exception {
        start(WARM);
        answer = _ -> page("", "<img src=/task?" + rig.now().getEpochSecond() + ">");
        visit(2);
        rig.close();
        start(WARM);
        rig.pass(Duration.ofMinutes(59));
        refresh();
        rig.pass(Duration.ofSeconds(30));
        assertThat(status()).contains("; hit");
        assertThat(senders).containsExactly("visitor", "node", "node");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    false | ?answer=3         | A: b
                    false | ?id=1&answer=3    | A: b
                    false | ?answer=3         | Last-Modified: Mon, 01 Jan 2001 00:00:00 GMT
                    true  | ?id=1             | A: b
                    true  | ?utm_source=flyer | A: b
                    true  | ?answer=3         | Cache-Control: max-age=60
                    """)
    void aPageWithAQueryGetsNoLifetimeFromThePreset(boolean isStored, String query, String header)
            throws Exception {
        start(GENERIC + ", prefetch-query: id");
        answer = _ -> page(header, "Text");
        assertThat(EdgeRig.status(get(4, "/p" + query).getLast()))
                .contains(isStored ? "; hit" : "detail=query");
        assertThat(isStored || !senders.contains("node")).isTrue();
    }

    @Test
    void guestsShareNoValueInAHeaderUnlessTheOperatorAcceptsIt() throws Exception {
        start(GENERIC);
        answer = _ -> page("X-Ref: 4f2@", "Text");
        assertThat(get(6, "/p").stream().map(response -> response.headers().firstValue("X-Ref")))
                .doesNotHaveDuplicates();

        rig.close();
        start(GENERIC + ", ignore-random: x-ref");
        assertThat(EdgeRig.status(get(4, "/p").getLast())).contains("; hit");
    }

    @Test
    void aFileWithAQueryIsStillCached() throws Exception {
        start(GENERIC);
        answer = _ -> response(200, FakeOrigin.lines("Content-Type: text/css", OLD), "a{}");
        assertThat(EdgeRig.status(get(3, "/app.css?v=3").getLast())).contains("; hit");
    }

    @Test
    void aQueryOnEveryPageIsReportedWithItsName() throws Exception {
        start(GENERIC);
        for (int number = 0; number < 5; number++) {
            rig.get("/p?id=" + number);
        }
        assertThat(rig.edge().pageProblems())
                .containsExactly(
                        new PageProblems.Everywhere("127.0.0.1", Reason.QUERY, List.of("id")));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 300_000})
    void anImageMustHaveTheSameBytesToItsEnd(int bytes) throws Exception {
        start("");
        answer = request -> response(200, IMAGE, "x".repeat(bytes) + (isNode(request) ? "n" : "v"));
        assertThat(visit(4, FROM_OWN_PAGE)).allMatch(body -> body.endsWith("v"));

        answer = _ -> response(200, IMAGE, "x".repeat(bytes) + "v");
        rig.pass(Duration.ofSeconds(10));
        visit(2, FROM_OWN_PAGE);
        assertThat(status(FROM_OWN_PAGE)).contains("; hit");
    }

    @Test
    void aCrawlerConfirmsNoImage() throws Exception {
        start("");
        answer = _ -> response(200, IMAGE, "photo");
        visit(3, "User-Agent", "ExampleBot");
        assertThat(senders).containsOnly("visitor");
    }

    @ParameterizedTest
    @CsvSource({"Referer, https://forum.example/", "User-Agent, okhttp/5"})
    void otherSitesAndAppsGetHitsWithoutTheSitesOwnPages(String header, String value)
            throws Exception {
        start("");
        answer = _ -> response(200, IMAGE, "photo");
        visit(2, header, value);
        assertThat(status(header, value)).contains("; hit");

        assertThat(status(FROM_OWN_PAGE)).doesNotContain("; hit");
        visit(1, FROM_OWN_PAGE);
        assertThat(status(FROM_OWN_PAGE)).contains("; hit");
    }

    @Test
    void pagesOfASiblingHostGetHitsButConfirmNothingForTheSitesOwn() throws Exception {
        String[] fromSibling = {"Sec-Fetch-Site", "same-site"};
        start("");
        answer =
                request ->
                        response(200, IMAGE, request.field("Referer") == null ? "block" : "photo");
        visit(2, fromSibling);
        assertThat(status(fromSibling)).contains("; hit");
        assertThat(visit(3, FROM_OWN_PAGE)).containsOnly("photo");
    }

    @ParameterizedTest
    @CsvSource({"Referer, http://127.0.0.1/gallery", "Sec-Fetch-Site, same-site"})
    void theSitesOwnPagesNeverGetAHotlinksPlaceholder(String header, String value)
            throws Exception {
        start("");
        answer =
                request ->
                        response(
                                200,
                                IMAGE,
                                value.equals(request.field(header)) ? "photo" : "block");
        visit(3, FROM_FORUM);
        assertThat(visit(3, header, value)).containsOnly("photo");

        rig.close();
        start("");
        assertThat(status(FROM_FORUM)).contains("; hit");
        assertThat(visit(3, header, value)).containsOnly("photo");
        rig.pass(Duration.ofHours(25));
        visit(2, FROM_FORUM);
        assertThat(visit(3, header, value)).containsOnly("photo");
    }
}
