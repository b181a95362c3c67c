package io.neurocache.neurod.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.admin.AdminReply.Finding;
import io.neurocache.cluster.admin.AdminReply.Fix;
import io.neurocache.cluster.admin.BodySavings;
import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.common.config.TestOrigins;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.monitoring.traffic.TrafficSampler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends traffic through an edge, and checks the saved bytes and the advice for images. */
class SavingsTest {
    private static final int BODY_BYTES = 100_000;
    private static final String[] GZIP = {"Accept-Encoding", "gzip"};
    private static final String[] IMAGE = {"Sec-Fetch-Dest", "image", "Accept", "image/avif"};

    @TempDir Path folder;

    private final TrafficSampler sampler = new TrafficSampler(0);
    private volatile String cacheControl = "max-age=60";

    /** The origin takes a response's media type from the path. */
    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((request, with) ->
                            with.send(
                                    FakeOrigin.lines(
                                            "HTTP/1.1 200 OK",
                                            "Cache-Control: " + cacheControl,
                                            "Content-Type: " + request.target().substring(1),
                                            "ETag: W/\"1\"",
                                            "Content-Length: " + BODY_BYTES,
                                            "",
                                            "0123456789".repeat(BODY_BYTES / 10)))));

    private String text = "sites:\n  - hosts: '*'\n    origin: " + origin.address() + "\n";
    private VirtualEdge rig;

    @BeforeEach
    void start() throws Exception {
        var observers = new EdgeObservers(Unobserved.CACHE, Unobserved.EVICTIONS, _ -> {}, sampler);
        rig = VirtualEdge.startObserved(folder, parse(), observers);
    }

    private Routes parse() throws Exception {
        return TestOrigins.read(Files.writeString(folder.resolve("origins.yaml"), text)).routes();
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.close();
        }
    }

    /** Sends a request, and returns the length of the response's body. */
    private int send(String method, String target, String... fields) throws IOException {
        int length = rig.begin(method, target, "", fields).bytes().body().length;
        rig.settle();
        return length;
    }

    private void repeat(int count, String target, String... fields) throws IOException {
        for (int i = 0; i < count; i++) {
            send("GET", target, fields);
        }
    }

    private BodySavings savings() {
        sampler.drain((_, _) -> {});
        return sampler.total().savings();
    }

    private @Nullable Finding advice() {
        Routes routes = rig.edge().routes();
        RequestHead none = new RequestHead("GET", "https", "", "/", Fields.EMPTY);
        return ImageAdvice.of(
                Advisor.forPages(routes.sites().find("localhost"), routes.hasOneSite()),
                sampler.read("", TrafficSampler.Window.DAY, 4_096).under(routes).requests(),
                new Causes(url -> rig.edge().explain(url, none)));
    }

    private void set(String setting) throws Exception {
        text = ConfigApi.edit(text, new Query(Map.of("site", "*", "set", setting)));
        rig.edge().activate(parse());
    }

    @ParameterizedTest
    @ValueSource(strings = {"max-age=60", "no-store"})
    void compressionSavesTheDifferenceToTheOriginsBody(String lifetime) throws IOException {
        cacheControl = lifetime;
        long saved = 0;
        for (int i = 0; i < 3; i++) {
            saved += BODY_BYTES - send("GET", "/text/css", GZIP);
            assertThat(savings()).isEqualTo(new BodySavings(saved, 0, 0));
        }
        assertThat(saved).isGreaterThan(2 * BODY_BYTES);
    }

    @Test
    void aResponseWithoutASmallerBodySavesNothing() throws IOException {
        repeat(3, "/text/css", GZIP);
        BodySavings before = savings();

        send("HEAD", "/text/css", GZIP);
        send("GET", "/text/css");
        send("GET", "/text/css", "Accept-Encoding", "gzip", "Range", "bytes=0-9");
        assertThat(send("GET", "/text/css", "Accept-Encoding", "gzip", "If-None-Match", "W/\"1\""))
                .isZero();

        assertThat(savings()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"/image/jpeg, images=on", "/IMAGE/PNG, images=off"})
    void theAdviceOffersTheLossySettingUntilItIsSet(String image, String setting) throws Exception {
        repeat(3, image, IMAGE);
        repeat(1, "/video/mp4");

        Finding advice = Objects.requireNonNull(advice());
        assertThat(advice.title()).contains("75 %");
        Fix fix = advice.fixes().getFirst();
        assertThat(fix.command()).isEqualTo("neuroctl site set images=on");
        assertThat(fix.risk()).contains("lossy");

        set(setting);
        assertThat(advice()).isNull();
    }

    @Test
    void fewImagesGetNoAdvice() throws IOException {
        repeat(2, "/image/png", IMAGE);
        assertThat(advice()).as("too few bytes").isNull();
        repeat(1, "/image/png", IMAGE);
        repeat(10, "/video/mp4");
        assertThat(advice()).as("too small a share").isNull();
    }

    @Test
    void imagesThatWouldNotBeConvertedGetNoAdvice() throws IOException {
        repeat(3, "/image/webp", IMAGE);
        repeat(3, "/image/png");
        cacheControl = "no-store";
        repeat(3, "/image/jpeg", IMAGE);
        assertThat(advice()).isNull();
    }
}
