package io.neurocache.edge.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs an event loop, in-memory connections and scripts one at a time, in a deterministic order.
 * The clock advances only when the test is waiting and nothing else can run.
 *
 * <p>Confined to the test's thread. Each script has its own thread only so that it can block in the
 * middle of a method. The test's thread is suspended while a script runs.
 */
final class VirtualTime {
    /** The amount of virtual time after which a wait fails. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    /**
     * The real-time limit for one step of a script. A script reaches it only by blocking outside
     * this class.
     */
    private static final long TURN_SECONDS = 60;

    private final EmbeddedChannel owner = new EmbeddedChannel();
    private final List<MemoryChannel> channels = new ArrayList<>();
    private final List<Script> scripts = new ArrayList<>();
    private final Semaphore testsTurn = new Semaphore(0);
    private @Nullable Script running;
    private boolean isOver;

    private static final class Script {
        final Semaphore turn = new Semaphore(0);
        BooleanSupplier mayContinue = () -> true;
        boolean hasEnded;
    }

    VirtualTime() {
        owner.freezeTime();
    }

    EventLoop loop() {
        return owner.eventLoop();
    }

    void add(MemoryChannel channel) {
        channels.add(channel);
    }

    /** Adds a script, which must not throw. */
    void start(Runnable body) {
        Script script = new Script();
        scripts.add(script);
        Thread.ofVirtual()
                .start(() -> {
                    script.turn.acquireUninterruptibly();
                    try {
                        body.run();
                    } finally {
                        script.hasEnded = true;
                        testsTurn.release();
                    }
                });
    }

    /**
     * Runs other work until a condition holds. May be called by the test and by scripts.
     *
     * @return false if a script is still waiting at the end of the test
     */
    boolean until(BooleanSupplier condition, Supplier<String> state) {
        Script script = running;
        if (script == null) {
            settle();
            long endNanos = nanoTime() + PATIENCE.toNanos();
            while (!condition.getAsBoolean()) {
                assertTrue(nanoTime() < endNanos, () -> "never happens; " + state.get());
                // Check at least once a second, because a condition may depend on the time alone.
                advance(nanoTime() + TimeUnit.SECONDS.toNanos(1));
            }
            return true;
        }
        if (!condition.getAsBoolean() && !isOver) {
            script.mayContinue = condition;
            testsTurn.release();
            script.turn.acquireUninterruptibly();
        }
        return condition.getAsBoolean();
    }

    /** Lets time pass. May be called by the test and by scripts. */
    void pass(Duration duration) {
        long endNanos = nanoTime() + duration.toNanos();
        if (running != null) {
            var _ = loop().schedule(() -> {}, duration.toNanos(), TimeUnit.NANOSECONDS);
            until(() -> nanoTime() >= endNanos, () -> "");
            return;
        }
        settle();
        while (nanoTime() < endNanos) {
            advance(endNanos);
        }
    }

    /** Lets time pass while nothing runs, so that timers fire late. */
    void suspend(Duration duration) {
        settle();
        owner.advanceTimeBy(duration.toNanos(), TimeUnit.NANOSECONDS);
        settle();
    }

    private long nanoTime() {
        return loop().ticker().nanoTime();
    }

    /** Jumps to the next timer, but not beyond a limit. */
    private void advance(long endNanos) {
        long next = owner.runScheduledPendingTasks();
        long left = endNanos - nanoTime();
        long nanos = next < 0 ? left : Math.min(left, next);
        owner.advanceTimeBy(nanos, TimeUnit.NANOSECONDS);
        settle();
    }

    /** Runs everything that can happen without time passing. */
    void settle() {
        boolean hasMoved;
        do {
            owner.runPendingTasks();
            owner.checkException();
            hasMoved = false;
            for (MemoryChannel channel : List.copyOf(channels)) {
                hasMoved |= channel.transfer();
            }
            for (Script script : List.copyOf(scripts)) {
                if (isOver || script.mayContinue.getAsBoolean()) {
                    run(script);
                    hasMoved = true;
                }
            }
            channels.removeIf(channel -> !channel.isOpen());
            scripts.removeIf(script -> script.hasEnded);
        } while (hasMoved || owner.hasPendingTasks());
    }

    private void run(Script script) {
        running = script;
        script.turn.release();
        try {
            boolean isBack = testsTurn.tryAcquire(TURN_SECONDS, TimeUnit.SECONDS);
            assertTrue(isBack, "a script blocks; it may only wait through its Conversation");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while a script runs", e);
        } finally {
            running = null;
        }
    }

    /** Closes all connections, and lets the scripts end. */
    void end() {
        for (MemoryChannel channel : List.copyOf(channels)) {
            var _ = channel.close();
        }
        isOver = true;
        settle();
    }
}
