package io.neurocache.neurod.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.edge.tls.AtomicFiles;
import io.neurocache.raft.store.RaftStorage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Objects;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ties a slab to the Raft directory that it was filled with.
 *
 * <p>A cached object has a log index, and only purges with a higher index cover it. Another Raft
 * directory may belong to another cluster, whose indexes are lower, so that its purges would miss
 * the object. The slab is therefore emptied unless its file {@code owner} has the directory's ID.
 *
 * <p>Blocks on the disk; confined to one thread.
 */
public final class SlabOwner {
    private static final Logger LOG = LoggerFactory.getLogger(SlabOwner.class);

    private final Path slab;
    private final Path directory;
    private final Path owner;
    private final Path raft;

    /**
     * Creates an instance; neither path has to exist.
     *
     * @param slab the slab's file, in a directory of its own
     * @param raft the Raft directory
     */
    public SlabOwner(Path slab, Path raft) {
        this.slab = slab;
        this.directory = Objects.requireNonNull(slab.getParent());
        this.owner = directory.resolve("owner");
        this.raft = raft;
    }

    /**
     * Empties the slab and deletes its purge checkpoint, unless they belong to the Raft directory.
     * Call it before either is opened.
     *
     * @throws IOException if the Raft directory is damaged, or a file cannot be changed
     */
    public void discardForeignSlab() throws IOException {
        if (!Files.isDirectory(directory) || isOwner(RaftStorage.directoryId(raft))) {
            return;
        }
        Files.deleteIfExists(owner);
        Files.deleteIfExists(directory.resolve(PurgeCheckpoint.FILE));
        if (Files.isRegularFile(slab) && Files.size(slab) > 0) {
            // Not deleted, because it may be a link to another disk.
            try (FileChannel file = FileChannel.open(slab, StandardOpenOption.WRITE)) {
                file.truncate(0).force(true);
            }
            LOG.warn(
                    "emptied the cache: it was not filled with the Raft data in {}, so purges could"
                            + " miss its objects",
                    raft);
        }
    }

    /** Records the Raft directory as the owner. Call it after slab and Raft have been opened. */
    public void claim() {
        try {
            OptionalLong id = RaftStorage.directoryId(raft);
            if (!isOwner(id)) {
                AtomicFiles.writePublic(owner, text(id.orElseThrow()));
            }
        } catch (IOException e) {
            // A full disk must not prevent the start.
            LOG.warn(
                    "cannot write {}, so the next start empties the cache: {}",
                    owner,
                    e.getMessage());
        }
    }

    private boolean isOwner(OptionalLong id) throws IOException {
        if (id.isEmpty() || !Files.isRegularFile(owner)) {
            return false;
        }
        byte[] expected = text(id.getAsLong());
        return Files.size(owner) == expected.length
                && Arrays.equals(Files.readAllBytes(owner), expected);
    }

    private static byte[] text(long id) {
        return (id + "\n").getBytes(US_ASCII);
    }
}
