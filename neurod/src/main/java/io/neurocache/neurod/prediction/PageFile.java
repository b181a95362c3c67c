package io.neurocache.neurod.prediction;

import io.neurocache.base.AtomicFiles;
import io.neurocache.predict.warm.PageWarmer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file in which a {@link PageWarmer}'s ranking and savings survive a restart. It lists URLs, so
 * only the node's user can read it. A damaged file is ignored, and the ranking then starts over.
 *
 * <p>The methods block on disk I/O, and must be called on the prediction thread.
 */
public final class PageFile {
    private static final Logger LOG = LoggerFactory.getLogger(PageFile.class);

    private static final int VERSION = 1;

    /** The limit on the uncompressed size, which a full ranking stays well below. */
    private static final int MAX_BYTES = 32 << 20;

    private final Path path;
    private final InstantSource clock;
    private boolean isFailing;

    /** A warmer, and its current time in seconds since 1970. */
    record Loaded(PageWarmer warmer, double now) {}

    /**
     * Creates an instance without reading the file, which does not have to exist.
     *
     * @param clock the wall clock, which tells how long the node was down
     */
    public PageFile(Path path, InstantSource clock) {
        this.path = path;
        this.clock = clock;
    }

    /** Returns the saved warmer, or a new one if there is no usable file. */
    Loaded load(Supplier<PageWarmer> newWarmer) {
        double now = clock.millis() / 1e3;
        if (Files.exists(path)) {
            try (InputStream file = Files.newInputStream(path);
                    var unpacked = new GZIPInputStream(file)) {
                // Reading to the end verifies the checksum before anything is parsed.
                var in =
                        new DataInputStream(
                                new ByteArrayInputStream(unpacked.readNBytes(MAX_BYTES)));
                if (in.readInt() == VERSION) {
                    PageWarmer warmer = newWarmer.get();
                    return new Loaded(warmer, warmer.restore(in, now));
                }
            } catch (IOException e) {
                warn("read", e);
            }
        }
        return new Loaded(newWarmer.get(), now);
    }

    /** Replaces the file. See {@link PageWarmer#save}. */
    void save(PageWarmer warmer, PageWarmer.Save kind) {
        try {
            var bytes = new ByteArrayOutputStream();
            var out = new DataOutputStream(bytes);
            out.writeInt(VERSION);
            warmer.save(out, kind);
            var packed = new ByteArrayOutputStream();
            try (var gzip = new GZIPOutputStream(packed)) {
                bytes.writeTo(gzip);
            }
            AtomicFiles.writeSecret(path, packed.toByteArray());
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                warn("write", e);
            }
            isFailing = true;
        }
    }

    private void warn(String action, IOException e) {
        LOG.warn(
                "cannot {} {}: {}; the node may have to relearn which pages people visit",
                action,
                path,
                e.getMessage() == null ? "the file is incomplete" : e.getMessage());
    }
}
