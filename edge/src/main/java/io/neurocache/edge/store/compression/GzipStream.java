package io.neurocache.edge.store.compression;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.FastThreadLocal;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/**
 * Compresses a response body with gzip as it is streamed (RFC 1952). Each chunk is compressed
 * independently and flushed, so the client can decode it immediately. Because no compression state
 * is kept between chunks, all streams on a thread share one deflater, and an idle response holds no
 * compression buffers.
 *
 * <p>Instances are confined to one thread.
 */
public final class GzipStream {
    private static final int MIN_SPACE_BYTES = 64;

    private static final FastThreadLocal<Deflater> DEFLATER =
            new FastThreadLocal<>() {
                @Override
                protected Deflater initialValue() {
                    return new Deflater(Deflater.BEST_SPEED, true);
                }

                @Override
                protected void onRemoval(Deflater deflater) {
                    deflater.end();
                }
            };

    private boolean isStarted;

    /** The CRC-32 of the uncompressed data. */
    private int checksum;

    /** The uncompressed length modulo 2³², as required for the gzip trailer. */
    private int length;

    /**
     * Compresses the next chunk of the body and releases the input buffer. The caller must release
     * the returned buffer.
     */
    public ByteBuf compress(ByteBuf part) {
        ByteBuf output = buffer(part.readableBytes() / 4);
        byte[] input = ByteBufUtil.getBytes(part);
        part.release();
        var crc = new CRC32();
        crc.update(input);
        include((int) crc.getValue(), input.length);
        Deflater deflater = DEFLATER.get();
        deflater.setInput(input);
        do {
            output.ensureWritable(MIN_SPACE_BYTES);
            ByteBuffer space = output.nioBuffer(output.writerIndex(), output.writableBytes());
            output.writerIndex(output.writerIndex() + deflater.deflate(space, Deflater.SYNC_FLUSH));
        } while (!output.isWritable());
        deflater.reset();
        // The memory budget counts only readable bytes, so a queued buffer must have no spare room.
        ByteBuf exact = Unpooled.copiedBuffer(output);
        output.release();
        return exact;
    }

    /**
     * Accounts for the next part of the body, which the caller has sent in compressed form. If it
     * is the first part, the caller must have sent the gzip header too.
     */
    void include(int partChecksum, int partBytes) {
        isStarted = true;
        checksum = GzipFormat.joinChecksums(checksum, partChecksum, partBytes);
        length += partBytes;
    }

    /**
     * Returns the final block and the gzip trailer. The caller must release the returned buffer.
     */
    public ByteBuf end() {
        return buffer(0).writeBytes(GzipFormat.end(checksum, length));
    }

    private ByteBuf buffer(int bytes) {
        ByteBuf buffer = ByteBufAllocator.DEFAULT.heapBuffer(bytes + MIN_SPACE_BYTES);
        if (!isStarted) {
            isStarted = true;
            buffer.writeBytes(GzipFormat.header());
        }
        return buffer;
    }
}
