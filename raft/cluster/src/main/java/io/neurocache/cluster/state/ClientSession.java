package io.neurocache.cluster.state;

import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores the results of a client's most recent writes, so that a retried write receives its
 * original reply. The results are kept in a ring buffer that covers {@link #WINDOW} sequence
 * numbers.
 *
 * <p>Each result is packed into a long, with the type in the lowest bits and the log index in the
 * remaining bits. For a failed compare-and-set, the key's actual value is stored separately if it
 * is short enough.
 */
final class ClientSession {
    /**
     * The maximum number of writes that a client may have in flight. These writes may arrive in any
     * order.
     */
    static final int WINDOW = 64;

    /** The maximum size of a value that is stored for a failed compare-and-set. */
    static final int MAX_ACTUAL_BYTES = 1024;

    private static final int NONE = 0;
    private static final int WRITTEN = 1;
    private static final int DELETED = 2;
    private static final int NOT_FOUND = 3;
    private static final int CAS_FAILED = 4;
    private static final int CAS_FAILED_ABSENT = 5;
    private static final int CAS_FAILED_BEFORE = 6;
    private static final int KIND_BITS = 3;
    private static final int KIND_MASK = (1 << KIND_BITS) - 1;

    /**
     * The approximate memory footprint of a session, excluding the client name and any stored
     * values.
     */
    static final int OVERHEAD_BYTES = 640;

    private final long[] results = new long[WINDOW];
    private @Nullable ByteString @Nullable [] actuals;
    private long lastSeq;
    private int actualBytes;

    /** Returns the highest sequence number recorded so far, or 0 if there have been no writes. */
    long lastSeq() {
        return lastSeq;
    }

    /** Returns the total size of the values stored for failed compare-and-sets. */
    int actualBytes() {
        return actualBytes;
    }

    /**
     * Returns whether a sequence number has fallen out of the window, so that its result is no
     * longer known.
     */
    boolean isExpired(long seq) {
        return seq <= lastSeq - WINDOW;
    }

    /** Returns the result of a write, or null if the write has not been applied yet. */
    @Nullable Reply result(long seq) {
        Check.argument(!isExpired(seq), "the result for this sequence number has expired", seq);
        if (seq > lastSeq) {
            return null;
        }
        long result = results[slot(seq)];
        long index = result >>> KIND_BITS;
        return switch ((int) result & KIND_MASK) {
            case NONE -> null;
            case WRITTEN -> new Reply.Written(index);
            case DELETED -> new Reply.Done();
            case NOT_FOUND -> KvResult.NOT_FOUND;
            case CAS_FAILED -> KvResult.casFailed(new Content.Value(actual(seq)));
            case CAS_FAILED_ABSENT -> KvResult.casFailed(new Content.Absent());
            default -> KvResult.CAS_FAILED_BEFORE;
        };
    }

    void record(long seq, Reply result) {
        Check.argument(
                result(seq) == null, "a result has already been recorded for this write", seq);
        // Clear the slots of any skipped sequence numbers, because those writes may still arrive.
        // The loop counts down to avoid an overflow at 2^63-1.
        long ahead = Math.min(seq - lastSeq, WINDOW);
        for (long back = 0; back < ahead; back++) {
            clear(seq - back);
        }
        lastSeq = Math.max(lastSeq, seq);
        results[slot(seq)] =
                switch (result) {
                    case Reply.Written(long index) -> index << KIND_BITS | WRITTEN;
                    case Reply.Done() -> DELETED;
                    case Reply.CasFailed(Content.Absent(), var _) -> CAS_FAILED_ABSENT;
                    case Reply.CasFailed(Content.Value(var actual), var _) ->
                            keepActual(seq, actual);
                    case Reply.Failed(var code, var _) when code == ErrorCode.NOT_FOUND ->
                            NOT_FOUND;
                    case Reply.Failed(var code, var _) when code == ErrorCode.CAS_FAILED ->
                            CAS_FAILED_BEFORE;
                    default ->
                            throw new IllegalArgumentException("the reply is not a write result");
                };
    }

    private void clear(long seq) {
        results[slot(seq)] = NONE;
        if (actuals != null) {
            ByteString removed = actuals[slot(seq)];
            actualBytes -= removed == null ? 0 : removed.length();
            actuals[slot(seq)] = null;
        }
    }

    private int keepActual(long seq, ByteString actual) {
        if (actual.length() > MAX_ACTUAL_BYTES) {
            return CAS_FAILED_BEFORE;
        }
        if (actuals == null) {
            actuals = new @Nullable ByteString[WINDOW];
        }
        actuals[slot(seq)] = actual;
        actualBytes += actual.length();
        return CAS_FAILED;
    }

    private ByteString actual(long seq) {
        return Objects.requireNonNull(Objects.requireNonNull(actuals)[slot(seq)]);
    }

    private static int slot(long seq) {
        return (int) (seq % WINDOW);
    }

    /**
     * Returns whether the session fits into a single long. This is the case if it contains only the
     * result of the client's first write and no stored value.
     */
    boolean isPackable() {
        return lastSeq == 1 && actuals == null;
    }

    /**
     * Encodes the entire session as a long. The session must be {@linkplain #isPackable packable}.
     */
    long pack() {
        return results[slot(1)];
    }

    static ClientSession unpack(long packed) {
        ClientSession session = new ClientSession();
        session.lastSeq = 1;
        session.results[slot(1)] = packed;
        return session;
    }

    /** Returns a copy of this session that is not affected by later writes. */
    ClientSession copy() {
        ClientSession copy = new ClientSession();
        System.arraycopy(results, 0, copy.results, 0, WINDOW);
        copy.actuals = actuals == null ? null : actuals.clone();
        copy.lastSeq = lastSeq;
        copy.actualBytes = actualBytes;
        return copy;
    }
}
