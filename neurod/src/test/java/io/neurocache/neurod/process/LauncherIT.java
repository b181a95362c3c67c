package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.neurod.MarkdownFiles;
import io.neurocache.raft.testing.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scripts in {@code bin} with a JVM that prints its locale. */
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
        Files.createFile(root.resolve("lib/neurod.jar"));
        Files.createFile(root.resolve("lib/neuroctl/neuroctl.jar"));
        assertEquals("C.UTF-8\n", run(0, program, Map.of("LC_ALL", "C")));
        assertEquals("de_DE.UTF-8\n", run(0, program, Map.of("LC_ALL", "de_DE.UTF-8")));
    }

    /** Makes a clone whose Maven runs this script. */
    private void cloneWithMaven(String script) throws IOException {
        Files.createFile(root.resolve("pom.xml"));
        Path maven = Files.writeString(root.resolve("mvnw"), "#!/bin/sh\n" + script);
        assertTrue(maven.toFile().setExecutable(true));
    }

    @Test
    void onlyTheFirstStartInACloneCallsMaven() throws Exception {
        cloneWithMaven(
                """
                echo called >>calls
                mkdir -p target/neurocache/lib
                touch target/neurocache/lib/neurod-1.jar
                echo BUILD SUCCESS
                """);
        Files.writeString(root.resolve("jdk/bin/java"), "#!/bin/sh\necho \"$@\"\n");
        String classPath = "-cp " + root.toRealPath() + "/target/neurocache/lib/neurod-1.jar ";
        for (int start = 0; start < 2; start++) {
            String output = run(0, "neurod", Map.of("NEURO_AOT", "never"));
            assertTrue(output.contains(classPath), output);
        }
        assertEquals("called\n", Files.readString(root.resolve("calls")));
    }

    @Test
    void aFailedBuildShowsItsErrorsAndStartsNothing() throws Exception {
        cloneWithMaven("echo '[ERROR] Node.java: missing brace'; exit 1");
        String output = run(1, "neuroctl", Map.of());
        assertTrue(output.contains("[ERROR] Node.java: missing brace"), output);
        assertTrue(output.endsWith("/target/build.log for the full output\n"), output);
    }

    @Test
    void anArchiveWithoutJarsBuildsNothing() throws Exception {
        String output = run(1, "neurod", Map.of());
        assertTrue(output.contains("unpack the archive again"), output);
    }

    /** Makes an archive's directories, and a part whose library has this content. */
    private Path archive(String library) throws Exception {
        Files.createDirectories(root.resolve("lib/gpt"));
        Files.writeString(root.resolve("lib/neurod.jar"), "");
        Files.writeString(root.resolve("lib/gpt/gpt.jar"), "");
        Files.writeString(root.resolve("jdk/bin/java"), "#!/bin/sh\necho \"$@\"\n");
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(library.getBytes(UTF_8));
        Files.writeString(
                root.resolve("bin/gpt.sha256"),
                HexFormat.of().formatHex(digest) + "  onnxruntime-1.0.jar\n");
        return Files.writeString(root.resolve("downloaded"), library);
    }

    private String add(int code, Map<String, String> environment, String... arguments)
            throws Exception {
        Map<String, String> all = new HashMap<>(environment);
        all.put("HOME", root.toString());
        return run(code, "neurod", all, arguments);
    }

    @Test
    void aPartIsLoadedLastOnceItIsAdded() throws Exception {
        Path file = archive("a library");
        String daemon = root.toRealPath() + "/lib/neurod.jar";
        assertTrue(run(0, "neurod", Map.of()).contains("-cp " + daemon + " "));
        String output = add(0, Map.of(), "add", "gpt", file.toString());
        assertTrue(output.contains("restart neurod"), output);
        String gpt = root.toRealPath() + "/lib/gpt/";
        String jars = daemon + ":" + gpt + "gpt.jar:" + gpt + "onnxruntime-1.0.jar";
        assertTrue(run(0, "neurod", Map.of()).contains("-cp " + jars + " "));
        assertTrue(run(0, "neurod", Map.of("NEURO_GPT", "never")).contains("-cp " + daemon + " "));
    }

    @Test
    void aPartIsDownloadedFromMavenCentralOrAMirror() throws Exception {
        Path file = archive("a library");
        Path mirror = root.resolve("com/microsoft/onnxruntime/onnxruntime/1.0");
        Files.createDirectories(mirror);
        Map<String, String> url = Map.of("MVNW_REPOURL", "file://" + root);
        String output = add(1, url, "add", "gpt");
        assertTrue(output.contains("hint: on a machine with access, download "), output);
        Files.copy(file, mirror.resolve("onnxruntime-1.0.jar"));
        add(0, url, "add", "gpt");
        assertEquals("a library", Files.readString(root.resolve("lib/gpt/onnxruntime-1.0.jar")));
    }

    @Test
    void aDamagedPartIsNotAdded() throws Exception {
        Path file = archive("a library");
        Files.writeString(file, "half a lib");
        String output = add(1, Map.of(), "add", "gpt", file.toString());
        assertTrue(output.contains("error: this is not onnxruntime-1.0.jar"), output);
        try (Stream<Path> files = Files.list(root.resolve("lib/gpt"))) {
            assertEquals(1, files.count(), "only gpt.jar");
        }
        assertTrue(add(2, Map.of(), "add", "everything").contains("neurod add gpt"));
    }
}
