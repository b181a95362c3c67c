package io.neurocache.neurod.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.base.Sha256;
import io.neurocache.testing.TestTimeouts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Set;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
final class DemoOriginIT {
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final DemoOrigin origin = start();

    @AfterAll
    void stop() {
        origin.close();
        client.close();
    }

    @ParameterizedTest
    @CsvSource({
        "/,text/html; charset=utf-8",
        "/about.html,text/html; charset=utf-8",
        "/style.css,text/css",
        "/app.js,text/javascript",
        "/transport.html,text/html; charset=utf-8",
        "/transport.js,text/javascript",
        "/logo.svg,image/svg+xml",
        "/picture.png,image/png"
    })
    void pagesCanBeCachedAndValidated(String path, String type) throws Exception {
        HttpResponse<byte[]> page = get(path);
        assertEquals(200, page.statusCode());
        assertEquals(type, header(page, "Content-Type"));
        assertThat(header(page, "Cache-Control")).as(path).contains("max-age=");
        assertEquals(Page.LAST_MODIFIED_TEXT, header(page, "Last-Modified"));

        HttpResponse<byte[]> same = get(path, "If-None-Match", header(page, "ETag"));
        assertEquals(304, same.statusCode());
        assertEquals(0, same.body().length);
        assertEquals(304, get(path, "If-Modified-Since", Page.LAST_MODIFIED_TEXT).statusCode());
        assertEquals(200, get(path, "If-None-Match", "\"another\"").statusCode());
        assertEquals(200, get(path, "If-Modified-Since", "yesterday").statusCode());
    }

    @Test
    void aDeploymentRenamesTheScriptAndChangesOneOfItsLines() throws Exception {
        HttpResponse<byte[]> before = scriptOfTheApplication();

        get(Application.DEPLOY);

        HttpResponse<byte[]> after = scriptOfTheApplication();
        assertThat(after.uri()).isNotEqualTo(before.uri());
        Set<String> oldLines = Set.copyOf(text(before).lines().toList());
        assertThat(text(after).lines().filter(line -> !oldLines.contains(line))).hasSize(1);
    }

    /** Fetches the script that the page names, and checks its hash as a browser would. */
    private HttpResponse<byte[]> scriptOfTheApplication() throws Exception {
        String page = text(get(Application.PAGE));
        HttpResponse<byte[]> script = get(page.split("\"", -1)[1]);
        assertThat(page)
                .contains("sha256-" + Base64.getEncoder().encodeToString(Sha256.of(script.body())));
        return script;
    }

    @Test
    void anEditChangesThePostsAndTheSitemapAndIsAnnounced() throws Exception {
        HttpResponse<byte[]> before = get("/warm/1/");
        assertEquals("public, max-age=0", header(before, "Cache-Control"));
        assertThat(text(before)).contains("<meta name=\"generator\" content=\"Ghost ");
        assertEquals(text(before), text(get("/cold/1/")));
        String version = header(get(Blog.SITEMAP), "ETag");

        HttpRequest post =
                request(Blog.ADMIN_API).POST(HttpRequest.BodyPublishers.noBody()).build();
        HttpResponse<byte[]> edit = client.send(post, BodyHandlers.ofByteArray());

        assertEquals(201, edit.statusCode());
        assertEquals("/*", header(edit, "X-Cache-Invalidate"));
        assertThat(text(get("/warm/1/"))).contains("revision 2").isNotEqualTo(text(before));
        assertThat(header(get(Blog.SITEMAP), "ETag")).isNotEqualTo(version);
    }

    @Test
    void aProductPageIsShortLivedAndKeepsChanging() throws Exception {
        HttpResponse<byte[]> first = get("/shop/1");
        assertEquals("public, max-age=10", header(first, "Cache-Control"));
        assertThat(text(get("/shop/1"))).isNotEqualTo(text(first));
    }

    @Test
    void thePictureIsAPng() throws Exception {
        var image = ImageIO.read(new ByteArrayInputStream(get("/picture.png").body()));
        assertEquals(480, image.getWidth());
        assertEquals(240, image.getHeight());
    }

    @Test
    void rangesOfTheVideoMatchTheWhole() throws Exception {
        HttpResponse<byte[]> whole = get("/video.bin");
        assertEquals(Site.VIDEO_BYTES, whole.body().length);

        HttpResponse<byte[]> part = get("/video.bin", "Range", "bytes=1000000-1999999");
        assertEquals(206, part.statusCode());
        assertEquals("bytes 1000000-1999999/" + Site.VIDEO_BYTES, header(part, "Content-Range"));
        assertArrayEquals(Arrays.copyOfRange(whole.body(), 1_000_000, 2_000_000), part.body());

        HttpResponse<byte[]> afterEnd = get("/video.bin", "Range", "bytes=99999999-");
        assertEquals(416, afterEnd.statusCode());
        assertEquals("bytes */" + Site.VIDEO_BYTES, header(afterEnd, "Content-Range"));
    }

    @Test
    void ifRangeWithAnotherVersionReturnsTheWhole() throws Exception {
        HttpRequest request =
                request("/style.css")
                        .header("Range", "bytes=0-9")
                        .header("If-Range", "\"another\"")
                        .build();
        assertEquals(200, client.send(request, BodyHandlers.ofByteArray()).statusCode());
    }

    @Test
    void headReturnsTheLengthWithoutABody() throws Exception {
        HttpRequest request = request("/video.bin").HEAD().build();
        HttpResponse<byte[]> head = client.send(request, BodyHandlers.ofByteArray());
        assertEquals(Long.toString(Site.VIDEO_BYTES), header(head, "Content-Length"));
        assertEquals(0, head.body().length);
    }

    @ParameterizedTest
    @CsvSource({
        "de-AT,de,Guten Morgen",
        "fr,fr,Bonjour",
        "ja,en,Good morning",
        "x,en,Good morning"
    })
    void theGreetingVariesWithTheLanguage(String wanted, String language, String text)
            throws Exception {
        HttpResponse<byte[]> greeting = get("/language", "Accept-Language", wanted);
        assertEquals(text + "\n", text(greeting));
        assertEquals(language, header(greeting, "Content-Language"));
        assertEquals("Accept-Language", header(greeting, "Vary"));
    }

    @Test
    void delaysASlowResponse() throws Exception {
        long begin = System.nanoTime();
        assertEquals(200, get("/slow?ms=150").statusCode());
        assertThat(System.nanoTime() - begin)
                .isGreaterThanOrEqualTo(Duration.ofMillis(150).toNanos());
    }

    @ParameterizedTest
    @CsvSource({"/fail,503", "/fail?status=404,404", "/fail?status=200,400", "/nowhere,404"})
    void failuresHaveTheRequestedStatus(String path, int status) throws Exception {
        assertEquals(status, get(path).statusCode());
    }

    @Test
    void statsCountAllOtherRequests() throws Exception {
        String target = "/slow?ms=0&for=statistics";
        HttpResponse<byte[]> first = get(target);
        get(target, "If-None-Match", header(first, "ETag"));
        String of = "/stats?of=/slow?ms=0%26for=statistics";
        assertEquals("{\"requests\":2,\"not_modified\":1}\n", text(get(of)));
        assertEquals("{\"requests\":2,\"not_modified\":1}\n", text(get(of)));
        assertThat(text(get("/stats"))).contains("\"" + target + "\":{\"requests\":2,");
    }

    @Test
    void numbersEveryResponse() throws Exception {
        long first = Long.parseLong(header(get("/short"), "Demo-Request"));
        long second = Long.parseLong(header(get("/short"), "Demo-Request"));
        assertThat(second).isGreaterThan(first);
    }

    @Test
    void rejectsOtherWrites() throws Exception {
        HttpRequest request =
                request("/").POST(HttpRequest.BodyPublishers.ofString("text")).build();
        HttpResponse<byte[]> response = client.send(request, BodyHandlers.ofByteArray());
        assertEquals(405, response.statusCode());
        assertEquals("GET, HEAD", header(response, "Allow"));
    }

    @Test
    void failsIfThePortIsInUse() {
        assertThrows(BindException.class, () -> DemoOrigin.start(origin.port()).close());
    }

    private HttpResponse<byte[]> get(String target, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = request(target);
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), BodyHandlers.ofByteArray());
    }

    private HttpRequest.Builder request(String target) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + origin.port() + target))
                .timeout(TestTimeouts.WAIT);
    }

    private static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), UTF_8);
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    private static DemoOrigin start() {
        try {
            return DemoOrigin.start(0);
        } catch (IOException e) {
            throw new AssertionError("the origin did not start", e);
        }
    }

    @Test
    void newsIsTaggedAndChangesWithEachEdition() throws Exception {
        HttpResponse<byte[]> before = get("/news");
        assertEquals("news", header(before, "Cache-Tag"));
        assertEquals("public, max-age=3600", header(before, "Cache-Control"));
        assertEquals("no-store", header(get("/publish"), "Cache-Control"));
        assertFalse(Arrays.equals(before.body(), get("/news").body()));
    }

    @Test
    void archivedFilesAreStableAndCountedTogether() throws Exception {
        assertThat(get("/archive.zip?id=1").body())
                .isEqualTo(get("/archive.zip?id=1").body())
                .isNotEqualTo(get("/archive.zip?id=2").body());
        assertThat(text(get("/stats?of=/archive.zip"))).contains("\"requests\":3");
    }
}
