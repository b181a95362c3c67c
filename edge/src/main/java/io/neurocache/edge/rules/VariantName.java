package io.neurocache.edge.rules;

import org.apache.commons.codec.digest.DigestUtils;

/**
 * The name by which a purge covers one stored response, and not the other variants, schemes or
 * routes of its URL. It is the same on all nodes.
 */
public final class VariantName {
    /** No request target contains a number sign. */
    private static final String MARK = "#variant=";

    private VariantName() {}

    /** Returns the name of the response that is stored under a cache key for some field values. */
    public static String of(String key, VaryKey vary) {
        return CacheKey.withoutScheme(CacheKey.unconditional(key)) + MARK + digest(key, vary);
    }

    /** Returns a name or key without the part that selects a response, if it has one. */
    public static String object(String name) {
        int mark = name.indexOf(MARK);
        return mark < 0 ? name : name.substring(0, mark);
    }

    /** Returns whether a name or key covers a response of its {@link #object}. */
    public static boolean covers(String name, String key, VaryKey vary) {
        return !name.contains(MARK) || name.endsWith(MARK + digest(key, vary));
    }

    /** Clients choose the values, and must not find any that name the response for others. */
    private static String digest(String key, VaryKey vary) {
        String text = key + '\n' + vary.names() + '\n' + String.join("\n", vary.values());
        return DigestUtils.sha256Hex(text).substring(0, 32);
    }
}
