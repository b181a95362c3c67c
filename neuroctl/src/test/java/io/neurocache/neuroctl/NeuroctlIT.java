package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.neurocache.cluster.client.FakeServer;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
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
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the exit codes, and the output on stdout and stderr. */
class NeuroctlIT {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, String> environment = new HashMap<>();

    @Test
    void getPrintsOnlyTheValue() throws IOException {
        assertEquals(0, against(r -> new Reply.Found(ByteString.utf8("123"), 17), "get", "a"));
        assertEquals("123", out.toString(UTF_8));
        assertEquals("", err.toString(UTF_8));
    }

    @Test
    void getPrintsOneJsonObject() throws IOException {
        ByteString byteString = ByteString.wrap(new byte[] {(byte) 0xff, 0});
        assertEquals(0, against(r -> new Reply.Found(byteString, 17), "get", "a", "--json"));
        assertEquals(
                "{\"key\":\"a\",\"value\":\"/wA=\",\"encoding\":\"base64\",\"index\":17,\"bytes\":2}\n",
                out.toString(UTF_8));
    }

    @Test
    @Tag("long")
    void serverErrorsMapToExitCodes() throws IOException {
        assertEquals(1, failing(ErrorCode.INVALID_REQUEST, "1m"));
        assertEquals(3, failing(ErrorCode.NOT_FOUND, "1m"));
        assertEquals(4, failing(ErrorCode.NO_LEADER, "100ms"));
        assertEquals(4, failing(ErrorCode.TIMEOUT, "100ms"));
        assertEquals(4, failing(ErrorCode.OVERLOADED, "100ms"));
        assertEquals(5, failing(ErrorCode.UNAUTHORIZED, "1m"));
        assertThat(err.toString(UTF_8)).contains("error: ");
        assertThat(err.toString(UTF_8)).contains("hint: ");
        assertEquals("", out.toString(UTF_8));
    }

    @Test
    @Tag("long")
    void aWatchPrintsEachChange() throws IOException {
        AtomicInteger reads = new AtomicInteger();
        Function<Request, Reply> replies =
                r ->
                        switch (reads.incrementAndGet()) {
                            case 1 -> new Reply.Found(ByteString.utf8("1"), 1);
                            case 2 -> new Reply.Found(ByteString.utf8("2"), 2);
                            case 3 -> new Reply.Failed(ErrorCode.NOT_FOUND, "no");
                            default -> new Reply.Failed(ErrorCode.UNAUTHORIZED, "end");
                        };
        assertEquals(5, against(counting(replies, _ -> 1), "watch", "a"));
        assertEquals("put\ta\t2\ndel\ta\t\n", out.toString(UTF_8));
        assertThat(err.toString(UTF_8)).doesNotContain("skipped");
        assertEquals(2, run(out, "watch"));
    }

    /**
     * Adds replies to countWrites, given the number for each round. A negative number is unknown.
     */
    private static Function<Request, Reply> counting(
            Function<Request, Reply> replies, IntUnaryOperator writes) {
        return request -> {
            if (request instanceof KvRequest.CountWrites count) {
                int number = writes.applyAsInt((int) count.since());
                return new Reply.Counted(Math.max(0, number), count.since() + 1, number >= 0);
            }
            return replies.apply(request);
        };
    }

    @Test
    @Tag("long")
    void aWatchSaysHowManyChangesItHasSkipped() throws IOException {
        AtomicInteger reads = new AtomicInteger();
        Function<Request, Reply> replies =
                _ ->
                        reads.incrementAndGet() <= 4
                                ? new Reply.Found(ByteString.utf8(reads.toString()), 1)
                                : new Reply.Failed(ErrorCode.UNAUTHORIZED, "end");
        // The first change is counted one round after it was printed.
        List<Integer> writes = List.of(0, 0, 11, -1, 0);
        assertEquals(5, against(counting(replies, writes::get), "watch", "a", "--quiet"));
        assertThat(err.toString(UTF_8))
                .startsWith("warning: skipped 9 changes;")
                .containsOnlyOnce("warning: may have skipped changes;");
    }

    @Test
    @Tag("long")
    void aWatchRunsACommandForEachChangeUntilOneFails(@TempDir Path folder) throws IOException {
        AtomicInteger reads = new AtomicInteger();
        Function<Request, Reply> replies =
                r ->
                        switch (reads.incrementAndGet()) {
                            case 1 -> new Reply.Found(ByteString.utf8("1"), 1);
                            case 2 -> new Reply.Found(ByteString.utf8("two words"), 2);
                            default -> new Reply.Failed(ErrorCode.NOT_FOUND, "no");
                        };
        Path file = folder.resolve("changes");
        String command =
                "{ echo \"$NEURO_WATCH_EVENT $NEURO_WATCH_KEY $NEURO_WATCH_VALUE\"; cat; echo; }"
                        + " >>'"
                        + file
                        + "'; [ $NEURO_WATCH_EVENT = put ]";
        assertEquals(1, against(counting(replies, _ -> 1), "watch", "a", "--exec", command));
        assertEquals("put a two words\ntwo words\ndel a \n\n", Files.readString(file));
        assertEquals("", out.toString(UTF_8));
        assertThat(err.toString(UTF_8))
                .as(err::toString)
                .contains("the command exited with 1 for a");
    }

    @Test
    void aFailedCasPrintsTheCurrentValue() throws IOException {
        Content current = new Content.Value(ByteString.utf8("125"));
        assertEquals(6, against(r -> new Reply.CasFailed(current, "no"), "cas", "a", "1", "2"));
        assertThat(err.toString(UTF_8)).contains("\"125\"");
    }

    @Test
    @Tag("long")
    void aClusterWithoutALeaderIsUnhealthy() throws IOException {
        Function<Request, Reply> follower =
                r ->
                        r instanceof ServerRequest.Members
                                ? new Reply.Members(List.of())
                                : new Reply.Status(HealthTest.status(1, "follower"));
        assertEquals(7, against(follower, "status", "--check"));
        assertThat(out.toString(UTF_8)).endsWith("No leader among the nodes that responded\n");
    }

    @Test
    void anUnreachableServerIsATemporaryFailure() {
        assertEquals(4, run(out, "get", "a", "--endpoints", "127.0.0.1:1"));
        assertThat(err.toString(UTF_8)).startsWith("error: connection refused (127.0.0.1:");
    }

    @Test
    void slowServersAreNotReportedAsDown(@TempDir Path folder) throws IOException {
        Path secret = Files.writeString(folder.resolve("secret"), "s".repeat(40));
        try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            String endpoints = "127.0.0.1:" + silent.getLocalPort() + ",127.0.0.1:1";
            assertEquals(
                    4,
                    run(
                            out,
                            "get",
                            "a",
                            "--endpoints",
                            endpoints,
                            "--secret-file",
                            secret.toString(),
                            "--timeout",
                            "500ms"));
        }
        assertThat(err.toString(UTF_8)).as(err::toString).contains("hint: the nodes may be busy");
    }

    @Test
    void aClosedPipePrintsNoMessage() throws IOException {
        OutputStream broken =
                new OutputStream() {
                    @Override
                    public void write(int b) throws IOException {
                        throw new IOException("Broken pipe");
                    }
                };
        try (FakeServer server =
                new FakeServer(r -> Optional.of(new Reply.Found(ByteString.utf8("1"), 1)))) {
            assertEquals(141, run(broken, "get", "a", "--endpoints", server.endpoint().toString()));
        }
        assertEquals("", err.toString(UTF_8));
    }

    @Test
    void commandsOfEtcdctlAndRedisCliWork() throws IOException {
        List<Request> requests = new ArrayList<>();
        Function<Request, Reply> replies =
                request -> {
                    requests.add(request);
                    return request instanceof KvRequest.Scan
                            ? new Reply.Scanned(List.of(), false)
                            : new Reply.Written(1);
                };
        assertEquals(0, against(replies, "set", "a", "1"));
        assertThat(err.toString(UTF_8))
                .startsWith("note: \"set\" is an alias for \"neuroctl put\"\n");
        assertEquals(0, against(replies, "get", "--prefix", "user/", "-q"));
        assertEquals(0, against(replies, "get", "user/", "--prefix", "-q"));
        assertEquals(ByteString.utf8("a"), ((KvRequest.Put) requests.getFirst()).key());
        for (Request scan : requests.subList(1, 3)) {
            assertEquals(ByteString.utf8("user/"), ((KvRequest.Scan) scan).prefix());
        }
        assertEquals(2, run(out, "member", "frobnicate"));
        assertEquals(2, run(out, "endpoint"));
        assertEquals(2, run(out, "expire", "a", "10"));
        assertThat(err.toString(UTF_8))
                .contains("expiration, leases and transactions are not supported");
    }

    @Test
    void completionScriptsNameAllCommandsAndAreValid(@TempDir Path folder) throws Exception {
        assertEquals(0, run(out, "completion", "fish"));
        String fish = out.toString(UTF_8);
        assertThat(fish).contains("'__fish_seen_subcommand_from cache' -a purge -d 'Purge");
        out.reset();
        assertEquals(0, run(out, "completion", "bash"));
        String script = out.toString(UTF_8);
        assertThat(script).contains("transfer-leader").contains("--if-absent");
        Path file = Files.writeString(folder.resolve("neuroctl"), script);
        Process bash = new ProcessBuilder("bash", "-n", file.toString()).inheritIO().start();
        assertEquals(0, bash.waitFor());
        assertEquals(2, run(out, "completion", "tcsh"));
    }

    @Test
    void theManualHasEveryCommandWithItsOptions() {
        assertEquals(0, run(out, "manual"));
        String page = out.toString(UTF_8);
        assertEquals(Commands.all().count(), page.lines().filter(".SS"::equals).count());
        assertThat(page).contains(".TP\n.B \\-\\-if\\-absent\nIf the key already exists");
    }

    @Test
    void wrongUsageIsExplained() {
        assertEquals(2, run(out, "gte", "a"));
        assertThat(err.toString(UTF_8)).contains("did you mean \"get\"?");
        assertEquals(2, run(out, "get", "a", "--metta"));
        assertEquals(2, run(out, "get"));
        assertThat(err.toString(UTF_8)).contains("KEY is missing");
    }

    @Test
    void aMissingFileIsExplainedAfterTheStackTrace() {
        assertEquals(
                1,
                run(
                        out,
                        "config",
                        "apply",
                        "missing.yaml",
                        "--edge",
                        "127.0.0.1:1",
                        "--debug",
                        "--json"));
        assertThat(err.toString(UTF_8).lines())
                .last()
                .asString()
                .startsWith("{\"error\":\"no such file: missing.yaml\"");
    }

    @Test
    void removingAMemberNeedsConfirmation() {
        assertEquals(2, run(out, "cluster", "remove", "3"));
        assertThat(err.toString(UTF_8)).contains("--yes");
    }

    @Test
    @Tag("long")
    void aVoterThatIsSlowToCatchUpCanBePromotedLater() throws IOException {
        Reply late = new Reply.Failed(ErrorCode.TIMEOUT, "still catching up");
        // The command keeps trying to promote the node until the timeout expires.
        environment.put("NEURO_TIMEOUT", "5s");
        assertEquals(4, against(r -> late, "cluster", "add", "3", "localhost:7003"));
        assertThat(err.toString(UTF_8)).contains("neuroctl cluster promote 3");
    }

    @Test
    void helpNeedsNoServer() {
        assertEquals(0, run(out, "help"));
        assertEquals(0, run(out, "get", "--help"));
        assertThat(out.toString(UTF_8)).contains("neuroctl get alpha --out value.bin");
        assertEquals("", err.toString(UTF_8));
    }

    @Test
    void yamlHasTheSameFieldsAsJson() throws IOException {
        Content one = new Content.Value(ByteString.utf8("1: \"x\""));
        Function<Request, Reply> replies =
                r -> new Reply.Scanned(List.of(new Reply.Item(ByteString.utf8("a"), one)), false);
        assertEquals(0, against(replies, "scan", "-o", "yaml"));
        assertEquals(
                "items:\n- key: \"a\"\n  value: \"1: \\\"x\\\"\"\nmore: false\n",
                out.toString(UTF_8));
    }

    @Test
    void quietPrintsOnlyErrors() throws IOException {
        assertEquals(0, against(r -> new Reply.Written(7), "put", "a", "1", "-q"));
        assertEquals("", err.toString(UTF_8));
        assertEquals(0, against(r -> new Reply.Written(7), "put", "a", "1"));
        assertEquals("written at index 7\n", err.toString(UTF_8));
    }

    @Test
    void theColorFlagWinsOverTheEnvironment() {
        assertEquals(2, run(out, "gte", "--color", "always"));
        assertThat(err.toString(UTF_8)).startsWith("\u001b[31merror:\u001b[0m ");
        err.reset();
        environment.put("CLICOLOR_FORCE", "1");
        assertEquals(2, run(out, "gte", "--color=never"));
        assertThat(err.toString(UTF_8)).startsWith("error: ");
        assertEquals(2, run(out, "get", "a", "--color", "sometimes"));
    }

    /** A server that stores keys k0 to k24999 and supports scan and del. */
    private static final class KeyServer implements Function<Request, Reply> {
        private final TreeMap<String, String> stored = new TreeMap<>();

        KeyServer() {
            for (int i = 0; i < 25_000; i++) {
                stored.put("k" + i, "v");
            }
        }

        @Override
        public synchronized Reply apply(Request request) {
            return switch (request) {
                case KvRequest.Scan scan -> scan(scan);
                case KvRequest.Del del -> {
                    stored.remove(new String(del.key().array(), UTF_8));
                    yield new Reply.Done();
                }
                default -> throw new IllegalStateException("unexpected request: " + request);
            };
        }

        private Reply scan(KvRequest.Scan scan) {
            String prefix = new String(scan.prefix().array(), UTF_8);
            String after = new String(scan.after().array(), UTF_8);
            List<Reply.Item> items =
                    stored.tailMap(after, false).keySet().stream()
                            .filter(key -> key.startsWith(prefix))
                            .limit(scan.limit() + 1L)
                            .map(key -> new Reply.Item(ByteString.utf8(key), new Content.Absent()))
                            .toList();
            boolean more = items.size() > scan.limit();
            return new Reply.Scanned(more ? items.subList(0, scan.limit()) : items, more);
        }
    }

    @Test
    void aWatchFailsIfItCannotSeeAllKeys() throws IOException {
        KeyServer keys = new KeyServer();
        AtomicInteger reads = new AtomicInteger();
        Function<Request, Reply> replies =
                request ->
                        reads.incrementAndGet() < 3
                                ? keys.apply(request)
                                : new Reply.Failed(ErrorCode.UNAUTHORIZED, "end");
        assertThat(against(counting(replies, _ -> 1), "watch", "--prefix", "k")).isOne();
        assertThat(err.toString(UTF_8)).contains("cannot watch more than 1000 keys");
    }

    @Test
    @Tag("long")
    void aScanReadsAllPages() throws IOException {
        assertEquals(0, against(new KeyServer(), "scan", "-o", "name", "--limit", "24000"));
        assertEquals(24_000, out.toString(UTF_8).lines().count());
        assertThat(err.toString(UTF_8))
                .startsWith("there are more keys; continue with --after \"k");
        out.reset();
        assertEquals(0, against(new KeyServer(), "scan", "--limit", "1000000", "--json"));
        assertEquals(25_000, out.toString(UTF_8).split("\"key\"", -1).length - 1);
        assertThat(out.toString(UTF_8)).endsWith("],\"more\":false}\n");
    }

    @Test
    @Tag("long")
    void deletingAPrefixShowsTheCountAndNeedsConfirmation() throws IOException {
        KeyServer keys = new KeyServer();
        assertEquals(0, against(keys, "del", "--prefix", "k2499", "--dry-run"));
        assertEquals("11 keys would be deleted\n", out.toString(UTF_8));
        assertEquals(
                2, against(keys, "del", "--prefix", "k2499"), "no terminal for the confirmation");
        assertThat(err.toString(UTF_8)).contains("11 keys would be deleted");
        assertEquals(25_000, keys.stored.size());
        assertEquals(0, against(keys, "del", "--prefix", "k2499", "--yes"));
        assertEquals(24_989, keys.stored.size());
        assertEquals(2, run(out, "del"));
        assertEquals(2, run(out, "del", "a", "--prefix", "b"));
    }

    @Test
    void aSnapshotIsDownloadedInPieces(@TempDir Path folder) throws IOException {
        Function<Request, Reply> replies =
                r ->
                        switch (r) {
                            case KvRequest.Get _ ->
                                    new Reply.Failed(ErrorCode.NOT_FOUND, "not found");
                            case ServerRequest.ReadSnapshot(long _, long index, long offset) ->
                                    new Reply.Piece(
                                            ByteString.utf8(index + "@" + offset + ";"),
                                            offset > 9);
                            case ServerRequest.Status _ ->
                                    new Reply.Status(HealthTest.status(1, "leader"));
                            default -> new Reply.Written(120);
                        };
        Path file = folder.resolve("backup.snap");
        assertEquals(0, against(replies, "snapshot", "save", file.toString()));
        assertEquals("120@0;120@6;120@12;", Files.readString(file));
        assertEquals("120\n", out.toString(UTF_8));
        Path nowhere = folder.resolve("none/backup.snap");
        assertEquals(1, against(replies, "snapshot", "save", nowhere.toString()));
    }

    @Test
    void printsTheHelpWithoutArguments() {
        assertEquals(0, run(out), "without arguments it prints the help");
        assertThat(out.toString(UTF_8)).startsWith("Command-line client");
    }

    @Test
    void aValueIsReadFromAFileUnchanged(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("value"), "two words\n--and more\n");
        List<Request> requests = new ArrayList<>();
        Function<Request, Reply> replies =
                r -> {
                    requests.add(r);
                    return new Reply.Written(7);
                };
        assertEquals(0, against(replies, "put", "a", "@" + file));
        KvRequest.Put put = (KvRequest.Put) requests.getFirst();
        assertEquals(ByteString.utf8("two words\n--and more\n"), put.value());
    }

    @Test
    void objectsAreUploadedAndDownloadedThroughAnEdge(@TempDir Path folder) throws IOException {
        Map<String, String> requestFields = new TreeMap<>();
        Map<String, byte[]> objects = new HashMap<>();
        HttpServer edge =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        edge.createContext(
                "/",
                exchange -> {
                    exchange.getRequestHeaders()
                            .forEach((name, values) -> requestFields.put(name, values.getFirst()));
                    String path = exchange.getRequestURI().toString();
                    boolean isPut = exchange.getRequestMethod().equals("PUT");
                    byte[] body = isPut ? exchange.getRequestBody().readAllBytes() : new byte[0];
                    byte[] object = objects.get(path);
                    exchange.getResponseHeaders().add("ETag", "\"1\"");
                    if (isPut) {
                        objects.put(path, body);
                        exchange.sendResponseHeaders(object == null ? 201 : 204, -1);
                    } else if (path.endsWith("closed")) {
                        exchange.sendResponseHeaders(503, -1);
                    } else {
                        byte[] response = object == null ? new byte[0] : object;
                        exchange.sendResponseHeaders(object == null ? 404 : 200, 0);
                        exchange.getResponseBody().write(response);
                    }
                    exchange.close();
                });
        edge.start();
        try {
            useEdge("127.0.0.1:" + edge.getAddress().getPort(), folder, objects, requestFields);
        } finally {
            edge.stop(0);
        }
        assertEquals(4, run(out, "cache", "get", "a", "--edge", "127.0.0.1:1"));
    }

    private void useEdge(
            String edge,
            Path folder,
            Map<String, byte[]> objects,
            Map<String, String> requestFields)
            throws IOException {
        assertEquals(
                0,
                run(
                        out,
                        "cache",
                        "put",
                        "img/a?b",
                        "hello",
                        "--edge",
                        edge,
                        "--tag",
                        "x",
                        "--tag",
                        "y",
                        "--content-type",
                        "text/plain"),
                err::toString);
        assertEquals("created \"1\"\n", err.toString(UTF_8));
        assertEquals("x, y", requestFields.get("Cache-tag"));
        assertEquals("text/plain", requestFields.get("Content-type"));
        assertEquals(0, run(out, "cache", "get", "img/a?b", "--edge", edge));
        assertEquals("hello", out.toString(UTF_8));
        byte[] large = new byte[3_000_000];
        Arrays.fill(large, (byte) 7);
        Path file = Files.write(folder.resolve("large"), large);
        assertEquals(0, run(out, "cache", "put", "large", "@" + file, "--edge", edge));
        Path copy = folder.resolve("copy");
        assertEquals(
                0, run(out, "cache", "get", "large", "--out", copy.toString(), "--edge", edge));
        assertEquals(-1, Files.mismatch(file, copy));
        out.reset();
        assertEquals(0, run(out, "cache", "put", "large", "x", "--edge", edge, "--json"));
        assertEquals("{\"created\":false,\"etag\":\"\\\"1\\\"\"}\n", out.toString(UTF_8));
        objects.put(
                "/metrics.json",
                ("{\"origins\":[{\"origin\":\"http://a\",\"ms\":{\"p50\":46.2,\"p95\":1182},"
                                + "\"health\":\"ok\",\"reason\":\"\"},{\"origin\":\"http://b\","
                                + "\"ms\":{\"p50\":null,\"p95\":null},\"health\":\"failing\","
                                + "\"reason\":\"connection refused\"}]}")
                        .getBytes(UTF_8));
        objects.put(
                "/admin/origins",
                ("{\"routes\":[{\"pattern\":\"img/**\",\"host\":\"\",\"origins\":[\"http://a\",\"http://b\"],"
                     + "\"more\":{\"x\":[1]}},{\"pattern\":\"**\",\"host\":\"h\",\"origins\":[\"http://c\"]}]}")
                        .getBytes(UTF_8));
        out.reset();
        assertEquals(0, run(out, "cache", "origins", "--edge", edge));
        assertEquals(
                """
                PATTERN  HOST  ORIGIN    P50    P95      HEALTH
                img/**   *     http://a  46 ms  1182 ms  ok
                img/**   *     http://b  -      -        failing: connection refused
                **       h     http://c  -      -        unknown
                """,
                out.toString(UTF_8));
        assertEquals(3, run(out, "cache", "get", "none", "--edge", edge));
        assertEquals(4, run(out, "cache", "get", "closed", "--edge", edge));
        assertEquals(1, run(out, "cache", "get", "a b", "--edge", edge));
        assertEquals(1, run(out, "cache", "put", "a", "@/does/not/exist", "--edge", edge));
        assertEquals(2, run(out, "cache", "get", "a", "--edge", "nowhere"));
    }

    @Test
    void flagsWinOverTheEnvironment() {
        environment.put("NEURO_ENDPOINTS", "h3:7000");
        assertEquals("h3:7000 NEURO_ENDPOINTS", endpoints());
        assertEquals("h4:7000 --endpoints", endpoints("--endpoints", "h4:7000"));
        environment.clear();
        assertEquals("127.0.0.1:7000 default", endpoints());
    }

    private String endpoints(String... more) {
        out.reset();
        String[] all = Arrays.copyOf(new String[] {"settings"}, 1 + more.length);
        System.arraycopy(more, 0, all, 1, more.length);
        assertEquals(0, run(out, all), () -> err.toString(UTF_8));
        String line =
                out.toString(UTF_8)
                        .lines()
                        .filter(l -> l.startsWith("endpoints"))
                        .findFirst()
                        .orElseThrow();
        return line.replaceAll("^endpoints +", "").replaceAll(" +", " ");
    }

    @Test
    void invalidCredentialsAreReportedBeforeConnecting(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("secret"), "short\n");
        assertEquals(1, run(out, "get", "a", "--secret-file", file.toString()));
        assertThat(err.toString(UTF_8)).contains("32 to 512");
        assertEquals(2, run(out, "get", "a", "--tls-cert", file.toString()));
    }

    private int failing(ErrorCode code, String timeout) throws IOException {
        return against(r -> new Reply.Failed(code, "no"), "get", "a", "--timeout", timeout);
    }

    private int against(Function<Request, Reply> replies, String... args) throws IOException {
        try (FakeServer server = new FakeServer(r -> Optional.of(replies.apply(r)))) {
            String[] all = Arrays.copyOf(args, args.length + 2);
            all[args.length] = "--endpoints";
            all[args.length + 1] = server.endpoint().toString();
            return run(out, all);
        }
    }

    private int run(OutputStream to, String... args) {
        return TestNeuroctl.create(
                        new ByteArrayInputStream(new byte[0]),
                        to,
                        new PrintStream(err, true),
                        Io.Terminals.NONE,
                        environment)
                .run(List.of(args));
    }
}
