package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.Caller;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UploadStep;

/**
 * Identifies one of an event loop's connections to a peer.
 *
 * <p>All calls normally share the main connection, which slow visitors can block. Most calls then
 * fall back to the origin. Those that have no origin move to a connection of their own instead.
 */
enum PeerLane {
    /** The connection that all calls use unless it is crowded. */
    MAIN,

    /** The connection for visitors who read uploaded objects. */
    UPLOAD_READS,

    /** The connection for replication and health checks, which never wait for a visitor. */
    INTERNAL;

    /** Returns the lane that a call should use while the main connection is crowded. */
    static PeerLane whenCrowded(RequestHead request, Object client) {
        if (client.equals(Caller.EDGE.client())) {
            return INTERNAL;
        }
        return UploadStep.of(request.fields()) == null ? MAIN : UPLOAD_READS;
    }
}
