package io.neurocache.edge.cache.purging;

import io.neurocache.base.Check;
import io.neurocache.edge.model.environment.StateFile;
import io.neurocache.edge.model.environment.Worker;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Remembers the style sheets and scripts that this node has recently seen, and those that have
 * vanished since. A file is identified by the hash of its URL. The table is saved, because the
 * cached pages that refer to the files survive a restart.
 *
 * <p>This class is thread-safe.
 */
final class SeenFiles implements AutoCloseable {
    /** The state of a file that is not in the table. */
    static final long UNKNOWN = -2;

    /** The state of a file that has been reported missing, and has not been seen again. */
    static final long VANISHED = -1;

    /** The size at which the file that was reported longest ago is dropped. */
    static final int MAX_FILES = 16_384;

    private static final int ENTRY_BYTES = 2 * Long.BYTES;
    private static final Duration SAVE_DELAY = Duration.ofSeconds(5);

    private final StateFile file;
    private final Worker worker;

    /**
     * The state of each file, from least to most recently reported. It is {@link #VANISHED}, or the
     * log index that had been applied when the file was last seen. Guarded by this.
     */
    private final SequencedMap<Long, Long> states = new LinkedHashMap<>();

    private boolean isUnsaved;

    /**
     * Reads the saved table, if there is one. This constructor blocks on disk I/O.
     *
     * @param worker saves the table. This instance closes it.
     */
    SeenFiles(Path path, Worker worker) {
        this.worker = worker;
        this.file =
                new StateFile(
                        path, "if a site's style sheets vanish during a restart, purge its pages");
        file.read(existing -> {
            long size = Files.size(existing);
            Check.argument(
                    size % ENTRY_BYTES == 0 && size / ENTRY_BYTES <= MAX_FILES,
                    "the file is damaged");
            ByteBuffer entries = ByteBuffer.wrap(Files.readAllBytes(existing));
            while (entries.remaining() >= ENTRY_BYTES) {
                states.put(entries.getLong(), entries.getLong());
            }
        });
    }

    /** Returns whether a file has been seen, even if it has vanished since. */
    synchronized boolean contains(long hash) {
        return states.containsKey(hash);
    }

    /**
     * Records a file's state, and returns its previous state or {@link #UNKNOWN}.
     *
     * @param state {@link #VANISHED}, or the applied log index for a file that exists
     */
    synchronized long replace(long hash, long state) {
        Long previous = states.putLast(hash, state);
        if (states.size() > MAX_FILES) {
            states.pollFirstEntry();
        }
        // A newer index alone is not worth a write, because an old one can only cost an expiry.
        boolean isNews = previous == null || (previous == VANISHED) != (state == VANISHED);
        if (isNews && !isUnsaved) {
            isUnsaved = true;
            var _ = worker.schedule(this::save, SAVE_DELAY.toNanos());
        }
        return previous == null ? UNKNOWN : previous;
    }

    private void save() {
        ByteBuffer entries;
        synchronized (this) {
            if (!isUnsaved) {
                return;
            }
            isUnsaved = false;
            entries = ByteBuffer.allocate(states.size() * ENTRY_BYTES);
            states.forEach((hash, state) -> entries.putLong(hash).putLong(state));
        }
        file.write(entries::array);
    }

    /** Saves any changes. This method blocks on disk I/O. */
    @Override
    public void close() {
        worker.close();
        save();
    }
}
