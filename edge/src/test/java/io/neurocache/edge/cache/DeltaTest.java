package io.neurocache.edge.cache;

import static io.neurocache.edge.cache.CopySite.BROWSER;
import static io.neurocache.edge.cache.CopySite.having;
import static io.neurocache.edge.cache.CopySite.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.cache.CopySite.Got;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.TestCopies;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what visitors get when they return after a deployment. */
class DeltaTest {
    private static final String OLD_PATH = "/assets/index-B4x9QmZk.js";
    private static final String NEW_PATH = "/assets/index-Cq7TzL2a.js";
    private static final String OLD = TestCopies.script(1, 40_000);
    private static final String NEW = OLD + "release(2)";

    @TempDir Path folder;
    private CopySite site;
    private final AtomicBoolean isNextWriteSlow = new AtomicBoolean();
    private final AtomicInteger uses = new AtomicInteger();

    @BeforeEach
    void start() throws IOException {
        site = new CopySite(folder, this::slowingPolicy);
    }

    /** The policy hears of each new object, so it can make the compressor's work take long. */
    private EvictionPolicy slowingPolicy(ObjectWords words) {
        var lru = new LruPolicy(words);
        return (EvictionPolicy)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {EvictionPolicy.class},
                        (_, method, arguments) -> {
                            if (isNextWriteSlow.getAndSet(false)) {
                                site.rig.suspend(Duration.ofSeconds(30));
                            }
                            if (method.getName().equals("hit")) {
                                uses.incrementAndGet();
                            }
                            return method.invoke(lru, arguments);
                        });
    }

    @AfterEach
    void stop() throws IOException {
        site.close();
    }

    private void deploy(boolean isGzip) throws IOException {
        site.putScript(OLD_PATH, OLD, isGzip);
        site.get(OLD_PATH, BROWSER);
        site.putScript(NEW_PATH, NEW, isGzip);
    }

    private static void assertDelta(Got got) throws IOException {
        assertThat(got.coding()).isEqualTo("dcb");
        assertThat(got.body().length()).isLessThan(200);
        assertThat(got.field("Vary")).contains("Accept-Encoding", "Available-Dictionary");
        assertThat(got.decoded(OLD)).isEqualTo(NEW);
    }

    /** Requests the new version, expects all of it, and returns how long that took. */
    private Duration timeForWholeFile(String... fields) throws IOException {
        Instant start = site.rig.now();
        Got got = site.get(NEW_PATH, fields);
        assertThat(got.coding()).isNotEqualTo("dcb");
        assertThat(got.decoded("")).isNotEmpty();
        return Duration.between(start, site.rig.now());
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void theFirstVisitorGetsTheDeltaOnAMiss(boolean isGzip, boolean isChunked) throws IOException {
        deploy(isGzip);
        site.isChunked = isChunked;
        site.pause = Duration.ofMillis(10);

        Call first = site.begin(NEW_PATH, having(OLD));
        Call joined = site.begin(NEW_PATH, having(OLD));
        assertDelta(new Got(first.bytes()));
        assertDelta(new Got(joined.bytes()));
        site.rig.holdWorkers("edge-compress");
        assertDelta(site.get(NEW_PATH, having(OLD)));
        assertThat(site.origin.requests()).hasSize(2);
    }

    @Test
    void aVisitorGetsTheDeltaWhileTheOtherCopiesArePending() throws IOException {
        deploy(/* isGzip= */ false);
        spendBudget();
        site.get(NEW_PATH, BROWSER);
        // The budget allows work again, but the lane waits until more has been saved up.
        site.rig.pass(Duration.ofMillis(20_100));

        assertThat(site.get(NEW_PATH, BROWSER).coding()).isEqualTo("gzip");
        assertDelta(site.get(NEW_PATH, having(OLD)));
    }

    /** Lets a task take 30 seconds, which is ten more than the budget has. */
    private void spendBudget() throws IOException {
        site.put("/page", OLD, "Content-Type: text/html");
        site.rig.holdWorkers("edge-compress");
        site.get("/page", BROWSER);
        isNextWriteSlow.set(true);
        site.rig.releaseWorkers();
    }

    @Test
    void aSpentBudgetSendsTheWholeFileAtOnceAndPutsTheWorkOff() throws IOException {
        deploy(/* isGzip= */ true);
        spendBudget();

        assertThat(timeForWholeFile(having(OLD))).isZero();
        assertThat(site.get(NEW_PATH, BROWSER).coding()).isEqualTo("gzip");
        site.rig.pass(Duration.ofSeconds(21));
        assertThat(site.get(NEW_PATH, BROWSER).coding()).isEqualTo("br");
    }

    @ParameterizedTest
    @ValueSource(ints = {40_000, 1_500_000})
    void theWaitEndsWhenASlowLinkWouldHaveCarriedTheFile(int length) throws IOException {
        deploy(/* isGzip= */ true);
        String gzip = TestCopies.gzip(TestCopies.script(1, length));
        site.putGzip(NEW_PATH, gzip);
        site.rig.holdWorkers("edge-compress");

        long expectedMillis = Math.min(2000, gzip.length() / 200);
        assertThat(timeForWholeFile(having(OLD)).toMillis())
                .isBetween(expectedMillis - 1, expectedMillis + 10);
    }

    @Test
    void aSlowOriginsBodyIsStreamedAfterTheWait() throws IOException {
        deploy(/* isGzip= */ true);
        site.pause = Duration.ofSeconds(5);
        assertThat(timeForWholeFile(having(OLD))).isLessThan(Duration.ofMillis(5100));
    }

    @Test
    void aVisitorWhoLeavesWhileWaitingLeaksNothing() throws IOException {
        deploy(/* isGzip= */ true);
        site.rig.holdWorkers("edge-compress");
        Call call = site.begin(NEW_PATH, having(OLD));
        assertThat(call.isDone()).isFalse();
        call.disconnect();
    }

    @Test
    void nobodyWaitsForADeltaThatCannotBeUsed() throws IOException {
        deploy(/* isGzip= */ true);
        site.rig.holdWorkers("edge-compress");

        assertThat(timeForWholeFile(having("an invented dictionary"))).isZero();
        assertThat(timeForWholeFile(with(having(OLD), "Via", "1.1 cdn"))).isZero();
        assertThat(timeForWholeFile(with(having(OLD), "Range", "bytes=0-"))).isZero();
    }

    @Test
    void aDeltaThatSavesTooLittleIsAwaitedOnlyOnce() throws IOException {
        deploy(/* isGzip= */ false);
        site.putScript(NEW_PATH, TestCopies.script(2, 40_000), /* isGzip= */ false);
        site.get(NEW_PATH, BROWSER);
        timeForWholeFile(having(OLD));

        site.rig.holdWorkers("edge-compress");
        assertThat(timeForWholeFile(having(OLD))).isZero();
    }

    @Test
    void anOlderVersionsDeltaIsMadeOnDemandAndThenStored() throws IOException {
        deploy(/* isGzip= */ true);
        for (int i = 0; i < 4; i++) {
            site.putScript("/assets/index-Between" + i + ".js", OLD + i, /* isGzip= */ true);
            site.get("/assets/index-Between" + i + ".js", BROWSER);
        }
        site.get(NEW_PATH, BROWSER);

        assertDelta(site.get(NEW_PATH, having(OLD)));
        site.rig.holdWorkers("edge-compress");
        assertDelta(site.get(NEW_PATH, having(OLD)));
    }

    @Test
    void aLargeDeltaShrinksWhenItsFileIsRequestedAgain() throws IOException {
        deploy(/* isGzip= */ true);
        String changed = OLD + TestCopies.script(2, 35_000);
        site.putScript(NEW_PATH, changed, /* isGzip= */ true);
        site.get(NEW_PATH, BROWSER);

        Got quick = site.get(NEW_PATH, having(OLD));
        Got best = site.get(NEW_PATH, having(OLD));
        assertThat(List.of(quick, best)).map(Got::coding).containsOnly("dcb");
        assertThat(best.body().length()).isLessThan(quick.body().length());
        assertThat(best.decoded(OLD)).isEqualTo(changed);
    }

    @Test
    void theFirstVisitorAfterARestartGetsTheDelta() throws IOException {
        deploy(/* isGzip= */ true);
        site.restart();
        assertDelta(site.get(NEW_PATH, having(OLD)));
    }

    @Test
    void inventedQueriesDisplaceNoVersion() throws IOException {
        site.putScript("/app.js", OLD, /* isGzip= */ false);
        site.get("/app.js?v=1", BROWSER);
        site.putScript("/app.js", NEW, /* isGzip= */ false);
        for (int i = 0; i < 15; i++) {
            site.get("/app.js?invented=" + i, BROWSER);
        }
        assertDelta(site.get("/app.js?v=2", having(OLD)));
    }

    @Test
    void aRememberedDeltaIsNotUsedAfterItsDictionaryHasBeenPurged() throws IOException {
        deploy(/* isGzip= */ false);
        assertDelta(site.get(NEW_PATH, having(OLD)));
        site.rig.send("POST", "/purge", "{\"all\":true}");
        site.get(NEW_PATH, BROWSER);
        timeForWholeFile(having(OLD));
    }

    @Test
    void simultaneousVisitorsShareOneUseOfTheDictionary() throws IOException {
        deploy(/* isGzip= */ false);
        site.rig.holdWorkers("edge-compress");
        site.get(NEW_PATH, BROWSER);
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            calls.add(site.begin(NEW_PATH, having(OLD)));
        }
        uses.set(0);
        site.rig.releaseWorkers();
        for (Call call : calls) {
            assertDelta(new Got(call.bytes()));
        }
        assertThat(uses.get()).isLessThan(calls.size());
    }

    @Test
    void aScriptWithAShortEstimatedLifetimeBecomesADictionary() throws IOException {
        site.cacheControl = "public";
        String modified = HttpDate.format(site.rig.now().minusSeconds(60).toEpochMilli());
        site.put(OLD_PATH, OLD, "Content-Type: text/javascript", "Last-Modified: " + modified);
        site.get(OLD_PATH, BROWSER);
        assertThat(site.get(OLD_PATH, BROWSER).field("Use-As-Dictionary")).isNotEmpty();
    }

    private Path useFolder() throws IOException {
        Path root = Files.createDirectories(folder.resolve("public/assets")).getParent();
        site.use(CopySite.rule(OriginAddress.of(new Directory(root.toString(), List.of()))));
        return root;
    }

    /** The second name has no digit, so browsers must revalidate it, but it is still a version. */
    @ParameterizedTest
    @ValueSource(strings = {NEW_PATH, "/assets/index-uKaJPCZp.js"})
    void aFolderSendsADeltaFromAFileThatTheDeploymentHasDeleted(String path) throws IOException {
        Path root = useFolder();
        Path old = Files.writeString(root.resolve(OLD_PATH.substring(1)), OLD);
        Got first = site.get(OLD_PATH, BROWSER);
        assertThat(first.field("Cache-Control"))
                .isEqualTo("max-age=0, stale-while-revalidate=31536000");
        assertThat(first.field("Use-As-Dictionary")).isEqualTo("match=\"/assets/index-*.js\"");

        Files.delete(old);
        Files.writeString(root.resolve(path.substring(1)), NEW);
        site.rig.pass(Duration.ofDays(1));
        assertDelta(site.get(path, having(OLD)));
    }

    @Test
    void theNodeItselfNeverServesAFoldersHashedFileStale() throws IOException {
        Path file = Files.writeString(useFolder().resolve(OLD_PATH.substring(1)), OLD);
        site.get(OLD_PATH);
        Files.writeString(file, NEW);
        site.rig.pass(Duration.ofMillis(1001));
        assertThat(site.get(OLD_PATH).body()).isEqualTo(NEW);
    }

    @ParameterizedTest
    @ValueSource(strings = {"post-14952.css", "report-20260114.js", "page-B4x9QmZk.html"})
    void browsersRevalidateAFoldersOtherFiles(String name) throws IOException {
        Files.writeString(useFolder().resolve(name), OLD);
        Got got = site.get("/" + name, BROWSER);
        assertThat(got.field("Cache-Control")).isEqualTo("no-cache");
        assertThat(got.field("Use-As-Dictionary")).isEmpty();
    }
}
