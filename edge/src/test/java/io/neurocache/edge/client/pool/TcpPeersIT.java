package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerFraming;
import io.neurocache.edge.server.Leaks;
import io.neurocache.edge.testing.ClientOptions;
import io.neurocache.edge.testing.FakeOrigin;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the behavior that is specific to TCP connections between peers. */
@ExtendWith(Leaks.class)
@Tag("long")
class TcpPeersIT {
    private final TestPeer peer = new TestPeer();
    private final PeerRig rig = PeerRig.over(PeerTransport.TCP);

    @AfterEach
    void stop() {
        rig.close();
        peer.close();
    }

    @Test
    void burstsOfCallsReuseALimitedNumberOfConnections() {
        for (int burst = 0; burst < 2; burst++) {
            List<PeerFetch> held = Stream.generate(() -> fetch().get("/held")).limit(100).toList();
            PeerRig.await("the requests", () -> peer.site.heldCount() == 100);
            List<PeerFetch> queued =
                    Stream.generate(() -> fetch().get("/bytes/1")).limit(200).toList();
            peer.site.release();
            held.forEach(
                    each -> assertThat(each.await().status()).as(each::toString).isEqualTo(404));
            queued.forEach(TcpPeersIT::assertSucceeds);
        }
        // A slow machine needs one more connection for a probe.
        assertThat(rig.pool().counters().connects.sum()).isBetween(100L, 101L);
    }

    @Test
    void slowReadersBlockNeitherOtherVisitorsNorHealthChecks() {
        List<PeerFetch> slow =
                IntStream.range(0, 100)
                        .mapToObj(client ->
                                fetch().by(client).onData(OriginCall::pause).get("/stall/10"))
                        .toList();
        PeerRig.await("some bytes", () -> slow.stream().allMatch(each -> each.received() > 0));

        assertSucceeds(fetch().by(Caller.EDGE).get("/bytes/1"));
        assertSucceeds(fetch().get("/bytes/1"));

        assertThat(slow).noneMatch(PeerFetch::isOver);
        slow.forEach(each -> each.with(OriginCall::cancel));
    }

    @Test
    void retriesARequestWhoseConnectionClosesBeforeTheResponse() {
        assertSucceeds(fetch().get("/bytes/1"));
        PeerFetch fetch = fetch().get("/held");
        PeerRig.await("the request", () -> peer.site.heldCount() == 1);

        peer.site.abortHeld();
        PeerRig.await("the second request", () -> peer.site.heldCount() == 1);
        peer.site.release();

        assertThat(fetch.await().status()).as(fetch::toString).isEqualTo(404);
        assertThat(rig.pool().counters().repeats.sum()).isEqualTo(1);
    }

    @Test
    void aConnectionThatNoCallWaitsForGetsTheWholeConnectTimeout() {
        Duration second = Duration.ofSeconds(1);
        var times =
                new ClientOptions.Times(
                        second, second, second, second, Duration.ofMillis(20), second);
        try (PeerRig own =
                PeerRig.over(PeerTransport.TCP, ClientOptions.with(PeerRig.patient(), times))) {
            peer.freeze();
            own.pool().connect(List.of(peer.address()));
            PeerRig.await(
                    "the connect timeout", () -> own.pool().counters().failedConnects.sum() == 1);
        }
    }

    @Test
    void failsABodyWhoseConnectionCloses() {
        assertThat(fetch().get("/break/100000").await().failure().kind()).isEqualTo(Kind.TRUNCATED);
        assertSucceeds(fetch().get("/bytes/1"));
    }

    @Test
    void staysWithinTheNodesSocketLimitWithoutBlamingThePeer() {
        rig.freeSockets.drainPermits();
        assertThat(fetch().get("/bytes/1").await().failure().kind()).isEqualTo(Kind.OVERLOADED);
        rig.freeSockets.release();
        assertSucceeds(fetch().get("/bytes/1"));
    }

    @Test
    void stopsReadingACanceledResponseThatStalls() {
        Duration never = Duration.ofHours(1);
        var times =
                new ClientOptions.Times(never, Duration.ofMillis(100), never, never, never, never);
        try (PeerRig own =
                PeerRig.over(PeerTransport.TCP, ClientOptions.with(PeerRig.patient(), times))) {
            own.fetch(peer.address()).onData(OriginCall::cancel).get("/held");
            PeerRig.await("the request", () -> peer.site.heldCount() == 1);
            peer.site.writeToHeld(
                    FakeOrigin.lines("HTTP/1.1 200 OK", "Content-Length: 2", "", "a"));
            PeerRig.await("the peer to notice", () -> peer.site.broken.get() == 1);
        }
    }

    @ParameterizedTest
    @CsvSource({"2, MALFORMED", "4, TRUNCATED"})
    void rejectsChunksThatDoNotAddUpToTheDeclaredLength(int length, Kind kind) {
        PeerFetch fetch = fetch().get("/held");
        PeerRig.await("the request", () -> peer.site.heldCount() == 1);
        peer.site.writeToHeld(
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        "Transfer-Encoding: chunked",
                        "Connection: " + PeerFraming.LENGTH,
                        PeerFraming.LENGTH + ": " + length,
                        "",
                        "3",
                        "abc",
                        "0",
                        "",
                        ""));

        assertThat(fetch.await().failure().kind()).isEqualTo(kind);
        assertThat(fetch.received()).isLessThanOrEqualTo(length);
    }

    @Test
    void ignoresALengthHeaderThatComesFromAnOrigin() {
        Fields forged = Fields.of("Transfer-Encoding", "chunked", PeerFraming.LENGTH, "1");
        assertThat(PeerFraming.restore(forged).first("Content-Length")).isNull();
    }

    private PeerFetch fetch() {
        return rig.fetch(peer.address());
    }

    private static void assertSucceeds(PeerFetch fetch) {
        assertThat(fetch.await().status()).as(fetch::toString).isEqualTo(200);
    }
}
