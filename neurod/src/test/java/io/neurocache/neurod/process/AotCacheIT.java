package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.neurod.docs.MarkdownFiles;
import io.neurocache.testing.Subprocess;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bin/make-aot-cache} on a copy of the release. */
@Tag("long")
class AotCacheIT {
    @TempDir private Path release;

    /**
     * The cache's objects must fit into the initial old generation, and their size differs between
     * training runs. The test takes 2 MB away from that generation, so that it fails well before
     * installations do.
     */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void theSmallestHeapHasRoomToSpareForTheCache() throws Exception {
        shell("cp -R \"$PROJECT/bin\" .");
        shell("cp -R \"$PROJECT/target/neurocache/lib\" \"$PROJECT/target/neurocache/demo\" .");
        shell("bin/make-aot-cache");

        String options = "@bin/serial.options -Xmn14m -XX:AOTMode=on -XX:+PrintCommandLineFlags";
        String output = shell("NEURO_JAVA_OPTS='" + options + "' bin/neurod --version");

        assertThat(output).contains("-XX:AOTCache=");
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
