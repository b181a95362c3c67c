package io.neurocache.edge.http.rules;

import io.neurocache.base.Sha256;
import java.util.HexFormat;

/**
 * The name by which a purge covers one stored response, and not the other variants, schemes or
 * routes of its URL. It is the same on all nodes.
 */
public final class VariantName {
    /** No request target contains a number sign. */
    private static final String MARK = "#variant=";

    private VariantName() {}

    /** Returns the name of the response that a route stores under a key for some field values. */
    public static String of(String key, long route, VaryKey vary) {
        return CacheKey.withoutScheme(CacheKey.unconditional(key))
                + MARK
                + digest(key, route, vary);
    }

    /** Returns whether a name selects one response. It then has no other spellings. */
    public static boolean isOne(String name) {
        return name.contains(MARK);
    }

    /** Returns a name or key without the part that selects a response, if it has one. */
    public static String object(String name) {
        int mark = name.indexOf(MARK);
        return mark < 0 ? name : name.substring(0, mark);
    }

    /** Returns whether a name or key covers a response of its {@link #object}. */
    public static boolean covers(String name, String key, long route, VaryKey vary) {
        return !isOne(name) || name.endsWith(MARK + digest(key, route, vary));
    }

    /** Clients choose the values, and must not find any that name the response for others. */
    private static String digest(String key, long route, VaryKey vary) {
        // Other keys hold the responses of one route at a time.
        String owner = CacheKey.isConditional(key) ? key + route : key;
        String text = owner + '\n' + vary.names() + '\n' + String.join("\n", vary.values());
        return HexFormat.of().formatHex(Sha256.of(text), 0, 16);
    }
}
