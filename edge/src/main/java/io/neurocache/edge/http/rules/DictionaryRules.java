package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Shared dictionaries (RFC 9842) without configuration. The URLs of scripts and style sheets have a
 * hash or version in their name or query, such as {@code app.3f2a1.js} or {@code app.js?v=1}. A
 * browser keeps one version as the dictionary of {@code app.*.js}, and gets the next one as the
 * difference.
 */
public final class DictionaryRules {
    public static final long NONE = 0;

    private static final String USE_AS_DICTIONARY = "Use-As-Dictionary";

    /** A browser drops a dictionary when its response becomes stale. */
    private static final long MIN_LIFETIME_MILLIS = 3_600_000;

    private static final int MAX_KEY_CHARS = 512;

    /** The characters of a path that stand for themselves in a URL pattern. */
    private static final Pattern LITERAL = Pattern.compile("[\\w/.~%@-]+");

    /**
     * A name, a hash and an extension. A hash is hexadecimal with a digit, or has 8 characters with
     * a digit or capital.
     */
    private static final Pattern VERSIONED =
            Pattern.compile(
                    "(.+[.-])(?:(?=[a-f]*[0-9])[0-9a-f]{5,64}|(?=[a-z_-]*[0-9A-Z])[\\w-]{8})"
                            + "((?:\\.(?:min|chunk|bundle))?\\.(?:js|mjs|css|wasm))");

    private static final Pattern WITH_QUERY = Pattern.compile(".+\\.(?:js|mjs|css|wasm)");

    private DictionaryRules() {}

    /**
     * Returns the URL pattern for all versions of a page; null if its name has none, or it is not
     * requested over https, as the RFC demands.
     */
    public static @Nullable String pattern(String key) {
        if (!key.startsWith("https://") || key.length() > MAX_KEY_CHARS) {
            return null;
        }
        String target = CacheKey.target(key);
        int query = target.indexOf('?');
        String path = query < 0 ? target : target.substring(0, query);
        if (!LITERAL.matcher(path).matches()) {
            return null;
        }
        int name = path.lastIndexOf('/') + 1;
        if (query >= 0) {
            return WITH_QUERY.matcher(path.substring(name)).matches() ? path + "?*" : null;
        }
        Matcher versioned = VERSIONED.matcher(path.substring(name));
        return versioned.matches()
                ? path.substring(0, name) + versioned.group(1) + "*" + versioned.group(2)
                : null;
    }

    /**
     * Adds the field that makes a browser keep a response as a dictionary. An origin that names its
     * own dictionaries keeps control.
     */
    public static ResponseHead advertise(String key, ResponseHead head, Freshness freshness) {
        String pattern = pattern(key);
        Fields fields = head.fields();
        return pattern == null
                        || head.status() != 200
                        || fields.contains(USE_AS_DICTIONARY)
                        || freshness.freshnessLifetimeMillis() < MIN_LIFETIME_MILLIS
                ? head
                : head.withFields(
                        fields.toBuilder().add(USE_AS_DICTIONARY, match(pattern)).build());
    }

    /** Returns whether the fields are from {@link #advertise}, here or on a peer. */
    public static boolean isAdvertised(String pattern, Fields fields) {
        return match(pattern).equals(fields.first(USE_AS_DICTIONARY));
    }

    private static String match(String pattern) {
        return "match=\"" + pattern + "\"";
    }

    /** Returns whether responses with these fields may differ by the client's dictionary. */
    static boolean mayVary(Fields fields) {
        return fields.contains(USE_AS_DICTIONARY);
    }

    /** Returns the ID of a dictionary: the start of its SHA-256. */
    public static long id(byte[] sha256) {
        return ByteBuffer.wrap(sha256).getLong();
    }

    /**
     * Returns the ID of the dictionary that a client offers; {@link #NONE} if it offers nothing or
     * it must not be used. That is so for other sites, which could learn something from the length
     * of the response, and behind other caches: if one of them ignored Vary, browsers without the
     * dictionary could not read the response.
     */
    public static long offered(Fields request) {
        String hash = request.first("Available-Dictionary");
        if (hash == null
                || request.contains("Via")
                || request.contains("CDN-Loop")
                || !"same-origin".equals(request.first("Sec-Fetch-Site"))
                || !Tokens.list(request, "Accept-Encoding")
                        .contains(ContentCoding.DICTIONARY.token())
                || hash.length() < 3) {
            return NONE;
        }
        try {
            byte[] sha256 = Base64.getDecoder().decode(hash.substring(1, hash.length() - 1));
            return sha256.length == 32 ? id(sha256) : NONE;
        } catch (IllegalArgumentException e) {
            return NONE;
        }
    }
}
