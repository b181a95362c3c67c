package io.neurocache.base.x509;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A trust manager that verifies certificates against a list of certificate authorities (CAs),
 * without letting an unauthenticated peer make the verification slow.
 *
 * <p>The JDK compares names and searches for a certification path before it checks any signature,
 * which can take seconds for a forged chain. This class checks the signatures first, starting from
 * the trusted CAs, and passes only the authentic certificates to the JDK for full validation.
 */
public final class AuthorityTrust extends RejectingTrustManager {
    /**
     * The maximum size of an issuer's name. Comparing names involves Unicode normalization, which
     * takes quadratic time for a long run of combining marks.
     */
    private static final int MAX_NAME_BYTES = 2 << 10;

    /** Any further certificates that a server sends are ignored. */
    private static final int MAX_SERVER_CERTIFICATES = 10;

    private static final String UNTRUSTED =
            "the certificate was not issued by a trusted certificate authority";

    private final List<X509Certificate> authorities;
    private final X509ExtendedTrustManager validator;

    /**
     * Creates a trust manager that accepts the certificates that the given CAs have issued.
     *
     * @throws GeneralSecurityException if the JVM cannot use the certificates
     * @throws IOException if the in-memory key store cannot be initialized
     */
    public AuthorityTrust(List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        this.authorities = List.copyOf(authorities);
        this.validator =
                (X509ExtendedTrustManager) Certificates.trusting(authorities).getTrustManagers()[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        List<X509Certificate> unverified = unverified(List.of(chain));
        X509Certificate[] authentic = authentic(List.of(chain), unverified);
        Certificates.checkUnverifiedSize(unverified);
        validator.checkClientTrusted(authentic, type, engine);
    }

    /** Returns the certificates in a server's chain that are safe to pass to the JDK. */
    private X509Certificate[] authenticServerChain(X509Certificate[] chain)
            throws CertificateException {
        List<X509Certificate> candidates = Stream.of(chain).limit(MAX_SERVER_CERTIFICATES).toList();
        return authentic(candidates, unverified(candidates));
    }

    /** Removes the unverified certificates, and rejects the chain if its leaf is one of them. */
    private static X509Certificate[] authentic(
            List<X509Certificate> chain, List<X509Certificate> unverified)
            throws CertificateException {
        if (unverified.contains(chain.getFirst())) {
            // Use the same cause as the JDK, so that callers can handle both in the same way.
            throw new CertificateException(UNTRUSTED, new CertPathBuilderException(UNTRUSTED));
        }
        return chain.stream()
                .filter(each -> !unverified.contains(each))
                .toArray(X509Certificate[]::new);
    }

    /** Returns the certificates whose signatures do not lead back to a trusted CA. */
    private List<X509Certificate> unverified(List<X509Certificate> chain) {
        List<X509Certificate> remaining = new ArrayList<>(chain);
        remaining.removeAll(authorities);
        Queue<X509Certificate> issuers = new ArrayDeque<>(authorities);
        while (!issuers.isEmpty()) {
            X509Certificate issuer = issuers.remove();
            List<X509Certificate> issued =
                    remaining.stream().filter(each -> isIssuedBy(each, issuer)).toList();
            remaining.removeAll(issued);
            issued.stream().filter(each -> each.getBasicConstraints() >= 0).forEach(issuers::add);
        }
        return remaining;
    }

    private static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
        return certificate.getIssuerX500Principal().getEncoded().length <= MAX_NAME_BYTES
                && Certificates.isSignedBy(certificate, issuer);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        validator.checkServerTrusted(authenticServerChain(chain), type, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        validator.checkServerTrusted(authenticServerChain(chain), type, socket);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return validator.getAcceptedIssuers();
    }
}
