package io.neurocache.neurod.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.advice.Diagnosis;
import io.neurocache.neurod.config.TestOrigins;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what visitors get from a directory. */
class DirectorySiteTest {
    private static final String BESIDE_APPLICATION =
            "origin: 'localhost:1', routes: [{ path: '/static/**', origin: ./current, rewrite:"
                    + " '/**' }]";
    private static final String POLICY = "Content-Security-Policy";
    private static final String APPLICATION = "origin: ./current, not-found: /index.html 200";
    private static final String[] NAVIGATION = {"Sec-Fetch-Dest", "document"};
    private static final int LARGE_BYTES = (8 << 20) + 1;

    @TempDir Path folder;
    private VirtualEdge rig;

    @BeforeEach
    void start() throws Exception {
        Files.createSymbolicLink(
                folder.resolve("current"), Files.createDirectory(folder.resolve("one")));
        write("index.html", "home");
        write("docs/index.html", "docs");
        write("404.html", "sorry");
        write("a.css", "first");
        rig = VirtualEdge.start(folder, site("origin: ./current"), Limits.DEFAULTS, 64 << 20);
    }

    @AfterEach
    void stop() throws IOException {
        rig.close();
    }

    private Routes site(String keys) throws Exception {
        String text = "sites: [{ hosts: '*', %s }]".formatted(keys);
        return TestOrigins.read(Files.writeString(folder.resolve("origins.yaml"), text)).routes();
    }

    private Path write(String name, String text) throws IOException {
        Path file = folder.resolve("one").resolve(name).normalize();
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    /** Returns the status, followed by the location or the body. */
    private String get(String target, String... headers) throws IOException {
        HttpResponse<String> response = rig.get(target, headers);
        return response.statusCode()
                + " "
                + response.headers().firstValue("Location").orElse(response.body().strip());
    }

    private String header(String name, String target, String... headers) throws IOException {
        return String.join(", ", rig.get(target, headers).headers().allValues(name));
    }

    private void expire() {
        rig.pass(Duration.ofMillis(1001));
    }

    @Test
    void servesIndexPagesRedirectsAndTheErrorPage() throws IOException {
        write("post.html", "post");
        write("bare/a b+c.txt", "spaced");
        write("empty", "");
        assertThat(
                        List.of(
                                get("/"),
                                get("/docs/"),
                                get("/docs?a=b"),
                                get("/post"),
                                get("/bare/a%20b+c.txt"),
                                get("/empty")))
                .containsExactly(
                        "200 home", "200 docs", "301 /docs/?a=b", "200 post", "200 spaced", "200 ");
        for (String target :
                List.of("/none", "/bare", "/bare/", "/a.css/", "/a.css/b", "/" + "x".repeat(300))) {
            assertThat(get(target)).as(target).isEqualTo("404 sorry");
        }
        assertThat(rig.send("PUT", "/a.css", "defaced").statusCode()).isEqualTo(405);
        assertThat(rig.send("OPTIONS", "/a.css", "").statusCode()).isEqualTo(204);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /tags/vue.js      | tag  | Sec-Fetch-Dest | document      | script
                    /tags/vue.js      | tag  | Accept         | text/html,*/* | */*
                    /files/report.pdf | home | Sec-Fetch-Dest | iframe        | empty
                    /theme.css        | home | Accept         | text/html     | text/css,*/*;q=0.1
                    /users/jane.doe   | home | Sec-Fetch-Dest | document      | style
                    /users/jane.doe   | home | Accept         | text/html,*/* | image/webp,*/*
                    /users/           | home | Sec-Fetch-Dest | document      | image
                    """)
    void onlyANavigationGetsAPageInPlaceOfAFile(
            String path, String page, String header, String ofNavigation, String ofFile)
            throws Exception {
        write("tags/vue.js.html", "tag");
        rig.edge().activate(site(APPLICATION));
        assertThat(get(path + "?file-first", header, ofFile)).isEqualTo("404 Not found.");
        for (String target : List.of(path, path + "?file-first")) {
            for (int round = 0; round < 2; round++) {
                assertThat(get(target, header, ofNavigation)).isEqualTo("200 " + page);
                assertThat(header("Cache-Status", target, header, ofNavigation)).contains("hit");
                String tag = header("ETag", target, header, ofNavigation);
                assertThat(get(target, header, ofFile, "If-None-Match", tag))
                        .isEqualTo("404 Not found.");
                assertThat(header("Vary", target, header, ofNavigation)).contains(header);
                assertThat(header("Vary", target, header, ofFile)).contains(header);
                expire();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"document, script", "script, document"})
    void aNavigationAndAScriptDoNotShareAFetch(String first, String second) throws Exception {
        rig.edge().activate(site(APPLICATION));
        rig.holdWorkers("edge-files");
        var destinations = List.of(first, second, first, second);
        var calls =
                destinations.stream()
                        .map(each -> rig.begin("GET", "/app.js", "", "Sec-Fetch-Dest", each))
                        .toList();
        rig.settle();
        rig.releaseWorkers();
        for (int i = 0; i < calls.size(); i++) {
            assertThat(calls.get(i).get().statusCode())
                    .isEqualTo(destinations.get(i).equals("document") ? 200 : 404);
        }
    }

    @Test
    void allClientsShareAFileOrAPageWhoseExtensionFits() throws IOException {
        write("post.html", "post");
        for (String target : List.of("/post", "/a.css")) {
            get(target, "Accept", "text/html,image/avif", "Sec-Fetch-Dest", "document");
            assertThat(header("Cache-Status", target, "Accept", "*/*")).contains("hit");
        }
    }

    @Test
    void aFileThatAppearsReplacesThePageForNavigations() throws Exception {
        rig.edge().activate(site(APPLICATION));
        assertThat(get("/new.txt", NAVIGATION)).isEqualTo("200 home");
        write("new.txt", "new");
        expire();
        assertThat(get("/new.txt", NAVIGATION)).isEqualTo("200 new");
        assertThat(get("/new.txt")).isEqualTo("200 new");
        assertThat(header("Cache-Status", "/new.txt", NAVIGATION)).contains("hit");
    }

    @Test
    void aRestrictionOnPagesCoversNavigationsButNotFiles() throws Exception {
        write("vue.js.html", "secret");
        String restricted = "origin: ./current, routes: [{ path: '/*.html', allow: 10.0.0.1 }]";
        rig.edge().activate(site(restricted));
        assertThat(get("/vue.js", NAVIGATION)).startsWith("403");
        assertThat(get("/a.css")).isEqualTo("200 first");

        rig.edge().activate(site(restricted + ", request-headers: { Accept: text/html }"));
        assertThat(get("/vue.js")).startsWith("403");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a.php",
                "a.PHP",
                "a.phtml",
                "a.php5",
                "a.phps",
                "a.pht",
                "a.phar",
                "a.php.bak",
                "a.php~",
                "a.php_old",
                "a.phpbak",
                "a.php.txt",
                "a.php.gz",
                "a.php.br",
                "docs/index.php",
                "_redirects",
                "_headers",
                "_headers.gz"
            })
    void filesForOtherServersCountAsMissing(String name) throws IOException {
        Files.createSymbolicLink(folder.resolve("one/link.txt"), write(name, "secret"));
        String escaped = name.replace(".", "%2e").replace("h", "%68");
        for (String target : List.of(name, escaped, name + "?a.html", name + "/", "link.txt")) {
            assertThat(get("/" + target)).as(target).isEqualTo("404 sorry");
            assertThat(get("/" + target, NAVIGATION)).as(target).isEqualTo("404 sorry");
        }
    }

    @Test
    void aScriptWithAnUnknownExtensionCountsAsMissing() throws IOException {
        write("wp-config.bak", "<?php secret");
        assertThat(get("/wp-config.bak", "Range", "bytes=6-")).isEqualTo("404 sorry");
        assertThat(get("/wp-config.bak")).isEqualTo("404 sorry");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<?php a", "\uFEFF<?php a", "\n<? a", "#!/usr/bin/env php\n<?php a"})
    void aScriptIsRecognizedByItsStart(String text) throws IOException {
        for (String name : List.of("wp-config.txt", "db.inc", "artisan")) {
            write(name, text);
            assertThat(get("/" + name)).as(name).isEqualTo("404 sorry");
        }
        write("feed", "<?xml version='1.0'?>");
        assertThat(get("/feed")).startsWith("200");
    }

    @Test
    void filesThatOnlyMentionPhpAreServed() throws IOException {
        for (String name :
                List.of("intro.php.html", "mode.php.js", "old.php/index.html", "a.pharmacy.css")) {
            write(name, "<?php example");
            assertThat(get("/" + name)).as(name).isEqualTo("200 <?php example");
        }
        write("intro.php", "secret");
        assertThat(get("/intro.php")).isEqualTo("200 <?php example");
    }

    @Test
    void doubledSlashesAreRedirectedWithinTheSite() throws IOException {
        assertThat(get("//docs//?a=//")).isEqualTo("301 /docs/?a=//");
        assertThat(get("//\\example.com")).startsWith("40");
    }

    @Test
    void aFileThatIsTooLargeToCacheIsStillCompressed() throws IOException {
        write("large.js", ";".repeat(LARGE_BYTES));
        var headers = rig.get("/large.js", "Accept-Encoding", "gzip").headers();
        assertThat(headers.allValues("Content-Encoding")).containsExactly("gzip");
        String tag = headers.firstValue("ETag").orElseThrow();
        assertThat(
                        rig.get("/large.js", "Accept-Encoding", "gzip", "If-None-Match", tag)
                                .statusCode())
                .isEqualTo(304);
    }

    @Test
    void filesHaveTypesValidatorsRangesAndCompression() throws IOException {
        assertThat(get("/a.css", "Range", "bytes=1-2")).isEqualTo("206 ir");
        assertThat(header("Content-Type", "/a.css")).isEqualTo("text/css; charset=utf-8");
        assertThat(header("Cache-Control", "/a.css")).isEqualTo("no-cache");
        assertThat(header("Surrogate-Control", "/a.css")).isEmpty();
        String tag = header("ETag", "/a.css");
        expire();
        assertThat(get("/a.css", "If-None-Match", tag)).isEqualTo("304 ");
        write("long.js", "code();".repeat(1000));
        assertThat(header("Content-Encoding", "/long.js", "Accept-Encoding", "gzip"))
                .isEqualTo("gzip");
        expire();
        assertThat(header("Content-Encoding", "/long.js", "Accept-Encoding", "gzip"))
                .isEqualTo("gzip");
    }

    @ParameterizedTest
    @CsvSource({"long.html, false", "long.js, true"})
    void onlyStaticFilesAreCompressedAgain(String name, boolean shrinks) throws IOException {
        write(name, IntStream.range(0, 3000).map(i -> i * i).boxed().toList().toString());
        rig.get("/" + name);
        String quick = header("Content-Length", "/" + name, "Accept-Encoding", "br");
        String later = header("Content-Length", "/" + name, "Accept-Encoding", "br");
        assertThat(Integer.parseInt(later) < Integer.parseInt(quick)).isEqualTo(shrinks);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "preset: wordpress",
                "preset: nextjs",
                "preset: generic",
                "sharing: guest-pages",
                "ttl: 1h, error-ttl: 1h, stale-while-revalidate: 1h",
                "min-ttl: 1h, key-cookies: sessionid"
            })
    void changesAppearWhateverTheSiteSets(String settings) throws Exception {
        rig.edge().activate(site(BESIDE_APPLICATION + ", " + settings));
        assertThat(
                        List.of(
                                get("/static/a.css"),
                                get("/static/new"),
                                get("/static/docs"),
                                get("/static/")))
                .containsExactly("200 first", "404 sorry", "301 /static/docs/", "200 home");
        assertThat(
                        header(
                                "Cache-Status",
                                "/static/",
                                "Cookie",
                                "sessionid=1; wordpress_logged_in_1=a"))
                .contains("hit");

        write("a.css", "second");
        write("new", "new");
        Files.delete(folder.resolve("one/docs/index.html"));
        Files.delete(folder.resolve("one/index.html"));
        expire();
        assertThat(
                        List.of(
                                get("/static/a.css"),
                                get("/static/new"),
                                get("/static/docs"),
                                get("/static/")))
                .containsExactly("200 second", "200 new", "404 sorry", "404 sorry");
    }

    @Test
    void followsALinkToAReleaseWithTheSameSizesAndTimes() throws IOException {
        get("/a.css");
        Path next = write("../two/a.css", "later");
        Files.setLastModifiedTime(next, Files.getLastModifiedTime(folder.resolve("one/a.css")));
        Files.delete(folder.resolve("current"));
        Files.createSymbolicLink(folder.resolve("current"), next.getParent());
        expire();
        assertThat(get("/a.css")).isEqualTo("200 later");

        Files.delete(folder.resolve("current"));
        expire();
        assertThat(get("/a.css")).isEqualTo("404 Not found.");
    }

    @Test
    void explanationsGiveNoAdviceAboutLifetimes() throws IOException {
        var question = new RequestHead("GET", "http", "", "/", Fields.EMPTY);
        for (var expected : Map.of("/a.css", "directory", "/none", "no-file").entrySet()) {
            get(expected.getKey());
            var report = rig.edge().explain("http://127.0.0.1:8080" + expected.getKey(), question);
            assertThat(Diagnosis.of(report, List.of(), rig.now().toEpochMilli()).code())
                    .isEqualTo(expected.getValue());
        }
    }

    @Test
    void aLargeFileIsNotStored() throws IOException {
        write("big.zip", "x".repeat(LARGE_BYTES - 3) + "end");
        assertThat(get("/big.zip", "Range", "bytes=-3")).isEqualTo("206 end");
        assertThat(rig.get("/big.zip").body().length()).isEqualTo(LARGE_BYTES);
        assertThat(get("/big.zip", "Range", "bytes=99999999-")).startsWith("416");
        assertThat(get("/big.zip", "If-Match", "\"other\"")).startsWith("412");
        assertThat(rig.send("HEAD", "/big.zip", "").headers().firstValueAsLong("Content-Length"))
                .hasValue(LARGE_BYTES);
        assertThat(rig.edge().objectCount()).isZero();
    }

    @Test
    void documentsBesideAnApplicationRunNoScripts() throws Exception {
        write("a.SVG", "<svg/>");
        write("a.unknown", "<script>");
        assertThat(header(POLICY, "/")).isEmpty();

        rig.edge()
                .activate(site(BESIDE_APPLICATION + ", headers: { " + POLICY + ": 'img-src *' }"));
        for (String name : List.of("", "index", "index.htm%6c", "a.SVG", "missing")) {
            assertThat(header(POLICY, "/static/" + name)).as(name).contains("sandbox", "img-src");
        }
        assertThat(header("Content-Type", "/static/a.unknown"))
                .isEqualTo("application/octet-stream");
        assertThat(header("X-Content-Type-Options", "/static/a.unknown")).isEqualTo("nosniff");

        rig.edge()
                .activate(
                        site(
                                BESIDE_APPLICATION.replace(
                                        "rewrite", "not-found: /404.html, rewrite")));
        assertThat(header(POLICY, "/static/")).isEmpty();
    }

    @Test
    void aRestrictionCoversEverySpellingOfAFile() throws Exception {
        rig.edge()
                .activate(
                        site(
                                "origin: ./current, routes: [{ path: /docs/index.html, allow:"
                                        + " 10.0.0.1 }]"));
        for (String target :
                List.of(
                        "/docs/",
                        "/docs/index",
                        "/docs%2findex",
                        "/docs%2f",
                        "/%64ocs/",
                        "/docs//index.html")) {
            assertThat(get(target)).as(target).startsWith("40");
        }
    }

    @Test
    void aHangingDiskTimesOutAndThenFailsFast() throws IOException {
        get("/a.css");
        rig.holdWorkers("edge-files");
        var waiting = IntStream.range(0, 8).mapToObj(i -> rig.begin("/" + i)).toList();
        assertThat(get("/a.css")).isEqualTo("200 first");
        rig.pass(Duration.ofSeconds(31));
        for (var call : waiting) {
            assertThat(call.get().statusCode()).isIn(503, 504);
        }
        Instant before = rig.now();
        assertThat(get("/")).startsWith("503");
        assertThat(get("/a.css")).isEqualTo("200 first");
        assertThat(rig.now()).isBefore(before.plusSeconds(1));

        rig.releaseWorkers();
        rig.settle();
        assertThat(get("/")).isEqualTo("200 home");
    }
}
