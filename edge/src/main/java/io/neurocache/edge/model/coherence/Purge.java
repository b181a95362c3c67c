package io.neurocache.edge.model.coherence;

import io.neurocache.edge.http.rules.CacheKey;
import java.util.List;

/**
 * A purge: no response that was requested before it may be used anymore.
 *
 * @param names keys, prefixes of keys, or tags; empty for everything
 * @param isSoft whether covered responses become stale instead of being removed, so that they may
 *     be served after or during validation
 */
public record Purge(Target target, List<String> names, boolean isSoft) {
    /** The maximum number of names in the log, where a purge has only one prefix. */
    public static final int MAX_NAMES = 1000;

    public enum Target {
        /** Keys, including all variants of each. */
        KEYS,
        PREFIX,
        TAGS,
        ALL
    }

    /**
     * Copies the names, keys without their scheme ({@link CacheKey#withoutScheme}), and checks that
     * their number fits the target.
     */
    public Purge {
        boolean areKeys = target == Target.KEYS || target == Target.PREFIX;
        names = areKeys ? names.stream().map(CacheKey::withoutScheme).toList() : List.copyOf(names);
        if (names.isEmpty() != (target == Target.ALL)) {
            throw new IllegalArgumentException(
                    "a purge of " + target + " cannot have " + names.size() + " names");
        }
    }

    /** Returns whether applying it removes its objects at once, so that it needs no sweep. */
    public boolean isImmediate() {
        return target == Target.KEYS && !isSoft;
    }
}
