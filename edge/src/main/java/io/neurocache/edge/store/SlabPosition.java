package io.neurocache.edge.store;

import io.neurocache.slab.Slab;
import io.neurocache.slab.Volume;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A slab's position in the cluster's log. Each volume keeps it in its own marks, so that an older
 * copy of a file, or a disk that was missing or had failed, says how old it is and gets the purges
 * since then.
 *
 * <p>After a power loss, any pages of the file may be older than others. So the checkpoint is set
 * only after everything before it is on disk. A mark that is damaged or missing is 0, and an owner
 * or checkpoint of 0 only costs objects or time.
 *
 * <p>Checkpoints are saved by one thread at a time; the thread that applies the log calls the rest.
 */
final class SlabPosition {
    private static final Logger LOG = LoggerFactory.getLogger(SlabPosition.class);

    /** The ID of the Raft directory whose log the indexes of the objects refer to. */
    private static final int OWNER = 0;

    /** No object needs a purge up to this index. */
    private static final int CHECKPOINT = 1;

    /** The highest index that was ever applied. No object is as of a later one. */
    private static final int APPLIED = 2;

    /** The last purge that needs a sweep. */
    private static final int DEFERRED = 3;

    // The remaining marks belong to SteadyClock.

    private final Slab slab;
    private final List<Volume> volumes;

    SlabPosition(Slab slab) {
        this.slab = slab;
        this.volumes = slab.volumes();
    }

    /** See {@link io.neurocache.edge.model.coherence.LocalCache#attach}. */
    long attach(long owner, long appliedIndex, long lastIndex, long droppedIndex) {
        volumes.forEach(each -> attach(each, owner, appliedIndex, lastIndex));
        if (volumes.stream().anyMatch(each -> each.mark(CHECKPOINT) >= droppedIndex)) {
            // Otherwise the caller would remove the old objects of the others, too.
            for (Volume volume : volumes) {
                if (volume.mark(CHECKPOINT) < droppedIndex) {
                    removeAfter(
                            volume,
                            Long.MIN_VALUE,
                            "has missed purges that the cluster no longer remembers");
                    volume.setMark(CHECKPOINT, droppedIndex);
                }
            }
        }
        volumes.forEach(Volume::forceMarks);
        return volumes.stream().mapToLong(each -> each.mark(CHECKPOINT)).min().orElseThrow();
    }

    private void attach(Volume volume, long owner, long appliedIndex, long lastIndex) {
        if (volume.mark(OWNER) != owner) {
            removeAfter(volume, Long.MIN_VALUE, "was not filled with this Raft directory");
            volume.setMark(CHECKPOINT, appliedIndex);
            volume.setMark(OWNER, owner);
        } else if (volume.mark(APPLIED) > lastIndex) {
            // The log may use the lost indexes again, and may never repeat their purges.
            boolean isPurgeLost =
                    volume.mark(DEFERRED) > Math.max(lastIndex, volume.mark(CHECKPOINT));
            removeAfter(
                    volume,
                    isPurgeLost ? Long.MIN_VALUE : lastIndex,
                    "is newer than the Raft directory, which may be a restored backup");
        }
        // Until the log is applied again, peers may send objects that its purges cover.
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
                    "removed {} objects that purges could miss: the slab {} {}",
                    removed,
                    volume.path(),
                    problem);
            volume.force();
        }
        volume.setMark(APPLIED, Math.max(index, 0));
        volume.setMark(DEFERRED, 0);
    }

    /** Records an index before any object is stored as of it. */
    void applied(long index) {
        raise(APPLIED, index);
    }

    /** Records a purge that only a sweep applies to the slab. */
    void deferred(long index) {
        raise(DEFERRED, index);
        applied(index);
    }

    private void raise(int mark, long index) {
        for (Volume volume : volumes) {
            volume.raiseMark(mark, index);
        }
    }

    /** Records that no object needs a purge up to an index. Blocks until the slab is on disk. */
    void saveCheckpoint(long index) {
        for (Volume volume : volumes) {
            if (index > volume.mark(CHECKPOINT)) {
                volume.force();
                volume.setMark(CHECKPOINT, index);
            }
        }
    }
}
