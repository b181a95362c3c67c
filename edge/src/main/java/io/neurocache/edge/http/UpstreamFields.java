package io.neurocache.edge.http;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a client's request headers are forwarded to the origin.
 *
 * <p>To prevent cache poisoning, a client must not be able to influence the response that other
 * clients receive. Requests whose response may be shared are therefore normalized. The origin
 * receives the normalized headers ({@link #forSharedResponse}), and the cache selects variants
 * using exactly the same values ({@link #sharedValue}). See docs/reference/origin-requests.md for
 * the affected headers and the reasons.
 */
public final class UpstreamFields {

    /** Indicates whether a request came directly from a client or through a trusted proxy. */
    public enum Trust {
        CLIENT,
        TRUSTED_PROXY
    }

    private static final Pattern ANDROID_PACKAGE = Pattern.compile("[a-z]\\w*+\\.[\\w.]++");

    private UpstreamFields() {}

    /**
     * Returns whether a header is the X-Requested-With in which Android's WebView names its app.
     * Unlike other values of that header, it does not ask for a fragment of a page.
     */
    public static boolean namesAndroidApp(Field line) {
        return line.is(FieldKind.SELECTOR)
                && line.isNamed("X-Requested-With")
                && ANDROID_PACKAGE.matcher(line.value()).matches();
    }

    /**
     * Returns whether a request has a proxy header that identifies a signed-in user, such as
     * Remote-User.
     */
    public static boolean namesUser(Fields request) {
        return request.findName(line -> line.is(FieldKind.ABOUT_USER) && !line.value().isEmpty())
                != null;
    }

    /**
     * Returns whether {@link #forSharedResponse} would drop an end-to-end header other than Host
     * from this request.
     */
    public static boolean hasUnsharedField(Fields request) {
        return request.findName(
                        line -> isEndToEnd(line) && !isShared(line) && !line.isNamed("Host"))
                != null;
    }

    /**
     * Finds a request header that is known to affect applications' responses but is missing from
     * Vary. If there is such a header, the response must not be shared.
     *
     * @param vary the header names listed in Vary, in lower case
     * @return the name of the header, or null if the request has no such header
     */
    public static @Nullable String unlistedSelector(Fields request, Collection<String> vary) {
        return request.findName(line ->
                line.is(FieldKind.SELECTOR)
                        && isShared(line)
                        && !vary.contains(Tokens.lower(line.name()))
                        && !SelectorFamily.isIgnored(Tokens.lower(line.name()), vary));
    }

    /**
     * Returns the headers to forward when the response will go to this client only. If the client
     * accepts trailers, {@code TE: trailers} is forwarded because gRPC origins require it.
     *
     * @param changed the names of the headers that the route sets or removes. Any client header
     *     that an application could confuse with one of these names is dropped.
     */
    public static Fields forPassThrough(Fields client, List<String> changed, Trust trust) {
        Fields kept =
                client.without(line ->
                        !(isEndToEnd(line)
                                        || (trust == Trust.TRUSTED_PROXY && isAboutVisitor(line)))
                                || (!changed.isEmpty()
                                        && changed.stream()
                                                .anyMatch(other ->
                                                        FieldNames.areAlike(line.name(), other))));
        return HopByHop.acceptsTrailers(client)
                ? kept.toBuilder().add("TE", "trailers").build()
                : kept;
    }

    /**
     * Returns whether a header describes the client and can be accepted from a trusted proxy.
     * Variants such as {@code Remote_User} are not accepted, because the proxy strips only the
     * hyphenated name from the requests that it receives.
     */
    private static boolean isAboutVisitor(Field line) {
        return (line.is(FieldKind.ABOUT_USER) || line.is(FieldKind.ABOUT_CLIENT))
                && !line.is(FieldKind.ADDRESS)
                && line.is(FieldKind.PLAIN);
    }

    /**
     * Returns whether a header is a proxy header, such as CF-IPCountry, that describes the client
     * without identifying a user. These are the only proxy headers that can be part of a cache key.
     */
    public static boolean describesClient(String name) {
        return FieldKind.ABOUT_CLIENT.includes(name)
                && !FieldKind.ABOUT_USER.includes(name)
                && !FieldKind.ADDRESS.includes(name)
                && FieldKind.PLAIN.includes(name);
    }

    /**
     * Marks the proxy headers that are part of the cache key as trusted, so that they are forwarded
     * even if the response may be shared. Returns the same instance if the request has no such
     * header.
     *
     * @param request the headers of a request from a trusted proxy or a peer
     * @param keyNames the names in the route's {@code key-headers} setting
     */
    public static Fields trusting(Fields request, List<String> keyNames) {
        Fields fields = request;
        for (int i = 0; i < keyNames.size(); i++) {
            String name = keyNames.get(i);
            String value = describesClient(name) ? request.combined(name) : null;
            if (value != null) {
                fields =
                        fields.toBuilder()
                                .remove(name)
                                .add(Field.trusted(name, Tokens.trim(value)))
                                .build();
            }
        }
        return fields;
    }

    static boolean isEndToEnd(Field line) {
        return !line.is(FieldKind.HOP_BY_HOP) && !line.is(FieldKind.CLAIM);
    }

    /**
     * Returns whether a header with this name can be forwarded when the response may be shared. The
     * name must consist of letters, digits and hyphens, because the origin could otherwise confuse
     * it with a header that selects the cached variant.
     */
    public static boolean mayBeShared(String name) {
        return isShared(new Field(name, "")) || describesClient(name);
    }

    static boolean isShared(Field line) {
        return (!line.is(FieldKind.NOT_SHARED) || KeyedFields.isKeyed(line))
                && isEndToEnd(line)
                && line.is(FieldKind.PLAIN);
    }

    /**
     * Returns the normalized headers to forward when the response may be shared. Repeated headers
     * are combined into a single line.
     */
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
        return kept.set(AcceptEncoding.NAME, AcceptEncoding.toOrigin(client)).build();
    }

    /**
     * Returns the value that {@link #forSharedResponse} would forward for the given header, or null
     * if the header would not be sent. The value of {@link FirstLanguage#NAME} is derived instead.
     */
    public static @Nullable String sharedValue(Fields client, String name) {
        if (name.equalsIgnoreCase(AcceptEncoding.NAME)) {
            return AcceptEncoding.toOrigin(client);
        }
        if (name.equalsIgnoreCase(FirstLanguage.NAME)) {
            return FirstLanguage.of(client);
        }
        if (client.count(name) > 1) {
            // Whether a line is forwarded can depend on its value.
            Fields lines = client.without(line -> !line.isNamed(name) || !isShared(line));
            return lines.count() == 0 ? null : normalized(lines, name);
        }
        int at = client.find(name, 0);
        return at < client.count() && isShared(client.line(at)) ? normalized(client, name) : null;
    }

    private static @Nullable String normalized(Fields client, String name) {

        if (name.equalsIgnoreCase("Accept-Language")) {
            return languages(String.join(",", client.all(name)));
        }
        String value =
                client.count(name) == 1
                        ? client.first(name)
                        : Tokens.trim(
                                String.join(
                                        name.equalsIgnoreCase("Cookie") ? "; " : ", ",
                                        client.all(name)));
        return value != null && name.equalsIgnoreCase("Accept")
                ? ImageAccept.normalized(value)
                : value;
    }

    /**
     * Normalizes an Accept-Language value by removing whitespace and applying the capitalization of
     * RFC 5646 §2.1.1, as in {@code zh-Hant-TW}. Browsers send language tags in this form, and
     * applications often depend on it.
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
}
