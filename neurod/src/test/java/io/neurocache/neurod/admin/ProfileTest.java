package io.neurocache.neurod.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProfileTest {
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
