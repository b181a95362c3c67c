package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.testing.TaggedOrigin;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches everything that a node with {@code --shorten-addresses} has written. */
class ShortenedAddressesIT {
    private static final String DIRECT = "127.9.8.77";
    private static final String PROXY = "127.0.0.2";
    private static final List<String> FORWARDED =
            List.of("10.9.8.77", "fd00:9:8:7::77", "::ffff:10.9.7.77");

    /** Matches the part of each visitor's address that must not be written. */
    private static final String FULL = "\\.9\\.[78]\\.77|fd00:9:8:7";

    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"json", "combined"})
    @Tag("long")
    void noFileAndNoLogLineHasAVisitorsFullAddress(String format) throws Exception {
        Path data = folder.resolve("data");
        try (TaggedOrigin origin = TaggedOrigin.start();
                NeurodProcess node = start(data, format, origin)) {
            visit(node, DIRECT, "");
            for (String visitor : FORWARDED) {
                visit(node, PROXY, "X-Forwarded-For: " + visitor + "\r\n");
            }
            for (String network : List.of("10.9.8.x", "10.9.7.x", "fd00:9:8::x")) {
                node.awaitText("/metrics.json", "A purge from " + network);
            }
            node.neuroctl(data, 0, "doctor", "--bundle", folder.resolve("bundle.zip").toString());
            node.stop();
            assertThat(node.log()).doesNotContainPattern(FULL);
        }
        assertThat(data.resolve("access.log"))
                .content()
                .contains("127.9.8.0", "10.9.8.0", "10.9.7.0", "fd00:9:8::");
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(content(file).split(FULL, 2).length).as("%s", file).isEqualTo(1);
            }
        }
    }

    private NeurodProcess start(Path data, String format, TaggedOrigin origin) throws IOException {
        Path origins =
                Files.writeString(
                        folder.resolve("origins.yaml"),
                        """
                        listen: []
                        trusted-proxies: [%s]
                        sites:
                          - hosts: example.com
                            origin: "%s"
                            http: serve
                            routes:
                              - { path: /closed, allow: 192.0.2.1 }
                              - { path: /limited, rate-limit: 1/1h }
                        """
                                .formatted(PROXY, origin.origin().address()));
        return NeurodProcess.start(
                data,
                "--shorten-addresses",
                "--access-log",
                data.resolve("access.log").toString(),
                "--access-log-format",
                format,
                "--log-level",
                "debug",
                "--slab-size",
                "16m",
                "--origins",
                origins.toString());
    }

    /** Sends requests that succeed, that are rejected, and that cannot be parsed. */
    private static void visit(NeurodProcess node, String source, String headers)
            throws IOException {
        for (String request :
                List.of(
                        "GET /page",
                        "GET /page",
                        "GET /page",
                        "POST /page",
                        "GET /closed",
                        "GET /limited",
                        "GET /limited",
                        "PURGE /*",
                        "GET /a b",
                        "\026\003\001\0\001")) {
            try (var socket =
                    new Socket(
                            InetAddress.getLoopbackAddress(),
                            node.port(),
                            InetAddress.ofLiteral(source),
                            0)) {
                socket.setSoTimeout(30_000);
                String head = " HTTP/1.1\r\nHost: example.com\r\nConnection: close\r\n" + headers;
                socket.getOutputStream().write((request + head + "\r\n").getBytes(ISO_8859_1));
                socket.getInputStream().readAllBytes();
            }
        }
    }

    /** Returns the content of a file, which is unpacked if it is compressed. */
    private static String content(Path file) throws IOException {
        String raw = Files.readString(file, ISO_8859_1);
        if (raw.startsWith("\037\213")) {
            try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
                return new String(in.readAllBytes(), ISO_8859_1);
            }
        }
        StringBuilder all = new StringBuilder(raw);
        try (var zip = new ZipInputStream(Files.newInputStream(file))) {
            while (zip.getNextEntry() != null) {
                all.append(new String(zip.readAllBytes(), ISO_8859_1));
            }
        }
        return all.toString();
    }
}
