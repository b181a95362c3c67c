package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the Surrogate-Control header, in which an origin gives instructions to its own reverse
 * proxies and CDNs (W3C Edge Architecture Specification 1.0). This class selects the directives
 * that are meant for this cache, and {@link CacheControl} combines them with those in
 * Cache-Control.
 */
public final class SurrogateControl {
    public static final String NAME = "Surrogate-Control";

    /** The name by which a directive addresses this cache, as in {@code max-age=60;neurocache}. */
    public static final String DEVICE = "neurocache";

    private static final Pattern EXTENDED_LIFETIME = Pattern.compile("max-age=(\\d++)\\+(\\d++)");

    private SurrogateControl() {}

    /**
     * Returns whether a request comes from another surrogate, which needs the header too. The
     * header is hidden from all other clients.
     */
    public static boolean isWantedBy(Fields request) {
        return request.contains("Surrogate-Capability") || request.contains("Fastly-FF");
    }

    /**
     * Returns the directives for this cache, translated to the syntax of Cache-Control. If a
     * lifetime is addressed to this cache by name, directives without a target do not apply.
     */
    static List<String> directives(Fields response) {
        List<String> general = new ArrayList<>();
        List<String> targeted = new ArrayList<>();
        for (String element : Tokens.list(response, NAME)) {
            String directive = Tokens.lower(element);
            int semicolon = directive.lastIndexOf(';');
            String target = semicolon < 0 ? "" : Tokens.trim(directive.substring(semicolon + 1));
            if (target.equals(DEVICE)) {
                targeted.addAll(translate(Tokens.trim(directive.substring(0, semicolon))));
            } else if (!Tokens.isToken(target)
                    || CacheControl.isFlag(target)
                    || target.startsWith("no-")) {
                // In "max-age=60; private", the semicolon is a mistake rather than a target.
                // The directive is then malformed, which CacheControl treats conservatively.
                general.addAll(translate(directive));
            }
        }
        if (targeted.stream().noneMatch(directive -> directive.startsWith("max-age"))) {
            targeted.addAll(general);
        }
        return targeted;
    }

    private static List<String> translate(String directive) {
        Matcher extended = EXTENDED_LIFETIME.matcher(directive);
        if (extended.matches()) {
            return List.of(
                    "max-age=" + extended.group(1), "stale-while-revalidate=" + extended.group(2));
        }
        // Treat every node as a remote cache, because any node may be far from the origin.
        return List.of(directive.equals("no-store-remote") ? "no-store" : directive);
    }
}
