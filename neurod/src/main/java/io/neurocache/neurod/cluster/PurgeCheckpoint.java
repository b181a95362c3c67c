package io.neurocache.neurod.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.edge.tls.AtomicFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the log index up to which purges have been applied to the slab, for the next start.
 *
 * <p>The slab is memory-mapped. Changes survive a killed process, but not a power failure before
 * the slab is closed. A checkpoint is therefore valid only if the slab was closed after it was
 * written, or if the machine has not rebooted since. Confined to one thread.
 */
public final class PurgeCheckpoint {
    private static final Logger LOG = LoggerFactory.getLogger(PurgeCheckpoint.class);
    static final String FILE = "settled";
    private static final String CLOSED = "closed";
    private static final int MAX_BYTES = 128;
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private final Storage storage;
    private final String bootId;
    private long saved = -1;

    /** Stores the checkpoint across restarts of the process and the machine. */
    interface Storage {
        /** Returns the last text written, or null if there is none. */
        @Nullable String read() throws IOException;

        /**
         * Replaces the text atomically and durably. If it cannot be written, removes the old one.
         */
        void write(String text) throws IOException;
    }

    private record FileStorage(Path file) implements Storage {
        @Override
        public @Nullable String read() throws IOException {
            if (!Files.exists(file)) {
                return null;
            }
            // Any bytes are accepted here, as a damaged checkpoint is ignored when it is parsed.
            return Files.size(file) > MAX_BYTES
                    ? ""
                    : new String(Files.readAllBytes(file), US_ASCII);
        }

        @Override
        public void write(String text) throws IOException {
            try {
                AtomicFiles.writePublic(file, text.getBytes(US_ASCII));
            } catch (IOException e) {
                // An old checkpoint must not remain, and a full disk must not prevent the start.
                Files.deleteIfExists(file);
                LOG.warn("cannot write {}: {}", file, e.getMessage());
            }
        }

        @Override
        public String toString() {
            return file.toString();
        }
    }

    /**
     * Creates a checkpoint.
     *
     * @param bootId identifies the current boot of the machine; empty if unknown
     */
    PurgeCheckpoint(Storage storage, String bootId) {
        this.storage = storage;
        this.bootId = bootId;
    }

    /** Returns the checkpoint of the slab in a directory. */
    public static PurgeCheckpoint in(Path folder) {
        return in(folder, bootId(BOOT_ID));
    }

    static PurgeCheckpoint in(Path folder, String bootId) {
        return new PurgeCheckpoint(new FileStorage(folder.resolve(FILE)), bootId);
    }

    /** Returns the kernel's boot id, or "" if it is not available. */
    static String bootId(Path file) {
        try {
            return Files.readString(file, US_ASCII).strip();
        } catch (IOException e) {
            // Not Linux, or a container that hides it. Only a clean shutdown counts then.
            return "";
        }
    }

    /**
     * Returns the saved index, or 0 if it cannot be trusted. Also marks the slab as open, so that
     * an earlier clean shutdown no longer counts.
     */
    public long load() throws IOException {
        long index = read();
        write(bootId, index);
        return index;
    }

    private long read() throws IOException {
        String text = storage.read();
        if (text == null) {
            return 0;
        }
        String[] parts = text.strip().split(" ", -1);
        if (parts.length != 2 || !parts[1].matches("[0-9]{1,18}")) {
            LOG.warn(
                    "{} is not a valid purge checkpoint: cached responses are revalidated before"
                            + " use",
                    storage);
            return 0;
        }
        boolean isValid = parts[0].equals(CLOSED) || (!bootId.isEmpty() && parts[0].equals(bootId));
        return isValid ? Long.parseLong(parts[1]) : 0;
    }

    /** Saves the index unless it is already saved. */
    public void save(long index) throws IOException {
        if (index > saved) {
            write(bootId, index);
        }
    }

    /**
     * Saves the index after the slab was closed. Never goes backwards, because shortly after a
     * start the edge may know a lower index than the checkpoint.
     */
    public void saveClosed(long index) throws IOException {
        write(CLOSED, Math.max(index, saved));
    }

    private void write(String state, long index) throws IOException {
        String name = state.isEmpty() ? "unknown" : state;
        storage.write(name + " " + index + "\n");
        saved = index;
    }
}
