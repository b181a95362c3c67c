package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The cluster as the other parts of a node use it: requests to the leader, this server's copy of
 * the replicated state, and messages to other nodes.
 *
 * <p>Safe from any thread. No method blocks. Callbacks run on the server's event loop or, if it is
 * not running, at once; they must not block.
 */
public interface ClusterAccess {

    /**
     * Sends a request to the current leader and retries until the request timeout. Use it only for
     * requests that may be carried out twice, such as purges.
     *
     * @param request creates the request with the given id
     * @param callback runs once
     */
    void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback);

    /**
     * Looks up cached objects in this server's catalog, which may be slightly out of date.
     *
     * @param callback runs once; gets the entries of those keys that at least one edge holds, and
     *     none if the server is not running
     */
    void findCacheEntries(List<ByteString> keys, Consumer<List<CacheEntry>> callback);

    /**
     * Lists cached objects in key order, from the same catalog as {@link #findCacheEntries}. Some
     * may have no edges.
     *
     * @param after only keys after this one; empty for all
     * @param limit the maximum number of entries
     */
    void listCacheEntries(ByteString after, int limit, Consumer<List<CacheEntry>> callback);

    /**
     * Reads a key from this server's store, which may be slightly out of date.
     *
     * @param callback runs once; gets nothing if the server is not running or its event loop is
     *     stuck
     */
    void readValue(ByteString key, Consumer<Optional<Content>> callback);

    /**
     * Sends a message that is unrelated to consensus to another server, whose {@link
     * ClusterListener#receivedSideChannel} receives it. The message may be lost.
     *
     * @param body a JSON object of at most {@link
     *     io.neurocache.raft.wire.PeerFrame#MAX_SIDE_CHANNEL_BYTES} bytes
     */
    void sendSideChannel(int to, ByteString body);

    /** Returns this server's status as of its last tick. It must be running. */
    NodeStatus status();

    /** Returns this server's current election timeout. It must be running. */
    Duration electionTimeout();
}
