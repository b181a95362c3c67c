package io.neurocache.edge.model.config;

import io.neurocache.base.Check;

/** Names of zones, and the other values of {@link RouteKey#SHIELD}. */
public final class Zones {
    /** The shield is the zone that is nearest to the origin. */
    public static final String AUTO = "auto";

    public static final String OFF = "off";

    private Zones() {}

    /** Checks a name, which may be any value of a Kubernetes label, except for the two above. */
    public static String parse(String text) {
        Check.argument(
                text.matches("[A-Za-z0-9][\\w.-]{0,62}") && isName(text),
                "a zone has 1 to 63 letters, digits, dots, hyphens and underscores, and is not"
                        + " named auto or off");
        return text;
    }

    /** Returns whether a value of {@code shield} names a zone. */
    public static boolean isName(String shield) {
        return !shield.equals(AUTO) && !shield.equals(OFF);
    }
}
