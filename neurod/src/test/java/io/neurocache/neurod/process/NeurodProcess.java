package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply.CachedObject;
import io.neurocache.cluster.admin.AdminReply.Top;
import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.testing.LoggedErrors;
import io.neurocache.testing.Subprocess;
import io.neurocache.testing.TestTimeouts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A {@code neurod} process, started from the packaged jars with the options of {@code bin/neurod},
 * and a client for it. Keeps the whole log. This class is thread-safe. {@link #close} kills it.
 */
final class NeurodProcess implements AutoCloseable {
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final Pattern RAFT = Pattern.compile("raft is listening on \\S*:(\\d+)");
    private static final Pattern READY = Pattern.compile("ready on http://([0-9.]+):(\\d+)");

    /**
     * The JVM option for tests with long or heavy load. Other tests use only one JIT compiler,
     * which halves the startup time.
     */
    static final String ALL_COMPILERS = "-XX:TieredStopAtLevel=4";

    /**
     * Replaces the user's state directory, where nodes register themselves and where nodes with the
     * same nodes.yaml share a secret.
     */
    static final Path STATE_HOME = Path.of("target", "state").toAbsolutePath();

    /** The paths that may need a token on loopback, too. */
    private static final Pattern NEEDS_TOKEN = Pattern.compile("/(admin/|wire|ui|metrics|purge)");

    private final Process process;
    private final Path data;
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private final Queue<Long> electionNanos = new ConcurrentLinkedQueue<>();
    private final Thread logReader;
    private final HttpClient client =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TestTimeouts.WAIT)
                    .build();
    private volatile String host = "";
    private volatile int port;
    private volatile int raftPort;

    private NeurodProcess(Process process, Path data) {
        this.data = data;
        this.process = process;
        this.logReader = Thread.ofVirtual().name("neurod-log").start(this::readLog);
    }

    /** Starts a node on a free port and waits until it is ready. */
    static NeurodProcess start(Path data, String... options) throws IOException {
        return startAt(0, data, options);
    }

    /** Starts a node on this port and waits until it is ready. */
    static NeurodProcess startAt(int port, Path data, String... options) throws IOException {
        List<String> all = new ArrayList<>();
        all.addAll(List.of("--edge-listen", "127.0.0.1:" + port, "--data-dir", data.toString()));
        List<String> given = Arrays.asList(options);
        if (!given.contains("--config") && !given.contains("--raft-listen")) {
            all.addAll(List.of("--raft-listen", "127.0.0.1:0"));
        }
        all.addAll(given);
        NeurodProcess node = launch(all.toArray(String[]::new));
        try {
            node.awaitReady();
            return node;
        } catch (AssertionError failed) {
            node.close();
            throw failed;
        }
    }

    /** Starts the program without waiting. */
    static NeurodProcess launch(String... options) throws IOException {
        return launchWith(List.of(), options);
    }

    /**
     * Starts the program with a prefix command, which must exec it. Options that start with -D or
     * -X are for the JVM.
     */
    static NeurodProcess launchWith(List<String> prefix, String... options) throws IOException {
        Map<Boolean, List<String>> ofTheJvm =
                Arrays.stream(options)
                        .collect(Collectors.partitioningBy(NeurodProcess::isJvmOption));
        List<String> command = new ArrayList<>(prefix);
        command.addAll(PackagedNeurod.java());
        command.addAll(ofTheJvm.getOrDefault(true, List.of()));
        command.add(PackagedNeurod.MAIN);
        command.addAll(ofTheJvm.getOrDefault(false, List.of()));
        ProcessBuilder builder = Subprocess.builder(command).redirectErrorStream(true);
        // Prefetching is off by default, because it would affect counters.
        builder.environment().put("NEURO_PREFETCH_TIME", "0");
        builder.environment().put("XDG_STATE_HOME", STATE_HOME.toString());
        int data = command.indexOf("--data-dir");
        return new NeurodProcess(
                builder.start(),
                data < 0 ? STATE_HOME.resolve("neurocache/1") : Path.of(command.get(data + 1)));
    }

    private static boolean isJvmOption(String option) {
        return option.startsWith("-D") || option.startsWith("-X");
    }

    /**
     * Writes an origins.yaml with one route for everything and additional keys such as {@code a:
     * b}.
     */
    static Path origins(Path folder, OriginAddress origin, String... more) throws IOException {
        StringBuilder route = new StringBuilder("origins:\n  - pattern: \"**\"\n");
        route.append("    origin: \"").append(origin).append("\"\n");
        for (String line : more) {
            route.append("    ").append(line).append('\n');
        }
        return Files.writeString(folder.resolve("origins.yaml"), route);
    }

    private void readLog() {
        try (BufferedReader lines = process.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                log.add(line);
                LoggedErrors.inspect(line);
                if (line.endsWith(" became leader")) {
                    electionNanos.add(System.nanoTime());
                }
                Matcher raft = RAFT.matcher(line);
                if (raft.find()) {
                    raftPort = Integer.parseInt(raft.group(1));
                }
                Matcher ready = READY.matcher(line);
                if (ready.find()) {
                    host = ready.group(1).replace("0.0.0.0", "127.0.0.1");
                    port = Integer.parseInt(ready.group(2));
                }
            }
        } catch (IOException e) {
            log.add("the log ended: " + e.getMessage());
        }
    }

    /** Waits until the node is ready. Fails with the log. */
    void awaitReady() {
        // Starting a JVM is bound by the CPU, so it takes much longer than other waits on a busy
        // machine.
        await(() -> port != 0 || !process.isAlive(), "the node is ready", DEADLINE.multipliedBy(3));
        assertTrue(port != 0, () -> "the node stopped during startup:\n" + log());
    }

    /** Waits for a condition. Fails with the log after a deadline. */
    void await(BooleanSupplier condition, String what) {
        await(condition, what, DEADLINE);
    }

    private void await(BooleanSupplier condition, String what, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                fail("timeout after " + timeout + ": " + what + "; the log:\n" + log());
            }
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
    }

    /** Whether the node has logged that it is ready. */
    boolean isReady() {
        return port != 0;
    }

    /** Returns the daemon's process id. */
    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    int port() {
        return port;
    }

    int raftPort() {
        return raftPort;
    }

    InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** Returns the log so far. */
    String log() {
        return String.join("\n", log);
    }

    /** Returns when it logged that it became leader, by {@link System#nanoTime}. */
    List<Long> electionNanos() {
        return List.copyOf(electionNanos);
    }

    /**
     * Returns warnings, errors and exceptions from the log. The warning about a slow start is left
     * out, because it depends on the machine. A start that hangs still fails at its deadline.
     */
    List<String> complaints() {
        return log.stream()
                .filter(line -> !line.contains(" is still starting after "))
                .filter(line ->
                        line.contains(" WARN ")
                                || line.contains(" ERROR ")
                                || line.contains("LEAK")
                                || line.contains("Exception"))
                .toList();
    }

    HttpResponse<byte[]> get(String path) throws IOException, InterruptedException {
        return send("GET", path, new byte[0]);
    }

    /** Waits until a pending purge or PUT is confirmed; the path is in its Location. */
    void awaitConfirmed(String location) {
        await(
                () -> {
                    try {
                        return get(location).statusCode() == 200;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        throw new AssertionError("interrupted", e);
                    }
                },
                location + " is confirmed");
    }

    HttpResponse<byte[]> put(String path, byte[] body) throws IOException, InterruptedException {
        return send("PUT", path, body);
    }

    /**
     * Uploads an object and waits until the cluster has confirmed it. On a busy machine, the
     * confirmation can take so long that the node responds with 202 first.
     *
     * @param status the status that is expected if the upload is confirmed at once
     */
    void upload(String path, byte[] body, int status) throws IOException, InterruptedException {
        HttpResponse<byte[]> response = put(path, body);
        if (response.statusCode() == 202) {
            awaitConfirmed(response.headers().firstValue("Location").orElseThrow());
        } else {
            assertEquals(status, response.statusCode(), path);
        }
    }

    HttpResponse<byte[]> post(String path, String json) throws IOException, InterruptedException {
        return send("POST", path, json.getBytes(UTF_8));
    }

    /** Sends a request. The fields are alternating names and values. See {@link #request}. */
    HttpResponse<byte[]> send(String method, String path, byte[] body, String... fields)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                List.of(fields).contains("Authorization")
                        ? HttpRequest.newBuilder(uri(path))
                        : request(path);
        request.timeout(DEADLINE).method(method, BodyPublishers.ofByteArray(body));
        if (fields.length > 0) {
            request.headers(fields);
        }
        return client.send(request.build(), BodyHandlers.ofByteArray());
    }

    /** Begins a request, with the node's token unless the path is a page, an object or /health. */
    HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri(path));
        return isReady() && NEEDS_TOKEN.matcher(path).lookingAt()
                ? request.header("Authorization", "Bearer " + token())
                : request;
    }

    /** Returns the node's own token. The node must have been ready. */
    String token() {
        return assertDoesNotThrow(() -> Files.readString(data.resolve("token"))).strip();
    }

    /** Returns a client of a node that has generated its own secret, with all rights. */
    RaftClient raftClient(Duration timeout) throws IOException {
        PortSecurity operator = PortSecurity.ofOperator(SharedSecret.read(data.resolve("secret")));
        List<Endpoint> own = List.of(new Endpoint("127.0.0.1", raftPort));
        return new RaftClient(new ClientConfig(own, timeout, operator));
    }

    /** Returns the URI of a path. Before the node is ready, nothing listens there. */
    URI uri(String path) {
        return URI.create("http://" + (isReady() ? host + ":" + port : "127.0.0.1:1") + path);
    }

    /** Returns a value from /metrics.json. Its name must be unique in that document. */
    long metric(String name) throws IOException, InterruptedException {
        String json = new String(get("/metrics.json").body(), UTF_8);
        Matcher number = Pattern.compile('"' + name + "\":(\\d+)").matcher(json);
        assertTrue(number.find(), () -> name + " is not in " + json);
        return Long.parseLong(number.group(1));
    }

    /** Waits until the response to a GET request contains a text, or fails with the log. */
    void awaitText(String path, String text) {
        await(
                () -> new String(assertDoesNotThrow(() -> get(path)).body(), UTF_8).contains(text),
                path + " contains " + text);
    }

    /** Waits until a metric has this value, or fails with the log. */
    void awaitMetric(String name, long value) {
        await(() -> has(name, value), name + " is " + value);
    }

    private boolean has(String name, long value) {
        try {
            return metric(name) == value;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Kills the process with SIGKILL and waits for its end. */
    void kill() throws InterruptedException {
        process.destroyForcibly();
        assertTrue(
                process.waitFor(TestTimeouts.SECONDS, TimeUnit.SECONDS),
                "a killed process did not end");
    }

    /** Sends a signal by name, such as {@code TERM}. */
    void signal(String name) throws IOException, InterruptedException {
        // Use the shell's builtin, because minimal systems have no kill program.
        Process kill =
                new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start();
        assertTrue(
                kill.waitFor(TestTimeouts.SECONDS, TimeUnit.SECONDS) && kill.exitValue() == 0,
                "kill failed");
    }

    /** Waits for the end of the process and its log; returns the exit code. */
    int exitCode() throws InterruptedException {
        if (!process.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS)) {
            fail("the node did not stop within " + DEADLINE + "; the log:\n" + log());
        }
        logReader.join();
        return process.exitValue();
    }

    /** Stops the node with SIGTERM. Fails with the log unless its exit code is 0. */
    void stop() throws IOException, InterruptedException {
        signal("TERM");
        assertEquals(0, exitCode(), this::log);
    }

    @Override
    public void close() {
        client.close();
        process.destroyForcibly();
    }

    /** Returns this node's copy of the catalog, ordered by key. */
    List<CachedObject> catalog() {
        Top top =
                assertDoesNotThrow(() ->
                        AdminJson.read(
                                new String(get("/admin/top?limit=1000").body(), UTF_8), Top.class));
        return top.objects().stream().sorted(Comparator.comparing(CachedObject::key)).toList();
    }

    /** Runs neuroctl as if on the host of this node, and returns what it prints. */
    String neuroctl(Path data, int exitCode, String... arguments) throws Exception {
        return neuroctl(Map.of("NEURO_DATA_DIR", data.toString()), exitCode, arguments);
    }

    /** Runs neuroctl with these variables, and returns what it prints. */
    String neuroctl(Map<String, String> variables, int exitCode, String... arguments)
            throws Exception {
        List<String> command = PackagedNeuroctl.command(arguments);
        ProcessBuilder builder = Subprocess.builder(command).redirectErrorStream(true);
        builder.environment().put("XDG_STATE_HOME", STATE_HOME.toString());
        builder.environment().putAll(variables);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(exitCode, process.waitFor(), () -> output + log());
        return output;
    }
}
