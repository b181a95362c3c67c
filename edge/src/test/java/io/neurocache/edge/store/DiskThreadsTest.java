package io.neurocache.edge.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.testing.LoopEnvironment;
import io.neurocache.slab.Reclaimer;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.Volume;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskThreadsTest {
    @TempDir Path folder;
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Threads threads = new Threads();
    private final Queue<Runnable> wakeUps = new ArrayDeque<>();
    private int finished;

    /** A worker whose tasks wait until the test runs them. */
    private final class ManualWorker implements Worker {
        @Override
        public Future<?> schedule(Runnable task, long delayNanos) {
            wakeUps.add(task);
            return new CompletableFuture<>();
        }

        @Override
        public void close() {
            wakeUps.clear();
        }
    }

    /** Workers that are created while {@code hangs} is set never run their tasks. */
    private final class Threads implements EdgeEnvironment {
        private final EdgeEnvironment working = on(channel);
        private final EdgeEnvironment stuck = on(new EmbeddedChannel());
        boolean hangs;
        boolean isManual;

        private static EdgeEnvironment on(EmbeddedChannel channel) {
            return new LoopEnvironment(channel.eventLoop(), Instant.EPOCH, new Random(0));
        }

        @Override
        public Worker worker(String name) {
            return isManual ? new ManualWorker() : (hangs ? stuck : working).worker(name);
        }

        @Override
        public EdgeClock clock() {
            return working.clock();
        }

        @Override
        public RandomGenerator random() {
            return working.random();
        }
    }

    /** Submits tasks in one iteration of the event loop, and then runs the test's steps. */
    private void withBatch(List<Runnable> tasks, Runnable steps) throws IOException {
        var file = new SlabConfig.Disk(folder.resolve("a"), 8 << 20, false);
        threads.isManual = true;
        try (Slab slab =
                        Slab.open(
                                SlabConfig.of(folder.resolve("a"), List.of(file)),
                                Reclaimer.NEVER);
                DiskThreads disks = new DiskThreads(slab, threads, new EdgeCounters())) {
            DiskThreads.Lane lane = disks.writers(slab.volumes().getFirst());
            for (Runnable task : tasks) {
                lane.execute(
                        task, channel.eventLoop(), () -> finished++, Duration.ofDays(1), () -> {});
            }
            channel.runPendingTasks();
            steps.run();
        }
    }

    private void runNextThread() {
        wakeUps.remove().run();
        channel.runPendingTasks();
    }

    @Test
    void aBatchOfWritesWakesEachThreadOnce() throws IOException {
        withBatch(
                Collections.nCopies(32, () -> {}),
                () -> {
                    assertThat(wakeUps).hasSize(4);
                    runNextThread();
                    assertThat(finished).isEqualTo(32);
                });
    }

    @Test
    void aSlowWriteDoesNotHoldUpItsBatch() throws IOException {
        Runnable slow =
                () -> {
                    runNextThread();
                    assertThat(finished).isEqualTo(2);
                };
        withBatch(List.of(slow, () -> {}, () -> {}), this::runNextThread);
        assertThat(finished).isEqualTo(3);
    }

    @Test
    void everyWriteOfABatchRunsEvenIfAllOfThemFail() throws IOException {
        Runnable failing =
                () -> {
                    throw new IllegalStateException("failed");
                };
        withBatch(
                Collections.nCopies(10, failing),
                () -> {
                    for (int i = 0; i < 10; i++) {
                        assertThrows(IllegalStateException.class, this::runNextThread);
                    }
                    runNextThread();
                    assertThat(finished).isEqualTo(10);
                });
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 0"})
    void abandonsAHungDiskOnlyIfAnotherWorks(int hanging, int givenUp) throws IOException {
        List<SlabConfig.Disk> files =
                Stream.of("a", "b")
                        .map(name -> new SlabConfig.Disk(folder.resolve(name), 8 << 20, false))
                        .toList();
        try (Slab slab = Slab.open(SlabConfig.of(folder.resolve("a"), files), Reclaimer.NEVER);
                DiskThreads disks = new DiskThreads(slab, threads, new EdgeCounters())) {
            threads.hangs = true;
            for (Volume volume : slab.volumes().subList(0, hanging)) {
                // These tasks start all writers of the volume.
                for (int i = 0; i < 100; i++) {
                    disks.writers(volume).execute(() -> {});
                }
            }
            threads.hangs = false;

            for (int i = 0; i < DiskThreads.STALL_CHECKS; i++) {
                assertThat(slab.failures()).isEmpty();
                disks.check();
                channel.runPendingTasks();
            }

            assertThat(slab.failures()).hasSize(givenUp);
            assertThat(slab.volumes().getLast().failure()).isNull();
            assertThat(disks.stalled()).hasSize(hanging - givenUp);
        }
    }
}
