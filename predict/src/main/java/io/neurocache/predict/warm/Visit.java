package io.neurocache.predict.warm;

import java.util.Locale;
import java.util.Set;

/**
 * A client's GET request, as reported to the {@link Warmer}.
 *
 * @param key the cache key, of at most {@link #MAX_KEY_CHARS} characters
 * @param origin the name of the origin whose allowance pays for refreshes
 * @param client a hash that identifies the client
 */
public record Visit(String key, String origin, long client, Role role, boolean isCrawler) {
    /** The maximum length of a key. Requests with longer keys must not be reported. */
    public static final int MAX_KEY_CHARS = 512;

    /** The part that a request plays in loading a web page. */
    public enum Role {
        /** A document that a person navigates to. */
        PAGE,
        /** An asset that a browser loads for a page, such as an image, script or style sheet. */
        FILE,
        /** A request that is neither a page navigation nor an asset load. */
        OTHER;

        private static final Set<String> FILES =
                Set.of(
                        "avif", "bmp", "css", "gif", "ico", "jpeg", "jpg", "js", "json", "mjs",
                        "otf", "png", "svg", "ttf", "webp", "woff", "woff2", "xbm");

        private static final int MAX_EXTENSION_CHARS = 5;

        /**
         * Guesses a request's role from the key's file extension and from whether the request had a
         * {@code Referer} header.
         */
        public static Role guess(String key, boolean hasReferrer) {
            int query = key.indexOf('?');
            int end = query < 0 ? key.length() : query;
            int start = key.lastIndexOf('.', end - 1) + 1;
            boolean isFile =
                    start > 0
                            && end - start <= MAX_EXTENSION_CHARS
                            && FILES.contains(key.substring(start, end).toLowerCase(Locale.ROOT));
            return !isFile ? PAGE : hasReferrer ? FILE : OTHER;
        }
    }
}
