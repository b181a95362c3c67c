package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Provides blocking access to the replicated key-value store for the daemon's own data, such as
 * configuration and certificates. Each request times out after {@value #TIMEOUT_SECONDS} seconds.
 *
 * <p>This class is thread-safe, but must not be used on Raft's event loop.
 */
public record ClusterStore(ClusterAccess cluster) {
    /**
     * The time to wait for a reply. It exceeds the cluster's own request timeout unless the
     * election timeout is longer than 6 seconds.
     */
    private static final long TIMEOUT_SECONDS = 30;

    /**
     * Reads a value from this node's replica, which may be slightly out of date.
     *
     * @throws IOException if this node's Raft server does not respond
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    public Content read(String key) throws IOException, InterruptedException {
        BlockingQueue<Optional<Content>> found = new ArrayBlockingQueue<>(1);
        cluster.readValue(ByteString.utf8(key), found::add);
        Optional<Content> content = found.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (content == null || content.isEmpty()) {
            throw new IOException("this node's Raft server is not responding");
        }
        return content.get();
    }

    /**
     * Writes a value and waits until the cluster has committed it.
     *
     * @throws IOException if the cluster does not confirm the write, which may still take effect
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    public void write(String key, ByteString value) throws IOException, InterruptedException {
        ByteString name = ByteString.utf8(key);
        WriteId write = newWriteId();
        Reply reply = send(id -> new KvRequest.Put(id, name, value, write));
        if (!(reply instanceof Reply.Written)) {
            throw unconfirmed();
        }
    }

    /**
     * Atomically writes {@code value} if the key's current content equals {@code expected}.
     *
     * @return true if the value was written or the key already had this value
     * @throws IOException if the cluster does not confirm the outcome
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    public boolean replace(String key, Content expected, ByteString value)
            throws IOException, InterruptedException {
        ByteString name = ByteString.utf8(key);
        WriteId write = newWriteId();
        Reply reply = send(id -> new KvRequest.Cas(id, name, expected, value, write));
        return switch (reply) {
            case Reply.Written _ -> true;
            case Reply.CasFailed failed -> failed.actual().equals(new Content.Value(value));
            // The reply to a retry omits the actual value if that value is long.
            case Reply.Failed failed when failed.hasCode(ErrorCode.CAS_FAILED) -> false;
            default -> throw unconfirmed();
        };
    }

    /**
     * Deletes a key on a best-effort basis, ignoring an error reply from the cluster.
     *
     * @throws IOException if no reply arrives before the timeout
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    public void delete(String key) throws IOException, InterruptedException {
        ByteString name = ByteString.utf8(key);
        WriteId write = newWriteId();
        send(id -> new KvRequest.Del(id, name, write));
    }

    /**
     * Waits until every node has either applied all earlier writes or lost its lease (its
     * time-limited permission to serve from the cache). A purge provides exactly this guarantee, so
     * this method purges a key that is never cached. It may block for one lease duration in
     * addition to the request timeout.
     *
     * @throws IOException if the cluster does not confirm the purge
     * @throws InterruptedException if the thread is interrupted while waiting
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

    /**
     * Purges the given key, prefix or tag, and waits until the purge is in the log.
     *
     * @throws IOException if the cluster does not accept the purge
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    public void purge(EdgeRequest.Purge.Target target, String name)
            throws IOException, InterruptedException {
        List<ByteString> names = List.of(ByteString.utf8(name));
        Reply reply = send(id -> new EdgeRequest.Purge(id, target, names, false));
        if (!(reply instanceof Reply.Purged)) {
            throw unconfirmed();
        }
    }

    /**
     * Returns an ID that keeps a write from being applied again when its request is resent. Each
     * write has its own session, because a shared session could expire between two writes.
     */
    private static WriteId newWriteId() {
        return new WriteId(UUID.randomUUID().toString(), 1);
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

    /** Returns a value as text, or an empty string if the value is absent. */
    public static String text(Content content) {
        return content instanceof Content.Value(ByteString value) ? value.text() : "";
    }
}
