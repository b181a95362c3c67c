package io.neurocache.neurod.training;

import io.neurocache.neurod.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trains a model periodically on the leader, or when an operator requests it, and activates it if
 * it improves predictions.
 *
 * <p>The first training starts as soon as enough requests are recorded; the trainer decides how
 * many are enough. Later ones follow the configured interval.
 *
 * <p>The trainer is a separate process with the lowest priority, so it cannot affect the daemon. If
 * it hangs, crashes or returns invalid output, there is no new model. It trains on the older part
 * of this node's access record and is evaluated on the newer part.
 *
 * <p>{@link #trainIfDue} is for one thread at a time; everything else is safe from any thread.
 */
public final class TrainingScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TrainingScheduler.class);

    /** With fewer new responses a model would hardly differ from the previous one. */
    static final long MIN_RESPONSES = 20_000;

    /** Trains on the first three quarters and evaluates on the rest. */
    private static final String UNTIL = "0.75";

    private static final Duration TRAINING = Duration.ofSeconds(60);

    /** The trainer stops itself a minute earlier. */
    private static final Duration DEADLINE = TRAINING.multipliedBy(2).plusMinutes(6);

    /** The trainer's exit code if there are too few requests for an evaluation. */
    static final int TOO_FEW_REQUESTS = 5;

    private static final int CHECK_SECONDS = 5;
    private static final int STOP_TIMEOUT_SECONDS = 10;
    private static final String CANDIDATE = "candidate";

    private final Duration every;
    private final Duration deadline;
    private final Path program;
    private final Path record;
    private final Path models;
    private final Host host;
    private final LongSupplier nanoTime;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("training").factory());
    private final AtomicLong runs = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong published = new AtomicLong();
    private final AtomicBoolean hasRequest = new AtomicBoolean();
    private volatile boolean isRunning;
    private volatile String lastResult = "";
    private volatile boolean hasFailed;
    private long lastNanos;
    private long lastResponses;

    /** Access to this node. */
    public interface Host {
        /** Whether this node is the leader, which trains. */
        boolean isLeader();

        /** Returns the number of recorded responses. */
        long recordedResponses();

        /**
         * Stores a model in the cache and activates it. Blocks.
         *
         * @throws IOException if the activation could not be confirmed
         */
        void publish(byte[] model) throws IOException, InterruptedException;
    }

    /**
     * Creates a scheduler without starting it.
     *
     * @param deadline how long a training may take
     * @param record the directory of the access record
     * @param models the directory for the trainer's model, created if missing
     */
    TrainingScheduler(
            Settings.Training options,
            Duration deadline,
            Path record,
            Path models,
            Host host,
            LongSupplier nanoTime) {
        this.every = options.every();
        this.deadline = deadline;
        this.program = options.program();
        this.record = record;
        this.models = models;
        this.host = host;
        this.nanoTime = nanoTime;
        this.lastNanos = nanoTime.getAsLong() - every.toNanos();
    }

    /**
     * Starts a scheduler with its own thread, which stops with {@link #close}.
     *
     * @param record the directory of the access record
     * @param models the directory for the trainer's model, created if missing
     */
    public static TrainingScheduler start(
            Settings.Training options, Path record, Path models, Host host) {
        TrainingScheduler trainingScheduler =
                new TrainingScheduler(options, DEADLINE, record, models, host, System::nanoTime);
        if (options.every().isPositive()) {
            var _ =
                    trainingScheduler.thread.scheduleWithFixedDelay(
                            () -> trainingScheduler.runSafely(trainingScheduler::trainIfDue),
                            CHECK_SECONDS,
                            CHECK_SECONDS,
                            TimeUnit.SECONDS);
        }
        return trainingScheduler;
    }

    /**
     * Starts a training now, also on a follower, unless there is one already. {@link #lastResult}
     * is empty until it ends.
     */
    public void request() {
        if (!isRunning && !hasRequest.getAndSet(true)) {
            lastResult = "";
            thread.execute(() -> {
                runSafely(() -> trainNow(host.recordedResponses()));
                hasRequest.set(false);
            });
        }
    }

    /** Trains a model; may be interrupted. */
    private interface Run {
        void run() throws InterruptedException;
    }

    /** Catches errors, because an exception would cancel the periodic check. */
    private void runSafely(Run run) {
        try {
            run.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("cannot train a model", e);
            hasFailed = true;
            lastResult = "internal error; see the log of this node";
        }
    }

    /** Trains a model if it is time. Blocks until the trainer has exited. */
    void trainIfDue() throws InterruptedException {
        long responses = host.recordedResponses();
        if (nanoTime.getAsLong() - lastNanos >= every.toNanos()
                && responses - lastResponses >= MIN_RESPONSES
                && host.isLeader()) {
            trainNow(responses);
        }
    }

    private void trainNow(long responses) throws InterruptedException {
        lastResponses = responses;
        lastResult = "";
        hasFailed = false;
        isRunning = true;
        runs.incrementAndGet();
        boolean isDone = true;
        try {
            isDone = train();
        } catch (IOException e) {
            failed.incrementAndGet();
            LOG.warn("training failed: {}", e.getMessage());
            hasFailed = true;
            lastResult = "training failed: " + e.getMessage();
        } finally {
            isRunning = false;
            if (isDone) {
                lastNanos = nanoTime.getAsLong();
            }
        }
    }

    /**
     * Trains a model. Returns false if there were too few requests; the next attempt follows after
     * {@link #MIN_RESPONSES} more.
     */
    private boolean train() throws IOException, InterruptedException {
        Files.createDirectories(models);
        Path candidate = models.resolve(CANDIDATE);
        try {
            LOG.info("training a prediction model on the access record");
            TrainerProcess.Result result = TrainerProcess.run(command(candidate), models, deadline);
            if (result.wasKilled()) {
                throw new IOException("the trainer did not finish in time");
            }
            if (result.exitCode() == TOO_FEW_REQUESTS) {
                lastResult = "too few requests were recorded: " + result.lastError();
                LOG.info("{}", lastResult);
                return false;
            }
            if (result.exitCode() != 0) {
                throw new IOException(
                        "the trainer exited with code "
                                + result.exitCode()
                                + ": "
                                + result.lastError());
            }
            evaluate(TrainingReport.parse(result.output()), candidate);
            return true;
        } finally {
            Files.deleteIfExists(candidate);
        }
    }

    private List<String> command(Path candidate) {
        return List.of(
                program.toString(),
                "train",
                "--with-parent",
                "--record",
                record.toString(),
                "--until",
                UNTIL,
                "--judge",
                "--seconds",
                Long.toString(TRAINING.toSeconds()),
                "--out",
                candidate.toString());
    }

    private void evaluate(TrainingReport report, Path candidate)
            throws IOException, InterruptedException {
        String summary =
                String.format(
                        Locale.ROOT,
                        "%.4f of %d requests predicted without the model, %.4f with it",
                        report.without(),
                        report.steps(),
                        report.with());
        if (report.isWorthActivating()) {
            host.publish(Files.readAllBytes(candidate));
            published.incrementAndGet();
            lastResult = "activated a new model: " + summary;
        } else {
            refused.incrementAndGet();
            lastResult =
                    "discarded the new model, it does not improve predictions enough: " + summary;
        }
        LOG.info("{}", lastResult);
    }

    /** Returns the outcome of the last training as a sentence; empty if there was none. */
    public String lastResult() {
        return lastResult;
    }

    /** Returns whether the last training ended without a model to evaluate. */
    public boolean hasFailed() {
        return hasFailed;
    }

    /** Returns what has been done since the start. */
    public TrainingStatus status() {
        return new TrainingStatus(
                isRunning, runs.get(), failed.get(), refused.get(), published.get());
    }

    /** Stops the scheduler and kills a running trainer. */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the trainer did not stop in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
