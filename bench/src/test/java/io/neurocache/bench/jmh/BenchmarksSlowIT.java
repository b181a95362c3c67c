package io.neurocache.bench.jmh;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collection;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/** Runs each benchmark once, briefly and with little data. The timings are not meaningful. */
class BenchmarksSlowIT {
    @Test
    void everyBenchmarkRuns() throws RunnerException {
        // Otherwise JMH fails if any other run of it is in progress on this machine.
        System.setProperty("jmh.ignoreLock", "true");
        Options options =
                new OptionsBuilder()
                        .forks(0)
                        .warmupIterations(0)
                        .measurementIterations(1)
                        .measurementTime(TimeValue.milliseconds(100))
                        .param("objects", "1000")
                        .param("entries", "2000")
                        .shouldFailOnError(true)
                        .build();

        Collection<RunResult> results = new Runner(options).run();

        assertFalse(results.isEmpty());
        for (RunResult result : results) {
            assertTrue(result.getPrimaryResult().getScore() > 0, result.getParams().getBenchmark());
        }
    }
}
