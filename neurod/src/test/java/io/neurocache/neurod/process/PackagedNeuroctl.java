package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.testing.Subprocess;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The packaged CLI with the options of {@code bin/neuroctl}, and an AOT cache for quick starts. */
final class PackagedNeuroctl {
    private static final Path CACHE = Path.of("target", "neuroctl.aot").toAbsolutePath();

    static {
        List<String> training =
                java("-XX:AOTCacheOutput=" + CACHE, "io.neurocache.neuroctl.AotTrainingRun");
        assertDoesNotThrow(() -> {
            Process process = Subprocess.builder(training).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertEquals(0, process.waitFor(), output);
        });
    }

    private PackagedNeuroctl() {}

    /** Returns the command that runs the CLI with the given arguments. */
    static List<String> command(String... arguments) {
        List<String> command = java("-XX:AOTCache=" + CACHE, "io.neurocache.neuroctl.Neuroctl");
        command.addAll(List.of(arguments));
        return command;
    }

    private static List<String> java(String cacheOption, String main) {
        String classPath =
                PackagedNeurod.jars("lib/neuroctl").stream()
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator));
        return new ArrayList<>(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "@../bin/neuroctl.options",
                        cacheOption,
                        "-Xlog:aot=off",
                        "-Xlog:cds=off",
                        "-cp",
                        classPath,
                        main));
    }
}
