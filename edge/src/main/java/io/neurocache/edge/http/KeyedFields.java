package io.neurocache.edge.http;

import java.util.ArrayList;
import java.util.List;

/**
 * The <i>keyed</i> request headers, which select a cached copy even if the response does not list
 * them in Vary. Origins depend on these headers but rarely say so. For example, Amazon S3 sends
 * neither CORS headers nor Vary to a request without Origin, and Apollo Server rejects a GET
 * without Content-Type.
 *
 * <p>A keyed header reaches the origin even in the node's own request, and is added to the
 * response's Vary header. A copy that was fetched without the header does not answer a request that
 * has it.
 */
public final class KeyedFields {
    public static final String ORIGIN = "origin";
    public static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";

    /** The member of {@code NeuroCache-Peer} that says that the request's Origin is keyed. */
    public static final String PEER_MEMBER = "cross-origin";

    private static final int MAX_VALUE_CHARS = 256;

    private KeyedFields() {}

    /**
     * Returns whether a header is keyed. The value must be ordinary, because a firewall might ban
     * the node for sending an exploit in its own name.
     */
    public static boolean isKeyed(Field line) {
        return line.is(FieldKind.KEYED)
                && isOrdinary(line.value(), line.isNamed(ORIGIN) ? "-._+:/[]" : "-._+:/*;,=\" ");
    }

    private static boolean isOrdinary(String value, String punctuation) {
        for (int i = 0; i < value.length(); i++) {
            char next = value.charAt(i);
            if (next > 'z' || (!Character.isLetterOrDigit(next) && punctuation.indexOf(next) < 0)) {
                return false;
            }
        }
        return value.length() <= MAX_VALUE_CHARS;
    }

    /** Returns the names of a request's keyed headers in lower case. */
    public static List<String> names(Fields request) {
        if (request.findName(KeyedFields::isKeyed) == null) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        for (int i = 0; i < request.count(); i++) {
            if (isKeyed(request.line(i))) {
                names.add(Tokens.lower(request.name(i)));
            }
        }
        return names;
    }

    /**
     * Returns whether a request's Origin names another site than the one that it was sent to. A
     * peer has to say so, because it replaces the visitor's host with the host in the cache key.
     *
     * @param scheme the scheme that the visitor used
     */
    public static boolean isCrossOrigin(RequestHead request, String scheme) {
        Fields fields = request.fields();
        return fields.contains(PeerRequestInfo.NAME)
                ? StructuredDictionary.of(fields, PeerRequestInfo.NAME).containsKey(PEER_MEMBER)
                : !(scheme + "://" + request.authority()).equals(fields.combined(ORIGIN));
    }

    /** Returns the same headers with an Origin that selects a copy only if Vary lists it. */
    public static Fields withUnkeyedOrigin(Fields request) {
        Fields.Builder fields = Fields.builder(request.count());
        for (int i = 0; i < request.count(); i++) {
            Field line = request.line(i);
            fields.add(line.isNamed(ORIGIN) ? line.unkeyed() : line);
        }
        return fields.build();
    }
}
