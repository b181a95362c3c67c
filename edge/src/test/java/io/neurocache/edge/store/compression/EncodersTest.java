package io.neurocache.edge.store.compression;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.aayushatharva.brotli4j.Brotli4jLoader;
import com.aayushatharva.brotli4j.service.BrotliNativeProvider;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class EncodersTest {
    /** Prints whether Brotli is available in this process. */
    public static void main(String[] arguments) {
        System.out.println("Brotli: " + Encoders.hasBrotli());
    }

    @Test
    void brotliIsAvailable() {
        assertTrue(Encoders.hasBrotli());
    }

    @Test
    void theSizeLimitForCostlyWorkFollowsTheHeap() {
        assertTrue(Encoders.hasMemoryFor(2_600_000, 220 << 20));
        assertFalse(Encoders.hasMemoryFor(2_600_000, 128 << 20));
        assertTrue(Encoders.hasMemoryFor(8 << 20, 512 << 20));
    }

    private static String classPath() {
        return Stream.of(
                        EncodersTest.class,
                        Encoders.class,
                        Brotli4jLoader.class,
                        BrotliNativeProvider.class,
                        LoggerFactory.class)
                .map(each -> each.getProtectionDomain().getCodeSource().getLocation())
                .map(url -> Path.of(URI.create(url.toString())).toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    @Test
    void fallsBackToGzipWithoutTheNativeLibrary() throws IOException {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Dbrotli4j.library.path=/nonexistent/libbrotli.so",
                                "-Djava.io.tmpdir=/nonexistent",
                                "-cp",
                                classPath(),
                                EncodersTest.class.getName())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals("Brotli: false", output.strip().lines().toList().getLast(), output);
    }
}
