package io.neurocache.edge.store.compression;

import com.aayushatharva.brotli4j.Brotli4jLoader;
import com.aayushatharva.brotli4j.encoder.BrotliOutputStream;
import com.aayushatharva.brotli4j.encoder.Encoder;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the encoders that compress stored responses. Brotli requires a native library, which is
 * loaded on first use. If the library cannot be loaded, only gzip is available.
 */
final class Encoders {
    private static final Logger LOG = LoggerFactory.getLogger(Encoders.class);

    /** At this quality, Brotli is faster and compresses better than gzip at its default level. */
    static final int QUICK = 5;

    /** This quality saves another 10 to 15 percent, and takes more than a second per megabyte. */
    static final int BEST = 11;

    /**
     * This quality shrinks a large delta by a third. The best one takes twice as long for little.
     */
    static final int BEST_FOR_DELTAS = 10;

    private static final int BUFFER_BYTES = 16 * 1024;

    /** Deltas and the best quality need dozens of times a file's size in native memory. */
    private static final int HEAP_PER_COSTLY_BYTE = 64;

    private static final boolean HAS_BROTLI = load();

    private Encoders() {}

    private static boolean load() {
        if (Brotli4jLoader.isAvailable()) {
            return true;
        }
        LOG.warn(
                "responses are compressed with gzip only, because the Brotli library cannot be"
                        + " loaded: {}",
                String.valueOf(Brotli4jLoader.getUnavailabilityCause()));
        return false;
    }

    /**
     * Returns the reason the Brotli library could not be loaded, or an empty string if it was
     * loaded.
     */
    static String brotliFailure() {
        return Objects.toString(Brotli4jLoader.getUnavailabilityCause(), "");
    }

    static boolean hasBrotli() {
        return HAS_BROTLI;
    }

    /** Returns whether this node has the memory for a delta or the best quality at this size. */
    static boolean hasMemoryFor(int length) {
        return hasMemoryFor(length, Runtime.getRuntime().maxMemory());
    }

    static boolean hasMemoryFor(int length, long heapBytes) {
        return length <= heapBytes / HEAP_PER_COSTLY_BYTE;
    }

    /** Opens a Brotli encoder, which the caller must close. */
    static BrotliOutputStream brotli(OutputStream output, int quality) throws IOException {
        return new BrotliOutputStream(output, Encoder.Parameters.create(quality), BUFFER_BYTES);
    }

    /** Opens a gzip encoder, which the caller must close. */
    static OutputStream gzip(OutputStream output) throws IOException {
        return new JoinableGzip(output);
    }

    /** A gzip encoder whose output ends as {@link GzipFormat} describes when it is closed. */
    private static final class JoinableGzip extends GZIPOutputStream {
        JoinableGzip(OutputStream output) throws IOException {
            super(output, BUFFER_BYTES, /* syncFlush= */ true);
        }

        @Override
        public void finish() throws IOException {
            flush();
            out.write(GzipFormat.end((int) crc.getValue(), def.getBytesRead()));
        }
    }
}
