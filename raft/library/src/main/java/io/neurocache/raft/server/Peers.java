package io.neurocache.raft.server;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.Event;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.transport.PeerLink;
import io.neurocache.raft.wire.PeerFrame;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the addresses of the other members and maintains an outgoing connection to each of them.
 * It also creates and validates the Hello frames with which servers identify themselves.
 *
 * <p>An address in the replicated configuration takes precedence over an address in the server's
 * settings. Raft messages to a non-member, such as a removed server or a server whose addition has
 * not reached the local log yet, are sent over the connection that the non-member opened.
 *
 * <p>This class is confined to the event loop.
 */
public final class Peers {
    private static final Logger log = LoggerFactory.getLogger(Peers.class);

    /** The phrase that identifies a lost disk as the cause in a rejection message. */
    static final String LOST_DISK = " lost its data and must not vote";

    private final RaftServerConfig config;
    private final PeerLink.Network network;
    private final PeerLink.Listener listener;
    private final RaftNode node;
    private final long directoryId;
    private final Lineage lineage;
    private final Map<Integer, MemberEndpoints> initialAddresses = new HashMap<>();
    private final Map<Integer, PeerLink> links = new HashMap<>();

    /**
     * Connections that notify lost members that the cluster was recovered without them, since those
     * members might never contact this cluster.
     */
    private final Map<Integer, PeerLink> probes = new HashMap<>();

    private Configuration configuration = Configuration.EMPTY;
    private int clusterVersion;
    private boolean isVersionLatest;

    Peers(
            RaftServerConfig config,
            PeerLink.Network network,
            PeerLink.Listener listener,
            RaftNode node,
            long directoryId,
            Lineage lineage) {
        this.lineage = lineage;
        this.config = config;
        this.network = network;
        this.listener = listener;
        this.node = node;
        this.directoryId = directoryId;
        this.clusterVersion = config.versions().min();
        for (MemberAddress member : config.members()) {
            initialAddresses.put(member.id(), new MemberEndpoints(member.raft(), member.service()));
        }
    }

    /**
     * Sets this server's own port. If port 0 was configured, the actual port is known only after
     * binding.
     */
    void setPort(int port) {
        MemberEndpoints own = initialAddresses.get(config.id());
        if (own != null) {
            String raft = own.raft().replaceFirst(":0$", ":" + port);
            initialAddresses.put(config.id(), new MemberEndpoints(raft, own.service()));
        }
    }

    /** Connects to the members of this configuration, and closes all other connections. */
    void setConfiguration(Configuration now) {
        configuration = now;
        links.entrySet()
                .removeIf(link -> {
                    boolean isGone = !now.contains(link.getKey());
                    if (isGone) {
                        link.getValue().close();
                    }
                    return isGone;
                });
        for (int id : now.all()) {
            if (id != config.id()) {
                connect(id);
            }
        }
        probes.values().forEach(PeerLink::close);
        probes.clear();
        if (now.isVoter(config.id())) {
            now.recovery().lost().forEach(this::probe);
        }
    }

    private void probe(int id, MemberEndpoints address) {
        PeerLink link =
                new PeerLink(
                        network,
                        () -> hello(id, lineage.noticeTo(id, true)),
                        reply -> {
                            String rejection = lineage.meet(reply);
                            return rejection.isEmpty() ? "n" + id + " is not a member" : rejection;
                        },
                        listener);
        probes.put(id, link);
        connect(link, address);
    }

    /**
     * Sends a new Hello to every connected member, so that the Hello arrives before any subsequent
     * message.
     */
    void repeatHellos() {
        links.forEach((id, link) -> link.send(hello(id)));
    }

    private void connect(int id) {
        MemberEndpoints memberEndpoints = addressOf(id);
        if (memberEndpoints == null) {
            log.info(
                    "n{} does not know the address of n{}; if this message keeps"
                            + " appearing after this node joins the cluster, this node's data is"
                            + " out of date",
                    config.id(),
                    id);
            return;
        }
        connect(links.computeIfAbsent(id, this::link), memberEndpoints);
    }

    private static void connect(PeerLink link, MemberEndpoints memberEndpoints) {
        int colon = memberEndpoints.raft().lastIndexOf(':');
        String host = memberEndpoints.raft().substring(0, colon).replaceAll("[\\[\\]]", "");
        int port = Integer.parseInt(memberEndpoints.raft().substring(colon + 1));
        link.connectTo(host, port);
    }

    private PeerLink link(int id) {
        return new PeerLink(network, () -> hello(id), this::rejectionOfReply, listener);
    }

    private String rejectionOfReply(PeerFrame.Hello reply) {
        String rejection = lineage.meet(reply);
        return rejection.isEmpty() ? rejectionOf(reply) : rejection;
    }

    /** Returns the event that identifies the sender of a Hello to the Raft core. */
    static Event.Connected connected(PeerFrame.Hello hello) {
        return new Event.Connected(
                hello.from(),
                hello.directoryId(),
                hello.configurationTerm(),
                hello.configurationIndex());
    }

    /** Returns the first frame for a connection to another server. */
    PeerFrame.Hello hello(int to) {
        return hello(to, lineage.noticeTo(to, false));
    }

    private PeerFrame.Hello hello(int to, PeerFrame.RecoveryNotice recovery) {
        Event.Connected self = node.identity(directoryId);
        return new PeerFrame.Hello(
                config.versions().max(),
                config.versions().min(),
                clusterVersion,
                config.cluster(),
                config.id(),
                to,
                directoryId,
                node.configuration().clusterId(),
                self.configurationTerm(),
                self.configurationIndex(),
                node.reportTo(to),
                recovery);
    }

    /**
     * Returns the reason for rejecting a server's Hello, or an empty string if the Hello is
     * acceptable.
     *
     * <p>A voter that has lost its disk is rejected because it has forgotten its vote and the
     * entries that it acknowledged. Accepting such a voter could result in two leaders or a lost
     * write. A learner never counts toward a majority, so it may reconnect with an empty disk and
     * receive the log again.
     */
    String rejectionOf(PeerFrame.Hello hello) {
        int from = hello.from();
        if (!hello.cluster().equals(config.cluster())) {
            return "this node belongs to cluster " + config.cluster();
        }
        String mismatch = versionMismatch(hello);
        if (!mismatch.isEmpty()) {
            return mismatch;
        }
        if (from == config.id()) {
            return "both nodes have the ID n" + config.id() + "; each node needs a unique ID";
        }
        if (hello.to() != config.id()) {
            return "this is n" + config.id() + ", not n" + hello.to();
        }
        long clusterId = node.configuration().clusterId();
        if (hello.clusterId() != clusterId && hello.clusterId() != 0 && clusterId != 0) {
            return ("n%d and n%d have data from different clusters; empty the data directory of the"
                            + " node that is joining")
                    .formatted(config.id(), from);
        }
        if (node.hasLostDisk(connected(hello))) {
            return "n" + from + LOST_DISK + "; remove it from the cluster and add it again";
        }
        return "";
    }

    /**
     * Returns why the sender's supported versions are incompatible, or an empty string if they are
     * compatible. The cluster version never decreases, so the version known to a lagging server is
     * still a valid lower bound.
     */
    private String versionMismatch(PeerFrame.Hello hello) {
        String tooOld =
                "n%d supports cluster versions up to %d, but n%d uses version %d; upgrade n%1$d";
        if (hello.protocol() < clusterVersion) {
            return tooOld.formatted(hello.from(), hello.protocol(), config.id(), clusterVersion);
        }
        int max = config.versions().max();
        if (max < hello.clusterVersion()) {
            return tooOld.formatted(config.id(), max, hello.from(), hello.clusterVersion());
        }
        if (isVersionLatest && hello.minProtocol() > clusterVersion) {
            return ("n%d requires cluster version %d or later, but the cluster has version %d; run"
                            + " neuroctl cluster finalize first")
                    .formatted(hello.from(), hello.minProtocol(), clusterVersion);
        }
        return "";
    }

    /**
     * Sets the cluster version that this server has applied. Servers that do not support this
     * version are rejected.
     *
     * @param isLatest whether this is known to be the highest version in the log
     */
    public void setClusterVersion(int version, boolean isLatest) {
        clusterVersion = version;
        isVersionLatest = isLatest;
    }

    /**
     * Returns the highest cluster version that a member supports, or 0 if the member is not
     * connected.
     */
    public int maxVersionOf(int member) {
        PeerFrame.Hello hello = accepted(member);
        return hello == null ? 0 : hello.protocol();
    }

    /**
     * Returns the reason for rejecting the Hello on an incoming connection, or an empty string if
     * it is acceptable. While a member is being replaced, two hosts may claim the same ID. In that
     * case, only the host at the member's configured address is accepted.
     */
    String rejectionOfIncoming(PeerFrame.Hello hello) {
        PeerFrame.Hello member = accepted(hello.from());
        if (member != null && member.directoryId() != hello.directoryId()) {
            return "another node with this ID is already running at " + raftAddress(hello.from());
        }
        return rejectionOf(hello);
    }

    /**
     * Returns why either side rejected the connection to a member, or an empty string if it was not
     * rejected.
     */
    String rejectionOf(int member) {
        PeerLink link = links.get(member);
        return link == null ? "" : link.rejection();
    }

    /**
     * Returns the rejection reason for each member whose connection was rejected by either side.
     */
    public Map<Integer, String> rejections() {
        return links.keySet().stream()
                .filter(member -> !rejectionOf(member).isEmpty())
                .collect(Collectors.toUnmodifiableMap(member -> member, this::rejectionOf));
    }

    boolean isAlone() {
        return configuration.contains(config.id()) && configuration.all().size() == 1;
    }

    boolean isConnected(int member) {
        return accepted(member) != null;
    }

    /**
     * Returns whether the member's host is refusing connections, as defined by {@link
     * PeerLink#isPortClosed}.
     */
    boolean isPortClosed(int member) {
        PeerLink link = links.get(member);
        return link != null && link.isPortClosed();
    }

    /** Returns the latest Hello received from a member, or null if the member is not connected. */
    PeerFrame.@Nullable Hello accepted(int member) {
        PeerLink link = links.get(member);
        return link == null ? null : link.accepted();
    }

    /**
     * Returns the {@linkplain PeerLink#roundTripNanos round-trip time} to a member in nanoseconds,
     * or 0 if it is unknown.
     */
    public long roundTripNanos(int member) {
        PeerLink link = links.get(member);
        return link == null ? 0 : link.roundTripNanos();
    }

    private @Nullable MemberEndpoints addressOf(int id) {
        MemberEndpoints configured = configuration.addresses().get(id);
        return configured == null ? initialAddresses.get(id) : configured;
    }

    /**
     * Queues a frame for a server. Returns false if there is no outgoing connection to that server.
     */
    boolean send(int to, PeerFrame frame) {
        PeerLink link = links.get(to);
        return link != null && link.send(frame);
    }

    void flush() {
        links.values().forEach(PeerLink::flush);
    }

    /** Returns the known addresses of the members. */
    public SortedMap<Integer, MemberEndpoints> addresses() {
        SortedMap<Integer, MemberEndpoints> addresses = new TreeMap<>();
        for (int id : configuration.all()) {
            MemberEndpoints memberEndpoints = addressOf(id);
            if (memberEndpoints != null) {
                addresses.put(id, memberEndpoints);
            }
        }
        return addresses;
    }

    /** Returns the address of a server's Raft port, or an empty string if it is unknown. */
    String raftAddress(int id) {
        MemberEndpoints memberEndpoints = addressOf(id);
        return memberEndpoints == null ? "" : memberEndpoints.raft();
    }

    void close() {
        links.values().forEach(PeerLink::close);
        links.clear();
        probes.values().forEach(PeerLink::close);
        probes.clear();
    }
}
