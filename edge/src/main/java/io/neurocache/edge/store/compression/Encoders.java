package io.neurocache.edge.store.compression;

import com.aayushatharva.brotli4j.Brotli4jLoader;
import com.aayushatharva.brotli4j.encoder.BrotliOutputStream;
import com.aayushatharva.brotli4j.encoder.Encoder;
import io.neurocache.edge.http.rules.ContentCoding;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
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

    /**
     * The Brotli settings. At quality 5, Brotli is faster and compresses better than gzip at its
     * default level.
     */
    static final Encoder.Parameters PARAMETERS = Encoder.Parameters.create(5);

    private static final int BUFFER_BYTES = 16 * 1024;

    private static final List<ContentCoding> AVAILABLE = load();

    private Encoders() {}

    private static List<ContentCoding> load() {
        if (Brotli4jLoader.isAvailable()) {
            return List.of(ContentCoding.BROTLI, ContentCoding.GZIP);
        }
        LOG.warn(
                "responses are compressed with gzip only, because the Brotli library cannot be"
                        + " loaded: {}",
                String.valueOf(Brotli4jLoader.getUnavailabilityCause()));
        return List.of(ContentCoding.GZIP);
    }

    /**
     * Returns the reason the Brotli library could not be loaded, or an empty string if it was
     * loaded.
     */
    static String brotliFailure() {
        return Objects.toString(Brotli4jLoader.getUnavailabilityCause(), "");
    }

    /** Returns the supported content codings, in order of preference. */
    static List<ContentCoding> available() {
        return AVAILABLE;
    }

    /** Opens an encoder, which the caller must close. */
    static OutputStream open(ContentCoding coding, OutputStream output) throws IOException {
        return switch (coding) {
            case BROTLI -> new BrotliOutputStream(output, PARAMETERS, BUFFER_BYTES);
            case GZIP -> new JoinableGzip(output);
            case DICTIONARY ->
                    throw new IllegalArgumentException("the dcb coding requires a dictionary");
        };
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
