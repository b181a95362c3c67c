package io.neurocache.trainer;

import ai.djl.engine.Engine;
import ai.djl.engine.EngineException;
import java.io.IOException;

/**
 * Loads PyTorch once per process, restricted to one thread and without network access.
 *
 * <p>Safe from any thread.
 */
public final class Torch {
    /** Part of the native library for the current platform, if the build has one. */
    private static final String NATIVES = "native/lib/pytorch.properties";

    private Torch() {}

    /** Returns whether this build has a native library for the current platform. */
    public static boolean isAvailable() {
        return Torch.class.getClassLoader().getResource(NATIVES) != null;
    }

    /** Returns the error message if there is no native library. */
    public static String absence() {
        return "this build has no PyTorch library for "
                + System.getProperty("os.name")
                + " on "
                + System.getProperty("os.arch")
                + ", so it cannot train models here";
    }

    /**
     * Loads the native library, which takes seconds. The first call unpacks 432 MB into {@code
     * DJL_CACHE_DIR}, an environment variable or system property; by default in the home directory.
     *
     * @throws IOException if there is no library for this platform, or it cannot be loaded
     */
    public static Engine start() throws IOException {
        if (!isAvailable()) {
            throw new IOException(absence());
        }
        System.getProperties().putIfAbsent("ai.djl.offline", "true");
        System.getProperties().putIfAbsent("ai.djl.pytorch.num_threads", "1");
        System.getProperties().putIfAbsent("ai.djl.pytorch.num_interop_threads", "1");
        System.getProperties().putIfAbsent("OPT_OUT_TRACKING", "true");
        try {
            return Engine.getEngine("PyTorch");
        } catch (EngineException | UnsatisfiedLinkError e) {
            throw new IOException("cannot load PyTorch: " + e.getMessage(), e);
        }
    }
}
