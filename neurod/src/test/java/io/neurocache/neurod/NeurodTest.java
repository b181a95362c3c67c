package io.neurocache.neurod;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.neurod.config.Options;
import io.neurocache.neurod.config.StartException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NeurodTest {
    @TempDir Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int run(String... args) {
        Daemon.Starter starter =
                (_, _, _, _, _) -> {
                    throw new StartException("nothing to start", "this is a test");
                };
        Neurod neurod =
                new Neurod(
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        starter);
        return neurod.run(List.of(args), Map.of("HOME", directory.toString()));
    }

    /** Returns the flag and the label of each option that takes a value. */
    static Stream<String[]> options() {
        return Options.parse(List.of(), Map.of()).line().getCommandSpec().options().stream()
                .filter(option -> option.arity().max() > 0)
                .map(option -> new String[] {option.longestName(), option.paramLabel()});
    }

    private String out() {
        return out.toString(UTF_8);
    }

    private String err() {
        return err.toString(UTF_8);
    }

    @ParameterizedTest
    @MethodSource("options")
    void helpNamesEveryOption(String flag, String label) {
        assertEquals(0, run("--help"));

        assertThat(out()).contains(flag + "=" + label);
        assertEquals("", err());
    }

    @Test
    void helpStartsWithExamplesAndFitsIn100Columns() {
        run("-h");
        List<String> lines = out().lines().toList();

        assertEquals("Usage: neurod [[HOST=]ORIGIN...] [OPTION...]", lines.getFirst());
        assertTrue(out().indexOf("Examples:") < out().indexOf("--id"), out());
        assertTrue(lines.stream().allMatch(line -> line.length() <= 100), out());
    }

    @Test
    void helpShowsLogArgumentsForTrain() {
        run("-h");

        assertThat(out()).contains("neurod train ACCESS_LOG... [OPTION...]");
    }

    @Test
    void aFileInPlaceOfAnOriginPointsToTheRightOption() {
        assertEquals(2, run("origins.yaml"));
        assertThat(err()).contains("pass a file of sites with --origins");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sites: { example.com: 3000 }", "- { pattern: a, origin: 3000 }"})
    void sitesInPlaceOfNodesPointToTheRightOption(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("origins.yaml"), text);

        assertEquals(2, run("--config", file.toString()));
        assertThat(err()).containsOnlyOnce("error:").contains("with --origins instead of --config");
    }

    @Test
    void printsTheVersion() {
        assertEquals(0, run("--version"));
        assertThat(out()).startsWith("neurod ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--orgins|unknown option \"--orgins\" (did you mean \"--origins\"?)",
                "--zzzzzzzzzzzz|unknown option \"--zzzzzzzzzzzz\"",
                "--origin|unknown option \"--origin\" (pass the origin as an argument: neurod"
                        + " localhost:3000)",
                "--id|Missing required parameter for option '--id' (N)",
            })
    void explainsAnInvalidCommandLine(String argument, String message) {
        assertEquals(2, run(argument));

        assertEquals("error: " + message + "\nhint: neurod --help lists all options\n", err());
        assertEquals("", out());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "3000|listen http 127.0.0.1:8088",
                "3000 --observe|observe on",
                "a.example=s3://files/site|/files/site; s3-region ",
                "s3://files --not-found /error.html|not-found /error.html 404",
                "3000 3001 --default-ttl 1m|origin http://localhost:3000, http://localhost:3001;"
                        + " default-ttl 1m",
                "localhost:8080|edge-listen=127.0.0.1:8081",
                "localhost:8088|listen http 127.0.0.1:8089",
                "[::1]:3000 --listen 80|listen http 0.0.0.0:80",
                "a.example=3000 --listen 8443|listen https 0.0.0.0:8443",
                "example.org=3000 --acme me@shop.test|certificate: from"
                        + " acme-v02.api.letsencrypt.org",
                "a.example=3000 *.b.example=unix:/run/b.sock|listen https 0.0.0.0:443"
            })
    void argumentsAreShorthandForAConfigFile(String arguments, String line) {
        assertEquals(0, run((arguments + " --check-config").split(" ", -1)), err());
        assertThat(out()).contains(line);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "start|\"start\": an origin must be",
                "https://a.example=3000|must be a host name without a scheme",
                "3000 --acme me@example.org|--acme: requires a host",
                "--listen 80|--listen: requires a site",
                "3000 --origins a.yaml|--origins: cannot be combined",
                "--observe|requires a site argument",
                "s3://|a bucket must be s3://BUCKET",
                "s3://files 3000|must not mix s3://",
                "s3://files/../other|must be a plain path",
                "s3://files --not-found /../a.html|must be an error page",
                "3000 --preset any|generic, auto or none",
                "3000 --default-ttl soon|--default-ttl: \"soon\": must be a duration",
                "a.example=3000 --acme a@b\",c:\"d|may only contain letters"
            })
    void rejectsSitesThatCannotWork(String arguments, String error) {
        assertEquals(2, run(arguments.split(" ", -1)));
        assertThat(err()).contains(error);
    }

    @Test
    void rejectsARepeatedOption() {
        assertEquals(2, run("--id", "1", "--id", "2"));
        assertThat(err()).startsWith("error: --id was given 2 times but may only be given once\n");
    }

    @Test
    void printsEveryConfigurationError() throws Exception {
        Path origins = Files.writeString(directory.resolve("origins.yaml"), "a: 1\nb: 2\n");
        assertEquals(2, run("--origins", origins.toString(), "--slab-size", "x", "--check-config"));

        List<String> lines = err().lines().toList();
        assertEquals(5, lines.size(), err());
        assertEquals(
                "error: "
                        + origins
                        + ":1:1: unknown key \"a\"; accepted: sites, defaults, listen, origins,"
                        + " trusted-proxies, acme, notify, private-uploads",
                lines.getFirst());
        assertThat(lines.getLast()).as(err()).startsWith("hint: ");
        assertEquals("", out());
    }

    @Test
    void checkConfigAcceptsAValidConfigurationWithoutSideEffects() {
        assertEquals(0, run("--check-config", "--limit", "max-uri=4k,max-streams=7", "--id=3"));

        assertThat(out()).startsWith("configuration is valid: id=3 ");
        assertThat(out()).contains("max-uri=4KiB").contains("max-streams=7");
        assertEquals("", err());
        assertFalse(Files.exists(directory.resolve(".local")));
    }

    @Test
    void checkConfigReadsTheCertificate() {
        assertEquals(2, run("--check-config", "--tls-cert", "no.pem", "--tls-key", "no.pem"));
        assertThat(err()).startsWith("error: no.pem: no such file");
    }

    @Test
    void aFailedStartPrintsAnErrorAndAHintAndExitsWith1() {
        assertEquals(1, run("--data-dir", directory.resolve("data").toString()));
        assertEquals("error: nothing to start\nhint: this is a test\n", err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"HUP", "TERM", "INT"})
    void theManualDescribesEverySignal(String signal) throws Exception {
        assertThat(manual()).contains(signal);
    }

    @ParameterizedTest
    @MethodSource("options")
    void theManualListsEveryOptionAndItsVariable(String flag) throws Exception {
        String variable = "NEURO_" + flag.substring(2).toUpperCase(Locale.ROOT).replace('-', '_');
        assertThat(manual()).as(flag).contains("`" + flag + "`");
        assertThat(manual()).as(variable).contains("`" + variable + "`");
    }

    private static String manual() throws Exception {
        return Files.readString(Path.of("../docs/reference/neurod.md"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "path: /api, origin: 4000 | apply origin to subpaths; write \"/api{,/**}\"",
                "path: /img/, ttl: 1h, allow: 10.0.0.1 | apply ttl to subpaths; write \"/img/**\"",
                "path: /old/*, redirect: /new | apply redirect to subpaths; write \"/old/**\"",
                "path: /api, request-headers: { A: b } | apply request-headers to subpaths;",
                "path: /files/*.sql, respond: 403 | write \"/files/**/*.sql\"",
                "path: /internal/.*, allow: 10.0.0.1 | ** for any path",
                "path: /users/:id, allow: 10.0.0.1 | write * to match any path segment",
                "path: /wp-, allow: 10.0.0.1 | write \"/wp-**\"",
                "path: /.ht, respond: 403 | write \"/.ht**\"",
                "path: /.well-known, origin: 4000 | to subpaths; write",
                "path: /api/v1.0, origin: 4000 | to subpaths; write",
                "path: [/.env, /.git], respond: 403 |",
                "path: /*.sql, respond: 404 | write \"*.sql\"",
                "path: /admin, method: GET, allow: 10.0.0.1 | covers GET but not POST",
                "path: /, cache: off | covers the whole site",
                "path: /a.js, headers: { Vary: \"\" } | cannot remove Vary",
                "path: /admin, allow: 10.0.0.1 |",
                "path: /about, default-ttl: 1m |",
                "path: /api, exact: on, origin: 4000 |",
                "path: /health, lift: allow, respond: 200 |",
                "path: [/robots.txt, /img/**, \"*.css\"], ttl: 1h |"
            })
    @Tag("long")
    void checkConfigWarnsAboutSuspiciousRules(String route, @Nullable String warning)
            throws Exception {
        String site =
                "sites:\n  example.com:\n    origin: 3000\n    preset: wordpress\n    routes:\n";
        Path file =
                Files.writeString(
                        directory.resolve("origins.yaml"), site + "      - { " + route + " }");

        assertEquals(0, run("--check-config", "--origins", file.toString()), this::err);

        if (warning == null) {
            assertEquals("", err());
        } else {
            assertThat(err()).startsWith("warning: " + file + ":6:");
            assertThat(err()).contains(warning);
        }
    }
}
