package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.PeerAddress;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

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

    @Test
    void rejectsAnotherKey() {
        try (PeerRig rig = PeerRig.usual()) {
            PeerFetch fetch = rig.fetch(accepting(Set.of(ANOTHER))).get("/bytes/1").await();
            assertEquals(Kind.UNTRUSTED, fetch.failure().kind());
            assertEquals(
                    "TLS: the peer's key "
                            + OURS
                            + " is not in the Raft log; this is normal while a node is being"
                            + " replaced",
                    fetch.failure().detail());
            assertEquals(0, peer.site.requests.get());
        }
    }

    @Test
    void acceptsEitherOfTwoKeys() {
        try (PeerRig rig = PeerRig.usual()) {
            PeerFetch fetch = rig.fetch(accepting(Set.of(ANOTHER, OURS))).get("/bytes/1").await();
            assertEquals(200, fetch.status(), fetch::toString);
        }
    }

    @Test
    void checksTheKeyOnEachConnection() {
        try (PeerRig rig = PeerRig.usual()) {
            rig.fetch(peer.address()).get("/bytes/1").await();
            PeerFetch fetch = rig.fetch(accepting(Set.of(ANOTHER))).get("/bytes/1").await();
            assertEquals(Kind.UNTRUSTED, fetch.failure().kind());
        }
    }

    @Test
    void rejectsAnExpiredCertificate() {
        Instant later = Instant.now().plus(Duration.ofDays(30));
        String detail = refusal(InstantSource.fixed(later));
        assertThat(detail).startsWith("TLS: the peer's certificate expired at ");
    }

    @Test
    void rejectsACertificateThatIsNotValidYet() {
        Instant earlier = Instant.now().minus(Duration.ofDays(2));
        String detail = refusal(InstantSource.fixed(earlier));
        assertThat(detail).startsWith("TLS: the peer's certificate is not valid before ");
    }

    @Test
    void acceptsANewCertificateWithAClockOneDayBehind() {
        InstantSource slow = InstantSource.offset(InstantSource.system(), Duration.ofDays(-1));
        try (PeerRig rig = new PeerRig(PeerRig.patient(), slow, IoThreads.Transport.BEST)) {
            assertThat(rig.fetch(peer.address()).get("/bytes/1").await().status()).isEqualTo(200);
        }
    }

    @Test
    void closesConnectionsToRemovedPeers() {
        try (PeerRig rig = PeerRig.usual()) {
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

    private String refusal(InstantSource clock) {
        try (PeerRig rig = new PeerRig(PeerRig.patient(), clock, IoThreads.Transport.BEST)) {
            PeerFetch fetch = rig.fetch(peer.address()).get("/bytes/1").await();
            assertEquals(Kind.UNTRUSTED, fetch.failure().kind());
            return fetch.failure().detail();
        }
    }
}
