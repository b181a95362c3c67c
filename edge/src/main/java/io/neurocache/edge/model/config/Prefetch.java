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
    READ_AHEAD,
    /** Browsers fetch a cached page as soon as a visitor presses a link to it. */
    LINKS;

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

    /** Returns the values other than {@code on} and {@code off}, or null if there are none. */
    static @Nullable List<Prefetch> readExtras(Mapping from, String key) {
        List<Prefetch> extras =
                read(from, key).stream().filter(each -> each != ON && each != OFF).toList();
        return extras.isEmpty() ? null : extras;
    }

    private static List<Prefetch> read(Mapping from, String key) {
        return from.strings(key, Units.choices(Prefetch.class).compose(Units::asOnOrOff)).stream()
                .distinct()
                .toList();
    }
}
