package io.neurocache.edge.model.tls;

import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.base.x509.Der;
import io.neurocache.base.x509.SubjectNames;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Client certificates for the tests in all packages. */
public final class TestClients {
    private TestClients() {}

    /** Creates a self-signed certificate. */
    public static ServerCertificate selfSigned(String name) throws GeneralSecurityException {
        CertificateIssuer issuer = new CertificateIssuer(new SecureRandom());
        KeyPair keys = issuer.newKeys();
        Instant now = Instant.now();
        byte[] subject = CertificateIssuer.name(name);
        byte[] names =
                CertificateIssuer.alternativeNames(new SubjectNames(List.of(name), List.of()));
        return new ServerCertificate(
                keys.getPrivate(),
                List.of(
                        issuer.signed(
                                subject,
                                subject,
                                keys.getPublic(),
                                new CertificateIssuer.Validity(
                                        now.minus(Duration.ofDays(1)),
                                        now.plus(Duration.ofDays(1))),
                                Der.sequence(names),
                                keys.getPrivate())));
    }
}
