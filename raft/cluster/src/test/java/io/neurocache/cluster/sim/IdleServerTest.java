package io.neurocache.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.base.Heartbeat;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests a server that is the only member of its cluster and has had nothing to do for a while. */
@ExtendWith(QuietLogs.class)
class IdleServerTest {
    private LeasedCluster cluster;
    private int id;

    @BeforeEach
    void becomeIdle(@TempDir Path directory) {
        cluster = new LeasedCluster(directory);
        id = cluster.leader();
        for (int other : List.of(id % 3 + 1, (id + 1) % 3 + 1)) {
            cluster.leave(other);
            cluster.crash(other);
        }
        cluster.run(30);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Runs for some time, and returns the number of seconds in which the server ticked. */
    private int secondsWithTicks(int seconds) {
        Heartbeat loop = cluster.vitals(id).heartbeats().getFirst();
        loop.check();
        int count = 0;
        for (int i = 0; i < seconds; i++) {
            runWatchdogForOneSecond();
            assertThat(cluster.vitals(id).stall()).isEmpty();
            assertThat(cluster.isLeased(id)).as("holds a lease").isTrue();
            count += loop.ageSeconds() == 0 ? 1 : 0;
        }
        return count;
    }

    private void runWatchdogForOneSecond() {
        cluster.run(1);
        cluster.vitals(id).heartbeats().forEach(Heartbeat::check);
    }

    @Test
    void ticksRarelyButKeepsItsLeaseUntilAWriteWakesIt() {
        assertThat(secondsWithTicks(30)).isBetween(11, 13);
        double start = cluster.seconds();

        assertThat(cluster.purge().pending()).isEmpty();

        assertThat(cluster.seconds() - start).isLessThan(0.3);
        assertThat(secondsWithTicks(10)).isEqualTo(10);
    }

    @Test
    void savesItsLeaseOncePerRenewal() {
        int before = cluster.leaseSaves(id);
        cluster.run(30);
        assertThat(cluster.leaseSaves(id) - before).isBetween(11, 13);
    }

    @Test
    void staysAwakeOnceItHasAnotherMember() {
        cluster.addGuest();

        assertThat(secondsWithTicks(20)).isEqualTo(20);
        assertThat(cluster.isLeased(LeasedCluster.GUEST)).isTrue();
    }

    @Test
    void detectsAHangingDiskAndLosesItsLeaseOnTime() {
        cluster.hangDisk(id);

        for (int i = 0; i < 10; i++) {
            runWatchdogForOneSecond();
        }
        assertThat(cluster.isLeased(id)).isFalse();
        runWatchdogForOneSecond();
        runWatchdogForOneSecond();
        assertThat(cluster.vitals(id).stall()).contains("disk");
    }
}
