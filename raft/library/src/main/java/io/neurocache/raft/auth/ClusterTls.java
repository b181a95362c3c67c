package io.neurocache.raft.auth;

import io.neurocache.base.x509.Certificates;
import io.neurocache.base.x509.InvalidCertificateException;
import io.neurocache.base.x509.PrivateKeys;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/**
 * TLS 1.3 (RFC 8446) with certificates signed by the cluster's own authority. Both sides present a
 * certificate, and the client checks that the server's certificate matches the host.
 *
 * <p>The extended key usage shows whether a certificate may be used by a server (RFC 5280
 * §4.2.1.12): if the extension is present without {@code serverAuth}, it is for clients only.
 *
 * <p>Immutable; safe from any thread. Each engine belongs to its caller.
 */
public final class ClusterTls {
    private static final String[] PROTOCOLS = {"TLSv1.3"};
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";

    private final SSLContext context;
    private final X509Certificate certificate;

    private ClusterTls(SSLContext context, X509Certificate own) {
        this.context = context;
        this.certificate = own;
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
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(
                    Certificates.presenting(key, chain).getKeyManagers(),
                    Certificates.trusting(authority).getTrustManagers(),
                    null);
            return new ClusterTls(context, chain.getFirst());
        } catch (GeneralSecurityException e) {
            throw new InvalidCertificateException(
                    files.certificate() + ": unusable: " + e.getMessage(), e);
        }
    }

    /** Creates the client side of a connection; the server's certificate must match the host. */
    public SSLEngine clientEngine(String host, int port) {
        SSLEngine engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        engine.setSSLParameters(forClient(engine.getSSLParameters()));
        return engine;
    }

    /** Does the same for a connected, blocking socket. */
    public SSLSocket clientSocket(Socket plain, String host) throws IOException {
        SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory().createSocket(plain, host, plain.getPort(), true);
        socket.setSSLParameters(forClient(socket.getSSLParameters()));
        return socket;
    }

    private static SSLParameters forClient(SSLParameters parameters) {
        parameters.setProtocols(PROTOCOLS);
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        return parameters;
    }

    /** Creates the server side of a connection; the client must present a certificate. */
    public SSLEngine serverEngine() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        parameters.setNeedClientAuth(true);
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Returns whether the peer's certificate may be used by a server. */
    public static boolean isServer(SSLSession session) {
        try {
            return session.getPeerCertificates()[0] instanceof X509Certificate leaf
                    && mayServe(leaf);
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }

    private static boolean mayServe(X509Certificate certificate) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(SERVER_AUTH);
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    /** Returns the certificate that this side presents. */
    public X509Certificate certificate() {
        return certificate;
    }
}
