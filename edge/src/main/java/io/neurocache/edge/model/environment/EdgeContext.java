package io.neurocache.edge.model.environment;

import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.edge.model.insight.EdgeCounters;

/**
 * What the parts of an edge get from the node around it, and where they report to.
 *
 * @param cluster provides purges and the lease
 * @param catalog knows which edges hold the uploads
 */
public record EdgeContext(
        EdgeEnvironment environment,
        SteadyClock clock,
        Limits limits,
        Cluster cluster,
        ObjectCatalog catalog,
        EdgeCounters counters,
        CacheObserver observer) {}
