package io.neurocache.neurod.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class PackagedNeurodIT {
    /** Returns the files in the jars of a directory whose name matches. */
    private static List<String> files(String directory, String pattern) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path jar : PackagedNeurod.jars(directory)) {
            try (JarFile file = new JarFile(jar.toFile())) {
                file.stream()
                        .map(entry -> entry.getName())
                        .filter(name -> name.matches(pattern))
                        .forEach(found::add);
            }
        }
        return found;
    }

    @Test
    void theDemoIsNotPartOfTheProduct() throws IOException {
        String demo = "(io/neurocache/.*)?demo/.+";
        assertEquals(List.of(), files("lib", demo));
        assertFalse(files("demo", demo).isEmpty());
    }

    @Test
    void theDaemonDoesNotLoadReplay() throws IOException {
        String parts = "io/neurocache/predict/(replay|trace|evaluation)/.+|com/github/benmanes/.+";
        assertEquals(List.of(), files("lib", parts));
    }

    @Test
    void noJarHasTheLibrariesOfOnnxRuntime() throws IOException {
        assertEquals(List.of(), files("lib", "ai/onnxruntime/.+"));
        assertEquals(List.of(), files("lib/onnxruntime", "ai/onnxruntime/native/.+"));
        assertFalse(files("lib/onnxruntime", "ai/onnxruntime/OrtSession.class").isEmpty());
    }
}
