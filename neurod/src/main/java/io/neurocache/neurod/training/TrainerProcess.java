package io.neurocache.neurod.training;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an external program that may hang, crash or produce unlimited output.
 *
 * <p>The program's standard input stays open as long as this process runs. A trainer that reads its
 * end exits, so it never outlives the daemon.
 */
final class TrainerProcess {
    private static final Logger LOG = LoggerFactory.getLogger(TrainerProcess.class);
    private static final int MAX_OUTPUT_BYTES = 64 << 10;
    private static final int MAX_LINE_CHARS = 300;
    private static final Duration READERS_TIMEOUT = Duration.ofSeconds(5);

    private TrainerProcess() {}

    /**
     * The result of a run.
     *
     * @param output the beginning of the standard output
     * @param lastError the last line of the error output
     */
    record Result(boolean wasKilled, int exitCode, String output, String lastError) {}

    /**
     * Runs a program until it exits or the deadline has passed. Blocks.
     *
     * @param deadline how long it may run
     * @throws IOException if it cannot be started
     * @throws InterruptedException if the thread is interrupted; the program is killed
     */
    static Result run(List<String> command, Path directory, Duration deadline)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        Process process = builder.start();
        Output output = new Output(process.getInputStream());
        ErrorOutput errors = new ErrorOutput(process.errorReader(UTF_8));
        Thread reader = Thread.ofVirtual().name("trainer-output").start(output);
        Thread errorReader = Thread.ofVirtual().name("trainer-errors").start(errors);
        try {
            boolean isEnded = process.waitFor(deadline.toMillis(), TimeUnit.MILLISECONDS);
            if (!isEnded) {
                LOG.warn("killing the trainer after {} s", deadline.toSeconds());
                process.destroyForcibly()
                        .waitFor(READERS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            }
            // A child process may keep the streams open.
            reader.join(READERS_TIMEOUT);
            errorReader.join(READERS_TIMEOUT);
            return new Result(
                    !isEnded, isEnded ? process.exitValue() : -1, output.text(), errors.last);
        } finally {
            process.destroyForcibly();
        }
    }

    /**
     * Keeps the beginning of the output and discards the rest, so that the program does not block.
     */
    private static final class Output implements Runnable {
        private final InputStream stream;
        private volatile byte[] beginning = new byte[0];

        Output(InputStream stream) {
            this.stream = stream;
        }

        @Override
        public void run() {
            try (stream) {
                beginning = stream.readNBytes(MAX_OUTPUT_BYTES);
                stream.skip(Long.MAX_VALUE);
            } catch (IOException e) {
                LOG.debug("cannot read the trainer's output", e);
            }
        }

        String text() {
            return new String(beginning, UTF_8);
        }
    }

    private static final class ErrorOutput implements Runnable {
        private final BufferedReader lines;
        private volatile String last = "";

        ErrorOutput(BufferedReader lines) {
            this.lines = lines;
        }

        @Override
        public void run() {
            StringBuilder line = new StringBuilder();
            try (lines) {
                for (int c = lines.read(); c >= 0; c = lines.read()) {
                    if (c == '\n') {
                        lineEnded(line);
                    } else if (line.length() < MAX_LINE_CHARS) {
                        line.append((char) c);
                    }
                }
                lineEnded(line);
            } catch (IOException e) {
                LOG.debug("cannot read the trainer's error output", e);
            }
        }

        private void lineEnded(StringBuilder line) {
            if (!line.isEmpty()) {
                last = line.toString();
                LOG.debug("{}", last);
                line.setLength(0);
            }
        }
    }
}
