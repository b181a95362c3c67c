package io.neurocache.neurod;

import static io.neurocache.neurod.FileWatch.State.CHANGED;
import static io.neurocache.neurod.FileWatch.State.CHANGING;
import static io.neurocache.neurod.FileWatch.State.UNCHANGED;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileWatchTest {
    private static final FileTime LONG_AGO = FileTime.fromMillis(0);

    @TempDir Path directory;

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("file"), text);
    }

    private static FileWatch watch(Path file) {
        return new FileWatch(List.of(file), Instant.now().plusSeconds(60));
    }

    private static void assertPolls(FileWatch watch, FileWatch.State... expected) {
        for (FileWatch.State state : expected) {
            assertEquals(state, watch.poll());
        }
    }

    @Test
    void reportsASettledChangeUntilItIsAccepted() throws IOException {
        FileWatch watch = watch(write("old"));
        write("old");
        assertPolls(watch, UNCHANGED, UNCHANGED);
        write("ne");
        assertPolls(watch, CHANGING);
        write("new");
        assertPolls(watch, CHANGING, CHANGED);
        watch.accept();
        assertPolls(watch, UNCHANGED);
    }

    @Test
    void anEditAfterAQuietPeriodIsSeenAtOnce() throws IOException {
        FileWatch watch = watch(Files.setLastModifiedTime(write("old"), LONG_AGO));
        assertPolls(watch, UNCHANGED, UNCHANGED, UNCHANGED);
        write("new");
        assertPolls(watch, CHANGING, CHANGED);
    }

    @Test
    void aFileWithUnchangedAttributesIsReadEveryFifteenPolls() throws IOException {
        FileWatch watch = watch(Files.setLastModifiedTime(write("old"), LONG_AGO));
        assertPolls(watch, UNCHANGED, UNCHANGED);
        Files.setLastModifiedTime(write("new"), LONG_AGO);
        for (int poll = 3; poll < 15; poll++) {
            assertPolls(watch, UNCHANGED);
        }
        assertPolls(watch, CHANGING, CHANGED);
    }

    @Test
    void aTruncatedFileWaitsForItsContent() throws IOException {
        FileWatch watch = watch(write("old"));
        write("");
        assertPolls(watch, CHANGING, CHANGING, CHANGING);
    }

    @Test
    void oneSitesEmptyOrRestlessFileHoldsBackAChangeOnlyForAWhile() throws IOException {
        FileWatch watch = watch(write("old"));
        for (int poll = 0; poll < 15; poll++) {
            write(poll % 2 == 0 ? "" : "line " + poll);
            assertPolls(watch, CHANGING);
        }
        assertPolls(watch, CHANGED);
    }

    @Test
    void aFileThatWasAlreadyEmptyHoldsNothingBack() throws IOException {
        Path empty = Files.createFile(directory.resolve("empty"));
        var watch = new FileWatch(List.of(empty, write("old")), Instant.now().plusSeconds(60));
        write("new");
        assertPolls(watch, CHANGING, CHANGED);
    }

    @Test
    void aFolderChangesOnlyByVanishing() throws IOException {
        FileWatch watch = new FileWatch(List.of(directory), Instant.EPOCH);
        Files.delete(write("new"));
        assertPolls(watch, UNCHANGED, UNCHANGED);
        Files.delete(directory);
        assertPolls(watch, CHANGING, CHANGED);
    }

    @Test
    void aFileThatDisappearsOrAppearsHasChanged() throws IOException {
        Path file = write("old");
        FileWatch watch = watch(file);
        Files.delete(file);
        assertPolls(watch, CHANGING, CHANGED);
        watch.accept();
        write("old");
        assertPolls(watch, CHANGING, CHANGED);
    }

    @Test
    void aChangeBetweenReadingAndWatchingIsNotLost() throws IOException {
        assertPolls(new FileWatch(List.of(write("new")), Instant.EPOCH), CHANGING, CHANGED);
    }

    @Test
    void followsTheLinksThatTheKubeletSwaps() throws IOException {
        for (String name : List.of("a", "b")) {
            Files.writeString(Files.createDirectory(directory.resolve(name)).resolve("file"), name);
        }
        Path data = Files.createSymbolicLink(directory.resolve("..data"), Path.of("a"));
        FileWatch watch =
                watch(Files.createSymbolicLink(directory.resolve("file"), Path.of("..data/file")));
        assertPolls(watch, UNCHANGED, UNCHANGED, UNCHANGED);
        Files.move(
                Files.createSymbolicLink(directory.resolve("next"), Path.of("b")),
                data,
                ATOMIC_MOVE);
        assertPolls(watch, CHANGING, CHANGED);
    }
}
