package io.neurocache.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/**
 * Checks that a small input cannot make a parser allocate much memory or run for long.
 *
 * <p>Both costs are measured for the calling thread only, and time is CPU time, so other load on
 * the machine does not change the result.
 *
 * @param fixedBytes how many bytes of heap the parser may allocate for any input
 * @param bytesPerInputByte how many more bytes it may allocate for each byte of input
 */
public record ParserLimits(long fixedBytes, long bytesPerInputByte) {
    /** Inputs have at most a few dozen kilobytes, which take milliseconds in linear time. */
    private static final long MAX_CPU_NANOS = 500_000_000;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** One call of a parser. It must be safe to repeat. */
    @FunctionalInterface
    public interface Parse {
        /** Parses the input, and catches the exceptions with which the parser may reject it. */
        void run() throws Exception;
    }

    /**
     * Runs the parser and checks what it cost. A call that exceeds a limit is measured once more,
     * because the first input that reaches a piece of code also pays for loading its classes.
     *
     * @param inputBytes the length of the input
     * @throws AssertionError if the parser exceeds a limit
     * @throws Exception if {@code parse} throws it
     */
    public void check(int inputBytes, Parse parse) throws Exception {
        long maxBytes = fixedBytes + bytesPerInputByte * inputBytes;
        Cost cost = measure(parse);
        if (cost.bytes() <= maxBytes && cost.cpuNanos() <= MAX_CPU_NANOS) {
            return;
        }
        cost = measure(parse);
        assertThat(cost.bytes())
                .as("bytes allocated for an input of %d bytes", inputBytes)
                .isLessThanOrEqualTo(maxBytes);
        assertThat(cost.cpuNanos())
                .as("nanoseconds of CPU time for an input of %d bytes", inputBytes)
                .isLessThanOrEqualTo(MAX_CPU_NANOS);
    }

    private static Cost measure(Parse parse) throws Exception {
        long bytes = THREADS.getCurrentThreadAllocatedBytes();
        long nanos = THREADS.getCurrentThreadCpuTime();
        parse.run();
        return new Cost(
                THREADS.getCurrentThreadAllocatedBytes() - bytes,
                THREADS.getCurrentThreadCpuTime() - nanos);
    }

    private record Cost(long bytes, long cpuNanos) {}
}
