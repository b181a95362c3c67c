package io.neurocache.cluster.state;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.wire.ErrorCode;
import java.util.List;

/** The result of a write, which is the same on every server. */
public sealed interface KvResult {

    /** The key was set by the log entry at this index. */
    record Written(long index) implements KvResult {}

    /** The key existed and was deleted. */
    record Deleted() implements KvResult {}

    /** The key to delete did not exist. */
    record NotFound() implements KvResult {}

    /** The key had another value than expected. */
    record CasFailed(Content actual) implements KvResult {}

    /**
     * The stored result of a {@link CasFailed} whose value was too long to store. A client gets it
     * when it retries.
     */
    record CasFailedWithoutValue() implements KvResult {}

    /**
     * The purge takes effect on each edge that applies the entry at this index. That is an earlier
     * entry if this one repeats an upload.
     */
    record Purged(long index, EdgeRequest.Purge purge) implements KvResult {}

    /** The nodes that may hold leases have changed. */
    record Registered(long index) implements KvResult {}

    /** Edges should prefetch objects. */
    record Prefetch(long index, EdgeRequest.Prefetch prefetch) implements KvResult {}

    /** Nothing was changed: the command is invalid, or too old to decide whether it is a retry. */
    record Rejected(ErrorCode code, String message) implements KvResult {}

    /** Converts the result to a reply. */
    default Reply reply() {
        return switch (this) {
            case Written(long index) -> new Reply.Written(index);
            case Deleted() -> new Reply.Done();
            case NotFound() -> new Reply.Failed(ErrorCode.NOT_FOUND, "there is no such key");
            case CasFailed(Content actual) ->
                    new Reply.CasFailed(actual, "the value does not match \"expect\"");
            case CasFailedWithoutValue() ->
                    new Reply.Failed(ErrorCode.CAS_FAILED, "the value did not match \"expect\"");
            // Only edges know whether they held an object. The server asks them before it replies.
            case Purged(long index, var _) -> new Reply.Purged(index, false, List.of());
            case Registered(long index) -> new Reply.Written(index);

            case Prefetch(long index, var _) -> new Reply.Written(index);
            case Rejected(ErrorCode code, String message) -> new Reply.Failed(code, message);
        };
    }
}
