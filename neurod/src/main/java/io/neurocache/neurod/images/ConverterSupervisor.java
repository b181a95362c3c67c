package io.neurocache.neurod.images;

import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.environment.ImageConverter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts images in a child process, which it starts on demand and replaces when necessary.
 *
 * <p>An image could take over the process that decodes it. A process therefore gets the images of
 * only one site, and none after a failure. This class is thread-safe.
 */
public final class ConverterSupervisor implements ImageConverter, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConverterSupervisor.class);

    private static final String LOWEST_PRIORITY = "19";
    private static final int MAX_SUSPECTS = 256;

    private final Supplier<List<String>> command;
    private final Timing timing;

    /** The hashes of the latest images during whose conversion a process has failed. */
    private final SequencedSet<Integer> suspects = new LinkedHashSet<>();

    private long failedStartNanos;
    private volatile @Nullable ConverterProcess process;
    private volatile String problem = "";
    private volatile boolean isClosed;

    /**
     * How long the supervisor waits.
     *
     * @param reply the longest time for starting a process, and for converting an image
     * @param idle the time after which an unused process is ended
     * @param retry the pause after a process could not start
     */
    record Timing(Duration reply, Duration idle, Duration retry) {}

    /** Creates a supervisor, which has no process and no thread until it gets an image. */
    public ConverterSupervisor() {
        this(
                () -> ConverterProcess.command(ConverterMain.class, LOWEST_PRIORITY),
                new Timing(Duration.ofMinutes(1), Duration.ofSeconds(10), Duration.ofMinutes(1)));
    }

    ConverterSupervisor(Supplier<List<String>> command, Timing timing) {
        this.command = command;
        this.timing = timing;
    }

    @Override
    public synchronized Result convert(String site, byte[] original) {
        long began = System.nanoTime();
        if (isClosed || (!problem.isEmpty() && began - failedStartNanos < timing.retry.toNanos())) {
            return new Result.Unavailable(Duration.ZERO);
        }
        ConverterProcess child = process;
        boolean isStarted = child != null && child.acquire(site);
        if (child == null || !isStarted) {
            child = replaceProcess(site);
        }
        try {
            if (!isStarted) {
                child.start(command.get());
                isStarted = true;
                problem = "";
            }
            byte[] copy = child.convert(original);
            Duration used = child.takeCpuTime(since(began));
            child.release(timing.idle);
            return copy.length == 0
                    ? new Result.Unconvertible(used)
                    : new Result.Converted(ByteBuffer.wrap(copy), used);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Result.Unavailable(end(child, began));
        } catch (IOException e) {
            Duration used = end(child, began);
            String cause = String.valueOf(e.getMessage());
            if (isClosed) {
                return new Result.Unavailable(used);
            }
            return isStarted ? failed(site, original, cause, used) : failedToStart(cause, used);
        }
    }

    private ConverterProcess replaceProcess(String site) {
        closeProcess();
        var next = new ConverterProcess(site, timing.reply);
        process = next;
        if (isClosed) {
            next.close();
        }
        return next;
    }

    private static Duration end(ConverterProcess child, long beganNanos) {
        try (child) {
            return child.takeCpuTime(since(beganNanos));
        }
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private Result failedToStart(String cause, Duration used) {
        if (!cause.equals(problem)) {
            LOG.warn("cannot convert images: {}", cause);
        }
        problem = cause;
        failedStartNanos = System.nanoTime();
        return new Result.Unavailable(used);
    }

    /** Allows an image a second attempt, because the first failure may have had another cause. */
    private Result failed(String site, byte[] original, String cause, Duration used) {
        if (!suspects.add(Arrays.hashCode(original))) {
            LOG.warn("an image of {} stays unconverted: {}", site, cause);
            return new Result.Unconvertible(used);
        }
        if (suspects.size() > MAX_SUSPECTS) {
            suspects.removeFirst();
        }
        LOG.debug("an image of {} will be converted later: {}", site, cause);
        return new Result.Unavailable(used);
    }

    /**
     * Returns why the last process could not start. The result is empty if it could, or if the
     * routes no longer convert any images.
     */
    public String problem(Routes routes) {
        String cause = problem;
        return cause.isEmpty() || convertsImages(routes) ? cause : "";
    }

    private static boolean convertsImages(Routes routes) {
        return routes.rules().stream().anyMatch(rule -> rule.get(RouteKey.IMAGES, false));
    }

    /** Ends the process and any running conversion, without waiting for them. */
    @Override
    public void close() {
        isClosed = true;
        closeProcess();
    }

    private void closeProcess() {
        ConverterProcess child = process;
        if (child != null) {
            child.close();
        }
    }
}
