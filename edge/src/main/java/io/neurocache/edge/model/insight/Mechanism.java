package io.neurocache.edge.model.insight;

import io.neurocache.edge.model.exchange.Purpose;
import java.util.Optional;

/** A way in which the node spares visitors a wait. Each one's gains and costs are reported. */
public enum Mechanism {
    /** An object is fetched again shortly before it expires, or after a purge. */
    REFRESH,
    /** An expired response is served while it is refreshed. */
    STALE,
    /** A popular object is copied from another node before a visitor requests it here. */
    ZONES,
    /** The next URLs of a numbered sequence are fetched. */
    READ_AHEAD;

    /** Returns the purpose of this mechanism's origin requests, or nothing if it sends none. */
    public Optional<Purpose> purpose() {
        return switch (this) {
            case REFRESH -> Optional.of(Purpose.REFRESH);
            case STALE -> Optional.of(Purpose.REVALIDATION);
            case READ_AHEAD -> Optional.of(Purpose.READ_AHEAD);
            case ZONES -> Optional.empty();
        };
    }
}
