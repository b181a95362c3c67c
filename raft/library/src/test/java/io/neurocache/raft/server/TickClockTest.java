package io.neurocache.raft.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.raft.auth.PortSecurity;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class TickClockTest {
    private static final long TICK = Duration.ofMillis(10).toNanos();

    private final TickClock clock =
            new TickClock(
                    RaftServerConfig.of(
                            1,
                            new InetSocketAddress(0),
                            List.of(),
                            Path.of("unused"),
                            PortSecurity.NONE,
                            Duration.ZERO),
                    0);

    @Test
    void countsWholeTicksAndKeepsTheRest() {
        assertEquals(0, clock.elapsedTicks(TICK - 1));
        assertEquals(1, clock.elapsedTicks(TICK + 1));
        assertEquals(1, clock.elapsedTicks(2 * TICK));
        assertEquals(2, clock.elapsedTicks(4 * TICK));
    }

    @Test
    void limitsTheTicksAfterAPause() {
        assertEquals(TickClock.MAX_AT_ONCE, clock.elapsedTicks(60 * TICK));
        assertEquals(0, clock.elapsedTicks(60 * TICK));
        assertEquals(1, clock.elapsedTicks(61 * TICK));
    }
}
