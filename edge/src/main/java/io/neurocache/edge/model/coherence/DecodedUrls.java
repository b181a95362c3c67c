package io.neurocache.edge.model.coherence;

import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.rules.CacheKey;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Converts URLs to the form in which {@link ActivePurges} compares them. Each percent-encoding of a
 * URL is cached separately, because an origin may treat them differently. Purges ignore the
 * encoding, because the application that purges a URL cannot know how its visitors encoded it. At
 * worst, this causes an extra fetch.
 */
final class DecodedUrls {
    /**
     * Matches a URL that consists only of characters that clients have no reason to encode. The
     * lookahead rules out an equals sign within a value, such as Base64 padding.
     */
    private static final Pattern PLAIN =
            Pattern.compile("//[^/]*+[\\w./-]*+(\\?(?!.*=[^=&]*+=)[\\w.=&-]*+)?");

    private static final Pattern INCOMPLETE_ESCAPE = Pattern.compile("%\\p{XDigit}?\\z");

    private DecodedUrls() {}

    /** Returns whether a purged name is a URL that clients may encode in more than one way. */
    static boolean hasOtherEncodings(String name) {
        // A name with a # selects a single variant or slice, whose exact key is known.
        return CacheKey.isPage(name) && name.indexOf('#') < 0 && !PLAIN.matcher(name).matches();
    }

    /**
     * Replaces each escape in a URL key with the byte that it stands for. An encoded space becomes
     * a plus sign, as it does in a form. Keys that are not URLs are returned unchanged, because
     * another encoding could name a different upload.
     */
    static String ofKey(String key) {
        if (key.indexOf('%') < 0 || !CacheKey.isPage(key)) {
            return key;
        }
        StringBuilder decoded = new StringBuilder(key.length());
        int at = 0;
        while (at < key.length()) {
            boolean isEscape = UrlPath.isEncoded(key, at);
            char c =
                    isEscape ? (char) HexFormat.fromHexDigits(key, at + 1, at + 3) : key.charAt(at);
            decoded.append(c == ' ' ? '+' : c);
            at += isEscape ? 3 : 1;
        }
        return decoded.toString();
    }

    /** Decodes a prefix like {@link #ofKey}, after dropping any incomplete escape at its end. */
    static String ofPrefix(String prefix) {
        return CacheKey.isPage(prefix)
                ? ofKey(INCOMPLETE_ESCAPE.matcher(prefix).replaceFirst(""))
                : prefix;
    }
}
