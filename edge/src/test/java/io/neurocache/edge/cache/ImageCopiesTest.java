package io.neurocache.edge.cache;

import static io.neurocache.edge.cache.CopySite.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.cache.CopySite.Got;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.environment.ImageConverter.Result;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.TestCopies;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.WriteResult;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when an image gets its AVIF copy, and who receives it. The converter is a stand-in. */
class ImageCopiesTest {
    private static final String PNG = TestCopies.png("pixels".repeat(1000));
    private static final String AVIF = "a small copy";
    private static final String[] IMAGE = {"Accept", "image/avif,*/*", "Sec-Fetch-Dest", "image"};

    @TempDir Path folder;
    private CopySite site;
    private Supplier<Result> result = () -> converted(AVIF, Duration.ZERO);
    private int conversions;
    private boolean mayEvict = true;

    private static Result converted(String avif, Duration cpuTime) {
        return new Result.Converted(ByteBuffer.wrap(TestCopies.bytes(avif)), cpuTime);
    }

    @BeforeEach
    void start() throws IOException {
        site = new CopySite(folder, this::policy);
        site.put("/a.png", PNG, "Content-Type: image/png", "ETag: \"1\"");
        setImages(true);
        site.rig
                .edge()
                .convertImagesWith((_, _) -> {
                    conversions++;
                    return result.get();
                });
    }

    private EvictionPolicy policy(ObjectWords words) {
        var lru = new LruPolicy(words);
        return (EvictionPolicy)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {EvictionPolicy.class},
                        (_, method, arguments) ->
                                !mayEvict && method.getName().equals("victim")
                                        ? Integer.valueOf(EvictionPolicy.NONE)
                                        : method.invoke(lru, arguments));
    }

    private void setImages(boolean isOn) {
        site.use(CopySite.rule(site.origin.address()).with(RouteKey.IMAGES, isOn));
    }

    @AfterEach
    void stop() throws IOException {
        site.close();
    }

    private Got thirdView(String path) throws IOException {
        site.get(path, IMAGE);
        site.get(path, IMAGE);
        return site.get(path, IMAGE);
    }

    @Test
    void theSecondRequestStartsTheConversionAndNobodyWaitsForIt() throws IOException {
        site.get("/a.png", IMAGE);
        assertThat(conversions).isZero();
        site.rig.holdWorkers("edge-compress-image");
        assertThat(site.get("/a.png", IMAGE).body()).isEqualTo(PNG);

        site.rig.releaseWorkers();
        assertThat(site.get("/a.png", IMAGE).body()).isEqualTo(AVIF);
    }

    @ParameterizedTest
    @CsvSource({"\"1\", \"1~avif\"", "W/\"1\", W/\"1~avif\""})
    void theCopyHasItsOwnTypeAndTag(String tag, String copyTag) throws IOException {
        site.put("/a.png", PNG, "Content-Type: image/png", "ETag: " + tag);
        Got copy = thirdView("/a.png");
        assertThat(List.of("Content-Type", "ETag", "Vary", "Content-Encoding", "Accept-Ranges"))
                .map(copy::field)
                .containsExactly("image/avif", copyTag, "Accept", "", "");

        assertThat(site.get("/a.png", with(IMAGE, "If-None-Match", copyTag)).status())
                .isEqualTo(304);
        assertThat(site.get("/a.png", with(IMAGE, "If-None-Match", tag)).field("ETag"))
                .isEqualTo(tag);
        Got download = site.get("/a.png", "Accept-Encoding", "*", "If-None-Match", copyTag);
        assertThat(download.body()).isEqualTo(PNG);
        assertThat(List.of("Content-Type", "ETag", "Vary"))
                .map(download::field)
                .containsExactly("image/png", tag, "Accept");
    }

    @Test
    void theCopyOfAnImageWithoutATagIsNotRenewedOnceTheSettingIsOff() throws IOException {
        String date = "Thu, 01 Jan 2015 00:00:00 GMT";
        site.put("/a.png", PNG, "Content-Type: image/png", "Last-Modified: " + date);
        String tag = thirdView("/a.png").field("ETag");
        assertThat(tag).endsWith("~avif\"");
        String[] revalidation = with(IMAGE, "If-None-Match", tag, "If-Modified-Since", date);
        assertThat(site.get("/a.png", revalidation).status()).isEqualTo(304);

        setImages(false);
        assertThat(site.get("/a.png", revalidation).body()).isEqualTo(PNG);
    }

    @Test
    void aCopyForWhichTheSlabHadNoSpaceIsWrittenAMinuteLater() throws Exception {
        site.put("/a.png", TestCopies.png("pixels".repeat(100_000)), "Content-Type: image/png");
        site.get("/a.png", IMAGE);
        mayEvict = false;
        Field store = EdgeCore.class.getDeclaredField("store");
        store.setAccessible(true);
        Slab slab = ((ResponseStore) store.get(site.rig.edge())).slab();
        List<SlabWriter> writers = new ArrayList<>();
        for (int size = 1 << 20; size >= 1 << 10; size /= 2) {
            do {
                writers.add(slab.writer(new byte[] {1}, size));
            } while (writers.getLast().write(ByteBuffer.allocate(size)) == WriteResult.OK);
        }
        site.get("/a.png", IMAGE);
        assertThat(conversions).isOne();
        writers.forEach(SlabWriter::abort);
        assertThat(thirdView("/a.png").field("Content-Type")).isEqualTo("image/png");

        site.rig.pass(Duration.ofMinutes(1));
        assertThat(thirdView("/a.png").body()).isEqualTo(AVIF);
    }

    @Test
    void aPeerGetsTheOriginalWithoutVary() throws IOException {
        thirdView("/a.png");
        long route = site.rig.edge().routes().all().getFirst().route().identity();
        Got got = site.get("/a.png", with(IMAGE, site.rig.expectPeer(route).split(": ", 2)));
        assertThat(got.body()).isEqualTo(PNG);
        assertThat(got.field("Vary")).isEmpty();
    }

    @Test
    void theSettingAppliesAtOnceToStoredImages() throws IOException {
        setImages(false);
        assertThat(thirdView("/a.png").body()).isEqualTo(PNG);
        assertThat(conversions).isZero();
        setImages(true);
        assertThat(thirdView("/a.png").body()).isEqualTo(AVIF);
        setImages(false);
        assertThat(site.get("/a.png", with(IMAGE, "If-None-Match", "\"1~avif\"")).body())
                .isEqualTo(PNG);
        assertThat(site.origin.requests()).hasSize(1);
    }

    @Test
    void theCopySurvivesARevalidationAndARestartButNotAPurge() throws IOException {
        thirdView("/a.png");
        site.restart();
        site.rig.pass(Duration.ofDays(2));
        assertThat(site.get("/a.png", IMAGE).body()).isEqualTo(AVIF);
        assertThat(site.origin.requests()).hasSize(2);

        site.rig.send("POST", "/purge", "{\"all\":true}");
        assertThat(site.get("/a.png", IMAGE).body()).isEqualTo(PNG);
    }

    @Test
    void aRevalidationThatForbidsTransformationsWithdrawsTheCopy() throws IOException {
        thirdView("/a.png");
        site.cacheControl = "max-age=60, no-transform";
        site.rig.pass(Duration.ofDays(2));
        assertThat(thirdView("/a.png").body()).isEqualTo(PNG);
    }

    @Test
    void identicalImagesAreConvertedOnce() throws IOException {
        for (int i = 0; i < 3; i++) {
            assertThat(thirdView("/a.png?invented=" + i).body()).isEqualTo(AVIF);
        }
        assertThat(conversions).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailureOrASmallGainKeepsTheOriginalForGood(boolean isDamaged) throws IOException {
        String large = "x".repeat(PNG.length() * 91 / 100);
        result =
                () ->
                        isDamaged
                                ? new Result.Unconvertible(Duration.ZERO)
                                : converted(large, Duration.ZERO);
        thirdView("/a.png");
        Got got = thirdView("/a.png");
        assertThat(got.body()).isEqualTo(PNG);
        assertThat(got.field("Vary")).isEmpty();
        assertThat(conversions).isOne();
    }

    @Test
    void anUnavailableConverterIsTriedAgainLater() throws IOException {
        result = () -> new Result.Unavailable(Duration.ZERO);
        assertThat(thirdView("/a.png").body()).isEqualTo(PNG);
        assertThat(conversions).isOne();

        result = () -> converted(AVIF, Duration.ZERO);
        site.rig.pass(Duration.ofSeconds(5));
        assertThat(thirdView("/a.png").body()).isEqualTo(AVIF);
    }

    @Test
    void conversionsUseTheSharedBudgetButLeaveEnoughForPages() throws IOException {
        result = () -> converted(AVIF, Duration.ofSeconds(70));
        thirdView("/a.png");
        site.put("/b.png", TestCopies.png("other".repeat(1000)), "Content-Type: image/png");
        site.putScript("/a.js", TestCopies.script(1, 9000), /* isGzip= */ false);
        site.get("/a.js");

        Got quick = site.get("/a.js", CopySite.BROWSER);
        assertThat(quick.coding()).isEqualTo("br");
        assertThat(site.get("/a.js", CopySite.BROWSER).body()).isEqualTo(quick.body());
        assertThat(thirdView("/b.png").body()).isNotEqualTo(AVIF);

        result = () -> converted(AVIF, Duration.ZERO);
        site.rig.pass(Duration.ofSeconds(21));
        assertThat(site.get("/b.png", IMAGE).body()).isEqualTo(AVIF);
        assertThat(site.get("/a.js", CopySite.BROWSER).body())
                .hasSizeLessThan(quick.body().length());
    }
}
