package io.neurocache.cluster.sim;

import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.check.Violation;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Virtual time: runs events in the order of time and sequence. Single-threaded. */
public final class World {
    /** A microsecond in nanoseconds. */
    public static final long MICRO = 1_000;

    /** A millisecond in nanoseconds. */
    public static final long MILLI = 1_000_000;

    /** A second in nanoseconds. */
    public static final long SECOND = 1_000_000_000;

    private record Event(long nanos, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(nanos, other.nanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    private final Queue<Event> events = new PriorityQueue<>();
    private final @Nullable Consumer<String> tracer;
    private @Nullable Violation violation;
    private long nowNanos;
    private long planned;
    private long happened;
    private long digest;

    World(@Nullable Consumer<String> tracer) {
        this.tracer = tracer;
    }

    /** Returns the time since the start. Servers have their own clocks. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Returns the number of events so far. */
    long events() {
        return happened;
    }

    /** Returns a digest of everything that has happened. */
    long digest() {
        return digest;
    }

    /** Adds an observation to the digest. */
    public void note(long seen) {
        digest = SimRandom.mix(digest * 31 + seen);
    }

    /** Prints a line if the run is replayed. */
    public void trace(String line) {
        if (tracer != null) {
            tracer.accept("%.6f %s".formatted((double) nowNanos / SECOND, line));
        }
    }

    /** Returns whether the run is replayed. */
    public boolean isTraced() {
        return tracer != null;
    }

    /** Schedules an action for a time since the start. */
    public void at(long nanos, Runnable action) {
        events.add(new Event(Math.max(nanos, nowNanos), planned++, action));
    }

    /** Schedules an action. */
    public void after(long delayNanos, Runnable action) {
        at(nowNanos + delayNanos, action);
    }

    /** Ends the run. Does not throw, because an event loop would catch it. */
    public void violated(String rule, String what) {
        if (violation == null) {
            violation = new Violation(rule, what);
        }
    }

    /** Runs the next event. */
    public void step() {
        Event next = events.remove();
        nowNanos = next.nanos;
        happened++;
        note(next.nanos);
        try {
            next.action.run();
        } catch (Violation e) {
            // Record the violation here. A writer that is blocked on a full disk also runs events,
            // and would report it as its own failure.
            violation = violation == null ? e : violation;
        }
        if (violation != null) {
            throw violation;
        }
    }

    /** An action that is due at the earliest time requested since it last ran. */
    final class Alarm {
        private final Runnable action;
        private long atNanos = Long.MAX_VALUE;

        Alarm(Runnable action) {
            this.action = action;
        }

        void ring(long nanos) {
            long due = Math.max(nanos, nowNanos);
            if (due < atNanos) {
                atNanos = due;
                at(due, () -> ringing(due));
            }
        }

        void cancel() {
            atNanos = Long.MAX_VALUE;
        }

        private void ringing(long nanos) {
            if (nanos == atNanos) {
                atNanos = Long.MAX_VALUE;
                action.run();
            }
        }
    }
}
