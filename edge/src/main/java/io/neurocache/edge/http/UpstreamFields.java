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

    /**
     * Fields in which a proxy reports to an application what was requested, how and by whom.
     * Applications trust them without listing them in Vary. Here the edge is that proxy.
     */
    private static final FieldNames CLAIMS =
            FieldNames.of(
                    """
                    Client-IP Forwarded Front-End-Https Proxy Proxy-Client-IP Remote-User
                    Surrogate-Capability True-Client-IP WL-Proxy-Client-IP X-Client-IP
                    X-Cluster-Client-IP X-Host X-Originating-IP X-ProxyUser-IP X-Real-IP
                    X-Remote-Addr X-Remote-IP X-Remote-User X-Scheme X-Url-Scheme
                    CF-* CloudFront-* Fastly-* SSL-Client-* X-Client-Cert* X-Forwarded* X-HTTP-Host-*
                    X-Original-* X-Override-* X-Rewrite-* X-SSL-*
                    """);

    /**
     * Fields that make a request more than a GET of the whole object: they turn it into another
     * method, describe a body, or are evaluated by the edge itself.
     */
    private static final FieldNames NOT_SHARED =
            FieldNames.of(
                    """
                    X-HTTP-Method X-HTTP-Method-Override X-Method-Override
                    Content-* Digest Repr-Digest Expect
                    If-Match If-None-Match If-Modified-Since If-Unmodified-Since If-Range Range
                    Request-Range Host
                    """
                            + PeerRequestInfo.NAME);

    /**
     * Fields for which applications respond with part of a page, or with data of one API key, often
     * with a lifetime and without listing them in Vary.
     */
    private static final FieldNames SELECTORS =
            FieldNames.of(
                    """
                    HX-* Next-Router-* RSC Turbo-Frame X-Inertia X-Nextjs-Data X-PJAX
                    X-Requested-With API-Key APIKey X-Access-Token X-API-Key X-Auth-Token
                    """);

    /** The claims in which a proxy says who has signed in. */
    private static final FieldNames USER =
            FieldNames.of(
                    """
                    Remote-User X-Remote-User X-Forwarded-User* X-Forwarded-Email X-Forwarded-Group*
                    X-Forwarded-Preferred-Username X-Forwarded-Access-Token X-Forwarded-Client-Cert*
                    X-Forwarded-TLS-Client-Cert* CF-Access-* CF-Client-Cert-* SSL-Client-* X-Client-Cert*
                    X-SSL-Client-*
                    """);

    /** The claims in which it describes the client. None of them can replace the URL. */
    private static final FieldNames CLIENT =
            FieldNames.of("X-Real-IP True-Client-IP CF-* CloudFront-* Fastly-*");

    /** Who has sent a request to the edge. */
    public enum Sender {
        CLIENT,
        TRUSTED_PROXY
    }

    private UpstreamFields() {}

    /** Returns whether a request has a field in which a proxy says who has signed in. */
    public static boolean namesUser(Fields request) {
        for (int i = 0; i < request.count(); i++) {
            if (USER.contains(request.name(i)) && !request.value(i).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a request would lose a field of its own if the response could be shared. */
    public static boolean hasUnsharedField(Fields request) {
        for (int i = 0; i < request.count(); i++) {
            String name = request.name(i);
            if (isEndToEnd(name) && !isShared(name) && !name.equalsIgnoreCase("Host")) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a field is normally set only by a proxy in front of an application, or looks
     * like such a field to some applications.
     */
    public static boolean isProxyField(String name) {
        return CLAIMS.contains(name);
    }

    /**
     * Returns the name of a field that applications are known to select responses by, and that Vary
     * does not list. The response must not be shared then. Null if the request has none.
     *
     * @param vary the names in Vary, in lower case
     */
    public static @Nullable String unlistedSelector(Fields request, Set<String> vary) {
        for (int i = 0; i < request.count(); i++) {
            String name = request.name(i);
            if (SELECTORS.contains(name) && isShared(name) && !vary.contains(Tokens.lower(name))) {
                return name;
            }
        }
        return null;
    }

    /**
     * Returns the fields to forward when the response is for this client only. {@code TE} is kept
     * as far as the edge supports it for the client: origins with gRPC require it.
     *
     * @param changed the fields that the route sets or removes; others that look the same to some
     *     applications are removed
     */
    public static Fields forPassThrough(Fields client, List<String> changed, Sender sender) {
        Fields.Builder kept = Fields.builder(client.count() + 4);
        for (int i = 0; i < client.count(); i++) {
            String name = client.name(i);
            if ((isEndToEnd(name) || (sender == Sender.TRUSTED_PROXY && isAboutVisitor(name)))
                    && (changed.isEmpty()
                            || changed.stream()
                                    .noneMatch(other -> FieldNames.areAlike(name, other)))) {
                kept.add(name, client.value(i));
            }
        }
        return (HopByHop.acceptsTrailers(client) ? kept.add("TE", "trailers") : kept).build();
    }

    /** A proxy removes only the plain spelling from what its own clients send. */
    private static boolean isAboutVisitor(String name) {
        return (USER.contains(name) || CLIENT.contains(name)) && FieldNames.isPlain(name);
    }

    private static boolean isEndToEnd(String name) {
        return !HopByHop.isHopByHop(name) && !isProxyField(name);
    }

    /**
     * Returns whether a field is forwarded when the response may be shared. Only plain names are:
     * others could replace a field that selects the stored response.
     */
    public static boolean isShared(String name) {
        return !NOT_SHARED.contains(name) && isEndToEnd(name) && FieldNames.isPlain(name);
    }

    /** Returns the fields to forward when the response may be shared: one line for each name. */
    public static Fields forSharedResponse(Fields client) {
        Map<String, Fields.Builder> byName = new LinkedHashMap<>();
        client.forEach((name, value) ->
                byName.computeIfAbsent(Tokens.lower(name), _ -> Fields.builder(1))
                        .add(name, value));
        Fields.Builder kept = Fields.builder(byName.size() + 4);
        for (Fields.Builder each : byName.values()) {
            Fields lines = each.build();
            String value = sharedValue(lines, lines.name(0));
            if (value != null) {
                kept.add(lines.name(0), value);
            }
        }
        return kept.build();
    }

    /** Returns the value of a field in {@link #forSharedResponse}; null if it is not there. */
    public static @Nullable String sharedValue(Fields client, String name) {
        if (name.equalsIgnoreCase("Accept-Encoding")) {
            return acceptedCodings(client);
        }
        List<String> lines = client.all(name);
        if (lines.isEmpty() || !isShared(name)) {
            return null;
        }
        if (name.equalsIgnoreCase("Accept-Language")) {
            return languages(String.join(",", lines));
        }
        return lines.size() == 1
                ? lines.getFirst()
                : Tokens.trim(String.join(name.equalsIgnoreCase("Cookie") ? "; " : ", ", lines));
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
        List<String> accepted = new ArrayList<>(CODINGS.size());
        for (String coding : CODINGS) {
            if (AcceptEncoding.weight(request, coding) > 0) {
                accepted.add(coding);
            }
        }
        return accepted.isEmpty() ? null : String.join(", ", accepted);
    }
}
