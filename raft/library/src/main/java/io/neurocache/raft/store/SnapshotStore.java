package io.neurocache.raft.store;

import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Event;
import io.neurocache.raft.SnapshotMeta;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot of a node, {@code raft-<id>.snap}: gzipped JSON, readable with {@code zcat}.
 *
 * <p>A new snapshot is written or received under another name, synced, and then renamed, so the
 * file is complete at any time. One replaced file stays open as long as a transfer reads it, also
 * while several newer snapshots are taken.
 *
 * <p>The checksum of the content is gzip's own. It is verified when a snapshot has been received
 * and whenever the stream of {@link #open} is read to its end.
 *
 * <p>Safe from any thread. {@link #current} and {@link #sizeBytes} never block. All other methods
 * may wait for the disk, so do not call them on an event loop.
 */
public final class SnapshotStore implements Closeable {

    // Holds an open file, which its owner closes.
    private record Source(SnapshotMeta meta, Disk.DiskFile file, long size) {}

    private final Disk disk;
    private final Path directory;
    private final Path path;
    private final Path writtenPath;
    private final Path damagedPath;
    private final IncomingSnapshot incoming;

    /** Written under the lock but read without it, so that readers never wait for the disk. */
    private volatile @Nullable Source current;

    /** What is wrong with the file, until another snapshot replaces it. */
    private volatile @Nullable StorageException damage;

    /** A replaced snapshot that is still being sent. */
    private @Nullable Source previous;

    private boolean isPreviousRead;
    private boolean isCurrentRead;
    private boolean isCurrentVerified;
    private boolean isWriting;

    private SnapshotStore(Disk disk, Path directory, StorageConfig config) {
        this.disk = disk;
        this.directory = directory;
        this.path = directory.resolve("raft-" + config.nodeId() + ".snap");
        this.writtenPath = path.resolveSibling(path.getFileName() + ".tmp");
        this.damagedPath = path.resolveSibling(path.getFileName() + ".damaged");
        Path partialPath = path.resolveSibling(path.getFileName() + ".part");
        this.incoming =
                new IncomingSnapshot(disk, directory, partialPath, config.maxSnapshotBytes());
    }

    static SnapshotStore open(Disk disk, Path directory, StorageConfig config) throws IOException {
        SnapshotStore store = new SnapshotStore(disk, directory, config);
        disk.delete(store.writtenPath);
        if (disk.exists(store.path)) {
            try {
                store.current = store.source();
            } catch (StorageException e) {
                if (e.kind() != StorageException.Kind.CORRUPT) {
                    throw e;
                }
                store.damage = e;
            }
        }
        store.incoming.reopen();
        return store;
    }

    private Source source() throws IOException {
        Disk.DiskFile file = disk.open(path, Disk.Access.READ);
        try {
            return new Source(SnapshotHeader.read(path, file).meta(), file, file.size());
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /** Returns the path of the snapshot, for {@code zcat} and backups. */
    public Path path() {
        return path;
    }

    /** Returns the metadata of the installed snapshot, or {@link SnapshotMeta#NONE}. */
    public SnapshotMeta current() {
        Source source = current;
        return source == null ? SnapshotMeta.NONE : source.meta();
    }

    /** Returns what is wrong with the snapshot; null if no damage is known. */
    public @Nullable StorageException damage() {
        return damage;
    }

    /** Reads the whole snapshot, and returns whether its checksum is correct. */
    public synchronized boolean isIntact() throws IOException {
        return current == null || DiskStreams.isIntactGzip(disk, path);
    }

    /**
     * Renames the snapshot, whose content is damaged. The next start of the server does without it.
     */
    public synchronized void setAside() throws IOException {
        disk.rename(path, damagedPath);
        disk.syncDirectory(directory);
        damage = null;
    }

    /** Returns the compressed size of the snapshot in bytes; 0 if no snapshot exists. */
    public long sizeBytes() {
        Source source = current;
        return source == null ? 0 : source.size();
    }

    /** Starts a snapshot of the state machine. Only one can be written at a time. */
    public synchronized SnapshotOutput create(SnapshotMeta meta) throws IOException {
        Check.argument(meta.lastIncludedIndex() >= 1, "a snapshot must include at least one entry");
        Check.state(!isWriting, "another snapshot is being written");
        disk.delete(writtenPath);
        Disk.DiskFile file = disk.open(writtenPath, Disk.Access.WRITE);
        isWriting = true;
        return new SnapshotOutput(new SnapshotHeader(disk.newId(), meta), file);
    }

    /** Installs the snapshot that was written, unless a newer one exists. */
    private synchronized boolean replace(SnapshotMeta meta) throws IOException {
        if (current().lastIncludedIndex() > meta.lastIncludedIndex()) {
            return false;
        }
        disk.rename(writtenPath, path);
        disk.syncDirectory(directory);
        openCurrent();
        return true;
    }

    private synchronized void finished(boolean committed) throws IOException {
        isWriting = false;
        if (!committed) {
            disk.delete(writtenPath);
        }
    }

    private void openCurrent() throws IOException {
        Source old = current;
        current = source();
        damage = null;
        disk.delete(damagedPath);
        if (isPreviousRead) {
            close(old);
            // If the transfer was abandoned, the next snapshot releases its file.
            isPreviousRead = false;
        } else if (isCurrentRead) {
            close(previous);
            previous = old;
            isPreviousRead = true;
        } else {
            close(previous);
            close(old);
            previous = null;
        }
        isCurrentRead = false;
        isCurrentVerified = false;
    }

    private static void close(@Nullable Source source) throws IOException {
        if (source != null) {
            source.file().close();
        }
    }

    /**
     * Opens the JSON of the snapshot. The stream ends only if the checksum is correct; {@link
     * ZipException} and {@link EOFException} mean that the file is corrupt.
     */
    public InputStream open() throws IOException {
        return DiskStreams.gunzip(disk, path);
    }

    /**
     * Reads a chunk for a follower. The first call of a transfer verifies the whole file, because a
     * follower would notice damage only after it has received everything.
     *
     * @throws StorageException of kind CORRUPT if the snapshot is damaged; a new one must be taken
     */
    public synchronized Event read(Effect.ReadSnapshot wanted) throws IOException {
        Check.argument(wanted.maxBytes() >= 1, "maxBytes must be at least 1");
        Source source = null;
        if (isWanted(current, wanted)) {
            verifyCurrent();
            source = current;
            isCurrentRead = true;
            // The disk may damage the file before the next transfer.
            isCurrentVerified = wanted.maxBytes() < sizeBytes() - wanted.offset();
        } else if (isWanted(previous, wanted) && wanted.offset() > 0) {
            // A transfer that starts again may have failed because this file is damaged.
            source = previous;
            isPreviousRead = true;
        }
        if (source == null) {
            return new Event.SnapshotUnreadable(wanted.to(), wanted.lastIncludedIndex());
        }
        byte[] data = new byte[(int) Math.min(wanted.maxBytes(), source.size() - wanted.offset())];
        source.file().read(ByteBuffer.wrap(data), wanted.offset());
        return new Event.SnapshotRead(
                wanted.to(),
                wanted.lastIncludedIndex(),
                wanted.offset(),
                ByteString.wrap(data),
                wanted.offset() + data.length == source.size());
    }

    private static boolean isWanted(@Nullable Source source, Effect.ReadSnapshot wanted) {
        return source != null
                && source.meta().lastIncludedIndex() == wanted.lastIncludedIndex()
                && wanted.offset() <= source.size();
    }

    private void verifyCurrent() throws IOException {
        if (!isCurrentVerified) {
            if (damage == null) {
                damage = findDamage();
            }
            if (damage != null) {
                throw damage;
            }
        }
    }

    private @Nullable StorageException findDamage() throws IOException {
        try {
            // The checksum of gzip does not cover the header.
            close(source());
        } catch (StorageException e) {
            return e;
        }
        return isIntact()
                ? null
                : StorageException.corrupt(path, 0, "the content has a wrong checksum");
    }

    /**
     * Stores a chunk of the leader's snapshot.
     *
     * <p>The result says how much of the snapshot is stored. At offset 0 that can be more than this
     * chunk, if an earlier transfer of the same file got further, even before a restart. It is 0 if
     * the complete file turned out to be corrupt; the transfer then starts again.
     *
     * @throws StorageException of kind TOO_LARGE if the snapshot exceeds the limit, DISK_FULL if
     *     the disk is full; stored data is kept
     */
    public synchronized Event.SnapshotWritten write(Effect.WriteSnapshot piece) throws IOException {
        return incoming.write(piece);
    }

    /** Installs the received snapshot. May be called again if the disk was full. */
    synchronized void install(SnapshotMeta meta) throws IOException {
        if (incoming.isEmpty() && current().equals(meta)) {
            return;
        }
        incoming.moveTo(path, meta);
        openCurrent();
    }

    @Override
    public synchronized void close() throws IOException {
        close(current);
        close(previous);
        incoming.close();
        current = null;
        previous = null;
    }

    /**
     * Writes the JSON of a snapshot and compresses it.
     *
     * <p>The snapshot becomes valid with {@link #commit}. If the stream is closed before, the
     * snapshot is deleted. If the disk is full, any method throws a {@link StorageException} of
     * kind DISK_FULL: close the stream, and take the snapshot again later. Used by one thread,
     * which may block on the disk.
     */
    public final class SnapshotOutput extends DeflaterOutputStream {
        private static final int TRAILER_BYTES = 8;

        private final SnapshotMeta meta;
        private final Disk.DiskFile file;
        private final CRC32 crc = new CRC32();
        private boolean isCommitted;
        private boolean isClosed;

        private SnapshotOutput(SnapshotHeader header, Disk.DiskFile file) throws IOException {
            super(DiskStreams.output(file), new Deflater(Deflater.BEST_SPEED, true), 16 << 10);
            this.meta = header.meta();
            this.file = file;
            out.write(header.encoded().array());
        }

        @Override
        public void write(byte[] source, int offset, int count) throws IOException {
            super.write(source, offset, count);
            crc.update(source, offset, count);
        }

        /**
         * Completes and syncs the file, and replaces the previous snapshot.
         *
         * @return false if a newer snapshot was received in the meantime; this one is then dropped
         */
        public boolean commit() throws IOException {
            Check.state(!isCommitted && !isClosed, "the snapshot is already finished");
            finish();
            ByteBuffer trailer = ByteBuffer.allocate(TRAILER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
            out.write(
                    trailer.putInt((int) crc.getValue()).putInt((int) def.getBytesRead()).array());
            out.flush();
            file.sync();
            isCommitted = replace(meta);
            return isCommitted;
        }

        /** Closes the file, and deletes it unless it was committed. */
        @Override
        public void close() throws IOException {
            if (isClosed) {
                return;
            }
            isClosed = true;
            def.end();
            try {
                file.close();
            } finally {
                finished(isCommitted);
            }
        }
    }
}
