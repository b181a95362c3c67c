package io.neurocache.edge.exchange;

import io.neurocache.edge.config.RequestValues;
import io.neurocache.edge.http.UrlPath;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;

/**
 * The certificate that a client has shown.
 *
 * @param host for which it was verified, without a port; empty if the client has shown none
 * @param values see {@link RequestValues#certificate}; they do not travel to peers
 */
public record ClientCertificate(String host, Map<String, String> values) {
    public static final ClientCertificate NONE = new ClientCertificate("", Map.of());

    /** Describes a verified certificate in printable ASCII, in the formats of nginx. */
    public static ClientCertificate of(String host, X509Certificate leaf)
            throws GeneralSecurityException {
        byte[] der = leaf.getEncoded();
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        String pem = "-----BEGIN CERTIFICATE-----\n" + lines + "\n-----END CERTIFICATE-----\n";
        String serial =
                HexFormat.of().withUpperCase().formatHex(leaf.getSerialNumber().toByteArray());
        Map<String, String> keywords = Map.of("1.2.840.113549.1.9.1", "emailAddress");
        return new ClientCertificate(
                host,
                Map.of(
                        "s_dn",
                                UrlPath.escaped(
                                        leaf.getSubjectX500Principal().getName("RFC2253", keywords),
                                        '\\',
                                        ""),
                        "i_dn",
                                UrlPath.escaped(
                                        leaf.getIssuerX500Principal().getName("RFC2253", keywords),
                                        '\\',
                                        ""),
                        "serial", serial.replaceFirst("^00(?=.)", ""),
                        "fingerprint",
                                HexFormat.of()
                                        .formatHex(MessageDigest.getInstance("SHA-1").digest(der)),
                        "escaped_cert", UrlPath.escaped(pem, '%', " +/="),
                        "verify", "SUCCESS"));
    }
}
