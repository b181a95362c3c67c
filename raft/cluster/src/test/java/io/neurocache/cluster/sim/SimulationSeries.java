package io.neurocache.cluster.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Constructor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The tests of a simulation with real servers: fixed seeds, new ones, and a replay. {@code
 * -Dsim.lives=5000} runs more seeds, from {@code -Dsim.from} on.
 */
@ExtendWith(QuietLogs.class)
public abstract class SimulationSeries {
    private static final int LIVES = 12;

    /** How long new seeds are tried. */
    private static final long NEW_SEEDS_CPU_NANOS = 3_000_000_000L;

    private final String module;

    /** Creates the tests in a Maven module, which the command for a replay names. */
    protected SimulationSeries(String module) {
        this.module = module;
    }

    /** Runs the simulation of a seed; throws if an invariant is violated. */
    protected abstract ServerLife.Outcome run(long seed, @Nullable Consumer<String> tracer);

    @Test
    protected void noSimulationViolatesAnInvariant() {
        long from = Long.getLong("sim.from", 1);
        long lives = Long.getLong("sim.lives", LIVES);
        long committed = 0;
        long events = 0;
        int undecided = 0;
        long cpuBefore = cpuNanos();
        for (long seed = from; seed < from + lives; seed++) {
            ServerLife.Outcome outcome = live(seed);
            committed += outcome.committed();
            events += outcome.events();
            undecided += outcome.isDecided() ? 0 : 1;
        }
        System.out.printf(
                "%d lives, %d events, %d committed entries, %d undecided, %.1f CPU s%n",
                lives, events, committed, undecided, (cpuNanos() - cpuBefore) / 1e9);
        assertTrue(committed > 20 * lives, "the lives do too little: " + committed);
    }

    /** Every build tries a few seeds that no other has. */
    @Test
    protected void noNewSeedViolatesAnInvariant() {
        SecureRandom seeds = new SecureRandom();
        long end = cpuNanos() + NEW_SEEDS_CPU_NANOS;
        do {
            live(seeds.nextInt(Integer.MAX_VALUE));
        } while (cpuNanos() < end);
    }

    @Test
    protected void seedDeterminesTheRunInEveryProcess() throws IOException {
        String here = String.valueOf(live(1));
        assertNotEquals(here, String.valueOf(live(2)));
        Process other =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                // As in tests: the clock moves when Netty's assertions read it.
                                "-ea",
                                "--enable-native-access=ALL-UNNAMED",
                                "-XX:TieredStopAtLevel=1",
                                // Only the result may be printed, even if several modules on the
                                // class path configure the log.
                                "-Dlogback.statusListenerClass="
                                        + "ch.qos.logback.core.status.NopStatusListener",
                                "-cp",
                                System.getProperty("java.class.path"),
                                SimulationSeries.class.getName(),
                                getClass().getName())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        assertEquals(
                here,
                new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip());
    }

    /** Prints the result of seed 1 for the subclass of this name, for the test above. */
    public static void main(String[] args) throws ReflectiveOperationException {
        QuietLogs.set();
        Constructor<?> constructor = Class.forName(args[0]).getDeclaredConstructor();
        constructor.setAccessible(true);
        System.out.println(((SimulationSeries) constructor.newInstance()).live(1));
    }

    /** Runs one simulation and prints what happens: {@code -Dsim.seed=N}. */
    @Test
    protected void replay() {
        Long seed = Long.getLong("sim.seed");
        Assumptions.assumeTrue(seed != null, "-Dsim.seed selects the simulation");
        System.out.println(ServerPlan.of(seed));
        System.out.println(run(seed, System.out::println));
    }

    /** Like {@link #run}, but a failure names the command for a replay. */
    protected final ServerLife.Outcome live(long seed) {
        try {
            return run(seed, null);
        } catch (AssertionError | RuntimeException e) {
            String replay =
                    "./mvnw -q -Dquick -pl %s -am test -Dtest=%s#replay -Dsim.seed=%d"
                            .formatted(module, getClass().getSimpleName(), seed);
            throw new AssertionError("seed " + seed + "; " + replay, e);
        }
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
