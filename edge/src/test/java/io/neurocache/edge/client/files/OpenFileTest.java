package io.neurocache.edge.client.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.http.address.Directory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests files that change while they are in use. {@link DirectoryFuzzTest} covers their names. */
class OpenFileTest {
    @TempDir Path root;

    private OpenFile create() throws IOException {
        Files.writeString(root.resolve("a"), "old");
        return open(new Directory(root.toString(), List.of()));
    }

    private static OpenFile open(Directory directory) throws IOException {
        return Objects.requireNonNull(OpenFile.open(directory, "/a"));
    }

    static String read(OpenFile file) throws IOException {
        ByteBuf data = file.read(0, (int) file.version().size());
        try {
            return data.toString(StandardCharsets.UTF_8);
        } finally {
            data.release();
        }
    }

    @Test
    void aFileStaysReadableWhenItIsLinkedDeletedOrReplaced() throws IOException {
        try (OpenFile file = create()) {
            Files.createLink(root.resolve("b"), root.resolve("a"));
            assertThat(read(file)).isEqualTo("old");
            Files.delete(root.resolve("a"));
            assertThat(read(file)).isEqualTo("old");
            Files.writeString(root.resolve("a"), "newer");
            assertThat(read(file)).isEqualTo("old");
            assertThatThrownBy(file::checkIdentity).isInstanceOf(OpenFile.ChangedException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "new", "longer"})
    void rewritingAbortsADownload(String text) throws IOException {
        try (OpenFile file = create()) {
            Path path = Files.writeString(root.resolve("a"), text);
            Files.setLastModifiedTime(path, FileTime.from(file.version().modified().plusMillis(1)));
            assertThatThrownBy(() -> read(file)).isInstanceOf(OpenFile.ChangedException.class);
        }
    }

    @Test
    void aNewChangeTimeChangesTheTagButAbortsNoDownload() throws IOException {
        try (OpenFile file = create()) {
            Path path = root.resolve("a");
            // The change time advances only with the next tick of the kernel's clock.
            do {
                Files.setPosixFilePermissions(path, Files.getPosixFilePermissions(path));
            } while (FileVersion.read(path).changed().equals(file.version().changed()));
            assertThat(FileVersion.read(path).tag(0)).isNotEqualTo(file.version().tag(0));
            assertThat(read(file)).isEqualTo("old");
        }
    }

    @Test
    void aTagLastsOnlyOnceAnotherWriteWouldChangeTheTimestamps() {
        var version = new FileVersion(1, 1, Instant.EPOCH, Instant.ofEpochSecond(10), 0);
        assertThat(version.tag(10_500)).isNotEqualTo(version.tag(11_500));
        assertThat(version.tag(13_000))
                .isEqualTo(version.tag(14_000))
                .isNotEqualTo(version.tag(11_500));
    }

    @ParameterizedTest
    @ValueSource(strings = {"folder/a", "file"})
    void aLinkThatAppearsAfterTheCheckIsNotFollowed(String name) throws IOException {
        Files.createSymbolicLink(root.resolve("file"), Files.createFile(root.resolve("a")));
        Files.createSymbolicLink(root.resolve("folder"), root);
        assertThatThrownBy(() -> OpenFile.openBelow(root, Path.of(name)))
                .isInstanceOf(IOException.class);
    }

    @Test
    void aConfinedDirectoryServesOnlyPublicFilesWithinItsBounds() throws IOException {
        Path file = Files.createFile(root.resolve("a"));
        Path bound = Files.createDirectory(root.resolve("sites"));
        String link = Files.createSymbolicLink(bound.resolve("current"), root).toString();
        var inside = new Directory(link, List.of(root.toString()));
        var outside = new Directory(link, List.of(bound.toString()));

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        open(inside).close();
        open(new Directory(link, List.of(link))).close();
        assertThatThrownBy(() -> OpenFile.open(outside, "/a")).hasMessageContaining("--file-dirs");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThatThrownBy(() -> OpenFile.open(inside, "/a")).hasMessageContaining("all users");
    }
}
