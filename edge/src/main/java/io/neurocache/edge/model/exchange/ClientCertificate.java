package io.neurocache.edge.model.exchange;

import io.neurocache.base.x509.Pem;
import io.neurocache.edge.http.Authority;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.model.config.RequestValues;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.Map;
import javax.security.auth.x500.X500Principal;

/**
 * The certificate that a client has shown.
 *
 * @param host for which it was verified, without a port; empty if the client has shown none
 * @param values see {@link RequestValues#certificate}; they do not travel to peers
 */
public record ClientCertificate(String host, Map<String, String> values) {
    public static final ClientCertificate NONE = new ClientCertificate("", Map.of());

    public ClientCertificate {
        // The client chooses this name in its handshake, and it is sent to peers between quotes.
        // An invalid name cannot match the host of any request, so it is safe to drop.
        host = Authority.isValid(host) ? host : "";
    }

    /** Describes a verified certificate in printable ASCII, in the formats of nginx. */
    public static ClientCertificate of(String host, X509Certificate leaf)
            throws GeneralSecurityException {
        byte[] der = leaf.getEncoded();
        String serial =
                HexFormat.of().withUpperCase().formatHex(leaf.getSerialNumber().toByteArray());
        byte[] sha1 = MessageDigest.getInstance("SHA-1").digest(der);
        return new ClientCertificate(
                host,
                Map.of(
                        "s_dn", text(leaf.getSubjectX500Principal()),
                        "i_dn", text(leaf.getIssuerX500Principal()),
                        "serial", serial.replaceFirst("^00(?=.)", ""),
                        "fingerprint", HexFormat.of().formatHex(sha1),
                        "escaped_cert",
                                UrlPath.escaped(Pem.encode("CERTIFICATE", der), '%', " +/="),
                        "verify", "SUCCESS"));
    }

    private static String text(X500Principal name) {
        Map<String, String> keywords = Map.of("1.2.840.113549.1.9.1", "emailAddress");
        return UrlPath.escaped(name.getName("RFC2253", keywords), '\\', "");
    }
}
