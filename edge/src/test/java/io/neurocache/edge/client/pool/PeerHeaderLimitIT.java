package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.client.message.RequestSection;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.server.Leaks;
import io.neurocache.edge.server.limits.ServerLimits;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests that requests stay within the header limit that a peer announces. */
@ExtendWith(Leaks.class)
@Tag("long")
class PeerHeaderLimitIT {
    private static final long LIMIT_BYTES = 4096;

    @Test
    void sendsOnlyRequestsThatThePeerAccepts() {
        ServerLimits limits = ServerLimits.of(new Limits(Map.of(Limit.MAX_HEADER, LIMIT_BYTES)));
        try (TestPeer peer = new TestPeer(0, options -> options.withLimits(limits));
                PeerRig rig = PeerRig.usual()) {
            // The last character has one of the longest Huffman codes.
            for (String character : "aZ9%&*,-./:;=_!\\{ù".split("", 0)) {
                long room = LIMIT_BYTES - sizeWith("");
                String longest =
                        character.repeat((int) (room / (sizeWith(character) - sizeWith(""))));

                PeerFetch fitting = rig.fetch(peer.address()).get("/bytes/1", "x", longest).await();
                assertThat(fitting.status()).as(fitting::toString).isEqualTo(200);
                PeerFetch tooLarge =
                        rig.fetch(peer.address()).get("/bytes/1", "x", longest + character).await();
                assertThat(tooLarge.failure().detail()).contains("too large for this peer");
            }
            assertThat(rig.pool().counters().connects.sum()).isEqualTo(1);
        }
    }

    private static long sizeWith(String value) {
        return RequestSection.maxHttp3Bytes(PeerRig.get("/bytes/1", "x", value));
    }
}
