package io.neurocache.neurod.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.config.TestOrigins;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what visitors get from a static site in a bucket, and what the bucket receives. */
class BucketSiteTest {
    private static final String FOLDER = "/bucket/site";
    private static final String APPLICATION = "not-found: /index.html 200";
    private static final String SCRIPT = "<?php $password = 'example';";
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d+)-(\\d+)");

    @TempDir Path folder;

    private final Map<String, String> files =
            new ConcurrentHashMap<>(
                    Map.of(
                            "/index.html",
                            "home",
                            "/docs/index.html",
                            "docs",
                            "/404.html",
                            "sorry"));
    private final Map<String, String> types = new ConcurrentHashMap<>();
    private final Queue<String> nextResponses = new ConcurrentLinkedQueue<>();
    private volatile boolean hasRanges = true;
    private volatile String missing = error(403, "AccessDenied");
    private final FakeOrigin bucket =
            FakeOrigin.inMemory(
                    FakeOrigin.each((request, with) -> {
                        String response = respond(request);
                        with.send(
                                request.method().equals("HEAD")
                                        ? response.substring(0, response.indexOf("\r\n\r\n") + 4)
                                        : response);
                    }));
    private VirtualEdge rig;

    @BeforeEach
    void start() throws Exception {
        Files.writeString(folder.resolve("keys"), "aws_access_key_id=a\naws_secret_access_key=b");
        rig = VirtualEdge.start(folder, site(""));
    }

    @AfterEach
    void stop() throws IOException {
        try (bucket) {
            rig.close();
        }
    }

    private Routes site(String keys) throws Exception {
        return routes("s3-region: r, s3-credentials: keys, " + keys);
    }

    private Routes routes(String keys) throws Exception {
        String text =
                "sites: [{ hosts: '*', origin: '%s', check-hits: off, %s }]"
                        .formatted(bucket.address() + FOLDER, keys);
        return TestOrigins.read(Files.writeString(folder.resolve("origins.yaml"), text)).routes();
    }

    private String respond(Conversation.Request request) {
        if (!nextResponses.isEmpty()) {
            return nextResponses.remove();
        }
        String key = request.target().replace(FOLDER, "");
        String body = files.get(key);
        if (body == null) {
            return missing;
        }
        String tag = "\"" + body.hashCode() + "\"";
        String headers =
                FakeOrigin.lines(
                        "ETag: " + tag,
                        "Last-Modified: Mon, 01 Jan 2001 00:00:00 GMT",
                        "x-amz-meta-owner: alice",
                        "Content-Type: " + types.getOrDefault(key, "binary/octet-stream"));
        String known = request.field("If-None-Match");
        boolean isUnchanged =
                known == null ? request.field("If-Modified-Since") != null : known.equals(tag);
        if (isUnchanged) {
            return response(304, headers, "");
        }
        Matcher range = RANGE.matcher(String.valueOf(request.field("Range")));
        return hasRanges && range.matches()
                ? part(range, headers, body)
                : response(200, headers, body);
    }

    private static String part(Matcher range, String headers, String body) {
        int first = Integer.parseInt(range.group(1));
        int end = Math.min(Integer.parseInt(range.group(2)) + 1, body.length());
        if (first >= end) {
            return error(416, "InvalidRange");
        }
        String position = "Content-Range: bytes %d-%d/%d".formatted(first, end - 1, body.length());
        return response(206, FakeOrigin.lines(headers, position), body.substring(first, end));
    }

    private static String error(int status, String code) {
        return response(status, "Content-Type: application/xml", "<Code>" + code + "</Code>");
    }

    private static String response(int status, String headers, String body) {
        return FakeOrigin.lines(
                "HTTP/1.1 " + status + " X", headers, "Content-Length: " + body.length(), "", body);
    }

    /** Returns the status, followed by the location or the body. */
    private String get(String target, String... headers) throws IOException {
        HttpResponse<String> response = rig.get(target, headers);
        return response.statusCode()
                + " "
                + response.headers().firstValue("Location").orElse(response.body().strip());
    }

    private void purge(String path) throws IOException {
        String body = "{\"keys\":[\"http://127.0.0.1:" + rig.port() + path + "\"]}";
        assertThat(
                        rig.send("POST", "/purge", body, "Authorization", "Bearer " + EdgeRig.TOKEN)
                                .statusCode())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "/, 200 home, 1",
        "/docs/?a, 200 docs, 1",
        "/docs?a=b, 301 /docs/?a=b, 3",
        "/nothing, 404 sorry, 4",
        "/nothing.js, 404 sorry, 3",
        "/nothing/, 404 sorry, 2"
    })
    void pagesRedirectsAndErrorsAreCached(String target, String expected, int requests)
            throws IOException {
        assertThat(get(target)).isEqualTo(expected);
        assertThat(get(target, "Cookie", "session=1")).isEqualTo(expected);
        assertThat(bucket.requests()).hasSize(requests);
        assertThat(bucket.connections()).isEqualTo(1);
    }

    @Test
    void errorsLastTenSecondsAndFilesTenMinutes() throws IOException {
        get("/");
        get("/new");
        files.putAll(Map.of("/index.html", "changed", "/new", "new"));
        rig.pass(Duration.ofSeconds(11));
        assertThat(List.of(get("/"), get("/new"))).containsExactly("200 home", "200 new");
        files.remove("/new");
        rig.pass(Duration.ofMinutes(11));
        assertThat(List.of(get("/"), get("/new"))).containsExactly("200 changed", "404 sorry");
    }

    @Test
    void aFolderMarkerIsNotAFile() throws IOException {
        files.putAll(Map.of("/docs", "", "/docs/index.html", "long".repeat(50_000)));
        types.put("/docs", "application/x-directory");
        assertThat(get("/docs")).isEqualTo("301 /docs/");
    }

    @Test
    void aDirectoryInSeaweedFsIsToldFromAnEmptyFile() throws IOException {
        missing = response(200, "ETag: \"\"", "");
        files.put("/empty", "");
        assertThat(List.of(get("/docs"), get("/empty"))).containsExactly("301 /docs/", "200 ");
    }

    @Test
    void aFolderDoesNotHideThePageWithTheSameName() throws IOException {
        files.put("/docs.html", "page");
        assertThat(get("/docs")).isEqualTo("200 page");
        assertThat(bucket.requests()).hasSize(2);
        assertThat(get("/docs/")).isEqualTo("200 docs");
    }

    @Test
    void aPageIsServedAndPurgedWithoutItsExtension() throws IOException {
        for (String version : List.of("first", "second")) {
            files.put("/v1.2.html", version);
            purge("/v1.2.html");
            assertThat(get("/v1.2?a")).isEqualTo("200 " + version);
        }
        assertThat(rig.get("/v1.2").headers().firstValue("Content-Type")).hasValue("text/html");
    }

    @Test
    void omittingTheExtensionNeitherLiftsARestrictionNorRunsAnUpload() throws Exception {
        rig.edge().activate(site("routes: [{ path: /secret.html, allow: 10.0.0.0/8 }]"));
        files.putAll(Map.of("/secret.html", "secret", "/upload.html", "script"));
        types.put("/upload.html", "application/octet-stream");
        assertThat(List.of(get("/secret"), get("/secre%74?a.js")))
                .allMatch(response -> response.startsWith("403"));
        assertThat(rig.get("/upload").headers().firstValue("Content-Type"))
                .hasValue("application/octet-stream");
    }

    @ParameterizedTest
    @CsvSource({
        "/404.html, /new/, 301 /new/",
        "/404.html, https://b.example/, 301 https://b.example/",
        "/404.html, '', 200 placeholder",
        "off, /new/, 200 placeholder"
    })
    void anObjectOfASiteCanRedirect(String page, String location, String expected)
            throws Exception {
        rig.edge().activate(site("not-found: " + page));
        missing = response(200, "x-amz-website-redirect-location: " + location, "placeholder");
        assertThat(List.of(get("/old"), get("/old"))).containsOnly(expected);
        assertThat(bucket.requests()).hasSize(1);
    }

    @Test
    void aRedirectLeadsToThePublicPath() throws Exception {
        rig.edge().activate(site("routes: [{ path: '/v1/**', rewrite: '/**' }]"));
        assertThat(get("/v1/docs")).isEqualTo("301 /v1/docs/");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNavigationsPageIsCachedApartFromAMissingScript(boolean isBucket) throws Exception {
        rig.edge()
                .activate(
                        isBucket ? site(APPLICATION) : routes(APPLICATION + ", default-ttl: 10m"));
        files.put("/vue.js.html", "tag");
        for (int round = 0; round < 3; round++) {
            assertThat(get("/vue.js", "Sec-Fetch-Dest", "document")).isEqualTo("200 tag");
            assertThat(get("/vue.js", "Sec-Fetch-Dest", "script")).startsWith("404");
            assertThat(get("/a.png", "Accept", "image/*")).startsWith("404");
            assertThat(get("/a.png", "Accept", "text/html")).isEqualTo("200 home");
        }
        int requests = bucket.requests().size();
        get("/vue.js", "Sec-Fetch-Dest", "document");
        assertThat(bucket.requests()).hasSize(requests);
    }

    @Test
    void anyOriginCanBeAStaticSite() throws Exception {
        rig.edge().activate(routes("not-found: /404.html"));
        assertThat(List.of(get("/"), get("/docs"), get("/a")))
                .containsExactly("200 home", "301 /docs/", "404 sorry");
    }

    @Test
    void anApplicationsPageReplacesNeitherFilesNorTheErrorsOfAnotherOrigin() throws Exception {
        rig.edge()
                .activate(
                        site(
                                APPLICATION
                                        + ", routes: [{ path: '/api/**', origin: '"
                                        + bucket.address()
                                        + "' }]"));
        assertThat(get("/users/j.doe")).isEqualTo("200 home");
        assertThat(get("/old.js")).startsWith("404");
        assertThat(get("/api/users")).startsWith("403");
    }

    @ParameterizedTest
    @CsvSource({"/404.html, 404 sorry", "/index.html 200, 200 home"})
    void theDateOfADeletedFileDoesNotValidateItsSubstitute(String page, String expected)
            throws Exception {
        rig.edge().activate(site("cache: off, not-found: " + page));
        assertThat(get("/gone", "If-Modified-Since", "Mon, 01 Jan 2024 00:00:00 GMT"))
                .isEqualTo(expected);
        assertThat(rig.send("HEAD", "/docs", "").statusCode()).isEqualTo(301);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/index.html", "/"})
    void aPurgeCoversEveryUrlOfAPage(String purged) throws Exception {
        rig.edge().activate(site(APPLICATION));
        for (String version : List.of("first", "second")) {
            files.put("/index.html", version);
            purge(purged);
            assertThat(List.of(get("/"), get("/index.html"), get("/users/1")))
                    .containsOnly("200 " + version);
        }
    }

    @Test
    void purgingANewIndexPageRemovesTheErrorsForItsFolder() throws IOException {
        assertThat(List.of(get("/new"), get("/new/"))).containsOnly("404 sorry");
        files.put("/new/index.html", "new");
        purge("/new/index.html");
        assertThat(List.of(get("/new"), get("/new/"))).containsExactly("301 /new/", "200 new");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "path: /staff, allow: 10.0.0.0/8",
                "path: '/staff/**', allow: 10.0.0.0/8",
                "path: /staff, respond: 403"
            })
    void addingTheExtensionDoesNotLiftARestriction(String rule) throws Exception {
        rig.edge().activate(site("routes: [{ " + rule + " }]"));
        files.putAll(Map.of("/staff.html", "secret", "/staffing.html", "public"));
        assertThat(List.of(get("/staff"), get("/staff.html"), get("/staff%2ehtm%6c?a")))
                .allMatch(response -> response.startsWith("403"));
        assertThat(get("/staffing.html")).isEqualTo("200 public");
    }

    @Test
    void trackingParametersShareOneCopyButVersionsDoNot() throws IOException {
        get("/");
        files.put("/index.html", "new");
        assertThat(List.of(get("/?utm_source=a&fbclid=b"), get("/?CMCD=c")))
                .containsOnly("200 home");
        assertThat(get("/?v=2")).isEqualTo("200 new");
        purge("/?fbclid=d");
        assertThat(get("/")).isEqualTo("200 new");
        for (String query : List.of("?utm_source=a", "?utm_source=b", "")) {
            assertThat(get("/docs" + query)).isEqualTo("301 /docs/" + query);
        }
    }

    @Test
    void aPageThatIsNamedLikeARestrictedFolderCanBeOpened() throws Exception {
        rig.edge()
                .activate(
                        site(
                                "routes: [{ path: /docs.html, lift: allow }, { path: '/docs/**',"
                                        + " allow: 10.0.0.0/8 }]"));
        files.put("/docs.html", "public");
        assertThat(get("/docs.html")).isEqualTo("200 public");
        assertThat(get("/docs/")).startsWith("403");
    }

    @Test
    void aRestrictionOnAnIndexPageCoversItsFolder() throws Exception {
        rig.edge().activate(site("routes: [{ path: '/docs/*.html', allow: 10.0.0.0/8 }]"));
        assertThat(get("/docs/")).startsWith("403");
        assertThat(get("/")).isEqualTo("200 home");
    }

    @Test
    void noRequestListsTheBucketLeavesTheFolderOrWrites() throws Exception {
        rig.edge().activate(site("not-found: off"));
        for (String target :
                List.of(
                        "/",
                        "/?list-type=2",
                        "/docs/",
                        "/docs%2f",
                        "//docs",
                        "/..%2fa",
                        "/%252e%252e/a",
                        "/%5ca",
                        "/..;/a",
                        "/a%00")) {
            assertThat(rig.ask("GET", "a.example", target)).as(target).startsWith("HTTP/1.1 40");
        }
        for (String method : List.of("PUT", "POST", "DELETE")) {
            assertThat(rig.send(method, "/index.html", "x").statusCode()).isEqualTo(405);
        }
        assertThat(bucket.requests()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "HEAD", "OPTIONS"})
    void aForwardedRequestCarriesNothingOfTheVisitor(String method) throws Exception {
        rig.edge().activate(site("cache: off"));
        rig.ask(
                method,
                "mine.example",
                "/?versionId=mine",
                "Cookie: a=mine",
                "X-Other: mine",
                "User-Agent: mine",
                "Origin: https://b.example");
        Conversation.Request sent = bucket.requests().getFirst();
        assertThat(sent.target()).isEqualTo(FOLDER + "/index.html");
        assertThat(sent.fields()).noneMatch(line -> line.matches("(?i).*(mine|forwarded).*"));
        assertThat(sent.field("Origin")).isEqualTo("https://b.example");
    }

    @ParameterizedTest
    @CsvSource({
        "403, SignatureDoesNotMatch",
        "403, UserProjectAccountProblem",
        "403, UserSuspended",
        "403, Account.Overdue",
        "401, Unauthorized",
        "400, ExpiredToken",
        "404, NoSuchBucket",
        "301, PermanentRedirect",
        "503, SlowDown"
    })
    void anUnusableBucketIsAnOutage(int status, String code) throws IOException {
        get("/");
        files.clear();
        missing = error(status, code);
        rig.pass(Duration.ofMinutes(11));
        assertThat(get("/")).isEqualTo("200 home");
        assertThat(rig.send("HEAD", "/", "").statusCode()).isEqualTo(200);
        assertThat(get("/")).isEqualTo("200 home");
        assertThat(get("/docs/")).startsWith("50").doesNotContain(code);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<Code>AccessDenied</Code>",
                "<Code>NoSuchKey</Code>",
                "<Code>InvalidObjectState</Code>",
                "Forbidden"
            })
    void aDenialThatNamesNoOtherCauseRemovesAPage(String body) throws IOException {
        get("/");
        files.remove("/index.html");
        missing = response(403, "Content-Type: application/xml", body);
        rig.pass(Duration.ofMinutes(11));
        assertThat(get("/")).isEqualTo("404 sorry");
    }

    @Test
    void aDeniedPreflightIsNoOutage() throws IOException {
        missing = error(403, "AccessForbidden");
        assertThat(rig.send("OPTIONS", "/a.css", "").statusCode()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({
        "500, 1, 200 home, 2",
        "503, 1, 200 home, 2",
        "500, 5, 500 Status 500., 2",
        "503, 5, 503 Status 503., 2",
        "501, 1, 501 Status 501., 1"
    })
    void aPassingErrorIsRetriedOnce(int status, int times, String expected, int requests)
            throws IOException {
        nextResponses.addAll(Collections.nCopies(times, error(status, "InternalError")));
        assertThat(get("/")).isEqualTo(expected);
        assertThat(bucket.requests()).hasSize(requests);
    }

    @Test
    void anOverloadedBucketGetsFewRetries() throws IOException {
        missing = error(503, "SlowDown");
        for (int i = 0; i < 100; i++) {
            assertThat(get("/" + i + ".css")).startsWith("503");
        }
        assertThat(bucket.requests()).hasSizeBetween(110, 140);
    }

    @Test
    void anOriginThatIsNoBucketIsNotAskedAgain() throws Exception {
        rig.edge().activate(routes("not-found: /404.html"));
        nextResponses.add(error(500, "InternalError"));
        assertThat(get("/")).startsWith("500");
    }

    @ParameterizedTest
    @CsvSource({"aws-chunked,", "'AWS-Chunked,br', br", "'br, aws-chunked', br", "br, br"})
    void theCodingOfAnUploadIsNotPassedOn(String stored, @Nullable String served)
            throws IOException {
        missing = response(200, "Content-Encoding: " + stored, "a");
        assertThat(
                        rig.get("/a.png", "Accept-Encoding", "br")
                                .headers()
                                .allValues("Content-Encoding"))
                .isEqualTo(served == null ? List.of() : List.of(served));
    }

    @ParameterizedTest
    @CsvSource({
        "/a.css, application/octet-stream, text/css",
        "/a.html, binary/octet-stream, text/html",
        "/a.html, application/octet-stream, application/octet-stream",
        "/a.js, text/plain, text/plain"
    })
    void aGenericTypeIsReplacedEvenAfterRevalidation(String path, String stored, String served)
            throws IOException {
        files.put(path, "a");
        types.put(path, stored);
        get(path);
        rig.pass(Duration.ofMinutes(11));
        assertThat(rig.get(path).headers().firstValue("Content-Type")).hasValue(served);
    }

    @ParameterizedTest
    @CsvSource({
        "/wp-config.php, /wp-config.php",
        "/wp-config.php, /wp-config.php?a.css",
        "/wp-config.php, /wp-config%2Ep%68p",
        "/wp-config.php, /wp-config.php%3F.css",
        "/a/B.PHP, /a%2FB.PHP",
        "/a.phtml, /a.phtml",
        "/a.php.bak, /a.php.bak",
        "/a.php~, /a.php~"
    })
    void aScriptIsNotRequestedHoweverItsNameIsWritten(String key, String target) throws Exception {
        files.put(key, "no tag");
        assertThat(get(target)).isEqualTo("404 sorry");
        rig.edge().activate(site("not-found: off, cache: off"));
        assertThat(get(target)).isEqualTo("404 Not found.");
        assertThat(bucket.requests()).noneMatch(request -> request.target().equals(FOLDER + key));
    }

    @Test
    void aPageOrFolderThatIsNamedAfterAScriptIsServed() throws IOException {
        files.putAll(Map.of("/intro.php.html", "intro", "/index.php/a/index.html", "a"));
        assertThat(List.of(get("/intro.php.html"), get("/index.php/a/")))
                .containsExactly("200 intro", "200 a");
    }

    @ParameterizedTest
    @CsvSource({"on, 0, true", "on, 9000, true", "off, 9000, true", "off, 9000, false"})
    void aScriptUnderAnotherNameIsRecognizedByItsStart(String cache, int padding, boolean ranges)
            throws Exception {
        rig.edge().activate(site("cache: " + cache));
        hasRanges = ranges;
        files.put("/wp-config.bak", SCRIPT + " ".repeat(padding));
        for (String range : List.of("bytes=5-30", "bytes=0-1", "bytes=0-500")) {
            assertThat(get("/wp-config.bak", "Range", range)).isEqualTo("404 sorry");
            purge("/wp-config.bak");
        }
        assertThat(rig.send("HEAD", "/wp-config.bak", "").statusCode()).isEqualTo(404);
        assertThat(get("/wp-config.bak", "Accept-Encoding", "gzip")).isEqualTo("404 sorry");
        assertThat(bucket.requests())
                .filteredOn(request -> request.target().endsWith(".bak"))
                .allMatch(request -> request.field("Accept-Encoding") == null);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 128, 129, 100_000})
    void aFileOfUnknownTypeArrivesWholeAndCostsOneRequest(int length) throws Exception {
        String content = "0123456789".repeat(10_000).substring(0, length);
        files.put("/data", content);
        assertThat(get("/data")).isEqualTo("200 " + content);
        assertThat(bucket.requests()).hasSize(1);

        rig.edge().activate(site("cache: off"));
        assertThat(get("/data", "Range", "bytes=2-4")).startsWith(length == 0 ? "416" : "206 234");
        assertThat(bucket.connections()).isEqualTo(1);
        assertThat(rig.send("HEAD", "/data", "").statusCode()).isEqualTo(200);
    }

    @Test
    void aPageHasNeitherStorageHeadersNorADateToEstimateFrom() throws IOException {
        assertThat(rig.ask("GET", "a.example", "/"))
                .containsIgnoringCase("ETag")
                .doesNotContainIgnoringCase("x-amz", "Last-Modified");
    }
}
