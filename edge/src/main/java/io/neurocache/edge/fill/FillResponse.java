package io.neurocache.edge.fill;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.neurocache.edge.config.OriginCost;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.insight.CacheObserver;
import io.neurocache.edge.rules.Slice;
import io.neurocache.edge.rules.Storability;
import io.neurocache.edge.store.BodyReader;
import io.neurocache.edge.store.Pins;
import io.neurocache.edge.store.PurgeGuard;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.SelectedResponse;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.Variants;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.WriteResult;
import org.jspecify.annotations.Nullable;

/** A response while it is written to the slab and streamed to clients. */
final class FillResponse {
    /** Deferred requests wait for bodies up to this size, and do not wait for longer ones. */
    private static final long SHORT_BYTES = 1024 * 1024;

    final FillBody body;
    private final ActiveFills fills;
    private final PurgeGuard purgeGuard;
    private final Variants.Placement placement;
    private final SlabWriter writer;
    private final StoredHead head;
    private final byte[] meta;
    private final long length;
    private WriteResult written = WriteResult.OK;
    private Pins.@Nullable Pin pin;
    private long pinnedBytes = Pins.LARGE_BYTES;

    /**
     * Creates a response whose body is still empty.
     *
     * @param writer writes the body to the slab; owned by this instance from now on
     * @param meta the encoded head, as passed to the writer
     */
    FillResponse(
            ActiveFills fills,
            PurgeGuard purgeGuard,
            Variants.Placement placement,
            SlabWriter writer,
            byte[] meta,
            FillBody body) {
        this.fills = fills;
        this.purgeGuard = purgeGuard;
        this.placement = placement;
        this.writer = writer;
        this.meta = meta;
        this.head = StoredHead.of(meta);
        this.length = body.length();
        this.body = body;
    }

    Variants.Placement placement() {
        return placement;
    }

    int status() {
        return head.status();
    }

    /** Returns whether a request with these fields accepts it without another validation. */
    boolean isServableTo(Fields request) {
        return Slice.isKey(placement.cacheKey())
                || head.freshness().forRequest(request).isServable(fills.clock.millis());
    }

    /** Returns whether it is only a head. Other fills fetch its slices. */
    boolean isSliced() {
        return head.isSliced();
    }

    /** Returns whether the body is known to be short, so that it is expected to end soon. */
    boolean isShort() {
        return length >= 0 && length <= SHORT_BYTES;
    }

    /** Returns whether much of the body is still to come, as far as that is known. */
    boolean isFarFromComplete() {
        return (length < 0 ? writer.written() : length - writer.written()) > Pins.LARGE_BYTES;
    }

    /**
     * Charges a client for a large body before more bytes are appended. If there is no space for a
     * body of unknown length, it overflows from here on.
     *
     * @param onRevoked see {@link Pins#pin}
     */
    void reserve(int moreBytes, Object client, Runnable onRevoked) {
        long needed = Math.max(length, writer.written() + moreBytes);
        Pins pins = fills.store.pins();
        if (needed <= pinnedBytes || written != WriteResult.OK || pins.isNegligible(needed)) {
            return;
        }
        long bytes = length < 0 ? needed + Pins.LARGE_BYTES / 4 : length;
        if (length < 0
                && !pins.makeRoom(client, pin == null ? bytes : bytes - pinnedBytes, bytes)) {
            written = WriteResult.FULL;
            return;
        }
        pinnedBytes = bytes;
        if (pin == null) {
            pin = pins.pin(writer.handle(), bytes, client, onRevoked);
        } else {
            pin.grow(bytes);
        }
    }

    /** Opens the response for another client, which reads it on the given event loop. */
    SelectedResponse open(EventLoop readersLoop) {
        return new SelectedResponse(StoredHead.of(meta), body.open(readersLoop), length);
    }

    /**
     * Appends bytes to the stored body and takes ownership of the buffer. If the slab has no space
     * for all of them, returns false and leaves the buffer with the caller.
     */
    boolean append(ByteBuf data) {
        if (written != WriteResult.OK) {
            return false;
        }
        written = ResponseStore.write(writer, data);
        if (written != WriteResult.OK) {
            return false;
        }
        data.release();
        body.wakeReaders();
        return true;
    }

    /** Returns why the slab could not store all bytes. */
    Storability.Reason overflowReason() {
        return written == WriteResult.TOO_LARGE
                ? Storability.Reason.TOO_LARGE
                : Storability.Reason.NO_ROOM;
    }

    /**
     * Publishes the complete response, unless a purge has covered it or the eviction policy does
     * not admit it. Current readers get it in any case.
     *
     * @param peer the edge that sent it, or {@link CacheObserver.FillInfo#ORIGIN}
     * @param number the fill's sequence number
     * @param startNanos when the fill started
     * @param cost of fetches from the origins. It counts for responses of peers, too, which may
     *     have evicted the object by the next request
     */
    void commit(int peer, long number, long startNanos, OriginCost cost) {
        long nanos = Math.max(0, fills.clock.nanoTime() - startNanos);
        long bytes = writer.written();
        // Without its head, no slice could be found.
        if (!head.isSliced() && !fills.store.admits(placement.key(), bytes, nanos, cost)) {
            fills.counters.notAdmitted.increment();
            fills.history.notStored(placement.cacheKey(), Storability.Reason.NOT_ADMITTED);
            return;
        }
        long handle = fills.variants.publish(writer, placement, purgeGuard);
        if (handle != Slab.NONE) {
            fills.counters.stored.increment();
            fills.uncacheable.remove(placement.cacheKey());
            Slab slab = fills.store.slab();
            fills.compressor.submit(handle, head);
            fills.recent.record(slab.sequence(handle), number);
            CacheObserver.FillInfo how =
                    new CacheObserver.FillInfo(slab.bodyLength(handle), peer, nanos / 1_000);
            fills.context.observer().stored(placement.cacheKey(), slab.id(handle), how);
            slab.release(handle);
        } else if (purgeGuard.isCurrent()) {
            fills.counters.notStored.increment();
            fills.history.notStored(placement.cacheKey(), Storability.Reason.NO_ROOM);
        } else {
            fills.counters.superseded.increment();
        }
    }

    /** Aborts the writer unless it has committed, and lets readers finish or fail. */
    void end(BodyReader.State state) {
        if (pin != null) {
            pin.close();
        }
        writer.abort();
        body.end(state);
    }
}
