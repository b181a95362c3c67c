package io.neurocache.edge.store;

import io.neurocache.slab.Slab;
import io.neurocache.slab.Volume;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records how much of the cluster's log has been applied to the slab (the on-disk cache), so that
 * missed purges can be replayed at startup. Each volume, or file of the slab, stores its own
 * position in persistent values called <i>marks</i>. A file restored from a backup, or a disk that
 * was temporarily unavailable, therefore receives all the purges that it has missed.
 *
 * <p>After a power loss, some pages of a file may be older than others, so the checkpoint is
 * advanced only after all earlier changes have been flushed. A corrupt or missing mark reads as 0.
 * For the {@link #OWNER} and {@link #CHECKPOINT} marks, this is safe because a value of 0 only
 * causes objects to be discarded or purges to be replayed.
 *
 * <p>Only one thread at a time may save a checkpoint. All other methods are called by the thread
 * that applies the log.
 */
final class SlabPosition {
    private static final Logger LOG = LoggerFactory.getLogger(SlabPosition.class);

    /**
     * The mark identifying the Raft directory that owns this volume. The objects' log indexes refer
     * to the log in that directory.
     */
    private static final int OWNER = 0;

    /**
     * The mark for the log index up to which all purges have been applied to every stored object.
     */
    private static final int CHECKPOINT = 1;

    /** The mark for the highest log index ever applied. No stored object has a higher index. */
    private static final int APPLIED = 2;

    /** The mark for the index of the last purge that must be applied by a background sweep. */
    private static final int DEFERRED = 3;

    // The remaining marks belong to SteadyClock.

    private final Slab slab;
    private final List<Volume> volumes;

    SlabPosition(Slab slab) {
        this.slab = slab;
        this.volumes = slab.volumes();
    }

    /**
     * Reconciles every volume with the Raft log, and returns the index after which purges must be
     * replayed. See {@link io.neurocache.edge.model.coherence.LocalCache#attach}.
     */
    long attach(long owner, long appliedIndex, long lastIndex, long droppedIndex) {
        volumes.forEach(each -> attach(each, owner, appliedIndex, lastIndex));
        if (volumes.stream().anyMatch(each -> each.mark(CHECKPOINT) >= droppedIndex)) {
            // Clear only the volumes that are too far behind. Otherwise, the caller would discard
            // old objects from the up-to-date volumes as well.
            for (Volume volume : volumes) {
                if (volume.mark(CHECKPOINT) < droppedIndex) {
                    removeAfter(
                            volume,
                            Long.MIN_VALUE,
                            "has missed purges that are no longer in the cluster's purge history");
                    volume.setMark(CHECKPOINT, droppedIndex);
                }
            }
        }
        volumes.forEach(Volume::forceMarks);
        return volumes.stream().mapToLong(each -> each.mark(CHECKPOINT)).min().orElseThrow();
    }

    private void attach(Volume volume, long owner, long appliedIndex, long lastIndex) {
        if (volume.mark(OWNER) != owner) {
            removeAfter(volume, Long.MIN_VALUE, "does not belong to this Raft directory");
            volume.setMark(CHECKPOINT, appliedIndex);
            volume.setMark(OWNER, owner);
        } else if (volume.mark(APPLIED) > lastIndex) {
            // The log has lost entries. Their indexes may be reused, and their purges may never be
            // replayed.
            boolean isPurgeLost =
                    volume.mark(DEFERRED) > Math.max(lastIndex, volume.mark(CHECKPOINT));
            removeAfter(
                    volume,
                    isPurgeLost ? Long.MIN_VALUE : lastIndex,
                    "is newer than the Raft directory, which may be a restored backup");
        }
        // Move the checkpoint back. Until the log has been replayed, peers may send objects that
        // match purges still to be replayed.
        volume.setMark(CHECKPOINT, Math.min(volume.mark(CHECKPOINT), appliedIndex));
    }

    private void removeAfter(Volume volume, long index, String problem) {
        long before = volume.objects();
        volume.forEach(handle -> {
            StoredHead head = index == Long.MIN_VALUE ? null : StoredHead.read(slab.meta(handle));
            if (head == null || head.asOfIndex() > index) {
                slab.remove(handle);
            }
        });
        long removed = before - volume.objects();
        if (removed > 0) {
            LOG.warn(
                    "removed {} cached objects that may be outdated, because the cache file {} {}",
                    removed,
                    volume.path(),
                    problem);
            volume.force();
        }
        volume.setMark(APPLIED, Math.max(index, 0));
        volume.setMark(DEFERRED, 0);
    }

    /** Records an applied log index. Must be called before any object is stored with that index. */
    void applied(long index) {
        raise(APPLIED, index);
    }

    /** Records a purge whose objects remain in the slab until the next background sweep. */
    void deferred(long index) {
        raise(DEFERRED, index);
        applied(index);
    }

    private void raise(int mark, long index) {
        for (Volume volume : volumes) {
            volume.raiseMark(mark, index);
        }
    }

    /**
     * Records that all purges up to the index have been applied to every object. Blocks until the
     * slab has been flushed to disk.
     */
    void saveCheckpoint(long index) {
        for (Volume volume : volumes) {
            if (index > volume.mark(CHECKPOINT)) {
                volume.force();
                volume.setMark(CHECKPOINT, index);
            }
        }
    }
}
