package io.neurocache.edge.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which fields of a client request are forwarded to an origin. A client must not be able to
 * influence what others get. So a request whose response may be shared has one normalized form: the
 * origin gets it ({@link #forSharedResponse}), and variants are selected by its values, byte for
 * byte ({@link #sharedValue}). docs/reference/http.md lists the fields with reasons.
 */
public final class UpstreamFields {
    /**
     * The content codings that are stored separately, preferred first. Each one costs another copy.
     */
    private static final List<String> CODINGS = List.of("br", "gzip");

    public enum Sender {
        CLIENT,
        TRUSTED_PROXY
    }

    private UpstreamFields() {}

    /** Returns whether a request has a field in which a proxy says who has signed in. */
    public static boolean namesUser(Fields request) {
        return request.findName(line -> line.is(FieldKind.ABOUT_USER) && !line.value().isEmpty())
                != null;
    }

    /** Returns whether a request would lose a field of its own if the response could be shared. */
    public static boolean hasUnsharedField(Fields request) {
        return request.findName(
                        line -> isEndToEnd(line) && !isShared(line) && !line.isNamed("Host"))
                != null;
    }

    /**
     * Returns the name of a field that applications are known to select responses by, and that Vary
     * does not list. The response must not be shared then. Null if the request has none.
     *
     * @param vary the names in Vary, in lower case
     */
    public static @Nullable String unlistedSelector(Fields request, Set<String> vary) {
        return request.findName(line ->
                line.is(FieldKind.SELECTOR)
                        && isShared(line)
                        && !vary.contains(Tokens.lower(line.name())));
    }

    /**
     * Returns the fields to forward when the response is for this client only. {@code TE} is kept
     * as far as the edge supports it for the client: origins with gRPC require it.
     *
     * @param changed the fields that the route sets or removes; others that look the same to some
     *     applications are removed
     */
    public static Fields forPassThrough(Fields client, List<String> changed, Sender sender) {
        Fields kept =
                client.without(line ->
                        !(isEndToEnd(line)
                                        || (sender == Sender.TRUSTED_PROXY && isAboutVisitor(line)))
                                || (!changed.isEmpty()
                                        && changed.stream()
                                                .anyMatch(other ->
                                                        FieldNames.areAlike(line.name(), other))));
        return HopByHop.acceptsTrailers(client)
                ? kept.toBuilder().add("TE", "trailers").build()
                : kept;
    }

    /** A proxy removes only the plain spelling from what its own clients send. */
    private static boolean isAboutVisitor(Field line) {
        return (line.is(FieldKind.ABOUT_USER) || line.is(FieldKind.ABOUT_CLIENT))
                && line.is(FieldKind.PLAIN);
    }

    static boolean isEndToEnd(Field line) {
        return !line.is(FieldKind.HOP_BY_HOP) && !line.is(FieldKind.CLAIM);
    }

    /**
     * Returns whether a field is forwarded when the response may be shared. Only plain names are:
     * others could replace a field that selects the stored response.
     */
    public static boolean isShared(String name) {
        return isShared(new Field(name, ""));
    }

    static boolean isShared(Field line) {
        return !line.is(FieldKind.NOT_SHARED) && isEndToEnd(line) && line.is(FieldKind.PLAIN);
    }

    /** Returns the fields to forward when the response may be shared: one line for each name. */
    public static Fields forSharedResponse(Fields client) {
        Map<String, Fields.Builder> byName = new LinkedHashMap<>();
        for (int i = 0; i < client.count(); i++) {
            if (isShared(client.line(i))) {
                byName.computeIfAbsent(Tokens.lower(client.name(i)), _ -> Fields.builder(1))
                        .add(client.line(i));
            }
        }
        Fields.Builder kept = Fields.builder(byName.size());
        for (Fields.Builder each : byName.values()) {
            Fields lines = each.build();
            Field first = lines.line(0);
            String value = normalized(lines, first.name());
            if (value != null) {
                kept.add(value.equals(first.value()) ? first : new Field(first.name(), value));
            }
        }
        return kept.build();
    }

    /** Returns the value of a field in {@link #forSharedResponse}; null if it is not there. */
    public static @Nullable String sharedValue(Fields client, String name) {
        return client.contains(name) && isShared(name) ? normalized(client, name) : null;
    }

    private static @Nullable String normalized(Fields client, String name) {
        if (name.equalsIgnoreCase("Accept-Encoding")) {
            return acceptedCodings(client);
        }
        if (name.equalsIgnoreCase("Accept-Language")) {
            return languages(String.join(",", client.all(name)));
        }
        return client.count(name) == 1
                ? client.first(name)
                : Tokens.trim(
                        String.join(
                                name.equalsIgnoreCase("Cookie") ? "; " : ", ", client.all(name)));
    }

    /**
     * Returns languages as browsers write them: without white space, and in the case of RFC 5646
     * §2.1.1, as in {@code zh-Hant-TW}. Applications often compare them with that spelling.
     */
    private static String languages(String value) {
        char[] chars = Tokens.lower(value.replace(" ", "").replace("\t", "")).toCharArray();
        int end;
        for (int start = 0; start < chars.length; start = end + 1) {
            end = start;
            while (end < chars.length && chars[end] >= 'a' && chars[end] <= 'z') {
                end++;
            }
            boolean isSubtag = start > 0 && chars[start - 1] == '-';
            int capitals = !isSubtag ? 0 : end - start == 2 ? 2 : end - start == 4 ? 1 : 0;
            for (int at = start; at < start + capitals; at++) {
                chars[at] = Character.toUpperCase(chars[at]);
            }
        }
        return new String(chars);
    }

    /** Returns the accepted codings among those that are stored separately, in a fixed order. */
    private static @Nullable String acceptedCodings(Fields request) {
        List<String> accepted = new ArrayList<>(CODINGS);
        accepted.removeIf(coding -> AcceptEncoding.weight(request, coding) <= 0);
        return accepted.isEmpty() ? null : String.join(", ", accepted);
    }
}
