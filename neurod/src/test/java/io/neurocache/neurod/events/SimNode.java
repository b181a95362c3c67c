package io.neurocache.neurod.events;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neurod.events.journal.Event;
import io.neurocache.neurod.events.journal.EventBody;
import io.neurocache.neurod.events.journal.EventBus;
import io.neurocache.neurod.events.journal.TestOutbox;
import io.neurocache.raft.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * A simulated node with a journal in memory, which survives restarts. Published events wait in a
 * queue for the next tick, as in the real event bus, and are lost if the process stops before.
 */
final class SimNode implements PeerEventSync.Host {
    final int id;
    boolean isWatched;

    /** How often another node has begun to be watched. */
    int newWatchers;

    private final Network network;
    private final List<Entry> journal = new ArrayList<>();
    private final TestOutbox outbox = new TestOutbox();
    private final Queue<Event> queue = new ArrayDeque<>();
    private List<Reply.Member> members;
    private Map<Integer, NodeView> views = new HashMap<>();
    private PeerEventSync peerEventSync;
    private long nextId;
    private int capacity = Integer.MAX_VALUE;
    private boolean isDiskFull;

    /** Delivers messages. */
    interface Network {
        void send(int from, int to, ByteString body);
    }

    /** A line of the journal. */
    record Entry(long id, Event event) {}

    SimNode(int id, List<Reply.Member> members, Network network) {
        this.id = id;
        this.members = members;
        this.network = network;
        this.nextId = id * 1_000_000L;
        this.peerEventSync = newSync();
    }

    private PeerEventSync newSync() {
        return new PeerEventSync(id, "v" + id, () -> members, this::view, this);
    }

    private NodeView view(int node) {
        return views.computeIfAbsent(node, _ -> new NodeView());
    }

    /** Replaces the process. The new one restores its state from the journal. */
    void restart() {
        queue.clear();
        views = new HashMap<>();
        journal.forEach(each -> view(each.event.node()).advanceTo(each.event.source()));
        peerEventSync = newSync();
    }

    /** Sets how many more events of other nodes can be written. */
    void capacity(int events) {
        capacity = events;
    }

    /** Sets whether all writes fail. */
    void diskFull(boolean isFull) {
        isDiskFull = isFull;
    }

    void members(List<Reply.Member> now) {
        members = now;
    }

    void received(int from, ByteString body) {

        peerEventSync.received(from, body);
    }

    void tick(long nowNanos) {
        newWatchers += peerEventSync.tick(nowNanos, isWatched) ? 1 : 0;
        if (isDiskFull) {
            queue.clear();
        }
        for (Event event = queue.poll(); event != null; event = queue.poll()) {
            outbox.add(nextId, event);
            journal.add(new Entry(nextId++, event));
        }
    }

    /** Returns the ids of this node's own events. */
    List<Long> ownIds() {
        return journal.stream().filter(each -> each.event.node() == id).map(Entry::id).toList();
    }

    /** Returns the original ids of another node's events in this journal, in their order. */
    List<Long> idsOf(int node) {
        return journal.stream()
                .map(Entry::event)
                .filter(each -> each.node() == node)
                .map(Event::source)
                .toList();
    }

    /** Returns the events that this node has published. */
    List<Event> published() {
        return journal.stream().map(Entry::event).filter(each -> each.node() == id).toList();
    }

    List<Event> published(String type) {
        return published().stream().filter(each -> each.body().type().equals(type)).toList();
    }

    // ---- Used by PeerEventSync.

    @Override
    public void send(int to, ByteString body) {
        network.send(id, to, body);
    }

    @Override
    public EventBus.EventBatch ownEventsAfter(long after, boolean isPeerWatched) {
        return outbox.after(after, isPeerWatched, nextId - 1);
    }

    @Override
    public boolean tryAppend(Event event) {
        if (isDiskFull || capacity == 0) {
            return false;
        }
        capacity--;
        journal.add(new Entry(nextId++, event));
        view(event.node()).advanceTo(event.source());
        return true;
    }

    @Override
    public void publish(EventBody body) {
        queue.add(new Event(1, id, 0, body));
    }
}
