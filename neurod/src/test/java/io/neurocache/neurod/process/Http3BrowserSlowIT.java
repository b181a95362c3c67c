package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.neurod.demo.DemoOrigin;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Loads a page and 20 MB over HTTP/3 with a real browser. Skipped without Chromium, unless the
 * environment variable {@code CI} is {@code true}.
 */
@Timeout(180)
final class Http3BrowserSlowIT {
    @TempDir Path folder;

    @Test
    void aBrowserLoadsThePageAndTwentyMegabytesOverHttp3() throws Exception {
        Chromium chromium = new Chromium(browser(), Files.createDirectory(folder.resolve("c")));
        try (DemoOrigin origin = DemoOrigin.start(0);
                NeurodProcess neurod = start(origin)) {
            String document =
                    chromium.document(neurod.port(), publicKeySha256(), "/transport.html");

            assertEquals(row(origin, "/transport.html"), shown(document, "/transport.html"));
            assertEquals(row(origin, "/video.bin"), shown(document, "/video.bin"));
            assertThat(document).contains(">done<");
        }
    }

    private NeurodProcess start(DemoOrigin origin) throws IOException {
        OriginAddress address = OriginAddress.parse("http://127.0.0.1:" + origin.port());
        Path origins = NeurodProcess.origins(folder, address);
        return NeurodProcess.start(folder.resolve("data"), "--origins", origins.toString());
    }

    /** Returns the SHA-256 of the certificate's public key in Base64. */
    private String publicKeySha256() throws Exception {
        try (InputStream pem = Files.newInputStream(folder.resolve("data/tls/cert.pem"))) {
            Certificate leaf = CertificateFactory.getInstance("X.509").generateCertificate(pem);
            byte[] key = leaf.getPublicKey().getEncoded();
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(key);
            return Base64.getEncoder().encodeToString(digest);
        }
    }

    private static Path browser() {
        return Chromium.find().orElseGet(Http3BrowserSlowIT::withoutBrowser);
    }

    private static Path withoutBrowser() {
        String reason =
                "no chromium, chromium-browser or google-chrome on the path; set CHROMIUM to the"
                        + " program";
        if ("true".equals(System.getenv("CI"))) {
            return fail(reason);
        }
        System.out.println("Http3BrowserSlowIT skipped: " + reason);
        return abort(reason);
    }

    /** Returns the expected row of the page's table for a path. */
    private static String row(DemoOrigin origin, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + origin.port() + path);
        try (InputStream in = uri.toURL().openStream()) {
            byte[] bytes = in.readAllBytes();
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes);
            return path + " 200 h3 " + bytes.length + " " + HexFormat.of().formatHex(digest);
        }
    }

    /** Returns the actual row of the table, or the whole document if the row is missing. */
    private static String shown(String document, String path) {
        int begin = document.indexOf("<tr><td>" + path + "</td>");
        int end = document.indexOf("</tr>", begin);
        return begin < 0 || end < 0
                ? document
                : document.substring(begin, end).replaceAll("(<[^>]*>)+", " ").strip();
    }
}
