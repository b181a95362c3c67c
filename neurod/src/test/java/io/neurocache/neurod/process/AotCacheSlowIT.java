package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.neurod.docs.MarkdownFiles;
import io.neurocache.testing.Subprocess;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bin/make-aot-cache} on a copy of the release. */
class AotCacheSlowIT {
    @TempDir private Path release;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void theCachesWorkOnOtherMachines() throws Exception {
        shell("mkdir built && cp -R \"$PROJECT/bin\" built");
        shell("cp -R \"$PROJECT/target/neurocache/lib\" \"$PROJECT/target/neurocache/demo\" built");
        shell("built/bin/make-aot-cache && built/bin/make-aot-cache neuroctl && mv built moved");

        for (String program : List.of("neurod", "neuroctl")) {
            for (String machine :
                    List.of("-XX:ActiveProcessorCount=1 -XX:MaxRAM=512m", "-Xmx16g", "-Xmx30g")) {
                // With AOTMode=on, the JVM exits if it cannot use the cache.
                String options = machine + " -XX:AOTMode=on -XX:+PrintCommandLineFlags";
                assertThat(version(program, options)).contains("-XX:AOTCache=");
            }
            assertThat(version(program, "-XX:+AOTAdapterCaching -Xlog:aot+codecache+init"))
                    .as("the cache must have no machine code, which would depend on the CPU")
                    .contains("AOT Code Cache is empty");
        }
        assertThat(version("neurod", "-XX:ActiveProcessorCount=1 -Xlog:gc")).contains("Using G1");
        assertThat(version("neurod", "-XX:+UseSerialGC -Xlog:gc")).contains("Using Serial");
    }

    private String version(String program, String options) throws Exception {
        return shell("NEURO_JAVA_OPTS='" + options + "' moved/bin/" + program + " --version");
    }

    private String shell(String command) throws Exception {
        ProcessBuilder builder = Subprocess.builder(List.of("sh", "-ec", command));
        builder.environment().put("PROJECT", MarkdownFiles.PROJECT.toAbsolutePath().toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.directory(release.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }
}
