package io.neurocache.edge.model.config;

import io.neurocache.edge.http.glob.Glob;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings that rules cannot change for a directory. A site's lifetimes and polls are meant for
 * its application, and would only keep a changed file from appearing.
 */
public final class DirectorySettings {
    /** How long a response is served before the node looks at the file again. */
    public static final Duration LIFETIME = Duration.ofSeconds(1);

    private static final Rule FIXED =
            new Rule(Glob.of("**"), Conditions.NONE, Rule.Source.NONE)
                    .with(RouteKey.DEFAULT_TTL, LIFETIME)
                    .with(RouteKey.ERROR_TTL, LIFETIME)
                    .with(RouteKey.STALE_WHILE_REVALIDATE, Duration.ZERO)
                    .with(RouteKey.PREFETCH, Prefetch.OFF)
                    .with(RouteKey.CHECK_HITS, false);

    private static final Set<RouteKey<?>> UNUSED =
            Set.of(
                    RouteKey.TTL,
                    RouteKey.TTL_BY_STATUS,
                    RouteKey.MIN_TTL,
                    RouteKey.MAX_TTL,
                    RouteKey.IGNORE_CACHE_CONTROL,
                    RouteKey.SHARING,
                    RouteKey.KEY_COOKIES,
                    RouteKey.KEY_HEADERS,
                    RouteKey.EXTRA_PREFETCH,
                    RouteKey.PURGE_AFTER,
                    RouteKey.PURGE_ON_BUILD,
                    RouteKey.HEALTH,
                    RouteKey.MAX_REQUESTS,
                    RouteKey.SHIELD,
                    RouteKey.FOLLOW_REDIRECTS);

    private DirectorySettings() {}

    /** Returns whether a directory ignores the configured values of a key. */
    public static boolean ignores(RouteKey<?> key) {
        return FIXED.has(key) || UNUSED.contains(key);
    }

    /** Returns the value that every directory has for a key, or null if there is none. */
    static <T> @Nullable T find(RouteKey<T> key) {
        return FIXED.find(key);
    }
}
