package io.neurocache.neuroctl.command;

import io.neurocache.raft.ByteString;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a cached object as entered by a user. It is either a page's URL or the key in {@code
 * /cache/KEY}.
 *
 * @param scheme "http" or "https" for a page, or an empty string for a key
 * @param host the page's host, including any port other than 80 or 443, or an empty string for a
 *     key
 * @param target the page's path and query, or the key
 */
public record CacheName(String scheme, String host, String target) {
    private static final String OBJECTS = "/cache/";
    private static final Pattern LOOPBACK = Pattern.compile("(localhost|127\\..*|\\[::1])(:\\d+)?");
    private static final Pattern URL = Pattern.compile("(?i)(https?)://([^/?#]*)([^#]*)");

    /**
     * Parses a URL and normalizes its host. Any text that is not an HTTP or HTTPS URL is treated as
     * a key.
     */
    public static CacheName of(String text) {
        Matcher url = URL.matcher(text);
        if (!url.lookingAt()) {
            return new CacheName("", "", text);
        }
        String scheme = url.group(1).toLowerCase(Locale.ROOT);
        String host = url.group(2).toLowerCase(Locale.ROOT).replaceFirst("\\.?(:(80|443)?)?$", "");
        String rest = encoded(url.group(3));
        // Treat a URL such as http://localhost:8080/cache/KEY as a key, because that is how users
        // address an object with curl.
        if (LOOPBACK.matcher(host).matches() && rest.startsWith(OBJECTS)) {
            return new CacheName("", "", rest.substring(OBJECTS.length()));
        }
        return new CacheName(scheme, host, rest.startsWith("/") ? rest : "/" + rest);
    }

    /**
     * Percent-encodes spaces, control characters and non-ASCII characters, because a URL copied
     * from a browser may contain them in decoded form.
     */
    private static String encoded(String target) {
        StringBuilder to = new StringBuilder();
        for (byte b : ByteString.utf8(target).array()) {
            if (b > ' ' && b < 0x7f) {
                to.append((char) b);
            } else {
                to.append("%%%02X".formatted(b));
            }
        }
        return to.toString();
    }

    public boolean isLoopback() {
        return LOOPBACK.matcher(host).matches();
    }

    public boolean isPage() {
        return !scheme.isEmpty();
    }

    /**
     * Returns the request path for fetching this object from a node.
     *
     * @throws CommandException if the key is empty or is not valid in a URL
     */
    public String path() throws CommandException {
        if (isPage()) {
            return target;
        }
        if (target.isEmpty() || !target.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '#')) {
            throw CommandException.failed(
                    "InvalidKey: a cache key must be valid in a URL",
                    "percent-encode spaces, # and non-ASCII characters; for example, write a space"
                            + " as %20");
        }
        return OBJECTS + target;
    }
}
