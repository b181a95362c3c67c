package io.neurocache.neurod.images;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.environment.ImageConverter.Result;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.Rules;
import io.neurocache.neurod.images.ConverterSupervisor.Timing;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Supervises shell scripts that behave like a healthy, broken or hostile converter. */
@EnabledOnOs(OS.LINUX)
class ConverterSupervisorIT {
    static final Routes WITH_IMAGES =
            new Routes(List.of(Rules.of(Glob.of("**"), List.of(OriginAddress.parse("http://127.0.0.1:1"))).with(RouteKey.IMAGES, true)));

    private static final byte[] IMAGE = ("x".repeat(99) + "\n").getBytes(UTF_8);
    private static final String READY = "printf '\\0\\0';";
    private static final String COPY = "printf '\\0\\0\\0\\14\\0\\0\\0\\14ftypavif'";
    private static final String HANG = "exec sleep 300";
    private static final Timing PATIENT =
            new Timing(TestTimeouts.WAIT, TestTimeouts.NEVER, TestTimeouts.NEVER);

    @TempDir Path folder;

    /** Returns a script that runs a command for each image. */
    private static String replying(String command) {
        return READY + "while read -r image; do " + command + "; done";
    }

    private ConverterSupervisor supervise(String script, Timing timing) {
        List<String> command =
                List.of("/bin/sh", "-c", "echo $$ >>\"$0\";" + script, folder + "/pids");
        return new ConverterSupervisor(() -> command, timing);
    }

    private List<Long> started() {
        try {
            Path file = folder.resolve("pids");
            return Files.exists(file)
                    ? Files.readAllLines(file).stream().map(Long::valueOf).toList()
                    : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<ProcessHandle> running() {
        return started().stream().flatMap(pid -> ProcessHandle.of(pid).stream()).toList();
    }

    private void awaitRunning(int count) {
        Await.until(() -> running().size() == count, () -> "running: " + running());
    }

    @AfterEach
    void nothingIsLeft() {
        awaitRunning(0);
        Await.until(
                () ->
                        Thread.getAllStackTraces().keySet().stream()
                                .noneMatch(thread -> thread.getName().equals("image-converter")),
                () -> "a thread is left");
    }

    @Test
    void processHasNoEnvironmentAndServesOnlyOneSite() throws IOException {
        try (var converter = supervise(replying(COPY), PATIENT)) {
            assertThat(started()).isEmpty();
            assertThat(converter.convert("a", IMAGE)).isInstanceOf(Result.Converted.class);
            assertThat(converter.convert("a", IMAGE)).isInstanceOf(Result.Converted.class);
            assertThat(started()).hasSize(1);
            assertThat(Files.readAllBytes(Path.of("/proc/" + started().getFirst() + "/environ")))
                    .isEmpty();

            assertThat(converter.convert("b", IMAGE)).isInstanceOf(Result.Converted.class);

            assertThat(started()).hasSize(2);
            awaitRunning(1);
        }
    }

    @Test
    void idleProcessEndsAndIsStartedAgain() {
        var timing = new Timing(TestTimeouts.WAIT, Duration.ofMillis(1), TestTimeouts.NEVER);
        try (var converter = supervise(replying(COPY), timing)) {
            converter.convert("a", IMAGE);
            nothingIsLeft();

            assertThat(converter.convert("a", IMAGE)).isInstanceOf(Result.Converted.class);
        }
    }

    @Test
    void processThatIsKilledWhileIdleIsReplaced() {
        try (var converter = supervise(replying(COPY), PATIENT)) {
            converter.convert("a", IMAGE);
            ProcessHandle process = running().getFirst();
            process.destroyForcibly();
            process.onExit().join();

            assertThat(converter.convert("a", IMAGE)).isInstanceOf(Result.Converted.class);
        }
    }

    @Test
    void processGetsNoImageAfterADamagedOne() {
        try (var converter = supervise(replying("printf '\\377\\377\\377\\377'"), PATIENT)) {
            assertThat(converter.convert("a", IMAGE)).isInstanceOf(Result.Unconvertible.class);
            awaitRunning(0);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kill -KILL $$",
                "printf '\\177\\377\\377\\377'",
                "printf '\\377\\377\\377\\376'",
                "printf '\\0\\0\\0\\4ftyp'",
                "printf '\\0\\0\\0\\144\\0\\0\\0\\14ftypavif%088d' 0",
                "printf '\\0\\0\\0\\40\\0\\0\\0\\14ftypavif'; exit",
                "printf '\\0\\0\\0\\14<html><body>'"
            })
    void imageIsGivenUpWhenTwoProcessesHaveFailedOnIt(String failure) {
        try (var converter = supervise(replying(failure), PATIENT)) {
            assertThat(converter.convert("a", IMAGE)).isInstanceOf(Result.Unavailable.class);
            assertThat(converter.convert("a", IMAGE)).isInstanceOf(Result.Unconvertible.class);

            assertThat(started()).hasSize(2);
            awaitRunning(0);
            assertThat(converter.problem(WITH_IMAGES)).isEmpty();
        }
    }

    /** The image is larger than the pipe's buffer, so even sending it blocks. */
    @Test
    void hangingProcessIsKilled() {
        var timing = new Timing(Duration.ofMillis(300), TestTimeouts.NEVER, Duration.ZERO);
        try (var converter = supervise(READY + HANG, timing)) {
            assertThat(converter.convert("a", new byte[1 << 20]))
                    .isInstanceOf(Result.Unavailable.class);
            awaitRunning(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"close", "interrupt"})
    void runningConversionCanBeEnded(String how) throws Exception {
        var timing = new Timing(TestTimeouts.NEVER, TestTimeouts.NEVER, TestTimeouts.NEVER);
        ConverterSupervisor converter = supervise(READY + HANG, timing);
        var conversion = new FutureTask<>(() -> converter.convert("a", IMAGE));
        Thread caller = Thread.ofPlatform().start(conversion);
        awaitRunning(1);

        if (how.equals("close")) {
            converter.close();
        } else {
            caller.interrupt();
        }

        assertThat(conversion)
                .succeedsWithin(TestTimeouts.WAIT)
                .isInstanceOf(Result.Unavailable.class);
        assertThat(converter.problem(WITH_IMAGES)).isEmpty();
    }

    @Test
    void processThatCannotStartGetsNoImageAndIsNotStartedAgainAtOnce() {
        try (var converter = supervise("printf '\\0\\12unconfined';" + COPY + ";" + HANG, PATIENT)) {
            assertThat(converter.convert("a", IMAGE)).isInstanceOf(Result.Unavailable.class);
            assertThat(converter.convert("a", IMAGE))
                    .isEqualTo(new Result.Unavailable(Duration.ZERO));

            assertThat(started()).hasSize(1);
            assertThat(converter.problem(WITH_IMAGES)).isEqualTo("unconfined");
            assertThat(converter.problem(Routes.NONE)).isEmpty();
        }
    }

    @Test
    void problemEndsWhenAProcessStarts() throws IOException {
        var timing = new Timing(TestTimeouts.WAIT, TestTimeouts.NEVER, Duration.ZERO);
        try (var converter = supervise("[ -f \"$0.ok\" ] || exit;" + replying(COPY), timing)) {
            converter.convert("a", IMAGE);
            assertThat(converter.problem(WITH_IMAGES)).contains("ended unexpectedly");

            Files.createFile(folder.resolve("pids.ok"));

            assertThat(converter.convert("a", IMAGE)).isInstanceOf(Result.Converted.class);
            assertThat(converter.problem(WITH_IMAGES)).isEmpty();
        }
    }
}
