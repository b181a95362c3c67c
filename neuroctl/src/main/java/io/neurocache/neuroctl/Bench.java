package io.neurocache.neuroctl;

import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.EdgeRequest.Purge.Target;
import io.neurocache.raft.ByteString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Measures latency under a constant rate of requests (open loop). Latency counts from the time at
 * which a request was due, not from when it was sent. So a stalled server is charged for all
 * requests that waited, which is what correcting for coordinated omission means.
 *
 * <p>The worker threads share the schedule; each result has its own place in the array.
 */
final class Bench {
    private static final int MAX_REQUESTS = 20_000_000;
    private static final int MAX_CLIENTS = 256;
    private static final long FAILED = -1;

    /** Both JVMs compile their code while they serve the first requests. */
    private static final double WARM_UP_SECONDS = 3;

    /** Time for all clients to connect before the first request is due. */
    private static final long CONNECT_NANOS = 500_000_000;

    private static final ByteString KEY = ByteString.utf8("neurocache/bench");

    private final long[] nanos;
    private final long start;
    private final double interval;
    private final AtomicInteger next = new AtomicInteger();
    private volatile String error = "";

    /** A client with a connection of its own. */
    private interface Client extends AutoCloseable {
        /** Sends a request and waits for the whole response. */
        void send() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** Connects a client. */
    private interface Connector {
        Client connect() throws IOException;
    }

    private Bench(int requests, double ratePerSecond) {
        this.nanos = new long[requests];
        this.interval = 1e9 / ratePerSecond;
        this.start = System.nanoTime() + CONNECT_NANOS;
    }

    static List<Command> all() {
        return List.of(
                new Command(
                        """
                        Measure the latency of reads and writes of a key, at a constant rate.

                        Usage: neuroctl bench kv [--rate R] [--clients N] [--duration TIME] [--value-size BYTES]

                        Examples:
                          neuroctl bench kv
                          neuroctl bench kv --rate 2000 --clients 32 --duration 30s

                        Options:
                          --rate R               Requests per second, half of them writes. Default: 500.
                          --clients N            Connections, up to 256. Default: 16.
                          --duration TIME        Default: 10s.
                          --value-size BYTES     Default: 100.
                        """,
                        Bench::kv),
                new Command(
                        """
                        Measure the latency of cache hits on an edge, at a constant rate.

                        Usage: neuroctl bench edge [KEY] [--rate R] [--clients N] [--duration TIME] [--value-size BYTES]

                        Examples:
                          neuroctl bench edge
                          neuroctl bench edge https://example.com/logo.png --rate 5000

                        Arguments:
                          [KEY]                  URL of a page, or key. Default: an object made for the purpose.

                        Options:
                          --rate R               Requests per second. Default: 1000.
                          --clients N            Connections, up to 256. Default: 16.
                          --duration TIME        Default: 10s.
                          --value-size BYTES     Size of the object made for the purpose. Default: 10000.
                          --edge HOST:PORT       HTTP address of an edge. Default: the first to respond.
                        """,
                        Bench::edge));
    }

    private static int kv(Arguments arguments, Io io) throws IOException {
        ByteString value = ByteString.wrap(value(arguments, 100, 1 << 20));
        io.client().put(KEY, value);
        AtomicInteger turn = new AtomicInteger();
        Connector connector =
                () -> {
                    RaftClient client = new RaftClient(io.config());
                    return new Client() {
                        @Override
                        public void send() throws IOException {
                            if (turn.getAndIncrement() % 2 == 0) {
                                client.put(KEY, value);
                            } else {
                                client.get(KEY, Consistency.LINEARIZABLE);
                            }
                        }

                        @Override
                        public void close() throws IOException {
                            client.close();
                        }
                    };
                };
        try {
            return measure(
                    "reads and durable writes of " + value.length() + " bytes",
                    500,
                    connector,
                    arguments,
                    io);
        } finally {
            io.client().del(KEY);
        }
    }

    private static int edge(Arguments arguments, Io io) throws IOException {
        byte[] body = value(arguments, 10_000, 64 << 20);
        String named = arguments.value("--edge");
        boolean isOwn = arguments.all().isEmpty();
        CacheName object = CacheName.of(isOwn ? "neurocache/bench" : arguments.at(0));
        String address;
        try (EdgeClient edge = EdgeClient.connect(named, io)) {
            address = named.isEmpty() ? edge.address() : named;
            if (isOwn) {
                EdgeClient.Response put =
                        edge.put(object.path(), Map.of(), new ByteArrayInputStream(body));
                if (put.status() >= 300) {
                    throw edge.failure(put);
                }
            }
        }
        String path = object.path();
        Connector connector =
                () -> {
                    EdgeClient edge = EdgeClient.connect(address, object, io);
                    return new Client() {
                        @Override
                        public void send() throws IOException {
                            EdgeClient.Response response = edge.get(path);
                            if (response.status() != 200) {
                                throw edge.failure(response);
                            }
                            try (InputStream in = response.body()) {
                                in.transferTo(OutputStream.nullOutputStream());
                            }
                        }

                        @Override
                        public void close() throws IOException {
                            edge.close();
                        }
                    };
                };
        try {
            return measure("GET " + path, 1000, connector, arguments, io);
        } finally {
            if (isOwn) {
                io.client().purge(Target.KEYS, List.of(ByteString.utf8(object.name())), false);
            }
        }
    }

    private static byte[] value(Arguments arguments, int size, int max) throws CommandException {
        byte[] value = new byte[arguments.number("--value-size", size, 1, max)];
        Arrays.fill(value, (byte) 'x');
        return value;
    }

    private static int measure(
            String what, int defaultRate, Connector connector, Arguments arguments, Io io)
            throws IOException {
        int rate = arguments.number("--rate", defaultRate, 1, 1_000_000);
        int clients = arguments.number("--clients", 16, 1, MAX_CLIENTS);
        double seconds;
        try {
            seconds = Settings.duration(arguments.value("--duration", "10s")).toMillis() / 1000.0;
        } catch (IllegalArgumentException e) {
            throw arguments.usage(String.valueOf(e.getMessage()));
        }
        double requests = rate * seconds;
        if (requests < 1 || requests > MAX_REQUESTS) {
            throw arguments.usage(
                    "--rate times --duration must be 1 to " + MAX_REQUESTS + " requests");
        }
        try (Client client = connector.connect()) {
            client.send(); // Fails early, and warms up both sides.
        }
        int warmUp = (int) Math.ceil(Math.min(requests, rate * WARM_UP_SECONDS));
        new Bench(warmUp, rate).run(connector, clients);
        io.info("%s: %d/s from %d clients for %.0f s".formatted(what, rate, clients, seconds));
        Bench bench = new Bench((int) requests, rate);
        bench.run(connector, clients);
        return bench.report(what, rate, clients, io);
    }

    private void run(Connector connector, int clients) throws IOException {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            threads.add(Thread.ofPlatform().name("bench-", i).start(() -> work(connector)));
        }
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ClosedByInterruptException();
        }
    }

    private void work(Connector connector) {
        @Nullable Client client = null;
        for (int i = next.getAndIncrement(); i < nanos.length; i = next.getAndIncrement()) {
            long due = start + (long) (i * interval);
            try {
                if (client == null) {
                    client = connector.connect();
                }
                for (long left = due - System.nanoTime();
                        left > 0;
                        left = due - System.nanoTime()) {
                    LockSupport.parkNanos(left);
                }
                client.send();
                nanos[i] = System.nanoTime() - due;
            } catch (IOException e) {
                nanos[i] = FAILED;
                error = String.valueOf(e.getMessage());
                close(client);
                client = null; // The connection may be out of step.
            }
        }
        close(client);
    }

    private void close(@Nullable Client client) {
        try {
            if (client != null) {
                client.close();
            }
        } catch (IOException e) {
            error = String.valueOf(e.getMessage());
        }
    }

    private int report(String what, int rate, int clients, Io io) throws IOException {
        double seconds = (System.nanoTime() - start) / 1e9;
        long[] good = Arrays.stream(nanos).filter(each -> each != FAILED).sorted().toArray();
        int errors = nanos.length - good.length;
        if (good.length == 0) {
            throw new CommandException(
                    ExitCode.TRY_LATER,
                    "all requests failed: " + error,
                    "neuroctl doctor may say why");
        }
        JsonObject json =
                new JsonObject()
                        .put("what", what)
                        .put("clients", clients)
                        .put("target_per_s", rate)
                        .put("achieved_per_s", good.length / seconds)
                        .put("errors", errors);
        List<List<String>> rows = new ArrayList<>();
        rows.add(new ArrayList<>(List.of("TARGET/S", "ACHIEVED/S")));
        rows.add(new ArrayList<>(List.of("" + rate, "%.0f".formatted(good.length / seconds))));
        for (double percent : new double[] {50, 90, 99, 99.9, 100}) {
            int index = (int) Math.ceil(percent / 100 * good.length) - 1;
            double millis = good[Math.max(0, index)] / 1e6;
            String name = percent == 100 ? "max" : "p" + ("" + percent).replaceFirst("\\.0$", "");
            json.put(name + "_ms", millis);
            rows.getFirst().add(name.toUpperCase(Locale.ROOT));
            rows.getLast().add("%.2f ms".formatted(millis));
        }
        rows.getFirst().add("ERRORS");
        rows.getLast().add("" + errors);
        if (io.format().isObject()) {
            io.object(json);
        } else {
            io.out().table(rows);
            io.info("latency counts from when a request was due, also if the server was stalled");
        }
        if (errors > 0) {
            io.info("last error: " + error);
        }
        return ExitCode.OK;
    }
}
