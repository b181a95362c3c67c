package io.neurocache.neurod.process;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A headless Chromium that loads one page over HTTP/3 and prints the resulting document. Confined
 * to one thread.
 *
 * <p>Chromium does not switch from HTTP/2 to HTTP/3 if the certificate is not publicly trusted,
 * whatever Alt-Svc says. It is therefore started with QUIC forced for the host and the public key
 * to trust.
 */
final class Chromium {
    private static final List<String> NAMES =
            List.of("chromium", "chromium-browser", "google-chrome");
    private static final long DEADLINE_SECONDS = 90;

    /** The host is not localhost, because Chromium would then try only ::1 when QUIC is forced. */
    private static final String HOST = "127.0.0.1:";

    private final Path program;
    private final Path folder;

    /**
     * Creates a browser.
     *
     * @param folder an empty directory for the profile and the output
     */
    Chromium(Path program, Path folder) {
        this.program = program;
        this.folder = folder;
    }

    /** Returns the program in {@code CHROMIUM}, else the first known name on the path. */
    static Optional<Path> find() {
        String named = System.getenv("CHROMIUM");
        if (named != null && !named.isEmpty()) {
            return Optional.of(Path.of(named));
        }
        String path = System.getenv().getOrDefault("PATH", "");
        return NAMES.stream()
                .flatMap(name -> places(path).stream().map(place -> place.resolve(name)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private static List<Path> places(String path) {
        List<Path> places = new ArrayList<>();
        for (String place : path.split(File.pathSeparator, -1)) {
            if (!place.isEmpty()) {
                places.add(Path.of(place));
            }
        }
        return places;
    }

    /**
     * Loads a page, waits for its requests, and returns the resulting document.
     *
     * @param port the port of the site on 127.0.0.1
     * @param publicKeySha256 the hash of its certificate's key, in Base64
     */
    String document(int port, String publicKeySha256, String path)
            throws IOException, InterruptedException {
        Path out = folder.resolve("document.html");
        Path log = folder.resolve("chromium.log");
        Process process =
                new ProcessBuilder(command(port, publicKeySha256, path))
                        .redirectOutput(out.toFile())
                        .redirectError(log.toFile())
                        .start();
        try {
            if (!process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("timeout after " + DEADLINE_SECONDS + " s: " + read(log));
            }
        } finally {
            end(process);
        }
        if (process.exitValue() != 0) {
            throw new IOException("exit code " + process.exitValue() + ": " + read(log));
        }
        return read(out);
    }

    private List<String> command(int port, String publicKeySha256, String path) {
        // Chromium does not start its sandbox as root.
        boolean isRoot = "root".equals(System.getProperty("user.name"));
        return List.of(
                program.toString(),
                "--headless",
                isRoot ? "--no-sandbox" : "--no-default-browser-check",
                "--disable-gpu",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--user-data-dir=" + folder.resolve("profile"),
                "--origin-to-force-quic-on=" + HOST + port,
                "--ignore-certificate-errors-spki-list=" + publicKeySha256,
                "--virtual-time-budget=15000",
                "--dump-dom",
                "https://" + HOST + port + path);
    }

    /** Kills the child processes first, because they would survive their parent. */
    private static void end(Process process) throws InterruptedException {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        process.waitFor();
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.UTF_8);
    }
}
