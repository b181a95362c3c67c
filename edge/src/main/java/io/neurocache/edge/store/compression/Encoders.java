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
 * Opens the encoders. Brotli needs a native library; where that cannot be loaded, gzip remains. The
 * first call loads it.
 */
final class Encoders {
    private static final Logger LOG = LoggerFactory.getLogger(Encoders.class);

    /** The quality at which Brotli is smaller than gzip at its usual level, in less time. */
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

    /** Returns why the Brotli library cannot be loaded, or "" if it can. */
    static String brotliFailure() {
        return Objects.toString(Brotli4jLoader.getUnavailabilityCause(), "");
    }

    /** Returns the codings that can be made, preferred first. */
    static List<ContentCoding> available() {
        return AVAILABLE;
    }

    /** Opens an encoder, which the caller must close. */
    static OutputStream open(ContentCoding coding, OutputStream output) throws IOException {
        return switch (coding) {
            case BROTLI -> new BrotliOutputStream(output, PARAMETERS, BUFFER_BYTES);
            case GZIP -> new GZIPOutputStream(output, BUFFER_BYTES);
            case DICTIONARY -> throw new IllegalArgumentException("it needs a dictionary");
        };
    }
}
