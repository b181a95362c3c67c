package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.GuestClient;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.testing.FreePorts;
import io.neurocache.testing.MayLogError;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes without nodes.yaml form a cluster, by invitation and by DNS. */
class JoinSlowIT {
    private static final String SITES = "origins: [{ pattern: 'shop/**', origin: 'http://a' }]";

    @TempDir Path folder;
    private final List<NeurodProcess> nodes = new ArrayList<>();
    private final Map<NeurodProcess, Path> directories = new HashMap<>();

    @AfterEach
    void killNodes() {
        nodes.forEach(NeurodProcess::close);
    }

    @Test
    void nodesJoinByInvitationAndLeave() throws Exception {
        NeurodProcess a = host("a");
        NeurodProcess b = host("b");
        NeurodProcess c = host("c");
        nodes.forEach(NeurodProcess::awaitReady);
        assertThat(send(a, "PUT", "/admin/config", SITES, "If-Match", "\"0\"").statusCode())
                .isIn(200, 202);
        String line = neuroctl(a, 0, "invite", "--quiet", "--address", "127.0.0.1").strip();
        assertTrue(
                line.matches("sudo neuroctl join nc1-[\\w-]{43}@127.0.0.1:" + a.raftPort()), line);
        String invitation = line.substring("sudo neuroctl join ".length());
        String token = invitation.substring(0, invitation.indexOf('@'));

        String ownSecret = secret("b");
        char other = token.charAt(40) == 'A' ? 'B' : 'A';
        assertRejected(
                b,
                token.substring(0, 40) + other + invitation.substring(41),
                "",
                "does not recognize");
        assertRejected(
                b, token + "@127.0.0.1:" + c.raftPort(), "", "does not belong to the cluster");
        assertRejected(b, token + "@127.0.0.1:" + FreePorts.next(), "", "Cannot reach");
        assertRejected(b, invitation, "unknown.invalid", "cannot reach this node");
        assertRejected(b, invite(a, "1ms"), "", "expired");
        assertEquals(ownSecret, secret("b"));
        String authority = SharedSecret.of(List.of(secret("a"))).authority().hash();
        Endpoint port = new Endpoint("127.0.0.1", a.raftPort());
        byte[] reply =
                GuestClient.exchange(
                        port, authority, "no JSON".getBytes(UTF_8), Duration.ofSeconds(60));
        assertThat(new String(reply, UTF_8)).startsWith("{\"secret\":\"\"");
        assertEquals(List.of(addresses(1, a)), members("a", "127.0.0.1", a.raftPort()));

        assertThat(neuroctl(b, 0, "join", invitation))
                .contains("this node has joined the cluster as n2");
        assertThat(text(send(b, "GET", "/admin/origins", ""))).contains("shop/**");
        assertEquals(secret("a"), secret("b"));
        assertFalse(b.log().matches("(?s).* WARN [^\\n]*rejected a peer.*"), b::log);
        assertThat(neuroctl(a, 0, "status")).as("with one voter").contains("Healthy: 2 of 2 nodes");
        assertEquals("{\"node\":2}", text(join(b, invitation, "")), "a repeated command");
        assertRejected(a, invite(c, "1h"), "", "has other nodes");

        assertEquals(201, send(c, "PUT", "/cache/upload", "x").statusCode());
        c.await(
                () ->
                        assertDoesNotThrow(() -> send(c, "GET", "/admin/object?key=upload", ""))
                                        .statusCode()
                                == 200,
                "the catalog has the upload");
        assertRejected(c, invitation, "", "has uploads");
        neuroctl(c, 0, "join", invitation, "--force");
        assertEquals(404, send(c, "GET", "/cache/upload", "").statusCode());
        assertEquals(
                List.of(addresses(1, a), addresses(2, b), addresses(3, c)),
                members("a", "127.0.0.1", a.raftPort()));

        neuroctl(c, 0, "leave", "--yes");
        assertEquals(503, send(c, "GET", "/health", "").statusCode());
        assertEquals(
                List.of(addresses(1, a), addresses(2, b)), members("a", "127.0.0.1", a.raftPort()));
        assertNotEquals(secret("a"), secret("c"));
        assertThat(text(send(c, "GET", "/admin/origins", ""))).doesNotContain("shop/**");
        assertEquals(
                "error: This invitation has reached its usage limit. Create a new one with neuroctl"
                        + " invite.\n"
                        + "hint: nothing was changed\n",
                neuroctl(c, 1, "join", invitation));

        for (NeurodProcess node : nodes) {
            assertThat(node.log()).doesNotContain(token).doesNotContain(secret("a"));
            assertThat(node.log()).doesNotContain(" ERROR ");
        }
    }

    @Test
    void aNodeThatJoinsALoneNodeCopiesItsPopularObjects() throws Exception {
        String response =
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=3600\r\nContent-Length: 2\r\n\r\nok";
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(response))) {
            // With ports but no hosts, the node restarts to leave loopback when it invites.
            NeurodProcess a =
                    launch(
                            "a",
                            "--raft-listen=" + FreePorts.next(),
                            "--edge-listen=" + FreePorts.next());
            NeurodProcess b = host("b", "--prefetch-time=1h");
            nodes.forEach(NeurodProcess::awaitReady);
            neuroctl(
                    a,
                    0,
                    "config",
                    "apply",
                    NeurodProcess.origins(folder, origin.address()).toString());
            for (int i = 0; i < 5; i++) {
                assertEquals(200, send(a, "GET", "/cache/popular", "").statusCode());
            }
            int fetches = origin.requests().size();

            a.await(
                    () ->
                            text(assertDoesNotThrow(() -> send(a, "GET", "/admin/top", "")))
                                    .contains("popular"),
                    "the hits are counted");

            String line = neuroctl(a, 0, "invite", "--quiet", "--address", "127.0.0.1").strip();
            neuroctl(b, 0, "join", line.substring(line.lastIndexOf(' ') + 1));

            b.await(
                    () ->
                            text(assertDoesNotThrow(() -> send(b, "GET", "/metrics.json", "")))
                                    .contains("\"copied_objects\":1"),
                    "the new node has copied the object");
            assertThat(send(b, "GET", "/cache/popular", "").headers().firstValue("Cache-Status"))
                    .hasValueSatisfying(status -> assertThat(status).contains("; hit"));
            assertThat(origin.requests()).hasSize(fetches);
        }
    }

    @Test
    void newArgumentsDoNotChangeTheConfigurationOfACluster() throws Exception {
        String raft = "--raft-listen=0.0.0.0:" + FreePorts.next();
        String edge = "--edge-listen=0.0.0.0:" + FreePorts.next();
        NeurodProcess a =
                launch("a", "localhost:1", "--listen=127.0.0.1:0", "--log-level=info", raft, edge);
        NeurodProcess b = host("b");
        nodes.forEach(NeurodProcess::awaitReady);
        neuroctl(a, 0, "site", "set", "ttl=1h");
        String line = neuroctl(a, 0, "invite", "--quiet", "--address", "127.0.0.1").strip();
        neuroctl(b, 0, "join", line.substring(line.lastIndexOf(' ') + 1));
        a.stop();

        NeurodProcess restarted =
                launch("a", "localhost:2", "--listen=127.0.0.1:0", "--log-level=info", raft, edge);
        restarted.awaitReady();
        restarted.await(() -> restarted.log().contains("using version"), "it has caught up");

        assertThat(neuroctl(restarted, 0, "config", "view")).contains("localhost:1", "ttl: 1h");
        restarted.await(
                () -> restarted.log().contains("ignoring the sites on the command line"),
                "the warning");
    }

    @Test
    void aConfigurationIsNotConfirmedWhileARemovedNodeMayBeServing() throws Exception {
        NeurodProcess a = host("a");
        NeurodProcess b = host("b");
        nodes.forEach(NeurodProcess::awaitReady);
        String file = Files.writeString(folder.resolve("origins.yaml"), SITES).toString();
        neuroctl(a, 0, "config", "apply", file);
        neuroctl(b, 0, "join", invite(a, "1h"));
        // A new node registers its grace period up to a second after it has received its routes.
        // Without one, the cluster stops waiting for the node as soon as its lease expires.
        b.await(() -> hasGracePeriod("b"), "the lease has a grace period");
        // The cluster cannot tell a killed node from a partitioned node that is still serving.
        b.kill();
        neuroctl(a, 0, "cluster", "remove", "2", "--yes", "--timeout=1m");
        assertThat(neuroctl(a, 1, "config", "apply", file))
                .contains("n2: not confirmed", "cluster fence 2");

        neuroctl(a, 0, "cluster", "fence", "2", "--force", "--timeout=1m");
        neuroctl(a, 0, "config", "apply", file);
    }

    /** Reads a node's saved lease, whose second number is the grace period in nanoseconds. */
    private boolean hasGracePeriod(String host) {
        Path file = folder.resolve(host).resolve("raft/lease");
        return file.toFile().length() > 0
                && ByteBuffer.wrap(assertDoesNotThrow(() -> Files.readAllBytes(file)))
                                .getLong(Long.BYTES)
                        > 0;
    }

    @Test
    void invitationIsNodeOnlyRecordedAndRevocable() throws Exception {
        NeurodProcess a = host("a");
        NeurodProcess b = host("b");
        nodes.forEach(NeurodProcess::awaitReady);
        String revoked = invite(a, "1h");
        String id = neuroctl(a, 0, "invitation", "list", "-o", "name").strip();

        // A client that is not a node gives the existing member's address as its own, so the
        // callback does get a reply.
        byte[] token = Base64.getUrlDecoder().decode(revoked.substring(4, revoked.indexOf('@')));
        String authority = SharedSecret.of(List.of(secret("a"))).authority().hash();
        Endpoint port = new Endpoint("127.0.0.1", a.raftPort());
        String request =
                AdminJson.write(
                        Map.of(
                                "invitation",
                                HexFormat.of().formatHex(token, 16, 32),
                                "node",
                                "made up",
                                "address",
                                port.toString(),
                                "authority",
                                authority));
        String reply =
                new String(
                        GuestClient.exchange(
                                port, authority, request.getBytes(UTF_8), Duration.ofSeconds(60)),
                        UTF_8);
        assertThat(reply).startsWith("{\"secret\":\"\"").contains("a different node");

        neuroctl(a, 0, "invitation", "revoke", id);
        neuroctl(a, 1, "invitation", "revoke", id);
        assertRejected(b, revoked, "", "revoked");

        neuroctl(b, 0, "join", invite(a, "1h"));
        String address = "127.0.0.1:" + b.raftPort();
        String list = neuroctl(a, 0, "invitation", "list");
        assertThat(list).contains("1 of 1").contains(address);
        String events = text(send(a, "GET", "/admin/events?kinds=cluster", ""));
        for (String entry :
                List.of(id + " was created", id + " was revoked", address + " received")) {
            assertThat(events).contains(entry);
        }
    }

    @Test
    void inviteAndJoinOpenThePortsAndLeaveClosesThem() throws Exception {
        NeurodProcess a = packaged("a");
        NeurodProcess b = packaged("b");
        nodes.forEach(NeurodProcess::awaitReady);
        assertThat(send(a, "PUT", "/admin/config", SITES, "If-Match", "\"0\"").statusCode())
                .isIn(200, 202);

        String line = neuroctl(a, 0, "invite", "--quiet", "--address", "127.0.0.2").strip();
        String unreachable =
                line.substring("sudo neuroctl join ".length()).replaceAll(":\\d+$", ":1");
        assertThat(neuroctl(b, 1, "join", unreachable)).contains("Cannot reach");
        b.await(() -> refuses("127.0.0.3", b.port()), "its ports are closed again");
        b.awaitReady();

        neuroctl(
                b,
                0,
                "join",
                line.substring("sudo neuroctl join ".length()),
                "--address",
                "127.0.0.3");

        assertThat(text(send(b, "GET", "/admin/origins", ""))).contains("shop/**");
        assertEquals(
                List.of(
                        "n1 127.0.0.2:%d 127.0.0.2:%d".formatted(a.raftPort(), a.port()),
                        "n2 127.0.0.3:%d 127.0.0.3:%d".formatted(b.raftPort(), b.port())),
                members("b", "127.0.0.3", b.raftPort()));

        neuroctl(b, 0, "leave", "--yes");

        assertThrows(ConnectException.class, () -> new Socket("127.0.0.3", b.port()).close());
        assertThat(neuroctl(b, 0, "status")).contains("Single node");
    }

    private static boolean refuses(String host, int port) {
        try (var _ = new Socket(host, port)) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    /** Starts a node as the packages do, but on free ports. */
    private NeurodProcess packaged(String name) throws IOException {
        return launch(
                name, "--raft-listen=" + FreePorts.next(), "--edge-listen=" + FreePorts.next());
    }

    @Test
    void visitorsGetTheNearestZoneThatIsInService() throws Exception {
        Gdnsd.assumeInstalled();
        NeurodProcess syd = host("syd", "--zone=syd");
        NeurodProcess sin = host("sin");
        nodes.forEach(NeurodProcess::awaitReady);
        neuroctl(sin, 0, "join", invite(syd, "1h"), "--zone", "sin");
        try (RaftClient client = client("syd", "127.0.0.1", syd.raftPort())) {
            syd.await(
                    () ->
                            assertDoesNotThrow(client::members).stream()
                                    .map(Reply.Member::zone)
                                    .toList()
                                    .equals(List.of("syd", "sin")),
                    "the log has both zones");
            String status = neuroctl(syd, 0, "status");
            assertTrue(status.matches("(?s)NODE +ZONE .*\nn2 +sin .*\nn1 +syd .*"), status);
            String config =
                    neuroctl(
                            syd,
                            0,
                            "dns",
                            "--geoip=City.mmdb",
                            "--at=syd=-33.9,151.2",
                            "--at=sin=1.3,103.8",
                            "--address=2=127.0.0.2");

            try (Gdnsd dns = new Gdnsd(folder.resolve("dns"), config)) {
                syd.await(
                        () -> dns.resolve(Gdnsd.IN_SYDNEY).equals(List.of("127.0.0.1")),
                        "Sydney gets Sydney");
                syd.await(
                        () -> dns.resolve(Gdnsd.IN_JAKARTA).equals(List.of("127.0.0.2")),
                        "Jakarta gets Singapore");
                neuroctl(syd, 0, "cluster", "drain", "1");
                syd.await(
                        () -> dns.resolve(Gdnsd.IN_SYDNEY).equals(List.of("127.0.0.2")),
                        "Sydney gets Singapore");
            }
        }
    }

    @Test
    void aHostFromTheSameImageJoins() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            Files.createDirectory(folder.resolve(name));
            Files.writeString(folder.resolve(name).resolve("secret"), "s".repeat(32));
        }
        NeurodProcess a = host("a");
        NeurodProcess b = host("b");
        NeurodProcess c = host("c");
        nodes.forEach(NeurodProcess::awaitReady);
        String invitation = invite(a, "1h");

        assertEquals("{\"node\":1}", text(join(a, invitation, "")), "on the host that invited");
        String beforeRestart = Files.readString(file(b, "local-token")).strip();
        assertEquals("{\"node\":2}", text(join(b, invitation, "")));
        awaitHealthy(b);
        assertEquals(
                401,
                b.send("GET", "/metrics", new byte[0], "Authorization", "Bearer " + beforeRestart)
                        .statusCode());

        // Simulate the state after a recovery, in which a different cluster has the same secret.
        assertRejected(b, invite(c, "1h"), "", "has other nodes");
    }

    @Test
    void nodesDiscoverAndRejoinViaDns() throws Exception {
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 cache\n127.0.0.2 cache\n");
        Files.writeString(folder.resolve("secret"), "s".repeat(32));
        int port = FreePorts.next();
        NeurodProcess first = pod("127.0.0.1", port);
        first.await(() -> first.log().contains("no reply from 127.0.0.2:" + port), "it waits");
        assertEquals(200, first.get("/health/live").statusCode());
        assertEquals(503, first.get("/health").statusCode());

        pod("127.0.0.2", port);
        nodes.forEach(JoinSlowIT::awaitHealthy);
        assertEquals(2, members("", "127.0.0.1", port).size());
        assertEquals(
                1,
                nodes.stream()
                        .filter(node -> node.log().contains("forming a new cluster"))
                        .count());

        NeurodProcess second = nodes.get(first.log().contains("forming a new cluster") ? 1 : 0);
        try (RaftClient client = client("", "127.0.0.1", port)) {
            client.removeMember(2);
        }
        second.await(() -> second.log().contains("joined a cluster as n3"), "it joins again");
        awaitHealthy(second);
        assertEquals(
                List.of("n1", "n3"),
                members("", "127.0.0.1", port).stream().map(each -> each.substring(0, 2)).toList());
        second.stop();
    }

    @Test
    @MayLogError("that the cluster was recovered without it")
    void nodeExcludedFromRecoveryKeepsItsData() throws Exception {
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 cache\n127.0.0.2 cache\n");
        Files.writeString(folder.resolve("secret"), "s".repeat(32));
        int port = FreePorts.next();
        List<String> addresses = List.of("127.0.0.1", "127.0.0.2");
        for (String address : addresses) {
            pod(address, port);
        }
        nodes.forEach(JoinSlowIT::awaitHealthy);
        // The founder is the only voter.
        int founder = nodes.getFirst().log().contains("forming a new cluster") ? 0 : 1;
        nodes.get(founder).kill();
        NeurodProcess survivor = nodes.get(1 - founder);
        survivor.awaitText("/health", "\"raft\":\"no leader\"");
        neuroctl(survivor, 0, "cluster", "recover", "--yes", "--timeout=1m");

        NeurodProcess old = pod(addresses.get(founder), port);

        old.await(
                () ->
                        old.log().contains("keeping its data")
                                || old.log().contains("deleting its data"),
                "it decides what to do with its data");
        assertThat(old.log()).doesNotContain("deleting its data");
        old.awaitText("/health", "left-behind");
    }

    @Test
    void formerlyStandaloneNodesWarnAndKeepTheirData() throws Exception {
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 cache\n127.0.0.2 cache\n");
        Files.writeString(folder.resolve("secret"), "s".repeat(32));
        List<NeurodProcess> alone = List.of(host("127.0.0.1"), host("127.0.0.2"));
        alone.forEach(JoinSlowIT::awaitStartAndStop);
        int port = FreePorts.next();

        for (NeurodProcess node : List.of(pod("127.0.0.1", port), pod("127.0.0.2", port))) {
            node.await(() -> node.log().contains("are in different clusters"), "it warns");
            assertThat(node.log()).doesNotContain("deleting");
        }
    }

    @Test
    void nodeWithPreRestoreDataIsNotReadyOrJoinable() throws Exception {
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 cache\n127.0.0.2 cache\n");
        Files.writeString(folder.resolve("secret"), "s".repeat(32));
        NeurodProcess before = host("127.0.0.2");
        awaitStartAndStop(before);
        String source = folder.resolve("127.0.0.2").toString();
        String target = folder.resolve("127.0.0.1").toString();
        neuroctl(before, 0, "snapshot", "restore", source, "--data-dir", target);
        int port = FreePorts.next();

        NeurodProcess restored = pod("127.0.0.1", port);
        NeurodProcess old = pod("127.0.0.2", port);
        awaitHealthy(restored);
        awaitSuperseded(old);
        restored.stop();
        awaitHealthy(old);
        awaitHealthy(pod("127.0.0.1", port));
        awaitSuperseded(old);

        NeurodProcess empty = pod("127.0.0.3", port);
        empty.await(() -> empty.log().contains("are in different clusters"), "it waits");
        assertEquals(503, empty.get("/health").statusCode());
        old.stop();
        awaitHealthy(empty);
        assertEquals(2, members("", "127.0.0.1", port).size());

        // Even an idle cluster notices that a restored cluster has replaced it.
        String backup = folder.resolve("backup.snap").toString();
        neuroctl(empty, 0, "snapshot", "save", backup);
        Files.move(Path.of(source), folder.resolve("old"));
        neuroctl(empty, 0, "snapshot", "restore", backup, "--data-dir", source);
        awaitHealthy(pod("127.0.0.2", port));
        awaitSuperseded(empty);
    }

    private static void awaitSuperseded(NeurodProcess node) {
        node.await(
                () -> {
                    var health = assertDoesNotThrow(() -> node.get("/health"));
                    return health.statusCode() == 503
                            && new String(health.body(), UTF_8).contains("another cluster");
                },
                "it is out of service");
    }

    private static void awaitStartAndStop(NeurodProcess node) {
        node.awaitReady();
        awaitHealthy(node);
        assertDoesNotThrow(node::stop);
    }

    /** For a while after a pod restarts, its name still resolves to the old address. */
    @Test
    void aNodeReachesItselfWithoutItsAdvertisedName() throws Exception {
        NeurodProcess node =
                launch(
                        "a",
                        "--raft-listen=0.0.0.0:" + FreePorts.next(),
                        "--edge-listen=127.0.0.1:" + FreePorts.next(),
                        "--advertise=moved.invalid");
        node.awaitReady();
        String member = "n1 moved.invalid:" + node.raftPort();
        node.await(
                () ->
                        assertDoesNotThrow(() -> members("a", "127.0.0.1", node.raftPort()))
                                .getFirst()
                                .startsWith(member),
                "it publishes the name");
        String status = neuroctl(node, 0, "status");
        assertThat(status).contains("Single node");
    }

    @Test
    void aNodeDoesNotLeaveWithTheOnlyCopyOfAnUpload() throws Exception {
        NeurodProcess a = host("a");
        NeurodProcess b = host("b");
        nodes.forEach(NeurodProcess::awaitReady);
        neuroctl(b, 0, "join", invite(a, "1h"));
        // A drained node takes no copies.
        neuroctl(a, 0, "cluster", "drain", "1", "--timeout=1m");
        try (RaftClient client = client("b", "127.0.0.1", b.raftPort())) {
            b.await(
                    () -> assertDoesNotThrow(client::members).getFirst().isDrained(),
                    "it knows of the drain");
        }
        assertEquals(201, send(b, "PUT", "/cache/upload", "only here").statusCode());
        assertThat(neuroctl(b, 1, "leave", "--yes")).contains("the only copy");

        neuroctl(a, 0, "cluster", "drain", "1", "--undo", "--timeout=1m");
        neuroctl(b, 0, "leave", "--yes");
        assertThat(text(send(a, "GET", "/cache/upload", ""))).isEqualTo("only here");
    }

    @Test
    void aCopyOnAFailedNodeDoesNotAllowANodeToLeave() throws Exception {
        uploadToTheLastTwoOfFourNodes();
        nodes.get(3).close();

        assertThat(neuroctl(nodes.get(2), 1, "leave", "--yes")).contains("the only copy");
        assertThat(text(send(nodes.getFirst(), "GET", "/cache/upload", ""))).isEqualTo("kept");
    }

    @Test
    void theHoldersOfAnUploadCannotBothLeaveAtOnce() throws Exception {
        uploadToTheLastTwoOfFourNodes();

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var first = threads.submit(() -> send(nodes.get(2), "POST", "/admin/leave", "{}"));
            var second = threads.submit(() -> send(nodes.get(3), "POST", "/admin/leave", "{}"));

            assertThat(List.of(first.get().statusCode(), second.get().statusCode()))
                    .containsExactlyInAnyOrder(200, 409);
            assertThat(text(first.get()) + text(second.get())).contains("the only copy");
        }
        assertThat(text(send(nodes.getFirst(), "GET", "/cache/upload", ""))).isEqualTo("kept");
    }

    private void uploadToTheLastTwoOfFourNodes() throws Exception {
        NeurodProcess a = host("a");
        NeurodProcess b = host("b");
        NeurodProcess c = host("c");
        NeurodProcess d = host("d");
        nodes.forEach(NeurodProcess::awaitReady);
        for (NeurodProcess each : List.of(b, c, d)) {
            neuroctl(each, 0, "join", invite(a, "1h"));
        }
        // Drain the first two nodes, so that the other two get the copies.
        try (RaftClient client = client("c", "127.0.0.1", c.raftPort())) {
            client.drain(1);
            client.drain(2);
        }
        try (RaftClient client = client("c", "127.0.0.1", c.raftPort())) {
            c.await(
                    () -> assertDoesNotThrow(client::members).get(1).isDrained(),
                    "it knows of the drains");
        }
        var upload = send(c, "PUT", "/cache/upload", "kept");
        assertThat(upload.headers().allValues("NeuroCache-Copies"))
                .as("%d %s", upload.statusCode(), text(upload))
                .containsExactly("2");
    }

    private NeurodProcess host(String name, String... options) throws IOException {
        List<String> all = new ArrayList<>(List.of(options));
        all.add("--raft-listen=0.0.0.0:" + FreePorts.next());
        all.add("--edge-listen=0.0.0.0:" + FreePorts.next());
        return launch(name, all.toArray(String[]::new));
    }

    private NeurodProcess pod(String address, int port) throws IOException {
        NeurodProcess node =
                launch(
                        address,
                        "--raft-listen=" + address + ":" + port,
                        "--edge-listen=" + address + ":" + FreePorts.next(),
                        "--raft-secret-file=" + folder.resolve("secret"),
                        "--join=cache",
                        "--expect=2",
                        "-Djdk.net.hosts.file=" + folder.resolve("hosts"));
        node.awaitReady();
        return node;
    }

    private NeurodProcess launch(String name, String... options) throws IOException {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(List.of("--data-dir=" + folder.resolve(name), "--slab-size=8m"));
        nodes.add(NeurodProcess.launch(all.toArray(String[]::new)));
        directories.put(nodes.getLast(), folder.resolve(name));
        return nodes.getLast();
    }

    private static void awaitHealthy(NeurodProcess node) {
        node.await(() -> assertDoesNotThrow(() -> isHealthy(node)), "/health returns 200");
    }

    private static boolean isHealthy(NeurodProcess node) throws InterruptedException {
        try {
            return node.get("/health").statusCode() == 200;
        } catch (IOException _) {
            return false; // It restarts with its new identity.
        }
    }

    private String secret(String name) throws IOException {
        return Files.readString(folder.resolve(name).resolve("secret")).strip();
    }

    private RaftClient client(String name, String host, int port) throws IOException {
        PortSecurity security = PortSecurity.ofOperator(SharedSecret.of(List.of(secret(name))));
        return new RaftClient(
                new ClientConfig(
                        List.of(new Endpoint(host, port)), Duration.ofSeconds(60), security));
    }

    /** Returns the members as the leader knows them. */
    private List<String> members(String name, String host, int port) throws IOException {
        try (RaftClient client = client(name, host, port)) {
            var _ = client.get(ByteString.utf8("leader"), Consistency.LINEARIZABLE);
            return client.members().stream()
                    .map(each -> "n" + each.id() + " " + each.raft() + " " + each.edge())
                    .toList();
        }
    }

    private static String addresses(int id, NeurodProcess node) {
        return "n%d 127.0.0.1:%d 127.0.0.1:%d".formatted(id, node.raftPort(), node.port());
    }

    private String invite(NeurodProcess node, String ttl) throws Exception {
        Map<String, ?> request = Map.of("ttl", ttl, "uses", 1, "address", "127.0.0.1");
        String json = text(send(node, "POST", "/admin/invite", AdminJson.write(request)));
        return String.valueOf(AdminJson.read(json, Map.class).get("invitation"));
    }

    private HttpResponse<byte[]> join(NeurodProcess node, String invitation, String address)
            throws Exception {
        return send(
                node,
                "POST",
                "/admin/join",
                AdminJson.write(Map.of("invitation", invitation, "address", address)));
    }

    private void assertRejected(
            NeurodProcess node, String invitation, String address, String reason) throws Exception {
        HttpResponse<byte[]> response = join(node, invitation, address);
        assertEquals(409, response.statusCode(), text(response));
        assertThat(text(response)).contains(reason);
    }

    private HttpResponse<byte[]> send(
            NeurodProcess node, String method, String path, String body, String... fields)
            throws Exception {
        List<String> all = new ArrayList<>(List.of(fields));
        all.addAll(
                List.of(
                        "Authorization",
                        "Bearer " + Files.readString(file(node, "token")).strip()));
        return node.send(method, path, body.getBytes(UTF_8), all.toArray(String[]::new));
    }

    private Path file(NeurodProcess node, String name) {
        return Objects.requireNonNull(directories.get(node)).resolve(name);
    }

    private static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), UTF_8).strip();
    }

    /** Runs neuroctl as if on the host of a node. */
    private String neuroctl(NeurodProcess node, int exitCode, String... arguments)
            throws Exception {
        return node.neuroctl(file(node, ""), exitCode, arguments);
    }
}
