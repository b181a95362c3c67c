package io.neurocache.edge.store;

import io.neurocache.slab.Slab;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A slab's position in the cluster's log. It is kept in the slab's own marks, so that an older copy
 * of the file says how old it is, and gets the purges since then.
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

    private final Slab slab;

    SlabPosition(Slab slab) {
        this.slab = slab;
    }

    /** See {@link io.neurocache.edge.coherence.LocalCache#attach}. */
    long attach(long owner, long appliedIndex, long lastIndex) {
        if (slab.mark(OWNER) != owner) {
            removeAfter(Long.MIN_VALUE, "was not filled with this Raft directory");
            slab.setMark(CHECKPOINT, appliedIndex);
            slab.setMark(OWNER, owner);
        } else if (slab.mark(APPLIED) > lastIndex) {
            // The log may use the lost indexes again, and may never repeat their purges.
            boolean isPurgeLost = slab.mark(DEFERRED) > Math.max(lastIndex, checkpoint());
            removeAfter(
                    isPurgeLost ? Long.MIN_VALUE : lastIndex,
                    "is newer than the Raft directory, which may be a restored backup");
        }
        // Until the log is applied again, peers may send objects that its purges cover.
        slab.setMark(CHECKPOINT, Math.min(checkpoint(), appliedIndex));
        slab.forceMarks();
        return checkpoint();
    }

    private void removeAfter(long index, String problem) {
        long before = slab.stats().objects();
        slab.forEach(handle -> {
            StoredHead head = index == Long.MIN_VALUE ? null : StoredHead.read(slab.meta(handle));
            if (head == null || head.asOfIndex() > index) {
                slab.remove(handle);
            }
        });
        long removed = before - slab.stats().objects();
        if (removed > 0) {
            LOG.warn("removed {} objects that purges could miss: the slab {}", removed, problem);
            slab.force();
        }
        slab.setMark(APPLIED, Math.max(index, 0));
        slab.setMark(DEFERRED, 0);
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
        if (index > slab.mark(mark)) {
            slab.setMark(mark, index);
        }
    }

    long checkpoint() {
        return slab.mark(CHECKPOINT);
    }

    /** Records that no object needs a purge up to an index. Blocks until the slab is on disk. */
    void saveCheckpoint(long index) {
        if (index > checkpoint()) {
            slab.force();
            slab.setMark(CHECKPOINT, index);
        }
    }
}
