package io.neurocache.neurod.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** One kind of client. Only one thread may use it at a time. */
abstract class Traffic implements AutoCloseable {
    final SplittableRandom random = new SplittableRandom(getClass().getName().hashCode());
    private final List<String> failures = new ArrayList<>();
    private long count;

    /** Performs one operation. Throws on any error that an ordinary client should never see. */
    abstract void once() throws Exception;

    /** Performs one operation and records any failure. */
    final void step() {
        try {
            once();
        } catch (Exception | AssertionError failed) {
            failures.add(this + ": " + failed);
        }
        count++;
    }

    /** Returns what went wrong. */
    final List<String> failures() {
        return failures;
    }

    /** Returns how often it ran. */
    final long count() {
        return count;
    }

    @Override
    public void close() throws IOException {}

    @Override
    public String toString() {
        return getClass().getSimpleName() + " " + count;
    }
}
