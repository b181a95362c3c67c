package io.neurocache.testing;

/**
 * Lets one test have a short form for every build and a long form for {@code -Pfull}.
 *
 * <p>The short form must still reach the behavior that the test is named for. The long form only
 * adds repetitions or data.
 */
public final class TestSize {
    private static final boolean IS_FULL = Boolean.getBoolean("tests.full");

    private TestSize() {}

    /** Returns {@code full} in a build with {@code -Pfull}, and {@code usual} in any other. */
    public static <T> T of(T usual, T full) {
        return IS_FULL ? full : usual;
    }
}
