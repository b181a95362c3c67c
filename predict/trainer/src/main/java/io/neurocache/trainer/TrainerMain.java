package io.neurocache.trainer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.neurocache.predict.model.ModelFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The program {@code neurod train}: trains a model and writes it to a file.
 *
 * <p>It prints the result as one line of JSON to stdout, and messages to stderr. With {@code
 * --with-parent} it exits when its input ends, because then its parent process has ended. It always
 * exits after twice its training time plus five minutes, which allows for slow loading of PyTorch.
 */
public final class TrainerMain {
    /** The model was written. */
    public static final int OK = 0;

    /** The training failed; stderr has the reason. */
    public static final int FAILED = 1;

    /** The command line is invalid. */
    public static final int WRONG_USAGE = 2;

    /** The parent process has ended. */
    public static final int PARENT_ENDED = 3;

    /** The training exceeded its time limit. */
    public static final int TIMED_OUT = 4;

    private static final int GRACE_SECONDS = 300;

    private TrainerMain() {}

    /** Runs the program. */
    @SuppressWarnings("SystemExitOutsideMain") // This is the main class.
    public static void main(String[] args) {
        IntConsumer end = Runtime.getRuntime()::halt;
        System.exit(run(List.of(args), System.in, System.out, System.err, end));
    }

    /**
     * Runs the program with other streams.
     *
     * @param end called on a watcher's thread with an exit code if the process must exit at once
     */
    static int run(
            List<String> args, InputStream in, PrintStream out, PrintStream err, IntConsumer end) {

        CommandLine commandLine = new CommandLine(TrainerUsage.spec());
        try {
            ParseResult parsed = commandLine.parseArgs(args.toArray(String[]::new));
            if (parsed.isUsageHelpRequested()) {
                commandLine.usage(out);
                return OK;
            }
            if (parsed.hasMatchedOption(TrainerUsage.WITH_PARENT)) {
                watch("parent", () -> end.accept(awaitEnd(in)));
            }

            TrainerUsage.Request request = TrainerUsage.request(parsed);
            watch("time", () -> end.accept(awaitTimeout(request.options().time(), err)));
            return learn(request, out, err);
        } catch (ParameterException | IllegalArgumentException e) {
            err.println("error: " + e.getMessage());
            err.println("hint: neurod train --help lists the options");
            return WRONG_USAGE;
        } catch (NoSuchFileException e) {
            err.println("train: no such file: " + e.getMessage());
            return FAILED;
        } catch (IOException e) {
            err.println("train: " + e.getMessage());
            return FAILED;
        }
    }

    private static void watch(String name, Runnable watcher) {
        Thread.ofPlatform().name("watch-" + name).daemon().start(watcher);
    }

    /** Reads the input until it ends or fails, which both mean that the parent has ended. */
    private static int awaitEnd(InputStream in) {
        byte[] ignored = new byte[256];
        try {
            int read = 0;
            while (read >= 0) {
                read = in.read(ignored);
            }
            return PARENT_ENDED;
        } catch (IOException e) {
            return PARENT_ENDED;
        }
    }

    private static int awaitTimeout(Duration time, PrintStream err) {
        Duration limit = time.multipliedBy(2).plusSeconds(GRACE_SECONDS);
        try {
            Thread.sleep(limit);
            err.println("train: timed out after " + limit.toSeconds() + " s; do not use the model");
            return TIMED_OUT;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return TIMED_OUT;
        }
    }

    private static int learn(TrainerUsage.Request request, PrintStream out, PrintStream err)
            throws IOException {
        Corpus corpus = new Corpus(request.maxRequests());
        request.sequences().read(corpus);
        err.printf(
                "train: %d requests for %d keys in %d sessions%n",
                corpus.requests(), corpus.keys(), corpus.sessions().size());

        TrainingResult result =
                new GptTrainer(corpus, request.options(), from(request))
                        .train(text -> err.println("train: " + text));
        result.model().write(request.out());

        report(result, request.out(), out);
        return OK;
    }

    private static Optional<ModelFile> from(TrainerUsage.Request request) throws IOException {
        return request.from().isPresent()
                ? Optional.of(ModelFile.read(request.from().get()))
                : Optional.empty();
    }

    private static void report(TrainingResult result, Path file, PrintStream out)
            throws IOException {
        try (JsonGenerator json = new JsonFactory().createGenerator(out)) {
            json.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
            json.writeStartObject();
            json.writeStringField("model", file.toString());
            json.writeNumberField("parameters", result.parameters());
            json.writeNumberField("steps", result.steps());
            json.writeNumberField("rejected", result.rejected());
            json.writeNumberField("seconds", result.seconds());
            json.writeNumberField("loss", result.loss());
            json.writeNumberField("holdout_loss", result.holdoutLoss());
            json.writeNumberField("holdout_top1", result.holdoutTop1());
            json.writeStringField("precision", result.choice().precision().text());
            json.writeNumberField("float32_probability", result.choice().exact());
            json.writeNumberField("int8_probability", result.choice().small());

            json.writeEndObject();
        }
        out.println();
        out.flush();
    }
}
