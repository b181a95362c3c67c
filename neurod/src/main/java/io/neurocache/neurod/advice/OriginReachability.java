package io.neurocache.neurod.advice;

import io.neurocache.edge.http.address.OriginAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Checks whether origins accept connections, so that an operator notices a mistyped address. No
 * request is sent.
 */
public final class OriginReachability {
    static final int MAX_ORIGINS = 64;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private OriginReachability() {}

    /**
     * Connects to the origins concurrently, and returns a warning for each one that fails. This
     * method blocks for up to two seconds.
     *
     * @param node this node's ID, which appears in the warnings
     * @throws InterruptedException if the thread is interrupted while it waits for the connections
     */
    public static List<String> check(int node, List<OriginAddress> origins)
            throws InterruptedException {
        List<Callable<String>> calls =
                origins.stream()
                        .limit(MAX_ORIGINS)
                        .<Callable<String>>map(origin -> () -> connect(origin))
                        .toList();
        List<Future<String>> results;
        ExecutorService threads =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofPlatform().daemon().name("origin-check").factory());
        try {
            results = threads.invokeAll(calls, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            // Do not wait for the threads, because a DNS lookup cannot be interrupted.
            threads.shutdown();
        }
        List<String> warnings = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            String failure =
                    switch (results.get(i).state()) {
                        case SUCCESS -> results.get(i).resultNow();
                        case FAILED -> String.valueOf(results.get(i).exceptionNow().getMessage());
                        case CANCELLED, RUNNING -> "the attempt timed out";
                    };
            if (!failure.isEmpty()) {
                warnings.add(
                        "n%d cannot connect to %s: %s".formatted(node, origins.get(i), failure));
            }
        }
        if (origins.size() > MAX_ORIGINS) {
            warnings.add("only the first " + MAX_ORIGINS + " new origins were checked");
        }
        return warnings;
    }

    /**
     * Returns an empty string if any of the origin's addresses accepts a connection, or else the
     * last error.
     *
     * @throws IOException if the host is unknown or the Unix socket cannot be opened
     */
    private static String connect(OriginAddress origin) throws IOException {
        if (origin.isDirectory()) {
            Path path = Path.of(origin.toString());
            return Files.isDirectory(path) && Files.isReadable(path)
                    ? ""
                    : "it is not a directory that the node can read";
        }
        if (origin.isSocket()) {
            SocketChannel.open(UnixDomainSocketAddress.of(origin.socket())).close();
            return "";
        }
        String failure = "";
        for (InetAddress address : InetAddress.getAllByName(origin.host())) {
            try {
                SocketChannel.open(new InetSocketAddress(address, origin.port())).close();
                return "";
            } catch (IOException e) {
                failure = String.valueOf(e.getMessage());
            }
        }
        return failure;
    }
}
