package io.neurocache.cluster.state;

import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.Predicate;

/**
 * Remembers which keys the latest writes have changed. The list is not part of a snapshot, so it
 * may reach back further on one server than on another.
 */
final class RecentWrites {
    /** The number of writes to remember. Even with the longest keys, they take about 4 MiB. */
    static final int MAX_WRITES = 4096;

    private final Deque<Write> writes = new ArrayDeque<>();

    /** The log index after which no write is missing from the list. */
    private long completeAfter;

    /** A write to a key, with the index of its log entry. */
    private record Write(long index, ByteString key) {}

    /** Records that the writes up to a log index are unknown, because they are in a snapshot. */
    void startAfter(long index) {
        completeAfter = index;
    }

    void add(long index, ByteString key) {
        if (writes.size() == MAX_WRITES) {
            completeAfter = writes.removeFirst().index;
        }
        // Copy the key, because it may share its array with a large value.
        byte[] copy = Arrays.copyOfRange(key.backing(), key.offset(), key.offset() + key.length());
        writes.addLast(new Write(index, ByteString.wrap(copy)));
    }

    Reply.Counted count(
            KvRequest.CountWrites request, Predicate<ByteString> isVisible, long appliedIndex) {
        ByteString prefix = request.prefix();
        long count =
                writes.reversed().stream()
                        .takeWhile(write -> write.index > request.since())
                        .map(Write::key)
                        .filter(key ->
                                request.exact() ? key.equals(prefix) : key.startsWith(prefix))
                        .filter(isVisible)
                        .count();
        return new Reply.Counted((int) count, appliedIndex, request.since() >= completeAfter);
    }
}
