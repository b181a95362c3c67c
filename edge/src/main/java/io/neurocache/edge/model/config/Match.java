package io.neurocache.edge.model.config;

/**
 * The degree of certainty with which a request matches a rule. Servers interpret the same request
 * in different ways, and the node cannot know which interpretation the origin will use. To be safe,
 * restrictions apply even to a {@link #POSSIBLE} match, whereas settings that grant access or share
 * responses require a {@link #CERTAIN} match.
 */
public enum Match {
    /** The request does not match under any interpretation. */
    NONE,
    /**
     * The request matches under some interpretation, or its path lies below the rule's path. For
     * example, {@code /Admin;x/users} is a possible match for {@code /admin}.
     */
    POSSIBLE,
    /**
     * The request matches as written, but not under every interpretation. For example, {@code
     * /cart;.css} is only a literal match for {@code *.css}.
     */
    LITERAL,
    /** The request matches under every interpretation. */
    CERTAIN;

    boolean isAtLeast(Match other) {
        return compareTo(other) >= 0;
    }

    /** Returns the weaker of two matches, for use when both conditions must hold. */
    Match and(Match other) {
        return isAtLeast(other) ? other : this;
    }
}
