package io.neurocache.edge.http.rules;

import io.neurocache.base.Sha256;
import java.util.HexFormat;

/**
 * Creates and parses variant names. A variant name lets a purge target a single stored response
 * without affecting the other variants, schemes or routes of the same URL. All nodes compute the
 * same name for a given response.
 */
public final class VariantName {
    /**
     * The separator between the key and the variant's digest. It cannot occur in a real URL,
     * because request targets never contain {@code #}.
     */
    private static final String MARK = "#variant=";

    private VariantName() {}

    /** Returns the variant name for the given cache key, route identity and Vary values. */
    public static String of(String key, long route, VaryKey vary) {
        return CacheKey.withoutScheme(CacheKey.unconditional(key))
                + MARK
                + digest(key, route, vary);
    }

    /**
     * Returns whether a name is a variant name. Such a name identifies exactly one response, so it
     * does not need to be expanded to equivalent URLs.
     */
    public static boolean isOne(String name) {
        return name.contains(MARK);
    }

    /** Returns the key part of a variant name. An ordinary key is returned unchanged. */
    public static String object(String name) {
        int mark = name.indexOf(MARK);
        return mark < 0 ? name : name.substring(0, mark);
    }

    /**
     * Returns whether a purged name matches a response that is stored under the name's {@linkplain
     * #object key}. An ordinary key matches all of its variants.
     */
    public static boolean covers(String name, String key, long route, VaryKey vary) {
        return !isOne(name) || name.endsWith(MARK + digest(key, route, vary));
    }

    /**
     * Computes the digest that identifies a variant. It uses a cryptographic hash because clients
     * control the header values and must not be able to construct a collision with another variant.
     */
    private static String digest(String key, long route, VaryKey vary) {
        // Include the route only for conditional keys, because any other key holds responses for
        // just one route at a time.
        String owner = CacheKey.isConditional(key) ? key + route : key;
        String text = owner + '\n' + vary.names() + '\n' + String.join("\n", vary.values());
        return HexFormat.of().formatHex(Sha256.of(text), 0, 16);
    }
}
