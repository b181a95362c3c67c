package io.neurocache.neuroctl.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.client.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node on this host whose data directory this user may read. Its token is only valid while its
 * process runs, so it is useless to a program that takes the node's port later. While the node
 * runs, the token must go to no other address, because any user of the host may listen there.
 *
 * @param address where to connect to its edge, as HOST:PORT
 * @param edge the address to which its edge is bound, which may be a wildcard
 * @param raft the same for its Raft port
 * @param isRunning whether the process that last locked its data directory still exists
 */
record LocalNode(
        String address,
        Endpoint edge,
        Endpoint raft,
        String token,
        Instant started,
        boolean isRunning) {
    static final String TOKEN_FILE = "local-token";

    private static final int MAX_FILE_BYTES = 1024;

    /**
     * Returns the node of a data directory and the nodes that this user has started. The latest
     * comes first, because a node that has stopped still lists its addresses.
     */
    static List<LocalNode> findAll(Path dataDirectory, Map<String, String> environment) {
        return Stream.concat(Stream.of(dataDirectory), registered(environment).stream())
                .flatMap(directory -> of(directory).stream())
                .sorted(Comparator.comparing(LocalNode::started).reversed())
                .toList();
    }

    /** Each node links to its data directory from the state directory of its user. */
    private static List<Path> registered(Map<String, String> environment) {
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        if (!state.startsWith("/")) {
            state = environment.getOrDefault("HOME", "") + "/.local/state";
        }
        try (Stream<Path> links = Files.list(Path.of(state, "neurocache", "nodes"))) {
            return links.flatMap(link -> target(link).stream()).toList();
        } catch (IOException _) {
            return List.of(); // This user has never started a node.
        }
    }

    /**
     * Returns the directory behind a link, if it is the user's own. In the place of a deleted
     * directory, another user may have created one of theirs, or a link to a shared one like /tmp.
     */
    private static Optional<Path> target(Path link) {
        try {
            Path directory = link.toRealPath();
            UserPrincipal user = ownerOf(link);
            boolean isOwn =
                    ownerOf(directory).equals(user)
                            && ownerOf(directory.resolve(TOKEN_FILE)).equals(user)
                            && !Files.getPosixFilePermissions(directory)
                                    .contains(PosixFilePermission.OTHERS_WRITE);
            return isOwn ? Optional.of(directory) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty(); // The directory was deleted.
        }
    }

    private static UserPrincipal ownerOf(Path file) throws IOException {
        return Files.getOwner(file, LinkOption.NOFOLLOW_LINKS);
    }

    private static Optional<LocalNode> of(Path directory) {
        // A starting node writes the token last. Reading it first never pairs it with old
        // addresses.
        String token = read(directory, TOKEN_FILE);
        try {
            List<Endpoint> bound = Endpoint.list(read(directory, "bound"));
            if (token.isEmpty() || bound.size() != 2) {
                return Optional.empty();
            }
            Instant started = Files.getLastModifiedTime(directory.resolve(TOKEN_FILE)).toInstant();
            String address = read(directory, "address");
            return Optional.of(
                    new LocalNode(
                            address,
                            bound.get(0),
                            bound.get(1),
                            token,
                            started,
                            isRunning(directory)));
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty(); // No node has run there.
        }
    }

    /**
     * Checks the process ID in the lock file, because taking the lock could make a starting node
     * fail. IDs are reused, so the process must also belong to the owner of that file, and be older
     * than it.
     */
    private static boolean isRunning(Path directory) throws IOException {
        String id = read(directory, "lock");
        if (!id.matches("\\d{1,9}")) {
            return false;
        }
        String owner = ownerOf(directory.resolve("lock")).getName();
        // Start times are derived from the clock, which may have been corrected since.
        Instant latest =
                Files.getLastModifiedTime(directory.resolve("lock")).toInstant().plusSeconds(60);
        // A user without a name, as in many containers, cannot be compared.
        return ProcessHandle.of(Long.parseLong(id))
                .map(ProcessHandle::info)
                .filter(process -> process.user().orElse(owner).equals(owner))
                .filter(process -> !process.startInstant().orElse(latest).isAfter(latest))
                .isPresent();
    }

    /**
     * Returns the text of a small file in a data directory; empty if it cannot be read. Does not
     * follow symbolic links, because the node's user could use one to make root send any file as
     * the token.
     */
    static String read(Path directory, String name) {
        Path file = directory.resolve(name);
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            return new String(in.readNBytes(MAX_FILE_BYTES), UTF_8).strip();
        } catch (IOException _) {
            return ""; // No node has its data there, or it belongs to another user.
        }
    }

    boolean hasEdgeAt(InetSocketAddress target) throws IOException {
        return accepts(edge, target);
    }

    boolean hasRaftPortAt(Endpoint server) throws IOException {
        // The ports are compared first, because resolving a name may take long.
        return raft.port() == server.port()
                && accepts(raft, new InetSocketAddress(server.host(), server.port()));
    }

    private static boolean accepts(Endpoint bound, InetSocketAddress target) throws IOException {
        if (target.isUnresolved() || target.getPort() != bound.port()) {
            return false;
        }
        InetAddress own = InetAddress.getByName(bound.host());
        InetAddress other = target.getAddress();
        boolean coversFamily = other instanceof Inet4Address || !(own instanceof Inet4Address);
        return own.equals(other) || (own.isAnyLocalAddress() && coversFamily && isHere(other));
    }

    /** Returns whether an address belongs to this host. */
    static boolean isHere(InetAddress address) throws IOException {
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    /** Hides the token. */
    @Override
    public String toString() {
        return "LocalNode[" + address + "]";
    }
}
