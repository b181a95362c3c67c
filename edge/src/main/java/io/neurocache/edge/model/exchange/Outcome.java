package io.neurocache.edge.model.exchange;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toUnmodifiableList;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * How a request was served. Each request has one outcome, which is the same in the access log, the
 * metrics, the events, {@code explain} and prediction.
 */
public enum Outcome {
    /** From the cache. */
    HIT("hit"),
    /** From the cache of another edge. */
    PEER("peer"),
    /** From the cache although it was stale, because the origin failed or during a validation. */
    STALE("stale"),
    /** From the cache, after its origin confirmed it. */
    REVALIDATED("origin"),
    /** By an origin; the response may be stored. */
    MISS("origin"),
    /** By an origin, only for this client. */
    PASS("origin"),
    /** With a status of 500 or above, from wherever. */
    ERROR("error"),
    /** By this edge itself: a redirect, a rejection or the result of a write. */
    LOCAL("local"),
    /** To another edge, which counts the request of its own visitor. */
    TO_PEER(""),
    /** To an operator: metrics, events and the dashboard. */
    OPERATOR("");

    /** Served by this edge's cache without waiting for an origin. */
    public static final List<Outcome> HITS = List.of(HIT, STALE);

    /** The other requests for content. */
    public static final List<Outcome> MISSES = List.of(PEER, REVALIDATED, MISS, PASS, ERROR);

    /** All outcomes of the requests of visitors. */
    public static final List<Outcome> OF_VISITORS =
            Stream.of(values()).filter(Outcome::isOfVisitor).toList();

    /** Those outcomes by {@link #group}. */
    public static final Map<String, List<Outcome>> GROUPS =
            Collections.unmodifiableMap(
                    OF_VISITORS.stream()
                            .collect(
                                    groupingBy(
                                            Outcome::group,
                                            LinkedHashMap::new,
                                            toUnmodifiableList())));

    private final String text = name().toLowerCase(Locale.ROOT);
    private final String group;

    Outcome(String group) {
        this.group = group;
    }

    /** Returns the name in the access log. */
    public String text() {
        return text;
    }

    /** Returns the name in metrics and charts, which have one for all that an origin served. */
    public String group() {
        return group;
    }

    /** Returns whether the request came from neither another edge nor an operator. */
    public boolean isOfVisitor() {
        return !group.isEmpty();
    }
}
