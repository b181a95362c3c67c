package io.neurocache.predict.warm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.FetchCost;
import io.neurocache.predict.warm.Forecast.Decision;
import io.neurocache.predict.warm.Request.Role;
import io.neurocache.predict.warm.Response.Source;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WarmerTest {
    private static final double LIFETIME = 600;

    private SimulatedCluster site = new SimulatedCluster(1, LIFETIME, .25);
    private long lastClient = 100;

    /** Builds up good track records, and prefetch budget from misses that are never refreshed. */
    private void earn(int misses) {
        site.proveForecasts("origin");
        for (int i = 0; i < misses; i++) {
            site.get("/once-" + ++lastClient, lastClient);
        }
        site.pass(site.latency);
    }

    /** Requests a key from new clients; returns how many waited. */
    private int visit(String key, int times, double pause) {
        int waits = 0;
        for (int i = 0; i < times; i++) {
            waits += site.get(key, ++lastClient) ? 1 : 0;
            site.pass(pause);
        }
        return waits;
    }

    private void view(long client, String... keys) {
        for (String key : keys) {
            site.get(key, client);
        }
    }

    private Forecast forecast(String key) {
        return Objects.requireNonNull(site.warmer().forecast(key, site.now));
    }

    @ParameterizedTest
    @ValueSource(doubles = {1, 2, 10, 600, 86_400})
    void visitorsOfAPopularObjectStopWaiting(double lifetime) {
        site = new SimulatedCluster(1, lifetime, .25);
        site.latency = .1;
        visit("/", 200, lifetime / 10);
        assertTrue(visit("/", 200, lifetime / 10) <= (lifetime < 3 ? 20 : 0));
        assertTrue(site.originRequests <= 1.25 * site.stats().without().originRequests());
    }

    /**
     * Polls a 2 MB export in ten bursts among many small misses, and returns how often it was
     * prefetched.
     */
    private int pollExport() {
        site.sizes = key -> key.equals("/export") ? 2_000_000 : 2_000;
        for (int i = 0; i < 10; i++) {
            earn(60);
            visit("/export", 5, 11);
            site.pass(4 * LIFETIME);
        }
        return site.fetched.size();
    }

    @Test
    void smallMissesDoNotPayForLargeRefreshes() {
        pollExport();
        assertThat(site.originCost()).isLessThan(1.25 * site.cost.of(610, 10 * 2e6 + 600 * 2e3));
    }

    @Test
    void largeObjectIsCheapToRefreshIfTheOriginRevalidatesIt() {
        site.revalidates = true;
        assertThat(pollExport()).isGreaterThan(20);
    }

    @Test
    void largeObjectIsCheapToRefreshIfTrafficIsFree() {
        site.cost = new FetchCost(0, 1);
        assertThat(pollExport()).isGreaterThan(20);
    }

    @Test
    void usedRefreshesOfALargeObjectPayForThemselves() {
        site.sizes = _ -> 2_000_000;
        visit("/", 200, LIFETIME / 10);
        assertThat(visit("/", 500, LIFETIME / 10)).isZero();
    }

    @Test
    void sizeOfAnObjectFromBeforeARestartCountsAfterAPurge() {
        earn(100);
        site.sizes = _ -> 2_000_000;
        site.nodes.getFirst().expires.put("/export", site.now + LIFETIME);
        visit("/export", 20, 20);
        site.purge();
        site.pass(10);
        assertThat(site.fetched).isEmpty();
    }

    @Test
    void queuedRefreshesAreCanceledIfEarlierOnesTransferFarMoreThanExpected() {
        site.latency = .1;
        earn(2_000);
        for (int client = 0; client < 10; client++) {
            for (int key = 0; key < 100; key++) {
                site.get("/" + key, client);
            }
            site.pass(30);
        }
        site.sizes = _ -> 16_000_000;
        site.pass(LIFETIME);
        assertThat(site.fetched).hasSize(16);
    }

    @Test
    void reportsTheWaitsThatItSaved() {
        site.latency = .2;
        earn(40);
        visit("/", 100, 61);
        OriginStats stats = site.stats();
        assertEquals(41, stats.with().waits());
        assertEquals(50, stats.without().waits());
        assertEquals(9 * .2, stats.without().waitedSeconds() - stats.with().waitedSeconds(), 1e-6);
        assertEquals(10, site.fetches.of(WarmedCache.Reason.EXPIRY));

        assertEquals(Decision.REFRESH, forecast("/").decision());
    }

    @Test
    void peerFetchEarnsNoBudgetAfterARefresh() {
        earn(40);
        visit("/", 30, 61);
        assertTrue(site.fetches.of(WarmedCache.Reason.EXPIRY) > 0);
        site.warmer().setBudget(0);
        site.pass(3 * LIFETIME);
        site.warmer().setBudget(.25);
        long without = site.stats().without().originRequests();
        site.warmer().forwardedForPeer("/", site.now);
        site.warmer()
                .served(
                        new Request("/", "origin", 7, Request.Role.OTHER, false, FetchCost.DEFAULT),
                        new Response(Response.Source.CACHE, LIFETIME, LIFETIME, 0, 0, 0),
                        site.now);
        assertEquals(without, site.stats().without().originRequests());
    }

    @Test
    void singleClientCannotTriggerPrefetching() {
        earn(400);
        for (int i = 0; i < 100; i++) {
            view(7, "/mine", "/mine.css");
            site.pass(60);
        }
        assertEquals(List.of(), site.fetched);
        assertEquals(Decision.ONE_CLIENT, forecast("/mine").decision());
    }

    @Test
    void refreshesEndWhenVisitorsLeave() {
        earn(2_000);
        visit("/", 1_000, 10);
        site.pass(30 * 86_400);
        assertEquals(Double.POSITIVE_INFINITY, site.warmer().nextTimer());
        assertTrue(site.fetched.size() > 17 && site.fetched.size() <= 17 + 100);
    }

    @Test
    void collapsedRequestsEarnNoBudget() {
        site.proveForecasts("origin");
        site.latency = 1;
        visit("/", 1_000, 0);
        site.pass(86_400);
        assertEquals(1, site.stats().without().originRequests());
        assertEquals(List.of(), site.fetched);
    }

    @ParameterizedTest
    @ValueSource(doubles = {-3_600, 1, 3_600})
    void hitsOnAnotherVariantEarnNoBudget(double lifetime) {
        site.otherLifetimes = new double[] {lifetime};
        SimulatedCluster cold = new SimulatedCluster(1, LIFETIME, 0);
        cold.otherLifetimes = site.otherLifetimes;
        earn(40);
        for (int i = 0; i < 200; i++) {
            for (SimulatedCluster each : List.of(site, cold)) {
                each.get(new Request("/", "origin", 7, Role.PAGE, false, FetchCost.DEFAULT), 1);
                each.get("/", i);
                each.pass(11);
            }
        }
        assertFalse(site.fetched.isEmpty());
        assertEquals(40 + cold.originRequests, site.stats().without().originRequests());
        assertEquals(0, visit("/", 100, 60), "the wanted variant stays fresh");
    }

    @Test
    void hitsEarnNoBudgetWhilePrefetchingIsDisabled() {
        earn(40);
        visit("/", 10, 60);
        long earned = site.stats().without().originRequests();
        site.isRouteOff = true;
        assertEquals(0, visit("/", 100, 1));
        assertEquals(earned, site.stats().without().originRequests());
    }

    @Test
    void oneClientCannotFlushTheTable() {
        visit("/", 2, 1);
        String path = "/" + "x".repeat(500);
        for (int i = 0; i < 11_000; i++) {
            site.get(path + i, 7);
        }
        assertNull(site.warmer().forecast(path + 0, site.now));
        assertNotNull(site.warmer().forecast("/", site.now));
    }

    @Test
    void budgetOfZeroFetchesNothing() {
        earn(400);
        site.warmer().setBudget(0);
        visit("/", 100, 60);
        assertEquals(List.of(), site.fetched);
        assertEquals(Decision.OFF, forecast("/").decision());
    }

    @Test
    void originsHaveTheirOwnBudgets() {
        site.proveForecasts("other");
        earn(400);
        for (int i = 0; i < 20; i++) {
            site.get(new Request("/", "other", ++lastClient, Role.PAGE, false, FetchCost.DEFAULT));
            site.pass(60);
        }
        assertEquals(List.of(), site.fetched);
        assertEquals(
                List.of("origin", "other"),
                site.warmer().stats().stream().map(OriginStats::origin).toList());
    }

    @Test
    void spareBudgetIsNotSpentOnUnlikelyVisits() {
        earn(2_000);
        site.pass(86_400);
        visit("/", 100, 3 * LIFETIME);
        assertThat(site.fetched).isEmpty();
        assertThat(forecast("/").chance()).isBetween(.2, Warmer.MIN_CHANCE);
        assertEquals(Decision.UNLIKELY, forecast("/").decision());
    }

    @Test
    void unlikelyObjectsAreNotFetchedAfterAPurge() {
        earn(400);
        site.pass(86_400);
        visit("/", 2, 11);
        site.purge();
        site.pass(2);
        assertThat(site.fetched).isEmpty();
    }

    @Test
    void filesThatFewViewsNeedAreNotFetchedWithTheirPage() {
        earn(400);
        site.pass(86_400);
        for (int client = 0; client < 60; client++) {
            view(client, "/page", "/always.css");
            if (client % 3 == 0) {
                view(client, "/sometimes.png");
            }
            if (client == 20) {
                site.fetched.clear();
            }
            site.pass(10 * LIFETIME);
        }
        assertThat(site.fetched).containsOnly("/always.css");
    }

    /** Makes new pages look popular, although no client returns to them once they have expired. */
    private void visitInBursts(int pages) {
        for (int page = 0; page < pages; page++) {
            visit("/burst-" + lastClient, 50, 11);
        }
    }

    @Test
    void forecastsThatNeverComeTrueCostNothing() {
        visitInBursts(50);
        visit("/", 50, 11);
        assertThat(site.fetched).isEmpty();
        assertEquals(Decision.UNPROVEN, forecast("/").decision());
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 60})
    void hitsJustBeforeExpirationDoNotCountAsFailedForecasts(int lifetime) {
        site = new SimulatedCluster(1, lifetime, .25);
        site.latency = .1;
        int visitsPerLifetime = 20 * lifetime;
        visit("/", 20 * visitsPerLifetime, .05);
        assertThat(visit("/", 3 * visitsPerLifetime, .05)).isZero();
    }

    @Test
    void refreshesStopWhenForecastsFailAndResumeWhenTheyComeTrue() {
        site.warmer().setBudget(100);
        visit("/", 200, LIFETIME / 2 + 1);
        assertThat(site.fetched).isNotEmpty();
        visitInBursts(200);
        site.fetched.clear();
        visitInBursts(20);
        assertThat(site.fetched).isEmpty();
        visit("/", 400, LIFETIME / 2 + 1);
        assertThat(visit("/", 20, LIFETIME / 2 + 1)).isZero();
    }

    @Test
    void wrongForecastsForOtherPagesDoNotStopRefreshesOfTheMostPopular() {
        site.get("/", 1);
        site.pass(86_400);
        // The page becomes popular too quickly to earn a record for less certain forecasts.
        visit("/", 3_000, 11);
        int waits = 0;
        for (int i = 0; i < 1_000; i++) {
            for (int page = 0; page < 20; page++) {
                site.get("/burst-" + i / 50 + "-" + page, ++lastClient);
            }
            waits += visit("/", 1, 11);
        }
        assertThat(waits).isZero();
        assertThat(site.fetched).containsOnly("/");
    }

    @Test
    void refillsStopIfPurgesComeFasterThanVisits() {
        site = new SimulatedCluster(1, 86_400, 100);
        for (int i = 0; i < 60; i++) {
            visit("/" + i % 30, 1, 1);
        }
        for (int purge = 0; purge < 10; purge++) {
            site.purge();
            site.pass(10);
        }
        assertThat(site.fetched).hasSize(30);
    }

    @Test
    void skipsAFailingOriginUntilItServesAVisitor() {
        earn(400);
        for (int i = 0; i < 10; i++) {
            visit("/" + i, 3, 11);
        }
        site.isOriginDown = true;
        site.pass(10 * LIFETIME);
        assertEquals(3, site.fetched.size());

        site.isOriginDown = false;
        visit("/9", 10, LIFETIME / 10);
        assertEquals(4, site.fetched.size());
        assertEquals("/9", site.fetched.getLast());
    }

    @Test
    void forbiddenAndEvictedObjectsAreNotRefreshed() {
        earn(400);
        visit("/evicted", 10, 11);
        site.nodes.getFirst().expires.remove("/evicted");
        site.pass(LIFETIME);
        visit("/forbidden", 10, 11);
        site.nodes.getFirst().isForbidden = true;
        site.pass(LIFETIME);
        assertEquals(List.of(), site.fetched);
    }

    @Test
    void sharedRefreshEarnsBudgetOnce() {
        site = new SimulatedCluster(3, LIFETIME, .25);
        site.latency = .1;
        earn(300);
        visit("/", 600, 10);
        assertFalse(site.fetched.isEmpty());
        assertTrue(site.stats().without().originRequests() <= site.originRequests);
    }

    @Test
    void threeNodesRefreshAnObjectOnce() {
        site = new SimulatedCluster(3, LIFETIME, .25);
        site.latency = .1;
        earn(300);
        visit("/", 600, 10);
        long before = site.originRequests;
        assertEquals(0, visit("/", 600, 10));
        assertEquals(10.5, (double) (site.originRequests - before), .5);
    }

    @Test
    void refetchesPopularObjectsFirstAfterAPurge() {
        site = new SimulatedCluster(1, 86_400, .25);
        earn(6);
        visit("/rare", 2, 11);
        visit("/popular", 20, 11);
        visit("/common", 10, 11);
        site.nodes.getFirst().expires.clear();
        site.warmer().purgedMany(site.now);
        site.pass(2);
        assertEquals(List.of("/popular", "/common"), site.fetched);
    }

    @Test
    void purgedKeyIsFetchedAgain() {
        earn(40);
        visit("/", 10, 11);
        site.nodes.getFirst().expires.clear();
        site.warmer().purged("/", site.now);
        site.pass(2);
        assertEquals(0, visit("/", 1, 0));
        assertEquals(1, site.fetches.of(WarmedCache.Reason.PURGE));
    }

    @Test
    void atMostSixteenFetchesRunAtAnOrigin() {
        earn(400);
        for (int i = 0; i < 120; i++) {
            visit("/" + i % 40, 1, .3);
        }
        site.latency = 10;
        site.nodes.getFirst().expires.clear();
        site.warmer().purgedMany(site.now);
        site.pass(2);
        assertEquals(16, site.fetched.size());
        assertTrue(site.warmer().hasBacklog());
        site.pass(30);
        assertEquals(40, site.fetched.size());
        assertFalse(site.warmer().hasBacklog());
    }

    @Test
    void pageRequestPrefetchesStaleSubresources() {
        view(1, "/page", "/a.css", "/b.png");
        view(2, "/page", "/a.css", "/b.png");
        site.pass(86_400);
        earn(40);
        site.fetched.clear();
        site.warmer()
                .requested(
                        new Request("/page", "origin", 3, Role.PAGE, true, FetchCost.DEFAULT),
                        site.now);
        assertEquals(List.of(), site.fetched, "for a crawler");
        site.warmer()
                .requested(
                        new Request("/page", "origin", 4, Role.PAGE, false, FetchCost.DEFAULT),
                        site.now);
        assertEquals(List.of("/a.css", "/b.png"), site.fetched);
    }

    @Test
    void singleClientCannotChangeAPagesSubresources() {
        view(1, "/page", "/a.css");
        view(2, "/page", "/a.css");
        view(4, "/page", "/a.css");
        view(3, "/other", "/large.png");
        for (int i = 0; i < 500; i++) {
            view(7, "/page", "/large.png", "/junk-" + i + ".png");
            site.pass(11);
        }
        for (int i = 0; i < 500; i++) {
            view(8, i == 0 ? "/page" : "/flood-" + i + ".png");
        }
        assertEquals(List.of("/a.css"), forecast("/page").files());
    }

    @Test
    void dropsTheOldestObjectsAtItsLimit() {
        Response response = new Response(Source.ORIGIN, 60, 60, 0);
        String path = "/" + "x".repeat(500);
        for (int i = 0; i < 11_000; i++) {
            site.warmer()
                    .served(
                            new Request(path + i, "o", i, Role.OTHER, false, FetchCost.DEFAULT),
                            response,
                            0);
        }
        assertNull(site.warmer().forecast(path + 0, 0));
        assertNotNull(site.warmer().forecast(path + 10_999, 0));
    }

    @ParameterizedTest
    @CsvSource({
        "https://a.example/, true, PAGE",
        "https://a.example/index.html?file=a.css, true, PAGE",
        "https://a.example/a.CSS?v=1.2, true, FILE",
        "https://a.example/a.css, false, OTHER",
        "?, true, PAGE"
    })
    void guessesTheRole(String key, boolean hasReferrer, Role role) {
        assertEquals(role, Role.guess(key, hasReferrer));
    }

    @Test
    void boundsSingleClientObjectsButCountsASecondClient() {
        for (int i = 0; i < 5_000; i++) {
            site.get("/" + i, 7);
            site.pass(1);
        }
        assertThat(site.warmer().forecast("/2000", site.now)).isNull();

        site.get("/1", 7);
        site.get("/2", 8);
        site.pass(site.latency + 1);

        assertThat(forecast("/1").decision()).isEqualTo(Decision.ONE_CLIENT);
        assertThat(forecast("/2").decision()).isNotEqualTo(Decision.ONE_CLIENT);
    }

    @Test
    void aNewOriginDisplacesTheLeastRecentlyUsedOrigin() {
        for (int i = 0; i < 1_024; i++) {
            site.get(new Request("/" + i, "old-" + i, 1, Role.PAGE, false, site.cost));
            site.pass(1);
            site.get(new Request("/0", "old-0", 1, Role.PAGE, false, site.cost));
        }

        visit("/", 200, LIFETIME / 10);
        assertEquals(0, visit("/", 200, LIFETIME / 10));
        assertThat(site.warmer().stats()).hasSize(1_024);
        assertNotNull(site.warmer().forecast("/0", site.now));
        assertNull(site.warmer().forecast("/1", site.now));
    }
}
