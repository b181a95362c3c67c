package io.neurocache.raft.server;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Payload;
import io.neurocache.raft.StableLog;
import io.neurocache.raft.store.BootstrapRecord;
import io.neurocache.raft.store.RaftStorage;
import io.neurocache.raft.store.SnapshotException;
import io.neurocache.raft.store.SnapshotStore;
import io.neurocache.raft.store.StorageListener;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a server's storage and state machine at startup. Corrupt data is discarded if other members
 * can replace it. This class is confined to the thread that starts the server.
 */
record ServerFiles(RaftServerConfig config, Environment environment, StateMachine machine) {
    private static final Logger log = LoggerFactory.getLogger(ServerFiles.class);
    private static final long MAX_READ_BYTES = 1 << 20;

    /** Opens storage and loads the state machine, closing the storage if loading fails. */
    RaftStorage open(StorageListener listener) throws IOException {
        RaftStorage opened =
                RaftStorage.open(
                        environment.disk(),
                        config.directory(),
                        config.storage(),
                        this::isRepairable,
                        listener,
                        environment.nanoClock());
        boolean isLoaded = false;
        try {
            isLoaded = load(opened);
        } finally {
            if (!isLoaded) {
                opened.close();
            }
        }
        // This recurses at most once, because the corrupt snapshot has now been moved aside.
        return isLoaded ? opened : open(listener);
    }

    /**
     * Loads the state machine. Returns false if the snapshot was corrupt and has been moved aside.
     */
    private boolean load(RaftStorage opened) throws IOException {
        String corruption = opened.corruption();
        if (!corruption.isEmpty()) {
            log.warn(
                    "n{} {}. The other nodes will replace the entries after index {}. If no leader"
                            + " can be elected because most nodes have corrupt data, restore a"
                            + " snapshot",
                    config.id(),
                    corruption,
                    opened.log().lastIndex());
        }
        if (BootstrapRecord.deleteIfCorrupt(environment.disk(), config.directory())) {
            log.warn(
                    "n{} found that the list of initial members in {} is corrupt and is continuing"
                            + " without it",
                    config.id(),
                    config.directory());
        }
        SnapshotStore snapshots = opened.snapshots();
        try {
            machine.open(opened.log(), snapshots);
            return true;
        } catch (IOException e) {
            // Verify the checksum explicitly, because corrupt content can cause arbitrary errors
            // before the reader reaches the checksum at the end of the file.
            boolean isCorrupt = e instanceof SnapshotException || !snapshots.isIntact();
            if (!isCorrupt || !isRepairable(latestConfiguration(opened.log()))) {
                throw e;
            }
            log.warn("n{} {}: {}", config.id(), snapshots.path(), e.getMessage());
            snapshots.setAside();
            return false;
        }
    }

    private static Configuration latestConfiguration(StableLog stored) {
        Configuration latest = stored.snapshot().configuration();
        long next = stored.snapshot().lastIncludedIndex() + 1;
        while (next <= stored.lastIndex()) {
            List<Entry> entries = stored.read(next, stored.lastIndex(), MAX_READ_BYTES);
            if (entries.isEmpty()) {
                // The log is also corrupt, so use the last configuration that could be read.
                return latest;
            }
            for (Entry entry : entries) {
                if (entry.payload() instanceof Payload.Reconfigure(Configuration changed)) {
                    latest = changed;
                }
            }
            next += entries.size();
        }
        return latest;
    }

    /**
     * Returns whether there are other voters that can replace this server's corrupt data. The
     * members in the server's settings are also considered, because the newest configuration may be
     * unreadable.
     *
     * @param latest the latest readable configuration, which is empty if no configuration could be
     *     read
     */
    private boolean isRepairable(Configuration latest) {
        Configuration settings = config.initialMembers();
        // A server with no known members must have been added to an existing cluster.
        return hasOtherVoter(latest)
                || hasOtherVoter(settings)
                || (latest.voters().isEmpty() && settings.voters().isEmpty());
    }

    private boolean hasOtherVoter(Configuration members) {
        return members.isJoint() || members.voters().stream().anyMatch(id -> id != config.id());
    }
}
