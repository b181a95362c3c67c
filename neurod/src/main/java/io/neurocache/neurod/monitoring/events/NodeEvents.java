package io.neurocache.neurod.monitoring.events;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.cluster.server.ClusterListener;
import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.edge.Edge;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.neurod.config.Origins;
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
import tools.jackson.databind.node.ObjectNode;

/**
 * Owns this node's event bus and event archive, and connects them to the components that publish
 * events.
 *
 * <p>This object is created before Raft and the edge, because they publish events during startup.
 * It is {@linkplain #start started} once both are running. Until then, events wait in the bus's
 * queue. Call {@link EventBus#stop} before closing the edge, because the event bus thread reads the
 * edge's state.
 *
 * <p>This class is thread-safe, except that {@link #start} and {@link #close} must be called from
 * the main thread.
 */
public final class NodeEvents implements AutoCloseable {
    private static final long SUMMARY_NANOS = 250_000_000L;
    private static final long STATE_NANOS = 1_000_000_000L;

    private final int self;
    private final Activity activity = new Activity(System::nanoTime);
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
    private volatile Runnable membersListener = () -> {};

    // These fields are accessed only by the event bus thread.
    private long summaryNanos = System.nanoTime();
    private long stateNanos = summaryNanos - STATE_NANOS;
    private boolean hasRecentHits;

    /**
     * Loads the event archive and creates the event bus, without starting its thread.
     *
     * @param directory the directory that holds the archive, which is created if necessary
     * @throws IOException if the directory cannot be created
     */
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
        this.objects =
                new ObjectEvents(
                        eviction.label(), eventBus::publish, writer::record, System::nanoTime);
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
     * Returns a listener that turns the local Raft server's activity into events. The server calls
     * the listener on its event loop.
     *
     * @param onFailure receives the error message if the server fails permanently, and must not
     *     block
     */
    public ClusterListener raftListener(Consumer<String> onFailure) {
        // An exception from a listener would stop Raft, and with it the node.
        var barrier = new ErrorBarrier("recording a Raft event", System::nanoTime);
        return new ClusterListener() {
            @Override
            public void leaderChanged(long term, int newLeader) {
                leader = newLeader;
                barrier.run(() -> raft.leaderChanged(term, newLeader));
            }

            @Override
            public void sent(Message message) {
                barrier.run(() -> raft.sent(message));
            }

            @Override
            public void membersChanged(List<Reply.Member> members) {
                projection.members = List.copyOf(members);
                activity.record();
                barrier.run(membersListener);
                barrier.run(() -> raft.members(members, leader == self));
            }

            @Override
            public void votersChosen(String text) {
                barrier.run(() -> raft.votersChosen(text));
            }

            @Override
            public void receivedSideChannel(int from, ByteString body) {
                barrier.run(() -> peerEventSync.received(from, body));
            }

            @Override
            public void failed(String message) {
                onFailure.accept(message);
            }
        };
    }

    /** Returns true unless the cluster is known to have a single member. */
    public boolean hasPeers() {
        return projection.members.size() != 1;
    }

    /** Returns the members as this node last learned them, without waiting for Raft. */
    public List<Reply.Member> members() {
        return projection.members;
    }

    /** Sets the listener that is called after the members have changed. It must not block. */
    public void onMembersChanged(Runnable listener) {
        membersListener = listener;
    }

    /**
     * Returns whether a client is reading the event stream of this node or of a peer. Call this
     * method on the event bus thread.
     */
    public boolean isWatched() {
        return eventBus.readers() > 0 || peerEventSync.hasWatchedPeer();
    }

    public Activity activity() {
        return activity;
    }

    public EventBus bus() {
        return eventBus;
    }

    public EventArchive archive() {
        return archive;
    }

    /** Updates the routes shown in snapshots and the webhook URL from a new configuration. */
    public void configure(Origins origins) {
        projection.routes = origins.routes();
        notifier.setWebhook(origins.webhook());
        activity.record();
    }

    public ClusterProjection projection() {
        return projection;
    }

    public ObjectEvents objects() {
        return objects;
    }

    /**
     * Publishes and archives a purge that this node has applied. Purges that are applied before
     * {@link #start} are ignored, because they are replayed from the log and were already published
     * before the restart.
     *
     * @param index the log index of the purge
     * @param found the number of objects that the purge removed immediately
     */
    public void purged(long index, Purge purge, int found) {
        if (isStarted) {
            activity.record();
            objects.purged(index, purge, found);
            writer.applied(purge, index, leader == self);
        }
    }

    /** Publishes an operator's note as an event and records it in the archive as a deployment. */
    public void annotate(String text) {
        eventBus.publish(new EventBody.Annotation(text));
        archive.add(Kind.DEPLOY, text, "");
    }

    /**
     * Starts the event bus, the periodic cache events and the exchange of events with other nodes.
     * The Raft server must be running.
     *
     * @param metrics supplies the current contents of {@code /metrics.json}
     * @param hitCounts receives the number of new hits per key several times a second
     */
    public void start(Edge edge, Supplier<ObjectNode> metrics, ObjIntConsumer<String> hitCounts) {
        isStarted = true;
        archive.started(version);
        CacheEvents cache = new CacheEvents(edge, metrics, eviction, eventBus::publish);
        ObjIntConsumer<String> both =
                (key, count) -> {
                    edge.addHits(key, count);
                    hitCounts.accept(key, count);
                };
        activity.onWake(eventBus::wake);
        eventBus.start(nowNanos -> tick(nowNanos, cache, both));
    }

    /** Performs the periodic work that is due, and returns the nanoseconds until the next tick. */
    private long tick(long nowNanos, CacheEvents cache, ObjIntConsumer<String> hitCounts) {
        if (peerEventSync.tick(nowNanos, eventBus.readers() > 0)) {
            cache.repeatState();
        }
        if (nowNanos - summaryNanos >= SUMMARY_NANOS) {
            summaryNanos = nowNanos;
            raft.tick(nowNanos, cluster.status());
            hasRecentHits = objects.hits.drain(hitCounts);
            cache.publishRequests();
        }
        if (nowNanos - stateNanos >= STATE_NANOS) {
            cache.publishState((nowNanos - stateNanos) / STATE_NANOS);
            stateNanos = nowNanos;
            writer.flush();
            archive.tick().forEach(eventBus::publish);
            notifier.tick(clock.millis(), isInCharge());
        }
        return nanosToNextTick(nowNanos);
    }

    private long nanosToNextTick(long nowNanos) {
        if (hasPeers() || eventBus.readers() > 0 || notifier.isSending()) {
            activity.record();
        }
        if (hasPeers() || hasRecentHits) {
            return SUMMARY_NANOS;
        }
        // A node without peers to poll or hits to count only has to publish its state.
        int seconds = activity.isIdle() ? Activity.IDLE_METRICS_SECONDS : 1;
        return stateNanos + seconds * STATE_NANOS - nowNanos;
    }

    /**
     * Returns whether this node is responsible for sending notifications. This is normally the
     * leader's job. If there is no leader, the job falls to the reachable node with the lowest ID.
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
            writer.flush();
            archive.stopped();
        }
        archive.store().save();
    }
}
