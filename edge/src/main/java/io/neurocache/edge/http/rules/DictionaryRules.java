package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Enables shared dictionary compression (RFC 9842) without any configuration. Script and style
 * sheet URLs usually contain a hash or version number, as in {@code app.3f2a1.js} or {@code
 * app.js?v=1}. The node tells the browser to keep such a file as the dictionary for {@code
 * app.*.js}, so that the next version can be sent as a small delta.
 */
public final class DictionaryRules {
    public static final long NONE = 0;

    private static final String USE_AS_DICTIONARY = "Use-As-Dictionary";

    /**
     * The minimum lifetime of a response that is offered as a dictionary. Short-lived responses are
     * not useful, because browsers discard a dictionary when it becomes stale.
     */
    private static final long MIN_LIFETIME_MILLIS = 3_600_000;

    private static final int MAX_KEY_CHARS = 512;

    /** Matches paths that contain no characters with a special meaning in URL patterns. */
    private static final Pattern LITERAL = Pattern.compile("[\\w/.~%@-]+");

    /**
     * Matches a file name that has a hash before its extension. The hash is either a hexadecimal
     * string with at least one digit, or eight characters that include a digit or capital letter.
     */
    private static final Pattern VERSIONED =
            Pattern.compile(
                    "(.+[.-])(?:(?=[a-f]*[0-9])[0-9a-f]{5,64}|(?=[a-z_-]*[0-9A-Z])[\\w-]{8})"
                            + "((?:\\.(?:min|chunk|bundle))?\\.(?:js|mjs|css|wasm))");

    private static final Pattern WITH_QUERY = Pattern.compile(".+\\.(?:js|mjs|css|wasm)");

    private static final Pattern SCRIPT_OR_STYLE = Pattern.compile("\\.(?:js|mjs|css)$");

    /** Dashes and underscores separate parts, except in a hash like {@code index-D4x-9Qm_.js}. */
    private static final Pattern NAME_PART =
            Pattern.compile(
                    "(?<=-)(?=[\\w-]{8}\\.)(?=[\\w-]*[A-Z])(?=[\\w-]*[a-z])[\\w-]{8}"
                            + "|[A-Za-z0-9]{8,}+");

    /** Matches a part like {@code Page-v12} or {@code html5shiv}, unless it is hexadecimal. */
    private static final Pattern NUMBERED_WORDS =
            Pattern.compile(
                    "(?![0-9a-f]+$)(?:[A-Z]?[a-z]*+\\d*+(?:[-_][A-Z]?[a-z]*+\\d*+)*+"
                            + "|(?:[A-Z]?[a-z]{2,}+)++V?\\d++(?:[A-Z]?[a-z]{3,}+)*+)");

    private DictionaryRules() {}

    /**
     * Returns whether a path names a script or style sheet that is very unlikely to change in
     * place. A part of its name must have at least eight characters, and mix letters and digits
     * without being words and a number. This is stricter than {@link #pattern}, for which a wrong
     * guess does no harm.
     */
    public static boolean hasHash(String path) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        return SCRIPT_OR_STYLE.matcher(name).find()
                && NAME_PART
                        .matcher(name)
                        .results()
                        .map(MatchResult::group)
                        .filter(part -> !NUMBERED_WORDS.matcher(part).matches())
                        .anyMatch(part ->
                                part.chars().anyMatch(Character::isDigit)
                                        && part.chars().anyMatch(Character::isLetter));
    }

    /**
     * Returns a URL pattern that matches all versions of a file. Returns null if the URL is not
     * versioned or does not use HTTPS as required by RFC 9842.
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
     * Adds a Use-As-Dictionary header to an eligible response, so that browsers keep it as a
     * dictionary. If the origin has already set that header, the response is left unchanged.
     */
    public static ResponseHead advertise(String key, ResponseHead head, Freshness freshness) {
        String pattern = pattern(key);
        Fields fields = head.fields();
        return pattern == null
                        || head.status() != 200
                        || fields.contains(USE_AS_DICTIONARY)
                        || !isKeptLongEnough(fields, freshness)
                ? head
                : head.withFields(
                        fields.toBuilder().add(USE_AS_DICTIONARY, match(pattern)).build());
    }

    /**
     * An estimated lifetime grows with the file's age, so it is always enough. A browser also keeps
     * a dictionary for as long as it may use it while revalidating.
     */
    private static boolean isKeptLongEnough(Fields fields, Freshness freshness) {
        if (freshness.source() == Freshness.Source.HEURISTIC
                || freshness.freshnessLifetimeMillis() >= MIN_LIFETIME_MILLIS) {
            return true;
        }
        CacheControl.Response forBrowsers =
                CacheControl.ofResponse(fields.without(line -> !line.isNamed("Cache-Control")));
        return forBrowsers.staleWhileRevalidate() * 1000 >= MIN_LIFETIME_MILLIS;
    }

    /**
     * Returns whether a response has the Use-As-Dictionary value that {@link #advertise} generates
     * for the key, whether it was added by this node or by a peer.
     */
    public static boolean isAdvertised(String key, Fields fields) {
        String value = fields.first(USE_AS_DICTIONARY);
        String pattern = value == null ? null : pattern(key);
        return pattern != null && match(pattern).equals(value);
    }

    /**
     * Returns whether the node may send a response as a delta. The response does not have to be a
     * dictionary itself, but its origin must not manage dictionaries on its own.
     */
    public static boolean getsDeltas(String key, ResponseHead head) {
        Fields fields = head.fields();
        return head.status() == 200
                && (fields.contains(USE_AS_DICTIONARY)
                        ? isAdvertised(key, fields)
                        : pattern(key) != null);
    }

    private static String match(String pattern) {
        return "match=\"" + pattern + "\"";
    }

    /** Returns whether the encoding of a response may depend on which dictionary the client has. */
    static boolean mayVary(Fields fields) {
        return fields.contains(USE_AS_DICTIONARY);
    }

    /** Returns a dictionary's ID, which is the first eight bytes of its SHA-256 hash. */
    public static long id(byte[] sha256) {
        return ByteBuffer.wrap(sha256).getLong();
    }

    /**
     * Returns the ID of the dictionary that the client offers, or {@link #NONE} if there is no
     * usable dictionary.
     *
     * <p>Dictionaries are not used for cross-origin requests, because the response length could
     * leak information to the other site. They are also not used for requests that came through
     * another cache. If that cache ignored Vary, it could serve the response to browsers that
     * cannot decode it.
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
