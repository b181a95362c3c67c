package io.neurocache.edge.store.compression;

import com.aayushatharva.brotli4j.decoder.BrotliInputStream;
import com.aayushatharva.brotli4j.encoder.BrotliOutputStream;
import com.aayushatharva.brotli4j.encoder.Encoder;
import com.aayushatharva.brotli4j.encoder.PreparedDictionary;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Compresses content against a dictionary, in the {@code dcb} format (RFC 9842 §4). */
final class DeltaEncoder {
    /** The start of the stream. It is followed by the dictionary's hash and the Brotli data. */
    private static final byte[] MAGIC = {(byte) 0xff, 'D', 'C', 'B'};

    private static final int HEADER_BYTES = MAGIC.length + 32;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int RAW = 0;

    private DeltaEncoder() {}

    /**
     * Returns the delta. It is verified by decoding it, because browsers do not retry after a
     * decoding error.
     *
     * @throws IOException if the encoder fails, its result is wrong or the writer has been closed
     */
    static byte[] encode(Content content, Content dictionary, int quality, CopyWriter writer) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            ByteBuffer known = arena.allocate(dictionary.length()).asByteBuffer();
            dictionary.copyTo(known::put);
            known.flip();
            var output = new ByteArrayOutputStream();
            output.writeBytes(MAGIC);
            output.writeBytes(dictionary.hash());
            PreparedDictionary prepared = Encoder.prepareDictionary(known.duplicate(), RAW);
            try (BrotliOutputStream encoder = Encoders.brotli(output, quality)) {
                encoder.attachDictionary(prepared);
                content.copyTo(writer.whileOpen(encoder));
            } finally {
                close(prepared);
            }
            byte[] delta = output.toByteArray();
            verify(delta, known, content);
            return delta;
        }
    }

    /**
     * Frees a prepared dictionary's memory. The type check is needed because {@link
     * PreparedDictionary} does not declare a close method.
     */
    private static void close(PreparedDictionary prepared) throws IOException {
        if (prepared instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (IOException | RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new IOException(e);
            }
        }
    }

    private static void verify(byte[] delta, ByteBuffer dictionary, Content content) throws IOException {
        ByteArrayInputStream input =
                new ByteArrayInputStream(delta, HEADER_BYTES, delta.length - HEADER_BYTES);
        try (BrotliInputStream decoder = new BrotliInputStream(input, BUFFER_BYTES)) {
            decoder.attachDictionary(dictionary);
            content.copyTo((bytes, offset, length) -> {
                byte[] decoded = decoder.readNBytes(length);
                if (!Arrays.equals(decoded, 0, decoded.length, bytes, offset, offset + length)) {
                    throw new IOException("the decoded body differs from the original");
                }
            });
            if (decoder.read() >= 0) {
                throw new IOException("the decoded body is longer than the original");
            }
        }
    }
}
