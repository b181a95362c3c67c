package io.neurocache.edge.cache.purging;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A watcher's purge, which is submitted again until it is committed. It is not thread-safe. */
final class RetriedPurge {
    private final Supplier<PurgeTicket> submission;

    /** The ticket of the latest submission, or null if there has been none. */
    private @Nullable PurgeTicket ticket;

    RetriedPurge(Supplier<PurgeTicket> submission) {
        this.submission = submission;
    }

    void submit() {
        ticket = submission.get();
    }

    /**
     * Submits the purge again if it has failed, and returns whether nothing is left to wait for.
     */
    boolean trySettle() {
        PurgeTicket.State state = ticket == null ? PurgeTicket.State.CONFIRMED : ticket.state();
        if (state == PurgeTicket.State.FAILED) {
            submit();
            return false;
        }
        return state != PurgeTicket.State.WAITING;
    }
}
