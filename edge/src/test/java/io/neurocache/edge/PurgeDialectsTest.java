package io.neurocache.edge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.neurocache.edge.cache.purging.Invalidator;
import io.neurocache.edge.handler.EdgeHandler;
import io.neurocache.edge.handler.SiteHandler;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.PurgeDialects;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.config.SitePorts;
import io.neurocache.edge.model.insight.RefusedPurges.Refusal;
import io.neurocache.edge.model.tls.ChallengeSource;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Sends applications' purge requests to a site's listener, without a token, and checks which pages
 * are gone afterward.
 */
final class PurgeDialectsTest {
    private static final Path DOCUMENT = Path.of("../docs/reference/purge.md");
    private static final String TABLE_HEADER =
            "| client | tags in responses | methods | purges |\n|---|---|---|---|\n";
    private static final String HOST = "www.example.com";
    private static final String OTHER = "other.example.com";
    private static final String NODE = "192.0.2.1";
    private static final String HERE = "127.0.0.1";
    private static final String ELSEWHERE = "10.0.0.5";
    private static final String PAGE = "/blog/post";
    private static final String MEDIAWIKI = "User-Agent: MediaWiki/1.43.1 CdnCacheUpdate";

    @TempDir Path folder;

    private FakeOrigin origin;
    private VirtualEdge rig;
    private boolean servesHttp = true;
    private volatile String version = "old";
    private volatile List<String> tagsOfPage = List.of();

    record Row(String client, List<String> response, List<String> request, String effect) {}

    @BeforeEach
    void start() throws IOException {
        origin =
                FakeOrigin.inMemory(
                        FakeOrigin.each((request, with) -> with.send(response(request.target()))));
        rig = VirtualEdge.start(folder, routes(Map.of(HOST, HERE, OTHER, ELSEWHERE)));
        useSiteListener();
    }

    private void useSiteListener() {
        EdgeHandler pages =
                rig.edge()
                        .handler(
                                rig.edge().accessControl().withoutLoopback(),
                                exchange -> exchange.abort("unexpected request"));
        rig.serveWith(
                new SiteHandler(
                        pages,
                        Listener.DEFAULTS.getFirst(),
                        () -> SitePorts.NONE,
                        ChallengeSource.NONE));
    }

    @AfterEach
    void stop() throws Exception {
        try (FakeOrigin _ = origin) {
            rig.close();
            assertThat(origin.requests()).allMatch(request -> request.method().equals("GET"));
        }
    }

    @ParameterizedTest
    @MethodSource("rows")
    void everyRowPurgesWhatItsSenderMeant(Row row) throws IOException {
        List<String> paths = List.of(PAGE, "/blog/other", "/about");
        visit(OTHER, PAGE);
        tagsOfPage = row.response;
        for (String path : paths) {
            visit(HOST, path);
        }
        visit(HOST, PAGE, "Accept-Language: de");
        visit(HOST, PAGE, "X-Forwarded-Proto: https");
        version = "new";

        send(row.request, "X-Forwarded-For: 203.0.113.9");
        assertThat(visit(HOST, PAGE)).as("after a stranger's request").isEqualTo("old");
        assertThat(send(row.request)).startsWith("HTTP/1.1 200");

        int gone =
                switch (row.effect) {
                    case "the page", "the tags" -> 1;
                    case "the prefix" -> 2;
                    case "the site" -> 3;
                    default -> throw new AssertionError(row.effect);
                };
        for (int i = 0; i < paths.size(); i++) {
            assertThat(visit(HOST, paths.get(i)))
                    .as(paths.get(i))
                    .isEqualTo(i < gone ? "new" : "old");
        }
        assertThat(visit(HOST, PAGE, "Accept-Language: de")).isEqualTo("new");
        assertThat(visit(HOST, PAGE, "X-Forwarded-Proto: https")).isEqualTo("new");
        assertThat(visit(OTHER, PAGE)).isEqualTo("old");
        assertThat(rig.edge().refusedPurges()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("rows")
    @Tag("long")
    void everyRowWorksOnAPortThatRedirectsToHttps(Row row) throws IOException {
        servesHttp = false;
        rig.edge().activate(routes(Map.of(HOST, HERE)));
        tagsOfPage = row.response;
        visit(HOST, PAGE, "X-Forwarded-Proto: https");
        version = "new";

        send(row.request, "X-Forwarded-For: 203.0.113.9");
        assertThat(visit(HOST, PAGE, "X-Forwarded-Proto: https")).isEqualTo("old");
        send(row.request);
        assertThat(visit(HOST, PAGE, "X-Forwarded-Proto: https")).isEqualTo("new");
    }

    @Test
    void nginxHelperNeverGetsTheOriginsResponseInsteadOfARefusal() throws IOException {
        String wordpress = "User-Agent: WordPress/6.1; http://" + OTHER;

        assertThat(rig.ask("GET", OTHER, "/purge" + PAGE, wordpress))
                .startsWith("HTTP/1.1 405")
                .contains("purge-from");
        assertThat(rig.edge().refusedPurges()).hasSize(1);
        assertThat(visit(OTHER, "/purge" + PAGE)).isEqualTo("old");
        assertThat(visit(OTHER, "/purges", wordpress)).isEqualTo("old");
    }

    @Test
    void theDocumentListsEveryClient() throws IOException {
        String text = Files.readString(DOCUMENT);
        var expected =
                new StringBuilder(text.substring(0, text.indexOf(TABLE_HEADER)) + TABLE_HEADER);
        rows().stream()
                .collect(groupingBy(Row::client, LinkedHashMap::new, toList()))
                .forEach((client, rows) -> expected.append(tableRow(client, rows)));
        if (Boolean.getBoolean("update")) {
            Files.writeString(DOCUMENT, expected);
        }
        assertThat(DOCUMENT).as("run this test with -Dupdate=true").hasContent(expected.toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            quoteCharacter = '"',
            textBlock =
                    """
                    PURGE /wiki/M*A*S*H   > Accept: */*                      > /wiki/M*A*S*H   > /wiki/Mars
                    PURGE /wiki/Ke$ha     > Accept: */*                      > /wiki/Ke%24ha   > /wiki/Kent
                    PURGE /wiki/*         > User-Agent: MediaWiki/1.43       > /wiki/*         > /wiki/Mars
                    PURGE /wiki/L%27ami   > X-Datadog-Trace-Id: 1            > /wiki/L'ami     > /wiki/L
                    PURGE /caf%c3%a9/     > Accept: */*                      > /caf%C3%A9/     > /cafe
                    GET /caf%c3%a9/       > X-Refresh: 1                     > /caf%C3%A9/     > /cafe
                    PURGE /a?b[]=1        > Accept: */*                      > /a?b[]=1        > /a
                    PURGE /               > Accept: */*                      > /               > /about
                    PURGE /purge/a        > Accept: */*                      > /purge/a        > /about
                    PURGE /img/*.jpg      > Accept: */*                      > /img/a.jpg      > /about
                    BAN /post             > Accept: */*                      > /blog/post      >
                    BAN /                 > X-Url: ^/news|/post              > /blog/post      >
                    BAN /                 > X-Url: ^/blogs?/(a|post)         > /blog/post      > /about
                    BAN /                 > X-Host: example                  > /blog/post      >
                    BAN /                 > X-Cache-Tags: (^|,)cat_(1|2)(,|$) > /blog/post     > /about
                    BAN /                 > X-Cache-Tags: (a|cat_2)(,.+)?$   > /blog/post      > /about
                    BAN /                 > X-Cache-Tags: cat_[0-9]+         > /blog/post      >
                    BAN /                 > X-Cache-Tags: cat_               > /blog/post      >
                    PURGE /               > xkey: cat*                       > /blog/post      >
                    """)
    void purgesAtLeastWhatWasMeant(String line, String header, String gone, String kept)
            throws IOException {
        tagsOfPage = List.of("X-Cache-Tags: cat_2");
        String keptHost = kept == null ? OTHER : HOST;
        String keptPath = kept == null ? "/" : kept;
        String visitor = "X-Forwarded-For: 203.0.113.9";
        visit(HOST, gone, visitor);
        visit(keptHost, keptPath);
        version = "new";

        assertThat(send(List.of(line, header))).startsWith("HTTP/1.1 200");

        assertThat(visit(HOST, gone, visitor)).isEqualTo("new");
        assertThat(visit(keptHost, keptPath)).isEqualTo("old");
    }

    @Test
    void purgesMoreTagsThanFitInOneLogEntry() throws IOException {
        tagsOfPage = List.of("xkey: t2499");
        visit(HOST, PAGE);
        version = "new";
        String tags = IntStream.range(0, 2500).mapToObj(i -> "t" + i).collect(joining(" "));

        assertThat(rig.ask("PURGE", HOST, "/", "xkey: " + "x".repeat(300) + " " + tags))
                .contains("Purged tags");
        assertThat(visit(HOST, PAGE)).isEqualTo("new");
    }

    @ParameterizedTest
    @CsvSource({
        "FULLBAN, Accept: */*, method FULLBAN",
        "purge, Accept: */*, method purge",
        "PURGE, X-Cache-Key: a, header X-Cache-Key",
        "PURGE, X-Purge-Method: all, mode \"all\"",
        "PURGEKEYS, Accept: */*, lists no tags",
        "PURGE, Content-Length: 2, body"
    })
    void refusesAndReportsWhatFitsNoRow(String method, String header, String reason)
            throws IOException {
        assertThat(rig.ask(method, HOST, "/", header)).startsWith("HTTP/1.1 501").contains(reason);
        assertThat(rig.edge().refusedPurges())
                .map(Refusal::reason)
                .singleElement()
                .asString()
                .contains(reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "X-Real-IP: 203.0.113.9",
                "X-Forwarded-Proto: https",
                "Via: 1.1 proxy",
                "Origin: null"
            })
    void aListedAddressDoesNotVouchForOthers(String header) throws IOException {
        visit(HOST, PAGE);
        version = "new";
        assertThat(rig.ask("BAN", NODE, "/", "X-Host: .*", header)).startsWith("HTTP/1.1 405");
        assertThat(rig.edge().refusedPurges())
                .map(Refusal::hint)
                .singleElement()
                .asString()
                .contains("trusted-proxies");
        visit(HOST, PAGE, "X-Refresh: 1", header);
        visit(HOST, PAGE, "Cache-Control: no-cache", "Pragma: no-cache");
        assertThat(visit(HOST, PAGE)).isEqualTo("old");
    }

    @Test
    void aHostPatternCannotReachAnotherSite() throws IOException {
        assertThat(rig.ask("BAN", HOST, "/", "X-Host: " + OTHER)).startsWith("HTTP/1.1 405");
    }

    @ParameterizedTest
    @CsvSource({
        "www.example.com, 127.0.0.1, 200, new",
        "*, 127.0.0.1, 200, new",
        "*.example.com, 127.0.0.1, 200, new",
        "*, 10.0.0.5, 400, old"
    })
    void aPurgeSentToTheNodeReachesEveryHostOrFails(
            String hosts, String ofOther, int status, String expected) throws IOException {
        rig.edge().activate(routes(Map.of(hosts, HERE, OTHER, ofOther)));
        visit(HOST, PAGE);
        visit(OTHER, PAGE);
        version = "new";

        assertThat(rig.ask("PURGE", "varnish:6081", PAGE)).startsWith("HTTP/1.1 " + status);
        assertThat(List.of(visit(HOST, PAGE), visit(OTHER, PAGE))).containsOnly(expected);
    }

    @Test
    void aLocalWikiMayPurgeOnlySinglePagesOnLocalhost() throws IOException {
        rig.edge().activate(routes(Map.of("*", "")));
        String local = "localhost:8088";
        visit(local, PAGE);
        visit(local, "/about");
        visit(HOST, PAGE);
        version = "new";

        for (String path : List.of(PAGE, "/", "/.*")) {
            assertThat(rig.ask("PURGE", local, path, MEDIAWIKI)).contains("Purged pages");
        }
        assertThat(
                        List.of(
                                rig.ask("PURGE", HOST, PAGE, MEDIAWIKI),
                                rig.ask("BAN", local, "/", MEDIAWIKI),
                                rig.ask("PURGE", local, "/purgeall", MEDIAWIKI),
                                rig.ask("PURGE", local, "/", MEDIAWIKI, "xkey: a"),
                                rig.ask(
                                        "PURGE",
                                        local,
                                        "/",
                                        MEDIAWIKI,
                                        "X-Forwarded-For: 10.0.0.9")))
                .allMatch(response -> response.startsWith("HTTP/1.1 405"));
        assertThat(visit(local, PAGE)).isEqualTo("new");
        assertThat(List.of(visit(local, "/about"), visit(HOST, PAGE))).containsOnly("old");
    }

    @Test
    void localPurgesWithoutPermissionCannotFillTheLog() throws IOException {
        rig.edge().activate(routes(Map.of("*", "")));
        String path = "/" + ",!".repeat(1000);
        // Fewer purges than the burst of 500, but each one counts twice because of its length.
        for (int i = 0; i < 250; i++) {
            rig.ask("PURGE", "localhost", path + i, MEDIAWIKI);
        }
        assertThat(rig.ask("PURGE", "localhost", PAGE, MEDIAWIKI))
                .startsWith("HTTP/1.1 429")
                .contains("purge-from");
        assertThat(rig.edge().refusedPurges()).hasSize(1);

        rig.pass(Duration.ofMinutes(1));
        assertThat(rig.ask("PURGE", "localhost", PAGE, MEDIAWIKI)).startsWith("HTTP/1.1 200");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache.web.svc", "cache.web.svc.cluster.local", "host.docker.internal"})
    void anInternalNameStandsForTheNode(String node) throws IOException {
        rig.edge().activate(routes(Map.of("*", HERE)));
        visit(HOST, PAGE);
        version = "new";

        assertThat(rig.ask("PURGE", node, PAGE)).startsWith("HTTP/1.1 200");
        assertThat(visit(HOST, PAGE)).isEqualTo("new");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Uber-Trace-Id",
                "Request-Id",
                "X-Span-Id",
                "X-Envoy-Peer-Metadata",
                "L5d-Dst-Canonical",
                "Sw8",
                "Date"
            })
    void ignoresTheHeadersOfTracersAndServiceMeshes(String name) throws IOException {
        assertThat(rig.ask("PURGE", HOST, PAGE, name + ": 1")).startsWith("HTTP/1.1 200");
    }

    @Test
    void aMissingSettingIsReportedForAnHourOrUntilTheRoutesChange() throws IOException {
        rig.ask("PURGE", OTHER, PAGE);
        rig.ask("BAN", OTHER, PAGE);
        assertThat(rig.edge().refusedPurges())
                .map(Refusal::hint)
                .singleElement()
                .asString()
                .contains("purge-from: \"127.0.0.1\"", OTHER);
        rig.pass(Duration.ofHours(1));
        assertThat(rig.edge().refusedPurges()).isEmpty();

        rig.ask("PURGE", OTHER, PAGE);
        rig.edge().activate(routes(Map.of(OTHER, HERE)));
        assertThat(rig.edge().refusedPurges()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "NO_LEADER, /blog/post, new",
        "TIMEOUT, /blog/*, new",
        "OVERLOADED, /blog/post, new",
        "REJECTED, /blog/post, old"
    })
    void retriesAFailedPurgeUnlessTheClusterRejectedIt(
            Cluster.Reason reason, String target, String expected) throws IOException {
        restartInCluster();
        visit(HOST, PAGE);
        visit(HOST, "/about");
        version = "new";
        rig.cluster().rejectPurges(new Cluster.Outcome.Unknown(reason, "the purge failed"));
        assertThat(rig.ask("PURGE", HOST, target))
                .startsWith("HTTP/1.1 503")
                .contains(expected.equals("new") ? "outcome is unknown" : "Nothing was changed");
        rig.pass(Duration.ofSeconds(10));

        rig.cluster().rejectPurges(null);
        rig.pass(Duration.ofSeconds(2));
        assertThat(visit(HOST, PAGE)).isEqualTo(expected);
        assertThat(visit(HOST, "/about")).isEqualTo("old");
    }

    @Test
    void aRetryWaitsUntilThePurgeTableHasRoom() throws IOException {
        restartInCluster();
        visit(HOST, PAGE);
        version = "new";
        rig.holdWorkers("");
        for (int i = 0; !rig.cluster().activePurges().isNearlyFull(); i++) {
            rig.cluster().apply(new Purge(Purge.Target.TAGS, List.of("tag-" + i), false));
        }
        assertThat(rig.ask("PURGE", HOST, "/blog/*")).startsWith("HTTP/1.1 503");
        rig.pass(Duration.ofSeconds(10));
        assertThat(rig.cluster().submitted()).isEmpty();

        rig.releaseWorkers();
        rig.pass(Duration.ofSeconds(10));
        assertThat(visit(HOST, PAGE)).isEqualTo("new");
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void warnsIfItStopsBeforeARetryHasSucceeded(boolean recovers, int warnings) throws IOException {
        restartInCluster();
        rig.cluster()
                .rejectPurges(new Cluster.Outcome.Unknown(Cluster.Reason.NO_LEADER, "no leader"));
        rig.ask("PURGE", HOST, PAGE);
        if (recovers) {
            rig.cluster().rejectPurges(null);
        }
        rig.pass(Duration.ofSeconds(2));

        Logger logger = (Logger) LoggerFactory.getLogger(Invalidator.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        Level level = logger.getLevel();
        logger.setLevel(Level.WARN);
        try {
            restartInCluster();
        } finally {
            logger.setLevel(level);
            logger.detachAppender(log);
        }
        assertThat(log.list)
                .filteredOn(line -> line.getMessage().contains("is stopping"))
                .hasSize(warnings);
    }

    /** Restarts the node in a cluster whose replies the test controls. */
    private void restartInCluster() throws IOException {
        rig.close();
        rig =
                VirtualEdge.start(
                        folder, routes(Map.of(HOST, HERE)), edge -> new FakeCluster(edge::apply));
        useSiteListener();
    }

    private static List<Row> rows() throws IOException {
        List<Row> rows = new ArrayList<>();
        List<String> response = new ArrayList<>();
        List<String> request = new ArrayList<>();
        String client = "";
        try (InputStream in = PurgeDialects.class.getResourceAsStream("purge-dialects.txt")) {
            for (String line :
                    new String(Objects.requireNonNull(in).readAllBytes(), UTF_8).lines().toList()) {
                String[] words = line.split(" +", 2);
                switch (words[0]) {
                    case "", "#", "source" -> {}
                    case "client" -> {
                        client = words[1];
                        response.clear();
                    }
                    case "response" -> response.add(words[1]);
                    case "purges" -> {
                        rows.add(
                                new Row(
                                        client,
                                        List.copyOf(response),
                                        List.copyOf(request),
                                        words[1]));
                        request.clear();
                    }
                    default -> request.add(words[1]);
                }
            }
        }
        return rows;
    }

    private static String tableRow(String client, List<Row> rows) {
        return "| %s | %s | %s | %s |\n"
                .formatted(
                        client,
                        names(rows.stream().flatMap(row -> row.response.stream())),
                        names(rows.stream().map(row -> row.request.getFirst())),
                        rows.stream()
                                .map(row -> row.effect.replace("the ", ""))
                                .distinct()
                                .collect(joining(", ")));
    }

    /** Lists the names of headers, or the methods of request lines. */
    private static String names(Stream<String> lines) {
        return lines.map(line -> "`" + line.split("[: ]", 2)[0] + "`")
                .distinct()
                .collect(joining(", "));
    }

    /**
     * Returns a site for each host, with the given purge-from address. The test's own address is a
     * trusted proxy, so that it can act as other clients.
     */
    private Routes routes(Map<String, String> purgeFrom) {
        Map<String, Site> sites = new HashMap<>();
        purgeFrom.forEach((host, address) -> {
            List<AddressRange> permitted =
                    address.isEmpty() ? List.of() : List.of(AddressRange.parse(address));
            Rule rule =
                    Rules.of(Glob.of("**"), List.of(origin.address()))
                            .with(RouteKey.PURGE_FROM, permitted);
            sites.put(
                    host,
                    new Site(List.of(host), servesHttp, false, List.of(rule), Listener.DEFAULTS));
        });
        return new Routes(new HostMap<>(sites), List.of(), List.of(AddressRange.parse(HERE)));
    }

    private String response(String target) {
        String tags =
                target.equals(PAGE)
                        ? tagsOfPage.stream().map(line -> line + "\r\n").collect(joining())
                        : "";
        return "HTTP/1.1 200 OK\r\n"
                + "Cache-Control: public, s-maxage=86400\r\n"
                + "Vary: Accept-Language\r\n"
                + tags
                + "Content-Length: 3\r\n\r\n"
                + version;
    }

    private String visit(String host, String path, String... headers) throws IOException {
        String response = rig.ask("GET", host, path, headers);
        return response.substring(response.indexOf("\r\n\r\n") + 4);
    }

    private String send(List<String> request, String... more) throws IOException {
        String[] line = request.getFirst().split(" ", 2);
        String toNode = "Host: " + NODE;
        String[] headers =
                Stream.concat(request.stream().skip(1), Stream.of(more))
                        .filter(each -> !each.equals(toNode))
                        .toArray(String[]::new);
        return rig.ask(line[0], request.contains(toNode) ? NODE : HOST, line[1], headers);
    }
}
