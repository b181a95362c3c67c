package io.neurocache.edge.model.insight;

import io.neurocache.base.staleness.ContentKind;
import io.neurocache.base.staleness.StaleRule;

/**
 * What one edge has learned by refetching a route's expired responses of one kind.
 *
 * @param route the name of the route, as it appears in the metrics
 */
public record RouteChanges(String site, String route, ContentKind kind, StaleRule.Counts counts) {}
