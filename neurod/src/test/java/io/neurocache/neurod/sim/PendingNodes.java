package io.neurocache.neurod.sim;

import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the response to a purge as a client would, without using the node's own classes. */
public final class PendingNodes {
    private static final Pattern NODE = Pattern.compile("\"node\":(\\d+)");

    private PendingNodes() {}

    /** Returns the IDs of the nodes that a response body lists as pending. */
    public static Set<Integer> in(String body) {
        return NODE.matcher(body)
                .results()
                .map(match -> Integer.valueOf(match.group(1)))
                .collect(Collectors.toSet());
    }
}
