package io.neurocache.neuroctl.command;

import io.neurocache.raft.ByteString;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a user calls a cached object: the URL of a page, or a key as in {@code /cache/KEY}.
 *
 * @param scheme "http" or "https" for a page, else empty
 * @param host as in the request for a page, with the port unless it is 80 or 443; else empty
 * @param target path and query of a page, or the key
 */
public record CacheName(String scheme, String host, String target) {
    private static final String OBJECTS = "/cache/";
    private static final Pattern LOOPBACK = Pattern.compile("(localhost|127\\..*|\\[::1])(:\\d+)?");
    private static final Pattern URL = Pattern.compile("(?i)(https?)://([^/?#]*)([^#]*)");

    /** Parses a URL, however its host is written, or a key. */
    public static CacheName of(String text) {
        Matcher url = URL.matcher(text);
        if (!url.lookingAt()) {
            return new CacheName("", "", text);
        }
        String scheme = url.group(1).toLowerCase(Locale.ROOT);
        String host = url.group(2).toLowerCase(Locale.ROOT).replaceFirst("\\.?(:(80|443)?)?$", "");
        String rest = encoded(url.group(3));
        // The URL of an object on an edge, as used with curl.
        if (LOOPBACK.matcher(host).matches() && rest.startsWith(OBJECTS)) {
            return new CacheName("", "", rest.substring(OBJECTS.length()));
        }
        return new CacheName(scheme, host, rest.startsWith("/") ? rest : "/" + rest);
    }

    /** Encodes what browsers show decoded. */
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

    public boolean isPage() {
        return !scheme.isEmpty();
    }

    /** Returns the path of the request that gets the object from an edge. */
    public String path() throws CommandException {
        if (isPage()) {
            return target;
        }
        if (target.isEmpty() || !target.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '#')) {
            throw CommandException.failed(
                    "InvalidKey: a cache key must be valid in a URL",
                    "percent-encode spaces, # and characters outside ASCII, such as %20");
        }
        return OBJECTS + target;
    }
}
