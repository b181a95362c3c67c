package io.neurocache.edge.store;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.neurocache.edge.http.MappedBytes;
import io.neurocache.slab.Slab;
import java.nio.ByteBuffer;

/**
 * Bytes of a cached object as a buffer for the network: a view of the mapped file, without a copy.
 * It has a reference to its object until Netty releases the buffer, so the space is not reused
 * while a socket, a TLS engine or the QUIC library reads it.
 *
 * <p>Must not be written to, because a published object never changes.
 */
final class SlabBuffer extends UnpooledDirectByteBuf implements MappedBytes {
    private final Slab slab;
    private final long handle;

    private SlabBuffer(Slab slab, long handle, ByteBuffer window) {
        super(UnpooledByteBufAllocator.DEFAULT, window, window.remaining());
        this.slab = slab;
        this.handle = handle;
    }

    /** Creates a buffer on a view of an object. Retains its own reference. */
    static SlabBuffer of(Slab slab, long handle, ByteBuffer window) {
        slab.retain(handle);
        return new SlabBuffer(slab, handle, window);
    }

    /** Creates a buffer that takes over the caller's reference. */
    static SlabBuffer owning(Slab slab, long handle, ByteBuffer window) {
        return new SlabBuffer(slab, handle, window);
    }

    @Override
    protected void deallocate() {
        slab.release(handle);
    }
}
