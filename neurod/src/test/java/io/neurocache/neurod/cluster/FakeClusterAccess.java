package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** An empty cluster without a leader. Tests override what they need. */
public class FakeClusterAccess implements ClusterAccess {
    @Override
    public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
        callback.accept(new Reply.Failed(ErrorCode.NO_LEADER, "no leader"));
    }

    @Override
    public void findCacheEntries(List<ByteString> keys, Consumer<List<CacheEntry>> callback) {
        callback.accept(List.of());
    }

    @Override
    public void listCacheEntries(ByteString after, int limit, Consumer<List<CacheEntry>> callback) {
        callback.accept(List.of());
    }

    @Override
    public void readValue(ByteString key, Consumer<Optional<Content>> callback) {
        callback.accept(Optional.empty());
    }

    @Override
    public void sendSideChannel(int to, ByteString body) {}

    @Override
    public Duration electionTimeout() {
        return Duration.ofMillis(500);
    }

    @Override
    public NodeStatus status() {
        return new NodeStatus(1, "v", 1, "follower", 1, 0, 0, 0, 0, 0, 0, 0, 0, List.of(), 1, 1);
    }
}
