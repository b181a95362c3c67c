package io.neurocache.edge.http.rules;

import io.neurocache.base.Check;
import io.neurocache.base.Sha256;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.FirstLanguage;
import io.neurocache.edge.http.KeyedFields;
import io.neurocache.edge.http.SelectorFamily;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UpstreamFields;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The request headers that select a stored response, together with their values in the request that
 * fetched it (RFC 9111 §4.1).
 *
 * <p>The values are exactly what the origin received ({@link UpstreamFields#sharedValue}) and are
 * compared byte for byte. If they were normalized any further here, a client could poison the cache
 * with a value that the cache considers equivalent but the origin treats differently.
 *
 * @param names the header names in lower case, sorted and without duplicates
 * @param values the normalized value of each header, or {@link #ABSENT}
 * @param allowsAnyOrigin whether the response has {@code Access-Control-Allow-Origin: *}
 */
public record VaryKey(List<String> names, List<String> values, boolean allowsAnyOrigin) {

    /**
     * The placeholder for a header that the request did not have. It cannot collide with a real
     * value, because header values never contain NUL.
     */
    public static final String ABSENT = "\0";

    /**
     * The key for responses without a Vary header. It matches every request without {@link
     * KeyedFields}.
     */
    public static final VaryKey ANY =
            new VaryKey(List.of(), List.of(), /* allowsAnyOrigin= */ false);

    /** The maximum number of headers that a stored response may vary on. */
    public static final int MAX_NAMES = 16;

    /**
     * The maximum length of a value that is stored verbatim. Longer values are replaced by their
     * hash.
     */
    static final int MAX_VALUE_CHARS = 256;

    /** The name that a key has in place of Accept-Language if only the first language counts. */
    public static final String FIRST_LANGUAGE = Tokens.lower(FirstLanguage.NAME);

    private static final String ACCEPT_ENCODING = "accept-encoding";

    /**
     * The Vary entries that make a response practically impossible to reuse, because almost no two
     * requests would match.
     */
    private static final Set<String> UNMATCHABLE = Set.of("*", "via", "x-forwarded-for");

    public VaryKey {
        names = List.copyOf(names);
        values = List.copyOf(values);
        Check.argument(names.size() == values.size(), "each name needs a value");
    }

    /**
     * Returns whether a key can be built from a response's Vary header. It must list at most {@link
     * #MAX_NAMES} valid header names, and must not include {@code *}, Via or a header with the
     * client's address.
     */
    public static boolean isUsable(Fields response) {
        return isUsable(nominated(response));
    }

    private static boolean isUsable(Set<String> names) {
        return names.isEmpty()
                || (names.size() <= MAX_NAMES && names.stream().noneMatch(VaryKey::isUnmatchable));
    }

    private static boolean isUnmatchable(String name) {
        return UNMATCHABLE.contains(name) || FieldKind.ADDRESS.includes(name);
    }

    /**
     * Returns the name of a request header that probably affects the response but is missing from
     * Vary, or null if there is no such header.
     */
    static @Nullable String omitted(Fields response, Fields request) {
        return UpstreamFields.unlistedSelector(request, nominated(response));
    }

    /**
     * Builds the key for a response from the request that fetched it.
     *
     * @throws IllegalArgumentException if the Vary header is not {@linkplain #isUsable(Fields)
     *     usable}
     */
    public static VaryKey of(Fields response, Fields request) {
        Set<String> nominated = nominated(response);

        Check.argument(
                isUsable(nominated),
                "the response's Vary header cannot be used to select a variant");
        List<String> names = List.copyOf(nominated);
        return new VaryKey(names, valuesOf(names, request), isForAnyOrigin(response));
    }

    /** Returns the key of a response that is known to vary on no header. */
    public static VaryKey ofUnvaried(Fields response) {
        return new VaryKey(List.of(), List.of(), isForAnyOrigin(response));
    }

    /**
     * Returns the names listed in Vary in lower case, plus the implied names that origins often
     * forget to list. A malformed entry such as {@code Accept; Cookie} is treated as {@code *},
     * because the node cannot know what the origin meant.
     */
    public static Set<String> nominated(Fields response) {
        Set<String> names = new TreeSet<>();
        for (String name : Tokens.list(response, "Vary")) {
            names.add(Tokens.isToken(name) ? Tokens.lower(name) : "*");
        }
        // Ignore headers that the node removes or derives from the cache key, because the origin
        // sees the same value in every request for that key.
        names.removeIf(name -> !UpstreamFields.mayBeShared(name) && !isUnmatchable(name));
        SelectorFamily.addImplied(names);
        if (names.contains(FIRST_LANGUAGE)) {
            names.remove("accept-language");
        }
        if (response.contains("Content-Encoding")) {
            names.add(ACCEPT_ENCODING);
        }
        if (isForSomeOrigins(response)) {
            names.add(KeyedFields.ORIGIN);
        }
        return names;
    }

    private static boolean isForSomeOrigins(Fields response) {
        return response.contains(KeyedFields.ALLOW_ORIGIN) && !isForAnyOrigin(response);
    }

    private static boolean isForAnyOrigin(Fields response) {
        return "*".equals(response.first(KeyedFields.ALLOW_ORIGIN));
    }

    /**
     * Adds the request's {@link KeyedFields} to Vary. Origin is left out if the response is meant
     * for every site.
     */
    static Fields withKeyedNames(Fields response, Fields request) {
        Fields fields = response;
        for (String name : ofUnvaried(response).missingNames(request)) {
            fields =
                    CompressionRules.withVary(
                            fields, name.equals(KeyedFields.ORIGIN) ? "Origin" : name);
        }
        return fields;
    }

    /**
     * Adds Accept-Encoding and Origin to Vary if the response depends on them, so that downstream
     * caches also keep the variants apart.
     */
    static Fields withAllNames(Fields response) {
        Fields fields =
                response.contains("Content-Encoding")
                        ? CompressionRules.withVary(response, "Accept-Encoding")
                        : response;
        return isForSomeOrigins(fields) ? CompressionRules.withVary(fields, "Origin") : fields;
    }

    /**
     * Returns whether a request has the same values for all of this key's headers, and has no other
     * header that calls for a separate copy.
     */
    public boolean matches(Fields request) {
        return values.equals(valuesOf(names, request)) && missingNames(request).isEmpty();
    }

    /** Returns those of a request's {@link KeyedFields} that this key does not account for. */
    List<String> missingNames(Fields request) {
        List<String> keyed = KeyedFields.names(request);
        return keyed.isEmpty()
                ? keyed
                : keyed.stream()
                        .filter(name ->
                                !names.contains(name)
                                        && !(allowsAnyOrigin && name.equals(KeyedFields.ORIGIN)))
                        .toList();
    }

    /** Returns the key that the response to another request for the same URL will probably have. */
    public VaryKey expectedFor(Fields request) {
        List<String> all =
                Stream.concat(names.stream(), missingNames(request).stream())
                        .distinct()
                        .sorted()
                        .toList();
        return new VaryKey(all, valuesOf(all, request), allowsAnyOrigin);
    }

    /** Returns whether both keys have the same headers and values. */
    boolean hasValuesOf(VaryKey other) {
        return names.equals(other.names) && values.equals(other.values);
    }

    /** Returns whether only a request with one of the {@link KeyedFields} can match this key. */
    public boolean needsKeyedField() {
        return names.stream().anyMatch(name -> FieldKind.KEYED.includes(name) && needs(name));
    }

    /**
     * Returns a text that is the same for the requests that select the same content, in whatever
     * encoding.
     *
     * @param varied the {@link #nominated} names
     */
    public static String identify(List<String> varied, Fields request) {
        Set<String> names = new TreeSet<>(varied);
        names.addAll(KeyedFields.names(request));
        names.remove(ACCEPT_ENCODING);
        var text = new StringBuilder();
        for (String name : names) {
            String value = valuesOf(List.of(name), request).getFirst();
            if (!value.equals(ABSENT)) {
                text.append('\n').append(name).append(':').append(value);
            }
        }
        return text.toString();
    }

    /** Returns the request's normalized value for each of the given headers. */
    static List<String> valuesOf(List<String> names, Fields request) {
        List<String> values = new ArrayList<>(names.size());
        for (String name : names) {
            String value = UpstreamFields.sharedValue(request, name);
            values.add(
                    value == null
                            ? ABSENT
                            : value.length() <= MAX_VALUE_CHARS ? value : hash(value));
        }
        return values;
    }

    private static String hash(String value) {
        return ABSENT + "sha-256:" + HexFormat.of().formatHex(Sha256.of(value));
    }

    /** Returns whether only a request with a cookie can match this key. */
    boolean needsCookie() {
        return needs("cookie");
    }

    private boolean needs(String name) {
        int at = names.indexOf(name);
        return at >= 0 && !values.get(at).equals(ABSENT);
    }
}
