package io.neurocache.neuroctl.command;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;

/**
 * Shows on a terminal how much of a long transfer is done. Elsewhere, and with {@code --quiet}, it
 * prints nothing.
 */
public final class Progress implements AutoCloseable {
    private static final long MIN_BYTES = 1 << 20;
    private static final long INTERVAL_NANOS = 200_000_000;
    private static final String START_OF_LINE = "\r\u001b[K";

    private final PrintStream err;
    private final boolean isVisible;
    private long bytes;
    private long shownNanos;

    public Progress(Io io) {
        this.err = io.err();
        this.isVisible = io.terminals().err() && !io.settings().quiet();
    }

    public void add(long more) {
        bytes += Math.max(0, more);
        long now = System.nanoTime();
        if (isVisible && bytes > MIN_BYTES && now - shownNanos > INTERVAL_NANOS) {
            err.print(START_OF_LINE + (bytes >> 20) + " MiB");
            err.flush();
            shownNanos = now;
        }
    }

    /** Returns a stream that counts the arrays that are read from another one. */
    public InputStream of(InputStream in) {
        return new FilterInputStream(in) {

            @Override
            public int read(byte[] to, int offset, int length) throws IOException {
                int read = super.read(to, offset, length);
                add(read);
                return read;
            }
        };
    }

    /** Removes what was shown. */
    @Override
    public void close() {
        if (shownNanos != 0) {
            err.print(START_OF_LINE);
        }
    }
}
