package io.neurocache.neurod.events.journal;

import io.neurocache.base.Check;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.JsonRecords;
import java.io.IOException;

/**
 * An event.
 *
 * @param millis when it happened, by the clock of the node that reported it, since the epoch
 * @param node the id of the node that reported it, from 1
 * @param source its id in the journal of that node, or 0 if it was reported by the local node
 */
public record Event(long millis, int node, long source, EventBody body) {
    public Event {
        Check.argument(node > 0, "nodes count from 1", node);
        Check.argument(source >= 0, "ids count from 0", source);
    }

    /**
     * Parses a line from another node's journal. Fields that this version does not know are
     * dropped.
     *
     * @param text as returned there by {@link EventBus#ownEventsAfter}
     * @throws IOException if it is malformed, or not an event of that node itself
     * @throws IllegalArgumentException if this version does not know its type, or needs other
     *     fields
     */
    public static Event ofPeer(int peer, String text) throws IOException {
        Line line = Line.parse(text);
        if (line.node() != peer || line.source() != 0) {
            throw new IOException("not an event of the sending node");
        }
        return new Event(line.millis(), peer, line.id(), line.event().body());
    }

    /** Returns the JSON object for a server-sent event. */
    String data() {
        return json(new ByteSink().write('{'));
    }

    /** Returns the JSON object for the journal. */
    String line(long id) {
        ByteSink out = new ByteSink().ascii("{\"seq\":").number(id);
        return json(out.ascii(",\"type\":\"").ascii(body.type()).ascii("\","));
    }

    /** Writes the common fields in the order that {@link Line} expects, then the body. */
    private String json(ByteSink out) {
        out.ascii("\"t\":").number(millis).ascii(",\"node\":").number(node);
        if (source != 0) {
            out.ascii(",\"src\":").number(source);
        }
        JsonRecords.endWith(body, out);
        return out.toString();
    }
}
