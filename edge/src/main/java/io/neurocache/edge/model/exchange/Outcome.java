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
 * Describes how a request was served. Each request has exactly one outcome, which is used
 * consistently by the access log, metrics, events, the {@code explain} command and the prefetch
 * predictor.
 */
public enum Outcome {
    /** The response was served from this node's cache. */
    HIT("hit"),
    /** The response came from another node's cache. */
    PEER("peer"),
    /**
     * A stale response was served from the cache, either during revalidation or because the origin
     * failed.
     */
    STALE("stale"),
    /**
     * The response was served from the cache after the origin confirmed that it was still valid.
     */
    REVALIDATED("origin"),
    /** The response came from an origin and may be stored. */
    MISS("origin"),
    /** The response came from an origin and was passed through to this client only. */
    PASS("origin"),
    /** The response had a status of 500 or above, and the request was not {@link #isShed shed}. */
    ERROR("error"),
    /**
     * The node generated the response itself, for example a redirect, a rejection or the result of
     * a write.
     */
    LOCAL("local"),
    /**
     * An unknown client was refused with 503, because the origin had reached {@code max-requests}.
     * This is the purpose of that limit, so it does not count as an error.
     */
    REFUSED("local"),
    /** An unknown browser got the page with which it proves itself while an origin is crowded. */
    INTERIM("local"),
    /**
     * The response was sent to another node, which counts the original client request in its own
     * statistics.
     */
    TO_PEER(""),
    /** The request was for an operator endpoint, such as metrics, events or the dashboard. */
    OPERATOR("");

    /**
     * The outcomes of requests that were served from this node's cache without waiting for an
     * origin.
     */
    public static final List<Outcome> HITS = List.of(HIT, STALE);

    /** The outcomes of content requests that were not cache hits. */
    public static final List<Outcome> MISSES = List.of(PEER, REVALIDATED, MISS, PASS, ERROR);

    /**
     * The outcomes of ordinary client requests, as opposed to requests from peers and operators.
     */
    public static final List<Outcome> OF_VISITORS =
            Stream.of(values()).filter(Outcome::isFromEndClient).toList();

    /** The outcomes in {@link #OF_VISITORS}, keyed by their {@link #group()}. */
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

    /** Returns the name of this outcome in the access log. */
    public String text() {
        return text;
    }

    /**
     * Returns the label for this outcome in metrics and charts. All outcomes that involve an origin
     * share one label.
     */
    public String group() {
        return group;
    }

    /** Returns whether the node turned the request away on purpose, to protect a busy origin. */
    public boolean isShed() {
        return this == REFUSED || this == INTERIM;
    }

    /**
     * Returns whether the request came from an ordinary client rather than from another node or an
     * operator.
     */
    public boolean isFromEndClient() {
        return !group.isEmpty();
    }
}
