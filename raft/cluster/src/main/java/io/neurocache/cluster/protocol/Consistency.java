package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The consistency of a read. */
public enum Consistency {
    /** Sees every write that was acknowledged before the read was sent. */
    LINEARIZABLE,
    /** Sees what the contacted server has applied, which may be out of date. */
    STALE;

    @JsonValue
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
