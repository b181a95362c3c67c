package io.neurocache.edge.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.slab.Reclaimer;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the slab's clock across process restarts, reboots and system suspends. */
class SteadyClockTest {

    private static final long START = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;

    @TempDir Path folder;

    private final Host host = new Host();

    private static final class Host implements EdgeClock {
        long wall = START;
        long uptime = HOUR;
        long boot = 1;
        long nanos;
        int uptimeReadings;

        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public long millis() {
            return wall;
        }

        @Override
        public long bootId() {
            return boot;
        }

        @Override
        public long uptimeMillis() {
            uptimeReadings++;
            return uptime;
        }

        void reboot() {
            boot++;
            uptime = 5 * HOUR;
        }
    }

    /** Simulates a process that runs the given action, and returns its last clock reading. */
    private long run(Runnable event) throws IOException {
        SlabConfig config = SlabConfig.of(folder.resolve("slab"), SlabConfig.MIN_SIZE_BYTES);
        try (Slab slab = Slab.open(config, Reclaimer.NEVER)) {
            SteadyClock clock = new SteadyClock(host, slab.volumes());
            event.run();
            clock.update();
            return clock.millis();
        }
    }

    private long run() throws IOException {
        return run(() -> {});
    }

    @ParameterizedTest
    @ValueSource(ints = {-100, 100})
    void ignoresAClockAdjustmentBetweenRestarts(int hours) throws IOException {
        run();
        host.wall += hours * HOUR;
        host.uptime += 5_000;
        assertThat(run()).isEqualTo(START + 5_000);
    }

    @Test
    void rebootCountsDowntimeButNotClockAdjustments() throws IOException {
        run(() -> host.wall += 100 * HOUR);
        host.reboot();
        host.wall += HOUR;
        assertThat(run()).isEqualTo(START + HOUR);
    }

    @Test
    void bootingIn1970DoesNotTurnTimeBack() throws IOException {
        run();
        host.reboot();
        host.wall = 0;
        assertThat(run()).isBetween(START, START + HOUR);
    }

    @Test
    void theFirstReaderAfterASuspendCatchesUpWithoutATimer() {
        SteadyClock clock = new SteadyClock(host, List.of());
        host.nanos += 1_000_000_000;
        host.uptime += HOUR;
        host.uptimeReadings = 0;
        assertThat(clock.millis()).isEqualTo(START + HOUR);
        assertThat(clock.millis()).isEqualTo(START + HOUR);
        assertThat(host.uptimeReadings).isOne();
    }

    @Test
    void countsSuspendedTime() throws IOException {
        assertThat(run(() -> host.uptime += HOUR)).isEqualTo(START + HOUR);
    }
}
