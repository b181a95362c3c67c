package io.neurocache.neurod.monitoring.events;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neurod.monitoring.events.archive.Report;
import io.neurocache.neurod.monitoring.events.archive.ReportStore;
import io.neurocache.neurod.monitoring.events.journal.Event;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.neurod.monitoring.events.journal.EventBus;
import io.neurocache.neurod.monitoring.events.journal.EventLog;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Fields;
import io.neurocache.raft.wire.JsonRecords;
import io.neurocache.raft.wire.PeerFrame;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the other nodes' events into this node's journal, so that any node can show the activity
 * of the whole cluster. Each node polls every other node for the events that follow the last one it
 * received. Because the polling node tracks its own position, a broken connection neither loses nor
 * duplicates events. A node receives traffic events only while it is <em>watched</em>, meaning that
 * a client is reading its event stream. The same messages carry reports for the event archive and
 * serve as heartbeats.
 *
 * <pre>
 *   n1 --{"after":41,"version":"0.1.0"}--> n2               n1 has the events up to 41
 *   n1 <--{"behind":41,"reached":44,"lines":[...]}-- n2     n2 sends the events up to 44
 * </pre>
 *
 * <p>Each reply echoes the position from the poll. The events in a late or duplicate reply are
 * ignored, because that position is no longer current.
 *
 * <p>{@link #received} may be called from any thread. All other methods are confined to the event
 * bus thread.
 */
final class PeerEventSync {
    private static final Logger LOG = LoggerFactory.getLogger(PeerEventSync.class);

    /** The polling interval, which is halved while this node is watched. */
    private static final long POLL_NANOS = 500_000_000L;

    /** The time without any message after which a node is considered down. */
    static final long DOWN_NANOS = 2_000_000_000L;

    /**
     * The inbox capacity, which allows for one poll and one reply from every node. Excess messages
     * are dropped, and the next poll makes up for them.
     */
    private static final int MAX_INBOX = 2 * Configuration.MAX_MEMBERS;

    /** A special position that skips all existing events and requests only future events. */
    private static final long FROM_NOW = -1;

    private final int self;
    private final String version;
    private final Supplier<List<Reply.Member>> members;
    private final ReportStore reports;
    private final EventLog log;

    /** Sends a message to the node with the given ID. Delivery is not guaranteed. */
    private final BiConsumer<Integer, ByteString> network;

    private final BlockingQueue<PeerMessage> inbox = new ArrayBlockingQueue<>(MAX_INBOX);
    private final Map<Integer, PeerState> peers = new HashMap<>();
    private boolean hasNewWatcher;

    /** A message from another node that has not been parsed yet. */
    private record PeerMessage(int from, ByteString body) {}

    /**
     * A request for the events after the ID {@code after} and the archive reports after {@code
     * revision}.
     */
    record Poll(long after, String version, @Default boolean watched, @Default long revision) {}

    /**
     * The reply to a poll, containing the events with IDs from {@code behind} (exclusive) to {@code
     * reached} (inclusive).
     */
    record Batch(long behind, long reached, List<String> lines, @Default List<Report> reports) {}

    /** The polling position and reachability of one peer. */
    private static final class PeerState {
        private String address = "";
        private long reached = FROM_NOW;
        private long requestedNanos;
        private long receivedNanos;
        private boolean isWatched;
        private boolean isUp;
        private boolean isDown;

        private PeerState(long nowNanos) {
            receivedNanos = nowNanos;
            requestedNanos = nowNanos - POLL_NANOS;
        }
    }

    PeerEventSync(
            int self,
            String version,
            Supplier<List<Reply.Member>> members,
            ReportStore reports,
            EventLog log,
            BiConsumer<Integer, ByteString> network) {
        this.self = self;
        this.version = version;
        this.members = members;
        this.reports = reports;
        this.log = log;
        this.network = network;
    }

    void received(int from, ByteString body) {
        if (!inbox.offer(new PeerMessage(from, body))) {
            LOG.debug("dropped a message from n{} because the inbox is full", from);
        }
    }

    /**
     * Processes received messages, sends the polls that are due, and detects nodes that are down.
     *
     * @return true if another node has just become watched and therefore needs the state updates
     *     that it has missed
     */
    boolean tick(long nowNanos, boolean isWatched) {
        hasNewWatcher = false;
        List<Reply.Member> known = members.get();
        peers.keySet().retainAll(known.stream().map(Reply.Member::id).collect(Collectors.toSet()));
        for (Reply.Member member : known) {
            if (member.id() != self) {
                peers.computeIfAbsent(member.id(), _ -> new PeerState(nowNanos)).address =
                        member.raft();
            }
        }
        List<PeerMessage> messages = new ArrayList<>();
        inbox.drainTo(messages);
        messages.forEach(each -> handle(each, nowNanos));
        peers.forEach((id, each) -> {
            detectDown(id, each, nowNanos);
            if (nowNanos - each.requestedNanos >= (isWatched ? POLL_NANOS / 2 : POLL_NANOS)) {
                each.requestedNanos = nowNanos;
                network.accept(
                        id, json(new Poll(each.reached, version, isWatched, reports.revision(id))));
            }
        });
        return hasNewWatcher;
    }

    /** Returns whether a reachable peer said in its last poll that it is watched. */
    boolean hasWatchedPeer() {
        return peers.values().stream().anyMatch(peer -> peer.isWatched && peer.isUp);
    }

    private void handle(PeerMessage message, long nowNanos) {
        PeerState from = peers.get(message.from());
        if (from == null) {
            return;
        }
        try {
            ByteString body = message.body();
            boolean isPoll =
                    Fields.of(body, Set.of("after"), ErrorCode.INVALID_REQUEST).has("after");
            from.receivedNanos = nowNanos;
            if (isPoll) {
                Poll poll = JsonRecords.read(body, Poll.class);
                hasNewWatcher |= poll.watched() && !(from.isWatched && from.isUp);
                from.isWatched = poll.watched();
                markUp(message.from(), from, poll.version());
                reply(message.from(), poll);
            } else {
                handleReply(message.from(), from, JsonRecords.read(body, Batch.class));
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("ignored a malformed message from n{}: {}", message.from(), e.getMessage());
        }
    }

    private void markUp(int id, PeerState peer, String itsVersion) {
        if (!peer.isUp) {
            peer.isUp = true;
            peer.isDown = false;
            log.publish(new EventBody.NodeUp(id, peer.address, itsVersion));
        }
    }

    private void handleReply(int id, PeerState from, Batch batch) throws IOException {
        batch.reports().stream().filter(report -> report.node() == id).forEach(reports::put);
        if (batch.behind() != from.reached) {
            return;
        }
        for (String line : batch.lines()) {
            accept(id, from, line);
        }
        from.reached = batch.reached();
    }

    private void accept(int id, PeerState from, String line) throws IOException {
        Event event;
        try {
            event = Event.ofPeer(id, line);
        } catch (IllegalArgumentException e) {
            // Skip the event, because requesting it again would block all later events. This can
            // happen during an upgrade, when nodes run different versions.
            LOG.debug(
                    "skipped an event from n{} that this version cannot read: {}",
                    id,
                    e.getMessage());
            return;
        }
        if (event.source() > from.reached) {
            log.append(event);
            from.reached = event.source();
        }
    }

    private void detectDown(int id, PeerState each, long nowNanos) {
        if (nowNanos - each.receivedNanos >= DOWN_NANOS && !each.isDown) {
            each.isDown = true;
            each.isUp = false;
            String reason = "no message for " + DOWN_NANOS / 1_000_000_000L + " s";
            log.publish(new EventBody.NodeDown(id, reason));
        }
    }

    /**
     * Replies to a poll. An event that is too large for a frame is skipped, because it would
     * otherwise block the replication of all later events.
     */
    private void reply(int id, Poll poll) {
        long after = poll.after() == FROM_NOW ? Long.MAX_VALUE : poll.after();
        EventBus.EventBatch batch = log.ownEventsAfter(after, poll.watched());
        List<Report> due = reports.ownAfter(poll.revision());
        ByteString body = json(new Batch(poll.after(), batch.reached(), batch.lines(), due));
        if (body.length() > PeerFrame.MAX_SIDE_CHANNEL_BYTES) {
            LOG.warn(
                    "skipped an event of {} bytes because it is too large to send to n{}",
                    body.length(),
                    id);
            body = json(new Batch(poll.after(), batch.reached(), List.of(), due));
        }
        network.accept(id, body);
    }

    private static ByteString json(Record message) {
        return ByteString.wrap(JsonRecords.bytes(message));
    }
}
