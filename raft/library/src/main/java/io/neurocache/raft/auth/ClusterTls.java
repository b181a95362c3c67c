package io.neurocache.raft.auth;

import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.base.x509.CertificateIssuer.Validity;
import io.neurocache.base.x509.Certificates;
import io.neurocache.base.x509.ClusterAuthority;
import io.neurocache.base.x509.ClusterTrust;
import io.neurocache.base.x509.InvalidCertificateException;
import io.neurocache.base.x509.PrivateKeys;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * TLS 1.3 (RFC 8446) for the Raft port. Both sides present a certificate, of one of two kinds:
 *
 * <ul>
 *   <li>One that this side issues itself, in memory, from the authority of the cluster's secret.
 *       {@link ClusterTrust} checks it. Servers also accept {@linkplain GuestHandler guests}.
 *   <li>One from files, by another authority. Clients check that it matches the server's host.
 * </ul>
 *
 * <p>The extended key usage shows whether a certificate may be used by a server (RFC 5280
 * §4.2.1.12): if the extension is present without {@code serverAuth}, it is for clients only.
 *
 * <p>Safe from any thread. Each engine belongs to its caller.
 */
public final class ClusterTls {
    private static final String[] PROTOCOLS = {"TLSv1.3"};

    /** Any client may choose the key exchange, and the other groups cost many times as much. */
    private static final String[] CHEAP_GROUPS = {"x25519", "secp256r1"};

    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";

    /** A TLS alert does not say what is wrong with a certificate. */
    private static final String REJECTED =
            ClusterTrust.OTHER_AUTHORITY + ", or a certificate has expired";

    /** How far the clocks of two sides may differ. */
    static final Duration MAX_CLOCK_SKEW = Duration.ofDays(1);

    /** The age at which a side replaces the certificate that it has issued itself. */
    static final Duration RENEWAL_PERIOD = Duration.ofHours(12);

    private final Supplier<SSLContext> context;

    /** The certificate from files; null with the authority of a secret. */
    private final @Nullable X509Certificate certificate;

    private ClusterTls(Supplier<SSLContext> context, @Nullable X509Certificate certificate) {
        this.context = context;
        this.certificate = certificate;
    }

    public static ClusterTls ofNode(SharedSecret secret, InstantSource clock) {
        ClusterAuthority authority = secret.authority();
        Renewal renewal = new Renewal(authority, authority::node, clock);
        // The first certificate is slow in a new JVM, and would otherwise block the event loop.
        var _ = renewal.get();
        return new ClusterTls(renewal, null);
    }

    /** Creates the side of an operator, which cannot act as a node. */
    public static ClusterTls ofOperator(SharedSecret secret, InstantSource clock) {
        ClusterAuthority authority = secret.authority();
        return new ClusterTls(new Renewal(authority, authority::operator, clock), null);
    }

    /** Creates the side of a client without a certificate that knows the authority's hash. */
    public static ClusterTls ofGuest(String authorityHash) {
        TrustManager trust =
                ClusterTrust.ofRaftPort(List.of(authorityHash), InstantSource.system());
        SSLContext context = context(new KeyManager[0], trust);
        return new ClusterTls(() -> context, null);
    }

    private static SSLContext context(KeyManager[] keys, TrustManager... trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every Java platform must have TLS 1.3", e);
        }
    }

    /**
     * Reads the files. Checks that the key belongs to the certificate and that the authority signed
     * the certificate.
     *
     * @throws InvalidCertificateException if a file is unusable; the message contains its name
     * @throws IOException if a file cannot be read
     */
    public static ClusterTls read(TlsFiles files) throws IOException {
        List<X509Certificate> chain = Certificates.read(files.certificate());
        List<X509Certificate> authority = Certificates.read(files.authority());
        PublicKey publicKey = chain.getFirst().getPublicKey();
        PrivateKey key = PrivateKeys.readMatching(files.key(), publicKey, files.certificate());
        if (authority.stream().noneMatch(each -> Certificates.isSignedBy(chain.getLast(), each))) {
            throw new InvalidCertificateException(
                    files.certificate() + ": not signed by the authority in " + files.authority());
        }
        try {
            SSLContext context =
                    context(
                            Certificates.presenting(key, chain).getKeyManagers(),
                            Certificates.trusting(authority).getTrustManagers());
            return new ClusterTls(() -> context, chain.getFirst());
        } catch (GeneralSecurityException e) {
            throw new InvalidCertificateException(
                    files.certificate() + ": unusable: " + e.getMessage(), e);
        }
    }

    public SSLEngine clientEngine(String host, int port) {
        SSLEngine engine = context.get().createSSLEngine(host, port);
        engine.setUseClientMode(true);
        engine.setSSLParameters(forClient(engine.getSSLParameters()));
        return engine;
    }

    /** Does the same for a connected, blocking socket. */
    public SSLSocket clientSocket(Socket plain, String host) throws IOException {
        SSLSocket socket =
                (SSLSocket)
                        context.get()
                                .getSocketFactory()
                                .createSocket(plain, host, plain.getPort(), true);
        socket.setSSLParameters(forClient(socket.getSSLParameters()));
        return socket;
    }

    private SSLParameters forClient(SSLParameters parameters) {
        parameters.setProtocols(PROTOCOLS);
        if (certificate != null) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        return parameters;
    }

    /** Returns whether the server side accepts clients without a certificate. */
    public boolean acceptsGuests() {
        return certificate == null;
    }

    public SSLEngine serverEngine() {
        SSLEngine engine = context.get().createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        if (acceptsGuests()) {
            parameters.setWantClientAuth(true);
            parameters.setNamedGroups(CHEAP_GROUPS);
        } else {
            parameters.setNeedClientAuth(true);
        }
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Returns whether the peer has presented a certificate, which the handshake has checked. */
    public static boolean isAuthenticated(SSLSession session) {
        try {
            return session.getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException _) {
            return false;
        }
    }

    /** Returns whether the peer's certificate may be used by a server. */
    public static boolean isServer(SSLSession session) {
        try {
            if (!(session.getPeerCertificates()[0] instanceof X509Certificate leaf)) {
                return false;
            }
            List<String> usages = leaf.getExtendedKeyUsage();
            return usages == null || usages.contains(SERVER_AUTH);
        } catch (SSLPeerUnverifiedException | CertificateParsingException _) {
            return false;
        }
    }

    /** Returns the certificate from files, which does not renew itself. */
    public Optional<X509Certificate> certificate() {
        return Optional.ofNullable(certificate);
    }

    /** Returns why one side rejected the other's certificate; empty for any other TLS error. */
    public static Optional<String> distrust(Throwable failure) {
        String reason = null;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof CertPathBuilderException) {
                reason = ClusterTrust.OTHER_AUTHORITY;
            } else if (cause instanceof CertificateException) {
                reason = message;
            } else if (message.matches(".*Received fatal alert: .*(certificate|unknown_ca).*")) {
                reason = REJECTED;
            }
        }
        return Optional.ofNullable(reason);
    }

    private interface Issuer {
        List<X509Certificate> issue(PublicKey key, Validity validity)
                throws GeneralSecurityException;
    }

    /** Supplies a context with a recent certificate. Open connections keep theirs. */
    private static final class Renewal implements Supplier<SSLContext> {
        private final ClusterAuthority authority;
        private final Issuer issuer;
        private final InstantSource clock;
        private @Nullable SSLContext current;
        private Instant issuedAt = Instant.EPOCH;

        Renewal(ClusterAuthority authority, Issuer issuer, InstantSource clock) {
            this.authority = authority;
            this.issuer = issuer;
            this.clock = clock;
        }

        @Override
        public synchronized SSLContext get() {
            Instant now = clock.instant();
            if (current == null
                    || now.isBefore(issuedAt)
                    || now.isAfter(issuedAt.plus(RENEWAL_PERIOD))) {
                current = issue(now);
                issuedAt = now;
            }
            return current;
        }

        private SSLContext issue(Instant now) {
            Instant end = now.plus(RENEWAL_PERIOD).plus(MAX_CLOCK_SKEW);
            try {
                KeyPair keys = new CertificateIssuer(new SecureRandom()).newKeys();
                List<X509Certificate> chain =
                        issuer.issue(
                                keys.getPublic(), new Validity(now.minus(MAX_CLOCK_SKEW), end));
                return context(
                        Certificates.presenting(keys.getPrivate(), chain).getKeyManagers(),
                        ClusterTrust.ofRaftPort(authority.hashes(), clock));
            } catch (GeneralSecurityException | IOException e) {
                throw new AssertionError("every Java platform must have P-256", e);
            }
        }
    }
}
