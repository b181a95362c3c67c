package io.neurocache.cluster.state;

import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.wire.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The results of clients' latest writes, so that a retried write is applied only once (§8; §6.3 of
 * the dissertation).
 *
 * <p>Above a memory limit, the sessions that have been idle for longest are evicted. Idle time is
 * measured in log order, so that every server evicts the same ones. Part of every snapshot.
 *
 * <p>An evicted session looks like one that never existed. After the first eviction, an unknown
 * client must therefore start with sequence number 1. A late retry with a higher number is rejected
 * instead of being applied twice.
 */
final class SessionTable {
    /** The maximum memory of all sessions: enough for about 25,000 clients. */
    static final long MAX_BYTES = 16L << 20;

    private static final Reply UNKNOWN =
            new Reply.Failed(
                    ErrorCode.INVALID_REQUEST,
                    "unknown or expired client session; start a new one with another name and seq"
                            + " 1");

    private final long maxBytes;
    private final SessionMap sessions;
    private long bytes;
    private long dropped;

    SessionTable(long maxBytes) {
        Check.argument(maxBytes >= 1 << 17, "maxBytes is too small for a session", maxBytes);
        this.maxBytes = maxBytes;
        this.sessions =
                new SessionMap(Math.toIntExact(maxBytes / ClientSession.OVERHEAD_BYTES) + 1);
    }

    /** Returns the result of an earlier attempt, a rejection if it is unknown, or null. */
    @Nullable Reply find(WriteId write) {
        ClientSession session = sessions.get(write.client());
        if (session == null) {
            return write.seq() > 1 && dropped > 0 ? UNKNOWN : null;
        }
        if (session.isExpired(write.seq())) {
            return new Reply.Failed(
                    ErrorCode.INVALID_REQUEST,
                    "\"seq\" is " + ClientSession.WINDOW + " or more behind the client's last");
        }
        return session.result(write.seq());
    }

    void record(WriteId write, Reply result) {
        ClientSession session = sessions.get(write.client());
        if (session == null) {
            session = new ClientSession();
            add(write.client(), session);
        }
        long before = session.actualBytes();
        session.record(write.seq(), result);
        sessions.put(write.client(), session);
        bytes += session.actualBytes() - before;
        while (bytes > maxBytes) {
            Map.Entry<String, ClientSession> idle = sessions.removeOldest();
            bytes -= cost(idle.getKey(), idle.getValue());
            dropped++;
        }
    }

    /** Adds a session as the most recently used one. */
    void add(String client, ClientSession session) {
        Check.argument(sessions.get(client) == null, "duplicate client session");
        sessions.put(client, session);
        bytes += cost(client, session);
    }

    private static long cost(String client, ClientSession session) {
        int name = client.getBytes(StandardCharsets.UTF_8).length;
        return (long) ClientSession.OVERHEAD_BYTES + name + session.actualBytes();
    }

    int size() {
        return sessions.size();
    }

    /** Returns the memory that all sessions are charged for. */
    long bytes() {
        return bytes;
    }

    /** Returns the total number of sessions that were ever evicted. */
    long dropped() {
        return dropped;
    }

    /** Visits all sessions, starting with the one that has been idle for longest. */
    void forEach(BiConsumer<String, ClientSession> visitor) {
        sessions.forEach(visitor);
    }

    /** Returns a copy that later writes do not change. */
    SessionTable copy() {
        SessionTable copy = new SessionTable(maxBytes);
        sessions.forEach((client, session) -> copy.add(client, session.copy()));
        copy.dropped = dropped;
        return copy;
    }

    /** Sets the number of evicted sessions to that of a snapshot. */
    void setDropped(long count) {
        dropped = count;
    }
}
