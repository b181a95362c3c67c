package io.neurocache.edge.model.config;

import io.neurocache.base.Check;

/**
 * Validates zone names and defines the special value of {@link RouteKey#SHIELD}. A zone is a group
 * of nodes that are close to each other, and the shield is the zone that contacts an origin on
 * behalf of all other zones.
 */
public final class Zones {
    /** The value with which each zone contacts the origin directly. */
    public static final String OFF = "off";

    private Zones() {}

    /**
     * Validates and returns a zone name. Any non-empty Kubernetes label value is allowed, except
     * for {@code off}.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public static String parse(String text) {
        Check.argument(
                text.matches("[A-Za-z0-9][\\w.-]{0,62}") && isName(text),
                "a zone name must consist of 1 to 63 letters, digits, dots, hyphens or underscores"
                        + " and must not be off");
        return text;
    }

    /** Returns whether a {@code shield} value is a zone name rather than {@link #OFF}. */
    public static boolean isName(String shield) {
        return !shield.equals(OFF);
    }
}
