package io.neurocache.edge.cache.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerChecksumTest {
    @Test
    void aSmallMissReachesAPeerWithItsChecksumInTheHeaders(@TempDir Path folder) throws Exception {
        String response =
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nContent-Length: 2\r\n\r\nok";
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(response));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            String peer = rig.expectPeer(rig.edge().routes().all().getFirst().route().identity());

            assertThat(rig.ask("GET", "a", "/p", peer))
                    .contains(", fetched, crc=")
                    .doesNotContainIgnoringCase("Trailer")
                    .endsWith("ok");
        }
    }
}
