package io.neurocache.neurod.events.journal;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.neurod.http.Query;
import io.neurocache.neurod.http.RequestException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a request for events, from its query and header fields.
 *
 * @param after the last event that the client has, or {@link #NOTHING}
 * @param from the first event requested, or {@link #NOTHING}
 * @param to the last event requested; {@link Long#MAX_VALUE} for all
 * @param limit the maximum number of events
 * @param types the event types requested; empty for all
 * @param node the node whose events are requested; 0 for all
 * @param isBatched whether one message may contain several events
 * @param hasState whether to start from the snapshot before {@code from}
 */
record EventQuery(
        long after,
        long from,
        long to,
        long limit,
        Set<String> types,
        int node,
        boolean isBatched,
        boolean hasState) {
    static final long NOTHING = -1;
    static final int DEFAULT_LIMIT = 10_000;
    static final int MAX_LIMIT = 100_000;

    private static final List<String> NAMES =
            List.of("after", "from", "to", "limit", "types", "node", "batch", "state");

    /**
     * Snapshots are always included, because the other events cannot be interpreted without them.
     */
    private static final String SNAPSHOT = "snapshot";

    /**
     * Parses a request.
     *
     * @throws RequestException if a parameter is unknown, repeated or malformed
     */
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
                query.number("from", NOTHING),
                query.number("to", Long.MAX_VALUE),
                query.count("limit", DEFAULT_LIMIT, MAX_LIMIT),
                types.isEmpty() ? Set.of() : Set.copyOf(List.of(types.split(",", -1))),
                (int) Math.min(query.number("node", 0), Integer.MAX_VALUE),
                isSet(query, "batch"),
                isSet(query, "state"));
    }

    private static boolean isSet(Query query, String name) throws RequestException {
        @Nullable String value = query.values().get(name);
        if (value != null && !value.equals("1") && !value.equals("0")) {
            throw new RequestException(name + " must be 0 or 1.");
        }
        return "1".equals(value);
    }

    /** Whether the query excludes some events. */
    boolean isSelective() {
        return !types.isEmpty() || node != 0;
    }

    /** Whether the query includes a line. */
    boolean wants(Line line) {
        boolean isWantedType =
                types.isEmpty() || types.contains(line.type()) || line.type().equals(SNAPSHOT);
        return isWantedType && (node == 0 || node == line.node() || line.type().equals(SNAPSHOT));
    }
}
