package io.neurocache.predict.onnx;

import ai.onnxruntime.OrtEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Controls where ONNX Runtime's native library is loaded from.
 *
 * <p>By default each process unpacks 28 MB into a new temporary directory, and does not delete it
 * if it is killed. Unpacked once into our own directory, the library needs no more space, and
 * processes on one machine share its pages. Safe from any thread.
 */
public final class OrtLibrary {
    /** Read by ONNX Runtime when it loads its library. */
    private static final String PATH_PROPERTY = "onnxruntime.native.path";

    private static final String[] NAMES = {"onnxruntime", "onnxruntime4j_jni"};

    private OrtLibrary() {}

    /** Returns whether ONNX Runtime, which is optional, is on the class path. */
    public static boolean isInstalled() {
        return OrtLibrary.class.getResource("/ai/onnxruntime/OrtEnvironment.class") != null;
    }

    /**
     * Unpacks the library if necessary, and makes ONNX Runtime load it from there. Has no effect
     * after the first model has been loaded.
     *
     * @param directory created if necessary; several daemons may share it
     * @return false if there is no library for this platform; then {@link OrtModel#load} fails
     * @throws IOException if the directory cannot be written
     */
    public static boolean unpackTo(Path directory) throws IOException {
        for (String name : NAMES) {
            URL source = resource(System.mapLibraryName(name));
            if (source == null) {
                return false;
            }
            Files.createDirectories(directory);
            unpack(source, directory.resolve(System.mapLibraryName(name)));
        }
        System.setProperty(PATH_PROPERTY, directory.toAbsolutePath().toString());
        return true;
    }

    /** A class literal does not initialize the class, so this loads no native code. */
    private static @Nullable URL resource(String file) {
        String os = System.getProperty("os.name").toLowerCase(Locale.ROOT);
        String system = os.startsWith("mac") ? "osx" : os.startsWith("win") ? "win" : "linux";
        String arch = System.getProperty("os.arch");
        String processor = arch.equals("amd64") || arch.equals("x86_64") ? "x64" : arch;
        String path = "/ai/onnxruntime/native/" + system + '-' + processor + '/' + file;
        return OrtEnvironment.class.getResource(path);
    }

    /** Other versions are detected by their size. The rename makes the file appear atomically. */
    private static void unpack(URL source, Path file) throws IOException {
        URLConnection connection = source.openConnection();
        connection.setUseCaches(false);
        try (InputStream in = connection.getInputStream()) {
            long size = connection.getContentLengthLong();
            if (Files.exists(file) && Files.size(file) == size) {
                return;
            }
            Path written =
                    file.resolveSibling(file.getFileName() + "." + ProcessHandle.current().pid());
            Files.copy(in, written, StandardCopyOption.REPLACE_EXISTING);
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
