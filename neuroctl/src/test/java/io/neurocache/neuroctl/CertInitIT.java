package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.auth.ClusterTls;
import io.neurocache.raft.auth.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertInitIT {
    private static final String SERVER = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT = "1.3.6.1.5.5.7.3.2";

    @TempDir Path folder;
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int run(String... hosts) {
        List<String> args = new ArrayList<>(List.of("cert", "init"));
        args.addAll(List.of(hosts));
        args.addAll(List.of("--dir", folder.resolve("certs").toString()));
        return new Neuroctl(
                        InputStream.nullInputStream(),
                        new ByteArrayOutputStream(),
                        new PrintStream(err, true),
                        Io.Terminals.NONE,
                        Map.of())
                .run(args);
    }

    /** Reads a certificate as nodes do, which check that the authority signed it. */
    private X509Certificate read(String name) throws IOException {
        Path certs = folder.resolve("certs");
        Path key = certs.resolve(name + "-key.pem");
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(key)));
        return ClusterTls.read(
                        new TlsFiles(certs.resolve(name + ".pem"), key, certs.resolve("ca.pem")))
                .certificate();
    }

    @Test
    void nodesAcceptTheCertificatesAndNoneIsReplaced() throws Exception {
        assertEquals(0, run("n1.example.com", "10.0.0.2"), err::toString);
        X509Certificate first = read("n1.example.com");
        assertEquals(List.of(SERVER, CLIENT), first.getExtendedKeyUsage());
        assertEquals("[[2, n1.example.com]]", String.valueOf(first.getSubjectAlternativeNames()));
        assertEquals(
                "[[7, 10.0.0.2]]", String.valueOf(read("10.0.0.2").getSubjectAlternativeNames()));
        assertEquals(List.of(CLIENT), read("operator").getExtendedKeyUsage());

        assertEquals(1, run("n3.example.com", "10.0.0.2"));
        assertTrue(err.toString(UTF_8).contains("10.0.0.2.pem exists"), err::toString);
        assertEquals(first, read("n1.example.com"));
        try (var files = Files.list(folder.resolve("certs"))) {
            assertEquals(8, files.count(), "nothing was changed, and no key is left over");
        }

        assertEquals(0, run("n3.example.com"), "later nodes get theirs from the same authority");
        assertEquals(
                first.getIssuerX500Principal(), read("n3.example.com").getIssuerX500Principal());
        assertEquals(2, run("https://n1"));
    }
}
