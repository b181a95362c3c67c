package io.neurocache.edge.model.coherence;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.rules.CacheKey;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Keeps long URLs out of the cluster's log. This is necessary because clients control the URLs that
 * get invalidated, and every node has to store the log.
 *
 * <p>A response with a long URL has an implicit tag, which is a digest of the URL. To invalidate
 * the response, the node purges that tag instead of the key. The tag does not need to be stored,
 * because {@link ActivePurges} derives it from the key.
 */
public final class LongUrls {
    /**
     * The maximum length, excluding the scheme, of a key that an ordinary client request can add to
     * the log.
     */
    public static final int MAX_CHARS = 256;

    private static final String TAG_PREFIX = "neurocache-url-";
    private static final int DIGEST_BYTES = 16;

    private LongUrls() {}

    /** Returns whether a key is longer than {@link #MAX_CHARS}, not counting its scheme. */
    public static boolean isLong(String key) {
        return key.length() - CacheKey.schemeLength(key) > MAX_CHARS;
    }

    /**
     * Returns the implicit tag of a long URL, which is the same for http and https.
     *
     * @return the tag, or null if the key is short or is not a URL
     */
    public static @Nullable String tagOf(String key) {
        if (!isLong(key) || !CacheKey.isPage(key)) {
            return null;
        }
        byte[] digest = Sha256.of(key.substring(CacheKey.schemeLength(key)));
        return TAG_PREFIX + HexFormat.of().formatHex(digest, 0, DIGEST_BYTES);
    }

    /** Returns whether a tag was created by {@link #tagOf}. */
    public static boolean isTag(String tag) {
        return tag.startsWith(TAG_PREFIX);
    }
}
