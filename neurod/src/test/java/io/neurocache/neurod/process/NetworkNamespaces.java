package io.neurocache.neurod.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A network namespace for each node, connected by a bridge, so that nodes can be disconnected from
 * each other while the test reaches all of them. Requires Linux and root.
 *
 * <p>A connection is cut by an entry in the sender's neighbor table that directs packets to an
 * unused MAC address. The sender is not notified, as with a broken cable, and each direction can be
 * cut separately. Confined to one thread; {@link #close} removes everything.
 */
final class NetworkNamespaces implements Ground, AutoCloseable {
    /** Reserved for benchmarks by RFC 2544, so no real network uses it. */
    private static final String PREFIX = "198.18.";

    private static final AtomicInteger CREATED = new AtomicInteger();

    private static final String NONE = "02:00:00:00:00:99";
    private static final int OUTSIDE = 254;
    private static final int SECONDS = 10;

    private final int nodes;

    /** Tests run side by side, and the kernel removes a namespace some time after its last use. */
    private final int number = CREATED.getAndIncrement();

    private final String name = "nc" + ProcessHandle.current().pid() + "n" + number;

    private NetworkNamespaces(int nodes) {
        this.nodes = nodes;
    }

    /** Whether this machine and user can create network namespaces. */
    static boolean areAllowed() throws IOException {
        String probe = "ncprobe" + UUID.randomUUID();
        try {
            if (exitCode(List.of("ip", "netns", "add", probe)) != 0) {
                return false;
            }
        } catch (IOException e) {
            // The program does not exist.
            return false;
        }
        return exitCode(List.of("ip", "netns", "del", probe)) == 0;
    }

    /** Creates the namespaces. */
    static NetworkNamespaces make(int nodes) throws IOException {
        NetworkNamespaces made = new NetworkNamespaces(nodes);
        boolean isWhole = false;
        try {
            made.makeAll();
            isWhole = true;
            return made;
        } finally {
            if (!isWhole) {
                made.close();
            }
        }
    }

    private void makeAll() throws IOException {
        ip("link", "add", name, "type", "bridge");
        ip("addr", "add", outside() + "/24", "dev", name);
        ip("link", "set", name, "up");
        for (int node = 0; node < nodes; node++) {
            String namespace = namespace(node);
            String port = name + "p" + node;
            ip("netns", "add", namespace);
            ip("link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", namespace);
            ip("link", "set", port, "master", name, "up");
            ip("-n", namespace, "link", "set", "lo", "up");
            ip("-n", namespace, "addr", "add", host(node) + "/24", "dev", "eth0");
            ip("-n", namespace, "link", "set", "eth0", "up");
        }
    }

    /** Returns the address of this machine as seen by the nodes. */
    String outside() {
        return PREFIX + number + "." + OUTSIDE;
    }

    @Override
    public String host(int node) {
        return PREFIX + number + "." + (node + 1);
    }

    @Override
    public List<String> command(int node) {
        return List.of("ip", "netns", "exec", namespace(node));
    }

    private String namespace(int node) {
        return name + "-" + node;
    }

    /** Drops everything that one node sends to another. */
    void cut(int from, int to) throws IOException {
        List<String> entry = new ArrayList<>(peer(from, "replace", to));
        entry.addAll(List.of("lladdr", NONE, "nud", "permanent", "dev", "eth0"));
        ip(entry);
    }

    /** Discards all UDP datagrams that any node sends. */
    void blockUdp() throws IOException {
        for (int node = 0; node < nodes; node++) {
            ip("-n", namespace(node), "rule", "add", "ipproto", "udp", "blackhole");
        }
    }

    /** Undoes {@link #cut}. */
    void heal(int from, int to) throws IOException {
        List<String> entry = new ArrayList<>(peer(from, "del", to));
        entry.addAll(List.of("dev", "eth0"));
        ip(entry);
    }

    private List<String> peer(int from, String verb, int to) {
        return List.of("-n", namespace(from), "neigh", verb, host(to));
    }

    private static void ip(String... words) throws IOException {
        ip(List.of(words));
    }

    private static void ip(List<String> words) throws IOException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(words);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (exitCode(process) != 0) {
            throw new IOException(String.join(" ", command) + ": " + said);
        }
    }

    private static int exitCode(List<String> command) throws IOException {
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        return exitCode(process);
    }

    private static int exitCode(Process process) {
        return process.onExit().orTimeout(SECONDS, TimeUnit.SECONDS).join().exitValue();
    }

    /** Removes everything. Missing parts are ignored. */
    @Override
    public void close() throws IOException {
        for (int node = 0; node < nodes; node++) {
            // Removing the namespace also removes the other end of a pair.
            exitCode(List.of("ip", "netns", "del", namespace(node)));
        }
        exitCode(List.of("ip", "link", "del", name));
    }
}
