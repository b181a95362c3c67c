package io.neurocache.neurod;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.neurocache.base.AtomicFiles;
import io.neurocache.neurod.common.config.StartException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daily snapshots of a node, from which {@code neuroctl snapshot restore} can start a new
 * cluster. Their names have the node's id, so nodes may share a directory.
 *
 * @param reserveBytes the space that a snapshot must leave on its disk
 */
record Backups(Path directory, int node, long reserveBytes) {
    private static final Logger LOG = LoggerFactory.getLogger(Backups.class);
    private static final int KEPT = 7;

    /** Four times the space at which a node reports that its disk is full. */
    static final long RESERVE_BYTES = 512 << 20;

    @FunctionalInterface
    interface Source {
        /** Returns the file of a new snapshot, which may be replaced but is never modified. */
        Path take() throws IOException, InterruptedException;
    }

    /**
     * Checks once an hour whether today's snapshot is missing, until the result is closed.
     *
     * @param outcome gets the error of each attempt, or an empty string
     */
    Closeable start(Source source, Consumer<String> outcome) {
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofVirtual().name("backups").factory());
        var _ =
                timer.scheduleWithFixedDelay(
                        () -> outcome.accept(saveToday(source)), 1, 1, TimeUnit.HOURS);
        return timer::shutdownNow;
    }

    private String saveToday(Source source) {
        try {
            save(LocalDate.now(ZoneOffset.UTC), source);
        } catch (IOException e) {
            LOG.warn("cannot save the daily snapshot: {}", StartException.reason(e));
            return StartException.reason(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return "";
    }

    /**
     * Saves the snapshot of a day unless it exists, and deletes the oldest ones. Blocks.
     *
     * @throws IOException if it cannot; the old ones stay
     */
    void save(LocalDate day, Source source) throws IOException, InterruptedException {
        Path file = directory.resolve("n" + node + "-" + day + ".snap");
        if (Files.exists(file)) {
            return;
        }
        Path snapshot = source.take();
        Files.createDirectories(directory, AtomicFiles.mode("rwx------"));
        Path partial = directory.resolve("n" + node + ".tmp");
        Files.deleteIfExists(partial);
        if (Files.getFileStore(directory).getUsableSpace() - Files.size(snapshot) < reserveBytes) {
            throw new IOException(
                    "less than " + (reserveBytes >> 20) + " MiB would be left in " + directory);
        }
        try {
            copy(snapshot, partial);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(partial);
        }
        NavigableSet<Path> all = new TreeSet<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(directory, "n" + node + "-????-??-??.snap")) {
            files.forEach(all::add);
        }
        while (all.size() > KEPT) {
            Files.delete(all.removeFirst());
        }
    }

    /** Only the owner may read the copy: it has all keys, and the configuration's passwords. */
    private static void copy(Path from, Path to) throws IOException {
        try (FileChannel out =
                FileChannel.open(to, Set.of(CREATE_NEW, WRITE), AtomicFiles.mode("rw-------"))) {
            Files.copy(from, Channels.newOutputStream(out));
            out.force(true);
        }
        // Verifies the checksum, so that damaged copies cannot replace good ones.
        try (InputStream in = new GZIPInputStream(Files.newInputStream(to))) {
            in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
