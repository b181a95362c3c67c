package io.neurocache.edge.client.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.server.Leaks;
import io.neurocache.edge.server.Pattern;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests resuming a body from another peer, over real sockets. */
@ExtendWith(Leaks.class)
@Tag("long")
class ResumingIT {
    private static final int LENGTH = 5_000_001;

    @Test
    void resumesABodyFromAnotherPeer() {
        try (PeerRig rig = PeerRig.usual();
                TestPeer dies = new TestPeer();
                TestPeer lives = new TestPeer()) {
            PeerFetch fetch = rig.fetch(dies.address());
            fetch.onData(OriginCall::pause)
                    .resuming(
                            List.of(refusing(dies), dies.address(), lives.address()),
                            "/bytes/" + LENGTH);
            PeerRig.await("the first bytes", () -> fetch.received() > 0);
            dies.server.close();
            fetch.onData(_ -> {}).with(OriginCall::resume).await();
            assertEquals(LENGTH, fetch.received(), fetch::toString);
            assertEquals(Pattern.sum(Pattern.of(LENGTH)), fetch.sum());
            assertTrue(lives.site.bytesPassed.get() < LENGTH, "only the rest is requested");
            assertEquals(1, dies.site.requests.get());
        }
    }

    @Test
    void triesTheNextPeerIfOneDoesNotHaveTheObject() {
        try (PeerRig rig = PeerRig.usual();
                TestPeer one = new TestPeer();
                TestPeer two = new TestPeer()) {
            PeerFetch fetch = rig.fetch(one.address());
            fetch.resuming(List.of(one.address(), two.address()), "/absent").await();
            assertEquals(
                    "the upstream could not supply the object: status 404",
                    fetch.failure().detail());
            assertEquals(1, two.site.requests.get());
        }
    }

    /** Uses a port that the system never assigns, because another test could take a freed one. */
    private static PeerAddress refusing(TestPeer like) {
        return new PeerAddress("127.0.0.1", 1, Set.copyOf(like.address().accepted()));
    }
}
