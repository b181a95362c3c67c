package io.neurocache.edge.client.files;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.testing.FuzzInputs;
import io.neurocache.testing.ParserLimits;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * Looks up each line of an input in a directory that has hidden files and treacherous links. The
 * lines skip the server's checks of a request, because the directory must not depend on them.
 */
final class DirectoryFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(4 << 20, 16 << 10);
    private static final int MAX_CHARS = 8 << 10;

    /** The only paths that may be served, with their content. */
    private static final Map<String, String> PUBLIC =
            Map.of(
                    "/a",
                    "w/a",
                    "/d/a",
                    "w/d/a",
                    "/in/a",
                    "w/d/a",
                    "/.well-known/a",
                    "w/.well-known/a");

    @TempDir static Path folder;

    @BeforeAll
    static void createFiles() throws IOException {
        for (String name :
                List.of(
                        "a",
                        "w2/a",
                        "w/a",
                        "w/d/a",
                        "w/.a",
                        "w/.d/a",
                        "w/d/.a",
                        "w/.well-known/a",
                        "w/.well-known/.a")) {
            Files.createDirectories(folder.resolve(name).getParent());
            Files.writeString(folder.resolve(name), name);
        }
        var links =
                Map.of(
                        "in", "d", ".in", "d", "out", "../w2", "up", "../a", "hid", ".d", "loop",
                        "loop");
        for (var link : links.entrySet()) {
            Files.createSymbolicLink(
                    folder.resolve("w").resolve(link.getKey()), Path.of(link.getValue()));
        }
    }

    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        for (String line : FuzzInputs.text(input, MAX_CHARS).split("\n", 32)) {
            String target = "/" + line;
            LIMITS.check(
                    target.length(),
                    () -> assertThat(served(target)).as(target).isEqualTo(expected(target)));
        }
    }

    private static String expected(String target) {
        String path = target.split("\\?", 2)[0].replaceAll("%(?!\\p{XDigit}{2})", "%25");
        return PUBLIC.getOrDefault(URLDecoder.decode(path, StandardCharsets.UTF_8), "");
    }

    private static String served(String target) throws IOException {
        var directory = new Directory(folder.resolve("w").toString(), List.of());
        try (OpenFile file = OpenFile.open(directory, target)) {
            return file == null ? "" : OpenFileTest.read(file);
        } catch (AccessDeniedException _) {
            return "";
        }
    }
}
