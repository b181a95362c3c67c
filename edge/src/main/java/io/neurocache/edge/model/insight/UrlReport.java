package io.neurocache.edge.model.insight;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Site;
import org.jspecify.annotations.Nullable;

/**
 * What this edge knows of a URL. All times in it are those of the wall clock.
 *
 * @param request for the URL, by a visitor without cookies or other special fields
 * @param key under which responses are stored, without the parts of the URL that do not count
 * @param site to which it belongs; null if it belongs to none
 * @param route for that request; null if none matches
 * @param copy null if nothing is stored here
 */
public record UrlReport(
        RequestHead request,
        String key,
        @Nullable Site site,
        @Nullable Route route,
        KeyHistory history,
        @Nullable StoredCopy copy) {}
