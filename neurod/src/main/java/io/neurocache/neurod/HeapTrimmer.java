package io.neurocache.neurod;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Makes the JVM return the heap that it took during a burst. G1 enlarges the heap whenever its
 * pauses are long, but shrinks it only after a marking cycle. Its own periodic cycle requires a
 * whole interval without any collection, which a node with steady traffic never has.
 *
 * <p>{@code bin/neurod.options} turns the requested collection into a concurrent cycle, and says
 * how much of the heap stays free.
 */
final class HeapTrimmer implements Runnable {
    /** Each cycle costs a short pause, and it can take two to find all the garbage of a burst. */
    private static final Duration PERIOD = Duration.ofMinutes(3);

    /** With more collections than this in a period, the load needs the heap that it has. */
    private static final int MAX_COLLECTIONS = 180;

    private final long initialBytes = Runtime.getRuntime().totalMemory();
    private long earlierCollections;

    /** Trims the heap periodically until the process ends. */
    static void start() {
        var _ =
                Executors.newSingleThreadScheduledExecutor(
                                Thread.ofPlatform().daemon().name("heap-trim").factory())
                        .scheduleWithFixedDelay(
                                new HeapTrimmer(),
                                PERIOD.toSeconds(),
                                PERIOD.toSeconds(),
                                TimeUnit.SECONDS);
    }

    @Override
    public void run() {
        long collections = 0;
        boolean isConcurrent = false;
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections += collector.getCollectionCount();
            // The serial and parallel collectors would stop the node for a full collection.
            isConcurrent |= collector.getName().startsWith("G1");
        }
        boolean isCalm = collections - earlierCollections <= MAX_COLLECTIONS;
        earlierCollections = collections;
        if (isConcurrent && isCalm && Runtime.getRuntime().totalMemory() > initialBytes) {
            System.gc();
        }
    }
}
