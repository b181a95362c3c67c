package io.neurocache.neurod.monitoring.events;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.events.journal.Event;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.neurod.monitoring.events.journal.EventBus;
import io.neurocache.neurod.monitoring.events.journal.EventLog;
import io.neurocache.neurod.monitoring.events.journal.TestOutbox;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * A simulated node whose published events wait in a queue for the next tick, as in the real event
 * bus.
 */
final class SimNode implements EventLog {
    final int id;
    boolean isWatched;

    /** The number of times that another node has started to be watched. */
    int newWatchers;

    private final Network network;
    private final List<Entry> journal = new ArrayList<>();
    private final List<EventBody.Archived> archived = new ArrayList<>();
    private final TestOutbox outbox = new TestOutbox();
    private final Queue<Event> queue = new ArrayDeque<>();
    private List<Reply.Member> members;
    private final PeerEventSync peerEventSync;
    final EventArchive archive;
    private long nextId;

    /** Delivers messages. */
    interface Network {
        void send(int from, int to, ByteString body);
    }

    /** A line of the journal. */
    record Entry(long id, Event event) {}

    SimNode(int id, List<Reply.Member> members, Network network, Path folder) {
        this.id = id;
        this.members = members;
        this.network = network;
        this.nextId = id * 1_000_000L;
        try {
            this.archive = new EventArchive(folder.resolve("n" + id), id, () -> Instant.EPOCH);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.peerEventSync =
                new PeerEventSync(
                        id, "v" + id, () -> this.members, archive.store(), this, this::send);
    }

    void members(List<Reply.Member> now) {
        members = now;
    }

    void received(int from, ByteString body) {

        peerEventSync.received(from, body);
    }

    void tick(long nowNanos) {
        newWatchers += peerEventSync.tick(nowNanos, isWatched) ? 1 : 0;

        for (Event event = queue.poll(); event != null; event = queue.poll()) {
            outbox.add(nextId, event);
            journal.add(new Entry(nextId++, event));
        }
    }

    /** Returns the entries of the archive. */
    List<EventBody.Archived> archived() {
        archived.addAll(archive.tick());
        return archived;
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

    private void send(int to, ByteString body) {
        network.send(id, to, body);
    }

    @Override
    public EventBus.EventBatch ownEventsAfter(long after, boolean isPeerWatched) {
        return outbox.after(after, isPeerWatched, nextId - 1);
    }

    @Override
    public void append(Event event) {
        journal.add(new Entry(nextId++, event));
    }

    @Override
    public void publish(EventBody body) {
        queue.add(new Event(1, id, 0, body));
    }
}
