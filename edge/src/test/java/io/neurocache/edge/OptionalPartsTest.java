package io.neurocache.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.base.Check;
import io.neurocache.base.InvariantViolation;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.eviction.EvictionListener;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.model.exchange.ResponseListener;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.testing.MayLogError;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node keeps caching when a part that it can do without throws. */
@MayLogError(OptionalPartsTest.PLANTED)
class OptionalPartsTest {
    static final String PLANTED = "planted by the test";
    private static final String PAGE = "Some text. ".repeat(10_000);

    @TempDir Path folder;

    private final Set<String> failedMethods = new HashSet<>();

    @Test
    @Tag("long")
    void brokenObserversStopNeitherHitsNorEvictions() throws IOException {
        ResponseListener responses = broken(ResponseListener.class);
        var observers =
                new EdgeObservers(
                        broken(CacheObserver.class),
                        broken(EvictionListener.class),
                        responses::responseStarted,
                        responses);
        String file = PAGE.repeat(10);
        try (FakeOrigin origin = origin("image/png", file);
                VirtualEdge edge =
                        VirtualEdge.startObserved(
                                folder, EdgeRig.routes(origin.address()), observers)) {
            for (int i = 0; i <= EdgeRig.SLAB_BYTES / file.length(); i++) {
                assertThat(edge.get("/" + i).body()).hasSameSizeAs(file);
                assertThat(EdgeRig.status(edge.send("HEAD", "/" + i, ""))).contains("; hit");
            }
        }
        assertThat(failedMethods)
                .contains("missed", "stored", "isWanted", "responseStarted", "responseEnded");
    }

    @Test
    void responseStaysUncompressedAfterItsCompressionHasFailed() throws IOException {
        var isArmed = new AtomicBoolean();
        // The compressor calls the policy when it publishes its result.
        Function<ObjectWords, EvictionPolicy> policy =
                words -> {
                    var lru = new LruPolicy(words);
                    return proxy(
                            EvictionPolicy.class,
                            (_, method, arguments) -> {
                                Check.state(!isArmed.getAndSet(false), PLANTED);
                                return method.invoke(lru, arguments);
                            });
                };
        try (FakeOrigin origin = origin("text/plain", PAGE);
                VirtualEdge edge = VirtualEdge.startKeeping(folder, compressing(origin), policy)) {
            edge.holdWorkers("edge-compress");
            edge.get("/a");
            isArmed.set(true);
            edge.releaseWorkers();

            for (int i = 0; i < 2; i++) {
                assertThat(edge.get("/a", "Accept-Encoding", "gzip").body()).isEqualTo(PAGE);
            }
            assertThat(origin.requests()).hasSize(1);

            edge.get("/b");
            assertThat(edge.edge().counters().compressed.sum()).isEqualTo(1);
        }
    }

    private static Routes compressing(FakeOrigin origin) {
        return new Routes(
                List.of(
                        Rules.of(Glob.of("**"), List.of(origin.address()))
                                .with(RouteKey.COMPRESS, true)));
    }

    private static FakeOrigin origin(String type, String body) {
        return FakeOrigin.inMemory(
                FakeOrigin.always(
                        FakeOrigin.lines(
                                "HTTP/1.1 200 OK",
                                "Cache-Control: max-age=60",
                                "Content-Type: " + type,
                                "Content-Length: " + body.length(),
                                "",
                                body)));
    }

    private <T> T broken(Class<T> type) {
        return proxy(
                type,
                (_, method, _) -> {
                    failedMethods.add(method.getName());
                    throw new InvariantViolation(PLANTED);
                });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
