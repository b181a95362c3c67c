package io.neurocache.predict.links;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys to which a stored page or style sheet links. Links to other sites are ignored,
 * because their clients are not known here. Safe from any thread.
 */
public final class LinkReader {
    private static final Pattern SITE = Pattern.compile("https?://[^/?]+");
    private static final String CACHE = "http://localhost/cache/";
    private static final String CHARSET = "charset=";

    private final LinkParser.Limits limits;
    private final LinkParser parser;

    public LinkReader(LinkParser.Limits limits) {
        this.limits = limits;
        this.parser = new LinkParser(limits);
    }

    /** Returns the maximum number of bytes read from a text. */
    public int bytes() {
        return limits.bytes();
    }

    /** Returns whether links can be found in responses of this type. */
    public static boolean hasLinks(String contentType) {
        return isPage(contentType) || isCss(contentType);
    }

    /** Returns whether a response of this type is a page. */
    public static boolean isPage(String contentType) {
        return contentType.regionMatches(true, 0, "text/html", 0, 9)
                || contentType.regionMatches(true, 0, "application/xhtml+xml", 0, 21);
    }

    private static boolean isCss(String contentType) {
        return contentType.regionMatches(true, 0, "text/css", 0, 8);
    }

    /**
     * Returns the links of a text, with cache keys as targets. The list is empty if the text is
     * neither a page nor a style sheet, or has a content coding other than gzip.
     *
     * @param key of the text: a plain key, or {@code https://host/path?query} for a site
     */
    public List<Link> read(String key, StoredText text) {
        byte[] body = decoded(text);
        if (body == null) {
            return List.of();
        }
        Matcher site = SITE.matcher(key);
        boolean isOfSite = site.lookingAt();
        String url = isOfSite ? key : CACHE + key;
        if (!isUrl(url)) {
            return List.of();
        }
        List<Link> found =
                isPage(text.contentType())
                        ? parser.html(body, charset(text.contentType()), url)
                        : isCss(text.contentType()) ? parser.css(body, url) : List.of();
        String within = isOfSite ? site.group() + "/" : CACHE;
        List<Link> own = new ArrayList<>(found.size());
        for (Link each : found) {
            String target = each.target();
            if (target.startsWith(within)) {
                String name = isOfSite ? target : target.substring(CACHE.length());
                if (!name.isEmpty()) {
                    own.add(each.withTarget(name));
                }
            }
        }
        return own;
    }

    private static boolean isUrl(String url) {
        try {
            return URI.create(url).getRawAuthority() != null;
        } catch (IllegalArgumentException ignored) {
            // Keys can be any text. One that is not a URL has no relative links either.
            return false;
        }
    }

    private static @Nullable String charset(String contentType) {
        int at = contentType.toLowerCase(Locale.ROOT).indexOf(CHARSET);
        if (at < 0) {
            return null;
        }
        String rest = contentType.substring(at + CHARSET.length());
        int end = rest.indexOf(';');
        return (end < 0 ? rest : rest.substring(0, end)).replace("\"", "").strip();
    }

    /** Returns the body without its content coding, or null if the coding is not supported. */
    private byte @Nullable [] decoded(StoredText text) {
        String coding = text.contentEncoding();
        if (coding == null || coding.isBlank() || coding.equalsIgnoreCase("identity")) {
            return text.body();
        }
        if (!coding.equalsIgnoreCase("gzip") && !coding.equalsIgnoreCase("x-gzip")) {
            return null;
        }
        return gunzipped(text.body());
    }

    /** Returns as much as can be decoded, since a stored body may be truncated or damaged. */
    private byte[] gunzipped(byte[] body) {
        byte[] out = new byte[limits.bytes()];
        int length = 0;
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(body))) {
            int read = in.read(out, 0, out.length);
            while (read > 0) {
                length += read;
                read = in.read(out, length, out.length - length);
            }
        } catch (EOFException | ZipException ignored) {
            // The links decoded so far are valid.
            return Arrays.copyOf(out, length);
        } catch (IOException e) {
            throw new UncheckedIOException("reading from memory failed", e);
        }
        return Arrays.copyOf(out, length);
    }
}
