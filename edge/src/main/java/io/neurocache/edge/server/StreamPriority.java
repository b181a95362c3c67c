package io.neurocache.edge.server;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.StructuredDictionary;
import io.neurocache.edge.http.StructuredDictionary.BooleanItem;
import io.neurocache.edge.http.StructuredDictionary.IntegerItem;
import io.neurocache.edge.http.StructuredDictionary.Item;
import java.util.Map;

/**
 * The priority of a response among the others on its HTTP/2 or HTTP/3 connection (RFC 9218). Of
 * responses with the same urgency, those that are not incremental are sent first, in the order of
 * their requests. The incremental ones then take turns.
 *
 * @param urgency a number from 0 to 8, where lower numbers are sent first. Clients can request only
 *     0 to 7.
 * @param isIncremental whether the client can use a part of the response before it has the rest
 */
record StreamPriority(int urgency, boolean isIncremental) {
    static final String HEADER = "Priority";

    private static final int DEFAULT_URGENCY = 3;
    private static final int MAX_REQUESTED_URGENCY = 7;
    private static final int MAX_WEIGHT = 256;

    /** The priority of a response whose client has not requested one. */
    static final StreamPriority NONE = new StreamPriority(DEFAULT_URGENCY, true);

    /** The priority of a response that lets all others go first. */
    static final StreamPriority LAST = new StreamPriority(MAX_REQUESTED_URGENCY + 1, true);

    /**
     * Parses the {@code Priority} header. Parameters that are missing or invalid get their defaults
     * (RFC 9218 §4).
     */
    static StreamPriority parse(Fields fields) {
        Map<String, Item> members = StructuredDictionary.of(fields, HEADER);
        int urgency =
                members.get("u") instanceof IntegerItem(long value)
                                && value >= 0
                                && value <= MAX_REQUESTED_URGENCY
                        ? (int) value
                        : DEFAULT_URGENCY;
        return new StreamPriority(
                urgency, members.get("i") instanceof BooleanItem(boolean is) && is);
    }

    /**
     * Returns a copy with the urgency that an RFC 7540 weight from 1 to 256 stands for. Chromium
     * spreads the eight urgencies evenly over that range.
     */
    StreamPriority withWeight(int weight) {
        float share = (MAX_WEIGHT - weight) / (MAX_WEIGHT - 1f);
        return new StreamPriority(Math.round(share * MAX_REQUESTED_URGENCY), isIncremental);
    }

    /** Returns a copy that does not take turns with other responses of the same urgency. */
    StreamPriority inOrder() {
        return new StreamPriority(urgency, false);
    }
}
