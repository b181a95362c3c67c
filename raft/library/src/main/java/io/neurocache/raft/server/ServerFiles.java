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
 * Opens the files of a server that starts. Data that its disk has damaged is left out if other
 * members can replace it. Confined to the thread that starts the server.
 */
record ServerFiles(RaftServerConfig config, Environment environment, StateMachine machine) {
    private static final Logger log = LoggerFactory.getLogger(ServerFiles.class);
    private static final long MAX_READ_BYTES = 1 << 20;

    /** Opens storage, and loads the state machine. If it throws, storage is closed. */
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
        // The second time there is no snapshot.
        return isLoaded ? opened : open(listener);
    }

    /** Returns false if the snapshot is damaged and was set aside. */
    private boolean load(RaftStorage opened) throws IOException {
        String damage = opened.damage();
        if (!damage.isEmpty()) {
            log.warn(
                    "n{} {}. The other members will replace the entries after {}. If there is no"
                            + " leader because most members are damaged, restore a snapshot",
                    config.id(),
                    damage,
                    opened.log().lastIndex());
        }
        if (BootstrapRecord.deleteIfDamaged(environment.disk(), config.directory())) {
            log.warn(
                    "n{} the disk has damaged the list of initial members in {}, continuing without"
                            + " it",
                    config.id(),
                    config.directory());
        }
        SnapshotStore snapshots = opened.snapshots();
        try {
            machine.open(opened.log(), snapshots);
            return true;
        } catch (IOException e) {
            // Damaged text may cause any error before the end, where the checksum is.
            boolean isDamaged = e instanceof SnapshotException || !snapshots.isIntact();
            if (!isDamaged || !isRepairable(latestConfiguration(opened.log()))) {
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
                // Damaged, too. The configurations before that count.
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
     * Returns whether other voters have what a damaged disk has lost.
     *
     * @param latest the latest readable configuration; empty if all are damaged. A later one may be
     *     damaged, so the members in the settings count, too
     */
    private boolean isRepairable(Configuration latest) {
        Configuration settings = config.initialMembers();
        // Without any members, the server was added to a cluster.
        return hasOtherVoter(latest)
                || hasOtherVoter(settings)
                || (latest.voters().isEmpty() && settings.voters().isEmpty());
    }

    private boolean hasOtherVoter(Configuration members) {
        return members.isJoint() || members.voters().stream().anyMatch(id -> id != config.id());
    }
}
