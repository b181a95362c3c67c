package io.neurocache.edge.cache.purging;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.model.environment.Worker;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeenFilesTest {
    /** A worker whose delayed tasks never become due. */
    private static final class IdleWorker implements Worker {
        @Override
        public Future<?> schedule(Runnable task, long delayNanos) {
            return new CompletableFuture<>();
        }

        @Override
        public void close() {}
    }

    @Test
    void aFullTableDropsTheFileThatWasReportedLongestAgoEvenAfterARestart(@TempDir Path folder) {
        Path path = folder.resolve("files");
        try (var seen = new SeenFiles(path, new IdleWorker())) {
            for (long hash = 0; hash < SeenFiles.MAX_FILES; hash++) {
                seen.replace(hash, 7);
            }
            seen.replace(0, 8);
        }

        try (var seen = new SeenFiles(path, new IdleWorker())) {
            seen.replace(SeenFiles.MAX_FILES, 9);

            assertThat(seen.replace(0, SeenFiles.VANISHED)).isEqualTo(8);
            assertThat(seen.replace(1, SeenFiles.VANISHED)).isEqualTo(SeenFiles.UNKNOWN);
        }
    }
}
