package io.neurocache.raft.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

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
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final char[] NO_PASSWORD = {};
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]*)-----END PRIVATE KEY-----");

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
     * @throws AuthException if a file is unusable; the message contains its name
     * @throws IOException if a file cannot be read
     */
    public static ClusterTls read(TlsFiles files) throws IOException {
        List<X509Certificate> chain = certificates(files.certificate());
        List<X509Certificate> authority = certificates(files.authority());
        PublicKey publicKey = chain.getFirst().getPublicKey();
        PrivateKey key = key(files.key(), publicKey);
        try {
            if (!isPair(key, publicKey)) {
                throw new AuthException(
                        files.key() + ": does not match the certificate in " + files.certificate());
            }
            if (authority.stream().noneMatch(issuer -> isSigner(issuer, chain.getLast()))) {
                throw new AuthException(
                        files.certificate()
                                + ": not signed by the authority in "
                                + files.authority());
            }
            return new ClusterTls(context(key, chain, authority), chain.getFirst());
        } catch (GeneralSecurityException e) {
            throw new AuthException(files.certificate() + ": unusable: " + e.getMessage(), e);
        }
    }

    private static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Certificate one :
                    factory.generateCertificates(new ByteArrayInputStream(bytes(file)))) {
                certificates.add((X509Certificate) one);
            }
        } catch (CertificateException e) {
            throw new AuthException(file + ": cannot read a certificate", e);
        }
        if (certificates.isEmpty()) {
            throw new AuthException(file + ": contains no PEM certificate");
        }
        return certificates;
    }

    private static PrivateKey key(Path file, PublicKey publicKey) throws IOException {
        Matcher key = KEY.matcher(new String(bytes(file), US_ASCII));
        if (!key.find()) {
            throw new AuthException(
                    file
                            + ": contains no unencrypted PKCS#8 key in PEM format; create one with"
                            + " openssl pkcs8 -topk8 -nocrypt");
        }
        try {
            byte[] der = Base64.getMimeDecoder().decode(key.group(1));
            return KeyFactory.getInstance(publicKey.getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(der));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new AuthException(file + ": invalid key, or not of the certificate's type", e);
        }
    }

    private static byte[] bytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw new AuthException(file + ": too large for a PEM file (over 1 MiB)");
            }
            return bytes;
        } catch (NoSuchFileException e) {
            throw new AuthException(file + ": no such file", e);
        }
    }

    private static boolean isPair(PrivateKey key, PublicKey publicKey)
            throws GeneralSecurityException {
        String algorithm =
                switch (publicKey.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> publicKey.getAlgorithm();
                };
        byte[] message = SharedSecret.nonce();
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(message);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(message);
        return signature.verify(signed);
    }

    private static boolean isSigner(X509Certificate issuer, X509Certificate signed) {
        try {
            signed.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            // A wrong signature or another type of key: not signed by this issuer.
            return false;
        }
    }

    private static SSLContext context(
            PrivateKey key, List<X509Certificate> chain, List<X509Certificate> authority)
            throws GeneralSecurityException, IOException {
        KeyStore keyStore = KeyStore.getInstance("PKCS12");
        keyStore.load(null, NO_PASSWORD);
        keyStore.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
        KeyManagerFactory keys =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(keyStore, NO_PASSWORD);
        KeyStore trustStore = KeyStore.getInstance("PKCS12");
        trustStore.load(null, NO_PASSWORD);
        for (int i = 0; i < authority.size(); i++) {
            trustStore.setCertificateEntry("authority-" + i, authority.get(i));
        }
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trustStore);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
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
