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
 * Gives the rest of a node access to the cluster. Callers can send requests to the leader, read
 * this server's copy of the replicated state, and send messages to other nodes.
 *
 * <p>All methods are thread-safe and non-blocking. Callbacks normally run on the server's event
 * loop, but they run immediately if the server is not running. They must not block.
 */
public interface ClusterAccess {

    /**
     * Sends a request to the current leader, retrying until the request timeout expires. Use this
     * method only for requests that are safe to execute twice, such as purges. A catalog report
     * that contains hit counts is also allowed, because it is not retried.
     *
     * @param request a function that creates the request from a given request ID
     * @param callback called exactly once with the reply
     */
    void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback);

    /**
     * Looks up keys in this server's copy of the catalog, which records the nodes that hold
     * uploaded and popular objects. The result may be slightly out of date.
     *
     * @param callback called exactly once with the entries for the keys that at least one node
     *     holds, or with an empty list if the server is not running
     */
    void findCacheEntries(List<ByteString> keys, Consumer<List<CacheEntry>> callback);

    /**
     * Lists the catalog's entries in key order. Unlike {@link #findCacheEntries}, this includes
     * objects that no node holds anymore.
     *
     * @param after the key after which the list starts, or an empty string to start at the
     *     beginning
     * @param limit the maximum number of entries
     */
    void listCacheEntries(ByteString after, int limit, Consumer<List<CacheEntry>> callback);

    /**
     * Reads a key from this server's copy of the key-value store, which may be slightly out of
     * date.
     *
     * @param callback called exactly once with the content, or with an empty result if the server
     *     is not running or its event loop is stuck
     */
    void readValue(ByteString key, Consumer<Optional<Content>> callback);

    /**
     * Sends another server a message that is not part of the Raft protocol. The message is passed
     * to that server's {@link ClusterListener#receivedSideChannel}, but delivery is not guaranteed.
     *
     * @param body a JSON object of at most {@link
     *     io.neurocache.raft.wire.PeerFrame#MAX_SIDE_CHANNEL_BYTES} bytes
     */
    void sendSideChannel(int to, ByteString body);

    /** Returns this server's status as of its last timer tick. The server must be running. */
    NodeStatus status();

    /** Returns this server's current election timeout. The server must be running. */
    Duration electionTimeout();
}
