package io.neurocache.edge.store.compression;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.http.Fields;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.GZIPInputStream;
import java.util.zip.Inflater;

/**
 * Decodes a gzip stream (RFC 1952) that arrives in parts. The caller takes the output in small
 * pieces, so the memory used does not depend on how much the data expands.
 *
 * <p>Instances are confined to one thread.
 */
public final class GzipDecoder implements AutoCloseable {
    private static final int MAGIC_AND_METHOD = 0x1f8b08;
    private static final int FIXED_HEADER_BYTES = 10;
    private static final int MAX_HEADER_BYTES = 4096;
    private static final int TRAILER_BYTES = 8;
    private static final int HAS_CHECKSUM = 2;
    private static final int HAS_EXTRA = 4;
    private static final int HAS_NAME = 8;
    private static final int HAS_COMMENT = 16;

    private final ByteBuf input = Unpooled.buffer();
    private final Inflater inflater = new Inflater(true);
    private final CRC32 checksum = new CRC32();

    /**
     * Whether a member's header has been read, but not its trailer. A stream may have several
     * members.
     */
    private boolean isInMember;

    /**
     * Returns the start of a body as text, with one character for each byte. If the body is damaged
     * or has been cut off, the result ends there.
     *
     * @param response the headers, which must name either gzip or no content coding
     * @param maxChars the greatest length of the result
     */
    public static String startOfText(Fields response, byte[] body, int maxChars) {
        if (!response.contains("Content-Encoding")) {
            return new String(
                    body, 0, Math.min(body.length, maxChars), StandardCharsets.ISO_8859_1);
        }
        var text = new ByteArrayOutputStream();
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(body))) {
            byte[] part = new byte[8192];
            for (int count;
                    (count = in.read(part, 0, Math.min(part.length, maxChars - text.size())))
                            > 0; ) {
                text.write(part, 0, count);
            }
        } catch (IOException _) {
            // The text so far is all that a browser would show too.
        }
        return text.toString(StandardCharsets.ISO_8859_1);
    }

    /** Appends the next part of the stream, and releases the buffer. */
    public void add(ByteBuf part) {
        try {
            input.discardReadBytes().writeBytes(part);
        } finally {
            part.release();
        }
    }

    /**
     * Decodes until the output buffer is full or the input is used up.
     *
     * @throws DataFormatException if the stream is not valid
     */
    public void decode(ByteBuf output) throws DataFormatException {
        boolean hasAdvanced = true;
        while (hasAdvanced && output.isWritable()) {
            if (isInMember) {
                hasAdvanced = inflater.finished() ? readTrailer() : inflate(output);
            } else {
                hasAdvanced = readHeader();
            }
        }
    }

    /** Returns whether the input so far is a complete stream that has been decoded in full. */
    public boolean isComplete() {
        return !isInMember && !input.isReadable();
    }

    private boolean readHeader() throws DataFormatException {
        if (input.readableBytes() < FIXED_HEADER_BYTES + Short.BYTES) {
            return false;
        }
        int length = headerLength(input.slice());
        if (input.getMedium(input.readerIndex()) != MAGIC_AND_METHOD || length > MAX_HEADER_BYTES) {
            throw new DataFormatException("the gzip header is invalid or too long");
        }
        isInMember = length <= input.readableBytes();
        if (isInMember) {
            input.skipBytes(length);
        }
        return isInMember;
    }

    /**
     * Returns the length of a header, which exceeds that of the buffer if the header is incomplete.
     */
    private static int headerLength(ByteBuf header) {
        int flags = header.getByte(3);
        int length = FIXED_HEADER_BYTES;
        if ((flags & HAS_EXTRA) != 0) {
            length += Short.BYTES + header.getUnsignedShortLE(length);
        }
        for (int texts = Integer.bitCount(flags & (HAS_NAME | HAS_COMMENT)); texts > 0; texts--) {
            while (length < header.readableBytes() && header.getByte(length) != 0) {
                length++;
            }
            length++;
        }
        return (flags & HAS_CHECKSUM) == 0 ? length : length + Short.BYTES;
    }

    private boolean inflate(ByteBuf output) throws DataFormatException {
        inflater.setInput(input.nioBuffer());
        int start = output.writerIndex();
        int count = inflater.inflate(output.nioBuffer(start, output.writableBytes()));
        input.readerIndex(input.writerIndex() - inflater.getRemaining());
        checksum.update(output.writerIndex(start + count).nioBuffer(start, count));
        return count > 0 || inflater.finished();
    }

    private boolean readTrailer() throws DataFormatException {
        if (input.readableBytes() < TRAILER_BYTES) {
            return false;
        }
        if (input.readIntLE() != (int) checksum.getValue()
                || input.readIntLE() != (int) inflater.getBytesWritten()) {
            throw new DataFormatException("the gzip trailer does not match the content");
        }
        inflater.reset();
        checksum.reset();
        isInMember = false;
        return true;
    }

    /** Frees the decoder's memory. This method must be called exactly once. */
    @Override
    public void close() {
        inflater.end();
        input.release();
    }
}
