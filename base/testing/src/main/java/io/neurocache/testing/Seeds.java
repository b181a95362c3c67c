package io.neurocache.testing;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the seeds for a randomized test. There are three modes:
 *
 * <ul>
 *   <li>A normal build runs seeds 1, 2, 3 and so on, followed by the seeds listed for the test in
 *       the module's {@code src/test/regression-seeds.txt}. These seeds are fixed so that a build
 *       does not fail by chance on a bug unrelated to the change being tested. A build that leaves
 *       out the long tests, or has {@code -Dseeds.sample=true}, runs only the first tenth of the
 *       consecutive seeds of a {@link SeededTest}.
 *   <li>With {@code -Dseed=N}, only that seed is run, which is how a failure is reproduced.
 *   <li>The {@code .ci/explore} script tries random seeds for a given time and appends any failing
 *       seed to the module's regression list.
 * </ul>
 */
public final class Seeds {
    /**
     * The exclusive upper bound for randomly chosen seeds. A simulation is free to give larger
     * seeds a special meaning.
     */
    public static final long BOUND = 1_000_000_000;

    private static final Path LIST = Path.of("src/test/regression-seeds.txt");
    private static final Pattern ENTRY = Pattern.compile("(\\w+#\\w+) +(\\d+)( +#.*)?");

    private final String test;
    private final Path list;
    private final @Nullable Long replayed;
    private final long exploreMillis;
    private final boolean isSample;

    /** The body of a randomized test. */
    @FunctionalInterface
    public interface Run {
        /**
         * Runs the test with the given seed.
         *
         * @throws Throwable if the test fails
         */
        void with(long seed) throws Throwable;
    }

    Seeds(String test, Path list, @Nullable Long replayed, long exploreMillis) {
        this(test, list, replayed, exploreMillis, false);
    }

    private Seeds(
            String test, Path list, @Nullable Long replayed, long exploreMillis, boolean isSample) {
        this.test = test;
        this.list = list;
        this.replayed = replayed;
        this.exploreMillis = exploreMillis;
        this.isSample = isSample;
    }

    static Seeds of(Class<?> type, Method method, long exploreMillis) {
        String seed = System.getProperty("seed");
        return new Seeds(
                type.getSimpleName() + "#" + method.getName(),
                LIST,
                seed == null ? null : Long.valueOf(seed),
                exploreMillis);
    }

    /**
     * Returns a copy that runs only the first tenth of the consecutive seeds, and no listed seeds.
     */
    Seeds sample() {
        return new Seeds(test, list, replayed, exploreMillis, true);
    }

    /**
     * Returns whether a single seed was selected with {@code -Dseed}. In that case, the test should
     * print its steps to help with debugging.
     */
    public boolean isReplay() {
        return replayed != null;
    }

    /**
     * Returns whether the test is running with all of its fixed seeds. Only in that mode may a test
     * make assertions across all runs, for example that every kind of fault was injected at least
     * once.
     */
    public boolean runsAllFixedSeeds() {
        return replayed == null && exploreMillis == 0 && !isSample;
    }

    /**
     * Runs a test once for each seed, stopping at the first failure.
     *
     * @param count the number of consecutive seeds, starting at 1, to run in a normal build
     * @throws AssertionError if a run fails, with the failing seed in the message
     */
    public void forEach(int count, Run run) {
        if (replayed != null) {
            runOne(replayed, run);
        } else if (exploreMillis > 0) {
            explore(run);
        } else if (isSample) {
            LongStream.rangeClosed(1, Math.ceilDiv(count, 10)).forEach(seed -> runOne(seed, run));
        } else {
            fixedSeeds(count).forEach(seed -> runOne(seed, run));
        }
    }

    private Set<Long> fixedSeeds(int count) {
        Set<Long> seeds = new LinkedHashSet<>();
        LongStream.rangeClosed(1, count).forEach(seeds::add);
        for (String line : readList().lines().map(String::strip).toList()) {
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            Matcher entry = ENTRY.matcher(line);
            if (!entry.matches()) {
                throw new IllegalStateException(
                        "%s: expected \"Class#method seed\", but found \"%s\""
                                .formatted(list, line));
            }
            if (entry.group(1).equals(test)) {
                seeds.add(Long.valueOf(entry.group(2)));
            }
        }
        return seeds;
    }

    private void explore(Run run) {
        SplittableRandom random = new SplittableRandom();
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(exploreMillis);
        long runs = 0;
        do {
            long seed = random.nextLong(BOUND);
            try {
                runOne(seed, run);
            } catch (AssertionError failure) {
                addToList(seed, failure);
                throw failure;
            }
            runs++;
        } while (System.nanoTime() - endNanos < 0);
        System.out.printf("%s passed. New seeds: %d%n", test, runs);
    }

    private static void runOne(long seed, Run run) {
        try {
            run.with(seed);
        } catch (Throwable failure) {
            // TestReport extracts the -Dseed option from this message to build the command that
            // reproduces the failure.
            throw new AssertionError("With -Dseed=" + seed + ": " + failure, failure);
        }
    }

    private String readList() {
        try {
            return Files.exists(list) ? Files.readString(list) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void addToList(long seed, AssertionError failure) {
        String before = readList();
        String lineBreak = before.isEmpty() || before.endsWith("\n") ? "" : "\n";
        try {
            Files.writeString(list, lineBreak + test + " " + seed + "\n", CREATE, APPEND);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }
}
