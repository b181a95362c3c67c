package io.neurocache.edge.store.compression;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.store.compression.Lane.Position;
import io.neurocache.edge.store.compression.WorkBudget.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Tests the order of a lane's work, and the budget that paces it. */
class LaneTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long FLOODED = 1;
    private static final long QUIET = 2;

    private final Queue<Runnable> due = new ArrayDeque<>();
    private final List<Long> done = new ArrayList<>();
    private long nowNanos;
    private final WorkBudget budget = new WorkBudget(() -> nowNanos);
    private final Lane lane = new Lane(new ManualWorker(), budget, Kind.QUICK);

    private final class ManualWorker implements Worker {
        @Override
        public Future<?> schedule(Runnable task, long delayNanos) {
            due.add(() -> {
                nowNanos += delayNanos;
                task.run();
            });
            return new CompletableFuture<>();
        }

        @Override
        public void close() {
            due.clear();
        }
    }

    private void add(long route, long object, Position position) {
        lane.add(
                route,
                object,
                position,
                () -> {
                    done.add(object);
                    nowNanos += SECOND;
                });
    }

    private void flood(Position position) {
        for (long object = 0; object < 2 * Lane.MAX_WAITING; object++) {
            add(FLOODED, object, position);
        }
    }

    private void runAll() {
        while (!due.isEmpty()) {
            due.remove().run();
        }
    }

    @Test
    void aFloodedRouteLosesItsOwnWorkAndLetsOthersHaveATurn() {
        flood(Position.FIRST);
        add(QUIET, -1, Position.LAST);
        flood(Position.FIRST);
        runAll();
        assertThat(done).hasSize(Lane.MAX_WAITING).element(Lane.TURN).isEqualTo(-1L);
    }

    @Test
    void aRequestedObjectOvertakesAFloodOnItsOwnRoute() {
        flood(Position.LAST);
        assertThat(lane.promote(-1)).isFalse();
        add(FLOODED, -1, Position.FIRST);
        assertThat(lane.promote(500)).isTrue();
        runAll();
        assertThat(done).startsWith(500L, -1L, 0L).doesNotHaveDuplicates();
    }

    @Test
    void steadyWorkTakesHalfOfTheTimeAndIsAllDoneInTheEnd() {
        flood(Position.LAST);
        runAll();
        assertThat(done).hasSize(Lane.MAX_WAITING);
        assertThat(nowNanos / SECOND).isBetween(2L * Lane.MAX_WAITING - 45, 2L * Lane.MAX_WAITING);
    }

    @Test
    void idleTimeIsSavedUpOnlyToALimit() {
        nowNanos += Duration.ofDays(1).toNanos();
        budget.charge(Kind.SLOW, 59 * SECOND);
        assertThat(budget.delayNanos(Kind.SLOW)).isZero();
        budget.charge(Kind.SLOW, SECOND);
        assertThat(budget.delayNanos(Kind.SLOW)).isPositive();
    }

    @Test
    void quickWorkIsPaidForBeforeSlowWork() {
        budget.charge(Kind.SLOW, 61 * SECOND);
        assertThat(budget.delayNanos(Kind.QUICK)).isZero();
        budget.charge(Kind.QUICK, 21 * SECOND);

        nowNanos += 4 * SECOND;
        assertThat(budget.delayNanos(Kind.QUICK)).isZero();
        assertThat(budget.delayNanos(Kind.SLOW) / SECOND).isEqualTo(40);
    }
}
