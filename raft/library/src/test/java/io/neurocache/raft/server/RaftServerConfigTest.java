package io.neurocache.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests how the heap limits the number of clients. */
class RaftServerConfigTest {
    @Test
    void aSmallHeapAdmits10000Clients() {
        assertThat(RaftServerConfig.clientsWithin(56 << 20, 10_094)).isEqualTo(10_094);
    }

    @Test
    void idleClientsCannotFillTheHeap() {
        assertThat(RaftServerConfig.clientsWithin(48 << 20, 12_000)).isEqualTo(8192);
        assertThat(RaftServerConfig.clientsWithin(24 << 20, 12_000)).isEqualTo(512);
    }
}
