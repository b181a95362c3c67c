package io.neurocache.raft.store;

import io.neurocache.raft.Effect;
import io.neurocache.raft.Event;
import io.neurocache.raft.SnapshotMeta;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The file in which a leader's snapshot is received, {@code raft-<id>.snap.part}. It survives a
 * restart, so that a transfer can resume.
 *
 * <p>Guarded by the lock of its {@link SnapshotStore}.
 */
final class IncomingSnapshot implements Closeable {
    private static final int COMPARED_BYTES = 4096;

    /**
     * A partly received snapshot. The first {@code end} bytes are stored, which may be less than
     * its header.
     */
    private record Partial(SnapshotMeta meta, Disk.DiskFile file, long end, boolean isWhole) {}

    private final Disk disk;
    private final Path directory;
    private final Path path;
    private final long maxBytes;
    private @Nullable Partial partial;

    IncomingSnapshot(Disk disk, Path directory, Path path, long maxBytes) {
        this.disk = disk;
        this.directory = directory;
        this.path = path;
        this.maxBytes = maxBytes;
    }

    /** Reopens a transfer that a crash interrupted. It resumes if the leader still has the file. */
    void reopen() throws IOException {
        if (!disk.exists(path)) {
            return;
        }
        Disk.DiskFile file = disk.open(path, Disk.Access.WRITE);
        try {
            SnapshotMeta meta = SnapshotHeader.read(path, file).meta();
            partial = new Partial(meta, file, file.size(), false);
        } catch (StorageException e) {
            // Not even the header is complete. Nothing of it was acknowledged.
            file.close();
            disk.delete(path);
        }
    }

    /** Returns whether no transfer has begun. */
    boolean isEmpty() {
        return partial == null;
    }

    /** Stores a chunk; see {@link SnapshotStore#write}. */
    Event.SnapshotWritten write(Effect.WriteSnapshot piece) throws IOException {
        byte[] data = piece.data().array();
        long index = piece.snapshot().lastIncludedIndex();
        if (piece.offset() + data.length > maxBytes) {
            throw new StorageException(
                    StorageException.Kind.TOO_LARGE,
                    "the leader's snapshot exceeds " + maxBytes + " bytes");
        }
        Partial known = partial != null && partial.meta().equals(piece.snapshot()) ? partial : null;
        if (piece.offset() == 0 && (known == null || !isStart(known, data))) {
            known = begin(data, piece.snapshot());
        }
        if (known == null) {
            return new Event.SnapshotWritten(index, 0);
        }
        if (piece.offset() == known.end() && !known.isWhole()) {
            known.file().write(ByteBuffer.wrap(data), known.end());
            known = new Partial(known.meta(), known.file(), known.end() + data.length, false);
            partial = known;
        }
        if (piece.done() && !known.isWhole() && piece.offset() + data.length == known.end()) {
            return new Event.SnapshotWritten(index, completed(known));
        }
        return new Event.SnapshotWritten(index, known.end());
    }

    /** Returns whether the stored part starts with the first chunk of the transfer. */
    private static boolean isStart(Partial known, byte[] data) throws IOException {
        int compared = Math.min(data.length, COMPARED_BYTES);
        if (known.end() < data.length) {
            return false;
        }
        byte[] stored = new byte[compared];
        known.file().read(ByteBuffer.wrap(stored), 0);
        return Arrays.equals(stored, 0, compared, data, 0, compared);
    }

    private Partial begin(byte[] data, SnapshotMeta expected) throws IOException {
        discard();
        Disk.DiskFile file = disk.open(path, Disk.Access.WRITE);
        try {
            file.write(ByteBuffer.wrap(data), 0);
        } catch (IOException e) {
            file.close();
            disk.delete(path);
            throw e;
        }
        Partial begun = new Partial(expected, file, data.length, false);
        partial = begun;
        return begun;
    }

    /**
     * Syncs and verifies a completely received snapshot. Returns its length, or 0 if it is corrupt.
     */
    private long completed(Partial received) throws IOException {
        received.file().sync();
        if (!isReceived(received)) {
            discard();
            return 0;
        }
        partial = new Partial(received.meta(), received.file(), received.end(), true);
        return received.end();
    }

    /** Returns whether this is the snapshot that the leader announced, without damage. */
    private boolean isReceived(Partial received) throws IOException {
        try {
            SnapshotMeta found = SnapshotHeader.read(path, received.file()).meta();
            return found.equals(received.meta()) && DiskStreams.isIntactGzip(disk, path);
        } catch (StorageException e) {
            return false;
        }
    }

    private void discard() throws IOException {
        close();
        disk.delete(path);
    }

    /** Renames the file durably. It must be the complete snapshot with this metadata. */
    void moveTo(Path target, SnapshotMeta meta) throws IOException {
        Partial received = partial;
        if (received == null || !received.isWhole() || !received.meta().equals(meta)) {
            throw StorageException.missing(
                    path + " is not a complete snapshot up to entry " + meta.lastIncludedIndex());
        }
        disk.rename(path, target);
        disk.syncDirectory(directory);
        received.file().close();
        partial = null;
    }

    /** Closes the file and keeps its content. */
    @Override
    public void close() throws IOException {
        if (partial != null) {
            partial.file().close();
            partial = null;
        }
    }
}
