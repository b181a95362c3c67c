package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.JsonRecords;

/**
 * A client's request. Each has an id of the client's choice, from 0, which is repeated in the
 * reply.
 *
 * <p>Each operation is a record, named by its {@link JsonTypeName}. Its components are its fields,
 * and its constructor validates them. Only put, get, cas and del are so frequent that they have
 * code to read and write them; {@link RequestReader} checks their keys and values.
 */
@JsonIgnoreProperties(value = "id", allowSetters = true)
public sealed interface Request
        permits KvRequest, EdgeRequest, LeaseRequest, MemberRequest, ServerRequest {
    long id();

    /** Writes the request as a JSON object, without the length prefix. */
    default void write(ByteSink sink) {
        sink.ascii("{\"id\":").number(id()).field("op").string(RequestReader.op(getClass()));
        JsonRecords.endWith(this, sink);
    }

    /** Returns what {@link #write} writes. */
    default ByteString encoded() {
        ByteSink sink = new ByteSink();
        write(sink);
        return sink.copy();
    }

    /** A request that changes nothing. */
    interface Read {}

    /** A request that goes through the log. */
    interface Write {}

    /** A write by a server on behalf of its edge. */
    interface ServerWrite extends Write {
        int member();
    }
}
