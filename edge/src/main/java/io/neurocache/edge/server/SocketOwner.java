package io.neurocache.edge.server;

import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which user's process opened a connection from this host. A reverse proxy runs as a user
 * of its own, and so is not taken for the operator, whatever it forwards.
 *
 * <p>The kernel knows it on Linux. Elsewhere all local processes count as the own user's. Confined
 * to the event loop of the connection, which the first call blocks for some milliseconds.
 */
final class SocketOwner {
    private static final Logger LOG = LoggerFactory.getLogger(SocketOwner.class);
    private static final AttributeKey<Boolean> IS_OWN =
            AttributeKey.valueOf(SocketOwner.class, "isOwn");
    private static final Path TABLES = Path.of("/proc/net");
    private static final Path SELF = Path.of("/proc/self");

    /** The state of an open TCP connection. A closing one may have lost its owner. */
    private static final String ESTABLISHED = "01";

    private static final int LOCAL_ADDRESS = 1;
    private static final int STATE = 3;
    private static final int USER = 7;
    private static final int ROOT = 0;

    private SocketOwner() {}

    /**
     * Returns whether a connection comes from a process of this host that runs as root or as the
     * user of this process.
     *
     * @param remote the address of the client
     */
    static boolean isOwnUser(Channel connection, InetSocketAddress remote, boolean isUdp) {
        if (!remote.getAddress().isLoopbackAddress()) {
            return false;
        }
        Attribute<Boolean> known = connection.attr(IS_OWN);
        if (known.get() == null) {
            known.set(isOwnUser(TABLES, remote.getPort(), isUdp));
        }
        return known.get();
    }

    /** Returns the same for a port of this host, given the directory of the kernel's tables. */
    static boolean isOwnUser(Path tables, int port, boolean isUdp) {
        if (!Files.exists(tables.resolve("tcp"))) {
            return true;
        }
        try {
            int self = (int) Files.getAttribute(SELF, "unix:uid");
            List<Integer> users = new ArrayList<>();
            for (String table : isUdp ? List.of("udp", "udp6") : List.of("tcp", "tcp6")) {
                addUsers(tables.resolve(table), String.format(":%04X", port), isUdp, users);
            }
            return !users.isEmpty()
                    && users.stream().allMatch(user -> user == self || user == ROOT);
        } catch (IOException e) {
            LOG.warn("cannot find out who opened a local connection: {}", e.getMessage());
            return false;
        }
    }

    /** Adds the users of all sockets in a table that have this port. */
    private static void addUsers(Path table, String port, boolean isUdp, List<Integer> users)
            throws IOException {
        if (!Files.exists(table)) {
            return; // IPv6 is turned off.
        }
        for (String line : Files.readAllLines(table, StandardCharsets.ISO_8859_1)) {
            if (line.contains(port)) {
                String[] columns = line.trim().split("\\s+", -1);
                if (columns[LOCAL_ADDRESS].endsWith(port)
                        && (isUdp || columns[STATE].equals(ESTABLISHED))) {
                    users.add(Integer.parseInt(columns[USER]));
                }
            }
        }
    }
}
