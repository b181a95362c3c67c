package io.neurocache.edge.compression;

import com.aayushatharva.brotli4j.decoder.BrotliInputStream;
import com.aayushatharva.brotli4j.encoder.BrotliOutputStream;
import com.aayushatharva.brotli4j.encoder.Encoder;
import com.aayushatharva.brotli4j.encoder.PreparedDictionary;
import io.neurocache.base.Sha256;
import io.neurocache.edge.compression.Dictionaries.Delta;
import io.neurocache.edge.rules.DictionaryRules;
import io.neurocache.edge.store.ResponseStore.ByteSink;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;

/** Writes {@code dcb}, Brotli with a dictionary (RFC 9842 §4). */
final class DictionaryEncoder {
    private static final byte[] MAGIC = {(byte) 0xff, 'D', 'C', 'B'};
    private static final int HEADER_BYTES = MAGIC.length + 32;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int RAW = 0;

    private DictionaryEncoder() {}

    /** Writes a body to a sink, the same bytes each time. */
    interface Body {
        void writeTo(ByteSink sink) throws IOException;
    }

    /**
     * Encodes a body and decodes it again, because a browser does not retry when that fails.
     *
     * @param dictionary a direct buffer
     */
    static Delta encode(ByteBuffer dictionary, Body body) throws IOException {
        byte[] hash = sha256(dictionary);
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        output.writeBytes(MAGIC);
        output.writeBytes(hash);
        PreparedDictionary prepared = Encoder.prepareDictionary(dictionary.duplicate(), RAW);
        try (BrotliOutputStream encoder =
                new BrotliOutputStream(output, Encoders.PARAMETERS, BUFFER_BYTES)) {
            encoder.attachDictionary(prepared);
            body.writeTo(encoder::write);
        } finally {
            close(prepared);
        }
        byte[] bytes = output.toByteArray();
        verify(bytes, dictionary.duplicate(), body);
        return new Delta(DictionaryRules.id(hash), bytes);
    }

    /** Frees its memory, for which the interface has no method. */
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

    private static void verify(byte[] delta, ByteBuffer dictionary, Body body) throws IOException {
        ByteArrayInputStream input =
                new ByteArrayInputStream(delta, HEADER_BYTES, delta.length - HEADER_BYTES);
        try (BrotliInputStream decoder = new BrotliInputStream(input, BUFFER_BYTES)) {
            decoder.attachDictionary(dictionary);
            body.writeTo((bytes, offset, length) -> {
                byte[] decoded = decoder.readNBytes(length);
                if (!Arrays.equals(decoded, 0, decoded.length, bytes, offset, offset + length)) {
                    throw new IOException("a response is decoded differently");
                }
            });
            if (decoder.read() >= 0) {
                throw new IOException("a response is decoded to more bytes");
            }
        }
    }

    private static byte[] sha256(ByteBuffer bytes) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(bytes.duplicate());
        return digest.digest();
    }
}
