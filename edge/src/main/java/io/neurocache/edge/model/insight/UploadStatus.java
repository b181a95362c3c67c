package io.neurocache.edge.model.insight;

/**
 * The uploads of the whole cluster that lacked copies when this edge last read the catalog.
 *
 * @param atRisk how many have fewer than two copies on nodes that are in service
 * @param orphaned how many have copies only on nodes that are no longer members
 */
public record UploadStatus(int atRisk, int orphaned) {}
