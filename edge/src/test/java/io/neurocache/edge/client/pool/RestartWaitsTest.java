package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.OriginRules;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests wait for an origin that is restarting. */
class RestartWaitsTest {
    private static final FakeOrigin.Script PAGE =
            FakeOrigin.always(
                    "HTTP/1.1 200 OK\r\n"
                            + "Cache-Control: max-age=60\r\n"
                            + "Content-Length: 4\r\n\r\n"
                            + "page");

    @TempDir Path folder;
    @AutoClose private FakeOrigin origin = FakeOrigin.inMemory(PAGE);

    private void restart(FakeOrigin.Script script) {
        origin.close();
        origin = FakeOrigin.inMemoryAt(origin.address().port(), script);
    }

    @Test
    void waitingRequestsArriveExactlyOnce() throws IOException {
        try (VirtualEdge edge = VirtualEdge.start(folder, origin)) {
            origin.close();
            String large = "x".repeat(400_000);
            List<Call> calls =
                    List.of(
                            edge.begin("/a"),
                            edge.begin("/a"),
                            edge.begin("POST", "/b", "order"),
                            edge.begin("POST", "/c", large));
            Call abandoned = edge.begin("POST", "/d", "gone");
            edge.pass(Duration.ofSeconds(3));
            abandoned.disconnect();
            assertThat(edge.originStats(origin.address()).errors())
                    .as("one per origin request")
                    .isEqualTo(4);

            restart(PAGE);
            edge.pass(Duration.ofMillis(300));

            for (Call call : calls) {
                assertThat(call.isDone()).isTrue();
                assertThat(call.get().body()).isEqualTo("page");
            }
            assertThat(origin.requests())
                    .extracting(request -> request.body().length)
                    .containsExactlyInAnyOrder(0, 5, large.length());
        }
    }

    @Test
    void requestsFailFastDuringALongOutageAndWaitAgainInTheNextOne() throws IOException {
        try (VirtualEdge edge = VirtualEdge.start(folder, origin)) {
            origin.close();
            Call first = edge.begin("/a");
            edge.pass(Duration.ofSeconds(9));
            Call late = edge.begin("/b");
            assertThat(first.isDone()).isFalse();
            edge.pass(Duration.ofMillis(1200));
            assertThat(List.of(first, late, edge.begin("/c"))).allMatch(Call::isDone);
            assertThat(first.get().statusCode()).isEqualTo(502);

            restart(PAGE);
            edge.get("/d");
            origin.close();
            Call next = edge.begin("/e");
            restart(PAGE);
            assertThat(next.get().statusCode()).isEqualTo(200);
        }
    }

    @Test
    void staleResponsesAndFailoverAreNotDelayed() throws IOException {
        FakeOrigin other = FakeOrigin.inMemory(PAGE);
        other.close();
        Rule rule =
                Rules.of(Glob.of("**"), List.of(other.address(), origin.address()))
                        .with(RouteKey.BALANCE, OriginRules.Balance.FIRST);
        try (VirtualEdge edge = VirtualEdge.start(folder, new Routes(List.of(rule)))) {
            assertThat(edge.begin("/a").isDone()).isTrue();
            edge.pass(Duration.ofMinutes(2));
            origin.close();

            Call stale = edge.begin("/a");

            assertThat(stale.isDone()).isTrue();
            assertThat(stale.get().body()).isEqualTo("page");
        }
    }

    @Test
    void onlySafeRequestsAreRepeatedAfterTheyWereSent() throws IOException {
        try (VirtualEdge edge = VirtualEdge.start(folder, origin)) {
            origin.close();
            Call read = edge.begin("/a");
            Call otherRead = edge.begin("/c");
            restart(FakeOrigin.once(""));
            assertThat(edge.send("POST", "/b", "").statusCode()).isEqualTo(502);
            edge.pass(Duration.ofSeconds(1));
            assertThat(origin.connections()).as("the reads take turns").isLessThan(15);
            assertThat(origin.requests())
                    .extracting(Conversation.Request::method)
                    .containsOnlyOnce("POST");

            restart(PAGE);
            assertThat(read.get().statusCode()).isEqualTo(200);
            assertThat(otherRead.get().statusCode()).isEqualTo(200);
        }
    }

    @Test
    void peersDoNotWait() throws IOException {
        Routes routes = EdgeRig.routes(origin.address());
        try (VirtualEdge edge = VirtualEdge.start(folder, routes)) {
            origin.close();
            Call client = edge.begin("/a");
            String peer = edge.expectPeer(routes.all().getFirst().route().identity());

            for (String path : List.of("/a", "/b")) {
                Call call =
                        edge.begin("GET", path, "", PeerRequestInfo.NAME, peer.split(": ", 2)[1]);
                assertThat(call.isDone()).as(path).isTrue();
                assertThat(call.get().statusCode()).isEqualTo(502);
            }
            restart(PAGE);
            assertThat(client.get().statusCode()).isEqualTo(200);
        }
    }

    @Test
    void oneClientCannotCrowdOutAnother() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        RestartWaits waits = new RestartWaits();
        List<String> ended = new ArrayList<>();
        for (int i = 0; i < RestartWaits.MAX_CALLS + 2; i++) {
            String client = i == 0 ? "visitor" : "flood";
            if (waits.start(
                            channel.eventLoop(),
                            client,
                            List.of(),
                            Long.MAX_VALUE,
                            () -> ended.add(client))
                    == null) {
                ended.add(client);
            }
        }
        channel.advanceTimeBy(200, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        channel.finish();

        assertThat(ended).containsExactly("flood", "flood");
    }
}
