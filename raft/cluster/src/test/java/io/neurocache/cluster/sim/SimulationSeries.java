package io.neurocache.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.neurocache.testing.MayLogError;
import io.neurocache.testing.Seeds;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The tests that every simulation of whole servers has: its invariants hold for each seed, and a
 * seed produces the same run every time, which is what makes a failure repeatable.
 */
@ExtendWith(QuietLogs.class)
@MayLogError(SimHost.CORRUPT_LOG)
public abstract class SimulationSeries {

    /** Runs the simulation of a seed; throws if an invariant is violated. */
    protected abstract ServerSimulation.Outcome run(long seed, @Nullable Consumer<String> tracer);

    /**
     * Runs the simulation for each seed, and prints the steps of a run that is replayed.
     *
     * @param count how many seeds a normal build runs
     */
    protected final void runSeries(Seeds seeds, int count) {
        LongSummaryStatistics committed = new LongSummaryStatistics();
        seeds.forEach(count, seed -> committed.accept(run(seed, tracer(seeds, seed)).committed()));
        if (seeds.runsAllFixedSeeds()) {
            assertThat(committed.getAverage()).as("entries committed in a run").isGreaterThan(20);
        }
    }

    /**
     * In a replay, prints the plan of the run and returns a consumer that prints its steps.
     * Otherwise returns null.
     */
    protected static @Nullable Consumer<String> tracer(Seeds seeds, long seed) {
        if (!seeds.isReplay()) {
            return null;
        }
        System.out.println(ServerPlan.of(seed));
        return System.out::println;
    }

    /** Another JVM has different hash codes and a different iteration order for {@code Set.of}. */
    @Test
    @Tag("long")
    protected void seedDeterminesTheRunInEveryProcess() throws IOException {
        String here = String.valueOf(run(1, null));
        assertNotEquals(here, String.valueOf(run(2, null)));
        Process other =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                // Enable assertions as in the test JVM, because Netty's assertions
                                // read the clock and each reading advances it.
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
        System.out.println(((SimulationSeries) constructor.newInstance()).run(1, null));
    }
}
