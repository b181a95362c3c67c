package io.neurocache.edge.model.environment;

import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.edge.model.insight.EdgeCounters;

/**
 * The dependencies that all components of a node share, including the counters and the observer
 * that they report to.
 *
 * @param cluster the connection to the cluster, which delivers purges and permits the node to serve
 *     from its cache
 * @param catalog the directory that records which nodes hold each uploaded object
 */
public record EdgeContext(
        EdgeEnvironment environment,
        SteadyClock clock,
        Limits limits,
        Cluster cluster,
        ObjectCatalog catalog,
        EdgeCounters counters,
        CacheObserver observer) {}
