package io.neurocache.neurod.prediction;

import io.neurocache.edge.model.environment.StateFile;
import io.neurocache.predict.warm.Warmer;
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
 * The file in which a {@link Warmer}'s ranking and allowances survive a restart. A damaged file is
 * ignored, and the ranking then starts over.
 *
 * <p>The methods block on disk I/O, and must be called on the prediction thread.
 */
public final class WarmerFile {

    private static final int VERSION = 3;

    /** The limit on the uncompressed size, which a full ranking stays well below. */
    private static final int MAX_BYTES = 32 << 20;

    private final Path path;
    private final StateFile file;
    private final InstantSource clock;

    /** A warmer, and its current time in seconds since 1970. */
    record Loaded(Warmer warmer, double now) {}

    /**
     * Creates an instance without reading the file, which does not have to exist.
     *
     * @param clock the wall clock, which tells how long the node was down
     */
    public WarmerFile(Path path, InstantSource clock) {
        this.path = path;
        this.file = new StateFile(path, "the node may have to relearn which pages people visit");
        this.clock = clock;
    }

    boolean exists() {
        return Files.exists(path);
    }

    /** Returns the saved warmer, or a new one if there is no usable file. */
    Loaded load(Supplier<Warmer> newWarmer) {
        double now = clock.millis() / 1e3;
        var loaded = new AtomicReference<>(new Loaded(newWarmer.get(), now));
        file.read(saved -> {
            try (InputStream packed = Files.newInputStream(saved);
                    var unpacked = new GZIPInputStream(packed)) {
                // Reading to the end verifies the checksum before anything is parsed.
                var in =
                        new DataInputStream(
                                new ByteArrayInputStream(unpacked.readNBytes(MAX_BYTES)));
                if (in.readInt() == VERSION) {
                    Warmer warmer = newWarmer.get();
                    loaded.set(new Loaded(warmer, warmer.read(in, now)));
                }
            }
        });
        return loaded.get();
    }

    /** Replaces the file. See {@link Warmer#write}. */
    void save(Warmer warmer) {
        file.write(() -> {
            var bytes = new ByteArrayOutputStream();
            var out = new DataOutputStream(bytes);
            out.writeInt(VERSION);
            warmer.write(out);
            var packed = new ByteArrayOutputStream();
            try (var gzip = new GZIPOutputStream(packed)) {
                bytes.writeTo(gzip);
            }
            return packed.toByteArray();
        });
    }
}
