package io.neurocache.predict.pipeline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.predict.links.PageLinks;
import io.neurocache.predict.links.StoredText;
import io.neurocache.predict.nextkey.Ranker;
import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.prefetch.PrefetchConfig;
import io.neurocache.predict.record.AccessRecord;
import io.neurocache.predict.record.AccessRecord.ResponseKind;
import io.neurocache.predict.record.AccessRecorder;
import io.neurocache.predict.record.AccessRecords;
import io.neurocache.predict.record.RecordLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PredictionPipelineTest {
    private static final String PAGE = "https://example.com/page.html";
    private static final String STYLE = "https://example.com/style.css";
    private static final String ICON = "https://example.com/never-seen.png";

    @TempDir private Path directory;
    private final FakeStock cache = new FakeStock();
    private AccessRecorder recorder;
    private PredictionPipeline predictionPipeline;
    private long nanos;

    @BeforeEach
    void start() throws IOException {
        recorder = AccessRecorder.open(directory, RecordLimits.DEFAULT);
        predictionPipeline = pipeline(PrefetchConfig.NORMAL);
    }

    private PredictionPipeline pipeline(PrefetchConfig prefetches) {
        PageLinks links = new PageLinks(1 << 20);
        Ranker ranker = new Ranker(new RankerConfig(4_096, 4_096, 256, 64, 16, 0), List.of(links));
        var predictors = new PredictionPipeline.Predictors(() -> ranker, links);
        return new PredictionPipeline(predictors, prefetches, recorder, cache, 1, () -> nanos);
    }

    @AfterEach
    void stop() {
        recorder.close();
    }

    private void visit(int client, ResponseKind how) {
        predictionPipeline.responseSent(client, client * 10_000L, PAGE, how, 1_000, 60, 0);
        predictionPipeline.responseSent(client, client * 10_000L + 10, STYLE, how, 1_000, 60, 0);
    }

    private PredictionPipelineStats stats() {
        nanos += 1_000_000_000;
        predictionPipeline.pause();
        return predictionPipeline.stats();
    }

    @Test
    void resourcesOfAPageArePrefetched() {
        for (int client = 0; client < 40; client++) {
            visit(client, ResponseKind.FETCHED);
            predictionPipeline.prefetchFailed(STYLE);
        }
        assertTrue(cache.prefetched.contains(STYLE));
        assertEquals(80, stats().responses());
    }

    @Test
    void aClockThatJumpsDoesNoHarm() {
        long[] jumps = {0, 86_400_000L * 3_650, -86_400_000L, Long.MAX_VALUE / 2, 0};
        for (int client = 0; client < 200; client++) {
            long at = jumps[client % jumps.length] + client;
            predictionPipeline.responseSent(client, at, PAGE, ResponseKind.FETCHED, 500, 60, 900);
            long later = jumps[(client + 1) % jumps.length] + client;
            predictionPipeline.responseSent(
                    client, later, STYLE, ResponseKind.FETCHED, 500, 60, 900);
        }
        cache.prefetched.clear();
        for (int client = 200; client < 240; client++) {
            visit(client, ResponseKind.FETCHED);
            predictionPipeline.prefetchFailed(STYLE);
        }
        assertTrue(cache.prefetched.contains(STYLE), "it predicts as before");
        assertEquals(480, stats().responses());
    }

    @Test
    void anUnseenLinkIsPrefetchedIfSimilarOnesWereFollowed() {
        for (int page = 0; page < 60; page++) {
            String key = "https://example.com/" + page + ".html";
            String image = "https://example.com/" + page + ".png";
            // The page is sent to its client before it is stored and its links are known.
            predictionPipeline.responseSent(
                    page, page * 10_000L, key, ResponseKind.FETCHED, 500, 60, 900);
            cache.text = new StoredText("text/html", null, html("<img src=" + page + ".png>"));
            predictionPipeline.stored(key, page, 500);
            cache.text = null;
            if (page < 59) {
                predictionPipeline.responseSent(
                        page, page * 10_000L, image, ResponseKind.FETCHED, 500, 60, 900);
            }
        }
        assertTrue(
                cache.prefetched.contains("https://example.com/59.png"),
                cache.prefetched.toString());
        assertEquals(60, stats().links());
    }

    @Test
    void linksOfAKindThatOnlyOneClientFollowsAreNotPrefetched() {
        // These GET requests may have side effects; each visitor follows those of their own page.
        String[] links = {
            "<a href=/todo/%d/delete>", "<img src=/vote.png?id=%d>", "<img src=/%d/logout>"
        };
        String[] targets = {"/todo/%d/delete", "/vote.png?id=%d", "/%d/logout"};
        for (int page = 0; page < 80; page++) {
            String key = "https://example.com/" + page + ".html";
            predictionPipeline.responseSent(
                    page, page * 10_000L, key, ResponseKind.FETCHED, 500, 60, 900);
            String body = String.join("", links).replace("%d", "" + page);
            cache.text = new StoredText("text/html", null, html(body));
            predictionPipeline.stored(key, page, 500);
            cache.text = null;
            for (String target : targets) {
                String followed = "https://example.com" + target.replace("%d", "" + page);
                predictionPipeline.responseSent(
                        page, page * 10_000L, followed, ResponseKind.FETCHED, 500, 60, 900);
            }
        }
        assertEquals(240, stats().links());
        assertEquals(List.of(), cache.prefetched);
    }

    @Test
    void objectsOfASingleClientAreNotPrefetched() {
        for (int visit = 0; visit < 80; visit++) {
            predictionPipeline.responseSent(
                    1, visit * 10_000L, PAGE, ResponseKind.HIT, 1_000, 1, 0);
            predictionPipeline.responseSent(
                    1, visit * 10_000L + 10, "https://example.com/b", ResponseKind.HIT, 9, 1, 0);
        }
        assertEquals(List.of(), cache.prefetched);
    }

    @Test
    void objectsThatAreNeverFreshAreNotPrefetched() {
        for (int client = 0; client < 40; client++) {
            predictionPipeline.responseSent(
                    client, client * 10_000L, PAGE, ResponseKind.FETCHED, 1_000, 0, 0);
            predictionPipeline.responseSent(
                    client, client * 10_000L + 10, STYLE, ResponseKind.FETCHED, 1_000, 0, 0);
        }
        assertEquals(List.of(), cache.prefetched);
    }

    @Test
    void nothingIsPrefetchedIfTheRouteForbidsIt() {
        cache.mayPrefetch = false;
        for (int client = 0; client < 40; client++) {
            visit(client, ResponseKind.FETCHED);
        }
        assertEquals(List.of(), cache.prefetched);
    }

    @Test
    void otherSitesAndOtherTypesAreIgnored() {
        cache.text = new StoredText("image/png", null, html("<img src=a.png>"));
        predictionPipeline.stored(ICON, 1, 500);
        cache.text = new StoredText("text/html", "br", html("<img src=a.png>"));
        predictionPipeline.stored(PAGE, 2, 500);
        cache.text = new StoredText("text/html", null, html("<img src=//example.org/a.png>"));
        predictionPipeline.stored(PAGE, 3, 500);
        assertEquals(0, stats().links());
    }

    private static byte[] html(String body) {
        return ("<!doctype html><body>" + body).getBytes(UTF_8);
    }

    @Test
    void aHotObjectIsRefreshedOnceBeforeItBecomesStale() {
        predictionPipeline.responseSent(1, 0, "a", ResponseKind.FETCHED, 100, 100, 0);
        cache.held.add("a");
        for (int i = 1; i < 9; i++) {
            predictionPipeline.responseSent(i, i * 1_000L, "a", ResponseKind.HIT, 100, 100 - i, 0);
        }
        assertFalse(cache.prefetched.contains("a"));
        predictionPipeline.responseSent(10, 91_000, "a", ResponseKind.HIT, 100, 9, 0);
        predictionPipeline.responseSent(11, 92_000, "a", ResponseKind.HIT, 100, 8, 0);
        assertEquals(List.of("a"), cache.prefetched);
        predictionPipeline.prefetchArrived("a");
        predictionPipeline.responseSent(12, 93_000, "a", ResponseKind.HIT, 100, 100, 0);
        assertEquals(1, stats().prefetches().refreshes());
        assertEquals(1, stats().prefetches().used());
    }

    @Test
    void aColdObjectIsNotRefreshed() {
        predictionPipeline.responseSent(1, 0, "a", ResponseKind.FETCHED, 100, 100, 0);
        cache.held.add("a");
        predictionPipeline.responseSent(2, 95_000, "a", ResponseKind.HIT, 100, 5, 0);
        assertEquals(List.of(), cache.prefetched);
    }

    @Test
    void withoutABudgetItLearnsButDoesNotPrefetch() {
        predictionPipeline =
                pipeline(new PrefetchConfig(PrefetchConfig.NORMAL.rule(), .02f, 0, .5));
        for (int client = 0; client < 40; client++) {
            visit(client, ResponseKind.FETCHED);
        }
        assertEquals(List.of(), cache.prefetched);
        assertEquals(40, stats().steps());
    }

    @Test
    void prefetchingCanBeSwitchedWhileItRuns() {
        PrefetchConfig off = new PrefetchConfig(PrefetchConfig.NORMAL.rule(), 2, 0, .5);
        for (int client = 0; client < 40; client++) {
            visit(client, ResponseKind.FETCHED);
        }
        int before = cache.prefetched.size();
        assertTrue(before > 0);
        predictionPipeline.limitPrefetches(off);
        predictionPipeline.pause();
        for (int client = 40; client < 80; client++) {
            visit(client, ResponseKind.FETCHED);
        }
        assertEquals(before, cache.prefetched.size());
        predictionPipeline.limitPrefetches(PrefetchConfig.NORMAL);
        predictionPipeline.pause();
        for (int client = 80; client < 120; client++) {
            visit(client, ResponseKind.FETCHED);
        }
        assertTrue(cache.prefetched.size() > before);
    }

    @Test
    void prefetchesAreFlushedAtMostFiftyTimesASecond() {
        for (int millis = 0; millis < 1_000; millis++) {
            nanos += 1_000_000;
            predictionPipeline.pause();
        }
        assertEquals(50, cache.flushes);
    }

    @Test
    void aBusyNodeDoesNotPrefetch() {
        cache.isBusy = true;
        for (int client = 0; client < 40; client++) {
            visit(client, ResponseKind.FETCHED);
        }
        assertEquals(List.of(), cache.prefetched);
        assertTrue(stats().prefetches().busy() > 0);
    }

    @Test
    void anEvictedUnusedPrefetchIsDetected() {
        predictionPipeline.responseSent(1, 0, "a", ResponseKind.FETCHED, 100, 100, 0);
        cache.held.add("a");
        for (int i = 1; i < 9; i++) {
            predictionPipeline.responseSent(i, 95_000, "a", ResponseKind.HIT, 100, 5, 0);
        }
        predictionPipeline.prefetchArrived("a");
        cache.held.clear();
        nanos += 11_000_000_000L;
        assertEquals(1, stats().prefetches().unused());
        assertEquals(100, stats().prefetches().wastedBytes());
    }

    @Test
    void allResponsesAreRecorded() throws IOException {
        visit(1, ResponseKind.FETCHED);
        visit(2, ResponseKind.HIT);
        stats();
        List<AccessRecord> found = new ArrayList<>();
        AccessRecords.read(directory, found::add);
        assertEquals(
                List.of(PAGE, STYLE, PAGE, STYLE), found.stream().map(AccessRecord::key).toList());
        assertEquals(4, predictionPipeline.stats().recorded());
    }

    @Test
    void overloadHalvesTheSampledClients() {
        Sampling sampling = new Sampling(.1, 0);
        long now = 0;
        for (int second = 0; second < 3; second++) {
            now += 1_000_000_000L;
            sampling.took(500_000_000, now);
        }
        assertEquals(.125, sampling.rate());
        int followed = 0;
        for (long client = 0; client < 8_000; client++) {
            followed += sampling.includes(client * 0x2545F4914F6CDD1DL) ? 1 : 0;
        }
        assertTrue(Math.abs(followed - 1_000) < 150, "followed " + followed);
        for (int second = 0; second < 5; second++) {
            now += 1_000_000_000L;
            sampling.took(1_000_000, now);
        }
        assertEquals(1, sampling.rate());
    }

    /** A cache whose contents are set by the test. */
    private static final class FakeStock implements CacheAccess {
        private final List<String> prefetched = new ArrayList<>();
        private final Set<String> held = new HashSet<>();
        private @Nullable StoredText text;
        private boolean isBusy;
        private boolean mayPrefetch = true;
        private int flushes;

        @Override
        public boolean mayPrefetch(String key) {
            return mayPrefetch;
        }

        @Override
        public boolean holds(String key) {
            return held.contains(key);
        }

        @Override
        public void touch(String key) {
            assertTrue(held.contains(key));
        }

        @Override
        public void prefetch(String key) {
            prefetched.add(key);
        }

        @Override
        public @Nullable StoredText text(String key, int id, int maxBytes) {
            return text;
        }

        @Override
        public boolean isBusy() {
            return isBusy;
        }

        @Override
        public long usedBytes() {
            return 1 << 20;
        }

        @Override
        public void flush() {
            flushes++;
        }
    }
}
