package io.neurocache.neuroctl.access;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.base.x509.Certificates;
import io.neurocache.base.x509.Pem;
import io.neurocache.base.x509.PrivateKeys;
import io.neurocache.base.x509.SubjectNames;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cert init",
        header = "Create certificates for connections between nodes, and one for operators.",
        footer = {
            "neuroctl cert init 10.0.0.1 10.0.0.2 10.0.0.3",
            "neuroctl cert init n4.example.com --dir certs"
        })
@Action.Offline
public final class CertInitCommand implements Action {
    private static final String AUTHORITY = "ca";
    private static final String OPERATOR = "operator";
    private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3650);
    private static final Duration LIFETIME = Duration.ofDays(365);
    private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

    @Parameters(
            arity = "1..*",
            paramLabel = "HOST",
            description = "Host of each node's Raft address, as in nodes.yaml.")
    List<String> hosts = List.of();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory. An authority there signs again. Default: certs.")
    Path directory = Path.of("certs");

    private final CertificateIssuer issuer = new CertificateIssuer(new SecureRandom());
    private final List<String> written = new ArrayList<>();

    @Override
    public void run(Io io) throws IOException {
        Map<String, SubjectNames> subjects = new LinkedHashMap<>();
        for (String host : hosts) {
            subjects.put(host, subject(host));
        }
        boolean isNew = !Files.exists(certificate(AUTHORITY));
        if (!isNew && !Files.exists(key(AUTHORITY))) {
            throw CommandException.notFound(
                    key(AUTHORITY) + ", which signs new certificates",
                    "run this where the first certificates were created, or use another --dir");
        }
        requireAbsent(hosts);
        requireAbsent(isNew ? List.of(AUTHORITY, OPERATOR) : List.of());
        Files.createDirectories(directory, AtomicFiles.mode("rwx------"));
        try {
            CertificateIssuer.Authority authority = isNew ? createAuthority() : readAuthority();
            for (Map.Entry<String, SubjectNames> host : subjects.entrySet()) {
                KeyPair keys = issuer.newKeys();
                write(
                        host.getKey(),
                        keys,
                        issuer.peer(
                                keys.getPublic(), host.getValue(), validity(LIFETIME), authority));
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot create the certificates: " + e.getMessage(), e);
        }
        io.data(Map.of("files", written), written);
        io.info(
                "each node needs its own two files and ca.pem: neurod --raft-tls-cert HOST.pem"
                        + " --raft-tls-key HOST-key.pem --raft-tls-ca ca.pem");
        io.info("keep ca-key.pem elsewhere: it can add nodes to the cluster");
    }

    private static SubjectNames subject(String host) throws CommandException {
        CommandException invalid =
                CommandException.usage(
                        "\"" + host + "\" is not a host",
                        "use names or IP addresses without ports");
        if (!host.matches("[A-Za-z0-9][A-Za-z0-9.:-]{0,252}")) {
            throw invalid;
        }
        try {
            return host.contains(":") || host.matches("[0-9.]+")
                    ? new SubjectNames(List.of(), List.of(InetAddress.ofLiteral(host)))
                    : new SubjectNames(List.of(host), List.of());
        } catch (IllegalArgumentException e) {
            throw invalid.causedBy(e);
        }
    }

    private void requireAbsent(List<String> names) throws CommandException {
        for (String name : names) {
            for (Path file : List.of(certificate(name), key(name))) {
                if (Files.exists(file)) {
                    throw CommandException.failed(
                            file + " exists, and is not replaced",
                            "use another --dir, or move the file away");
                }
            }
        }
    }

    /** Creates the authority, and the certificate for operators. */
    private CertificateIssuer.Authority createAuthority()
            throws IOException, GeneralSecurityException {
        KeyPair keys = issuer.newKeys();
        X509Certificate certificate =
                issuer.authority(AUTHORITY, keys, validity(AUTHORITY_LIFETIME));
        write(AUTHORITY, keys, certificate);
        var authority = new CertificateIssuer.Authority(certificate, keys.getPrivate());
        KeyPair operator = issuer.newKeys();
        write(
                OPERATOR,
                operator,
                issuer.client(operator.getPublic(), OPERATOR, validity(LIFETIME), authority));
        return authority;
    }

    private CertificateIssuer.Authority readAuthority() throws IOException {
        Path file = certificate(AUTHORITY);
        X509Certificate certificate = Certificates.read(file).getFirst();
        return new CertificateIssuer.Authority(
                certificate,
                PrivateKeys.readMatching(key(AUTHORITY), certificate.getPublicKey(), file));
    }

    private static CertificateIssuer.Validity validity(Duration lifetime) {
        Instant from = Instant.now().minus(MAX_CLOCK_SKEW);
        return new CertificateIssuer.Validity(from, from.plus(lifetime));
    }

    private void write(String name, KeyPair keys, X509Certificate certificate)
            throws IOException, GeneralSecurityException {
        write(key(name), Pem.encode("PRIVATE KEY", keys.getPrivate().getEncoded()), "rw-------");
        write(certificate(name), Pem.encode("CERTIFICATE", certificate.getEncoded()), "rw-r--r--");
    }

    private void write(Path file, String text, String mode) throws IOException {
        // Fails if another process has created the file since.
        Files.writeString(Files.createFile(file, AtomicFiles.mode(mode)), text);
        written.add(file.toString());
    }

    private Path certificate(String name) {
        return directory.resolve(name + ".pem");
    }

    private Path key(String name) {
        return directory.resolve(name + "-key.pem");
    }
}
