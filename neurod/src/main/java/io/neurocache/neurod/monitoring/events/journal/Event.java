package io.neurocache.neurod.monitoring.events.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.JsonRecords;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An event.
 *
 * @param millis when it happened, by the clock of the node that reported it, since the epoch
 * @param node the id of the node that reported it, from 1
 * @param source its id in the journal of that node, or 0 if it was reported by the local node
 */
public record Event(long millis, int node, long source, EventBody body) {
    /** The start of a line about its node's own event, which has no source. */
    private static final Pattern START =
            Pattern.compile(
                    "\\{\"seq\":(\\d{1,18}),\"type\":\"([a-z][a-z-]{0,31})\","
                            + "\"t\":(\\d{1,18}),\"node\":(\\d+)(?!,\"src\":)[,}]");

    private static final Map<String, Class<?>> RECORDS =
            Stream.of(EventBody.class.getPermittedSubclasses())
                    .collect(Collectors.toMap(EventBody::typeOf, record -> record));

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
        Matcher start = START.matcher(text);
        if (!start.lookingAt()
                || !text.endsWith("}")
                || !start.group(4).equals(Integer.toString(peer))) {
            String shown = text.length() <= 80 ? text : text.substring(0, 80) + "…";
            throw new IOException("not an event of the sending node: " + shown);
        }
        Class<?> record = RECORDS.get(start.group(2));
        if (record == null) {
            throw new IllegalArgumentException("unknown type " + start.group(2));
        }
        var body = (EventBody) JsonRecords.read(ByteString.utf8(text), record);
        return new Event(
                Long.parseLong(start.group(3)), peer, Long.parseLong(start.group(1)), body);
    }

    /** Returns the JSON object for the journal. */
    String line(long id) {
        var written = new Written(id, body.type(), millis, node, source, body);
        return new String(JsonRecords.bytes(written), UTF_8);
    }

    /**
     * The common fields in the order that {@link #ofPeer} and {@link Line} expect, then those of
     * the body.
     */
    record Written(
            long seq,
            String type,
            long t,
            int node,
            @Default long src,
            @JsonUnwrapped EventBody body) {}
}
