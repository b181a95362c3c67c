package io.neurocache.edge.handler.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the owners of local clients' sockets in the tables that Linux keeps in {@code
 * /proc/net/tcp} and {@code /proc/net/tcp6}.
 *
 * <p>A row counts only if both of its addresses and both of its ports match, because a client can
 * choose a port that another user has on another address. It must also be established, because the
 * kernel lists root as the owner of a socket that has been closed.
 *
 * <p>This class is immutable. Its methods block, so they must not run on an event loop.
 */
final class SocketTables {
    /** The kernel can skip a row if other sockets close while a table is being read. */
    private static final int MAX_PASSES = 3;

    private static final String IPV4_TABLE = "net/tcp";
    private static final String IPV6_TABLE = "net/tcp6";

    /** Matches the start of a row, and captures its addresses, its state and its owner. */
    private static final Pattern ROW =
            Pattern.compile(" *\\d+: (\\S+ \\S+) (\\S+) \\S+ \\S+ \\S+ +(\\d+) ");

    private static final Pattern EFFECTIVE_USER = Pattern.compile("(?m)^Uid:\\s+\\d+\\s+(\\d+)");
    private static final Pattern ALL_USERS_MAPPED = Pattern.compile("\\s*0\\s+0\\s+4294967295\\s*");
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private static final String ESTABLISHED = "01";
    private static final String ROOT = "0";

    /** The ID that the tables show for every user who has none in the node's user namespace. */
    private static final String UNMAPPED = "65534";

    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;

    private final Path process;

    /** The two ends of a TCP connection. */
    record Ends(InetSocketAddress client, InetSocketAddress server) {}

    /**
     * Creates a reader without opening any file.
     *
     * @param process the node's directory under {@code /proc}
     */
    SocketTables(Path process) {
        this.process = process;
    }

    /**
     * Returns the owner of the client's end of each connection. The cost grows with the number of
     * sockets on the host, and hardly with the number of connections that are asked for.
     *
     * @throws IOException if the tables cannot be read
     */
    Map<Ends, SocketOwner> ownersOf(Collection<Ends> connections) throws IOException {
        Set<String> trusted = trustedUsers();
        // A kernel without IPv6 has no table for it.
        List<Path> tables =
                Files.exists(process.resolve(IPV6_TABLE))
                        ? List.of(process.resolve(IPV4_TABLE), process.resolve(IPV6_TABLE))
                        : List.of(process.resolve(IPV4_TABLE));
        Map<Ends, SocketOwner> owners = new HashMap<>();
        Set<Ends> missing = new HashSet<>(connections);
        for (int pass = 0; pass < MAX_PASSES; pass++) {
            for (Path table : tables) {
                if (!missing.isEmpty()) {
                    owners.putAll(search(table, missing, trusted));
                    missing.removeAll(owners.keySet());
                }
            }
        }
        missing.forEach(ends -> owners.put(ends, SocketOwner.CLOSED));
        return owners;
    }

    private Set<String> trustedUsers() throws IOException {
        Path status = process.resolve("status");
        Matcher user = EFFECTIVE_USER.matcher(Files.readString(status, ISO_8859_1));
        if (!user.find()) {
            throw new IOException(status + " does not name the node's user");
        }
        String own = user.group(1);
        return own.equals(ROOT) || (own.equals(UNMAPPED) && hasUnmappedUsers())
                ? Set.of(ROOT)
                : Set.of(ROOT, own);
    }

    private boolean hasUnmappedUsers() throws IOException {
        Path map = process.resolve("uid_map");
        return Files.exists(map) && !ALL_USERS_MAPPED.matcher(Files.readString(map)).matches();
    }

    private static Map<Ends, SocketOwner> search(Path table, Set<Ends> wanted, Set<String> trusted)
            throws IOException {
        Map<String, Ends> byAddresses = new HashMap<>();
        for (Ends ends : wanted) {
            byAddresses.put(column(ends.client()) + " " + column(ends.server()), ends);
            // A client may reach an IPv4 address through an IPv6 socket, as Java programs do.
            byAddresses.put(ipv6Column(ends.client()) + " " + ipv6Column(ends.server()), ends);
        }
        Map<Ends, SocketOwner> found = new HashMap<>();
        try (BufferedReader rows = Files.newBufferedReader(table, ISO_8859_1)) {
            String line;
            while (found.size() < wanted.size() && (line = rows.readLine()) != null) {
                Matcher row = ROW.matcher(line);
                Ends ends = row.lookingAt() ? byAddresses.get(row.group(1)) : null;
                if (ends != null) {
                    found.putIfAbsent(ends, ownerOf(row.group(2), row.group(3), trusted));
                }
            }
        }
        return found;
    }

    private static SocketOwner ownerOf(String state, String user, Set<String> trusted) {
        if (!state.equals(ESTABLISHED)) {
            return SocketOwner.CLOSED;
        }
        return trusted.contains(user) ? SocketOwner.TRUSTED : SocketOwner.OTHER_USER;
    }

    private static String column(InetSocketAddress end) {
        return column(end.getAddress().getAddress(), end.getPort());
    }

    private static String ipv6Column(InetSocketAddress end) {
        byte[] address = end.getAddress().getAddress();
        if (address.length == IPV4_BYTES) {
            address =
                    ByteBuffer.allocate(IPV6_BYTES).putLong(0).putInt(0xffff).put(address).array();
        }
        return column(address, end.getPort());
    }

    /** Formats an address as the kernel does, as 32-bit words in the processor's byte order. */
    private static String column(byte[] address, int port) {
        StringBuilder text = new StringBuilder();
        ByteBuffer words = ByteBuffer.wrap(address).order(ByteOrder.nativeOrder());
        while (words.hasRemaining()) {
            text.append(HEX.toHexDigits(words.getInt()));
        }
        return text.append(':').append(HEX.toHexDigits((short) port)).toString();
    }
}
