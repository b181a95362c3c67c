package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.FileOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the compression of large files. Closing the edge checks that no slice has leaked. */
class LargeCompressionTest {
    private static final int SLICE = 128 << 10;
    private static final int LENGTH = 4 * SLICE + 7;
    private static final String ACCEPT = "Accept-Encoding";

    @TempDir Path folder;
    private final FileOrigin file = new FileOrigin(LENGTH);
    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(file));
    private VirtualEdge rig;

    private void addHeader(String line) {
        String before = file.fields;
        file.fields = before + line + "\r\n";
    }

    private void start(long maxBody) throws IOException {
        file.isText = true;
        addHeader("Content-Type: text/csv");
        Rule rule =
                Rules.of(Glob.of("**"), List.of(origin.address())).with(RouteKey.COMPRESS, true);
        rig =
                VirtualEdge.start(
                        folder,
                        new Routes(List.of(rule)),
                        new Limits(Map.of(Limit.MAX_BODY, maxBody)),
                        Math.max(8 << 20, 8 * file.length));
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.close();
        }
    }

    private HttpResponse<byte[]> get(String... fields) throws IOException {
        HttpResponse<byte[]> response = rig.begin("GET", "/a.csv", "", fields).bytes();
        rig.settle();
        return response;
    }

    private static String field(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    private HttpResponse<byte[]> assertDownload() throws IOException {
        HttpResponse<byte[]> response = get(ACCEPT, "gzip, br");
        assertEquals("gzip", field(response, "Content-Encoding"));
        assertEquals(ACCEPT, field(response, "Vary"));
        byte[] body = new GZIPInputStream(new ByteArrayInputStream(response.body())).readAllBytes();
        assertArrayEquals(FileOrigin.text(file.version, 0, (int) file.length), body);
        return response;
    }

    private void cacheSlice(int index) throws IOException {
        get("Range", "bytes=" + index * SLICE + "-" + ((index + 1) * SLICE - 1));
    }

    private long compressions() {
        return rig.edge().counters().compressed.sum();
    }

    @Test
    void eachSliceIsCompressedOnceAndSurvivesRevalidation() throws IOException {
        start(SLICE);
        byte[] onTheFly = assertDownload().body();
        int requests = origin.requests().size();

        assertThat(assertDownload().body())
                .as("the joined copies")
                .hasSizeLessThan(LENGTH * 2 / 3)
                .isNotEqualTo(onTheFly);
        rig.pass(Duration.ofMinutes(2));
        assertDownload();

        assertEquals(4, compressions());
        assertEquals(requests + 1, origin.requests().size());
    }

    @Test
    void slicesWithAndWithoutACopyFormOneStream() throws IOException {
        start(SLICE);
        cacheSlice(0);
        cacheSlice(2);

        assertThat(assertDownload().body().length).isLessThan(LENGTH * 2 / 3);
    }

    @Test
    void bytesThatCannotBeStoredContinueTheStream() throws IOException {
        start(SLICE);
        cacheSlice(0);
        file.fields = file.fields.replace("max-age=60", "no-store");

        assertDownload();
    }

    @Test
    void aChangedFileAbortsTheStream() throws IOException {
        start(SLICE);
        cacheSlice(0);
        file.version = 2;

        assertThrows(IOException.class, () -> get(ACCEPT, "gzip"));
        assertDownload();
    }

    @Test
    void aDateResumesADownloadOnlyIfTheClientAcceptsNoCompression() throws IOException {
        String date = "Mon, 01 Jan 2024 00:00:00 GMT";
        addHeader("Last-Modified: " + date);
        start(SLICE);
        assertDownload();

        byte[] rest = FileOrigin.text(1, 9, LENGTH - 9);
        assertArrayEquals(rest, get("Range", "bytes=9-", "If-Range", date).body());
        assertArrayEquals(
                rest, get(ACCEPT, "identity", "Range", "bytes=9-", "If-Range", date).body());
        assertEquals(200, get(ACCEPT, "gzip", "Range", "bytes=9-", "If-Range", date).statusCode());
    }

    @Test
    void aResumedDownloadNeverMixesEncodings() throws IOException {
        start(SLICE);
        String ofOriginal = field(get(), "ETag");
        String ofGzip = field(assertDownload(), "ETag");

        assertArrayEquals(
                FileOrigin.text(1, 9, LENGTH - 9),
                get(ACCEPT, "gzip", "Range", "bytes=9-", "If-Range", ofOriginal).body());
        assertArrayEquals(
                FileOrigin.text(1, 0, LENGTH),
                get(ACCEPT, "gzip", "Range", "bytes=9-", "If-Range", ofGzip).body());
        assertEquals(304, get(ACCEPT, "gzip", "If-None-Match", ofGzip).statusCode());
        assertEquals(
                LENGTH + "",
                field(rig.send("HEAD", "/a.csv", "", ACCEPT, "gzip"), "Content-Length"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"br", "gzip;q=0", "gzip;q=0.5, identity"})
    void otherClientsGetTheOriginal(String accepted) throws IOException {
        start(SLICE);
        assertDownload();

        assertArrayEquals(FileOrigin.text(1, 0, LENGTH), get(ACCEPT, accepted).body());
    }

    @Test
    void aFileThatDoesNotShrinkKeepsItsLength() throws IOException {
        start(SLICE);
        file.isText = false;
        get(ACCEPT, "gzip");

        assertEquals(LENGTH + "", field(get(ACCEPT, "gzip"), "Content-Length"));
    }

    @Test
    void aClientThatLeavesInTheMiddleOfACopyReleasesIt() throws IOException {
        start(SLICE);
        assertDownload();
        rig.pass(Duration.ofMinutes(2));
        file.before = (_, with) -> with.pause(Duration.ofMillis(100));

        Call stalled = rig.begin("GET", "/a.csv", "", ACCEPT, "gzip");
        stalled.stopReading();
        rig.pass(Duration.ofSeconds(1));

        assertFalse(stalled.isDone());
        stalled.disconnect();
    }

    @Test
    void slicesDoNotDelayPages() throws IOException {
        start(SLICE);
        rig.holdWorkers("edge-compress-large");
        assertDownload();
        file.length = 5000;
        rig.get("/page");
        rig.settle();

        assertEquals(1, compressions());
        rig.releaseWorkers();
    }

    @Test
    @Tag("long")
    void slicesThatMissedTheQueueAreCompressedAfterTheNextDownload() throws IOException {
        file.length = 1100 * 2048;
        start(2048);
        rig.holdWorkers("edge-compress-large");
        assertDownload();
        rig.releaseWorkers();
        rig.settle();
        assertEquals(1024, compressions());

        assertDownload();
        assertEquals(1100, compressions());
    }

    @Test
    @Tag("long")
    void aFileThatCannotBeSlicedIsCompressedInOnePiece() throws IOException {
        file.length = 11 << 20;
        file.fields = "Cache-Control: max-age=60\r\n";
        start(file.length);
        assertDownload();

        assertThat(field(assertDownload(), "Content-Length")).isNotEmpty();
    }
}
