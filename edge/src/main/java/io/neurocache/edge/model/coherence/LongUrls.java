package io.neurocache.edge.model.coherence;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.rules.CacheKey;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Keeps long URLs out of the cluster's log. Visitors choose URLs, and every node has to store what
 * the log contains.
 *
 * <p>A page with a long URL has an implicit tag, which is a digest of that URL, and an invalidation
 * purges the tag in place of the key. The tag is not stored; {@link ActivePurges} derives it from
 * the key.
 */
public final class LongUrls {
    /** The length of the longest key, without its scheme, that a visitor can get into the log. */
    public static final int MAX_CHARS = 256;

    private static final String TAG_PREFIX = "neurocache-url-";
    private static final int DIGEST_BYTES = 16;

    private LongUrls() {}

    /** Returns whether a key, with or without its scheme, is longer than {@link #MAX_CHARS}. */
    public static boolean isLong(String key) {
        return key.length() - CacheKey.schemeLength(key) > MAX_CHARS;
    }

    /**
     * Returns the implicit tag of a page, which is the same for both schemes.
     *
     * @return null if the key is not long, or is not that of a page
     */
    public static @Nullable String tagOf(String key) {
        if (!isLong(key) || !CacheKey.isPage(key)) {
            return null;
        }
        byte[] digest = Sha256.of(key.substring(CacheKey.schemeLength(key)));
        return TAG_PREFIX + HexFormat.of().formatHex(digest, 0, DIGEST_BYTES);
    }

    /** Returns whether a purge names only implicit tags, and so represents a purge of keys. */
    public static boolean areNamedBy(Purge purge) {
        return purge.target() == Purge.Target.TAGS
                && purge.names().stream().allMatch(name -> name.startsWith(TAG_PREFIX));
    }
}
