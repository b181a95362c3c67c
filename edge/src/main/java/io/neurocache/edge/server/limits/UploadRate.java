package io.neurocache.edge.server.limits;

/**
 * Checks that a request body arrives fast enough: at least the minimum rate in every full window of
 * reading time.
 */
public final class UploadRate {
    private final long graceNanos;
    private final long bytesPerWindow;
    private long windowStartNanos;
    private long windowBytes;
    private boolean running;

    public UploadRate(long graceNanos, int bytesPerSecond) {
        this.graceNanos = graceNanos;
        this.bytesPerWindow = (long) (bytesPerSecond * (graceNanos / 1e9));
    }

    /** The server stops reading for now, so the client cannot be too slow. */
    public void pause() {
        running = false;
    }

    public void received(int bytes) {
        windowBytes += bytes;
    }

    /** Checks the window that has ended, if any. The first call after a pause starts one. */
    public boolean tooSlow(long nowNanos) {
        if (running && nowNanos - windowStartNanos < graceNanos) {
            return false;
        }
        boolean slow = running && windowBytes < bytesPerWindow;
        running = true;
        windowStartNanos = nowNanos;
        windowBytes = 0;
        return slow;
    }
}
