package io.neurocache.neurod.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.neurod.config.OriginLoops;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.PortCheck;
import io.neurocache.neurod.config.TestOrigins;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what an operator is told before a change to origins.yaml is applied. */
class ChangeWarningsTest {
    @TempDir Path folder;

    private Origins parse(String yaml) throws Exception {
        return TestOrigins.read(Files.writeString(folder.resolve("origins.yaml"), yaml));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    sites: {} | sites: { a.test: 3000 } | from other machines, on 0.0.0.0:80, 0.0.0.0:443
                    sites: {} | { listen: [{ https: '127.0.0.1:1' }], sites: { a.test: 3000 } } | ``
                    sites: { a.test: 3000 } | sites: { a.test: 3000, b.test: 3000 } | ``
                    sites: { a.test: 3000, '*': 3000 } | sites: { '*': 3000 } | the default site would answer the requests for a.test
                    sites: { a.b.test: 3000, '*.b.test': 3000 } | sites: { '*.b.test': 3000 } | the site *.b.test would answer the requests for a.b.test
                    sites: { a.test: 3000, b.test: 3000 } | sites: { b.test: 3000 } | ``
                    sites: { a.test: 3000 } | { listen: [{ http: 80 }], sites: { a.test: 3000 } } | visitors of a.test would be redirected to HTTPS
                    sites: { a.test: 3000 } | { listen: [{ http: 80 }], trusted-proxies: 10.0.0.1, sites: { a.test: 3000 } } | ``
                    sites: { a.test: 3000 } | { listen: [{ http: 80 }], sites: { a.test: { origin: 3000, http: serve } } } | ``
                    """)
    void onlyAnUnexpectedEffectCausesAWarning(String old, String next, String warning)
            throws Exception {
        List<String> warnings = new ChangeWarnings(parse(old), parse(next)).ofSites();
        if (warning.isEmpty()) {
            assertThat(warnings).isEmpty();
        } else {
            assertThat(warnings).singleElement().asString().contains(warning);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:8080, 1",
        "127.0.0.1:8080, 1",
        "127.0.0.2:80, 1",
        "https://localhost, 1",
        "127.0.0.2:8080, 0",
        "10.0.0.5:80, 0",
        "localhost:8080/cache, 0",
        "localhost:3000, 0"
    })
    void aNewOriginMustNotBeTheNodeItself(String origin, int errors) throws Exception {
        var own = new HostPort("127.0.0.1", 8080);
        Origins next = parse("sites: { a.test: '" + origin + "' }");
        assertThat(OriginLoops.between(Origins.NONE, next, own)).hasSize(errors);
        assertThat(OriginLoops.between(next, next, own)).isEmpty();
    }

    @Test
    void aNewSitesPortThatIsTakenCausesAWarning() throws Exception {
        Origins next;
        try (var taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            next = parse("{ listen: [{ http: '" + address + "' }], sites: { a.test: 3000 } }");
            assertThat(PortCheck.warnings(Origins.NONE, Set.of(), next))
                    .singleElement()
                    .asString()
                    .contains(address + ": address already in use", "neuroctl site set");
            assertThat(PortCheck.warnings(next, Set.of(), next)).isEmpty();
        }
        assertThat(PortCheck.warnings(Origins.NONE, Set.of(), next)).isEmpty();
    }

    @Test
    void aFolderNeedsAnIndexAndFilesThatMayBeServed() throws Exception {
        var shared = new Directory(folder.toString(), List.of(folder.toString()));
        assertThat(FolderCheck.warnings(shared)).singleElement().asString().contains("no index");

        Path index = Files.writeString(folder.resolve("index.html"), "");
        Path hidden = Files.writeString(folder.resolve(".env"), "");
        for (Path file : List.of(index, hidden)) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        assertThat(FolderCheck.warnings(shared))
                .singleElement()
                .asString()
                .contains("404 for index.html, because", "all users");
        assertThat(FolderCheck.warnings(new Directory(folder.toString(), List.of()))).isEmpty();

        Files.setPosixFilePermissions(index, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(FolderCheck.warnings(shared)).isEmpty();
    }
}
