package io.neurocache.edge.model.config;

/**
 * How surely a request matches a rule. Servers read one request in different ways, and the edge
 * does not know the way of the origin. So restrictions need the lowest degree, and keys that open
 * or share something need the highest.
 */
public enum Match {
    /** In no reading. */
    NONE,
    /** In some reading, or below the path, as {@code /Admin;x/users} matches {@code /admin}. */
    POSSIBLE,
    /** As it is written, but not in every reading, as {@code /cart;.css} matches {@code *.css}. */
    LITERAL,
    /** In every reading. */
    CERTAIN;

    boolean isAtLeast(Match other) {
        return compareTo(other) >= 0;
    }

    /** Returns the degree for two conditions that must both hold. */
    Match and(Match other) {
        return isAtLeast(other) ? other : this;
    }
}
