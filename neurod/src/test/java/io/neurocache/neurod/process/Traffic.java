package io.neurocache.neurod.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** One kind of client. For one thread, then for another. */
abstract class Traffic implements AutoCloseable {
    final SplittableRandom random = new SplittableRandom(getClass().getName().hashCode());
    private final List<String> failures = new ArrayList<>();
    private long count;

    /** Does one thing, and throws what an ordinary client must never see. */
    abstract void once() throws Exception;

    /** Does one thing, and records a failure. */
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
