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
 * Stores the results of each client's most recent writes, so that a retried write is applied only
 * once (Raft paper §8, Raft dissertation §6.3). The table is included in every snapshot.
 *
 * <p>When the table exceeds its memory limit, the least recently used sessions are evicted. Recency
 * is determined by log order, so every server evicts the same sessions.
 *
 * <p>An evicted session cannot be distinguished from a session that never existed. Once any session
 * has been evicted, an unknown client must therefore start with sequence number 1. A late retry
 * with a higher number is rejected instead of being applied twice.
 */
final class SessionTable {
    /** The memory limit for all sessions together, which is enough for about 25,000 clients. */
    static final long MAX_BYTES = 16L << 20;

    private static final Reply UNKNOWN =
            new Reply.Failed(
                    ErrorCode.INVALID_REQUEST,
                    "unknown or expired client session; start a new session with a different client"
                            + " name and seq 1");

    private final long maxBytes;
    private final long hashSeed;
    private final SessionMap sessions;
    private long bytes;
    private long dropped;

    SessionTable(long maxBytes, long hashSeed) {
        Check.argument(maxBytes >= 1 << 17, "maxBytes is too small for a session", maxBytes);
        this.maxBytes = maxBytes;
        this.hashSeed = hashSeed;
        this.sessions =
                new SessionMap(
                        Math.toIntExact(maxBytes / ClientSession.OVERHEAD_BYTES) + 1, hashSeed);
    }

    /**
     * Returns the recorded result if the write has already been applied, or null if the write is
     * new. Returns an error reply if the table no longer knows whether the write was applied.
     */
    @Nullable Reply find(WriteId write) {
        ClientSession session = sessions.get(write.client());
        if (session == null) {
            return write.seq() > 1 && dropped > 0 ? UNKNOWN : null;
        }
        if (session.isExpired(write.seq())) {
            return new Reply.Failed(
                    ErrorCode.INVALID_REQUEST,
                    "\"seq\" is "
                            + ClientSession.WINDOW
                            + " or more below the client's highest sequence number");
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

    /** Returns the estimated memory usage of all sessions, in bytes. */
    long bytes() {
        return bytes;
    }

    /** Returns the total number of sessions that have been evicted. */
    long dropped() {
        return dropped;
    }

    /** Visits all sessions, from the least to the most recently used. */
    void forEach(BiConsumer<String, ClientSession> visitor) {
        sessions.forEach(visitor);
    }

    /** Returns a copy of this table that is not affected by later writes. */
    SessionTable copy() {
        SessionTable copy = new SessionTable(maxBytes, hashSeed);
        sessions.forEach((client, session) -> copy.add(client, session.copy()));
        copy.dropped = dropped;
        return copy;
    }

    /** Restores the number of evicted sessions from a snapshot. */
    void setDropped(long count) {
        dropped = count;
    }
}
