package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.neurocache.base.Sha256;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.admin.PredictionReport;
import io.neurocache.cluster.admin.PredictionReport.Checked;
import io.neurocache.cluster.admin.PredictionReport.Gain;
import io.neurocache.cluster.client.FakeServer;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.status.HealthTest;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands that read what a node reports over HTTP, against a node with fixed pages. */
class NodeCommandsIT {
    private static final String OBJECT =
            "{\"key\":\"a\",\"size\":10,\"hash\":\"0f0f0f0f\",\"expires_ms\":60000,\"requests\":7,\"edges\":[1,3],\"upload\":true}";

    @TempDir Path folder;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, String> environment = new HashMap<>();

    /** The response bodies, keyed by path without the query string. */
    private final Map<String, String> pages = new ConcurrentHashMap<>();

    /** The pages whose status is not 200. */
    private final Map<String, Integer> statuses = new ConcurrentHashMap<>();

    private final List<String> methods = new ArrayList<>();

    private final List<String> targets = new ArrayList<>();
    private final List<String> bodies = new ArrayList<>();
    private final List<String> credentials = new ArrayList<>();
    private HttpServer edge;
    private FakeServer raft;
    private volatile Predicate<Request> denied = _ -> false;

    @BeforeEach
    void start() throws IOException {
        pages.put("/admin/sites", "{\"sites\":[]}");
        edge = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        edge.createContext(
                "/",
                exchange -> {
                    targets.add(exchange.getRequestURI().toString());
                    methods.add(exchange.getRequestMethod());
                    credentials.add(exchange.getRequestHeaders().getFirst("Authorization"));
                    bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                    String page = pages.get(exchange.getRequestURI().getPath());
                    byte[] body = page == null ? new byte[0] : page.getBytes(UTF_8);
                    int status = statuses.getOrDefault(exchange.getRequestURI().getPath(), 200);
                    exchange.sendResponseHeaders(page == null ? 404 : status, 0);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        edge.start();
        raft = new FakeServer(request -> Optional.of(reply(request)));
    }

    @AfterEach
    void stop() throws IOException {
        edge.stop(0);
        raft.close();
    }

    private String address() {
        return "127.0.0.1:" + edge.getAddress().getPort();
    }

    private Reply reply(Request request) {
        if (denied.test(request)) {
            return new Reply.Failed(ErrorCode.UNAUTHORIZED, "this needs a credential");
        }
        return switch (request) {
            case LeaseRequest.Fence _ -> new Reply.Written(9);
            case ServerRequest.Members _ ->
                    new Reply.Members(
                            List.of(
                                    new Reply.Member(
                                            1,
                                            raft.endpoint().toString(),
                                            address(),
                                            Reply.MemberKind.VOTER,
                                            false)));
            case ServerRequest.Status _ -> new Reply.Status(HealthTest.status(1, "leader"));
            case KvRequest.Get _ -> new Reply.Found(ByteString.utf8("3 it needs a restart"), 1);
            case EdgeRequest.Prefetch _, KvRequest.Put _ -> new Reply.Written(1);

            default -> new Reply.Done();
        };
    }

    private int run(String... args) {
        String[] all = Arrays.copyOf(args, args.length + 2);
        all[args.length] = "--endpoints";
        all[args.length + 1] = raft.endpoint().toString();
        return TestNeuroctl.create(
                        InputStream.nullInputStream(),
                        out,
                        new PrintStream(err, true),
                        Io.Terminals.NONE,
                        environment)
                .run(List.of(all));
    }

    @Test
    void printsTheArchiveOldestFirstWithoutDuplicates() {
        String open =
"""
"id":"a","kind":"incident","since":2000,"until":3000,"open":true,"text":"A.","note":"Look.","nodes":[1,2]\
""";
        String ended = open.replace("true", "false") + ",\"errors\":253";
        String purge =
"""
"id":"b","kind":"purge","since":4000,"until":4000,"open":false,"text":"Purged \\u001b[2J","note":"",\
"nodes":[1]\
""";
        pages.put("/wire/history", "");
        pages.put("/admin/events", "{\"events\":[{" + purge + "},{" + open + "}]}");
        pages.put(
                "/wire",
                Stream.of(open, purge, ended, ended)
                        .map(each -> "event: archived\ndata: {" + each + "}\n\n")
                        .collect(Collectors.joining()));
        assertEquals(4, run("events"), "the stream ended");
        List<String> lines = out.toString(UTF_8).lines().toList();
        assertEquals(3, lines.size(), out::toString);
        assertThat(lines.get(0)).endsWith("incident  A. Still ongoing. Look. (seen by n1, n2)");
        assertThat(lines.get(1)).endsWith("purge     Purged \\u001b[2J");
        assertThat(lines.get(2)).contains("A. Visitors got 253 errors. Ended at 19");
        pages.put("/wire", "event: archived\ndata: {" + ended + ",\"interrupted\":true}\n\n");
        assertEquals(4, run("events"), "the stream ended");
        assertThat(out.toString(UTF_8)).contains("253 errors. Last reported at 19");

        assertEquals(
                0,
                run(
                        "events",
                        "--types",
                        "incident",
                        "--since",
                        "1970-01-01T00:00:02.500Z",
                        "--until",
                        "1970-01-01T00:00:09Z"));
        assertEquals(
                "/admin/events?kinds=incident&from=2500&to=9000&limit=4000", targets.getLast());
    }

    @Test
    void theJournalIsPrintedForAPeriod() {
        // The period runs from half an hour ago to half an hour from now, so its end time could
        // mean either today or yesterday.
        LocalTime now = LocalTime.now(ZoneId.systemDefault());
        long millis = System.currentTimeMillis();
        pages.put(
                "/wire/history",
                "{\"seq\":1,\"type\":\"reload\",\"t\":" + millis + ",\"node\":1,\"ok\":true}\n");
        out.reset();
        String since = now.minusMinutes(30).toString().substring(0, 5);
        String until = now.plusMinutes(30).toString().substring(0, 5);
        assertEquals(0, run("events", "--journal", "--since", since, "--until", until));
        assertEquals(1, out.toString(UTF_8).lines().count(), err::toString);
        assertEquals(2, run("events", "--since", "yesterday"));
        assertEquals(0, run("events", "--journal", "--since", "1h30m", "--until", "1 hour"));
        assertEquals(2, run("events", "--since", "10M"));
        assertEquals(2, run("events", "--journal", "--since", "1h", "--until", "2h"));
        assertThat(err.toString(UTF_8)).contains("--until 2h is earlier than --since 1h");
        assertEquals(2, run("events", "--types", "a b"));
    }

    @Test
    void aPendingPurgeHasItsOwnExitCodeOrIsWaitedFor() {
        String pending =
                "{\"index\":17,\"pending\":[{\"node\":7,\"until\":\"2030-01-01T00:00:00Z\"}]}";
        pages.put("/purge", pending);
        statuses.put("/purge", 202);
        assertEquals(8, run("cache", "purge", "a", "--json"));
        assertEquals(pending + "\n", out.toString(UTF_8));
        assertThat(err.toString(UTF_8)).as(err::toString).contains("n7 until 2030-01-01T00:00:00Z");

        pages.put("/purge/17", "{\"index\":17,\"pending\":[]}");
        targets.clear();
        assertEquals(0, run("cache", "purge", "a", "--wait"), err::toString);
        assertEquals(List.of("/health", "/purge", "/health", "/purge/17"), targets);
        assertThat(err.toString(UTF_8)).as(err::toString).endsWith("purged on all nodes\n");
    }

    @Test
    void refusesToFenceAHungNodeThatAcceptsConnections() {
        edge.createContext("/health", _ -> {});
        assertEquals(1, run("cluster", "fence", "1"), err::toString);
        assertThat(err.toString(UTF_8)).contains("is still responding");
    }

    @Test
    void fenceNamesTheDeadNodeToTheLeader() {
        assertEquals(0, run("cluster", "fence", "7"), err::toString);
        assertEquals(
                7, assertInstanceOf(LeaseRequest.Fence.class, raft.requests().getLast()).member());
    }

    @Test
    void sendsUrlPurgesThroughAnEdge() {
        pages.put("/purge", "{\"index\":17,\"found\":true}");
        assertEquals(0, run("cache", "purge", "https://example.com/a?utm_source=x", "img/b"));
        assertEquals("purged on all nodes\n", err.toString(UTF_8));
        assertEquals(0, run("cache", "purge", "--tag", "a", "--tag", "b", "--soft"));
        assertThat(err.toString(UTF_8))
                .contains("no object count is available when purging by tag");
        assertEquals(List.of("GET", "POST", "GET", "POST"), methods);
        assertEquals(
                List.of(
                        "",
                        "{\"soft\":false,\"keys\":[\"https://example.com/a?utm_source=x\",\"img/b\"]}",
                        "",
                        "{\"soft\":true,\"tags\":[\"a\",\"b\"]}"),
                bodies);
        assertFalse(
                raft.requests().stream().anyMatch(EdgeRequest.Purge.class::isInstance),
                "the Raft port does not know the routes");

        pages.put("/purge", "{\"index\":18,\"found\":false}");
        err.reset();
        assertEquals(3, run("cache", "purge", "none"));
        assertThat(err.toString(UTF_8)).as(err::toString).doesNotContain("purged on all nodes");
        pages.put("/purge", "{\"ok\":true}");
        assertEquals(1, run("cache", "purge", "none"), "an origin's response confirms nothing");
        statuses.put("/purge", 503);
        assertEquals(4, run("cache", "purge", "none"));
        // Ambiguous or invalid arguments are rejected before a request is sent.
        targets.clear();
        assertEquals(2, run("cache", "purge"));
        assertEquals(2, run("cache", "purge", "a", "--all"));
        assertEquals(List.of(), targets);
        statuses.put("/purge", 400);
        assertEquals(2, run("cache", "purge", "/img/*"));
        assertThat(err.toString(UTF_8).lines()).last().asString().contains("help", "cache purge");
    }

    @Test
    void listsObjectsAndNamesTheNodesThatDidNotReply() {
        pages.put(
                "/admin/objects",
                "{\"objects\":[" + OBJECT + "],\"more\":true,\"missing_nodes\":[2,4]}");
        assertEquals(0, run("cache", "ls", "/a*", "--after", "0", "--limit", "1"));
        assertEquals(
                List.of(
                        "/admin/sites",
                        "/admin/objects?prefix=%2Fa*&after=0&limit=1&timeout=40000"),
                targets);
        assertEquals("a\t10\tn1,n3\t7\t0f0f0f0f\n", out.toString(UTF_8));
        assertThat(err.toString(UTF_8)).as(err::toString).contains("n2,n4 did not reply");
        assertThat(err.toString(UTF_8)).as(err::toString).contains("continue with --after \"a\"");
    }

    @Test
    void reportsNotFoundOnlyIfAllNodesReply() {
        assertEquals(3, run("cache", "stat", "a"));
        pages.put("/admin/object", OBJECT.replace("}", ",\"missing_nodes\":[2]}"));
        assertEquals(0, run("cache", "stat", "a", "--json"));
        assertEquals(OBJECT + "\n", out.toString(UTF_8));
        assertThat(err.toString(UTF_8)).as(err::toString).contains("n2 did not reply");
        statuses.put("/admin/object", 504);
        assertEquals(4, run("cache", "stat", "a"));
    }

    @Test
    void topShowsCachedPagesFirstAndEscapesClientInput() {
        pages.put(
                "/admin/traffic",
                """
                {"seconds":3300,"estimated":true,"missing_nodes":[2],
                 "sites":[{"site":"a.example","requests":1000,"cached":999,"origin":4,"errors":1,
                   "pages":{"requests":9,"views":3,"cached":2,"obstacle":
                     {"site":"a.example","title":"Cookie \\u001b","text":"Fix it."}},
                   "bytes":3221225472,"saved_bytes":1288490189,"saved_ms":2460000,"hosts":[
                   {"host":"a.example","certificate":"until May","expires_ms":5},
                   {"host":"www.a.example","certificate":"until April","expires_ms":4}]},{"site":"b.example","pages":{}},
                   {"site":"bucket.example","requests":12,"cached":9,"misses":1,"pages":{}}],
                 "agents":[{"name":"x\\u001b[2J","requests":7,"origin":6,"bytes":900,"origin_ms":80}]}
                """);
        pages.put(
                "/admin/findings",
                """
                {"findings":[{"title":"A scraper","text":"It is x\\u001b[2J.","fixes":[
                  {"label":"Block","saving":"Saves.","risk":"Breaks.","command":"neuroctl site set"}]}]}
                """);
        assertEquals(0, run("top", "a.example", "--by", "origin", "--only", "url=http://a/b=c"));
        assertEquals(
                List.of(
                        "/admin/traffic?site=a.example&window=1h&by=origin&limit=5&url=http%3A%2F%2Fa%2Fb%3Dc",
                        "/admin/findings?site=a.example"),
                targets);
        assertEquals(
                """
                SITE            CACHED VIEWS              BYTES    CACHED BYTES  TIME SAVED  REQUESTS  CACHED  TO ORIGIN  ERRORS  CERTIFICATE
                a.example       66 % (2 of 3 page views)  3.0 GiB  1.2 GiB       41 min      1000      999     4          1       until April
                b.example       no page views             0 B      0 B           -           0         0       0          0       -
                bucket.example  90 % (9 of 10 requests)   0 B      0 B           -           12        9       0          0       -

                Largest obstacle for a.example: Cookie \\u001b
                  Fix it.

                A scraper
                  It is x\\u001b[2J.
                  Block: Saves. Breaks.
                    neuroctl site set

                REQUESTS  CACHED  ORIGIN  ERRORS  BYTES  TIME   USER AGENT
                7         0       6       0       900 B  80 ms  x\\u001b[2J
                """,
                out.toString(UTF_8));
        assertThat(err.toString(UTF_8))
                .as(err::toString)
                .contains("the lists cover the last 55 min and are estimated");
        assertThat(err.toString(UTF_8)).as(err::toString).contains("n2 did not reply");
        assertEquals(0, run("top", "--json"));
        assertTrue(
                out.toString(UTF_8).matches("(?s).*\\{\"seconds\":3300,.*\"findings\":\\[\\{.*"),
                out::toString);
        assertEquals(0, run("top", "bücher.example", "--last", "1 day"), err::toString);
        assertThat(targets).anyMatch(each -> each.contains("xn--bcher-kva.example&window=24h"));
        assertEquals(2, run("top", "--last", "2h"));
        assertEquals(2, run("top", "-n", "0"));
        assertEquals(2, run("top", "--only", "colour=red"));

        assertEquals(0, run("site", "list"));
        assertThat(out.toString(UTF_8))
                .contains("www.a.example  66 % (2 of 3 page views)", "Cookie \\u001b\n  Fix it.");
    }

    @Test
    void topOfAnUnknownSitePointsToTheListOfSites() {
        assertEquals(3, run("top", "b.example"), err::toString);
        assertThat(err.toString(UTF_8)).as(err::toString).contains("hint: run neuroctl site list");
    }

    @Test
    void purgingPagesNeedsNoConfirmation() {
        pages.put("/purge", "{\"index\":17}");
        assertEquals(2, run("cache", "purge", "--pages", "a.example", "--dry-run"));
        assertEquals(0, run("cache", "purge", "--pages", "a.example"));
        assertEquals("{\"soft\":false,\"pages\":\"a.example\"}", bodies.getLast());
    }

    @Test
    void aPurgeCanBeLimitedToASite() {
        pages.put("/purge", "{\"index\":17}");
        assertEquals(2, run("cache", "purge", "--all", "--site", "a.example"));
        assertThat(err.toString(UTF_8)).contains("everything of a.example would be purged");
        assertEquals(2, run("cache", "purge", "--tag", "t", "--site", ""));
        assertEquals(0, run("cache", "purge", "--tag", "t", "--site", "a.example"));
        assertEquals("{\"soft\":false,\"tags\":[\"t\"],\"site\":\"a.example\"}", bodies.getLast());
        pages.put("/admin/purge", "{\"objects\":1,\"complete\":true}");
        assertEquals(0, run("cache", "purge", "--prefix=img/", "--site=a.example", "--dry-run"));
        assertEquals("/admin/purge?prefix=img%2F&site=a.example", targets.getLast());
    }

    @Test
    void purgingAPrefixShowsTheCountAndNeedsConfirmation() {
        pages.put("/purge", "{\"index\":17}");
        pages.put("/admin/purge", "{\"objects\":1,\"complete\":true}");
        assertEquals(2, run("cache", "purge", "--prefix", "img/"));
        assertThat(err.toString(UTF_8)).as(err::toString).contains("1 object would be purged");
        assertEquals(2, run("cache", "purge", "--all"));
        assertEquals(0, run("cache", "purge", "a", "b c", "--dry-run"));
        assertEquals("2 objects would be purged\n", out.toString(UTF_8));
        assertEquals(
                List.of(
                        "/health",
                        "/admin/purge?prefix=img%2F",
                        "/health",
                        "/admin/purge?prefix=https%3A%2F%2F*",
                        "/health",
                        "/admin/purge?key=a",
                        "/admin/purge?key=b+c"),
                targets);

        assertEquals(2, run("cache", "purge", "--prefix", "img/", "--soft"));
        assertThat(err.toString(UTF_8))
                .contains("any that were stored with cache put would be deleted");
        assertEquals(0, run("cache", "purge", "--prefix", "img/", "--soft", "--yes"));
        assertEquals("{\"soft\":true,\"prefix\":\"img/\"}", bodies.getLast());
        pages.put("/admin/purge", "{\"objects\":0,\"complete\":false,\"missing_nodes\":[2]}");
        assertEquals(2, run("cache", "purge", "--all"), "n2 may have objects");
        pages.put("/admin/purge", "{\"objects\":100000,\"complete\":false}");
        assertEquals(0, run("cache", "purge", "--all", "--yes"));
        assertEquals("{\"soft\":false,\"prefix\":\"https://*\"}", bodies.getLast());
        assertThat(err.toString(UTF_8))
                .as(err::toString)
                .endsWith("purged on all nodes: at least 100000 objects\n");
    }

    @Test
    void purgingAllDeletesUploadsOnlyIfAskedTo() {
        pages.put("/purge", "{\"index\":17}");
        pages.put("/admin/purge", "{\"objects\":1,\"complete\":true}");
        assertEquals(2, run("cache", "purge", "--all", "--soft"));
        assertThat(err.toString(UTF_8)).contains("/cache/ would be kept").doesNotContain("deleted");
        assertEquals(2, run("cache", "purge", "--all", "--uploads"));
        assertThat(err.toString(UTF_8)).contains("including all uploads");
        assertEquals("/admin/purge?all=true", targets.getLast());
        assertEquals(2, run("cache", "purge", "--uploads", "--yes"));
        assertEquals(2, run("cache", "purge", "--prefix", "a/", "--uploads", "--yes"));
        assertThat(targets).doesNotContain("/purge");

        assertEquals(0, run("cache", "purge", "--all", "--uploads", "--yes"));
        assertEquals("{\"soft\":false,\"all\":true}", bodies.getLast());
    }

    @Test
    void aListThatIsTypedAsOneTagIsNotPurgedInSilence() {
        pages.put("/purge", "{\"index\":17}");
        assertEquals(2, run("cache", "purge", "--tag", "a", "--tag", "b,c"));
        assertThat(err.toString(UTF_8)).contains("\"b,c\"", "--tag product-17 --tag shoes");
        assertThat(targets).isEmpty();

        assertEquals(0, run("cache", "purge", "--tag", "red shoes"));
        assertThat(err.toString(UTF_8)).contains("warning: \"red shoes\" counts as one tag");
        assertEquals("{\"soft\":false,\"tags\":[\"red shoes\"]}", bodies.getLast());
    }

    @Test
    void newEventsFollowPastOnesAndAreRecorded() throws IOException {
        pages.put(
                "/wire/history",
                "{\"seq\":7,\"type\":\"reload\",\"t\":1,\"node\":1,\"ok\":true}\n");
        pages.put(
                "/wire",
                """
                retry: 1000

                event: leader
                id: 8
                data: {"t":2,"node":2,"id":2,"term":7}

                event: hit
                id: 9
                data: {"t":3,"node":2,"count":5}

                """);
        Path file = folder.resolve("outage.ndjson");
        assertEquals(
                4,
                run("events", "--journal", "--types", "leader", "--record", file.toString()),
                "the stream ended");
        assertThat(targets).contains("/wire?types=&after=7");
        assertThat(out.toString(UTF_8)).as(out::toString).endsWith("n2   leader     id=2 term=7\n");
        assertEquals(
                List.of(
                        "{\"neurocache\":\"recording\",\"v\":1}",
                        "{\"seq\":7,\"type\":\"reload\",\"t\":1,\"node\":1,\"ok\":true}",
                        "{\"seq\":8,\"type\":\"leader\",\"t\":2,\"node\":2,\"id\":2,\"term\":7}",
                        "{\"seq\":9,\"type\":\"hit\",\"t\":3,\"node\":2,\"count\":5}"),
                Files.readAllLines(file));
    }

    @Test
    void reportsAWrongPort() throws IOException {
        pages.put("/health/live", "{}");
        // Warm up the server, because its first response may exceed the probe's half-second
        // timeout.
        URI.create("http://" + address() + "/health/live").toURL().openStream().close();
        String[] get = {"get", "a", "--timeout", "300ms", "--endpoints", address()};
        Neuroctl program =
                TestNeuroctl.create(
                        InputStream.nullInputStream(),
                        out,
                        new PrintStream(err, true),
                        Io.Terminals.NONE,
                        environment);
        assertEquals(1, program.run(List.of(get)));
        assertThat(err.toString(UTF_8))
                .as(err::toString)
                .startsWith("error: " + address() + " is the HTTP port\n");
        err.reset();
        try (ServerSocket raftPort = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> closeAll(raftPort));
            String port = "127.0.0.1:" + raftPort.getLocalPort();
            assertEquals(1, run("cache", "get", "a", "--edge", port));
        }
        assertThat(err.toString(UTF_8)).as(err::toString).contains("use the HTTP port");
    }

    /** Closes connections, as a Raft port does when a request is too long. */
    private static void closeAll(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                socket.getInputStream().read(new byte[1000]);
            } catch (IOException _) {
                // The test has ended.
            }
        }
    }

    @Test
    void onlyATerminalSeesTheProgressOfALongTransfer() {
        pages.put("/cache/large", "x".repeat(3 << 20));
        Path file = folder.resolve("large");
        String[] get = {
            "cache", "get", "large", "--edge", address(), "--out", file.toString(), "-q"
        };
        for (String[] words : List.of(get, Arrays.copyOf(get, get.length - 1))) {
            TestNeuroctl.create(
                            InputStream.nullInputStream(),
                            out,
                            new PrintStream(err, true),
                            new Io.Terminals(false, false, true),
                            environment)
                    .run(List.of(words));
            boolean isQuiet = words.length == get.length;
            assertEquals(!isQuiet, err.toString(UTF_8).contains(" MiB"), err::toString);
        }
        err.reset();
        assertEquals(
                0, run("cache", "get", "large", "--edge", address(), "--out", file.toString()));
        assertThat(err.toString(UTF_8)).as(err::toString).doesNotContain("MiB");
    }

    @Test
    void reportsOfNodesArePrinted() {
        pages.put("/metrics.json", "{\"tls\":{\"certificate_left_s\":{\"node\":60}}}");
        pages.put(
                "/admin/slab",
                "{\"classes\":[{\"class_bytes\":64,\"pages\":1,\"slots\":9,\"used_slots\":2}]}");
        assertEquals(0, run("cert", "show"));
        assertEquals("NODE  HOST  SECONDS_LEFT\nn1    node  60\n", out.toString(UTF_8));

        out.reset();
        assertEquals(0, run("cache", "slabs"));
        assertThat(out.toString(UTF_8))
                .as(out::toString)
                .endsWith("64 B           1      9      2\n");
        out.reset();
        pages.put("/admin/link", "{\"path\":\"/ui/#code=nc_a\",\"needs_own_host\":false}");
        assertEquals(0, run("ui"));
        assertEquals("http://" + address() + "/ui/#code=nc_a\n", out.toString(UTF_8));
    }

    @Test
    void learnedCookiesAreListedAndCleared() {
        pages.put(
                "/admin/cookies",
                "{\"sites\":[{\"site\":\"a\",\"names\":[\"vip\"],\"overflowed\":true}]}");
        pages.put("/admin/cookies/clear", "{}");
        assertEquals(0, run("site", "cookies"), err::toString);
        assertThat(out.toString(UTF_8)).contains("all cookies count: vip");
        assertThat(methods).doesNotContain("POST");

        assertEquals(0, run("site", "cookies", "--clear", "a", "--yes"), err::toString);
        assertThat(methods).contains("POST");
    }

    @Test
    void aReloadShowsTheErrorsOfEachNode() {
        pages.put("/admin/reload", "The new configuration is active.\n");
        assertEquals(0, run("config", "reload"), err::toString);
        assertEquals(address() + ": The new configuration is active.\n", out.toString(UTF_8));
        assertEquals(List.of("POST"), methods);

        pages.put("/admin/reload", "origins.yaml:1:28: unknown key \"orign\"\n");
        statuses.put("/admin/reload", 400);
        out.reset();
        assertEquals(1, run("config", "reload", "--all"));
        assertEquals("n1: origins.yaml:1:28: unknown key \"orign\"\n", out.toString(UTF_8));
        assertThat(err.toString(UTF_8)).as(err::toString).contains("is not fully active");
        out.reset();
        assertEquals(1, run("config", "reload", "--all", "--json"));
        assertEquals(
                "{\"nodes\":[{\"node\":\"n1\",\"ok\":false,"
                        + "\"message\":\"origins.yaml:1:28: unknown key \\\"orign\\\"\"}]}\n",
                out.toString(UTF_8));
        edge.stop(0);
        assertEquals(4, run("config", "reload", "--all"), "the node does not respond");
        assertEquals(2, run("config", "reload", "--all", "--edge", address()));
    }

    private void reportPrediction(boolean isOn, @Nullable Double hits, @Nullable Double lruHits) {
        var mechanisms =
                new TreeMap<>(Map.of("refresh", new Gain(10, 20), "stale", new Gain(5, 4)));
        var forecasts =
                Map.of(
                        "0-20",
                        new Checked(0, 0, 0, null, null),
                        "20-40",
                        new Checked(10, 2.5, 3, 0.25, 0.3));
        var total =
                new PredictionReport.Totals(
                        mechanisms, new Gain(15, 24), forecasts, 480, 390, 100, 70, 2, 4, 0);
        var node =
                new PredictionReport.Node(
                        "n1", isOn, "rate", "no library", "ppo", hits, lruHits, 7.0);
        var report =
                new PredictionReport(total, 3600, Map.of("shop", 90.0), List.of(node), List.of(2));
        pages.put("/admin/prediction", AdminJson.write(report));
    }

    @Test
    void statusReportsPredictionSavings() {
        reportPrediction(true, null, null);
        assertEquals(0, run("predict", "status"), err::toString);
        assertEquals(
                """
                Warm pages: 390 of 480

                Since the nodes started:
                MECHANISM   WAITS_AVOIDED  ORIGIN_REQUESTS
                refresh     10             20
                stale       5              4
                (visitors)  -              70
                (polls)     -              2
                (other)     -              4
                total       15             100

                Forecasts of a visit, compared with what happened:
                CHANCE%  CHECKED  FORECAST%  VISITED%
                20-40    10       25         30

                The time that refreshes have taken during the last day, in minutes:
                ORIGIN  SPENT  ALLOWED
                shop    1.5    60.0

                NODE  PREFETCHING  MODELS  EVICTION  HIT%  LRU_HIT%  UPDATES
                n1    on           rate    ppo       -     -         7
                n1: no library
                """,
                out.toString(UTF_8));
        assertThat(err.toString(UTF_8)).contains("n2 is missing from this report");
        reportPrediction(true, 0.861, 0.8);
        assertEquals(0, run("predict", "status"));
        assertThat(out.toString(UTF_8)).as(out::toString).contains("ppo       86.1  80.0");
        reportPrediction(false, null, null);
        assertEquals(0, run("predict", "status", "--json"));
        assertEquals(0, run("predict", "status"));
        assertThat(out.toString(UTF_8)).as(out::toString).contains("neuroctl predict on");
    }

    @Test
    void prefetchingIsSwitchedForTheWholeCluster() {
        assertEquals(0, run("predict", "off"), err::toString);
        KvRequest.Put put = (KvRequest.Put) raft.requests().getLast();
        assertEquals(ByteString.utf8("neurocache/prefetching"), put.key());
        assertEquals(ByteString.utf8("off"), put.value());
    }

    @Test
    void storesOnlyValidModelsInTheCluster() throws IOException {
        byte[] model =
                ByteBuffer.allocate(39)
                        .put("weights".getBytes(UTF_8))
                        .put(Sha256.of("weights"))
                        .array();
        Path file = Files.write(folder.resolve("own.model"), model);
        assertEquals(0, run("predict", "activate", file.toString()), err::toString);
        KvRequest.Put put = (KvRequest.Put) raft.requests().getLast();
        assertEquals(ByteString.utf8("neurocache/model"), put.key());
        assertEquals(ByteString.wrap(model), put.value());
        for (byte[] other :
                List.of(
                        Arrays.copyOf(model, 38),
                        "origins: []".getBytes(UTF_8),
                        new byte[(1 << 20) + 1])) {
            Files.write(file, other);
            assertEquals(1, run("predict", "activate", file.toString()));
            assertEquals(put, raft.requests().getLast());
        }
    }

    @Test
    void theLastLinesOfTheLogsArePrinted() {
        pages.put("/admin/logs", "{\"last\":4,\"lines\":[\"2 b\",\"1 a\",\"3 c\"]}");
        assertEquals(0, run("logs", "-n2", "--level", "warn"), err::toString);
        assertEquals("2 b\n3 c\n", out.toString(UTF_8));
        assertEquals(List.of("/admin/logs?level=warn&after=0"), targets);
        assertEquals(2, run("logs", "--level", "loud"));
        pages.clear();
        assertEquals(4, run("logs"));
    }

    @Test
    void aPurgeIsNotCountedWithoutAToken() {
        pages.put("/admin/purge", "");
        statuses.put("/admin/purge", 401);
        pages.put("/purge", "{\"index\":1}");
        assertEquals(2, run("cache", "purge", "--all"), "it still needs a confirmation");
        assertEquals(5, run("cache", "purge", "--all", "--dry-run"));
        assertThat(targets).doesNotContain("/purge");
        assertEquals(0, run("cache", "purge", "--all", "--yes"), err::toString);
        assertEquals("/purge", targets.getLast());
    }

    @Test
    void theStatusWithoutATokenShowsOneNodeButNoVerdict() {
        denied = ServerRequest.Members.class::isInstance;
        assertEquals(0, run("status"), err::toString);
        assertTrue(out.toString(UTF_8).matches("NODE .*\nn1 .* leader .*\n"), out::toString);
        assertEquals(5, run("status", "--check"));
        assertEquals(5, run("status", "--json"));
        denied = _ -> true;
        assertEquals(5, run("status"));
    }

    @Test
    void statusLeadsWithThePageViewsOfAllSites() {
        pages.put("/metrics.json", "{\"cache\":{\"requests\":3}}");
        pages.put(
                "/admin/traffic",
                """
                {"missing_nodes":[2],"sites":[{"site":"a.example","hosts":[{}],"cached":900,
                  "pages":{"requests":50,"views":3,"obstacle":{"title":"Cookie \\u001b"}}},
                  {"site":"b.example","hosts":[{}],"pages":{"requests":7,"views":7,"cached":6}}]}
                """);
        assertEquals(0, run("status"), err::toString);
        assertThat(out.toString(UTF_8))
                .startsWith(
                        """
                        60 % of page views came from the cache (6 of 10 in the last 24 hours). This excludes n2.
                        Site a.example: 0 % (0 of 3 page views)
                          Largest obstacle: Cookie \\u001b. Run neuroctl site list for the fix.
                        Site b.example: 85 % (6 of 7 page views)

                        NODE\
                        """);
    }

    @Test
    void statusShowsTheSavedBytesAndTheAdviceForImages() {
        pages.put("/metrics.json", "{\"cache\":{\"requests\":3}}");
        pages.put(
                "/admin/traffic",
                """
                {"sites":[{"site":"a.example","hosts":[{}],"pages":{},"bytes":100,
                  "body_savings":{"compression":1,"deltas":20,"images":300}},
                  {"site":"b.example","hosts":[{}],"pages":{},"bytes":50,
                  "body_savings":{"compression":4},"image_advice":{"title":"Many images",
                  "fixes":[{"saving":"Smaller.","risk":"Lossy.","command":"set images=on"}]}}]}
                """);
        assertEquals(0, run("status"), err::toString);
        assertThat(out.toString(UTF_8))
                .startsWith(
                        """
                        No page views yet.
                        Sent 150 B and saved 325 B: 5 B by compression, 20 B by deltas and 300 B by images.
                        Site a.example: no page views
                          Sent 100 B and saved 321 B: 1 B by compression, 20 B by deltas and 300 B by images.
                        Site b.example: no page views
                          Sent 50 B and saved 4 B: 4 B by compression, 0 B by deltas and 0 B by images.
                          Many images. Smaller.
                          Lossy.
                            set images=on

                        """);
    }

    @Test
    void statusShowsNoPercentageWhileOnlyCrawlersHaveVisited() {
        pages.put("/metrics.json", "{\"cache\":{\"requests\":3}}");
        pages.put(
                "/admin/traffic",
                "{\"sites\":[{\"site\":\"*\",\"misses\":3,\"pages\":{\"requests\":3}}]}");
        assertEquals(0, run("status"), err::toString);
        assertThat(out.toString(UTF_8)).startsWith("No page views yet.\n");
    }

    @Test
    void healthIsUnknownIfANodesProblemsCannotBeRead() {
        pages.put("/metrics.json", "{}");
        assertEquals(0, run("status", "--check"), out::toString);
        statuses.put("/metrics.json", 401);
        assertEquals(5, run("status", "--check"), out::toString);

        edge.stop(0);
        out.reset();
        assertEquals(4, run("status", "--check"), out::toString);
        assertThat(out.toString(UTF_8)).contains("Unknown: cannot check n1 for problems");
        assertEquals(0, run("status", "--json"));
        assertThat(out.toString(UTF_8)).contains("\"healthy\":false");
    }

    @Test
    void predictionIsNotSummarizedIfNoNodeResponds() {
        edge.stop(0);
        assertEquals(4, run("predict", "status"), out::toString);
        assertThat(out.toString(UTF_8)).isEmpty();
    }

    @Test
    void prefetchDoesNotPromiseThatAnythingIsFetched() {
        assertEquals(0, run("cache", "prefetch", "https://unknown.example/"));
        assertThat(err.toString(UTF_8)).contains("neuroctl cache ls").doesNotContain("will fetch");
    }

    @Test
    void deniedRequestExplainsTokenAccess() {
        pages.put("/admin/join", "");
        statuses.put("/admin/join", 401);
        denied = _ -> true;
        for (String line : List.of("join nc1-a@localhost:1 --edge " + address(), "get a")) {
            err.reset();
            assertEquals(5, run(line.split(" ")), err::toString);
            String hint = "(?s).*as the user who started neurod.*NEURO_DATA_DIR.*";
            assertTrue(err.toString(UTF_8).matches(hint), err::toString);
        }
    }

    @Test
    void aTokenIsSentToEdges() throws IOException {
        pages.put("/admin/logs", "{\"last\":0,\"lines\":[]}");
        Path file = Files.writeString(folder.resolve("secret"), "nc_other\n");
        assertEquals(0, run("logs", "--token-file", file.toString()));
        Path own = Files.createDirectories(folder.resolve("data"));
        Files.writeString(own.resolve("local-token"), "nc_own\n");
        Path links = Files.createDirectories(folder.resolve("state/neurocache/nodes"));
        Files.createSymbolicLink(links.resolve("a"), own);
        environment.put("XDG_STATE_HOME", folder.resolve("state").toString());
        int port = edge.getAddress().getPort();
        // Another user could be listening on any address that the node has not bound.
        for (String bound : List.of("127.0.0.1:1", "127.0.0.2:" + port, "127.0.0.1:" + port)) {
            Files.writeString(own.resolve("bound"), bound + ",127.0.0.1:2\n");
            assertEquals(0, run("logs"));
        }
        assertEquals(Arrays.asList("Bearer nc_other", null, null, "Bearer nc_own"), credentials);
        assertEquals(4, run("logs", "--token-file", folder.resolve("none").toString()));
        assertThat(err.toString(UTF_8)).as(err::toString).contains("cannot read the token");
    }

    @Test
    void theMostRequestedPagesOfALogAreFetched() throws IOException {
        String json = "{\"method\":\"%s\",\"host\":\"a.example\",\"uri\":\"%s\",\"status\":%d}%n";
        Path log = folder.resolve("access.log");
        Files.writeString(
                log,
                json.formatted("GET", "/1", 200)
                        + json.formatted("GET", "/2", 200).repeat(2)
                        + json.formatted("GET", "/3", 404)
                        + json.formatted("POST", "/4", 200)
                        + json.formatted("GET", "/metrics", 200)
                                .replace("}", ",\"cache\":\"operator\"}")
                        + "{\"method\":\"GE\n"
                        + json.formatted("GET", "/5?token=REDACTED", 200));
        assertEquals(0, run("cache", "warm", "--from-log", log.toString(), "--dry-run"));
        assertEquals("https://a.example/2\nhttps://a.example/1\n", out.toString(UTF_8));
        assertEquals(0, run("cache", "warm", "--from-log", log.toString(), "--top", "1"));
        EdgeRequest.Prefetch prefetch = (EdgeRequest.Prefetch) raft.requests().getLast();
        assertEquals(List.of(ByteString.utf8("https://a.example/2")), prefetch.keys());

        Files.writeString(
                log,
                "1.2.3.4 - - [23/Dec/2026:14:00:00 +0000] \"GET /x HTTP/1.1\" 200 5 \"-\" \"-\"\n");
        assertEquals(2, run("cache", "warm", "--from-log", log.toString()), "no host in it");
        out.reset();
        String site = "http://b.example";
        assertEquals(
                0, run("cache", "warm", "--from-log", log.toString(), "--site", site, "--dry-run"));
        assertEquals("http://b.example/x\n", out.toString(UTF_8));
    }

    @Test
    void aListFromWindowsIsPurgedAndPrefetchedWithoutItsLineEnds() {
        pages.put("/purge", "{\"index\":17,\"found\":true}");
        assertEquals(0, run("cache", "purge", "\uFEFFhttps://a.example/1\r", "\r"));
        assertThat(bodies.getLast()).contains("\"keys\":[\"https://a.example/1\"]");
        assertEquals(0, run("cache", "prefetch", "\uFEFFhttps://a.example/1\r", "\r"));
        EdgeRequest.Prefetch prefetch = (EdgeRequest.Prefetch) raft.requests().getLast();
        assertEquals(List.of(ByteString.utf8("https://a.example/1")), prefetch.keys());
        assertEquals(2, run("cache", "purge", "https://a.example/caf\uFFFD"));
        assertThat(err.toString(UTF_8)).contains("save that file as UTF-8");
    }

    @Test
    void warmingTakesTheHostsFromAVhostCombinedLog(@TempDir Path logs) throws IOException {
        String line =
                "%s ::1 - - [23/Dec/2026:14:00:00 +0000] \"GET %s HTTP/1.1\" 200 5 \"-\" \"-\"\n";
        Path log =
                Files.writeString(
                        logs.resolve("vhost.log"),
                        line.formatted("a.example:443", "/1")
                                + line.formatted("b.example:80", "/2")
                                + line.formatted("b.example:8443", "/3"));
        assertEquals(0, run("cache", "warm", "--from-log", log.toString(), "--dry-run"));
        assertThat(out.toString(UTF_8).lines())
                .containsExactlyInAnyOrder(
                        "https://a.example/1", "http://b.example/2", "https://b.example:8443/3");
        out.reset();
        String site = "--site=https://b.example";
        assertEquals(0, run("cache", "warm", "--from-log", log.toString(), site, "--dry-run"));
        assertThat(out.toString(UTF_8).lines())
                .containsExactlyInAnyOrder("https://b.example/2", "https://b.example/3");
    }

    @Test
    void rollbackShowsChangesAndNeverAppliesAMissingFile() {
        edge.createContext(
                "/admin/config",
                exchange -> {
                    String query = String.valueOf(exchange.getRequestURI().getQuery());
                    methods.add(exchange.getRequestMethod());
                    String body =
                            switch (exchange.getRequestMethod() + " " + query) {
                                case "PUT dry-run=true" -> "{\"changes\":[\"- ttl: 1h\"]}";
                                case "PUT null" -> "{\"version\":3,\"nodes\":[]}";
                                case "GET version=0" -> "Version 0 would remove all sites.";
                                default -> "sites: {}\n";
                            };
                    String version = query.startsWith("version=") ? query.substring(8) : "2";
                    exchange.getResponseHeaders().set("ETag", "\"" + version + "\"");
                    exchange.getResponseHeaders().set("Content-Type", "text/plain");
                    exchange.sendResponseHeaders(version.equals("0") ? 404 : 200, 0);
                    exchange.getResponseBody().write(body.getBytes(UTF_8));
                    exchange.close();
                });
        assertEquals(3, run("config", "rollback", "0"), err::toString);
        assertThat(err.toString(UTF_8)).as(err::toString).contains("config history");
        assertThat(err.toString(UTF_8)).as(err::toString).contains("would remove all sites");
        assertThat(methods).doesNotContain("PUT");

        assertEquals(0, run("config", "rollback", "1"), err::toString);
        assertThat(err.toString(UTF_8)).as(err::toString).contains("- ttl: 1h");
    }

    @Test
    void aChangeToANodeWithAFilePrintsOnlyThePatchAndFails() {
        String patch = "--- a/o.yaml\n+++ b/o.yaml\n@@ -1 +1 @@\n-a\r\n+ü\r\n";
        var checked =
                new AdminReply.ConfigChecked(
                        List.of(),
                        "It follows a file.",
                        "/o.yaml",
                        patch,
                        List.of(),
                        List.of(),
                        "");
        edge.createContext(
                "/admin/config",
                exchange -> {
                    exchange.getResponseHeaders().set("ETag", "\"0\"");
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(AdminJson.write(checked).getBytes(UTF_8));
                    exchange.close();
                });
        assertThat(run("site", "set", "example.com", "ttl=1h")).isEqualTo(1);
        assertThat(out.toString(UTF_8)).isEqualTo(patch);
        assertThat(err.toString(UTF_8)).contains("It follows a file.", "patch /o.yaml");
    }

    @ParameterizedTest
    @CsvSource({"true, n, false", "true, y, true", "false, n, true"})
    void aTerminalIsAskedBeforeAnAccessRuleIsDropped(
            boolean isTerminal, String reply, boolean isApplied) throws IOException {
        var checked =
                new AdminReply.ConfigChecked(
                        List.of(), "", "", "", List.of(), List.of("allow on a.test"), "");
        edge.createContext(
                "/admin/config",
                exchange -> {
                    boolean isDryRun = exchange.getRequestURI().getQuery() != null;
                    methods.add(isDryRun ? "check" : exchange.getRequestMethod());
                    Object body = isDryRun ? checked : new AdminReply.ConfigApplied(2, List.of());
                    exchange.getResponseHeaders().set("ETag", "\"1\"");
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(AdminJson.write(body).getBytes(UTF_8));
                    exchange.close();
                });
        Path file = Files.writeString(folder.resolve("origins.yaml"), "sites: {}");
        TestNeuroctl.create(
                        new ByteArrayInputStream((reply + "\n").getBytes(UTF_8)),
                        out,
                        new PrintStream(err, true),
                        new Io.Terminals(isTerminal, false, false),
                        environment)
                .run(List.of("config", "apply", file.toString(), "--edge", address()));
        assertThat(err.toString(UTF_8)).contains("allow on a.test");
        assertThat(methods.contains("PUT")).isEqualTo(isApplied);
    }

    @Test
    void aChangeThatIsAlreadyInTheFileFailsIfTheNodeCannotUseTheFile() {
        var checked =
                new AdminReply.ConfigChecked(
                        List.of(), "", "/o.yaml", "", List.of(), List.of(), "");
        edge.createContext(
                "/admin/config",
                exchange -> {
                    exchange.getResponseHeaders().set("ETag", "\"0\"");
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(AdminJson.write(checked).getBytes(UTF_8));
                    exchange.close();
                });
        edge.createContext(
                "/admin/reload",
                exchange -> {
                    exchange.sendResponseHeaders(400, 0);
                    exchange.getResponseBody().write("unknown key".getBytes(UTF_8));
                    exchange.close();
                });
        assertThat(run("site", "set", "example.com", "ttl=1h")).isEqualTo(1);
        assertThat(err.toString(UTF_8)).contains("already contains this change", "unknown key");
    }

    @Test
    void theDoctorDoesNotRequireUdpIfPeersUseTcp() {
        pages.put("/health", "{\"status\":\"ok\"}");
        pages.put("/admin/host", "{\"time_ms\":1,\"peer_transport\":\"tcp\"}");
        pages.put("/metrics.json", "{}");
        assertEquals(0, run("doctor"), err::toString);
        assertThat(out.toString(UTF_8)).contains("clock").doesNotContain("udp port");
    }

    @Test
    void theDoctorNamesProblemsAndBundlesNoSecrets() throws IOException {
        pages.put("/health", "{\"status\":\"ok\"}");
        long nodeMillis = System.currentTimeMillis() - 60_000;
        pages.put(
                "/admin/host",
                "{\"time_ms\":%d,\"max_files\":1024,\"disk_free_bytes\":5000000000}"
                        .formatted(nodeMillis));
        pages.put("/metrics.json", "{\"tls\":{\"certificate_left_s\":{\"a.example\":3600}}}");
        pages.put("/admin/config", "secret");
        Path file = folder.resolve("support.zip");
        assertEquals(0, run("doctor", "--bundle", file.toString()), err::toString);

        String report = out.toString(UTF_8);
        Matcher behind =
                Pattern.compile("warn  n1       clock          -(\\d+) ms").matcher(report);
        assertTrue(behind.find(), report);
        long millis = Long.parseLong(behind.group(1));
        assertTrue(60_000 <= millis && millis <= System.currentTimeMillis() - nodeMillis, report);
        for (String expected :
                List.of(
                        "ok    n1       http port      " + address(),
                        "warn  n1       udp port       " + address(),
                        "warn  n1       open files     1024",
                        "ok    n1       free disk      4768 MiB",
                        "warn  n1       certificate    a.example: 0 days left",
                        "warn  n1       configuration  version 3: it needs a restart")) {
            assertThat(report).as(() -> expected + " is not in\n" + report).contains(expected);
        }
        assertFalse(targets.stream().anyMatch(target -> target.startsWith("/admin/config")));
        Map<String, String> files = new HashMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), new String(zip.readAllBytes(), UTF_8));
            }
        }
        assertEquals(report, files.get("doctor.txt"));
        assertEquals("{\"status\":\"ok\"}", files.get("n1/health.json"));
        assertThat(files).doesNotContainKey("n1/profile.jfr");

        pages.put("/admin/profile", "what the node did");
        assertEquals(0, run("doctor", "--profile", "--bundle", file.toString()), err::toString);
        assertThat(targets).contains("/admin/profile?seconds=10");
        assertEquals(2, run("doctor", "--profile"));

        edge.stop(0);
        assertEquals(7, run("doctor"));
    }

    @Test
    void stalledNodeForwardsAPurgeToAHealthyNode() {
        pages.put("/health", "{\"checks\":{\"raft\":\"stalled\"}}");
        pages.put("/purge", "");
        statuses.put("/purge", 503);
        pages.put("/admin/relay", "{\"index\":17,\"pending\":[]}");

        assertEquals(0, run("cache", "purge", "a"), err::toString);
        assertThat(targets.getLast()).startsWith("/admin/relay?to=healthy").endsWith("%2Fpurge");

        assertThat(run("cache", "purge", "a", "--edge", address())).isNotZero();
        assertThat(targets.getLast()).isEqualTo("/purge");

        statuses.put("/admin/relay", 424);
        assertThat(run("cache", "purge", "a")).isNotZero();
        assertThat(targets.getLast()).isEqualTo("/purge");
    }

    @Test
    void certificatesAreShownWhileANodeIsDown() throws IOException {
        pages.put("/metrics.json", "{\"tls\":{\"certificate_left_s\":{\"node\":60}}}");
        Reply members =
                new Reply.Members(
                        List.of(
                                new Reply.Member(
                                        1,
                                        "127.0.0.1:1",
                                        "127.0.0.1:1",
                                        Reply.MemberKind.VOTER,
                                        false),
                                new Reply.Member(
                                        2,
                                        "127.0.0.1:2",
                                        address(),
                                        Reply.MemberKind.VOTER,
                                        false)));
        raft.close();
        raft = new FakeServer(_ -> Optional.of(members));
        assertEquals(4, run("cert", "show"));
        assertThat(out.toString(UTF_8)).contains("n2    node  60");
        assertThat(err.toString(UTF_8)).contains("error: n1: ");
    }

    @Test
    void theAuditOfAnUnknownSitePointsToTheSiteList() {
        assertEquals(3, run("audit", "example.com"));
        assertThat(err.toString(UTF_8)).contains("neuroctl site list");
    }
}
