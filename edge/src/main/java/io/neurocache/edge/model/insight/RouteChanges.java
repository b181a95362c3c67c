package io.neurocache.edge.model.insight;

import io.neurocache.base.staleness.ContentKind;
import io.neurocache.base.staleness.StaleRule;

/**
 * One node's statistics on how often a route's expired responses had changed, for one kind of
 * content.
 */
public record RouteChanges(String site, ContentKind kind, StaleRule.Counts counts) {}
