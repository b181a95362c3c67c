package io.neurocache.cluster.state;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * An applied command and its reply, which is the same on every server. The reply to a purge has the
 * index at which edges carry it out; that is an earlier one if the command is a retry.
 *
 * @param request null if the command is invalid
 */
public record KvResult(@Nullable Request request, Reply reply) {
    static final Reply NOT_FOUND = new Reply.Failed(ErrorCode.NOT_FOUND, "there is no such key");

    /** The reply to the retry of a failed compare-and-set whose value was too long to store. */
    static final Reply CAS_FAILED_BEFORE =
            new Reply.Failed(ErrorCode.CAS_FAILED, "the value did not match \"expect\"");

    static Reply casFailed(Content actual) {
        return new Reply.CasFailed(actual, "the value does not match \"expect\"");
    }
}
