package io.neurocache.edge.model.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value of the {@code prefetch} setting. */
public enum Prefetch {
    /** Nothing is prefetched. */
    OFF,
    /** The node refreshes stored objects, including pages whose lifetime is a guess. */
    ON,
    /** The node fetches the next URLs of a numbered sequence that a client is reading. */
    READ_AHEAD;

    /** Returns whether the setting says {@code on} or {@code off}, or null if it says neither. */
    static @Nullable Boolean readOnOrOff(Mapping from, String key) {
        List<Prefetch> values = read(from, key);
        if (!values.contains(OFF)) {
            return values.contains(ON) ? true : null;
        }
        if (values.size() > 1) {
            from.addAtValue(key, "\"" + key + "\" cannot combine off with other values");
        }
        return false;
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
