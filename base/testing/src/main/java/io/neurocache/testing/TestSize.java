package io.neurocache.testing;

import java.util.List;

/**
 * Lets a test run a short version in normal builds and a longer version with {@code -Pfull}.
 *
 * <p>The short version must still exercise the behavior that the test's name describes. The long
 * version only adds more iterations or more data.
 */
public final class TestSize {
    private static final boolean IS_FULL = Boolean.getBoolean("tests.full");
    private static final boolean OMITS_LONG_TESTS =
            List.of(System.getProperty("tests.excluded", "").split(",")).contains("long");

    private TestSize() {}

    /**
     * Returns whether the build leaves out the tests tagged "long", as a plain {@code verify} does.
     */
    public static boolean omitsLongTests() {
        return OMITS_LONG_TESTS;
    }

    /** Returns {@code full} if the build runs with {@code -Pfull}, and {@code usual} otherwise. */
    public static <T> T of(T usual, T full) {
        return IS_FULL ? full : usual;
    }
}
