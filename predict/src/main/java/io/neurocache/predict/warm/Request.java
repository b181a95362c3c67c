package io.neurocache.predict.warm;

import java.util.Locale;
import java.util.Set;

/**
 * A visitor's GET request.
 *
 * @param key the cache key, at most {@link #MAX_KEY_CHARS} long
 * @param origin the name of the origin whose budget applies
 * @param client a hash that identifies the client
 */
public record Request(String key, String origin, long client, Role role, boolean isCrawler) {
    /** Requests with longer keys are ignored. */
    public static final int MAX_KEY_CHARS = 512;

    /** Returns whether it seems to be for an HLS playlist or a DASH manifest. */
    boolean isPlaylist() {
        int end = key.contains("?") ? key.indexOf('?') : key.length();
        return key.startsWith(".m3u8", end - 5) || key.startsWith(".mpd", end - 4);
    }

    public enum Role {
        /** A document that a person navigates to. */
        PAGE,
        /** Something that a browser needs for the page that it shows. */
        FILE,
        /** Anything else. */
        OTHER;

        private static final Set<String> FILES =
                Set.of(
                        "avif", "bmp", "css", "gif", "ico", "jpeg", "jpg", "js", "json", "mjs",
                        "otf", "png", "svg", "ttf", "webp", "woff", "woff2", "xbm");

        private static final int MAX_EXTENSION_CHARS = 5;

        /** Guesses the role from the extension in a key, and whether there was a Referer. */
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
