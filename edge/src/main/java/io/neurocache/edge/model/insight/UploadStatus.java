package io.neurocache.edge.model.insight;

/**
 * The number of under-replicated uploaded objects in the cluster, as of the last time this node
 * read the cluster's object catalog. Objects that lack a copy because of eviction are not counted.
 *
 * @param atRisk the number of objects with fewer than two copies on nodes that are in service
 * @param orphaned the number of objects whose only copies are on nodes that have left the cluster
 */
public record UploadStatus(int atRisk, int orphaned) {}
