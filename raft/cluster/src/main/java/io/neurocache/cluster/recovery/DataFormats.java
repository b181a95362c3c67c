package io.neurocache.cluster.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.neurocache.cluster.state.SnapshotWriter;
import io.neurocache.raft.store.RaftStorage;
import io.neurocache.raft.store.StorageException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Finds files of other builds before a start, which would otherwise repair them as damage. */
public final class DataFormats {
    private static final Pattern VERSION = Pattern.compile("\"version\":(\\d{1,9}),");
    private static final int HEAD_BYTES = 64;

    private DataFormats() {}

    /**
     * Checks a server's directory, which need not exist. It writes nothing, and ignores damage.
     *
     * @throws StorageException if a file has a format that this build cannot read
     */
    public static void check(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        RaftStorage.checkFormats(directory);
        try (DirectoryStream<Path> snapshots = Files.newDirectoryStream(directory, "*.snap")) {
            for (Path file : snapshots) {
                int version = contentVersion(file);
                if (version != SnapshotWriter.VERSION) {
                    throw StorageException.otherVersion(
                            file, "content", version, SnapshotWriter.VERSION);
                }
            }
        }
    }

    /** A damaged snapshot counts as one of this build. */
    private static int contentVersion(Path file) throws IOException {
        try (InputStream raw = Files.newInputStream(file);
                InputStream in = new GZIPInputStream(raw)) {
            Matcher head = VERSION.matcher(new String(in.readNBytes(HEAD_BYTES), ISO_8859_1));
            int version = head.find() ? Integer.parseInt(head.group(1)) : SnapshotWriter.VERSION;
            if (version != SnapshotWriter.VERSION) {
                in.transferTo(OutputStream.nullOutputStream()); // Verifies the checksum.
            }
            return version;
        } catch (ZipException | EOFException _) {
            return SnapshotWriter.VERSION;
        }
    }
}
