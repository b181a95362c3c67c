package io.neurocache.base.x509;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Reads certificates, and passes them to TLS libraries. */
public final class Certificates {
    /**
     * The type of the in-memory key stores. The default, PKCS#12, would first derive an encryption
     * key in 10,000 rounds.
     */
    public static final String KEY_STORE = "JKS";

    private static final char[] NO_PASSWORD = {};

    private Certificates() {}

    /**
     * Reads the certificates of a PEM file, in order.
     *
     * @throws InvalidCertificateException when the file contains none, or a malformed one
     */
    public static List<X509Certificate> read(Path file) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            for (Pem.Block block : Pem.read(file)) {
                if (block.label().equals("CERTIFICATE")) {
                    certificates.add(parse(block.content()));
                }
            }
        } catch (CertificateException e) {
            throw new InvalidCertificateException(
                    file + ": cannot read a certificate: " + e.getMessage(), e);
        }
        if (certificates.isEmpty()) {
            throw new InvalidCertificateException(
                    file + ": no certificate found; expected a block \"BEGIN CERTIFICATE\"");
        }
        return certificates;
    }

    static X509Certificate parse(byte[] der) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        ByteArrayInputStream in = new ByteArrayInputStream(der);
        X509Certificate certificate = (X509Certificate) factory.generateCertificate(in);
        if (in.available() > 0) {
            // The extra data may be an intermediate certificate that clients need.
            throw new CertificateException(
                    "its block has more data after it; each certificate needs its own block");
        }
        return certificate;
    }

    /** Returns whether the name and the key of the issuer match the certificate's signature. */
    public static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            // Covers both a wrong signature and an unusable key.
            return false;
        }
    }

    /** Returns trust managers that accept only these authorities. */
    public static TrustManagerFactory trusting(List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KEY_STORE);
        store.load(null, null);
        for (X509Certificate each : authorities) {
            store.setCertificateEntry("authority-" + store.size(), each);
        }
        var managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(store);
        return managers;
    }

    /** Returns trust managers that accept the authorities of the JDK. */
    public static TrustManagerFactory trustingJdk() throws GeneralSecurityException {
        var managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init((KeyStore) null);
        return managers;
    }

    /** Returns the context of a client that has no certificate of its own. */
    public static SSLContext clientContext(TrustManager... trust) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS is not available: " + e.getMessage(), e);
        }
    }

    /** Returns key managers that present a chain, whose first certificate belongs to the key. */
    public static KeyManagerFactory presenting(PrivateKey key, List<X509Certificate> chain)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KEY_STORE);
        store.load(null, null);
        store.setKeyEntry("key", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
        var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(store, NO_PASSWORD);
        return managers;
    }
}
