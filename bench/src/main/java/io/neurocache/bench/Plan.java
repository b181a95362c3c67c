package io.neurocache.bench;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of one benchmark run.
 *
 * @param target kind of server
 * @param op kind of request
 * @param server the address of the leader
 * @param connections number of active connections
 * @param inFlight concurrent requests per connection, in a closed loop
 * @param ratePerSecond total request rate, in an open loop; 0 for a closed loop
 * @param silent number of additional idle connections
 * @param warmupSeconds time before the measurement
 * @param warmupOps minimum number of completed requests before the measurement, because JIT
 *     compilation depends on the number of requests rather than on time
 * @param seconds duration of the measurement
 * @param keys number of distinct keys, requested in random order
 * @param valueBytes size of each value in a put
 * @param pids processes of the servers, whose CPU time and memory are reported
 */
record Plan(
        Target target,
        Op op,
        InetSocketAddress server,
        int connections,
        int inFlight,
        int ratePerSecond,
        int silent,
        int warmupSeconds,
        int warmupOps,
        int seconds,
        int keys,
        int valueBytes,
        List<Long> pids) {

    static final String USAGE =
            """
            usage: LoadGenerator target=neuro|redis|etcd op=put|get server=HOST:PORT
                            [connections=16] [inflight=64] [rate=0] [silent=0] [warmup=5] [warmops=0] [seconds=8]
                            [keys=100000] [value=100] [pids=PID[,PID...]]
            a rate above 0 sends that many requests per second, regardless of responses\
            """;

    private static final int MAX_SECONDS = 600;
    private static final int MAX_LIST = 64;
    private static final int MAX_CONNECTIONS = 20_000;

    /** The kind of server, which determines the protocol. */
    enum Target {
        NEURO,
        REDIS,
        ETCD;

        KvProtocol newProtocol() {
            return switch (this) {
                case NEURO -> new JsonProtocol();
                case REDIS -> new RespProtocol();
                case ETCD -> new EtcdProtocol();
            };
        }
    }

    /** The kind of request. */
    enum Op {
        PUT,
        GET
    }

    /**
     * Parses the arguments described in {@link #USAGE}.
     *
     * @throws IllegalArgumentException if an argument is missing, unknown or invalid
     */
    static Plan of(String[] arguments) {
        Map<String, String> given = new HashMap<>();
        for (String argument : arguments) {
            int at = argument.indexOf('=');
            if (at < 0) {
                throw new IllegalArgumentException(argument + " is not NAME=VALUE");
            }
            given.put(argument.substring(0, at), argument.substring(at + 1));
        }
        Plan plan =
                new Plan(
                        Target.valueOf(text(given, "target").toUpperCase(Locale.ROOT)),
                        Op.valueOf(text(given, "op").toUpperCase(Locale.ROOT)),
                        address(text(given, "server")),
                        number(given, "connections", 16, 1, MAX_CONNECTIONS),
                        number(given, "inflight", 64, 1, Session.MAX_OPEN / 2),
                        number(given, "rate", 0, 0, 10_000_000),
                        number(given, "silent", 0, 0, MAX_CONNECTIONS),
                        number(given, "warmup", 5, 0, MAX_SECONDS),
                        number(given, "warmops", 0, 0, Integer.MAX_VALUE),
                        number(given, "seconds", 8, 1, MAX_SECONDS),
                        number(given, "keys", 100_000, 1, 100_000_000),
                        number(given, "value", 100, 0, 2048),
                        pids(given.remove("pids")));
        if (!given.isEmpty()) {
            throw new IllegalArgumentException("unknown arguments: " + given.keySet());
        }
        return plan;
    }

    private static String text(Map<String, String> given, String name) {
        String text = given.remove(name);
        if (text == null) {
            throw new IllegalArgumentException(name + " is missing");
        }
        return text;
    }

    private static int number(
            Map<String, String> given, String name, int defaultValue, int min, int max) {
        String text = given.remove(name);
        int number = text == null ? defaultValue : Integer.parseInt(text);
        if (number < min || number > max) {
            throw new IllegalArgumentException(
                    name + " must be from " + min + " to " + max + ", not " + number);
        }
        return number;
    }

    private static InetSocketAddress address(String text) {
        URI server = URI.create("//" + text);
        return new InetSocketAddress(server.getHost(), server.getPort());
    }

    private static List<Long> pids(@Nullable String text) {
        return text == null
                ? List.of()
                : Stream.of(text.split(",", MAX_LIST)).map(Long::valueOf).toList();
    }
}
