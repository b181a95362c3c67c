package io.neurocache.edge.model.config;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A value of the {@code prefetch} setting. */
public enum Prefetch {
    /** Nothing is prefetched. */
    OFF,
    /** The node refreshes the responses that will probably be requested again. */
    ON,
    /** The node also refreshes the pages that are rarely requested. */
    WARM,
    /** The node fetches the next URLs of a numbered sequence that a client is reading. */
    READ_AHEAD;

    /** Returns {@code off}, {@code on} or {@code warm}, or null if the setting names none. */
    static @Nullable Prefetch readLevel(Mapping from, String key) {
        List<Prefetch> values = read(from, key);
        if (values.contains(OFF) && values.size() > 1) {
            from.addAtValue(key, "\"" + key + "\" cannot combine off with other values");
        }
        return Stream.of(OFF, WARM, ON).filter(values::contains).findFirst().orElse(null);
    }

    /** Returns a list of just {@code read-ahead} if the setting names it, or null otherwise. */
    static @Nullable List<Prefetch> readExtras(Mapping from, String key) {
        return read(from, key).contains(READ_AHEAD) ? List.of(READ_AHEAD) : null;
    }

    private static List<Prefetch> read(Mapping from, String key) {
        return from.strings(key, Units.choices(Prefetch.class).compose(Units::asOnOrOff)).stream()
                .distinct()
                .toList();
    }
}
