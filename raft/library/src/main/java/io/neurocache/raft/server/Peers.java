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
 * The other members: their addresses, and a connection to each.
 *
 * <p>An address in the configuration takes precedence over an initial one. There are no connections
 * to non-members (servers that were removed, or whose addition is not known here yet). Replies to
 * them use the connection that they made.
 */
public final class Peers {
    private static final Logger log = LoggerFactory.getLogger(Peers.class);

    /** Marks the rejection of a server that has lost its disk, in the message that it receives. */
    static final String LOST_DISK = " lost its data and must not vote";

    private final RaftServerConfig config;
    private final PeerLink.Network network;
    private final PeerLink.Listener listener;
    private final RaftNode node;
    private final long directoryId;
    private final Lineage lineage;
    private final Map<Integer, MemberEndpoints> initialAddresses = new HashMap<>();
    private final Map<Integer, PeerLink> links = new HashMap<>();

    /** Links to the addresses of lost members, which may not contact this cluster by themselves. */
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

    /** Sets this server's own port, which is known only after binding if it was 0. */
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

    /** Sends a Hello to all connected members now, ahead of any further message. */
    void repeatHellos() {
        links.forEach((id, link) -> link.send(hello(id)));
    }

    private void connect(int id) {
        MemberEndpoints memberEndpoints = addressOf(id);
        if (memberEndpoints == null) {
            log.info(
                    "n{} does not know the address of n{}; if this lasts after it was added, it has"
                            + " old data",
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

    /** Returns the event that reports the sender to the core. */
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
     * Returns why a server's hello is rejected, or an empty string if it is accepted. A server that
     * lost its disk must not vote: it no longer knows its vote and the entries it acknowledged,
     * which could lead to two leaders or a lost write. A learner does neither, so it may return and
     * receives the log again.
     */
    String rejectionOf(PeerFrame.Hello hello) {
        int from = hello.from();
        if (!hello.cluster().equals(config.cluster())) {
            return "this server belongs to cluster " + config.cluster();
        }
        String mismatch = versionMismatch(hello);
        if (!mismatch.isEmpty()) {
            return mismatch;
        }
        if (from == config.id()) {
            return "this is n" + config.id() + " itself";
        }
        if (hello.to() != config.id()) {
            return "this is n" + config.id();
        }
        long clusterId = node.configuration().clusterId();
        if (hello.clusterId() != clusterId && hello.clusterId() != 0 && clusterId != 0) {
            return ("n%d and n%d have data of different clusters; empty the data directory of the"
                            + " one that joins the other's")
                    .formatted(config.id(), from);
        }
        if (node.hasLostDisk(connected(hello))) {
            return "n" + from + LOST_DISK + "; remove it from the cluster and add it again";
        }
        return "";
    }

    /** The version only grows, so that of a server that lags is a lower bound. */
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
            return ("n%d needs cluster version %d or later, but the cluster has version %d; run"
                            + " neuroctl cluster finalize first")
                    .formatted(hello.from(), hello.minProtocol(), clusterVersion);
        }
        return "";
    }

    /**
     * Sets the cluster version that this server has applied. Servers that do not support it are
     * rejected.
     *
     * @param isLatest whether the log has no higher one
     */
    public void setClusterVersion(int version, boolean isLatest) {
        clusterVersion = version;
        isVersionLatest = isLatest;
    }

    /** Returns the highest cluster version that a member supports; 0 if it is not connected. */
    public int maxVersionOf(int member) {
        PeerFrame.Hello hello = accepted(member);
        return hello == null ? 0 : hello.protocol();
    }

    /**
     * Returns why the hello of a server that has connected to this one is rejected. Two hosts may
     * have the same id while one replaces the other. The one at the member's address counts.
     */
    String rejectionOfIncoming(PeerFrame.Hello hello) {
        PeerFrame.Hello member = accepted(hello.from());
        if (member != null && member.directoryId() != hello.directoryId()) {
            return "another server with this id runs at " + raftAddress(hello.from());
        }
        return rejectionOf(hello);
    }

    /** Returns why this server has rejected a member or was rejected by it; empty if neither. */
    String rejectionOf(int member) {
        PeerLink link = links.get(member);
        return link == null ? "" : link.rejection();
    }

    /** Returns the same for all members that have a reason. */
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

    /** See {@link PeerLink#isPortClosed}. */
    boolean isPortClosed(int member) {
        PeerLink link = links.get(member);
        return link != null && link.isPortClosed();
    }

    /** Returns the last Hello of a member, or null if there is no connection to it. */
    PeerFrame.@Nullable Hello accepted(int member) {
        PeerLink link = links.get(member);
        return link == null ? null : link.accepted();
    }

    /** See {@link PeerLink#roundTripNanos}. */
    public long roundTripNanos(int member) {
        PeerLink link = links.get(member);
        return link == null ? 0 : link.roundTripNanos();
    }

    private @Nullable MemberEndpoints addressOf(int id) {
        MemberEndpoints configured = configuration.addresses().get(id);
        return configured == null ? initialAddresses.get(id) : configured;
    }

    /** Queues a frame for a server; false if there is no connection to it. */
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

    /** Returns the Raft address for redirects; empty if it is unknown. */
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
