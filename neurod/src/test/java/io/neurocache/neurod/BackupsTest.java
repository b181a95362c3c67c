package io.neurocache.neurod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDate;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupsTest {
    private static final long CLUSTER = 42;
    private static final LocalDate DAY = LocalDate.of(2030, 1, 1);

    @TempDir Path source;
    @TempDir Path directory;

    private Path snapshot() throws IOException {
        Path file = source.resolve("raft.snap");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(new byte[100]);
        }
        return file;
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void keepsSevenDailyBackupsAndIgnoresOtherFiles() throws Exception {
        Files.createFile(directory.resolve("n2-2020-01-01-42.snap"));
        Backups backups = new Backups(directory, 1, 0);
        for (int day = 0; day < 9; day++) {
            backups.save(CLUSTER, DAY.plusDays(day), this::snapshot);
            backups.save(CLUSTER, DAY.plusDays(day), () -> fail("a second one on the same day"));
        }
        assertEquals(8, names().size());
        assertEquals("n1-2030-01-03-42.snap", names().getFirst());
        assertEquals("n2-2020-01-01-42.snap", names().getLast());
        assertEquals(
                PosixFilePermissions.fromString("rw-------"),
                Files.getPosixFilePermissions(directory.resolve(names().getFirst())));
    }

    @Test
    void doesNotFillTheDisk() throws Exception {
        Backups backups = new Backups(directory, 1, Long.MAX_VALUE);
        IOException e =
                assertThrows(IOException.class, () -> backups.save(CLUSTER, DAY, this::snapshot));
        assertThat(String.valueOf(e.getMessage())).endsWith("would remain free in " + directory);
        assertEquals(List.of(), names());
    }

    @Test
    void keepsNoCorruptSnapshot() throws Exception {
        Path file = snapshot();
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 5] ^= 1;
        Files.write(file, bytes);
        assertThrows(
                IOException.class,
                () -> new Backups(directory, 1, 0).save(CLUSTER, DAY, () -> file));
        assertEquals(List.of(), names());
    }

    @Test
    void aNodeThatLostItsDataKeepsTheBackupsOfItsOldCluster() throws Exception {
        Backups backups = new Backups(directory, 1, 0);
        backups.save(CLUSTER, DAY, this::snapshot);
        String old = names().getFirst();
        for (int day = 0; day < 9; day++) {
            backups.save(CLUSTER + 1, DAY.plusDays(day), this::snapshot);
        }
        assertThat(names()).hasSize(8).contains(old);
    }

    @Test
    void clustersThatShareADirectoryAreBothBackedUp() throws Exception {
        new Backups(directory, 1, 0).save(CLUSTER, DAY, this::snapshot);
        new Backups(directory, 1, 0).save(CLUSTER + 1, DAY, this::snapshot);
        assertThat(names()).hasSize(2);
    }

    @Test
    void backupsThatAWrongClockDatedInTheFutureDoNotDisplaceNewOnes() throws Exception {
        Backups backups = new Backups(directory, 1, 0);
        for (int day = 0; day < 7; day++) {
            backups.save(CLUSTER, DAY.plusYears(1).plusDays(day), this::snapshot);
        }
        backups.save(CLUSTER, DAY, this::snapshot);
        assertThat(names()).contains("n1-2030-01-01-42.snap");
    }
}
