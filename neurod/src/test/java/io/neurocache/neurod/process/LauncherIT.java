package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.neurod.docs.MarkdownFiles;
import io.neurocache.testing.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scripts in {@code bin} with a JVM that prints its locale. */
@Isolated("a script cannot run while another test's child process has inherited it for writing")
class LauncherIT {
    @TempDir private Path root;

    @BeforeEach
    void copyScripts() throws IOException {
        Path bin = Files.createDirectory(root.resolve("bin"));
        try (Stream<Path> scripts = Files.list(MarkdownFiles.PROJECT.resolve("bin"))) {
            for (Path script : scripts.toList()) {
                Files.copy(script, bin.resolve(script.getFileName()));
            }
        }
        Path jdk = root.resolve("jdk");
        Files.createDirectories(jdk.resolve("bin"));
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        for (String program : List.of("java", "javac")) {
            Path file = jdk.resolve("bin").resolve(program);
            Files.writeString(file, "#!/bin/sh\necho \"$LC_ALL\"\n");
            assertTrue(file.toFile().setExecutable(true));
        }
    }

    private String run(
            int code, String program, Map<String, String> environment, String... arguments)
            throws Exception {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addFirst(root.resolve("bin").resolve(program).toString());
        ProcessBuilder builder = Subprocess.builder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", root.resolve("jdk").toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(code, process.waitFor(), output);
        return output;
    }

    /** The JVM would replace non-ASCII characters in arguments and file names. */
    @ParameterizedTest
    @ValueSource(strings = {"neurod", "neuroctl"})
    void theJvmNeverHasTheCLocale(String program) throws Exception {
        Files.createDirectories(root.resolve("lib/neuroctl"));
        Files.writeString(root.resolve("lib/neurod.jar"), "classes");
        Files.writeString(root.resolve("lib/neuroctl/neuroctl.jar"), "classes");
        assertEquals("C.UTF-8\n", run(0, program, Map.of("LC_ALL", "C")));
        assertEquals("C.UTF-8\n", run(0, program, Map.of("LC_ALL", "xx_XX.UTF-8")));
    }

    @ParameterizedTest
    @CsvSource({
        "1, -cp",
        "8, -cp",
        "32, -XX:ErgoHeapSizeLimit=8192m",
        "128, -XX:ErgoHeapSizeLimit=16384m"
    })
    void coreCountSelectsTheHeapLimit(int cores, String added) throws Exception {
        Files.writeString(
                Files.createDirectory(root.resolve("lib")).resolve("neurod.jar"), "classes");
        Files.writeString(root.resolve("jdk/bin/java"), "#!/bin/sh\necho \"${2##*/}\"\n");
        Path nproc = Files.writeString(root.resolve("jdk/bin/nproc"), "#!/bin/sh\necho " + cores);
        assertTrue(nproc.toFile().setExecutable(true));
        String path = nproc.getParent() + ":" + System.getenv("PATH");
        assertEquals(added + "\n", run(0, "neurod", Map.of("PATH", path)));
    }

    @Test
    void theAllocatorHasFixedThresholdsUnlessTheOperatorSetsThem() throws Exception {
        Files.writeString(
                Files.createDirectory(root.resolve("lib")).resolve("neurod.jar"), "classes");
        Files.writeString(
                root.resolve("jdk/bin/java"),
                "#!/bin/sh\necho $MALLOC_MMAP_THRESHOLD_ $MALLOC_TRIM_THRESHOLD_\n");
        assertEquals("4194304 1\n", run(0, "neurod", Map.of("MALLOC_TRIM_THRESHOLD_", "1")));
    }

    @Test
    void theAotCacheDependsOnTheJarsAndTheJvmButNotOnFileTimes() throws Exception {
        Files.writeString(root.resolve("jdk/bin/java"), "#!/bin/sh\necho \"$@\"\n");
        Path libraries = Files.createDirectory(root.resolve("neurod.aot.native")).toRealPath();
        Path cache = Files.writeString(root.resolve("neurod.aot"), "cache").toRealPath();
        Path jar = Files.createDirectory(root.resolve("lib")).resolve("neurod.jar");
        Files.writeString(jar, "version 1");
        Map<String, String> environment = Map.of("NEURO_AOT", "");
        assertThat(run(0, "neurod", environment)).doesNotContain("AOTCache");

        Path script = root.resolve("bin/print-checksums");
        Files.writeString(
                script, "#!/bin/sh\nbin=${0%/*}; . \"$bin/launch\"; has_jars neurod; checksums\n");
        assertTrue(script.toFile().setExecutable(true));
        Files.writeString(
                root.resolve("neurod.aot.checksums"), run(0, "print-checksums", Map.of()));
        Files.setLastModifiedTime(cache, FileTime.fromMillis(0));
        assertThat(run(0, "neurod", environment))
                .contains("-XX:AOTCache=" + cache, "-Djava.library.path=" + libraries);

        Files.setLastModifiedTime(Files.writeString(jar, "version 2"), FileTime.fromMillis(0));
        assertThat(run(0, "neurod", environment)).doesNotContain("AOTCache", "java.library.path");

        Files.writeString(jar, "version 1");
        Files.writeString(root.resolve("jdk/release"), "JAVA_VERSION=\"25.0.2\"\n");
        assertThat(run(0, "neurod", environment)).doesNotContain("AOTCache");
    }

    /** Creates a checkout in which the given script replaces Maven. */
    private void cloneWithMaven(String script) throws IOException {
        Files.createFile(root.resolve("pom.xml"));
        Path maven = Files.writeString(root.resolve("mvnw"), "#!/bin/sh\n" + script);
        assertTrue(maven.toFile().setExecutable(true));
        Files.writeString(root.resolve("whole.jar"), "classes");
        // These tests must not depend on Node.js, let alone download it.
        Files.writeString(root.resolve("bin/find-node"), "#!/bin/sh\nexit 1\n");
    }

    @Test
    void onlyTheFirstStartInACloneCallsMaven() throws Exception {
        cloneWithMaven(
                """
                echo called >>calls
                mkdir -p target/neurocache/lib
                cp whole.jar target/neurocache/lib/neurod-1.jar
                echo BUILD SUCCESS
                """);
        Files.writeString(root.resolve("jdk/bin/java"), "#!/bin/sh\necho \"$@\"\n");
        String classPath = "-cp " + root.toRealPath() + "/target/neurocache/lib/neurod-1.jar ";
        for (int start = 0; start < 2; start++) {
            String output = run(0, "neurod", Map.of("NEURO_AOT", "never"));
            assertThat(output).contains(classPath);
        }
        assertEquals("called\n", Files.readString(root.resolve("calls")));
    }

    @Test
    void aPlainMavenBuildCountsAfterAnInterruptedOne() throws Exception {
        cloneWithMaven("echo called >>calls; kill -9 $$");
        Map<String, String> environment = Map.of("NEURO_AOT", "never");
        run(1, "build", environment);
        Files.setLastModifiedTime(root.resolve("target/unfinished/neurod"), FileTime.fromMillis(0));
        Path lib = Files.createDirectories(root.resolve("target/neurocache/lib"));
        Files.copy(root.resolve("whole.jar"), lib.resolve("neurod-1.jar"));

        run(0, "neurod", environment);

        assertThat(root.resolve("calls")).hasContent("called");
    }

    @Test
    void anEmptyJarIsBuiltAgain() throws Exception {
        cloneWithMaven("cp whole.jar target/neurocache/lib/neurod-1.jar; echo BUILD SUCCESS");
        Path lib = Files.createDirectories(root.resolve("target/neurocache/lib"));
        Files.createFile(lib.resolve("neurod-1.jar"));

        assertThat(run(0, "neurod", Map.of("NEURO_AOT", "never"))).contains("building");
        assertThat(lib.resolve("neurod-1.jar")).hasContent("classes");
    }

    @ParameterizedTest
    @CsvSource({"kill -9 $$, 2", "echo BUILD FAILURE, 1"})
    void aRebuildIsRepeatedOnlyIfItWasInterrupted(String ending, int builds) throws Exception {
        cloneWithMaven(
                """
                echo "$@" >>calls
                [ -f ended ] || { touch ended; %s; exit 1; }
                echo BUILD SUCCESS
                """
                        .formatted(ending));
        Path lib = Files.createDirectories(root.resolve("target/neurocache/lib"));
        Files.copy(root.resolve("whole.jar"), lib.resolve("neurod-1.jar"));
        Map<String, String> environment = Map.of("NEURO_AOT", "never");

        run(1, "build", environment);
        run(0, "neurod", environment);
        run(0, "neurod", environment);

        List<String> calls = Files.readAllLines(root.resolve("calls"));
        assertThat(calls).hasSize(builds);
        assertThat(calls.getFirst()).doesNotContain("forceCreation");
        assertThat(calls.subList(1, builds)).allMatch(call -> call.contains("forceCreation"));
    }

    @Test
    void aBuildWithoutNodeLeavesOutTheDashboard() throws Exception {
        cloneWithMaven("echo \"$@\" >arguments; echo BUILD SUCCESS");

        assertThat(run(0, "build", Map.of("NEURO_AOT", "never"))).contains("without the dashboard");
        assertThat(root.resolve("arguments")).content().contains("-DskipWeb");
    }

    @Test
    void aFailedBuildShowsItsErrorsAndStartsNothing() throws Exception {
        cloneWithMaven("echo '[ERROR] Node.java: missing brace'; exit 1");
        String output = run(1, "neuroctl", Map.of());
        assertThat(output).contains("[ERROR] Node.java: missing brace");
        assertThat(output).endsWith("/target/build.log for the full output\n");
    }

    @Test
    void anArchiveWithoutJarsBuildsNothing() throws Exception {
        String output = run(1, "neurod", Map.of());
        assertThat(output).contains("unpack the archive again");
    }
}
