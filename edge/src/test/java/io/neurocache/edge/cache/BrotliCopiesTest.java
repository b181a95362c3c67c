package io.neurocache.edge.cache;

import static io.neurocache.edge.cache.CopySite.BROWSER;
import static io.neurocache.edge.cache.CopySite.with;
import static org.assertj.core.api.Assertions.assertThat;

import com.aayushatharva.brotli4j.encoder.Encoder;
import io.neurocache.edge.cache.CopySite.Got;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.testing.TestCopies;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests Brotli copies of an origin's gzip, and the best Brotli copies of static files. */
class BrotliCopiesTest {
    private static final String SCRIPT = TestCopies.script(1, 20_000);
    private static final String GZIP = TestCopies.gzip(SCRIPT);

    @TempDir Path folder;
    private CopySite site;

    @BeforeEach
    void start() throws IOException {
        site = new CopySite(folder);
    }

    @AfterEach
    void stop() throws IOException {
        site.close();
    }

    private static int brotliLength(int quality) throws IOException {
        return Encoder.compress(TestCopies.bytes(SCRIPT), Encoder.Parameters.create(quality)).length;
    }

    private int length(String path) throws IOException {
        Got got = site.get(path, BROWSER);
        assertThat(got.decoded("")).isEqualTo(SCRIPT);
        return got.body().length();
    }

    @ParameterizedTest
    @CsvSource({
        "'gzip, br', br",
        "br, br",
        "gzip, gzip",
        "'gzip, br;q=0.5', gzip",
        "'gzip;q=0.5, br', br",
        "identity, ''",
    })
    void anOriginsGzipGetsABrotliCopy(String accepted, String coding) throws IOException {
        site.putGzip("/a.js", GZIP);
        assertThat(site.get("/a.js", BROWSER).body()).isEqualTo(GZIP);

        Got got = site.get("/a.js", "Accept-Encoding", accepted);
        assertThat(List.of(got.coding(), got.field("ETag"), got.field("Vary")))
                .containsExactly(coding, "W/\"1\"", "Accept-Encoding");
        assertThat(got.decoded("")).isEqualTo(SCRIPT);
        assertThat(site.origin.requests()).hasSize(1);
    }

    @Test
    void rangesAndPeersGetTheOriginsGzip() throws IOException {
        site.putGzip("/a.js", GZIP);
        site.get("/a.js", BROWSER);
        long route = site.rig.edge().routes().all().getFirst().route().identity();

        assertThat(site.get("/a.js", with(BROWSER, "Range", "bytes=5-9")).body())
                .isEqualTo(GZIP.substring(5, 10));
        assertThat(site.get("/a.js", with(BROWSER, site.rig.expectPeer(route).split(": ", 2))).body())
                .isEqualTo(GZIP);
    }

    @Test
    void aCopyOfGzipHasItsOwnTagAndNoDigest() throws IOException {
        site.put(
                "/a.js",
                GZIP,
                "Content-Type: text/javascript",
                "Content-Encoding: gzip",
                "ETag: \"1-gzip\"",
                "Repr-Digest: sha-256=:AA==:");
        site.get("/a.js", BROWSER);

        Got copy = site.get("/a.js", BROWSER);
        assertThat(copy.field("ETag")).isEqualTo("\"1-gzip~br\"");
        assertThat(copy.field("Repr-Digest")).isEmpty();
        assertThat(site.get("/a.js", with(BROWSER, "If-None-Match", copy.field("ETag"))).status())
                .isEqualTo(304);
    }

    @Test
    void allMembersOfAGzipBodyAreInItsCopy() throws IOException {
        site.putGzip(
                "/a.js",
                TestCopies.gzip(SCRIPT.substring(0, 900)) + TestCopies.gzip(SCRIPT.substring(900)));
        site.get("/a.js", BROWSER);
        assertThat(length("/a.js")).isLessThan(GZIP.length());
    }

    @ParameterizedTest
    @ValueSource(strings = {"bomb", "truncated", "wrong checksum", "garbage after", "not gzip"})
    void badGzipIsPassedOnAsItIs(String flaw) throws IOException {
        String body =
                switch (flaw) {
                    case "bomb" -> TestCopies.gzip("0".repeat(1 << 20)).repeat(4096);
                    case "truncated" -> GZIP.substring(0, GZIP.length() - 20);
                    case "wrong checksum" -> GZIP.substring(0, GZIP.length() - 8) + "12345678";
                    case "garbage after" -> GZIP + "\n";
                    default -> SCRIPT;
                };
        assertThat(body.length()).isLessThan(CompressionRules.MAX_SMALL_BYTES);
        site.putGzip("/bad.js", body);
        site.putGzip("/good.js", GZIP);

        for (int i = 0; i < 2; i++) {
            assertThat(site.get("/bad.js", BROWSER).body().equals(body)).isTrue();
        }
        site.get("/good.js", BROWSER);
        assertThat(site.get("/good.js", BROWSER).coding()).isEqualTo("br");
        assertThat(site.rig.edge().counters().compressed.sum()).isOne();
    }

    @Test
    void gzipUnderNoTransformGetsNoCopy() throws IOException {
        site.cacheControl = "max-age=60, no-transform";
        site.putGzip("/a.js", GZIP);
        site.get("/a.js", BROWSER);
        assertThat(site.get("/a.js", BROWSER).body()).isEqualTo(GZIP);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStaticFileThatIsRequestedAgainGetsTheBestBrotli(boolean isGzip) throws IOException {
        site.putScript("/a.js", SCRIPT, isGzip);
        site.get("/a.js", BROWSER);
        site.restart();

        assertThat(length("/a.js")).isGreaterThan(brotliLength(11) + 100);
        assertThat(length("/a.js")).isEqualTo(brotliLength(11));
        assertThat(site.get("/a.js", "Accept-Encoding", "gzip").decoded("")).isEqualTo(SCRIPT);

        site.rig.pass(Duration.ofDays(2));
        assertThat(length("/a.js")).isEqualTo(brotliLength(11));
        assertThat(site.origin.requests().getLast().field("If-None-Match")).isNotNull();
    }

    @Test
    void aPageKeepsItsQuickCopy() throws IOException {
        site.put("/", SCRIPT, "Content-Type: text/html");
        site.get("/", BROWSER);
        assertThat(length("/")).isEqualTo(length("/")).isGreaterThan(brotliLength(11));
    }

    @Test
    void slowWorkSurvivesARevalidationAndDelaysNoPage() throws IOException {
        site.cacheControl = "max-age=1";
        site.putScript("/a.js", SCRIPT, /* isGzip= */ true);
        site.put("/", SCRIPT + "page", "Content-Type: text/html");
        site.rig.holdWorkers("edge-compress-best");
        site.get("/a.js", BROWSER);
        site.get("/a.js", BROWSER);
        site.rig.pass(Duration.ofSeconds(2));
        assertThat(length("/a.js")).isGreaterThan(brotliLength(11));
        site.get("/", BROWSER);
        assertThat(site.get("/", BROWSER).coding()).isEqualTo("br");

        site.rig.releaseWorkers();
        assertThat(length("/a.js")).isEqualTo(brotliLength(11));
    }

    @Test
    void identicalBytesAreCompressedOnceForEachHost() throws IOException {
        site.putScript("/a.js", SCRIPT, /* isGzip= */ false);
        site.get("/a.js", BROWSER);
        site.get("/a.js", BROWSER);
        site.rig.holdWorkers("edge-compress-best");

        site.get("/a.js?invented", BROWSER);
        assertThat(length("/a.js?invented")).isEqualTo(brotliLength(11));

        site.rig.ask("GET", "other.example", "/a.js");
        assertThat(site.rig.ask("HEAD", "other.example", "/a.js", "Accept-Encoding: br"))
                .containsIgnoringCase("Content-Encoding: br")
                .doesNotContainIgnoringCase("Content-Length: " + brotliLength(11));
    }
}
