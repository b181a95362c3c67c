package io.neurocache.bench;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line of one benchmark run, as {@code NAME=VALUE}. Not changed once it is parsed. */
@Command(name = "LoadGenerator", sortOptions = false, showDefaultValues = true)
final class Plan {
    static final int MAX_IN_FLIGHT = KvProtocol.MAX_OPEN / 2;
    private static final int MAX_SECONDS = 600;
    private static final int MAX_CONNECTIONS = 20_000;

    enum Target {
        NEURO,
        REDIS,
        ETCD
    }

    enum Op {
        PUT,
        GET
    }

    @Option(names = "target", required = true, description = "neuro, redis or etcd.")
    Target target = Target.NEURO;

    @Option(names = "op", required = true, description = "put or get.")
    Op op = Op.PUT;

    @Option(names = "server", required = true, description = "HOST:PORT of the leader.")
    String server = "";

    @Option(names = "connections", description = "Connections that send requests.")
    int connections = 16;

    @Option(names = "inflight", description = "Concurrent requests on each, without a rate.")
    int inFlight = 64;

    @Option(names = "rate", description = "All requests per second, regardless of responses.")
    int ratePerSecond;

    @Option(names = "silent", description = "Further connections that stay idle.")
    int silent;

    @Option(names = "warmup", description = "Seconds before the measurement.")
    int warmupSeconds = 5;

    @Option(names = "warmops", description = "Requests before it, which the JIT compiler needs.")
    int warmupOps;

    @Option(names = "seconds", description = "The duration of the measurement.")
    int seconds = 8;

    @Option(names = "keys", description = "Distinct keys, requested in random order.")
    int keys = 100_000;

    @Option(names = "value", description = "Bytes of each value in a put.")
    int valueBytes = 100;

    @Option(names = "pids", split = ",", description = "Servers, whose CPU and memory count.")
    List<Long> pids = List.of();

    void check() {
        check("connections", connections, 1, MAX_CONNECTIONS);
        check("inflight", inFlight, 1, MAX_IN_FLIGHT);
        check("rate", ratePerSecond, 0, 10_000_000);
        check("silent", silent, 0, MAX_CONNECTIONS);
        check("warmup", warmupSeconds, 0, MAX_SECONDS);
        check("warmops", warmupOps, 0, Integer.MAX_VALUE);
        check("seconds", seconds, 1, MAX_SECONDS);
        check("keys", keys, 1, 100_000_000);
        check("value", valueBytes, 0, 2048);
    }

    private static void check(String name, int number, int min, int max) {
        if (number < min || number > max) {
            throw new IllegalArgumentException(
                    name + " must be from " + min + " to " + max + ", not " + number);
        }
    }
}
