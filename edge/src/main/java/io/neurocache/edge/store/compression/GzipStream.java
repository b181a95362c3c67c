package io.neurocache.edge.store.compression;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.concurrent.FastThreadLocal;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/**
 * Compresses a pass-through response body with gzip as it is streamed (RFC 1952). Each chunk is
 * compressed independently and flushed, so the client can decode it immediately. Because no
 * compression state is kept between chunks, all streams on a thread share one deflater, and an idle
 * response holds no compression buffers.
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

    private final CRC32 checksum = new CRC32();
    private boolean isStarted;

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
        length += input.length;
        checksum.update(input);
        Deflater deflater = DEFLATER.get();
        deflater.setInput(input);
        do {
            output.ensureWritable(MIN_SPACE_BYTES);
            ByteBuffer space = output.nioBuffer(output.writerIndex(), output.writableBytes());
            output.writerIndex(output.writerIndex() + deflater.deflate(space, Deflater.SYNC_FLUSH));
        } while (!output.isWritable());
        deflater.reset();
        return output;
    }

    /**
     * Returns the final block and the gzip trailer. The caller must release the returned buffer.
     */
    public ByteBuf end() {
        return buffer(0).writeBytes(GzipFormat.end((int) checksum.getValue(), length));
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
