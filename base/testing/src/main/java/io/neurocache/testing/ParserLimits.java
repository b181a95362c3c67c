package io.neurocache.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/**
 * Checks that a small input cannot make a parser use excessive memory or CPU time.
 *
 * <p>Both costs are measured for the calling thread only, so other load on the machine does not
 * affect the result. The CPU time limit is half a second, regardless of input size.
 *
 * @param fixedBytes the number of heap bytes that the parser may allocate regardless of input size
 * @param bytesPerInputByte the number of additional bytes that it may allocate per byte of input
 */
public record ParserLimits(long fixedBytes, long bytesPerInputByte) {
    /**
     * The CPU time limit for one input. It is generous, because inputs are at most a few dozen
     * kilobytes long and a linear-time parser handles them in milliseconds.
     */
    private static final long MAX_CPU_NANOS = 500_000_000;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** A single invocation of a parser. It must be safe to run more than once. */
    @FunctionalInterface
    public interface Parse {
        /**
         * Parses the input. Implementations should catch the exceptions that the parser normally
         * uses to reject invalid input.
         *
         * @throws Exception if the parser fails unexpectedly
         */
        void run() throws Exception;
    }

    /**
     * Runs the parser and checks its allocations and CPU time. If a limit is exceeded, the parser
     * is measured a second time, because the first input to reach a code path also pays for class
     * loading.
     *
     * @param inputBytes the length of the input in bytes
     * @throws AssertionError if the second run also exceeds a limit
     * @throws Exception any exception thrown by {@code parse}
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

    /** The heap memory and CPU time that one parser invocation used. */
    private record Cost(long bytes, long cpuNanos) {}
}
