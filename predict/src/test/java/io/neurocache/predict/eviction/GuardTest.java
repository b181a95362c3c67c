package io.neurocache.predict.eviction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class GuardTest {
    private static final double EVICTION_AGE = 100;

    private final Guard guard = new Guard();

    @Test
    void aGrossFailureIsDetectedAfterTwoWindows() {
        windows(1, 0.2, 0.9, 0.4, 0);
        assertEquals(Expert.LEARNED, guard.live());
        windows(1, 0.2, 0.9, 0.4, 0);
        assertEquals(Expert.S3FIFO, guard.live());
        assertEquals(1, stats().fallbacks());
    }

    @Test
    void theBetterShadowTakesOver() {
        windows(3, 0.1, 0.3, 0.9, 0);
        assertEquals(Expert.LRU, guard.live());
    }

    @Test
    void aSmallFailureIsDetectedEventually() {
        windows(10, 0.50, 0.52, 0.4, 0);
        assertEquals(Expert.LEARNED, guard.live());
        windows(100, 0.50, 0.52, 0.4, 0);
        assertEquals(Expert.S3FIFO, guard.live());
    }

    @Test
    void aLossWithinTheMarginIsTolerated() {
        for (int i = 0; i < 5_000; i++) {
            windows(1, 0.6, 0.604, 0.5, 0);
            windows(1, 0.6, 0.6, 0.5, 0);
        }
        assertEquals(Expert.LEARNED, guard.live());
    }

    @Test
    void aShortFailureBetweenGoodPeriodsIsTolerated() {
        for (int i = 0; i < 100; i++) {
            windows(1, 0.1, 0.5, 0.1, 0);
            windows(3, 0.6, 0.4, 0.3, 0);
        }
        assertEquals(Expert.LEARNED, guard.live());
    }

    @Test
    void restoresTheModelAfterBackoffIfItsShadowWins() {
        windows(2, 0.1, 0.9, 0.1, 0);
        windows(14, 0.5, 0.5, 0.1, 0.9);
        assertEquals(Expert.S3FIFO, guard.live());
        windows(4, 0.5, 0.5, 0.1, 0.9);
        assertEquals(Expert.LEARNED, guard.live());
    }

    @Test
    void theWaitGrowsWithEachFailure() {
        long before = 0;
        for (int trial = 0; trial < 4; trial++) {
            windows(3, 0.1, 0.9, 0.1, 0);
            assertEquals(Expert.S3FIFO, guard.live());
            long waited = 0;
            while (guard.live() != Expert.LEARNED) {
                windows(1, 0.5, 0.5, 0.1, 0.9);
                waited++;
            }
            assertTrue(waited > 2 * before, waited + " after " + before);
            before = waited;
        }
    }

    @Test
    void aSingleHugeRequestDoesNotDecide() {
        windows(4, 0.6, 0.5, 0.4, 0);
        guard.request(1e9, false);
        guard.hit(Expert.LRU, 1e9);
        windows(100, 0.6, 0.5, 0.4, 0);
        assertEquals(Expert.LEARNED, guard.live());
    }

    @Test
    void expensiveMissesOutweighMoreNumerousCheapHits() {
        for (int i = 0; i < 20 * Guard.WINDOW; i++) {
            boolean isDownload = i % 10 == 0;
            guard.request(isDownload ? 20 : 1, !isDownload);
            if (isDownload) {
                guard.hit(Expert.LRU, 20);
            }
            guard.decide(EVICTION_AGE);
        }
        assertEquals(Expert.LRU, guard.live());
    }

    /** One request in a hundred is a download, and the downloads make up most of the cost. */
    @Test
    void rareDownloadsCountAtTheirFullCost() {
        for (int i = 0; i < 200 * Guard.WINDOW; i++) {
            boolean isDownload = i % 100 == 0;
            guard.request(isDownload ? 200 : 1, isDownload);
            if (!isDownload) {
                guard.hit(Expert.S3FIFO, 1);
            }
            guard.decide(EVICTION_AGE);
        }

        assertEquals(0, stats().fallbacks());
        assertEquals(200 / 299.0, stats().liveHitRatio(), 0.01);
        assertEquals(200 / 299.0, stats().savedCost() / stats().requestedCost(), 0.01);
    }

    @Test
    void statsReportTheHitRatios() {
        windows(200, 0.6, 0.5, 0.4, 0);
        GuardStats stats = stats();
        assertEquals(0.6, stats.liveHitRatio(), 0.01);

        assertEquals(0.5, stats.s3fifoHitRatio(), 0.01);
        assertEquals(0.4, stats.lruHitRatio(), 0.01);
        assertEquals(200 * Guard.WINDOW, stats.sampledRequests());
        assertEquals(0.6, stats.savedCost() / stats.requestedCost(), 0.01);
        assertEquals(0.4, stats.lruSavedCost() / stats.requestedCost(), 0.01);
    }

    private GuardStats stats() {
        return guard.stats(0);
    }

    private void windows(int count, double live, double s3fifo, double lru, double learned) {
        for (int window = 0; window < count; window++) {
            for (int i = 0; i < Guard.WINDOW; i++) {
                double at = (double) i / Guard.WINDOW;
                guard.request(1, at < live);
                hit(Expert.S3FIFO, at < s3fifo);
                hit(Expert.LRU, at < lru);
                hit(Expert.LEARNED, at < learned);
                guard.decide(EVICTION_AGE);
            }
        }
    }

    private void hit(Expert expert, boolean hits) {
        if (hits) {
            guard.hit(expert, 1);
        }
    }
}
