package io.neurocache.neurod.training;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trains the agent of {@code --eviction ppo} once a day, on this node's own record. The trainer is
 * a separate process with the lowest priority. It decides whether the agent wins, and writes or
 * deletes the agent's schedule.
 */
public final class EvictionTrainer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EvictionTrainer.class);
    private static final Duration EVERY = Duration.ofDays(1);

    /** A node that restarts often still trains, but not while it is starting. */
    private static final Duration FIRST = Duration.ofMinutes(10);

    /** The trainer learns for ten minutes of CPU time, and stops itself after 65 minutes. */
    private static final Duration DEADLINE = Duration.ofMinutes(66);

    private static final int STOP_TIMEOUT_SECONDS = 10;

    private final List<String> command;
    private final Path directory;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("eviction-training").factory());

    /**
     * Creates a trainer without starting it.
     *
     * @param program path of {@code bin/neurod}
     * @param record the directory of the requests recorded for the agent, which exists
     * @param slabBytes the size of the cache
     * @param schedule the file for what the agent has learned
     */
    EvictionTrainer(Path program, Path record, long slabBytes, Path schedule) {
        this.directory = record;
        this.command =
                List.of(
                        program.toString(),
                        "train",
                        "--eviction",
                        "--with-parent",
                        "--record",
                        record.toString(),
                        "--slab-size",
                        Long.toString(slabBytes),
                        "--out",
                        schedule.toString());
    }

    /** Starts a trainer with its own thread, which stops with {@link #close}. */
    public static EvictionTrainer start(Path program, Path record, long slabBytes, Path schedule) {
        EvictionTrainer trainer = new EvictionTrainer(program, record, slabBytes, schedule);
        var _ =
                trainer.thread.scheduleWithFixedDelay(
                        trainer::trainSafely,
                        FIRST.toSeconds(),
                        EVERY.toSeconds(),
                        TimeUnit.SECONDS);
        return trainer;
    }

    private void trainSafely() {
        try {
            LOG.info("trained the eviction agent: {}", train());
        } catch (IOException e) {
            LOG.warn("the eviction agent was not trained: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Runs the trainer until it exits. Returns its report, or why it needs more requests.
     *
     * @throws IOException if it fails
     */
    String train() throws IOException, InterruptedException {
        TrainerProcess.Result result = TrainerProcess.run(command, directory, DEADLINE);
        if (result.exitCode() == TrainingScheduler.TOO_FEW_REQUESTS) {
            return result.lastError();
        }
        if (result.exitCode() != 0) {
            throw new IOException(
                    result.wasKilled() ? "it did not finish in time" : result.lastError());
        }
        return result.output().strip();
    }

    /** Kills a running trainer. */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the trainer of the eviction agent did not stop in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
