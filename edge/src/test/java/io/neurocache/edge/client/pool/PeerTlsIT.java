package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.edge.server.IoThreads;
import io.neurocache.edge.server.Leaks;
import io.neurocache.edge.server.TestIdentity;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which peers are trusted. */
@ExtendWith(Leaks.class)
@Tag("long")
class PeerTlsIT {
    private static final KeyFingerprint OURS = TestIdentity.shared().certificate().fingerprint();
    private static final KeyFingerprint ANOTHER = new KeyFingerprint("A".repeat(43) + "=");

    private final TestPeer peer = new TestPeer();

    @AfterEach
    void close() {
        peer.close();
    }

    @ParameterizedTest
    @EnumSource
    void rejectsAnotherKey(PeerTransport transport) {
        try (PeerRig rig = PeerRig.over(transport)) {
            PeerFetch fetch = rig.fetch(accepting(Set.of(ANOTHER))).get("/bytes/1").await();
            assertEquals(Kind.UNTRUSTED, fetch.failure().kind());
            assertEquals(
                    "TLS: the peer's key "
                            + OURS
                            + " is not in the Raft log; this is normal while a node is being"
                            + " replaced",
                    fetch.failure().detail());
            assertEquals(0, peer.site.requests.get());
            assertThat(
                            rig.fetch(accepting(Set.of(ANOTHER)))
                                    .get("/bytes/1")
                                    .await()
                                    .failure()
                                    .detail())
                    .startsWith("the peer failed recently");
        }
    }

    @ParameterizedTest
    @EnumSource
    void acceptsEitherOfTwoKeys(PeerTransport transport) {
        try (PeerRig rig = PeerRig.over(transport)) {
            PeerFetch fetch = rig.fetch(accepting(Set.of(ANOTHER, OURS))).get("/bytes/1").await();
            assertEquals(200, fetch.status(), fetch::toString);
        }
    }

    @ParameterizedTest
    @EnumSource
    void checksTheKeyOnEachConnection(PeerTransport transport) {
        try (PeerRig rig = PeerRig.over(transport)) {
            rig.fetch(peer.address()).get("/bytes/1").await();
            PeerFetch fetch = rig.fetch(accepting(Set.of(ANOTHER))).get("/bytes/1").await();
            assertEquals(Kind.UNTRUSTED, fetch.failure().kind());
        }
    }

    @ParameterizedTest
    @EnumSource
    void rejectsAnExpiredCertificate(PeerTransport transport) {
        Instant later = Instant.now().plus(Duration.ofDays(30));
        String detail = refusal(transport, InstantSource.fixed(later));
        assertThat(detail).startsWith("TLS: the peer's certificate expired at ");
    }

    @ParameterizedTest
    @EnumSource
    void rejectsACertificateThatIsNotValidYet(PeerTransport transport) {
        Instant earlier = Instant.now().minus(Duration.ofDays(2));
        String detail = refusal(transport, InstantSource.fixed(earlier));
        assertThat(detail).startsWith("TLS: the peer's certificate is not valid before ");
    }

    @ParameterizedTest
    @EnumSource
    void acceptsANewCertificateWithAClockOneDayBehind(PeerTransport transport) {
        InstantSource slow = InstantSource.offset(InstantSource.system(), Duration.ofDays(-1));
        try (PeerRig rig =
                new PeerRig(
                        PeerRig.patient().withTransport(transport),
                        slow,
                        IoThreads.Transport.BEST)) {
            assertThat(rig.fetch(peer.address()).get("/bytes/1").await().status()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @EnumSource
    void closesConnectionsToRemovedPeers(PeerTransport transport) {
        try (PeerRig rig = PeerRig.over(transport)) {
            PeerAddress address = peer.address();
            rig.fetch(address).get("/bytes/1").await();
            PeerFetch held = rig.fetch(address).get("/held");
            PeerRig.await("the request", () -> peer.site.heldCount() == 1);
            rig.pool().retain(List.of());
            peer.site.release();
            assertEquals(404, held.await().status(), held::toString);
            PeerRig.await(
                    "the end of the connection",
                    () -> peer.server.counters().connectionsOpen.sum() == 0);
        }
    }

    private PeerAddress accepting(Set<KeyFingerprint> keys) {
        return new PeerAddress("127.0.0.1", peer.port(), keys);
    }

    private String refusal(PeerTransport transport, InstantSource clock) {
        try (PeerRig rig =
                new PeerRig(
                        PeerRig.patient().withTransport(transport),
                        clock,
                        IoThreads.Transport.BEST)) {
            PeerFetch fetch = rig.fetch(peer.address()).get("/bytes/1").await();
            assertEquals(Kind.UNTRUSTED, fetch.failure().kind());
            return fetch.failure().detail();
        }
    }
}
