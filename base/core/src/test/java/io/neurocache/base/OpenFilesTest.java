package io.neurocache.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class OpenFilesTest {
    @Test
    void reservesFileDescriptorsForTheNode() {
        for (long limit = 256; limit < 1L << 40; limit += limit / 3) {
            OpenFiles files = new OpenFiles(limit);
            long sockets =
                    (long) files.raftHandshakes()
                            + files.raftClients()
                            + files.httpClients()
                            + files.originSockets();
            assertTrue(limit - sockets >= Math.min(limit / 3, 750), "at a limit of " + limit);
        }
    }

    @Test
    void raftClientsGetOnlyTheDescriptorsThatHttpClientsLeaveUnused() {
        OpenFiles files = new OpenFiles(20_000);
        int shared = files.httpClients() + files.raftClients();
        for (int http = 1; http <= 20_000; http++) {
            assertEquals(shared, Math.min(http, files.httpClients()) + files.raftClients(http));
        }
        assertEquals(2_500, files.raftClients(0));
        assertEquals(10_094, files.raftClients(400));
        assertEquals(12_000, new OpenFiles(65_536).raftClients(400));
    }

    @Test
    void handshakeLimitScalesWithTheFileLimit() {
        assertEquals(64, new OpenFiles(1024).raftHandshakes());
        assertEquals(512, new OpenFiles(524_288).raftHandshakes());
    }
}
