package io.neurocache.base;

/**
 * Assertions that are always enabled.
 *
 * <p>A check that holds costs one comparison. Messages are constants, so nothing is built before a
 * check fails.
 */
public final class Check {
    private Check() {}

    /** Throws {@link IllegalArgumentException} if an argument is invalid. */
    public static void argument(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Like {@link #argument(boolean, String)}, with the invalid number in the message. */
    public static void argument(boolean holds, String message, long value) {
        if (!holds) {
            throw new IllegalArgumentException(message + ": " + value);
        }
    }

    /** Throws {@link IllegalStateException} if a method was called at the wrong time. */
    public static void state(boolean holds, String message) {
        if (!holds) {
            throw new IllegalStateException(message);
        }
    }

    /** Throws {@link InvariantViolation} if an internal invariant is broken. */
    public static void invariant(boolean holds, String message) {
        if (!holds) {
            throw new InvariantViolation(message);
        }
    }

    /** Like {@link #invariant(boolean, String)}, with the number in the message. */
    public static void invariant(boolean holds, String message, long value) {
        if (!holds) {
            throw new InvariantViolation(message + ": " + value);
        }
    }

    /** Throws {@link InvariantViolation} on any thread but the owner. */
    public static void thread(Thread owner, String message) {
        if (Thread.currentThread() != owner) {
            throw new InvariantViolation(message);
        }
    }
}
