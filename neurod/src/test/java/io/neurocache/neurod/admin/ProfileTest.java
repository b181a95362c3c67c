package io.neurocache.neurod.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ProfileTest {
    @Test
    void aProfileOmitsTheEventsOfOtherRecordings() throws Exception {
        try (Recording other = new Recording()) {
            other.enable("jdk.InitialEnvironmentVariable").with("period", "beginChunk");
            other.start();
            String profile =
                    new String(DiagnosticsApi.record(Duration.ZERO), StandardCharsets.UTF_8);
            assertFalse(
                    profile.contains(System.getenv("PATH")), "the profile reveals the environment");
        }
    }

    @Test
    void aProfileHasStackTracesButNoSettings(@TempDir Path folder) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        Thread busy =
                Thread.ofPlatform()
                        .start(() -> {
                            while (!isOver.get()) {
                                Thread.onSpinWait();
                            }
                        });
        Path file;
        try {
            file =
                    Files.write(
                            folder.resolve("profile.jfr"),
                            DiagnosticsApi.record(Duration.ofSeconds(2)));
        } finally {
            isOver.set(true);
            busy.join();
        }
        Set<String> types =
                RecordingFile.readAllEvents(file).stream()
                        .map((RecordedEvent event) -> event.getEventType().getName())
                        .collect(Collectors.toSet());
        assertThat(types).contains("jdk.ExecutionSample");
        assertFalse(
                types.stream()
                        .anyMatch(
                                name -> name.matches(".*(Initial|JVMInfo|Process|File|Socket).*")),
                types::toString);
    }
}
