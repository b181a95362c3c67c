package io.neurocache.edge.model.coherence;

import io.neurocache.edge.http.rules.CacheKey;
import java.util.List;

/**
 * A request to remove content from the caches of all nodes. It affects every matching response
 * whose fetch started before the purge.
 *
 * @param names the keys, key prefixes or tags to purge, or an empty list to purge everything
 */
public record Purge(Target target, List<String> names, Mode mode) {
    /**
     * The maximum number of keys or tags in a single log entry. An entry can contain only one
     * prefix.
     */
    public static final int MAX_NAMES = 1000;

    /** The maximum combined size of the names in a single log entry, in bytes of UTF-8. */
    public static final int MAX_BYTES = 128 << 10;

    /**
     * Specifies whether a purge selects objects by key, by key prefix or by tag, or selects all
     * objects.
     */
    public enum Target {
        /** Purges individual keys, including all of their variants. */
        KEYS,
        PREFIX,
        TAGS,
        ALL
    }

    /** Specifies what a purge does to the responses that it matches. */
    public enum Mode {
        /** Removes the responses. */
        HARD,
        /**
         * Marks the responses as stale, so that they can still be served during or after
         * revalidation.
         */
        SOFT,
        /**
         * Marks the responses as stale after a write. They are served again only during an outage,
         * and their validators are not trusted, because many origins fail to change them.
         */
        INVALIDATE,
        /**
         * Marks the responses as stale after a change that may take a visit to appear, such as an
         * order. A preset's page may be served while it is refreshed, unless another purge forbids
         * that. Any other response is invalidated.
         */
        OUTDATE,
        /**
         * Invalidates the responses after an edit, which may have taken them down. They are not
         * served during an outage either, unless the operator or the origin has stated {@code
         * stale-if-error}.
         */
        WITHDRAW;

        /**
         * Returns whether a purge of keys changes the stored objects at once, instead of leaving
         * them to the next sweep.
         */
        boolean reachesKeysAtOnce() {
            return this == HARD || this == INVALIDATE;
        }
    }

    /**
     * Copies the names and {@linkplain CacheKey#withoutScheme removes the scheme} from keys and
     * prefixes.
     *
     * @throws IllegalArgumentException if names are given for {@link Target#ALL}, or are missing
     *     for any other target
     */
    public Purge {
        boolean areKeys = target == Target.KEYS || target == Target.PREFIX;
        names = areKeys ? names.stream().map(CacheKey::withoutScheme).toList() : List.copyOf(names);
        if (names.isEmpty() != (target == Target.ALL)) {
            throw new IllegalArgumentException(
                    "a purge of " + target + " cannot have " + names.size() + " names");
        }
    }

    /** Creates a hard or soft purge. */
    public Purge(Target target, List<String> names, boolean isSoft) {
        this(target, names, isSoft ? Mode.SOFT : Mode.HARD);
    }

    /** Returns whether the responses are marked as stale instead of being removed. */
    public boolean isSoft() {
        return mode != Mode.HARD;
    }

    /** Returns whether this is a hard purge of individual keys. */
    public boolean removesKeys() {
        return target == Target.KEYS && mode == Mode.HARD;
    }

    /**
     * Returns whether a background scan of the cache is needed to find all matching objects. A hard
     * purge or an invalidation of keys needs one only if its URLs may also be cached in other
     * percent-encodings.
     */
    public boolean needsSweep() {
        return target != Target.KEYS
                || !mode.reachesKeysAtOnce()
                || names.stream().anyMatch(DecodedUrls::hasOtherEncodings);
    }
}
