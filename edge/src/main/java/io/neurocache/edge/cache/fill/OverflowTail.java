package io.neurocache.edge.cache.fill;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a body that do not fit in the slab. They are on the heap only until every reader has
 * read them: a short sliding window that moves with the slowest reader.
 *
 * <p>Used only if a body turns out larger than what can be cached, or its disk fails. Safe from any
 * thread; guarded by its own monitor, which is held briefly.
 */
final class OverflowTail {
    /** The size above which the upstream is paused. */
    static final int HIGH_BYTES = 64 * 1024;

    private final IdentityHashMap<Object, Long> positions = new IdentityHashMap<>();
    private final ArrayDeque<ByteBuf> chunks = new ArrayDeque<>();

    /** Offsets in the body of the first byte held and of the byte after the last. */
    private long start;

    private long end;
    private long endAtLastCheck;
    private boolean closed;

    /** Creates an empty tail that starts at an offset in the body. */
    OverflowTail(long start) {
        this.start = start;
        this.end = start;
        this.endAtLastCheck = start;
    }

    /** Appends bytes and takes ownership. Returns true if the upstream should pause. */
    synchronized boolean add(ByteBuf data) {
        if (closed || !data.isReadable()) {
            data.release();
            return false;
        }
        end += data.readableBytes();
        chunks.add(data);
        trim();
        return end - start > HIGH_BYTES;
    }

    /** Returns the offset of the byte after the last. */
    synchronized long end() {
        return end;
    }

    synchronized long heldBytes() {
        return end - start;
    }

    /** Sets a reader's position. Bytes that all readers have read are released. */
    synchronized void setPosition(Object reader, long position) {
        positions.put(reader, position);
        trim();
    }

    /** Removes a reader. Returns true if none is left. */
    synchronized boolean removeReader(Object reader) {
        positions.remove(reader);
        trim();
        return positions.isEmpty();
    }

    /**
     * Returns the readers that keep another one waiting, if the window has moved by less than a
     * minimum since the last call.
     */
    synchronized List<Object> laggards(long minBytes) {
        boolean isSlow = end - endAtLastCheck < minBytes;
        endAtLastCheck = end;
        return isSlow && positions.values().stream().anyMatch(position -> position >= end)
                ? positions.entrySet().stream()
                        .filter(reader -> end - reader.getValue() > HIGH_BYTES / 2)
                        .map(Map.Entry::getKey)
                        .toList()
                : List.of();
    }

    /** Returns at least one byte, which the caller must release; null if the window has passed. */
    synchronized @Nullable ByteBuf read(long position, int maxBytes) {
        if (position < start) {
            return null;
        }
        long at = start;
        for (ByteBuf chunk : chunks) {
            int length = chunk.readableBytes();
            if (position < at + length) {
                int skip = (int) (position - at);
                return chunk.retainedSlice(
                        chunk.readerIndex() + skip, Math.min(maxBytes, length - skip));
            }
            at += length;
        }
        throw new IllegalStateException("read outside the bytes that are held");
    }

    /** Releases all bytes. */
    synchronized void close() {
        closed = true;
        chunks.forEach(ByteBuf::release);
        chunks.clear();
        start = end;
    }

    private void trim() {
        long slowest = positions.values().stream().mapToLong(Long::longValue).min().orElse(end);
        while (!chunks.isEmpty() && start + chunks.peek().readableBytes() <= slowest) {
            ByteBuf chunk = chunks.remove();
            start += chunk.readableBytes();
            chunk.release();
        }
    }
}
