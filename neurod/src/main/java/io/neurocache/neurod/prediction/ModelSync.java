package io.neurocache.neurod.prediction;

import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.predict.pipeline.BackgroundModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node on the prediction model that the cluster has activated.
 *
 * <p>Checks every few seconds which model is active. A missing model is fetched as a cached object,
 * from any edge that has it, and a copy is stored under its digest, because the cache may evict it.
 * The previous model stays in use until then, and attempts become less frequent. An object whose
 * bytes do not match the digest is purged, since an origin may return anything. A model that
 * matches but cannot be loaded is marked with an empty {@code .refused} file and not tried again,
 * not even after a restart. The file also exists while a model is loaded, so that one that crashes
 * the process is not loaded again.
 *
 * <p>{@link #check} is for one thread at a time; {@link #modelInUse} is safe from any thread.
 */
final class ModelSync {
    private static final Logger LOG = LoggerFactory.getLogger(ModelSync.class);
    private static final String SUFFIX = ".model";
    private static final String REJECTED_SUFFIX = ".refused";

    /**
     * Unpacked into our own directory. In the temporary one, each killed process would leave 28 MB.
     */
    private static final String LIBRARY = "onnxruntime";

    private final Path directory;
    private final Cluster cluster;
    private final Optional<BackgroundModel> model;
    private final RetryBackoff backoff = new RetryBackoff();
    private String rejected = "";
    private volatile String wanted = "";
    private volatile String modelInUse = "";
    private volatile String problem = "";

    /** Access to the cluster and the cache. */
    interface Cluster {
        /**
         * Passes the name of the active model, empty if no model is active. Not called if it is
         * unknown.
         */
        void activeModel(Consumer<Optional<String>> callback);

        /** Returns the body of a fresh cached object, or null. */
        byte @Nullable [] object(String key, int maxBytes);

        /** Starts to fetch an object into this edge's cache. */
        void fetch(String key);

        /** Purges an object from all edges, if the cluster accepts it. */
        void purge(String key);
    }

    /** Exponential backoff for one name, counted in checks: 1, 2, 4 and so on. */
    private static final class RetryBackoff {
        private static final int MAX_DELAY = 64;

        private String name = "";
        private int delay;
        private int remaining;

        /** Whether the next attempt is due. */
        boolean isDue(String wanted) {
            if (!wanted.equals(name)) {
                name = wanted;
                delay = 0;
                remaining = 0;
            }
            return remaining-- <= 0;
        }

        /** Doubles the delay after a failed attempt. */
        void increase() {
            delay = Math.clamp(2L * delay, 1, MAX_DELAY);
            remaining = delay;
        }
    }

    /**
     * Creates the synchronization.
     *
     * @param directory the directory for copies, created when needed
     * @param model runs the model; empty if that part is not installed
     */
    ModelSync(Path directory, Cluster cluster, Optional<BackgroundModel> model) {
        this.directory = directory;
        this.cluster = cluster;
        this.model = model;
    }

    /** Returns the name of the model in use, or "". */
    String modelInUse() {
        return modelInUse;
    }

    /** Returns why the active model is not used, or "". */
    String problem() {
        return problem;
    }

    /** Checks which model is active and switches to it if possible. */
    void check() {
        cluster.activeModel(name -> wanted = name.filter(ModelNames::isName).orElse(""));
        String name = wanted;
        if (name.equals(modelInUse)) {
            problem = "";
            return;
        }
        if (!name.isEmpty() && name.equals(rejected)) {
            return;
        }
        try {
            if (name.isEmpty()) {
                part().uninstall();
                LOG.info("stopped using the prediction model, none is active");
                modelInUse = "";
            } else {
                activate(name);
            }
        } catch (ModelException e) {
            LOG.warn("cannot use the prediction model {}: {}", name, e.getMessage());
            rejected = name;
            problem = String.valueOf(e.getMessage());
        } catch (IOException e) {
            LOG.warn("cannot store the prediction model {}: {}", name, e.toString());
        }
    }

    private BackgroundModel part() throws ModelException {
        return model.orElseThrow(() ->
                new ModelException(
                        "GPT-2 is not installed on this node; run neurod add gpt, then"
                                + " restart neurod"));
    }

    private void activate(String name) throws IOException {
        BackgroundModel part = part();
        Path marker = directory.resolve(name + REJECTED_SUFFIX);
        if (Files.exists(marker)) {
            throw new ModelException(
                    "loading it has failed before; delete " + marker + " to retry");
        }
        Path copy = directory.resolve(name + SUFFIX);
        byte[] bytes = readCopy(copy, name);
        if (bytes == null) {
            bytes = cached(name);
            if (bytes == null) {
                return;
            }
        }
        Files.createDirectories(directory);
        // Parsed before it is stored, so that an invalid file takes no space.
        ModelFile file = parse(bytes, marker);
        saveCopy(copy, bytes);
        part.unpackLibraries(directory.resolve(LIBRARY));
        Files.createFile(marker);
        part.install(file);
        modelInUse = name;
        LOG.info("using the prediction model {}", name);
        deleteOthers(copy);
    }

    private static ModelFile parse(byte[] bytes, Path marker) throws IOException {
        try {
            return ModelFile.parse(bytes);
        } catch (ModelException e) {
            Files.createFile(marker);
            throw e;
        }
    }

    /** Returns the stored copy, or null if it is missing or corrupt. */
    private static byte @Nullable [] readCopy(Path copy, String name) throws IOException {
        if (!Files.exists(copy)) {
            return null;
        }
        byte[] bytes = Files.size(copy) <= ModelFile.MAX_BYTES ? Files.readAllBytes(copy) : null;
        if (bytes != null && ModelFile.name(bytes).equals(name)) {
            return bytes;
        }
        LOG.warn("{} is corrupt, fetching it again", copy);
        Files.delete(copy);
        return null;
    }

    private byte @Nullable [] cached(String name) {
        String key = ModelNames.cacheKey(name);
        byte[] bytes = cluster.object(key, ModelFile.MAX_BYTES);
        if (bytes != null && ModelFile.name(bytes).equals(name)) {
            return bytes;
        }
        if (backoff.isDue(name)) {
            backoff.increase();
            if (bytes == null) {
                cluster.fetch(key);
            } else {
                LOG.warn("{} does not match its digest, purging it", key);
                cluster.purge(key);
            }
        }
        return null;
    }

    private void saveCopy(Path copy, byte[] bytes) throws IOException {
        if (Files.exists(copy)) {
            return;
        }
        Path part = directory.resolve("part" + SUFFIX);
        Files.write(part, bytes);
        Files.move(part, copy, StandardCopyOption.ATOMIC_MOVE);
    }

    private static boolean isOurs(String file) {
        return file.endsWith(SUFFIX) || file.endsWith(REJECTED_SUFFIX);
    }

    private void deleteOthers(Path copy) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            List<Path> others =
                    all.filter(each -> isOurs(each.toString()) && !each.equals(copy)).toList();
            for (Path each : others) {
                Files.deleteIfExists(each);
            }
        }
    }
}
