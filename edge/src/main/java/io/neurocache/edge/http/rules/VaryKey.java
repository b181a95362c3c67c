package io.neurocache.edge.http.rules;

import io.neurocache.base.Check;
import io.neurocache.base.Sha256;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UpstreamFields;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The request fields that select a stored response, with the values they had when it was stored
 * (RFC 9111 §4.1).
 *
 * <p>The values are those that the origin gets ({@link UpstreamFields#sharedValue}), and they are
 * compared byte for byte. Any further normalization here would let a client store the response to
 * one spelling for those who send another.
 *
 * @param names the names of the fields, lower case, sorted, without duplicates
 * @param values for each name the normalized value, or {@link #ABSENT}
 */
public record VaryKey(List<String> names, List<String> values) {

    /** The value of a field that the request did not have; no valid value contains NUL. */
    public static final String ABSENT = "\0";

    /** The key of a response without Vary: it matches every request. */
    public static final VaryKey ANY = new VaryKey(List.of(), List.of());

    /** Responses that vary by more fields are not stored. */
    public static final int MAX_NAMES = 16;

    /** Longer values are replaced by their hash. */
    static final int MAX_VALUE_CHARS = 256;

    private static final String ACCEPT_ENCODING = "accept-encoding";

    /**
     * These values differ in nearly every request, so a response that varies by them is not
     * reusable.
     */
    private static final Set<String> OF_ONE_REQUEST = Set.of("*", "via", "x-forwarded-for");

    public VaryKey {
        names = List.copyOf(names);
        values = List.copyOf(values);
        Check.argument(names.size() == values.size(), "each name needs a value");
    }

    /**
     * Returns whether Vary can be used as a key: it is a list of header names, has no star, and is
     * not too long.
     */
    public static boolean isUsable(Fields response) {
        return isUsable(nominated(response));
    }

    private static boolean isUsable(Set<String> names) {
        return names.size() <= MAX_NAMES && names.stream().noneMatch(OF_ONE_REQUEST::contains);
    }

    /**
     * Returns the name of a field of a request that probably selects the response although Vary
     * omits it; null if Vary is complete.
     */
    static @Nullable String omitted(Fields response, Fields request) {
        return UpstreamFields.unlistedSelector(request, nominated(response));
    }

    /** Returns the key of a response to a request. Its Vary must be usable. */
    public static VaryKey of(Fields response, Fields request) {
        Set<String> nominated = nominated(response);
        if (nominated.isEmpty()) {
            return ANY;
        }
        Check.argument(isUsable(nominated), "this Vary cannot be used as a key");
        List<String> names = List.copyOf(nominated);
        return new VaryKey(names, valuesOf(names, request));
    }

    /**
     * Returns the names in Vary in lower case, and those that many origins omit there. An entry
     * that is not a header name, such as {@code Accept; Cookie}, counts as a star, because the edge
     * cannot know what the origin meant by it.
     */
    static Set<String> nominated(Fields response) {
        Set<String> names = new TreeSet<>();
        for (String name : Tokens.list(response, "Vary")) {
            names.add(Tokens.isToken(name) ? Tokens.lower(name) : "*");
        }
        // The edge removes these fields or derives them from the key, so they are the same for all
        // requests to a key.
        names.removeIf(name -> !UpstreamFields.isShared(name) && !OF_ONE_REQUEST.contains(name));
        if (response.contains("Content-Encoding")) {
            names.add(ACCEPT_ENCODING);
        }
        if (isForSomeOrigins(response)) {
            names.add("origin");
        }
        return names;
    }

    private static boolean isForSomeOrigins(Fields response) {
        String readers = response.first("Access-Control-Allow-Origin");
        return readers != null && !readers.equals("*");
    }

    /**
     * Returns the fields of a response with the names in Vary that its origin omitted, so that the
     * caches between the edge and its clients know them, too.
     */
    static Fields withAllNames(Fields response) {
        Fields fields =
                response.contains("Content-Encoding")
                        ? CompressionRules.withVary(response, "Accept-Encoding")
                        : response;
        return isForSomeOrigins(fields) ? CompressionRules.withVary(fields, "Origin") : fields;
    }

    /** Returns whether a request has the same values. */
    public boolean matches(Fields request) {
        return values.equals(valuesOf(names, request));
    }

    /** Returns the normalized values of a request for some names. */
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
}
