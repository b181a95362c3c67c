package io.neurocache.neurod.common.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.Check;
import io.neurocache.cluster.admin.AdminJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The place of a node without nodes.yaml in its cluster: the file {@code identity} in its data
 * directory. A node without the file is the founder of a cluster of one.
 *
 * @param host the host at which other nodes reach it; empty for the default
 * @param peers the Raft addresses of the other members, as last seen
 * @param vote while it waits, its vote for the founder of a new cluster; else empty
 * @param reset present until the data of the previous identity is deleted
 * @param zone the zone that it was given when it joined, or empty
 * @param open whether {@code invite} or {@code join} has opened its ports to other hosts
 */
public record Identity(
        State state,
        int id,
        String host,
        List<String> peers,
        String vote,
        @Nullable Reset reset,
        String zone,
        boolean open) {
    /** The id of a waiting node. No member gets it, so no leader sends it a log. */
    public static final int WAITING_ID = Nodes.MAX_ID;

    private static final String FILE = "identity";

    public enum State {
        FOUNDER,
        JOINED,
        WAITING
    }

    /**
     * What replaces the data of the previous identity.
     *
     * @param directoryId that of the new Raft directory; 0 for any
     * @param secret the secret of the cluster; empty if the node has it
     */
    public record Reset(long directoryId, String secret) {
        @Override
        public String toString() {
            return "Reset[" + directoryId + "]";
        }
    }

    public Identity {
        Check.argument(state != null && id >= 1, "an identity needs a state and an id");
        peers = List.copyOf(peers);
    }

    static Identity first(int id) {
        return new Identity(State.FOUNDER, id, "", List.of(), "", null, "", false);
    }

    public static Optional<Identity> read(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String text = Files.readString(file);
        try {
            return Optional.of(AdminJson.read(text, Identity.class));
        } catch (IOException _) {
            // The parser's message may quote the secret.
            throw new IOException(file + " is damaged; empty the data directory and join again");
        }
    }

    /** Replaces the file atomically. */
    public void write(Path dataDirectory) throws IOException {
        byte[] json = (AdminJson.write(this) + "\n").getBytes(UTF_8);
        AtomicFiles.writeSecret(dataDirectory.resolve(FILE), json);
    }

    /** Returns this node without its data, looking for its cluster. */
    public Identity waiting() {
        return new Identity(
                State.WAITING, WAITING_ID, host, peers, "", new Reset(0, ""), zone, open);
    }

    /** Returns this node as the only member of a new cluster, whose ports are closed again. */
    public Identity founding() {
        return new Identity(State.FOUNDER, 1, host, List.of(), "", new Reset(0, ""), zone, false);
    }

    /** Returns a copy without a reset. */
    public Identity with(String newHost, List<String> newPeers, String newVote) {
        return new Identity(state, id, newHost, newPeers, newVote, null, zone, open);
    }

    /** Returns this node with ports that other hosts can reach. */
    public Identity opened() {
        return new Identity(state, id, host, peers, vote, reset, zone, true);
    }

    /** Returns this node with ports that listen on loopback again. */
    public Identity closed() {
        return new Identity(state, id, host, peers, vote, reset, zone, false);
    }

    /** Returns this node as a new member, which keeps its zone unless another is given. */
    public Identity joined(
            int newId, String newHost, List<String> newPeers, Reset data, String newZone) {
        String inZone = newZone.isEmpty() ? zone : newZone;
        return new Identity(State.JOINED, newId, newHost, newPeers, "", data, inZone, open);
    }
}
