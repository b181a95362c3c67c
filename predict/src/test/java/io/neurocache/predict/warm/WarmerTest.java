package io.neurocache.predict.warm;

import static io.neurocache.predict.warm.SimulatedSite.Client.CRAWLER;
import static io.neurocache.predict.warm.SimulatedSite.Client.PERSON;
import static io.neurocache.predict.warm.SimulatedSite.Client.SCRIPT;
import static io.neurocache.predict.warm.SimulatedSite.DAY;
import static io.neurocache.predict.warm.SimulatedSite.HOUR;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.predict.forecast.RateForecaster;
import io.neurocache.predict.warm.Forecast.Decision;
import io.neurocache.predict.warm.SimulatedSite.Client;
import io.neurocache.predict.warm.SimulatedSite.Prefetch;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WarmerTest {
    private SimulatedSite site = new SimulatedSite(1, new RateForecaster());
    private long lastClient;

    private boolean visit(String key, Client kind) {
        return site.visit(key, ++lastClient, kind);
    }

    /** Lets a new client request each page, and then lets a quarter of an hour pass. */
    private void visitAll(List<String> keys, Client kind) {
        keys.forEach(key -> visit(key, kind));
        site.pass(900);
    }

    private void makeKnown(List<String> keys) {
        visitAll(keys, CRAWLER);
        visitAll(keys, CRAWLER);
    }

    private static List<String> pages(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private List<String> prefetched() {
        return site.prefetches.stream().map(Prefetch::key).toList();
    }

    private Warmer warmer() {
        return site.nodes.getFirst().warmer;
    }

    private Decision decision(String key) {
        return Objects.requireNonNull(warmer().forecast(key, site.now)).decision();
    }

    @Test
    void aQuietPageIsRefreshedShortlyBeforeItBecomesTooOld() {
        makeKnown(List.of("/post"));
        site.pass(9.5 * HOUR);
        assertThat(prefetched()).isEmpty();
        for (int hour = 0; hour < 72; hour++) {
            site.pass(HOUR);
            assertThat(site.isWarm("/post")).isTrue();
        }
        assertThat(prefetched()).hasSize(8);
        assertThat(visit("/post", PERSON)).isFalse();
        assertThat(decision("/post")).isEqualTo(Decision.KEPT_WARM);
    }

    @Test
    void aPageThatVisitorsKeepRenewingIsNotPrefetched() {
        for (int i = 0; i < 20; i++) {
            visit("/", PERSON);
            site.pass(3 * HOUR);
        }
        assertThat(prefetched()).isEmpty();
    }

    @Test
    void oneClientCannotHaveAPageRefreshed() {
        for (int i = 0; i < 5; i++) {
            site.visit("/mine", 7, PERSON);
            site.pass(HOUR);
        }
        site.edit();
        site.pass(DAY);
        assertThat(prefetched()).isEmpty();
    }

    @Test
    void afterAnEditPeopleComeBeforeScriptsAndScriptsBeforeCrawlers() {
        makeKnown(List.of("/crawled", "/scripted", "/read", "/popular"));
        for (int i = 0; i < 4; i++) {
            visitAll(List.of("/crawled"), CRAWLER);
            visitAll(List.of("/scripted"), SCRIPT);
            visitAll(i == 0 ? List.of("/read", "/popular") : List.of("/popular"), PERSON);
        }
        site.edit();
        site.pass(10);
        assertThat(prefetched()).containsExactly("/popular", "/read", "/scripted", "/crawled");
    }

    @Test
    void pagesThatOnlyCrawlersKnowAreRankedByTheirRequests() {
        makeKnown(List.of("/rare", "/linked"));
        visitAll(List.of("/linked"), CRAWLER);
        site.edit();
        site.pass(10);
        assertThat(prefetched()).containsExactly("/linked", "/rare");
    }

    @Test
    void aSlowOriginRestsForAsLongAsEachRefreshTook() {
        makeKnown(pages("/", 5));
        site.renderSeconds = 3;
        site.edit();
        site.pass(60);
        double first = site.prefetches.getFirst().time();
        assertThat(site.prefetches.stream().map(each -> each.time() - first))
                .containsExactly(0.0, 6.0, 12.0, 18.0, 24.0);
    }

    @Test
    void aClusterLeavesASlowOriginToItsVisitorsForHalfOfTheTime() {
        site = new SimulatedSite(3, new RateForecaster());
        makeKnown(pages("/", 90));
        site.renderSeconds = 3;
        site.edit();
        site.pass(180);
        assertThat(prefetched()).hasSize(30);
    }

    @Test
    void fastRefreshesNeitherRestNorGiveWayToRequestsForFiles() {
        makeKnown(pages("/", 5));
        site.edit();
        var file = new Visit("/a.png", "origin", 1, Visit.Role.FILE, false);
        for (int i = 0; i < 8; i++) {
            warmer().missed(file, site.now);
            site.pass(.5);
        }
        assertThat(prefetched()).hasSize(5);
    }

    @Test
    void refreshesGiveWayToVisitorsButDoNotStarve() {
        makeKnown(pages("/", 40));
        site.edit();
        for (int i = 0; i < 120; i++) {
            visit("/missing-" + i, PERSON);
            site.pass(.5);
        }
        assertThat(prefetched()).hasSizeBetween(4, 6);
        site.pass(60);
        assertThat(prefetched()).hasSize(40);
    }

    @ParameterizedTest
    @CsvSource({"true, .5", "false, 15"})
    void anOriginThatRefusesOrStrugglesIsAskedOnceAnHour(boolean refuses, double renderSeconds) {
        makeKnown(pages("/", 60));
        site.isRefusingPrefetches = refuses;
        site.renderSeconds = renderSeconds;
        site.edit();
        site.pass(2 * HOUR);
        assertThat(prefetched()).hasSize(9);
        site.pass(5 * HOUR);
        assertThat(prefetched()).hasSize(14);

        site.isRefusingPrefetches = false;
        site.renderSeconds = .5;
        site.pass(HOUR);
        assertThat(site.isWarm("/59")).isTrue();
    }

    @Test
    void aPageWhoseRefreshFailsTwiceIsLeftAloneUntilAVisitorGetsIt() {
        makeKnown(List.of("/deleted"));
        site.isRefusingPrefetches = true;
        site.edit();
        site.pass(DAY);
        assertThat(prefetched()).hasSize(2);
        assertThat(decision("/deleted")).isEqualTo(Decision.NOT_CACHEABLE);
        visit("/deleted", PERSON);
        assertThat(decision("/deleted")).isEqualTo(Decision.KEPT_WARM);
    }

    @Test
    void aServerErrorForAVisitorPausesTheRefreshes() {
        makeKnown(List.of("/"));
        site.edit();
        warmer().failed(new Visit("/", "origin", 1, Visit.Role.PAGE, false), site.now);
        site.pass(59);
        assertThat(prefetched()).isEmpty();
        site.pass(2);
        assertThat(prefetched()).hasSize(1);
    }

    @Test
    void twoPagesThatKeepFailingForVisitorsDoNotStopTheRefreshes() {
        makeKnown(List.of("/0", "/1", "/good"));
        site.broken.addAll(pages("/", 2));
        site.edit();
        for (int i = 0; i < 20; i++) {
            warmer().failed(new Visit("/" + i % 2, "origin", i, Visit.Role.PAGE, false), site.now);
            site.pass(20);
        }
        assertThat(site.isWarm("/good")).isTrue();
    }

    @Test
    void aHundredDeletedPagesDelayTheOthersByMinutes() {
        makeKnown(pages("/", 101));
        site.deleted.addAll(pages("/", 100));
        site.edit();
        site.pass(400);
        assertThat(site.isWarm("/100")).isTrue();
    }

    @Test
    void oneFailureAfterSeveralDeletedPagesPausesNothing() {
        makeKnown(pages("/", 10));
        site.deleted.addAll(pages("/", 8));
        site.broken.add("/8");
        site.edit();
        site.pass(10);
        assertThat(site.isWarm("/9")).isTrue();
        assertThat(warmer().stats().pages()).isEqualTo(2);
    }

    @Test
    void aServerErrorAtAnUnknownUrlPausesNothing() {
        makeKnown(List.of("/"));
        site.edit();
        var scan = new Visit("/scan", "origin", 1, Visit.Role.PAGE, false);
        warmer().failed(scan, site.now);
        site.pass(2);
        assertThat(prefetched()).hasSize(1);
    }

    @Test
    void aPageCountsAsWarmAsSoonAsItIsRefreshed() {
        makeKnown(pages("/", 3));
        site.edit();
        site.pass(10);
        assertThat(warmer().stats().warmPages()).isEqualTo(3);
    }

    @Test
    void nothingIsRefreshedWhileWarmingIsOffOrTheNodeIsNotReady() {
        makeKnown(List.of("/"));
        warmer().setAllowance(0);
        site.edit();
        site.pass(HOUR);
        assertThat(decision("/")).isEqualTo(Decision.OFF);
        warmer().setAllowance(HOUR);
        site.isReady = false;
        warmer().advance(site.now);
        site.pass(HOUR);
        assertThat(prefetched()).isEmpty();
        site.isReady = true;
        site.pass(1);
        assertThat(prefetched()).hasSize(1);
    }

    @Test
    void withoutWarmOnlyLikelyPagesAreRefreshed() {
        site.keepsPagesWarm = false;
        makeKnown(List.of("/quiet", "/popular"));
        for (int i = 0; i < 20; i++) {
            visitAll(List.of("/popular"), PERSON);
        }

        site.edit();
        site.pass(10);

        assertThat(prefetched()).containsExactly("/popular");
        assertThat(decision("/popular")).isEqualTo(Decision.REFRESH);
        assertThat(decision("/quiet")).isEqualTo(Decision.UNLIKELY);
    }

    @Test
    void aPageThatNobodyRequestsForAMonthIsForgotten() {
        makeKnown(List.of("/"));
        site.pass(31 * DAY);
        site.prefetches.clear();

        site.pass(DAY);

        assertThat(prefetched()).isEmpty();
        assertThat(warmer().nextTimer()).isInfinite();
    }

    @Test
    void editsThatDiscardItsRefreshesAreNotHeldAgainstAPage() {
        makeKnown(List.of("/"));
        site.renderSeconds = 3;
        site.edit();
        for (int i = 1; i <= 2; i++) {
            while (prefetched().size() < i) {
                site.pass(1);
            }
            site.edit();
        }

        site.pass(20);

        assertThat(site.isWarm("/")).isTrue();
    }

    @Test
    void onASiteThatIsEditedAllDayTheReserveKeepsTheBestPagesWarm() {
        makeKnown(pages("/", 900));
        visitAll(List.of("/899"), PERSON);

        for (int hour = 0; hour < 48; hour++) {
            site.edit();
            site.pass(HOUR);
            assertThat(site.isWarm("/899")).as("after hour %d", hour).isTrue();
        }

        assertThat(site.busiestDay()).isBetween(.8 * HOUR, HOUR);
        assertThat(decision("/898")).isEqualTo(Decision.NO_ALLOWANCE);
    }

    @Test
    void aQuickRefreshCountsAsHalfASecond() {
        site.renderSeconds = .01;
        makeKnown(pages("/", 40));

        site.edit();
        site.pass(60);

        assertThat(warmer().stats().spentSeconds()).containsEntry("origin", 20.0);
    }

    @ParameterizedTest
    @CsvSource({"1, .1, 0", "1, 3, 2", "3, 3, 0", "3, 3, 2", "3, .1, 2"})
    void noDayTakesMoreThanAnHourOfTheOrigin(int nodes, double renderSeconds, int restarts)
            throws IOException {
        site = new SimulatedSite(nodes, new RateForecaster());
        site.renderSeconds = renderSeconds;
        var random = new Random(nodes + restarts);
        makeKnown(pages("/", 900));
        for (int i = 0; i < 4_000; i++) {
            site.pass(random.nextExponential() * DAY / 1_000);
            String key = "/" + (int) Math.pow(900, random.nextDouble());
            site.visit(key, random.nextInt(2_000), random.nextInt(4) == 0 ? PERSON : CRAWLER);
            // The first days are calm, so that an allowance that could be saved up would show.
            if (i > 2_000 && random.nextInt(1_000) < 30) {
                site.edit();
            }
            var node = site.nodes.get(random.nextInt(nodes));
            if (random.nextInt(1_000) < restarts) {
                node.restart();
            } else if (random.nextInt(1_000) < restarts) {
                node.crash();
            }
        }

        assertThat(site.busiestDay()).isBetween(.75 * HOUR, HOUR);
    }

    @Test
    void aClusterRefreshesEachPageOnce() {
        site = new SimulatedSite(3, new RateForecaster());
        List<String> pages = pages("/", 10);
        for (int round = 0; round < 6; round++) {
            for (String page : pages) {
                visit(page, CRAWLER);
            }
            site.pass(1_800);
        }
        site.pass(10 * HOUR);
        assertThat(prefetched()).containsExactlyInAnyOrderElementsOf(pages);
        site.prefetches.clear();
        site.edit();
        site.pass(HOUR);
        assertThat(prefetched()).containsExactlyInAnyOrderElementsOf(pages);
    }

    @Test
    void aRestartKeepsTheRanking() throws IOException {
        makeKnown(List.of("/crawled", "/read", "/popular"));
        visitAll(List.of("/read", "/popular"), PERSON);
        visitAll(List.of("/popular"), PERSON);
        site.nodes.getFirst().restart();
        site.edit();
        site.pass(10);
        assertThat(prefetched()).containsExactly("/popular", "/read", "/crawled");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restartsDoNotBringBackSpentTime(boolean isCrash) throws IOException {
        site.renderSeconds = 1;
        makeKnown(pages("/", 50));

        // Each run is much shorter than the interval between two regular saves.
        for (int i = 0; i < 200; i++) {
            site.edit();
            site.pass(40);
            if (isCrash) {
                site.nodes.getFirst().crash();
            } else {
                site.nodes.getFirst().restart();
            }
        }

        assertThat(site.busiestDay()).isBetween((isCrash ? .5 : .9) * HOUR, HOUR);
        assertThat(site.nodes.getFirst().saves).isLessThan(prefetched().size() / 4);
    }

    @Test
    void aRestartDoesNotMakeASlowRenderSeemAffordable() throws IOException {
        site.renderSeconds = 7;
        makeKnown(pages("/", 1));
        for (int i = 0; i < 600; i++) {
            site.edit();
            site.pass(20);
            site.nodes.getFirst().restart();
        }

        assertThat(site.busiestDay()).isBetween(.9 * HOUR, HOUR);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 200_000})
    void inventedUrlsNeitherDisplaceTheSitesPagesNorRaiseTheAllowance(int clients) {
        List<String> pages = pages("/real-", 50);
        makeKnown(pages);
        visitAll(pages, CRAWLER);
        for (int i = 0; i < 200_000; i++) {
            site.visit("/invented-" + i / 2, 1_000_000 + i % clients, SCRIPT);
        }
        site.pass(300);
        assertThat(warmer().stats().pages()).isLessThan(clients == 2 ? 1_100 : 18_000);
        site.edit();
        site.pass(HOUR);
        assertThat(prefetched()).startsWith(pages.toArray(String[]::new));
        assertThat(site.busiestDay()).isLessThanOrEqualTo(HOUR);
    }
}
