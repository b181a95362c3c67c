package io.neurocache.neurod.monitoring.events.journal;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a request for events, from its query and header fields.
 *
 * @param after the last event that the client has, or {@link #NOTHING}
 * @param maxBytes the maximum size of the history as it is sent
 * @param types the event types requested; empty for all
 * @param node the node whose events are requested; 0 for all
 * @param isBatched whether one message may contain several events
 */
record EventQuery(long after, long maxBytes, Set<String> types, int node, boolean isBatched) {
    static final long NOTHING = -1;

    private static final List<String> NAMES = List.of("after", "bytes", "types", "node", "batch");

    static EventQuery of(RequestHead request) throws RequestException {
        Query query = Query.of(request.target());
        if (!NAMES.containsAll(query.values().keySet())) {
            throw new RequestException(
                    "unknown parameter; accepted: " + String.join(", ", NAMES) + ".");
        }
        long after = query.number("after", NOTHING);
        @Nullable String last = request.fields().first("Last-Event-ID");
        if (last != null && !last.isEmpty()) {
            // The header is newer: a browser reconnects with its original query.
            after = Query.parseNumber("Last-Event-ID", last.trim());
        }
        String types = query.text("types");
        return new EventQuery(
                after,
                query.number("bytes", Long.MAX_VALUE),
                types.isEmpty() ? Set.of() : Set.copyOf(List.of(types.split(",", -1))),
                (int) Math.min(query.number("node", 0), Integer.MAX_VALUE),
                query.choice("batch", Map.of("0", false, "1", true), "0"));
    }

    /**
     * Whether the query includes a line. Without snapshots, the others could not be interpreted.
     */
    boolean wants(Line line) {
        return line.type().equals(Line.SNAPSHOT)
                || ((types.isEmpty() || types.contains(line.type()))
                        && (node == 0 || node == line.node()));
    }
}
