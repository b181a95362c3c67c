package io.neurocache.edge.workarounds;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.Version;
import org.junit.jupiter.api.Test;

/** Guards the workarounds for problems that cannot be reproduced in a deterministic test. */
class NettyVersionTest {
    /** quiche is compiled into Netty's native library, so this also pins its version. */
    @Test
    void upgradeRequiresReviewOfUntestedWorkarounds() {
        assertThat(Version.identify().values())
                .extracting(Version::artifactVersion)
                .as(
                        "recheck the pinned entries of docs/internals/workarounds.md, then update"
                                + " this test")
                .containsOnly("4.2.22.Final");
    }
}
