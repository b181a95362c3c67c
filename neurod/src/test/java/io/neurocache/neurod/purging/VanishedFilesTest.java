package io.neurocache.neurod.purging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a cached page does not outlive its style sheets and scripts. */
@Tag("long")
@SuppressWarnings("NullAway.Init") // JUnit starts the site before each test.
class VanishedFilesTest {
    private static final String CSS = "Content-Type: text/css ++ Cache-Control: ";
    private static final String STORED = CSS + "max-age=1 ++ ETag: \"1\"";
    private static final String UNSTORED = CSS + "no-store";
    private static final String MISSING = "Cache-Control: no-store";

    @TempDir Path folder;

    private PurgedSite site;

    @BeforeEach
    void start() throws Exception {
        site = new PurgedSite(folder, "preset: wordpress");
        site.cacheAndChange("/page");
    }

    @AfterEach
    void stop() throws IOException {
        site.close();
    }

    private void see(String target, String headers) throws IOException {
        site.serve(target, 200, headers);
        assertThat(site.load(target)).isEqualTo(200);
    }

    private void lose(String target) throws IOException {
        site.serve(target, 404, MISSING);
        assertThat(site.load(target)).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource({
        "/a.css, text/css, max-age=1, 404, new",
        "/a.css?ver=3, text/css; charset=utf-8, max-age=1, 410, new",
        "/a.js, application/javascript, no-store, 404, new",
        "/a.mjs?v=1, application/octet-stream, max-age=1, 404, new",
        "/bundle?id=1, text/javascript, private, 404, new",
        "/wp-admin/uncached.css, text/css, max-age=1, 404, new",
        "/a.css, text/css, max-age=1, 403, old",
        "/a.css, text/css, max-age=1, 503, old",
        "/a.png, image/png, max-age=1, 404, old",
        "/a.txt?name=a.js, text/plain, max-age=1, 404, old",
        "/fallback.js, text/html, no-store, 404, old"
    })
    void onlyAStyleSheetOrScriptThatIsGoneExpiresThePages(
            String target, String type, String directive, int status, String expected)
            throws IOException {
        see(target, "Content-Type: " + type + " ++ Cache-Control: " + directive);

        site.serve(target, status, MISSING);
        site.load(target);

        assertThat(site.page("/page")).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/never.css", "/a.css?ver=2", "/a.css"})
    void aUrlThatHasNeverExistedExpiresNothing(String target) throws IOException {
        see("/a.css?ver=1", STORED);

        lose(target);
        lose(target);

        assertThat(site.page("/page")).isEqualTo("old");
    }

    @Test
    void aHeadRequestDoesNotShowThatAFileIsGone() throws IOException {
        see("/wp-admin/a.css", UNSTORED);
        site.serve("/wp-admin/a.css", 404, MISSING);

        site.rig().send("HEAD", "/wp-admin/a.css", "");
        site.rig().pass(Duration.ofSeconds(2));

        assertThat(site.page("/page")).isEqualTo("old");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 304})
    void aFileCountsOnceUntilItReturns(int status) throws IOException {
        see("/a.css", STORED);
        lose("/a.css");
        site.cacheAndChange("/page");

        lose("/a.css");
        site.restart();
        lose("/a.css");
        assertThat(site.page("/page")).isEqualTo("old");

        site.serve("/a.css", status, STORED);
        site.load("/a.css");
        lose("/a.css");
        assertThat(site.page("/page")).isEqualTo("new");
    }

    @Test
    void aFileWithoutACopyIsRememberedAcrossARestart() throws IOException {
        see("/a.css", UNSTORED);
        site.restart();
        assertThat(site.page("/page")).isEqualTo("old");

        lose("/a.css");

        assertThat(site.page("/page")).isEqualTo("new");
    }

    @Test
    void aStoredCopyCountsEvenIfTheListOfFilesIsDamaged() throws IOException {
        see("/a.css", STORED);
        site.rig().pass(Duration.ofSeconds(10));
        try (Stream<Path> files = Files.walk(folder)) {
            Path list =
                    files.filter(it -> it.toString().endsWith(".files")).findAny().orElseThrow();
            Files.writeString(list, "damaged");
        }
        site.restart();
        assertThat(site.page("/page")).isEqualTo("old");

        lose("/a.css");

        assertThat(site.page("/page")).isEqualTo("new");
    }

    @Test
    void theFilesOfOpenTabsStayAvailable() throws IOException {
        see("/old-build.js", "Content-Type: text/javascript ++ Cache-Control: max-age=3600");
        see("/a.css", STORED);
        site.serve("/old-build.js", 404, MISSING);

        lose("/a.css");

        assertThat(site.page("/page")).isEqualTo("new");
        assertThat(site.load("/old-build.js")).isEqualTo(200);
    }

    @Test
    void thePagesStillCoverAnOutage() throws IOException {
        site.cacheAndChange("/page-2");
        see("/a.css", STORED);

        lose("/a.css");

        assertThat(site.page("/page")).isEqualTo("new");
        site.isDown = true;
        assertThat(site.page("/page-2")).isEqualTo("old");
    }

    @Test
    void manyFilesOfOnePageDoNotUseUpTheBurst() throws IOException {
        for (int i = 0; i <= 20; i++) {
            see("/" + i + ".css", UNSTORED);
            site.serve("/" + i + ".css", 404, MISSING);
        }
        for (int i = 0; i < 20; i++) {
            site.rig().get("/" + i + ".css");
        }
        site.rig().pass(Duration.ofSeconds(2));
        site.cacheAndChange("/page");

        lose("/20.css");

        assertThat(site.page("/page")).isEqualTo("new");
    }

    @Test
    void aFileThatComesAndGoesExpiresThePagesTenTimesAndThenEveryFiveMinutes() throws IOException {
        for (int i = 1; i <= 15; i++) {
            site.content = "version " + i;
            see("/a.css", UNSTORED);
            lose("/a.css");
            site.page("/page");
            assertThat(site.page("/page")).isEqualTo("version " + Math.min(i, 10));
        }

        site.rig().pass(Duration.ofMinutes(4));
        assertThat(site.page("/page")).isEqualTo("version 10");
        site.rig().pass(Duration.ofMinutes(1));
        assertThat(site.page("/page")).isEqualTo("version 15");
    }
}
