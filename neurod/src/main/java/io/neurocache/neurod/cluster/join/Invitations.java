package io.neurocache.neurod.cluster.join;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.neurod.cluster.ClusterStore;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages the invitations with which new nodes can join the cluster. All invitations are kept in a
 * single value in the key-value store. Their secrets are stored only as hashes. Every change is a
 * compare-and-set, so two nodes cannot both consume an invitation's last use.
 *
 * @param clusterSecret supplies the cluster's secret, which a node receives in exchange for an
 *     invitation. Changing this secret invalidates all invitations.
 */
record Invitations(ClusterStore store, InstantSource clock, Supplier<String> clusterSecret) {
    static final int MAX_OPEN = 100;

    private static final String KEY = "neurocache/invitations";
    private static final int ID_CHARS = 8;
    private static final int MAX_TRIES = 40;
    private static final long BACKOFF_MILLIS = 25;

    /** The stored JSON value, which holds the invitations indexed by {@link #keyOf}. */
    private record Stored(Map<String, Entry> invitations) {}

    /**
     * The stored state of an invitation.
     *
     * @param issuer identifies the cluster secret that was in use when the invitation was created
     * @param nodes a hash of the key and address of each node that has used the invitation
     * @param addresses the Raft addresses of those nodes
     */
    private record Entry(
            String issuer, long expiresMs, int uses, List<String> nodes, List<String> addresses) {}

    /**
     * Adds an invitation and removes any expired invitations. Returns an error message, or an empty
     * string on success.
     */
    String add(String secret, Duration ttl, int uses) throws IOException, InterruptedException {
        Entry added =
                new Entry(issuer(), clock.millis() + ttl.toMillis(), uses, List.of(), List.of());
        return change(all -> {
            all.values().removeIf(each -> !isValid(each));
            all.putIfAbsent(keyOf(secret), added);
            return all.size() > MAX_OPEN
                    ? "There are already "
                            + MAX_OPEN
                            + " open invitations. Revoke one or wait for one to expire."
                    : "";
        });
    }

    /**
     * Returns the ID that operators use to refer to an invitation. The ID does not reveal the
     * secret.
     */
    String idOf(String secret) {
        return keyOf(secret).substring(0, ID_CHARS);
    }

    /**
     * Returns the invitations that have neither expired nor been revoked, even if they have no uses
     * left.
     */
    List<AdminReply.Invitation> list() throws IOException, InterruptedException {
        return parse(store.read(KEY)).entrySet().stream()
                .filter(each -> isValid(each.getValue()))
                .map(each ->
                        new AdminReply.Invitation(
                                each.getKey().substring(0, ID_CHARS),
                                Instant.ofEpochMilli(each.getValue().expiresMs)
                                        .truncatedTo(ChronoUnit.SECONDS)
                                        .toString(),
                                each.getValue().uses,
                                each.getValue().addresses))
                .sorted(Comparator.comparing(AdminReply.Invitation::expires))
                .toList();
    }

    /**
     * Revokes an invitation. Returns false if {@link #list} contains no invitation with this ID.
     */
    boolean revoke(String id) throws IOException, InterruptedException {
        if (list().stream().noneMatch(each -> each.id().equals(id))) {
            return false;
        }
        change(all -> {
            all.keySet().removeIf(key -> key.startsWith(id));
            return "";
        });
        return true;
    }

    private boolean isValid(Entry entry) {
        return entry.expiresMs > clock.millis() && entry.issuer.equals(issuer());
    }

    private String issuer() {
        return idOf("");
    }

    /** Returns whether this cluster has a stored invitation with the given secret. */
    boolean contains(String secret) throws IOException, InterruptedException {
        return parse(store.read(KEY)).containsKey(keyOf(secret));
    }

    /**
     * Checks whether a node may use an invitation, without consuming it. Returns an error message,
     * or an empty string if the node may use the invitation.
     */
    String check(String secret, String node, String address)
            throws IOException, InterruptedException {
        return use(parse(store.read(KEY)), secret, node, address);
    }

    /**
     * Consumes one use of an invitation.
     *
     * @param node a key that only the joining node knows, which ensures that retries from the same
     *     address do not consume additional uses
     * @param address the joining node's Raft address, which {@link #list} reports
     * @return an error message, or an empty string on success
     */
    String redeem(String secret, String node, String address)
            throws IOException, InterruptedException {
        return change(all -> use(all, secret, node, address));
    }

    private String use(Map<String, Entry> all, String secret, String node, String address) {
        // The key alone is not enough, because hosts cloned from one disk image share it.
        String identity = Sha256.hex(node + " " + address);
        @Nullable Entry entry = all.get(keyOf(secret));
        if (entry == null) {
            return "The cluster does not recognize this invitation. It may be mistyped, revoked or"
                    + " expired.";
        } else if (entry.expiresMs <= clock.millis()) {
            return "This invitation has expired. Create a new one with neuroctl invite.";
        } else if (entry.nodes.contains(identity)) {
            return "";
        } else if (entry.nodes.size() >= entry.uses) {
            return "This invitation has reached its usage limit. Create a new one with neuroctl"
                    + " invite.";
        }
        List<String> nodes = new ArrayList<>(entry.nodes);
        nodes.add(identity);
        List<String> addresses = new ArrayList<>(entry.addresses);
        addresses.add(address);
        all.put(
                keyOf(secret),
                new Entry(entry.issuer, entry.expiresMs, entry.uses, nodes, addresses));
        return "";
    }

    /**
     * Retries an idempotent edit until the result is visible in this node's replica or the edit
     * returns an error message. Returns that message, or an empty string on success.
     */
    private String change(Function<Map<String, Entry>, String> edit)
            throws IOException, InterruptedException {
        for (int i = 0; i < MAX_TRIES; i++) {
            Content old = store.read(KEY);
            Map<String, Entry> all = parse(old);
            String rejection = edit.apply(all);
            if (!rejection.isEmpty() || all.equals(parse(old))) {
                return rejection;
            }
            if (!store.replace(KEY, old, ByteString.utf8(AdminJson.write(new Stored(all))))) {
                Thread.sleep(BACKOFF_MILLIS);
            }
        }
        throw new IOException(
                "cannot update the invitations because this node is lagging behind the cluster");
    }

    private static Map<String, Entry> parse(Content stored) throws IOException {
        return stored instanceof Content.Value(ByteString json)
                ? new TreeMap<>(AdminJson.read(json.text(), Stored.class).invitations)
                : new TreeMap<>();
    }

    private String keyOf(String secret) {
        return Sha256.hex(Sha256.hex(clusterSecret.get()) + secret);
    }
}
