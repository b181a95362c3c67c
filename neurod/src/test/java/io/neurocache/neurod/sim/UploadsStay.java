package io.neurocache.neurod.sim;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the 404 of an upload has an explanation. After a confirmed PUT there are only
 * two: a DELETE of that key that may have taken effect after the PUT, and one of the losses that
 * {@link NodeSimulation#losses} counts, which include a purge of everything. The caller also allows
 * for {@link ForgottenPurges}.
 *
 * <p>A DELETE that was never confirmed may take effect at any later time. There is one instance for
 * each key. Confined to one thread.
 */
final class UploadsStay {
    private final LongSupplier losses;
    private int sentDeletes;
    private int confirmedDeletes;
    private @Nullable Put lastConfirmed;

    /**
     * Records how many events had finished when a PUT began. Those events cannot have removed its
     * object.
     */
    record Put(long losses, int deletes) {}

    UploadsStay(LongSupplier losses) {
        this.losses = losses;
    }

    Put beginPut() {
        return new Put(losses.getAsLong(), confirmedDeletes);
    }

    void putConfirmed(Put put) {
        lastConfirmed = put;
    }

    void deleteSent() {
        sentDeletes++;
    }

    void deleteConfirmed() {
        confirmedDeletes++;
    }

    /** Returns the PUT on which a read that begins now can rely, or null if there is none. */
    @Nullable Put lastConfirmed() {
        return lastConfirmed;
    }

    /** Returns whether the key may have no object by now, in spite of this PUT. */
    boolean mayBeGone(@Nullable Put put) {
        return put == null || put.losses() != losses.getAsLong() || put.deletes() != sentDeletes;
    }
}
