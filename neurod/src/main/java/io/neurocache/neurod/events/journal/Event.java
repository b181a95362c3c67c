package io.neurocache.neurod.events.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.base.Check;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.JsonRecords;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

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
        return json(null, null);
    }

    /** Returns the JSON object for the journal. */
    String line(long id) {
        return json(id, body.type());
    }

    private String json(@Nullable Long id, @Nullable String type) {
        return new String(
                JsonRecords.bytes(new Written(id, type, millis, node, source, body)), UTF_8);
    }

    /** The common fields in the order that {@link Line} expects, then those of the body. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Written(
            @Nullable Long seq,
            @Nullable String type,
            long t,
            int node,
            @Default long src,
            @JsonUnwrapped EventBody body) {}
}
