package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.testing.Subprocess;
import io.neurocache.testing.TestSize;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The packaged program with the options of {@code bin/neurod}. */
final class PackagedNeurod {
    static final String MAIN = "io.neurocache.neurod.Neurod";

    private static final Path BUILD = buildFolder();
    private static final Path RELEASE = BUILD.resolve("../../target/neurocache").normalize();
    private static final String CLASS_PATH = classPath();
    private static final Path OPTIONS = Path.of("..", "bin", "neurod.options").toAbsolutePath();

    /**
     * An AOT cache like the one in the packages. One node records it so that the others start
     * faster.
     */
    private static final Path ARCHIVE = archive();

    private PackagedNeurod() {}

    /**
     * Returns the command for a JVM with the program's class path. It uses one JIT compiler, which
     * halves the CPU time of a start ({@link NeurodProcess#ALL_COMPILERS} undoes that), and detects
     * leaked buffers.
     */
    static List<String> java() {
        List<String> command = new ArrayList<>(common());
        if (Files.exists(ARCHIVE)) {
            command.addAll(List.of("-XX:AOTCache=" + ARCHIVE, "-Xlog:aot=off", "-Xlog:cds=off"));
        }
        return command;
    }

    private static List<String> common() {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + OPTIONS,
                "-XX:TieredStopAtLevel=1",
                "-Dio.netty.leakDetection.level=simple",
                "-cp",
                CLASS_PATH);
    }

    private static Path buildFolder() {
        var classes = PackagedNeurod.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(classes.toString())).resolve("..").normalize();
    }

    private static String classPath() {
        return Stream.concat(jars("lib").stream(), jars("lib/onnxruntime").stream())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the jars of the program in {@code lib}, or that of the demo in {@code demo}. */
    static List<Path> jars(String directory) {
        try (Stream<Path> files = Files.list(RELEASE.resolve(directory))) {
            return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException("the daemon is not packaged: run ./mvnw verify", e);
        }
    }

    private static Path archive() {
        Path archive = BUILD.resolve("neurod.aot");
        try {
            Files.deleteIfExists(archive);
            if (TestSize.omitsLongTests()) {
                // The quick run starts too few nodes to make up for the time that recording takes.
                return archive;
            }
            List<String> command = new ArrayList<>(common());
            command.addAll(List.of("-XX:AOTCacheOutput=" + archive, MAIN));
            command.addAll(List.of("--edge-listen", "127.0.0.1:0", "--raft-listen", "127.0.0.1:0"));
            String data = BUILD.resolve("archive-data").toString();
            command.addAll(List.of("--data-dir", data, "--slab-size", "16m"));
            // Configure a site, so that the node requests its home page and thereby loads the
            // cache's classes.
            command.addAll(List.of("--listen", "127.0.0.1:0", "127.0.0.1:9"));
            ProcessBuilder builder = Subprocess.builder(command).redirectErrorStream(true);
            builder.environment().put("XDG_STATE_HOME", NeurodProcess.STATE_HOME.toString());
            Process node = builder.start();
            // If the node hangs, the tests continue without the AOT cache and report what is wrong.
            CompletableFuture.delayedExecutor(5, TimeUnit.MINUTES).execute(node::destroyForcibly);
            try (var lines = node.inputReader(UTF_8)) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    if (line.contains("Home page")) {
                        node.toHandle().destroy();
                    }
                }
            }
            return archive;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
