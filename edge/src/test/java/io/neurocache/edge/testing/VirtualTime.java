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
 * An event loop, connections in memory and scripts, of which only one runs at a time, always in the
 * same order. Time passes only while the test waits for something and nothing else can happen.
 *
 * <p>Confined to the test's thread. A script has a thread only so that it can wait in the middle of
 * a method: the test's thread stands still while it runs.
 */
final class VirtualTime {
    /** After this much virtual time, what a test waits for is not expected any more. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    /** In real time. Only a script that blocks on something else than this class needs as long. */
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
     * Lets the others run until a condition holds. May be called by the test and by scripts.
     *
     * @return false if a script still waits at the end of the test
     */
    boolean until(BooleanSupplier condition, Supplier<String> state) {
        Script script = running;
        if (script == null) {
            settle();
            long endNanos = nanoTime() + PATIENCE.toNanos();
            while (!condition.getAsBoolean()) {
                assertTrue(nanoTime() < endNanos, () -> "never happens; " + state.get());
                advance(endNanos);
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
