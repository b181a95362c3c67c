package io.neurocache.predict.replay;

import java.util.Locale;

/** Why a request had to wait for the origin. */
enum Miss {
    FIRST("the first for their object"),
    EXPIRED("expired"),
    EVICTED("evicted"),
    NOT_ADMITTED("not admitted"),
    TOO_LARGE("too large");

    final String description;

    Miss(String description) {
        this.description = description;
    }

    String column() {
        return name().toLowerCase(Locale.ROOT);
    }
}
