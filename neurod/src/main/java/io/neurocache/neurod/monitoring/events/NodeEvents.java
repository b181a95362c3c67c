package io.neurocache.neurod.monitoring.events;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.cluster.server.ClusterListener;
import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.edge.Edge;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.neurod.common.config.Origins;
import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.events.archive.EventArchive.Kind;
import io.neurocache.neurod.monitoring.events.archive.Notifier;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.neurod.monitoring.events.journal.EventBus;
import io.neurocache.neurod.prediction.eviction.EvictionManager;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.HardState;
import io.neurocache.raft.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/**
 * This node's event bus with everything that publishes on it.
 *
 * <p>Opened before Raft and the edge, which publish events from the beginning, and {@linkplain
 * #start started} once they run. Earlier events wait in the queue. {@link EventBus#stop} must
 * precede the end of the edge, whose state the events describe. Safe from any thread; {@link
 * #start} and {@link #close} belong to the main thread.
 */
public final class NodeEvents implements AutoCloseable {
    private static final long SUMMARY_NANOS = 250_000_000L;
    private static final long STATE_NANOS = 1_000_000_000L;

    private final int self;
    private final ClusterProjection projection;
    private final EventBus eventBus;
    private final RaftEvents raft;
    private final ObjectEvents objects;
    private final PeerEventSync peerEventSync;
    private final EvictionManager eviction;

    private final EventArchive archive;
    private final ArchiveWriter writer;
    private final Notifier notifier;
    private final Clock clock;
    private final String version;
    private final ClusterAccess cluster;
    private volatile int leader = HardState.NONE;
    private volatile boolean isStarted;

    // Confined to the event bus thread.
    private long summaryNanos = System.nanoTime();
    private long stateNanos = summaryNanos - STATE_NANOS;

    public NodeEvents(
            ClusterServerConfig config,
            ClusterAccess cluster,
            EvictionManager eviction,
            Path directory,
            Clock clock)
            throws IOException {
        this.self = config.server().id();
        this.version = config.version();
        this.clock = clock;
        this.cluster = cluster;
        this.eviction = eviction;
        this.archive = new EventArchive(directory, self, clock);
        this.writer = new ArchiveWriter(archive, self, clock);
        this.notifier = new Notifier(archive);
        this.projection = new ClusterProjection(self, version, archive::oldestMillis);
        this.eventBus =
                new EventBus(EventBus.JOURNAL_CHARS, self, projection, clock, System::nanoTime);
        Consumer<EventBody> publisher = eventBus::publish;
        this.raft = new RaftEvents(self, cluster::electionTimeout, publisher.andThen(writer::raft));
        this.objects = new ObjectEvents(eviction.label(), eventBus::publish, writer::record);
        this.peerEventSync =
                new PeerEventSync(
                        self,
                        version,
                        () -> projection.members,
                        archive.store(),
                        eventBus,
                        cluster::sendSideChannel);
    }

    /**
     * Returns the listener for this node's Raft server, which calls it on its event loop.
     *
     * @param onFailure gets the reason if the server stops for good; must not block
     */
    public ClusterListener raftListener(Consumer<String> onFailure) {
        return new ClusterListener() {
            @Override
            public void leaderChanged(long term, int newLeader) {
                leader = newLeader;
                raft.leaderChanged(term, newLeader);
            }

            @Override
            public void sent(Message message) {
                raft.sent(message);
            }

            @Override
            public void membersChanged(List<Reply.Member> members) {
                projection.members = List.copyOf(members);
                raft.members(members, leader == self);
            }

            @Override
            public void votersChosen(String text) {
                raft.votersChosen(text);
            }

            @Override
            public void receivedSideChannel(int from, ByteString body) {
                peerEventSync.received(from, body);
            }

            @Override
            public void failed(String message) {
                onFailure.accept(message);
            }
        };
    }

    public EventBus bus() {
        return eventBus;
    }

    public EventArchive archive() {
        return archive;
    }

    public void configure(Origins origins) {
        projection.routes = origins.routes();
        notifier.setWebhook(origins.webhook());
    }

    public ClusterProjection projection() {
        return projection;
    }

    public ObjectEvents objects() {
        return objects;
    }

    /**
     * Called after a purge was applied and removed {@code found} objects immediately. Purges before
     * {@link #start} are ignored: they are replayed from the log, and the previous process has
     * published them.
     */
    public void purged(long index, Purge purge, int found) {
        if (isStarted) {
            objects.purged(index, purge, found);
            writer.applied(purge, index, leader == self);
        }
    }

    public void annotate(String text) {
        eventBus.publish(new EventBody.Annotation(text));
        archive.add(Kind.DEPLOY, text, "");
    }

    /**
     * Starts the event bus, the periodic events about the cache, and the exchange of events with
     * other nodes. The Raft server must be running.
     *
     * @param metrics renders the object of /metrics.json
     * @param hitCounts gets the hits of keys, a few times a second
     */
    public void start(Edge edge, Supplier<ObjectNode> metrics, ObjIntConsumer<String> hitCounts) {
        isStarted = true;
        archive.add(Kind.CLUSTER, "n" + self + " started", "version " + version);
        CacheEvents cache = new CacheEvents(edge, metrics, eviction, eventBus::publish);
        ObjIntConsumer<String> both =
                (key, count) -> {
                    edge.addHits(key, count);
                    hitCounts.accept(key, count);
                };
        eventBus.start(nowNanos -> tick(nowNanos, cache, both));
    }

    private void tick(long nowNanos, CacheEvents cache, ObjIntConsumer<String> hitCounts) {
        if (peerEventSync.tick(nowNanos, eventBus.readers() > 0)) {
            cache.repeatState();
        }
        if (nowNanos - summaryNanos >= SUMMARY_NANOS) {
            summaryNanos = nowNanos;
            raft.tick(nowNanos, cluster.status());
            objects.hits.drain(hitCounts);
            cache.publishRequests();
        }
        if (nowNanos - stateNanos >= STATE_NANOS) {
            stateNanos = nowNanos;
            cache.publishState();
            archive.tick().forEach(eventBus::publish);
            notifier.tick(clock.millis(), isInCharge());
        }
    }

    /**
     * The leader notifies. Without one, the node with the lowest id of those that reach each other.
     */
    private boolean isInCharge() {
        if (leader != HardState.NONE) {
            return leader == self;
        }
        List<Integer> unreachable = projection.unreachable();
        return projection.members.stream()
                .allMatch(member -> member.id() >= self || unreachable.contains(member.id()));
    }

    @Override
    public void close() {
        eventBus.stop();
        if (isStarted) {
            archive.add(Kind.CLUSTER, "n" + self + " stopped", "");
        }
        archive.store().save();
    }
}
