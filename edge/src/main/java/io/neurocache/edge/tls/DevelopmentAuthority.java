package io.neurocache.edge.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.Sha256;
import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.base.x509.Certificates;
import io.neurocache.base.x509.InvalidCertificateException;
import io.neurocache.base.x509.Pem;
import io.neurocache.base.x509.PrivateKeys;
import io.neurocache.base.x509.SubjectNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A certificate authority for one machine, so that https and HTTP/3 work without any setup. Its
 * directory contains
 *
 * <ul>
 *   <li>{@code ca.pem} and {@code ca-key.pem}: the authority, valid for a year. Import {@code
 *       ca.pem} into a browser or pass it to {@code curl --cacert} to trust the server;
 *   <li>{@code cert.pem} and {@code key.pem}: the server certificate, valid for two weeks, because
 *       Chromium accepts none with a longer lifetime by its hash ({@code serverCertificateHashes}).
 *       Renewals keep the key, so that pins stay valid;
 *   <li>{@code hosts/NAME.pem} and {@code hosts/NAME-key.pem}: the same for the host of a site;
 *   <li>{@code checked} beside each: the digest of files whose keys and signatures were verified,
 *       because that takes a tenth of a second at each start of the JVM.
 * </ul>
 *
 * <p>Keys have mode 0600. Files that are missing, unreadable, about to expire or issued for other
 * names are created again. Each file is replaced atomically. A crash between two of them leaves a
 * pair that does not match, which is replaced at the next start.
 *
 * <p>Safe from any thread, but only one process may use a directory at a time.
 */
public final class DevelopmentAuthority {
    private static final Logger LOG = LoggerFactory.getLogger(DevelopmentAuthority.class);

    private static final String HOSTS = "hosts";

    /** How long before its expiry the server certificate is replaced. */
    public static final Duration RENEWAL_MARGIN = Duration.ofDays(3);

    /** Slightly less than 14 days, so that clients accept it however they count the end points. */
    private static final Duration SERVER_LIFETIME = Duration.ofDays(14).minusMinutes(1);

    private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(365);

    /** Certificates are backdated for clients whose clocks are slow. */
    private static final Duration BACKDATED = Duration.ofHours(1);

    private final Path directory;
    private final FileNames files;
    private final Instant now;
    private final SubjectNames names;
    private final CertificateIssuer issuer;

    /** The files of a server certificate, below the authority's directory. */
    private record FileNames(String certificate, String key, String checked) {
        static final FileNames OWN = new FileNames("cert.pem", "key.pem", "checked");

        static FileNames ofHost(String host) {
            String base = HOSTS + "/" + host.replace('*', '_');
            return new FileNames(base + ".pem", base + "-key.pem", base + "-checked");
        }
    }

    private DevelopmentAuthority(
            Path directory,
            FileNames files,
            Instant now,
            SubjectNames names,
            CertificateIssuer issuer) {
        this.directory = directory;
        this.files = files;
        this.now = now;
        this.names = names;
        this.issuer = issuer;
    }

    /**
     * Returns a certificate for this machine that is valid for at least {@link #RENEWAL_MARGIN},
     * and creates it if necessary. The chain contains only the server certificate, because clients
     * that trust it have the authority's.
     *
     * @throws IOException when the directory cannot be read or written
     */
    public static ServerCertificate ensure(Path directory, Clock clock, SecureRandom random)
            throws IOException {
        return ensure(directory, clock, random, SubjectNames.ofThisMachine());
    }

    static ServerCertificate ensure(
            Path directory, Clock clock, SecureRandom random, SubjectNames names)
            throws IOException {
        return ensure(directory, FileNames.OWN, clock, random, names);
    }

    /**
     * Returns a certificate for the host of a site, by the same authority and with the same
     * lifetime.
     *
     * @param host a host name in lower case, or a wildcard such as {@code *.example.com}
     * @throws IOException when the directory cannot be read or written
     */
    public static ServerCertificate ensureForHost(
            Path directory, Clock clock, SecureRandom random, String host) throws IOException {
        SubjectNames names = new SubjectNames(List.of(host), List.of());
        return ensure(directory, FileNames.ofHost(host), clock, random, names);
    }

    private static ServerCertificate ensure(
            Path directory, FileNames files, Clock clock, SecureRandom random, SubjectNames names)
            throws IOException {
        Files.createDirectories(
                files.equals(FileNames.OWN) ? directory : directory.resolve(HOSTS),
                AtomicFiles.mode("rwx------"));
        CertificateIssuer issuer = new CertificateIssuer(random);
        try {
            return new DevelopmentAuthority(directory, files, clock.instant(), names, issuer)
                    .ensure();
        } catch (GeneralSecurityException e) {
            throw new InvalidCertificateException(
                    directory + ": cannot create a certificate: " + e.getMessage(), e);
        }
    }

    private ServerCertificate ensure() throws IOException, GeneralSecurityException {
        byte[] digest = digest();
        boolean isChecked = Arrays.equals(digest, readIfThere(files.checked()));
        Optional<ServerCertificate> stored = read(files.certificate(), files.key(), isChecked);
        if (stored.isPresent() && isGoodServer(stored.get().leaf(), isChecked)) {
            if (!isChecked) {
                noteChecked(digest);
            }
            return stored.get();
        }
        // Only if needed: creating or verifying a signature takes tens of milliseconds in a new
        // JVM.
        Optional<ServerCertificate> storedAuthority = read("ca.pem", "ca-key.pem", false);
        ServerCertificate authority =
                storedAuthority.isPresent() && isGoodAuthority(storedAuthority.get().leaf())
                        ? storedAuthority.get()
                        : makeAuthority();
        return makeServer(authority, stored);
    }

    /** Returns the digest of all files that the checks of {@link #isGoodServer} depend on. */
    private byte[] digest() throws IOException {
        MessageDigest digest = Sha256.newDigest();
        for (String name : List.of("ca.pem", files.certificate(), files.key())) {
            digest.update(digest.digest(readIfThere(name)));
        }
        return digest.digest();
    }

    private byte[] readIfThere(String name) throws IOException {
        Path file = directory.resolve(name);
        return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    }

    private void noteChecked(byte[] digest) {
        try {
            AtomicFiles.writeSecret(directory.resolve(files.checked()), digest);
        } catch (IOException e) {
            LOG.debug("cannot save the result of the certificate check: {}", e.toString());
        }
    }

    /** Returns whether the authority will outlive any certificate that it signs now. */
    private boolean isGoodAuthority(X509Certificate certificate) {
        return certificate.getBasicConstraints() >= 0
                && Certificates.isSignedBy(certificate, certificate)
                && isValid(certificate, SERVER_LIFETIME);
    }

    private boolean isGoodServer(X509Certificate certificate, boolean isChecked)
            throws IOException, GeneralSecurityException {
        return isValid(certificate, RENEWAL_MARGIN)
                && names.areThoseOf(certificate)
                && (isChecked || isSignedByTheAuthority(certificate));
    }

    /** Verifies the signature. Does not need the authority's private key. */
    private boolean isSignedByTheAuthority(X509Certificate certificate) throws IOException {
        Path file = directory.resolve("ca.pem");
        if (!Files.exists(file)) {
            return false;
        }
        try {
            return Certificates.isSignedBy(certificate, PemFiles.readChain(file).getFirst());
        } catch (InvalidCertificateException e) {
            LOG.warn("replacing the development CA: {}", e.getMessage());
            return false;
        }
    }

    private boolean isValid(X509Certificate certificate, Duration margin) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && now.plus(margin).isBefore(certificate.getNotAfter().toInstant());
    }

    private ServerCertificate makeAuthority() throws IOException, GeneralSecurityException {
        KeyPair keys = issuer.newKeys();
        // Browsers list authorities by name; the key identifier distinguishes those of several
        // nodes.
        String id = HexFormat.of().formatHex(CertificateIssuer.keyId(keys.getPublic()), 0, 4);
        X509Certificate certificate =
                issuer.authority(
                        "NeuroCache development CA " + id, keys, validity(AUTHORITY_LIFETIME));
        write("ca.pem", "ca-key.pem", certificate, keys.getPrivate());
        LOG.info("created a development CA: {}", directory.resolve("ca.pem"));
        return new ServerCertificate(keys.getPrivate(), List.of(certificate));
    }

    private ServerCertificate makeServer(
            ServerCertificate authority, Optional<ServerCertificate> stored)
            throws IOException, GeneralSecurityException {
        KeyPair keys =
                stored.isPresent()
                        ? new KeyPair(stored.get().leaf().getPublicKey(), stored.get().key())
                        : issuer.newKeys();
        X509Certificate certificate =
                issuer.server(
                        keys.getPublic(),
                        names,
                        validity(SERVER_LIFETIME),
                        authority.leaf(),
                        authority.key());
        write(files.certificate(), files.key(), certificate, keys.getPrivate());
        LOG.info(
                "created a development certificate for {}, valid until {}",
                names.dnsNames(),
                certificate.getNotAfter().toInstant());
        return new ServerCertificate(keys.getPrivate(), List.of(certificate));
    }

    private CertificateIssuer.Validity validity(Duration lifetime) {
        Instant from = now.minus(BACKDATED);
        return new CertificateIssuer.Validity(from, from.plus(lifetime));
    }

    /** Reads a certificate and key; empty if they are missing, invalid or do not match. */
    private Optional<ServerCertificate> read(
            String certificateName, String keyName, boolean isChecked) throws IOException {
        Path certificateFile = directory.resolve(certificateName);
        Path keyFile = directory.resolve(keyName);
        if (!Files.exists(certificateFile) || !Files.exists(keyFile)) {
            return Optional.empty();
        }
        try {
            List<X509Certificate> chain = PemFiles.readChain(certificateFile);
            PublicKey publicKey = chain.getFirst().getPublicKey();
            PrivateKey key =
                    isChecked
                            ? PrivateKeys.read(keyFile, publicKey)
                            : PrivateKeys.readMatching(keyFile, publicKey, certificateFile);
            return Optional.of(new ServerCertificate(key, chain));
        } catch (InvalidCertificateException e) {
            LOG.warn("replacing a development certificate: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private void write(
            String certificateName, String keyName, X509Certificate certificate, PrivateKey key)
            throws IOException, GeneralSecurityException {
        String keyText = Pem.encode("PRIVATE KEY", key.getEncoded());
        String certificateText = Pem.encode("CERTIFICATE", certificate.getEncoded());
        AtomicFiles.writeSecret(directory.resolve(keyName), keyText.getBytes(US_ASCII));
        AtomicFiles.writePublic(
                directory.resolve(certificateName), certificateText.getBytes(US_ASCII));
    }
}
