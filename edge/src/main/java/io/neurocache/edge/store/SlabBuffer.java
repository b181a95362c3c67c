package io.neurocache.edge.store;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.neurocache.edge.http.MappedBytes;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Bytes of a cached object as a buffer for the network: a view of the mapped file, without a copy.
 * It has a reference to its object until Netty releases the buffer, so the space is not reused
 * while a socket, a TLS engine or the QUIC library reads it.
 *
 * <p>Must not be written to, because a published object never changes. Confined to one event loop.
 */
final class SlabBuffer extends UnpooledDirectByteBuf implements MappedBytes {
    private final ResponseStore store;
    private final long handle;
    private final long objectBytes;
    private Pins.@Nullable Pin pin;
    private boolean isHidden;

    /** Creates a buffer on a view of an object. Takes over a reference of the caller. */
    SlabBuffer(ResponseStore store, long handle, long objectBytes, ByteBuffer window) {
        super(UnpooledByteBufAllocator.DEFAULT, window, window.remaining());
        this.store = store;
        this.handle = handle;
        this.objectBytes = objectBytes;
    }

    @Override
    public void pin(Object client, Runnable onRevoked) {
        if (pin == null) {
            pin = store.pins().pin(handle, objectBytes, client, onRevoked);
        }
    }

    @Override
    public void hideFromNativeCode() {
        isHidden = true;
    }

    @Override
    public boolean isDirect() {
        return !isHidden;
    }

    @Override
    protected void deallocate() {
        if (pin != null) {
            pin.close();
        }
        store.slab().release(handle);
    }
}
