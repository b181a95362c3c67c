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
 * The open invitations of the cluster: one value of the key-value store, which has no secrets. Each
 * change is a compare-and-set, so two nodes cannot both take the last use.
 *
 * @param clusterSecret returns what an invitation is exchanged for. When that changes, all
 *     invitations end
 */
record Invitations(ClusterStore store, InstantSource clock, Supplier<String> clusterSecret) {
    static final int MAX_OPEN = 100;

    private static final String KEY = "neurocache/invitations";
    private static final int ID_CHARS = 8;
    private static final int MAX_TRIES = 40;
    private static final long PAUSE_MILLIS = 25;

    /** By {@link #keyOf}. */
    private record Stored(Map<String, Entry> invitations) {}

    /**
     * An invitation.
     *
     * @param issuer identifies the cluster's secret for which it was made
     * @param nodes the hashed keys of the nodes that have used it
     * @param addresses the Raft addresses of those nodes
     */
    private record Entry(
            String issuer, long expiresMs, int uses, List<String> nodes, List<String> addresses) {}

    /** Adds an invitation, and drops the expired ones. Returns why it cannot, or "". */
    String add(String secret, Duration ttl, int uses) throws IOException, InterruptedException {
        Entry added =
                new Entry(issuer(), clock.millis() + ttl.toMillis(), uses, List.of(), List.of());
        return change(all -> {
            all.values().removeIf(each -> !isValid(each));
            all.putIfAbsent(keyOf(secret), added);
            return all.size() > MAX_OPEN ? "There are " + MAX_OPEN + " open invitations." : "";
        });
    }

    /** Returns the ID by which operators know an invitation. It does not reveal the secret. */
    String idOf(String secret) {
        return keyOf(secret).substring(0, ID_CHARS);
    }

    /** Returns the invitations that have not ended, including those that are used up. */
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

    /** Ends an invitation. Returns false if {@link #list} has none with this ID. */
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

    /** Returns whether this cluster has made an invitation, and not dropped it yet. */
    boolean contains(String secret) throws IOException, InterruptedException {
        return parse(store.read(KEY)).containsKey(keyOf(secret));
    }

    /** Returns why a node cannot use an invitation, or "". Writes nothing. */
    String check(String secret, String node) throws IOException, InterruptedException {
        return use(parse(store.read(KEY)), secret, node, "");
    }

    /**
     * Uses an invitation. Returns why it cannot, or "".
     *
     * @param node a key that only the joining node knows; its retries count once
     * @param address its Raft address, for {@link #list}
     */
    String redeem(String secret, String node, String address)
            throws IOException, InterruptedException {
        return change(all -> use(all, secret, node, address));
    }

    private String use(Map<String, Entry> all, String secret, String node, String address) {
        @Nullable Entry entry = all.get(keyOf(secret));
        if (entry == null) {
            return "The cluster does not know this invitation: it is mistyped, revoked or expired.";
        } else if (entry.expiresMs <= clock.millis()) {
            return "This invitation has expired.";
        } else if (entry.nodes.contains(Sha256.hex(node))) {
            return "";
        } else if (entry.nodes.size() >= entry.uses) {
            return "This invitation is used up.";
        }
        List<String> nodes = new ArrayList<>(entry.nodes);
        nodes.add(Sha256.hex(node));
        List<String> addresses = new ArrayList<>(entry.addresses);
        addresses.add(address);
        all.put(
                keyOf(secret),
                new Entry(entry.issuer, entry.expiresMs, entry.uses, nodes, addresses));
        return "";
    }

    /** Repeats an idempotent edit until this node's copy has it, or the edit returns an error. */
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
                Thread.sleep(PAUSE_MILLIS);
            }
        }
        throw new IOException("this node lags behind the cluster");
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
