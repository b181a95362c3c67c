package io.neurocache.edge.model.insight;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.Freshness;

/**
 * Describes a response in this node's cache for diagnostic reports.
 *
 * @param fields the headers that affect caching, with long values truncated
 * @param freshness the response's freshness, adjusted for any purges and failed refreshes
 * @param isUpload whether a client uploaded the object with PUT
 * @param bytes the size of the body
 * @param variants the number of variants that are stored for the same URL
 */
public record StoredCopy(
        int status,
        Fields fields,
        Freshness freshness,
        boolean isUpload,
        long bytes,
        int variants) {

    /**
     * Returns this record with its times shifted by an offset, to convert them to another clock.
     */
    public StoredCopy shiftedBy(long millis) {
        return new StoredCopy(
                status, fields, freshness.shiftedBy(millis), isUpload, bytes, variants);
    }
}
