package io.neurocache.edge.client.transport;

import io.netty.channel.EventLoop;

/**
 * Distinguishes a server that is dead, frozen or unreachable from one that is slow to respond.
 * While requests are in progress, the server is probed after each period in which nothing has
 * arrived from it. A live server reacts to a probe immediately, however long its responses take.
 *
 * <p>The detector counts periods instead of measuring time, so that a pause of this process is not
 * blamed on the server. It is confined to its event loop.
 */
public final class SilenceDetector {
    /** The connection or group of connections that a detector watches. */
    public interface Target {
        /** Sends a message to which a live server reacts immediately. */
        void probe();

        /** Fails the requests in progress, because nothing has arrived for the given time. */
        void giveUp(long silentNanos);
    }

    /** The number of periods that a peer has to react to a probe. */
    public static final int PEER_PERIODS = 2;

    private final SilenceTimer timer;
    private final long periodNanos;
    private final int maxPeriods;
    private final Target target;
    private int silentPeriods;

    /**
     * Creates a detector that is initially stopped.
     *
     * @param maxPeriods the number of periods that the server has to react to the first probe
     */
    public SilenceDetector(EventLoop loop, long periodNanos, int maxPeriods, Target target) {
        this.timer = new SilenceTimer(loop, this::silent);
        this.periodNanos = periodNanos;
        this.maxPeriods = maxPeriods;
        this.target = target;
    }

    /** Starts watching when the first request begins. */
    public void start() {
        silentPeriods = 0;
        timer.start(periodNanos);
    }

    /** Records that a message has just been sent which serves as the first probe. */
    public void probed() {
        silentPeriods = 1;
    }

    /** Records a sign of life. */
    public void received() {
        silentPeriods = 0;
        timer.progressed();
    }

    /** Stops watching when the last request has ended. */
    public void stop() {
        timer.pause();
    }

    /** Describes the timeout that a silent server has exceeded, for use in failure messages. */
    public String describeTimeout() {
        return "no packet received within " + maxPeriods * periodNanos / 1_000_000 + " ms";
    }

    private void silent(long silentNanos) {
        if (++silentPeriods > maxPeriods) {
            target.giveUp(silentNanos);
        } else {
            target.probe();
        }
    }
}
