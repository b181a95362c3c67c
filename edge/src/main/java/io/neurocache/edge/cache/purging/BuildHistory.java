package io.neurocache.edge.cache.purging;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to purge an application's pages, based on the build IDs that periodic checks return.
 *
 * <p>A new build ID triggers a purge only when it is seen a second time, so a value that differs in
 * every response, such as a timestamp, is ignored. During a rolling deployment, the remaining old
 * servers can put their pages back into the cache. A second purge therefore follows once several
 * consecutive checks return the same ID. This rule also detects a rollback. The required number of
 * checks doubles after each such purge, so that two builds running side by side do not cause
 * endless purges.
 *
 * <p>This class is not thread-safe.
 */
final class BuildHistory {
    private static final int MIN_STREAK = 5;

    /**
     * The number of consecutive checks with the same build after which the required number of
     * checks is reset to {@link #MIN_STREAK}.
     */
    private static final int CALM_STREAK = 720;

    private static final int MAX_BUILDS = 64;

    /** The conclusion from one check. */
    enum Finding {
        /** The first build ever seen, which later builds are compared with. */
        BASELINE,
        NOTHING,
        /** A build that is seen for the first time, and that another check must confirm. */
        UNCONFIRMED,
        NEW_BUILD,
        /**
         * All recent checks returned the same build, but the cache may still hold pages from other
         * builds.
         */
        SETTLED
    }

    /**
     * Maps each recent build to whether it has been confirmed. The least recently seen build comes
     * first.
     */
    private final SequencedMap<String, Boolean> builds = new LinkedHashMap<>();

    private long streak;
    private long requiredStreak = MIN_STREAK;
    private boolean isMixed;

    /**
     * Creates a history.
     *
     * @param cachedBuild the build that produced the cached pages, or null if it is unknown
     */
    BuildHistory(@Nullable String cachedBuild) {
        if (cachedBuild != null) {
            builds.put(cachedBuild, true);
        }
    }

    Finding add(String build) {
        if (builds.isEmpty()) {
            builds.put(build, true);
            return Finding.BASELINE;
        }
        boolean isSame = builds.lastEntry().getKey().equals(build);
        streak = isSame ? streak + 1 : 1;
        isMixed |= !isSame;
        Boolean wasConfirmed = builds.putLast(build, builds.containsKey(build));
        if (builds.size() > MAX_BUILDS) {
            builds.pollFirstEntry();
        }
        if (wasConfirmed == null) {
            return Finding.UNCONFIRMED;
        }
        if (!wasConfirmed || streak == CALM_STREAK) {
            requiredStreak = MIN_STREAK;
        }
        if (!wasConfirmed) {
            return Finding.NEW_BUILD;
        }
        if (isMixed && streak >= requiredStreak) {
            isMixed = false;
            requiredStreak *= 2;
            return Finding.SETTLED;
        }
        return Finding.NOTHING;
    }
}
