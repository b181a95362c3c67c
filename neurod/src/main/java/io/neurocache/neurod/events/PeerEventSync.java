package io.neurocache.neurod.events;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neurod.events.journal.Event;
import io.neurocache.neurod.events.journal.EventBody;
import io.neurocache.neurod.events.journal.EventBus;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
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
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the events of the other nodes. Each node polls every other node for events after the
 * last one it has. The other node replies as soon as it has any, or after a timeout without. The
 * poller knows its position, so broken connections and restarts neither lose nor duplicate events.
 * Replies also serve as a heartbeat.
 *
 * <pre>
 *   n1 --{"after":41,"version":"0.1.0"}--> n2     n1 has events up to 41
 *   n1 <--{"behind":41,"reached":44,"lines":[...]}-- n2     the events up to 44
 * </pre>
 *
 * <p>A reply repeats the position it was requested for. Late and duplicate replies do not match the
 * current position and are ignored.
 *
 * <p>{@link #received} may be called from any thread; everything else belongs to the event bus
 * thread.
 */
final class PeerEventSync {
    private static final Logger LOG = LoggerFactory.getLogger(PeerEventSync.class);

    /** A reply is sent after this time even if there are no events. */
    static final long REPLY_NANOS = 500_000_000L;

    /** A request is repeated if there is no reply after this time. */
    static final long RETRY_NANOS = 1_000_000_000L;

    /** A node is considered down if no message has arrived for this time. */
    static final long DOWN_NANOS = 2_000_000_000L;

    /** Leaves room in a frame for the escaping of quotes. */
    private static final int MAX_BYTES = 64 << 10;

    /** A request and a reply of each node may wait. Further ones are dropped and sent again. */
    private static final int MAX_INBOX = 2 * Configuration.MAX_MEMBERS;

    /** Requests only events from now on. */
    private static final long FROM_NOW = -1;

    private final int self;
    private final String version;
    private final Supplier<List<Reply.Member>> members;
    private final IntFunction<NodeView> views;
    private final Host host;
    private final BlockingQueue<PeerMessage> inbox = new ArrayBlockingQueue<>(MAX_INBOX);
    private final Map<Integer, PeerState> peers = new HashMap<>();

    /** Sends messages to other nodes and publishes events on this one. */
    interface Host {
        /** Sends a message to another node. It may be lost. */
        void send(int to, ByteString body);

        /** Returns this node's own events after an id, for another node. */
        EventBus.EventBatch ownEventsAfter(int to, long after, int maxBytes);

        /** Publishes an event of another node. Returns false if the queue is full. */
        boolean tryPublish(Event event);

        /** Publishes an event of this node. */
        void publish(EventBody body);
    }

    private record PeerMessage(int from, ByteString body) {}

    record Poll(long after, String version) {}

    record Batch(long behind, long reached, List<String> lines) {}

    /** The state of the exchange with another node. */
    private static final class PeerState {
        private String address = "";
        private long reached = FROM_NOW;
        private long requestedNanos;
        private boolean isRequested;

        /** The position it has requested events for; {@code isReplyDue} until the reply is sent. */
        private long requestedAfter;

        /** The id up to which the journal has been searched for the reply. */
        private long searchedId;

        private long requestReceivedNanos;
        private boolean isReplyDue;

        private final long addedNanos;
        private long receivedNanos;
        private boolean isUp;
        private boolean isDown;

        private PeerState(long nowNanos) {
            addedNanos = nowNanos;
        }
    }

    PeerEventSync(
            int self,
            String version,
            Supplier<List<Reply.Member>> members,
            IntFunction<NodeView> views,
            Host host) {
        this.self = self;
        this.version = version;
        this.members = members;
        this.views = views;
        this.host = host;
    }

    /** Called when a message from another node has arrived. */
    void received(int from, ByteString body) {
        if (!inbox.offer(new PeerMessage(from, body))) {
            LOG.debug("dropped a message from n{}, the inbox is full", from);
        }
    }

    /**
     * Called when accepted events of other nodes could not be written. They are requested again.
     */
    void eventsLost(List<Event> events) {
        for (Event event : events) {
            PeerState from = peers.get(event.node());
            if (from != null) {
                from.reached = Math.min(from.reached, event.source() - 1);
            }
        }
    }

    /** Processes messages, sends requests and replies, and detects nodes that are down. */
    void tick(long nowNanos) {
        List<Reply.Member> known = members.get();
        peers.keySet().retainAll(known.stream().map(Reply.Member::id).collect(Collectors.toSet()));
        for (Reply.Member member : known) {
            if (member.id() != self) {
                peers.computeIfAbsent(member.id(), id -> addPeer(id, nowNanos)).address =
                        member.raft();
            }
        }
        List<PeerMessage> messages = new ArrayList<>();
        inbox.drainTo(messages);
        messages.forEach(each -> handle(each, nowNanos));
        peers.forEach((id, each) -> {
            detectDown(id, each, nowNanos);
            reply(id, each, nowNanos);
            request(id, each, nowNanos);
        });
    }

    private PeerState addPeer(int id, long nowNanos) {
        PeerState peer = new PeerState(nowNanos);
        long last = views.apply(id).last();
        peer.reached = last == 0 ? FROM_NOW : last;
        return peer;
    }

    // ---- Received messages.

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
                from.requestedAfter = poll.after();
                from.searchedId = poll.after();
                from.requestReceivedNanos = nowNanos;
                from.isReplyDue = true;
                markUp(message.from(), from, poll.version());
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
            host.publish(new EventBody.NodeUp(id, peer.address, itsVersion));
        }
    }

    private void handleReply(int id, PeerState from, Batch batch) throws IOException {
        if (batch.behind() != from.reached) {
            return;
        }
        for (String line : batch.lines()) {
            if (!accept(id, from, line)) {
                // The queue is full. The rest is requested again after RETRY_NANOS.
                return;
            }
        }
        from.reached = batch.reached();
        // Not reached after an error: then the request is repeated later, not immediately.
        from.isRequested = false;
    }

    private boolean accept(int id, PeerState from, String line) throws IOException {
        Event event;
        try {
            event = Event.ofPeer(id, line);
        } catch (IllegalArgumentException e) {
            // During an upgrade. Requesting it again would block all later events.
            LOG.debug(
                    "skipped an event of n{} that this version cannot read: {}",
                    id,
                    e.getMessage());
            return true;
        }
        if (event.source() <= from.reached) {
            return true;
        }
        boolean isAccepted = host.tryPublish(event);
        if (isAccepted) {
            from.reached = event.source();
        }
        return isAccepted;
    }

    // ---- Sent messages.

    private void detectDown(int id, PeerState each, long nowNanos) {
        long since = each.receivedNanos == 0 ? each.addedNanos : each.receivedNanos;
        if (nowNanos - since >= DOWN_NANOS && !each.isDown) {
            each.isDown = true;
            each.isUp = false;
            String reason = "no message for " + DOWN_NANOS / 1_000_000_000L + " s";
            host.publish(new EventBody.NodeDown(id, reason));
        }
    }

    private void reply(int id, PeerState each, long nowNanos) {
        if (!each.isReplyDue) {
            return;
        }
        long after = each.searchedId == FROM_NOW ? Long.MAX_VALUE - 1 : each.searchedId;
        EventBus.EventBatch batch = host.ownEventsAfter(id, after, MAX_BYTES);
        boolean isOverdue = nowNanos - each.requestReceivedNanos >= REPLY_NANOS;
        each.searchedId = batch.reached();
        if (!batch.lines().isEmpty() || isOverdue) {
            each.isReplyDue = false;
            host.send(id, reply(id, each.requestedAfter, after, batch));
        }
    }

    /**
     * Returns a reply that fits into a frame. Halves the number of bytes while escaping makes it
     * too long. A single event that is too long is left out, or later ones would never be
     * replicated.
     */
    private ByteString reply(int id, long behind, long after, EventBus.EventBatch first) {
        EventBus.EventBatch batch = first;
        ByteString body = reply(behind, batch.reached(), batch.lines());
        for (int maxBytes = MAX_BYTES / 2; !fits(body) && batch.lines().size() > 1; maxBytes /= 2) {
            batch = host.ownEventsAfter(id, after, maxBytes);
            body = reply(behind, batch.reached(), batch.lines());
        }
        if (!fits(body)) {
            LOG.warn(
                    "skipped an event that is too long for a frame to n{}: {} bytes",
                    id,
                    body.length());
            body = reply(behind, batch.reached(), List.of());
        }
        return body;
    }

    private static boolean fits(ByteString body) {
        return body.length() <= PeerFrame.MAX_SIDE_CHANNEL_BYTES;
    }

    private static ByteString reply(long behind, long reached, List<String> lines) {
        return ByteString.wrap(JsonRecords.bytes(new Batch(behind, reached, lines)));
    }

    private void request(int id, PeerState each, long nowNanos) {
        if (!each.isRequested || nowNanos - each.requestedNanos >= RETRY_NANOS) {
            each.isRequested = true;
            each.requestedNanos = nowNanos;
            host.send(id, ByteString.wrap(JsonRecords.bytes(new Poll(each.reached, version))));
        }
    }
}
