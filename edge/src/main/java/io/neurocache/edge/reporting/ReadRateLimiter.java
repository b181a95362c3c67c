package io.neurocache.edge.reporting;

/**
 * Limits the bytes that are read per second, with a burst. A read may exceed the limit; the next
 * one then waits until the excess is made up for.
 */
final class ReadRateLimiter {
    private static final long NANOS_A_SECOND = 1_000_000_000L;

    private final long bytesPerSecond;
    private final long maxBytes;
    private long bytes;
    private long filledNanos;

    ReadRateLimiter(long bytesPerSecond, long maxBytes, long nowNanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.maxBytes = maxBytes;
        this.bytes = maxBytes;
        this.filledNanos = nowNanos;
    }

    /** Adds the bytes for the time since the last call. */
    void fill(long nowNanos) {
        long passedNanos = Math.clamp(nowNanos - filledNanos, 0, NANOS_A_SECOND);
        bytes = Math.min(maxBytes, bytes + passedNanos * bytesPerSecond / NANOS_A_SECOND);
        filledNanos = nowNanos;
    }

    /** Returns whether anything may be read. */
    boolean isLeft() {
        return bytes > 0;
    }

    /** Subtracts bytes that were read, even if fewer were left. */
    void take(long taken) {
        bytes -= taken;
    }
}
