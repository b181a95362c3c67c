package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.Caller;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UploadStep;

/**
 * Identifies one of an event loop's HTTP/3 connections to a peer, or one of its pools of TCP
 * connections.
 *
 * <p>Most calls share the main connection, and fall back to the origin if slow visitors block it.
 * Uploaded objects have no origin, and a running call cannot move to another connection, so they
 * are transferred over separate connections from the start.
 */
enum PeerLane {
    /** The connection for responses that an origin can also provide, and for short messages. */
    MAIN,

    /** The connection for visitors who read uploaded objects. */
    UPLOAD_READS,

    /**
     * The connection for replication. It also carries the node's short messages, such as health
     * checks, while the main connection is crowded.
     */
    INTERNAL,

    /** The TCP connection that probes a silent peer while the other lanes may be full. */
    PROBES;

    /** Returns the lane that a call should use. */
    static PeerLane of(RequestHead request, Object client, boolean isMainCrowded) {
        boolean isTransfer = transfersUpload(request);
        if (client.equals(Caller.EDGE)) {
            return isTransfer || isMainCrowded ? INTERNAL : MAIN;
        }
        return isTransfer ? UPLOAD_READS : MAIN;
    }

    private static boolean transfersUpload(RequestHead request) {
        UploadStep step = UploadStep.of(request.fields());
        return step != null
                && switch (step.kind()) {
                    case READ, READ_STAGED, COPY -> true;
                    case PUBLISH, DROP -> false;
                };
    }
}
