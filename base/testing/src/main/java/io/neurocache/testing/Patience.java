package io.neurocache.testing;

import java.time.Duration;

/**
 * The time limits of tests that use real threads, sockets or processes. They only end a test that
 * would otherwise hang, so they are generous: a passing test never waits for them.
 */
public final class Patience {
    /**
     * How long a test waits for something that must happen. It is less than the minute after which
     * the edge closes an idle connection, so that such a close cannot make a test pass.
     */
    public static final int SECONDS = 50;

    /** {@link #SECONDS} in milliseconds, for sockets. */
    public static final int MILLIS = SECONDS * 1_000;

    /** {@link #SECONDS} as a duration. */
    public static final Duration WAIT = Duration.ofSeconds(SECONDS);

    /**
     * The limit for a whole test, which may wait several times. It is meant for {@code @Timeout}.
     */
    public static final int TEST_SECONDS = 300;

    /** The value for a timeout of the tested code that must not expire during a test. */
    public static final Duration NEVER = Duration.ofSeconds(TEST_SECONDS);

    private Patience() {}
}
