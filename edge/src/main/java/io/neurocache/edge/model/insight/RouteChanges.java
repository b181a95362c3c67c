package io.neurocache.edge.model.insight;

import io.neurocache.base.staleness.ContentKind;
import io.neurocache.base.staleness.StaleRule;

/**
 * One edge's statistics on how often a route's expired responses had changed, for one kind of
 * content.
 *
 * @param route the name of the route, as it appears in the metrics
 */
public record RouteChanges(String site, String route, ContentKind kind, StaleRule.Counts counts) {}
