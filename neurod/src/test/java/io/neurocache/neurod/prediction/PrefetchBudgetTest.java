package io.neurocache.neurod.prediction;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.concurrent.FastThreadLocal;
import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Prefetch;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Purges;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.predict.warm.WarmedCache.Reason;
import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends the same requests to a real edge that warms and to one that does not, and compares the
 * number of origin requests. {@code -Dbudget.sites=N} tries more sites for each kind of request.
 */
@Tag("long")
class PrefetchBudgetTest {
    private static final double BUDGET = .25;
    private static final Duration STEP = Duration.ofMillis(250);
    private static final int STEPS = TestSize.of(80, 160);
    private static final int OBJECTS = 3;
    private static final int MAX_CONNECTIONS = 80;
    private static final String ABANDONED = "/abandoned-";

    @TempDir Path folder;

    /** Unusual traffic or origin behavior that is added to the plain GET requests. */
    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    enum Oddity {
        NONE,
        HEAD,
        CLIENT_LEAVES,
        CRAWLER("User-Agent", "Googlebot"),
        ONLY_IF_CACHED("Cache-Control", "only-if-cached"),
        MAX_STALE("Cache-Control", "max-stale"),
        MAX_AGE("Cache-Control", "max-age=1"),
        RELOAD("Cache-Control", "no-cache"),
        RANGE("Range", "bytes=0-0"),
        OTHER_VARIANT("Accept-Language", "de"),
        POST,
        PURGE,
        /** The origin gives prefetches a shorter lifetime. */
        SHORT_PREFETCHES,
        /** The origin takes longer than the lifetime. */
        SLOW_ORIGIN,
        /** Responses are stale from the start, and served while they are validated. */
        ALWAYS_STALE,
        /** The origin fails for visitors of one object, who get stale responses. */
        BROKEN_PAGE,
        /** There are so many hits that other requests are only sampled. */
        FLOOD;

        private final List<String> fields;

        Oddity(String... fields) {
            this.fields = List.of(fields);
        }
    }

    /**
     * A site and its visitors. Visitors arrive in bursts, which is the hardest case for the budget:
     * a burst has one miss without warming, and may span the expiry of a refreshed response.
     *
     * @param oddPercent the percentage of unusual requests
     */
    private record Plan(
            Oddity oddity,
            long seed,
            int maxAge,
            int stale,
            int delayMillis,
            int burstSteps,
            int periodSteps,
            int oddPercent) {
        static Plan of(Oddity oddity, long seed) {
            SplittableRandom random = new SplittableRandom(seed + oddity.name().hashCode());
            int maxAge = random.nextInt(1, 4);
            int burst = random.nextInt(2, 4 * maxAge + 1);
            return new Plan(
                    oddity,
                    seed,
                    maxAge,
                    random.nextInt(maxAge + 1),
                    random.nextInt(3) * 170,
                    burst,
                    burst + random.nextInt(8 * maxAge),
                    10 + 40 * random.nextInt(3));
        }
    }

    @ParameterizedTest
    @EnumSource
    void originGetsNoMoreThanTheBudgetAllows(Oddity oddity) throws IOException {
        int wanted = Integer.getInteger("budget.sites", 1);
        int checked = 0;
        for (int seed = 0; checked < wanted; seed++) {
            assertTrue(seed < 10 * wanted, "hardly any site prefetches");
            Plan plan = Plan.of(oddity, seed);
            List<Conversation.Request> with = originRequests(plan, BUDGET);
            if (with.stream()
                    .anyMatch(each ->
                            each.field("Sec-Purpose") != null
                                    && !each.target().startsWith(ABANDONED))) {
                checked++;
                int without = originRequests(plan, 0).size();
                // The budget may be exceeded by one request per object, because a wasted prefetch
                // is paid for only later.
                assertTrue(
                        with.size() <= without * (1 + BUDGET) + OBJECTS,
                        with.size() + " requests instead of " + without + " for " + plan);
            }
        }
    }

    private List<Conversation.Request> originRequests(Plan plan, double budget) throws IOException {
        try (Site site = new Site(plan, budget, Files.createTempDirectory(folder, "edge"))) {
            site.run();
            return site.origin.requests().stream()
                    .filter(each -> !each.method().equals("POST"))
                    .toList();
        }
    }

    /** An edge with its warmer and its origin. */
    private static final class Site implements PredictionListener, AutoCloseable {
        private final Plan plan;
        private final double budget;
        private final SplittableRandom random;
        private final RingObserver requests = new RingObserver(Unobserved.CACHE, this::nanos);
        private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::respond));
        private final List<Call> calls = new ArrayList<>();
        private final VirtualEdge rig;
        private final EdgeWarmer warmer;

        Site(Plan plan, double budget, Path folder) throws IOException {
            this.plan = plan;
            this.budget = budget;
            random = new SplittableRandom(plan.seed);
            // Some oddities have guessed lifetimes, and such pages are not prefetched by default.
            Rule rule =
                    Rules.of(Glob.of("**"), List.of(origin.address()))
                            .with(RouteKey.PREFETCH, Prefetch.ON);
            if (plan.oddity.fields.contains("Cache-Control")) {
                rule = rule.with(RouteKey.STALE_WHILE_REVALIDATE, Duration.ZERO);
            }
            rig =
                    VirtualEdge.startObserved(
                            folder,
                            new Routes(
                                    new HostMap<>(Map.of()),
                                    List.of(rule),
                                    List.of(AddressRange.parse("127.0.0.1"))),
                            new EdgeObservers(
                                    requests,
                                    Unobserved.EVICTIONS,
                                    requests::responseStarted,
                                    Unobserved.RESPONSES));
            warmer =
                    new EdgeWarmer(
                            rig.edge(),
                            requests,
                            (batch, _) -> certain(batch.size()),
                            new PageFile(folder.resolve("warm-pages"), rig::now),
                            this);
        }

        /** Forecasts a visit to every object, which puts the most pressure on the budget. */
        private static float[] certain(int count) {
            float[] chances = new float[count];
            Arrays.fill(chances, 1);
            return chances;
        }

        private long nanos() {
            return Duration.between(Instant.EPOCH.plus(Duration.ofDays(20_000)), rig.now())
                    .toNanos();
        }

        @Override
        public void served(String key, boolean isHit) {}

        @Override
        public void prefetchStarted(String key, Reason reason, double chance) {}

        private void respond(Conversation.Request request, Conversation with) throws IOException {
            if (request.target().startsWith("/early-")) {
                // The second response is a redirect, so that these objects are never refreshed.
                String status = request.field("If-None-Match") == null ? "200 OK" : "302 Found";
                with.send(
                        FakeOrigin.lines(
                                "HTTP/1.1 " + status,
                                "Cache-Control: max-age=2",
                                "ETag: \"1\"",
                                "Content-Length: 0",
                                "",
                                ""));
                return;
            }
            boolean isShort =
                    plan.oddity == Oddity.SHORT_PREFETCHES && request.field("Sec-Purpose") != null;
            int maxAge = request.target().equals("/hot") ? 3_600 : isShort ? 1 : plan.maxAge;
            boolean isValid = request.field("If-None-Match") != null;
            int slowMillis = plan.oddity == Oddity.SLOW_ORIGIN ? 2_500 : 0;
            with.pause(Duration.ofMillis(plan.delayMillis + slowMillis));
            if (plan.oddity == Oddity.BROKEN_PAGE
                    && request.target().equals("/0")
                    && isValid
                    && request.field("Sec-Purpose") == null) {
                with.send(FakeOrigin.lines("HTTP/1.1 500 Broken", "Content-Length: 0", "", ""));
                return;
            }
            with.send(
                    FakeOrigin.lines(
                            isValid ? "HTTP/1.1 304 Not Modified" : "HTTP/1.1 200 OK",
                            freshness(maxAge),
                            "Vary: Accept-Language",
                            "ETag: \"1\"",
                            "Content-Length: 2",
                            "",
                            isValid ? "" : "ok"));
        }

        /**
         * Returns the freshness header. Cache-Control in a request takes effect only if the
         * response has a heuristic lifetime.
         */
        private String freshness(int seconds) {
            if (plan.oddity == Oddity.ALWAYS_STALE) {
                return "Cache-Control: max-age=0, stale-while-revalidate=3";
            }
            Instant modified = rig.now().minusSeconds(10L * seconds);
            return plan.oddity.fields.contains("Cache-Control")
                    ? "Last-Modified: " + HttpDate.format(modified.toEpochMilli())
                    : "Cache-Control: stale-if-error=600, max-age="
                            + seconds
                            + ", stale-while-revalidate="
                            + (plan.oddity == Oddity.SLOW_ORIGIN ? 5 : plan.stale);
        }

        /** Builds up some budget, and a track record of forecasts that came true. */
        private void earn() {
            for (int step = 0; step < 10; step++) {
                for (int i = 0; i < 8 && (step < 2 || step == 9); i++) {
                    begin("GET", "/early-" + i, List.of());
                }
                warmer.runOnce(budget);
                rig.pass(STEP);
            }
        }

        void run() throws IOException {
            earn();
            for (int step = 0; step < STEPS; step++) {
                for (int i = 0;
                        plan.oddity == Oddity.FLOOD
                                && step % plan.periodSteps < plan.burstSteps
                                && i < 17;
                        i++) {
                    begin("GET", "/hot", List.of());
                }
                for (int object = 0; object < OBJECTS; object++) {
                    if (step % (plan.periodSteps + object) < plan.burstSteps) {
                        request(
                                "/" + object,
                                random.nextInt(100) < plan.oddPercent ? plan.oddity : Oddity.NONE);
                    }
                }
                if (requests.hasEvents()) {
                    warmer.runOnce(budget);
                }
                rig.pass(STEP);
                while (calls.size() > MAX_CONNECTIONS) {
                    calls.removeFirst().disconnect();
                }
            }
            rig.pass(Duration.ofSeconds(5));
            calls.forEach(Call::disconnect);
            spendTheRest();
        }

        /**
         * Lets many objects expire together that nobody requests again. Only the budget limits
         * their refreshes, so any credit that was not really earned shows at the origin.
         */
        private void spendTheRest() {
            calls.clear();
            for (int i = 0; i < MAX_CONNECTIONS; i++) {
                begin("GET", ABANDONED + i / 2, List.of());
                warmer.runOnce(budget);
            }
            for (int step = 0; step < 60; step++) {
                rig.pass(STEP);
                warmer.runOnce(budget);
            }
            calls.forEach(Call::disconnect);
        }

        private void request(String path, Oddity oddity) {
            switch (oddity) {
                case HEAD, POST -> begin(oddity.name(), path, List.of());
                case CLIENT_LEAVES -> begin("GET", path, List.of()).disconnect();
                case PURGE -> {
                    Purge purge = Purges.key("http://127.0.0.1:8080" + path);
                    rig.cluster().apply(purge);
                    requests.purged(purge);
                }
                default -> begin("GET", path, oddity.fields);
            }
        }

        private Call begin(String method, String path, List<String> more) {
            List<String> fields = new ArrayList<>(more);
            fields.addAll(List.of("X-Forwarded-For", "10.0.0." + random.nextInt(1, 250)));
            Call call = rig.begin(method, path, "", fields.toArray(String[]::new));
            calls.add(call);
            rig.settle();
            return call;
        }

        @Override
        public void close() throws IOException {
            try (origin) {
                rig.close();
            } finally {
                // This thread served as the edge's event loop, so its thread-locals would keep the
                // whole edge in memory.
                FastThreadLocal.removeAll();
            }
        }
    }
}
