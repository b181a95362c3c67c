package io.neurocache.predict.replay;

import static java.util.stream.Collectors.joining;

import java.util.Locale;
import java.util.stream.Stream;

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

    static String columns() {
        return Stream.of(values()).map(Miss::name).collect(joining(",")).toLowerCase(Locale.ROOT);
    }
}
