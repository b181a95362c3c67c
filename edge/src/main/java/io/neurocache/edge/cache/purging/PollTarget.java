package io.neurocache.edge.cache.purging;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.rules.CacheGroups;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.PollRule;
import io.neurocache.edge.model.config.Route;
import java.util.Objects;

/**
 * One entry of a route's {@code purge-on-build}, together with the host on which it is polled.
 *
 * @param page any URL on that host
 */
record PollTarget(Route route, PollRule rule, String page) {

    /** Returns a name that stays the same across restarts and unrelated changes of the routes. */
    String name() {
        return tag() + " " + host() + " " + route.origins() + " " + rule.paths();
    }

    String host() {
        return HostMap.normalized(CacheKey.authority(page));
    }

    private String tag() {
        return rule.isForBuild()
                ? Objects.requireNonNull(route.buildTag())
                : CacheGroups.tag(host(), CacheGroups.PAGES);
    }

    /** Returns the purge that a new version requires. */
    Invalidator.Change change() {
        Purge.Mode mode = rule.isForBuild() ? Purge.Mode.HARD : Purge.Mode.WITHDRAW;
        return new Invalidator.Change(Purge.Target.TAGS, tag(), mode, Invalidator.Cause.EDITOR);
    }

    /** Returns whether a purge reaches all the pages that {@link #change} would reach. */
    boolean isCoveredBy(Purge purge) {
        return switch (purge.target()) {
            case TAGS -> purge.names().contains(tag());
            case PREFIX -> !rule.isForBuild() && purge.names().contains("//" + host() + "/");
            case ALL -> true;
            case KEYS -> false;
        };
    }
}
