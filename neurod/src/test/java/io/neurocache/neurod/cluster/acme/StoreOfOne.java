package io.neurocache.neurod.cluster.acme;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.neurod.cluster.FakeClusterAccess;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** A cluster that applies writes at once. */
final class StoreOfOne extends FakeClusterAccess {
    private final Map<ByteString, Content> values = new ConcurrentHashMap<>();
    final AtomicInteger reads = new AtomicInteger();
    volatile String role = "follower";

    @Override
    public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
        callback.accept(apply(request.apply(1)));
    }

    private Reply apply(Request request) {
        switch (request) {
            case KvRequest.Put put -> values.put(put.key(), new Content.Value(put.value()));
            case KvRequest.Del del -> values.remove(del.key());
            case KvRequest.Cas cas -> {
                Content actual = values.getOrDefault(cas.key(), new Content.Absent());
                if (!actual.equals(cas.expect())) {
                    return new Reply.CasFailed(actual, "");
                }
                values.put(cas.key(), new Content.Value(cas.value()));
            }
            default -> {
                return new Reply.Failed(ErrorCode.INVALID_REQUEST, "");
            }
        }
        return new Reply.Written(1);
    }

    @Override
    public void readValue(ByteString key, Consumer<Optional<Content>> callback) {
        reads.incrementAndGet();
        callback.accept(Optional.of(values.getOrDefault(key, new Content.Absent())));
    }

    @Override
    public NodeStatus status() {
        return new NodeStatus(1, "v", 1, role, 1, 1, 0, 0, 0, 0, 0, 0, 0, List.of(), 1, 1);
    }
}
