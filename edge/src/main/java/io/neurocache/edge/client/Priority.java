package io.neurocache.edge.client;

import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.exchange.Standing;

/**
 * Describes who is waiting for a request that is queued for a busy origin. If several clients share
 * a fetch, the earliest of their constants applies.
 */
public enum Priority {
    /** A client that has a share of its own is waiting. Health checks have this priority too. */
    VISITOR,
    /** Only clients that share by {@linkplain Standing.Kind#isShared kind} are waiting. */
    STRANGER,
    /** Nobody is waiting for the response. */
    BACKGROUND;

    /** Returns the priority of a request that is sent for the given purpose and client. */
    public static Priority of(Purpose purpose, Standing standing) {
        return switch (purpose) {
            case VISITOR, REPLACEMENT -> standing.kind().isShared() ? STRANGER : VISITOR;
            case SLICE, HEALTH -> VISITOR;
            default -> BACKGROUND;
        };
    }

    /** Returns whether this priority is higher than the other. */
    public boolean precedes(Priority other) {
        return compareTo(other) < 0;
    }
}
