package io.neurocache.edge.model.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.Sha256;
import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.base.x509.CertificateIssuer.Validity;
import io.neurocache.base.x509.Certificates;
import io.neurocache.base.x509.ClusterAuthority;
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
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates that a node issues itself from the cluster's authority, so that https and HTTP/3
 * work without any setup. Their directory contains
 *
 * <ul>
 *   <li>{@code ca.pem}: the authority. Import it into a browser or pass it to {@code curl --cacert}
 *       to trust the server;
 *   <li>{@code cert.pem} and {@code key.pem}: the chain of the edge listener, valid for two weeks,
 *       because Chromium accepts none with a longer lifetime by its hash ({@code
 *       serverCertificateHashes}). Renewals keep the key, so that pins stay valid;
 *   <li>{@code hosts/NAME.pem} and {@code hosts/NAME-key.pem}: the same for the host of a site;
 *   <li>{@code checked} beside each: the digest of the authority and the files as they were
 *       written, because verifying keys and signatures takes a tenth of a second in a new JVM.
 * </ul>
 *
 * <p>Keys have mode 0600. A certificate is issued again if it is about to expire or has other
 * names, or if the digest differs. Each file is replaced atomically and the digest last, so the
 * next start repairs a crash between two of them.
 *
 * <p>Only one thread and process may use a directory at a time.
 */
public record DevelopmentCertificates(Path directory, ClusterAuthority authority, Clock clock) {
    private static final Logger LOG = LoggerFactory.getLogger(DevelopmentCertificates.class);

    /** How long before its expiry a certificate is replaced. */
    static final Duration RENEWAL_MARGIN = Duration.ofDays(3);

    /** Slightly less than 14 days, so that clients accept it however they count the end points. */
    private static final Duration LIFETIME = Duration.ofDays(14).minusMinutes(1);

    /** Certificates are backdated for clients whose clocks are slow. */
    private static final Duration BACKDATED = Duration.ofHours(1);

    private static final String AUTHORITY_FILE = "ca.pem";

    private record Location(Path certificate, Path key, Path checked) {}

    private interface Issuer {
        List<X509Certificate> issue(PublicKey key, Validity validity)
                throws GeneralSecurityException;
    }

    /**
     * Returns a certificate for the edge listener of this machine that is valid for at least three
     * days, and issues it if necessary.
     *
     * @throws IOException when the directory cannot be read or written
     */
    public ServerCertificate ofEdge() throws IOException {
        return ofEdge(SubjectNames.ofThisMachine());
    }

    ServerCertificate ofEdge(SubjectNames names) throws IOException {
        Location files = location("cert.pem", "key.pem", "checked");
        return ensure(files, names, (key, validity) -> authority.edge(key, names, validity));
    }

    /**
     * Does the same for the host of a site.
     *
     * @param host a host name in lower case, or a wildcard such as {@code *.example.com}
     */
    public ServerCertificate ofHost(String host) throws IOException {
        String name = "hosts/" + host.replace('*', '_');
        Location files = location(name + ".pem", name + "-key.pem", name + "-checked");
        SubjectNames names = new SubjectNames(List.of(host), List.of());
        return ensure(
                files, names, (key, validity) -> List.of(authority.site(key, names, validity)));
    }

    private Location location(String chain, String key, String checked) {
        return new Location(
                directory.resolve(chain), directory.resolve(key), directory.resolve(checked));
    }

    private ServerCertificate ensure(Location files, SubjectNames names, Issuer issuer)
            throws IOException {
        Path checked = files.checked();
        Files.createDirectories(
                checked.toAbsolutePath().getParent(), AtomicFiles.mode("rwx------"));
        try {
            if (Arrays.equals(digest(files), readIfThere(checked))) {
                List<X509Certificate> chain = Certificates.read(files.certificate());
                X509Certificate leaf = chain.getFirst();
                if (isFresh(leaf) && names.areThoseOf(leaf)) {
                    return new ServerCertificate(
                            PrivateKeys.read(files.key(), leaf.getPublicKey()), chain);
                }
            }
            ServerCertificate issued = issue(files, issuer);
            boolean isRenewal = Files.exists(files.certificate());
            try {
                store(files, issued);
                AtomicFiles.writeSecret(checked, digest(files));
            } catch (IOException e) {
                if (!isRenewal) {
                    throw e;
                }
                // A node has to start on a full disk. The key is the stored one, so pins still
                // hold.
                LOG.warn("cannot store the renewed {}: {}", files.certificate(), e.getMessage());
            }
            LOG.info(
                    "created a development certificate for {}, valid until {}",
                    names.dnsNames(),
                    issued.expiresAt());
            return issued;
        } catch (GeneralSecurityException e) {
            throw new InvalidCertificateException(
                    directory + ": cannot create a certificate: " + e.getMessage(), e);
        }
    }

    private byte[] digest(Location files) throws IOException {
        MessageDigest digest = Sha256.newDigest();
        digest.update(authority.digest());
        for (Path file :
                List.of(directory.resolve(AUTHORITY_FILE), files.certificate(), files.key())) {
            digest.update(Sha256.of(readIfThere(file)));
        }
        return digest.digest();
    }

    private static byte[] readIfThere(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    }

    private boolean isFresh(X509Certificate certificate) {
        Instant now = clock.instant();
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && now.plus(RENEWAL_MARGIN).isBefore(certificate.getNotAfter().toInstant());
    }

    private ServerCertificate issue(Location files, Issuer issuer)
            throws IOException, GeneralSecurityException {
        KeyPair keys = keys(files);
        Instant from = clock.instant().minus(BACKDATED);
        List<X509Certificate> chain =
                issuer.issue(keys.getPublic(), new Validity(from, from.plus(LIFETIME)));
        return new ServerCertificate(keys.getPrivate(), chain);
    }

    private void store(Location files, ServerCertificate issued) throws IOException {
        // Not at every renewal: a new signature would change the digests of all other certificates.
        if (!isAuthorityWritten()) {
            write(directory.resolve(AUTHORITY_FILE), authority.certificates());
        }
        String keyText = Pem.encode("PRIVATE KEY", issued.key().getEncoded());
        AtomicFiles.writeSecret(files.key(), keyText.getBytes(US_ASCII));
        write(files.certificate(), issued.chain());
    }

    private boolean isAuthorityWritten() throws IOException {
        try {
            List<X509Certificate> written = Certificates.read(directory.resolve(AUTHORITY_FILE));
            return written.stream()
                    .map(ClusterAuthority::hashOf)
                    .toList()
                    .equals(authority.hashes());
        } catch (InvalidCertificateException _) {
            return false; // Missing or damaged.
        }
    }

    /** Returns the stored keys, or new ones if they are missing, invalid or do not match. */
    private static KeyPair keys(Location files) throws IOException, GeneralSecurityException {
        Path certificate = files.certificate();
        if (Files.exists(certificate) && Files.exists(files.key())) {
            try {
                PublicKey key = Certificates.read(certificate).getFirst().getPublicKey();
                return new KeyPair(key, PrivateKeys.readMatching(files.key(), key, certificate));
            } catch (InvalidCertificateException e) {
                LOG.warn("replacing a development certificate: {}", e.getMessage());
            }
        }
        return new CertificateIssuer(new SecureRandom()).newKeys();
    }

    private static void write(Path file, List<X509Certificate> certificates) throws IOException {
        AtomicFiles.writePublic(file, PemFiles.encode(certificates).getBytes(US_ASCII));
    }
}
