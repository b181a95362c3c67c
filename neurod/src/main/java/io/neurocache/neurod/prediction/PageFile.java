package io.neurocache.neurod.prediction;

import io.neurocache.edge.model.environment.StateFile;
import io.neurocache.predict.warm.PageWarmer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The file in which a {@link PageWarmer}'s ranking and savings survive a restart. A damaged file is
 * ignored, and the ranking then starts over.
 *
 * <p>The methods block on disk I/O, and must be called on the prediction thread.
 */
public final class PageFile {

    private static final int VERSION = 2;

    /** The limit on the uncompressed size, which a full ranking stays well below. */
    private static final int MAX_BYTES = 32 << 20;

    private final StateFile file;
    private final InstantSource clock;

    /** A warmer, and its current time in seconds since 1970. */
    record Loaded(PageWarmer warmer, double now) {}

    /**
     * Creates an instance without reading the file, which does not have to exist.
     *
     * @param clock the wall clock, which tells how long the node was down
     */
    public PageFile(Path path, InstantSource clock) {
        this.file = new StateFile(path, "the node may have to relearn which pages people visit");
        this.clock = clock;
    }

    /** Returns the saved warmer, or a new one if there is no usable file. */
    Loaded load(Supplier<PageWarmer> newWarmer) {
        double now = clock.millis() / 1e3;
        var loaded = new AtomicReference<>(new Loaded(newWarmer.get(), now));
        file.read(path -> {
            try (InputStream packed = Files.newInputStream(path);
                    var unpacked = new GZIPInputStream(packed)) {
                // Reading to the end verifies the checksum before anything is parsed.
                var in =
                        new DataInputStream(
                                new ByteArrayInputStream(unpacked.readNBytes(MAX_BYTES)));
                if (in.readInt() == VERSION) {
                    PageWarmer warmer = newWarmer.get();
                    loaded.set(new Loaded(warmer, warmer.restore(in, now)));
                }
            }
        });
        return loaded.get();
    }

    /** Replaces the file. See {@link PageWarmer#save}. */
    void save(PageWarmer warmer, PageWarmer.Save kind) {
        file.write(() -> {
            var bytes = new ByteArrayOutputStream();
            var out = new DataOutputStream(bytes);
            out.writeInt(VERSION);
            warmer.save(out, kind);
            var packed = new ByteArrayOutputStream();
            try (var gzip = new GZIPOutputStream(packed)) {
                bytes.writeTo(gzip);
            }
            return packed.toByteArray();
        });
    }
}
