package io.neurocache.cluster.protocol;

import io.neurocache.raft.wire.ByteSink;

/**
 * A client's request. Each has an id of the client's choice, from 0, which is repeated in the
 * reply.
 *
 * <p>Each operation is a record that reads and writes its own fields. {@link RequestReader} has
 * checked keys and values against {@link Limits}. Immutable; safe from any thread.
 */
public sealed interface Request
        permits KvRequest, EdgeRequest, LeaseRequest, MemberRequest, ServerRequest {
    /** Returns the id that the client chose. */
    long id();

    /** Writes the request as a JSON object, without the length prefix. */
    void write(ByteSink sink);

    /** A request that goes through the log. */
    interface Write {}

    /** A write by a server on behalf of its edge. */
    interface ServerWrite extends Write {
        /** Returns the id of the member whose edge it is. */
        int member();
    }
}
