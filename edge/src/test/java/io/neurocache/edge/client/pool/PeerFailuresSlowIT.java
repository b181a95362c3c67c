package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.server.Leaks;
import io.neurocache.edge.server.Pattern;
import io.neurocache.edge.server.TestIdentity;
import io.neurocache.edge.testing.ClientOptions;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how calls fail when a peer is down, dies or does not respond. */
@ExtendWith(Leaks.class)
class PeerFailuresSlowIT {
    private static final int MIB = 1 << 20;
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final Duration SHORT = Duration.ofMillis(300);

    /** A timeout that is long enough for healthy calls to finish, even on a busy machine. */
    private static final Duration SURVIVABLE = Duration.ofSeconds(2);

    @ParameterizedTest
    @EnumSource
    void refusedConnectionFailsFastAndStartsBackoff(PeerTransport transport) throws IOException {
        PeerOptions options =
                ClientOptions.with(PeerRig.patient(), new ClientOptions.BackOff(LONG, LONG));
        try (PeerRig rig = PeerRig.over(transport, options)) {
            PeerAddress refusing = at(freePort());
            PeerFetch first = rig.fetch(refusing).get("/bytes/1").await();
            assertEquals(Kind.UNREACHABLE, first.failure().kind());
            assertEquals("connection refused", first.failure().detail());
            assertTrue(rig.pool().isBackingOff(refusing));
            PeerFetch second = rig.fetch(refusing).get("/bytes/1").await();
            assertThat(second.failure().detail())
                    .as(second::toString)
                    .startsWith("the peer failed recently");
            assertEquals(1, rig.pool().counters().failedConnects.sum());
        }
    }

    @ParameterizedTest
    @EnumSource
    void triesAllAddressesOfAName(PeerTransport transport) {
        try (TestPeer peer = new TestPeer();
                PeerRig rig = PeerRig.over(transport)) {
            PeerAddress named =
                    new PeerAddress("localhost", peer.port(), peer.address().accepted());
            assertEquals(200, rig.fetch(named).get("/bytes/1").await().status());
        }
    }

    @Test
    void timesOutConnectingToAnUnresponsivePeer() throws IOException {
        try (DatagramSocket withSilenceTimeout =
                        new DatagramSocket(0, InetAddress.getLoopbackAddress());
                PeerRig rig = PeerRig.with(connectingWithin(SURVIVABLE))) {
            List<PeerFetch> all = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                all.add(rig.fetch(at(withSilenceTimeout.getLocalPort())).get("/bytes/1"));
            }
            for (PeerFetch each : all) {
                assertEquals("could not connect within 2000 ms", each.await().failure().detail());
            }
            assertEquals(1, rig.pool().counters().failedConnects.sum());
        }
    }

    @ParameterizedTest
    @EnumSource
    void reconnectsToAPeerAfterTheBackoff(PeerTransport transport) throws IOException {
        int port = freePort();
        PeerOptions options =
                ClientOptions.with(
                        PeerRig.patient(),
                        new ClientOptions.BackOff(Duration.ofMillis(50), Duration.ofMillis(50)));
        try (PeerRig rig = PeerRig.over(transport, options)) {
            rig.fetch(at(port)).get("/bytes/1").await().failure();
            try (TestPeer back = new TestPeer(port, options1 -> options1)) {
                PeerRig.await("the back-off", () -> !rig.pool().isBackingOff(at(port)));
                // The first call only triggers a new attempt: calls do not wait for a failed peer.
                PeerRig.await(
                        "a response",
                        () -> rig.fetch(back.address()).get("/bytes/1").await().status() == 200);
            }
        }
    }

    @Test
    void failsABodyWhenItsPeerDies() {
        // Netty sends no GOAWAY while the congestion window is full, so the client notices the
        // shutdown only through a timeout.
        try (PeerRig rig = PeerRig.with(withSilenceTimeout(Duration.ofSeconds(1)));
                TestPeer peer = new TestPeer()) {
            PeerFetch announced =
                    rig.fetch(peer.address()).onData(OriginCall::pause).get("/bytes/" + 20 * MIB);
            PeerFetch open =
                    rig.fetch(peer.address()).onData(OriginCall::pause).get("/open/" + 20 * MIB);
            PeerRig.await("bytes", () -> announced.received() > 0 && open.received() > 0);
            peer.server.close();
            assertEquals(Kind.TRUNCATED, announced.await().failure().kind());
            assertEquals(Kind.TRUNCATED, open.await().failure().kind());
        }
    }

    @Test
    void failsABodyWhenItsStreamIsReset() {
        try (PeerRig rig = PeerRig.usual();
                TestPeer peer = new TestPeer()) {
            PeerFetch fetch = rig.fetch(peer.address()).get("/break/" + MIB).await();
            assertEquals(Kind.TRUNCATED, fetch.failure().kind());
            assertThat(fetch.failure().detail()).as(fetch::toString).contains("reset");
            assertEquals(200, rig.fetch(peer.address()).get("/bytes/1").await().status());
            assertEquals(1, rig.pool().counters().connects.sum());
        }
    }

    @ParameterizedTest
    @EnumSource
    void timesOutIfAPeerSendsNoHeaders(PeerTransport transport) {
        try (TestPeer peer = new TestPeer();
                PeerRig rig = PeerRig.over(transport, waiting(SHORT, LONG))) {
            PeerFetch fetch = rig.fetch(peer.address()).get("/held").await();
            assertEquals(Kind.TIMEOUT, fetch.failure().kind());
            assertEquals("no response within 300 ms", fetch.failure().detail());
            assertFalse(rig.pool().isBackingOff(peer.address()));
            peer.site.release();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aStalledBodyTimesOutButAPausedOneDoesNot(PeerTransport transport) {
        try (TestPeer peer = new TestPeer();
                PeerRig rig = PeerRig.over(transport, waiting(LONG, SURVIVABLE))) {
            PeerFetch paused =
                    rig.fetch(peer.address()).onData(OriginCall::pause).get("/bytes/" + 4 * MIB);
            PeerRig.await("bytes", () -> paused.received() > 0);
            PeerFetch stalled = rig.fetch(peer.address()).get("/stall/1000").await();
            assertEquals(Kind.TIMEOUT, stalled.failure().kind());
            assertEquals("no response data received for 2000 ms", stalled.failure().detail());
            paused.onData(_ -> {}).with(OriginCall::resume).await();
            assertEquals(Pattern.sum(Pattern.of(4 * MIB)), paused.sum(), paused::toString);
        }
    }

    @Test
    void failsFastWhileManyResponsesArePaused() {
        try (TestPeer peer = new TestPeer();
                PeerRig rig = PeerRig.with(PeerRig.patient())) {
            List<PeerFetch> paused = new ArrayList<>();
            for (int i = 0; i < 16; i++) {
                PeerFetch fetch =
                        rig.fetch(peer.address()).onData(OriginCall::pause).get("/stall/10");
                PeerRig.await("bytes", () -> fetch.received() > 0);
                paused.add(fetch.with(OriginCall::pause));
            }
            // Fills pause briefly while they wait for the disk. That must not divert other calls to
            // the origin.
            assertEquals(200, rig.fetch(peer.address()).get("/bytes/1").await().status());

            paused.forEach(fetch -> fetch.with(OriginCall::waitForClient));
            assertEquals(
                    Kind.OVERLOADED,
                    rig.fetch(peer.address()).get("/bytes/1").await().failure().kind());

            paused.forEach(fetch -> fetch.with(OriginCall::cancel));
            assertEquals(200, rig.fetch(peer.address()).get("/bytes/1").await().status());
        }
    }

    @Test
    void failsFastWhileLongResponsesHoldAllStreams() {
        ClientOptions.Times times = new ClientOptions.Times(LONG, SHORT, LONG, LONG, LONG, LONG);
        PeerOptions narrow =
                ClientOptions.with(
                        ClientOptions.with(PeerRig.patient(), times),
                        new ClientOptions.Limits(1, 1, 1));
        try (TestPeer peer = new TestPeer();
                PeerRig rig = PeerRig.with(narrow)) {
            PeerRig.await(
                    "a connection",
                    () -> rig.fetch(peer.address()).get("/bytes/1").await().status() == 200);
            PeerFetch held = rig.fetch(peer.address()).get("/held").with(OriginCall::waitForClient);
            PeerRig.await("the request", () -> peer.site.heldCount() == 1);
            rig.fetch(peer.address()).get("/bytes/1").await();

            assertEquals(
                    "the connection to this peer is blocked by slow clients or long-running"
                            + " responses",
                    rig.fetch(peer.address()).get("/bytes/1").await().failure().detail());
            peer.site.release();
            assertEquals(404, held.await().status(), held::toString);
        }
    }

    @Test
    void peerControlsTheBodyTimeoutForOneClient() {
        try (TestPeer peer = new TestPeer();
                PeerRig rig = PeerRig.with(waiting(LONG, SURVIVABLE))) {
            PeerFetch own =
                    rig.fetch(peer.address()).get("/stall/10").with(OriginCall::waitForClient);
            PeerRig.await("bytes", () -> own.received() > 0);
            assertEquals(
                    Kind.TIMEOUT,
                    rig.fetch(peer.address()).get("/stall/10").await().failure().kind());
            assertFalse(own.isOver(), own::toString);
            own.with(OriginCall::cancel);
        }
    }

    @Test
    void peerControlsTheHeaderTimeoutForOneClient() {
        try (TestPeer peer = new TestPeer();
                PeerRig rig = PeerRig.with(waiting(SURVIVABLE, LONG))) {
            PeerFetch own = rig.fetch(peer.address()).get("/held").with(OriginCall::waitForClient);
            PeerRig.await("the request", () -> peer.site.heldCount() == 1);
            assertEquals(
                    Kind.TIMEOUT, rig.fetch(peer.address()).get("/held").await().failure().kind());
            peer.site.release();
            assertEquals(404, own.await().status(), own::toString);
        }
    }

    /** The whole response fits into the flow-control window, so the peer considers it sent. */
    @Test
    void aStoppingPeerWaitsUntilItsResponseIsRead() {
        try (PeerRig rig = PeerRig.with(connectingWithin(SURVIVABLE));
                TestPeer peer = new TestPeer()) {
            PeerFetch slow =
                    rig.fetch(peer.address()).onData(OriginCall::pause).get("/bytes/250000");
            PeerRig.await("the first bytes", () -> slow.received() > 0);

            assertThat(peer.server.drain(Duration.ofSeconds(3))).as("drained").isFalse();
            slow.onData(_ -> {}).with(OriginCall::resume);

            assertThat(slow.await().received()).isEqualTo(250_000);
            assertThat(peer.server.awaitDrained(LONG)).as("drained").isTrue();
        }
    }

    @Test
    void opensAnotherConnectionAfterGoAway() {
        try (PeerRig rig = PeerRig.with(connectingWithin(SURVIVABLE));
                TestPeer peer = new TestPeer()) {
            PeerFetch held = rig.fetch(peer.address()).get("/held");
            PeerRig.await("the request", () -> peer.site.heldCount() == 1);
            Thread draining = Thread.ofVirtual().start(() -> peer.server.drain(LONG));
            // The draining server accepts no new connection: calls fail after its GOAWAY.
            PeerRig.await(
                    "GOAWAY", () -> rig.fetch(peer.address()).get("/bytes/1").await().status() < 0);
            assertFalse(held.isOver());
            peer.site.release();
            assertEquals(404, held.await().status(), held::toString);
            join(draining);
        }
    }

    @ParameterizedTest
    @EnumSource
    void drainingPeerStillServesCalls(PeerTransport transport) {
        try (PeerRig rig = PeerRig.over(transport, connectingWithin(SURVIVABLE));
                TestPeer peer = new TestPeer()) {
            peer.server.announceDrain();
            PeerRig.await(
                    "GOAWAY on two connections",
                    () -> {
                        PeerFetch fetch = rig.fetch(peer.address()).get("/bytes/1").await();
                        assertEquals(200, fetch.status(), fetch::toString);
                        return rig.pool().counters().connects.sum() > 2;
                    });
        }
    }

    @Test
    void reconnectsToARestartedPeer() {
        try (PeerRig rig = PeerRig.with(withSilenceTimeout(Duration.ofSeconds(1)));
                TestPeer killed = new TestPeer();
                TestPeer back = new TestPeer();
                UdpRelay relay = new UdpRelay(killed.port())) {
            assertEquals(200, rig.fetch(at(relay.port())).get("/bytes/1").await().status());
            relay.to(back.port());
            PeerFetch fetch = rig.fetch(at(relay.port())).get("/bytes/5").await();
            assertEquals(200, fetch.status(), fetch::toString);
            assertEquals(1, back.site.requests.get());
            assertEquals(1, rig.pool().counters().repeats.sum());
            assertEquals(2, rig.pool().counters().connects.sum());
        }
    }

    @Test
    void failsABodyWhenItsPeerIsUnresponsive() {
        try (PeerRig rig = PeerRig.with(withSilenceTimeout(Duration.ofSeconds(1)));
                TestPeer peer = new TestPeer();
                UdpRelay relay = new UdpRelay(peer.port())) {
            PeerFetch fetch =
                    rig.fetch(at(relay.port())).onData(OriginCall::pause).get("/bytes/" + 20 * MIB);
            PeerRig.await("bytes", () -> fetch.received() > 0);
            relay.to(0);
            assertEquals(Kind.TRUNCATED, fetch.await().failure().kind());
            assertEquals("no packet received within 1000 ms", fetch.failure().detail());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSlowResponseDoesNotCountAsSilence(PeerTransport transport) {
        try (PeerRig rig = PeerRig.over(transport, withSilenceTimeout(Duration.ofSeconds(1)));
                TestPeer peer = new TestPeer()) {
            PeerFetch held = rig.fetch(peer.address()).get("/held");
            PeerRig.await("the request", () -> peer.site.heldCount() == 1);
            PeerRig.await(
                    "three probes", () -> held.sinceNanos() > Duration.ofSeconds(2).toNanos());
            assertFalse(held.isOver());
            peer.site.release();
            assertEquals(404, held.await().status(), held::toString);
        }
    }

    @ParameterizedTest
    @EnumSource
    void closesAnIdleConnection(PeerTransport transport) {
        try (TestPeer peer = new TestPeer();
                PeerRig rig =
                        PeerRig.over(
                                transport,
                                ClientOptions.with(
                                        PeerRig.patient(),
                                        new ClientOptions.Times(
                                                LONG, LONG, LONG, LONG, LONG, SHORT)))) {
            assertEquals(200, rig.fetch(peer.address()).get("/bytes/1").await().status());
            PeerRig.await("the close", () -> peer.server.counters().connectionsOpen.sum() == 0);
            assertEquals(200, rig.fetch(peer.address()).get("/bytes/1").await().status());
            assertEquals(2, rig.pool().counters().connects.sum());
        }
    }

    @Test
    void closesAnIdleConnectionForAnotherPeer() {
        PeerOptions one =
                ClientOptions.with(PeerRig.patient(), new ClientOptions.Limits(100, 100, 1));
        try (TestPeer first = new TestPeer();
                TestPeer second = new TestPeer();
                PeerRig rig = PeerRig.with(one)) {
            assertEquals(200, rig.fetch(first.address()).get("/bytes/1").await().status());
            PeerFetch held = rig.fetch(second.address()).get("/held");
            PeerRig.await("the request", () -> second.site.heldCount() == 1);
            PeerFetch third = rig.fetch(first.address()).get("/bytes/1").await();
            assertEquals(Kind.OVERLOADED, third.failure().kind());
            second.site.release();
            assertEquals(404, held.await().status(), held::toString);
        }
    }

    @Test
    void makesNoCallsAfterACancelWhileWaiting() {
        PeerOptions narrow =
                ClientOptions.with(PeerRig.patient(), new ClientOptions.Limits(1, 10, 1));
        try (TestPeer peer = new TestPeer();
                PeerRig rig = PeerRig.with(narrow)) {
            PeerFetch connecting = rig.fetch(peer.address());
            // Start and cancel the call in one event loop task, before the handshake can complete.
            rig.loop().execute(() -> connecting.get("/bytes/1").with(OriginCall::cancel));
            PeerFetch held = rig.fetch(peer.address()).get("/held");
            PeerRig.await("the request", () -> peer.site.heldCount() == 1);
            PeerFetch waiting = rig.fetch(peer.address()).get("/bytes/2");
            waiting.with(OriginCall::cancel);
            PeerFetch next = rig.fetch(peer.address()).get("/bytes/3");
            peer.site.release();
            assertEquals(404, held.await().status(), held::toString);
            assertEquals(3, next.await().received(), next::toString);
            assertEquals(2, peer.site.requests.get());
            assertFalse(connecting.isOver() || waiting.isOver());
            assertEquals(1, rig.pool().counters().connects.sum());
        }
    }

    @ParameterizedTest
    @EnumSource
    void oneClientDoesNotKeepAllStreams(PeerTransport transport) {
        PeerOptions narrow =
                ClientOptions.with(PeerRig.patient(), new ClientOptions.Limits(2, 10, 1));
        try (TestPeer peer = new TestPeer();
                PeerRig rig = PeerRig.over(transport, narrow)) {
            List<PeerFetch> held =
                    List.of(
                            rig.fetch(peer.address()).get("/held"),
                            rig.fetch(peer.address()).get("/held"));
            PeerRig.await("the requests", () -> peer.site.heldCount() == 2);
            PeerFetch other = rig.fetch(peer.address()).by("other").get("/bytes/1").await();
            assertEquals(200, other.status(), other::toString);
            assertEquals(1, held.stream().filter(PeerFetch::isOver).count());
            held.forEach(each -> each.with(OriginCall::cancel));
        }
    }

    @ParameterizedTest
    @EnumSource
    void rejectsCallsAboveTheQueueLimit(PeerTransport transport) {
        PeerOptions narrow =
                ClientOptions.with(PeerRig.patient(), new ClientOptions.Limits(1, 1, 1));
        try (TestPeer peer = new TestPeer();
                PeerRig rig = PeerRig.over(transport, narrow)) {
            PeerFetch held = rig.fetch(peer.address()).get("/held");
            PeerRig.await("the request", () -> peer.site.heldCount() == 1);
            PeerFetch waits = rig.fetch(peer.address()).get("/bytes/1");
            PeerFetch rejected = rig.fetch(peer.address()).get("/bytes/1").await();
            assertEquals(Kind.OVERLOADED, rejected.failure().kind());
            peer.site.release();
            assertEquals(404, held.await().status(), held::toString);
            assertEquals(200, waits.await().status(), waits::toString);
        }
    }

    @ParameterizedTest
    @EnumSource
    void failsAllCallsToAFrozenPeer(PeerTransport transport) {
        // The two calls take all slots, which must not keep the peer from being probed.
        PeerOptions options =
                ClientOptions.with(
                        ClientOptions.with(
                                PeerRig.patient(),
                                new ClientOptions.Times(
                                        SURVIVABLE, LONG, LONG, LONG, Duration.ofSeconds(1), LONG)),
                        new ClientOptions.Limits(2, 1, 1));
        try (PeerRig rig = PeerRig.over(transport, options);
                TestPeer peer = new TestPeer()) {
            PeerRig.await(
                    "a connection",
                    () -> rig.fetch(peer.address()).get("/bytes/1").await().status() == 200);
            PeerFetch begun = rig.fetch(peer.address()).get("/stall/10");
            PeerFetch held = rig.fetch(peer.address()).get("/held");
            PeerRig.await("both calls", () -> begun.received() > 0 && peer.site.heldCount() == 1);
            PeerRig.await("three probes", () -> held.sinceNanos() > SURVIVABLE.toNanos());
            assertFalse(begun.isOver() || held.isOver());

            peer.freeze();

            assertEquals(Kind.TRUNCATED, begun.await().failure().kind());
            assertEquals("no packet received within 1000 ms", begun.failure().detail());
            assertEquals(Kind.UNREACHABLE, held.await().failure().kind());
            assertThat(rig.fetch(peer.address()).get("/bytes/1").await().failure().detail())
                    .startsWith("the peer failed recently");

            peer.thaw();
            PeerRig.await(
                    "a response",
                    () -> rig.fetch(peer.address()).get("/bytes/1").await().status() == 200);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPeerThatRejectsNewConnectionsMayFinishItsResponses(PeerTransport transport) {
        try (PeerRig rig = PeerRig.over(transport, withSilenceTimeout(Duration.ofSeconds(1)));
                TestPeer peer = new TestPeer()) {
            PeerFetch held = rig.fetch(peer.address()).get("/held");
            PeerRig.await("the request", () -> peer.site.heldCount() == 1);
            assertFalse(peer.server.drain(SURVIVABLE));
            peer.site.release();
            assertEquals(404, held.await().status(), held::toString);
        }
    }

    @ParameterizedTest
    @EnumSource
    void cancelingShortResponsesCostsNoConnection(PeerTransport transport) {
        PeerOptions narrow =
                ClientOptions.with(PeerRig.patient(), new ClientOptions.Limits(1, 1, 2));
        try (PeerRig rig = PeerRig.over(transport, narrow);
                TestPeer peer = new TestPeer()) {
            for (int i = 0; i < 120; i++) {
                PeerFetch canceled =
                        rig.fetch(peer.address()).onData(OriginCall::cancel).get("/bytes/40000");
                PeerRig.await("some bytes", () -> canceled.received() > 0);
            }
            assertEquals(5, rig.fetch(peer.address()).get("/bytes/5").await().received());
            assertEquals(1, rig.pool().counters().connects.sum());
        }
    }

    private static PeerOptions connectingWithin(Duration connect) {
        return ClientOptions.with(
                PeerRig.patient(), new ClientOptions.Times(connect, LONG, LONG, LONG, LONG, LONG));
    }

    private static PeerOptions withSilenceTimeout(Duration silence) {
        return ClientOptions.with(
                PeerRig.patient(), new ClientOptions.Times(LONG, LONG, LONG, LONG, silence, LONG));
    }

    private static PeerOptions waiting(Duration head, Duration stall) {
        return ClientOptions.with(
                PeerRig.patient(), new ClientOptions.Times(LONG, LONG, head, stall, LONG, LONG));
    }

    private static PeerAddress at(int port) {
        return new PeerAddress(
                "127.0.0.1", port, Set.of(TestIdentity.shared().certificate().fingerprint()));
    }

    /** Returns a port that the kernel does not assign itself, so that it stays free. */
    private static int freePort() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        String taken = "";
        for (int tries = 0; tries < 100; tries++) {
            int port = ThreadLocalRandom.current().nextInt(20_000, 32_000);
            try (DatagramSocket udp = new DatagramSocket(port, loopback);
                    ServerSocket tcp = new ServerSocket(port, 1, loopback)) {
                assertEquals(udp.getLocalPort(), tcp.getLocalPort());
                return port;
            } catch (BindException inUse) {
                taken = inUse.getMessage();
            }
        }
        throw new IOException("no port is free: " + taken);
    }

    private static void join(Thread thread) {
        try {
            thread.join(LONG);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
