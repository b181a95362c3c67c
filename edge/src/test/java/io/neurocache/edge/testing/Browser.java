package io.neurocache.edge.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.base.Sha256;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;

/** A real, headless browser with a new profile, which can reach only this machine. */
public enum Browser {
    CHROMIUM("chromium", "chromium-browser", "google-chrome") {
        @Override
        List<String> prepare(Path profile, Path downloads, URI page) throws Exception {
            Files.writeString(
                    Files.createDirectories(profile.resolve("Default")).resolve("Preferences"),
                    "{\"download\": {\"default_directory\": \"%s\"}}".formatted(downloads));
            List<String> options =
                    new ArrayList<>(
                            List.of(
                                    "--disable-gpu",
                                    "--no-first-run",
                                    "--disable-background-networking",
                                    "--disable-component-update",
                                    "--disable-sync",
                                    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost",
                                    "--remote-debugging-port=0",
                                    "--user-data-dir=" + profile));
            if (System.getProperty("user.name").equals("root")) {
                options.add("--no-sandbox");
            }
            if (page.getScheme().equals("https")) {
                // After a certificate error, Chromium uses no dictionaries.
                byte[] key = certificate(page).getPublicKey().getEncoded();
                options.add(
                        "--ignore-certificate-errors-spki-list="
                                + Base64.getEncoder().encodeToString(Sha256.of(key)));
            }
            return options;
        }
    },

    FIREFOX("firefox-esr", "firefox") {
        @Override
        List<String> prepare(Path profile, Path downloads, URI page) throws Exception {
            Files.writeString(
                    profile.resolve("user.js"),
                    """
                    user_pref("network.dns.disabled", true);
                    user_pref("network.trr.mode", 5);
                    user_pref("network.proxy.type", 0);
                    user_pref("network.captive-portal-service.enabled", false);
                    user_pref("network.connectivity-service.enabled", false);
                    user_pref("app.normandy.enabled", false);
                    user_pref("datareporting.policy.dataSubmissionEnabled", false);
                    user_pref("browser.download.folderList", 2);
                    user_pref("browser.download.dir", "%s");
                    """
                            .formatted(downloads));
            if (page.getScheme().equals("https")) {
                byte[] hash = Sha256.of(certificate(page).getEncoded());
                Files.writeString(
                        profile.resolve("cert_override.txt"),
                        "%s:\tOID.2.16.840.1.101.3.4.2.1\t%s\t\n"
                                .formatted(
                                        page.getAuthority(),
                                        HexFormat.ofDelimiter(":").withUpperCase().formatHex(hash)));
            }
            return List.of("--no-remote", "--profile", profile.toString());
        }
    };

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> programs;

    Browser(String... programs) {
        this.programs = List.of(programs);
    }

    /** Fills an empty profile, and returns the browser's options. */
    abstract List<String> prepare(Path profile, Path downloads, URI page) throws Exception;

    private static Certificate certificate(URI page) throws Exception {
        var sockets = TestCertificates.trustAll().getSocketFactory();
        try (var socket = (SSLSocket) sockets.createSocket(page.getHost(), page.getPort())) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    /** Returns the program in the variable with the browser's name, or else the one on the path. */
    private Optional<Path> find() {
        return Optional.ofNullable(System.getenv(name()))
                .map(Path::of)
                .or(() -> programs.stream().flatMap(Browser::places).filter(Files::isExecutable).findFirst());
    }

    private static Stream<Path> places(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> Path.of(directory, program));
    }

    /**
     * Shows a page on localhost until a condition holds. The test is skipped if the browser is not
     * installed.
     *
     * @param folder an empty folder for the profile, which also receives the downloads
     */
    public void visit(URI page, Path folder, BooleanSupplier isDone) throws Exception {
        Optional<Path> program = find();
        assumeTrue(program.isPresent(), this + " is not installed");
        List<String> command = new ArrayList<>(List.of(program.get().toString(), "--headless"));
        command.addAll(prepare(Files.createDirectories(folder.resolve("profile")), folder, page));
        command.add(page.toString());
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("browser.log").toFile())
                        .start();
        try {
            Await.until(isDone, () -> this + " has not finished " + page);
        } finally {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly().waitFor();
            children.forEach(ProcessHandle::destroyForcibly);
            children.forEach(child -> child.onExit().join());
        }
    }
}
