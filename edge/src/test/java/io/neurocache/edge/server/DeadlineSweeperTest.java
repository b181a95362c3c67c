package io.neurocache.edge.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.server.DeadlineSweeper.DeadlineCheck;
import io.neurocache.testing.MayLogError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DeadlineSweeperTest {
    @Test
    void sweepsOnlyWhileThereAreChecks() {
        var clock = new AtomicLong();
        List<Runnable> scheduled = new ArrayList<>();
        var sweeper = new DeadlineSweeper(10, clock::get, scheduled::add);
        List<Long> sweeps = new ArrayList<>();
        DeadlineCheck check = DeadlineCheck.of(sweeps::add);

        for (long start : List.of(100L, 900L)) {
            clock.set(start);
            sweeper.add(check);
            sweeper.remove(check);
            sweeper.add(check);
            clock.addAndGet(10);
            scheduled.removeFirst().run();
            sweeper.remove(check);
            scheduled.removeFirst().run();
            assertEquals(List.of(), scheduled);
        }

        assertEquals(List.of(110L, 910L), sweeps);
    }

    @Test
    @MayLogError("planted")
    void aCheckThatThrowsIsRemovedAndTheOthersContinue() {
        DeadlineSweeper sweeper = new DeadlineSweeper(1, () -> 0, _ -> {});
        List<String> checked = new ArrayList<>();
        sweeper.add(DeadlineCheck.of(_ -> checked.add("good")));
        sweeper.add(
                DeadlineCheck.of(_ -> {
                    checked.add("bad");
                    throw new IllegalStateException("planted");
                }));

        sweeper.run();
        sweeper.run();

        assertEquals(List.of("bad", "good", "good"), checked);
    }

    @Test
    void skipsAtMostOneSweepAfterALoopStall() {
        var clock = new AtomicLong();
        var sweeper = new DeadlineSweeper(10, clock::get, _ -> {});
        List<Long> sweeps = new ArrayList<>();
        sweeper.add(DeadlineCheck.of(sweeps::add));

        for (long now : List.of(10L, 500L, 510L, 600L, 700L)) {
            clock.set(now);
            sweeper.run();
        }

        assertEquals(List.of(10L, 510L, 700L), sweeps);
    }
}
