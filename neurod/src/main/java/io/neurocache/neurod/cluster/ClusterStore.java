package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * The replicated key-value store, for what the nodes themselves keep in it. All methods block, for
 * at most {@value #TIMEOUT_SECONDS} seconds and a lease. Safe from any thread except Raft's event
 * loop.
 */
public record ClusterStore(ClusterAccess cluster) {
    /** Longer than the cluster's own timeout for requests, unless elections take over 6 s. */
    private static final long TIMEOUT_SECONDS = 30;

    /** Reads this node's copy of a value, which may be slightly out of date. */
    public Content read(String key) throws IOException, InterruptedException {
        BlockingQueue<Optional<Content>> found = new ArrayBlockingQueue<>(1);
        cluster.readValue(ByteString.utf8(key), found::add);
        Optional<Content> content = found.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (content == null || content.isEmpty()) {
            throw new IOException("the Raft server of this node does not respond");
        }
        return content.get();
    }

    public void write(String key, ByteString value) throws IOException, InterruptedException {
        ByteString name = ByteString.utf8(key);
        Reply reply = send(id -> new KvRequest.Put(id, name, value, WriteId.NONE));
        if (!(reply instanceof Reply.Written)) {
            throw unconfirmed();
        }
    }

    /** Writes a value if the current one is the expected one. Returns whether it was. */
    public boolean replace(String key, Content expected, ByteString value)
            throws IOException, InterruptedException {
        ByteString name = ByteString.utf8(key);
        Reply reply = send(id -> new KvRequest.Cas(id, name, expected, value, WriteId.NONE));
        return switch (reply) {
            case Reply.Written _ -> true;
            // The request is repeated if a reply is lost, and then finds its own value.
            case Reply.CasFailed failed -> failed.actual().equals(new Content.Value(value));
            default -> throw unconfirmed();
        };
    }

    public void delete(String key) throws IOException, InterruptedException {
        ByteString name = ByteString.utf8(key);
        send(id -> new KvRequest.Del(id, name, WriteId.NONE));
    }

    /**
     * Waits until all edges have what was written before, except those that lost their lease. That
     * is what a purge finds out, so this purges an object that never exists.
     */
    public void awaitEdges() throws IOException, InterruptedException {
        List<ByteString> nothing = List.of(ByteString.utf8("neurocache/"));
        Reply reply =
                send(id ->
                        new EdgeRequest.Purge(id, EdgeRequest.Purge.Target.KEYS, nothing, false));
        if (!(reply instanceof Reply.Purged purged)) {
            throw unconfirmed();
        }
        Thread.sleep(
                purged.pending().stream()
                        .mapToLong(Reply.PendingNode::leaseMillis)
                        .max()
                        .orElse(0));
    }

    private Reply send(LongFunction<Request> request) throws IOException, InterruptedException {
        BlockingQueue<Reply> replies = new ArrayBlockingQueue<>(1);
        cluster.sendToLeader(request, replies::add);
        Reply reply = replies.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (reply == null) {
            throw unconfirmed();
        }
        return reply;
    }

    private static IOException unconfirmed() {
        return new IOException("the cluster did not confirm a write");
    }

    /** Returns a value as text; empty if it is absent. */
    public static String text(Content content) {
        return content instanceof Content.Value(ByteString value) ? value.text() : "";
    }
}
