package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonValue;

/** The consistency of a read. */
public enum Consistency {
    /** Sees every write that was acknowledged before the read was sent. */
    LINEARIZABLE("linearizable"),
    /** Sees what the contacted server has applied, which may be out of date. */
    STALE("stale");

    private final String text;

    Consistency(String text) {
        this.text = text;
    }

    /** Returns the name used in requests. */
    @JsonValue
    public String text() {
        return text;
    }
}
