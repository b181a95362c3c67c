package io.neurocache.neurod.purging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which changes keep an outage from bringing back a page. */
@Tag("long")
@SuppressWarnings("NullAway.Init") // Each test starts the site with its own settings.
class OutageAfterEditTest {
    private static final String EDITOR = "wordpress_logged_in_1=x; wp-settings-time-1=1";
    private static final String GUEST = "_ga=1";
    private static final String SAVED =
            "Expires: 1984 ++ Content-Type: application/json ++ X-Robots-Tag: noindex";
    private static final String POST = "/wp-json/wp/v2/posts/1";

    @TempDir Path folder;

    private PurgedSite site;

    @AfterEach
    void stop() throws IOException {
        site.close();
    }

    private void start(String settings, String pageHeaders) throws Exception {
        site = new PurgedSite(folder, settings);
        site.pageHeaders = pageHeaders;
        site.cacheAndChange("/page");
    }

    private void write(String target, String cookie, String responseHeaders) throws IOException {
        site.serve(target, 200, responseHeaders);
        assertThat(site.rig().send("POST", target, "", "Cookie", cookie).body()).isEqualTo("body");
    }

    private String pageInOutage() throws IOException {
        site.isDown = true;
        return site.page("/page");
    }

    @ParameterizedTest
    @CsvSource({"true, 303, error 502", "false, 303, old", "true, 200, old", "true, 403, old"})
    void aSignedInVisitorsDeletionEndsTheCoverWithoutAPreset(
            boolean isSignedIn, int status, String expected) throws Exception {
        start("preset: none", "Cache-Control: max-age=600");
        site.serve("/page", status, "Content-Type: text/html");

        site.rig().send("DELETE", "/page", "", "Cookie", isSignedIn ? EDITOR : GUEST);

        assertThat(pageInOutage()).isEqualTo(expected);
    }

    @Test
    void aDeletionEndsTheCoverOfAPageThatAWriteHasExpired() throws Exception {
        start("preset: none", "Cache-Control: max-age=600");
        site.serve("/page", 204, "Server: test");
        site.rig().send("PATCH", "/page", "", "Cookie", EDITOR);
        site.rig().pass(Duration.ofSeconds(5));

        site.rig().send("DELETE", "/page", "", "Cookie", EDITOR);

        assertThat(pageInOutage()).isEqualTo("error 502");
    }

    @ParameterizedTest
    @CsvSource({
        "generic, /unpublish, error 502",
        "wordpress, /wp-json/wp/v2/posts/1, error 502",
        "wordpress, /wp-json/batch/v1, error 502",
        "wordpress, /wp-json/builder/v1/save, error 502",
        "wordpress, /wp-admin/update.php?action=upgrade-theme, error 502",
        "wordpress, /?wc-ajax=checkout, old"
    })
    void anEditEndsTheCoverButAnOrderDoesNot(String preset, String target, String expected)
            throws Exception {
        start("preset: " + preset, "Server: test");

        write(target, EDITOR, SAVED);

        assertThat(pageInOutage()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "/save, Server: test",
        "/other, X-Cache-Invalidate: /page",
        "/other, X-Cache-Invalidate: /pa*",
        "/other, Cache-Group-Invalidation: posts"
    })
    void onlyASignedInVisitorsChangeEndsTheCover(String target, String header) throws Exception {
        start(
                "purge-after: [{ path: /save, status: 200 }]",
                "Cache-Control: max-age=600 ++ Cache-Groups: posts");

        write(target, GUEST, header);
        assertThat(site.page("/page")).isEqualTo("new");
        site.content = "newer";
        write(target, GUEST, header);
        assertThat(pageInOutage()).isEqualTo("new");

        site.isDown = false;
        write(target, EDITOR, header);
        assertThat(pageInOutage()).isEqualTo("error 502");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    preset: generic, stale-if-error: 1h   | private
                    preset: wordpress, stale-if-error: 1h | public
                    preset: wordpress                     | max-age=600, stale-if-error=3600
                    preset: generic                       | max-age=0, stale-if-error=3600
                    """)
    void aStatedStaleIfErrorKeepsTheCoverForItsDuration(String settings, String directives)
            throws Exception {
        start(settings, "Cache-Control: " + directives);

        write(POST, EDITOR, SAVED);

        assertThat(pageInOutage()).isEqualTo("old");
        site.rig().pass(Duration.ofMinutes(61));
        assertThat(pageInOutage()).isEqualTo("error 502");
    }

    @ParameterizedTest
    @CsvSource({"false, old", "true, error 502"})
    void aSoftPurgeAndAnOrderNeitherEndNorRestoreTheCover(boolean isEdited, String expected)
            throws Exception {
        start("preset: wordpress", "Server: test");
        if (isEdited) {
            write(POST, EDITOR, SAVED);
        }
        site.rig().pass(Duration.ofMinutes(2));

        String purge = "{\"all\":true,\"soft\":true}";
        assertThat(site.rig().send("POST", "/purge", purge).statusCode()).isEqualTo(200);
        write("/?wc-ajax=checkout", GUEST, SAVED);
        site.rig().send("POST", "/page", "");
        assertThat(pageInOutage()).isEqualTo(expected);

        site.rig().pass(Duration.ofMinutes(20));
        site.restart();
        assertThat(pageInOutage()).isEqualTo(expected);
    }

    @Test
    void filesAndPagesThatWereFetchedAfterTheEditCoverAnOutage() throws Exception {
        start("preset: wordpress", "Server: test");
        site.serve("/a.css", 200, "Content-Type: text/css ++ Cache-Control: max-age=1");
        site.load("/a.css");

        write(POST, EDITOR, SAVED);
        site.cacheAndChange("/page");
        site.rig().pass(Duration.ofHours(11));

        assertThat(pageInOutage()).isEqualTo("old");
        assertThat(site.load("/a.css")).isEqualTo(200);
    }
}
