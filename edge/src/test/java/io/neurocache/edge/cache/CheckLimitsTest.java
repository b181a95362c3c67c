package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.cache.audit.Network;
import io.neurocache.edge.cache.audit.PageSize;
import io.neurocache.edge.cache.audit.PersonalizedPages;
import io.neurocache.edge.cache.audit.Witness;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.LoopEnvironment;
import io.neurocache.edge.testing.Unobserved;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits on the requests and memory that checks use, and one client's share of them. */
@Tag("long")
class CheckLimitsTest {
    private static final Route ROUTE =
            EdgeRig.routes(OriginAddress.parse("http://localhost:1")).all().getFirst().route();
    private static final Network ATTACKER = new Network(1, true);
    private static final PageSize SIZE = new PageSize(100);

    private final EmbeddedChannel time = new EmbeddedChannel();
    private final LoopEnvironment environment =
            new LoopEnvironment(time.eventLoop(), Instant.EPOCH, new Random(0));
    private final SteadyClock clock = new SteadyClock(environment, List.of());

    @BeforeEach
    void freezeTime() {
        time.freezeTime();
    }

    private CheckBudget budget(boolean hasBudget) {
        return new CheckBudget(clock, Unobserved.checking(() -> {}, () -> hasBudget).cache());
    }

    /** Runs a check if the budget allows it, and returns the number of requests that it sent. */
    private static int check(CheckBudget budget, Network network, int requests) {
        budget.earnHits(2_000);
        int sent = 0;
        if (budget.tryStartCheck(network)) {
            while (sent < requests && budget.tryPay(ROUTE, network)) {
                sent++;
            }
        }
        return sent;
    }

    @ParameterizedTest
    @CsvSource({"true, 1, 390", "true, 3, 390", "false, 1, 65", "false, 3, 65"})
    void theRateCountsRequestsAndOneNetworkGetsAQuarter(
            boolean hasBudget, int requestsPerCheck, int inFirstHour) {
        CheckBudget budget = budget(hasBudget);
        int ofAttacker = 0;
        int ofOthers = 0;
        for (int second = 0; second < 3_600; second++) {
            ofAttacker += check(budget, ATTACKER, requestsPerCheck);
            ofOthers += check(budget, new Network(second, false), requestsPerCheck);
            time.advanceTimeBy(1, TimeUnit.SECONDS);
        }
        assertThat(ofAttacker + ofOthers).isBetween(inFirstHour, inFirstHour + requestsPerCheck);
        assertThat(ofAttacker).isBetween(1, inFirstHour / 4 + requestsPerCheck);
    }

    @Test
    void aNetworkThatWasJustCheckedLeavesTheNextCheckToOthers() {
        CheckBudget budget = budget(true);
        budget.earnHits(1_000);
        assertThat(budget.tryStartCheck(ATTACKER)).isTrue();
        budget.earnHits(1_000);
        assertThat(budget.tryStartCheck(ATTACKER)).isFalse();
        assertThat(budget.tryStartCheck(new Network(2, false))).isTrue();
    }

    @Test
    void aClientThatFloodsTheTableDisplacesItsOwnEntries(@TempDir Path folder) {
        PersonalizedPages pages = pagesIn(folder);
        var honest = new Witness(new Network(2, false), 0, 1);
        var attacker = new Witness(ATTACKER, 0, 1);
        for (int i = 0; i < 1_050; i++) {
            assertThat(
                            pages.differed(
                                    "*",
                                    "https://example.com/" + i,
                                    i < 500 ? honest : attacker,
                                    SIZE))
                    .isEmpty();
        }
        assertThat(pages.list(_ -> true)).hasSize(1_024);
        for (int i = 0; i < 500; i++) {
            assertThat(pages.excludes("https://example.com/" + i, honest)).isTrue();
        }
    }

    private PersonalizedPages pagesIn(Path folder) {
        return new PersonalizedPages(clock, environment.worker("audit"), folder.resolve("pages"));
    }

    @ParameterizedTest
    @CsvSource({"-7, 50, false", "8, 50, true", "-7, 49, true"})
    void aNoticeIsAppliedAgainOnlyIfTheLogWasReplaced(
            long log, long lastIndex, boolean isApplied, @TempDir Path folder) {
        String url = "https://example.com/";
        List<String> notices = List.of("neurocache/unshared/1/*/" + url);
        PersonalizedPages pages = pagesIn(folder);
        pages.attach(-7, 0);
        pages.apply(50, notices, true);
        assertThat(pages.list(_ -> true))
                .singleElement()
                .matches(each -> !each.isShared() && !each.isRecent());
        IntStream.range(0, 20)
                .forEach(network -> pages.agreed(url, member(network), SIZE, true, () -> {}));
        time.runPendingTasks();

        PersonalizedPages restarted = pagesIn(folder);
        restarted.attach(log, lastIndex);
        restarted.apply(50, notices, true);
        assertThat(restarted.contains(url)).isEqualTo(isApplied);
    }

    @ParameterizedTest
    @CsvSource({"a, 253, 700, true", "a, 8000, 30, false", "a, 9, 8000, false", "€, 9, 30, false"})
    void ignoresNoticesThatNoNodeCouldHaveSent(
            String letter, int siteChars, int urlChars, boolean isApplied, @TempDir Path folder) {
        String url = ("http://example.com/" + "a".repeat(urlChars)).substring(0, urlChars);
        String site = letter.repeat(siteChars);
        PersonalizedPages pages = pagesIn(folder);

        pages.apply(1, List.of("neurocache/unshared/1/" + site + "/" + url), false);

        assertThat(pages.contains(url)).isEqualTo(isApplied);
    }

    @Test
    void siteNamesCountTowardTheMemoryLimit(@TempDir Path folder) {
        PersonalizedPages pages = pagesIn(folder);
        String site = "a".repeat(1 << 20);
        for (int page = 0; page < 25; page++) {
            for (int network = 0; network < 3; network++) {
                var _ = pages.differed(site, "https://example.com/" + page, member(network), SIZE);
            }
        }

        assertThat(pages.contains("https://example.com/0")).isFalse();
        assertThat(pages.contains("https://example.com/2")).isTrue();
    }

    private static Witness member(int network) {
        return new Witness(new Network(network, false), 0, 1);
    }

    /**
     * Simulates signed-in visitors in three networks who take turns viewing many personalized
     * pages.
     */
    private static List<String> personalize(PersonalizedPages pages, String path, int count) {
        List<String> urls =
                IntStream.range(0, count).mapToObj(i -> "https://example.com/" + path + i).toList();
        for (int network = 0; network < 3; network++) {
            for (String url : urls) {
                var _ = pages.differed("*", url, member(network), SIZE);
            }
        }
        return urls;
    }

    @Test
    void aFullTableNeitherResumesSharingNorKeepsItFromStopping(@TempDir Path folder) {
        PersonalizedPages pages = pagesIn(folder);
        List<String> urls = new ArrayList<>(personalize(pages, "old", 1_024));
        urls.addAll(personalize(pages, "new", 20));
        assertThat(urls).filteredOn(url -> !pages.excludes(url, member(9))).isEmpty();

        time.runPendingTasks();
        PersonalizedPages restarted = pagesIn(folder);
        assertThat(urls)
                .allMatch(url -> restarted.contains(url) && restarted.excludes(url, member(9)));

        time.advanceTimeBy(1, TimeUnit.MINUTES);
        for (String url : urls) {
            IntStream.range(10, 30)
                    .forEach(network ->
                            restarted.agreed(url, member(network), SIZE, true, () -> {}));
        }
        assertThat(urls).noneMatch(restarted::contains);
    }

    private void resumeSharing(PersonalizedPages pages, String url) {
        time.advanceTimeBy(1, TimeUnit.MINUTES);
        IntStream.range(10, 30)
                .forEach(network -> pages.agreed(url, member(network), SIZE, true, () -> {}));
    }

    @Test
    void rechecksEndADayAfterSharingHasResumed(@TempDir Path folder) {
        PersonalizedPages pages = pagesIn(folder);
        String url = personalize(pages, "offers", 1).getFirst();
        resumeSharing(pages, url);
        time.advanceTimeBy(TimeUnit.DAYS.toSeconds(1) - 1, TimeUnit.SECONDS);
        assertThat(pages.needsRecheck(url, member(9))).isTrue();
        time.advanceTimeBy(1, TimeUnit.SECONDS);
        assertThat(pages.needsRecheck(url, member(9))).isFalse();
        assertThat(pages.wasEverUnshared(url)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullTableForgetsResumedPagesFirstAndThenTheOldest(
            boolean restarts, @TempDir Path folder) {
        PersonalizedPages original = pagesIn(folder);
        List<String> urls = new ArrayList<>();
        for (String name : List.of("d", "a", "e", "c", "b")) {
            urls.addAll(personalize(original, name + "/".repeat(20_000), 1));
        }
        resumeSharing(original, urls.get(3));
        time.runPendingTasks();
        PersonalizedPages pages = restarts ? pagesIn(folder) : original;

        // This URL leaves room for only three of the five pages.
        personalize(pages, "x".repeat((24 << 20) - 70_000), 1);
        assertThat(IntStream.range(0, 5).filter(i -> !pages.wasEverUnshared(urls.get(i))))
                .containsExactly(0, 3);
    }

    @Test
    void theOldestNoticeIsDroppedWhenTheNoticesExceedTheirMemoryLimit(@TempDir Path folder) {
        PersonalizedPages pages = pagesIn(folder);
        List<String> urls = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            urls.addAll(personalize(pages, i + "/" + "x".repeat(1 << 20), 1));
            time.advanceTimeBy(1, TimeUnit.SECONDS);
        }
        assertThat(IntStream.range(0, 24).filter(i -> !pages.contains(urls.get(i))))
                .containsExactly(0);
    }
}
