package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.client.Relay;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Daemons that form a cluster, on loopback ports that they keep across restarts. Nodes are numbered
 * from 0, their ids from 1. This class is not thread-safe. {@link #close} kills all.
 */
final class NeurodCluster implements AutoCloseable {
    /** The result of {@link #leader} if no leader is known. */
    static final int NO_LEADER = -1;

    private static final Duration DEADLINE = Duration.ofSeconds(90);
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);
    private static final long POLL_NANOS = 10_000_000;
    private static final Pattern FILLER = Pattern.compile("detail=fill-([0-9]+)");

    private final Path folder;
    private final Ground ground;
    private final List<String> options;
    private final PortSecurity security;
    private final List<Endpoint> endpoints = new ArrayList<>();
    private final List<NeurodProcess> nodes = new ArrayList<>();
    private final List<NeurodProcess> allEver = new ArrayList<>();
    private int warmUps;

    private NeurodCluster(Path folder, Ground ground, List<String> options) throws IOException {
        this.folder = folder;
        this.ground = ground;
        this.options = options;
        int secret = options.indexOf("--raft-secret-file");
        this.security =
                secret < 0
                        ? PortSecurity.NONE
                        : PortSecurity.ofOperator(
                                SharedSecret.read(Path.of(options.get(secret + 1))));
    }

    /**
     * Starts a cluster and waits until each node knows a leader.
     *
     * @param options the options of all nodes
     */
    static NeurodCluster start(Path folder, int size, String... options) throws IOException {
        return start(folder, Ground.LOOPBACK, Collections.nCopies(size, "voter"), options);
    }

    /** Starts a cluster on the given hosts and network. */
    static NeurodCluster start(Path folder, Ground ground, int size, String... options)
            throws IOException {
        return start(folder, ground, Collections.nCopies(size, "voter"), options);
    }

    /**
     * Starts a cluster whose nodes have these roles. Nodes that join come last and are started by
     * {@link #join}.
     */
    static NeurodCluster start(Path folder, List<String> roles, String... options)
            throws IOException {
        return start(folder, Ground.LOOPBACK, roles, options);
    }

    /** Starts a cluster with the given node roles on the given hosts and network. */
    static NeurodCluster start(Path folder, Ground ground, List<String> roles, String... options)
            throws IOException {
        NeurodCluster cluster = new NeurodCluster(folder, ground, List.of(options));
        boolean started = false;
        try {
            cluster.choosePorts(roles);
            for (int i = 0; i < roles.size() && !roles.get(i).equals("joins"); i++) {
                NeurodProcess node = cluster.launched(i);
                cluster.nodes.add(node);
            }
            cluster.nodes.forEach(NeurodProcess::awaitReady);
            for (NeurodProcess node : cluster.nodes) {
                node.await(() -> isHealthy(node), "the node knows a leader");
            }
            started = true;
            return cluster;
        } finally {
            if (!started) {
                cluster.close();
            }
        }
    }

    /** Returns the option that selects a transport. */
    static String option(PeerTransport transport) {
        return "--peer-transport=" + Units.label(transport);
    }

    private void choosePorts(List<String> roles) throws IOException {
        StringBuilder yaml = new StringBuilder("nodes:\n");
        for (int id = 1; id <= roles.size(); id++) {
            Endpoint endpoint = new Endpoint(ground.host(id - 1), FreePorts.next());
            endpoints.add(endpoint);
            yaml.append("  - { id: ").append(id);
            yaml.append(", raft: \"").append(endpoint);
            yaml.append("\", role: ").append(roles.get(id - 1)).append(" }\n");
        }
        Files.writeString(folder.resolve("nodes.yaml"), yaml.append(ground.settings()));
    }

    private NeurodProcess launched(int index, String... more) throws IOException {
        String id = Integer.toString(index + 1);
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "--edge-listen",
                                ground.host(index) + ":0",
                                "--data-dir",
                                folder.resolve("node-" + id).toString(),
                                "--config",
                                folder.resolve("nodes.yaml").toString(),
                                "--id",
                                id,
                                "--slab-size",
                                "16m"));
        all.addAll(options);
        all.addAll(List.of(more));
        NeurodProcess node =
                NeurodProcess.launchWith(ground.command(index), all.toArray(String[]::new));
        allEver.add(node);
        return node;
    }

    /** Starts the next joining node, which waits until it is added. */
    NeurodProcess join() throws IOException {
        NeurodProcess node = launched(nodes.size());
        nodes.add(node);
        node.awaitReady();
        return node;
    }

    /** Returns the number of nodes that were started. */
    int size() {
        return nodes.size();
    }

    NeurodProcess node(int index) {
        return nodes.get(index);
    }

    /** Returns every process that was ever started, for its log. */
    List<NeurodProcess> allEver() {
        return List.copyOf(allEver);
    }

    /** Restarts a node that has stopped. Does not wait until it is ready. */
    NeurodProcess restart(int index, String... moreOptions) throws IOException {
        NeurodProcess node = launched(index, moreOptions);
        nodes.set(index, node);
        return node;
    }

    /** Deletes all data of a node that has stopped. */
    void wipe(int index) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("node-" + (index + 1)))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Returns all Raft addresses in the order of the nodes. */
    List<Endpoint> endpoints() {
        return List.copyOf(endpoints);
    }

    /** Returns a client that uses all nodes. */
    RaftClient client(Duration timeout) {
        return client(endpoints, timeout);
    }

    /** Returns a client that contacts one node first and follows its redirects. */
    RaftClient clientOf(int index, Duration timeout) {
        return client(List.of(endpoints.get(index)), timeout);
    }

    /** Without a given secret, the client presents a certificate only where it needs one. */
    private RaftClient client(List<Endpoint> servers, Duration timeout) {
        Relay asOperator =
                (server, request, left) ->
                        Relay.direct(PortSecurity.ofOperator(secret()))
                                .exchange(server, request, left);
        return new RaftClient(
                new ClientConfig(
                        servers,
                        timeout,
                        security,
                        null,
                        security.tls() == null ? asOperator : null));
    }

    /** Returns the secret of the nodes, which they have generated unless they were given one. */
    SharedSecret secret() throws IOException {
        return security.tls() == null
                ? SharedSecret.read(NeurodProcess.STATE_HOME.resolve("neurocache/secret"))
                : security.requireSecret();
    }

    /** Returns the status of a node. */
    NodeStatus status(int index) throws IOException {
        return status(index, STATUS_TIMEOUT);
    }

    private NodeStatus status(int index, Duration timeout) throws IOException {
        try (RaftClient client = clientOf(index, timeout)) {
            return client.status();
        }
    }

    /** Returns the node that claims leadership in the highest term, or {@link #NO_LEADER}. */
    int leader() {
        return leader(STATUS_TIMEOUT);
    }

    private int leader(Duration timeout) {
        int leader = NO_LEADER;
        long term = -1;
        for (int i = 0; i < size(); i++) {
            long leads = termLed(i, timeout);
            if (leads > term) {
                leader = i;
                term = leads;
            }
        }
        return leader;
    }

    /**
     * Returns the term in which a node claims leadership; -1 if it does not or is not reachable.
     */
    private long termLed(int i, Duration timeout) {
        try {
            NodeStatus status = status(i, timeout);
            return status.role().equals("leader") ? status.term() : -1;
        } catch (IOException e) {
            return -1;
        }
    }

    /**
     * Waits for a leader and returns it. Each request's timeout starts short, so that a paused node
     * causes little delay. It then grows, because the TLS handshake alone can take longer on a busy
     * machine.
     */
    int awaitLeader() {
        long start = System.nanoTime();
        int[] leader = {NO_LEADER};
        await(
                () -> {
                    leader[0] = leader(STATUS_TIMEOUT.plusNanos((System.nanoTime() - start) / 8));
                    return leader[0] != NO_LEADER;
                },
                () -> "there is a leader");
        return leader[0];
    }

    /** Waits for a condition. Fails with the logs after a deadline. */
    void await(BooleanSupplier condition, Supplier<String> what) {
        await(DEADLINE, condition, what);
    }

    void await(Duration deadline, BooleanSupplier condition, Supplier<String> what) {
        long end = System.nanoTime() + deadline.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                fail("timeout after " + deadline + ": " + what.get() + "; the logs:\n" + logs());
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /**
     * Lets each node fetch from all others, which requires an origin for {@code /warm/**}. A first
     * connection may take longer than a node waits for a peer.
     */
    void connectPeers() throws IOException, InterruptedException {
        for (int node = 0; node < size(); node++) {
            // Each event loop has its own connections to peers, and gets new clients in turn.
            for (int loop = 0; loop < Runtime.getRuntime().availableProcessors(); loop++) {
                try (HttpClient client = HttpClient.newHttpClient()) {
                    connectPeers(node, client);
                }
            }
        }
    }

    private void connectPeers(int node, HttpClient client)
            throws IOException, InterruptedException {
        long end = System.nanoTime() + DEADLINE.toNanos();
        Set<String> reached = new HashSet<>(Set.of(Integer.toString(node + 1)));
        while (reached.size() < size()) {
            assertTrue(System.nanoTime() - end < 0, this::logs);
            HttpRequest request =
                    HttpRequest.newBuilder(node(node).uri("/cache/warm/" + warmUps++))
                            .version(HttpClient.Version.HTTP_1_1)
                            .build();
            Matcher filler =
                    FILLER.matcher(EdgeRig.status(client.send(request, BodyHandlers.discarding())));
            if (!filler.find() || !reached.add(filler.group(1))) {
                // Slow down, so that these objects do not fill the slab while a node is backing
                // off.
                LockSupport.parkNanos(10 * POLL_NANOS);
            }
        }
    }

    /** Returns the logs of the current processes. */
    String logs() {
        StringBuilder logs = new StringBuilder();
        for (int i = 0; i < nodes.size(); i++) {
            logs.append("-- node ").append(i + 1).append('\n');
            logs.append(nodes.get(i).log()).append('\n');
        }
        return logs.toString();
    }

    /** Returns whether a node is ready, knows a leader and holds a lease. */
    static boolean isHealthy(NeurodProcess node) {
        return request(() -> {
            HttpResponse<byte[]> health = node.get("/health");
            return new String(health.body(), UTF_8).contains("\"raft\":\"ok\"")
                    ? health.statusCode()
                    : 0;
        })
                == 200;
    }

    static long keys(NeurodProcess node) {
        return request(() -> node.metric("keys"));
    }

    /** Makes a request within a condition, which cannot throw checked exceptions. */
    private static long request(Call call) {
        try {
            return call.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    private interface Call {
        long run() throws IOException, InterruptedException;
    }

    @Override
    public void close() {
        nodes.forEach(NeurodProcess::close);
    }
}
