package io.neurocache.base.x509;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import io.neurocache.base.x509.CertificateIssuer.Validity;
import java.io.ByteArrayInputStream;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Certificates that would be expensive to parse do not reach the JDK's parser. */
class GuardedCertificateFactoryTest {
    @ParameterizedTest
    @CsvSource({
        "3006300430028000, nested too deeply", // A primitive tag that could hide an algorithm.
        "300430800000, is malformed", // An indefinite length.
        "30023005, is malformed", // An element that is longer than its parent.
        "300130, is malformed" // A missing length.
    })
    void rejectsEncodingsThatItCannotCheck(String hex, String message) {
        assertThatThrownBy(() -> parse(HexFormat.of().parseHex(hex))).hasMessageContaining(message);
    }

    @Test
    void rejectsNestedAlgorithmsInAnyEncoding() {
        byte[] algorithm = Der.sequence();
        for (int i = 0; i < 7; i++) {
            algorithm = Der.sequence(Der.oid("1.2.840.10045.4.3"), algorithm);
        }
        byte[] der = Der.sequence(Der.sequence(), algorithm, Der.bitString(0, new byte[1]));

        assertThatThrownBy(() -> parse(der)).hasMessageContaining("nested");
        assertThatThrownBy(() -> parse(pem(der))).hasMessageContaining("nested");
        assertThatThrownBy(() -> parse(pem(pem(der)))).hasMessage("the certificate is malformed");
    }

    @ParameterizedTest
    @CsvSource({
        "06092a864886f70d010107",
        "0681092a864886f70d010107" // The JDK also accepts a length in the long form.
    })
    void rejectsOaepBecauseItsParametersCanHideAlgorithms(String oid) {
        // An OCTET STRING that the JDK would parse as a sequence that contains SHA-1.
        String parameters = "040ba009300706052b0e03021a";
        byte[] algorithm = Der.sequence(HexFormat.of().parseHex(oid + parameters));
        byte[] der = Der.sequence(Der.sequence(), algorithm, Der.bitString(0, new byte[1]));

        assertThatThrownBy(() -> parse(der)).hasMessageContaining("RSAES-OAEP");
    }

    @ParameterizedTest
    @CsvSource({"31800000, 65, too much memory", "00, 32768, larger than 32 KiB"})
    void rejectsExtensionsThatCouldExhaustTheHeap(String hex, int times, String message) {
        byte[] der = Der.sequence(Der.octetString(HexFormat.of().parseHex(hex.repeat(times))));

        assertThatThrownBy(() -> parse(der)).hasMessageContaining(message);
    }

    @Test
    void largeCertificatesDoNotStayInTheCacheOfTheJdk() throws Exception {
        var issuer = new CertificateIssuer(new SecureRandom());
        var valid = new Validity(Instant.EPOCH, Instant.EPOCH.plusSeconds(1));
        byte[] der = issuer.authority("x".repeat(2048), issuer.newKeys(), valid).getEncoded();

        assertNotSame(parse(der), parse(der));
    }

    @Test
    void readsEveryCertificateAuthorityThatTheJdkTrusts() throws Exception {
        var jdk = (X509TrustManager) Certificates.trustingJdk().getTrustManagers()[0];
        for (Certificate each : jdk.getAcceptedIssuers()) {
            assertEquals(each, parse(each.getEncoded()));
        }
    }

    @Test
    void readsACertificateWithAPssKeyAndLeavesTheRestOfTheStream() throws Exception {
        var issuer = new CertificateIssuer(new SecureRandom());
        var valid = new Validity(Instant.EPOCH, Instant.EPOCH.plusSeconds(1));
        var pss = new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1);
        var generator = KeyPairGenerator.getInstance("RSASSA-PSS");
        generator.initialize(new RSAKeyGenParameterSpec(1024, RSAKeyGenParameterSpec.F4, pss));
        var key = generator.generateKeyPair().getPublic();
        var keys = new KeyPair(key, issuer.newKeys().getPrivate());
        Certificate certificate = issuer.authority("ca", keys, valid);
        byte[] der = certificate.getEncoded();
        var in = new ByteArrayInputStream(Arrays.copyOf(der, der.length + 3));

        assertEquals(certificate, new GuardedCertificateFactory().engineGenerateCertificate(in));
        assertEquals(3, in.available());
        assertEquals(certificate, parse(pem(der)));
    }

    private static byte[] pem(byte[] der) {
        return Pem.encode("CERTIFICATE", der).getBytes(US_ASCII);
    }

    private static Certificate parse(byte[] bytes) throws Exception {
        var in = new ByteArrayInputStream(bytes);
        return new GuardedCertificateFactory().engineGenerateCertificate(in);
    }
}
