package io.neurocache.edge.rules;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Credentials.Scope;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The requests that a response may be served to, as far as their {@link Credentials} are concerned.
 *
 * <p>RFC 9111 lets a shared cache give any response with a lifetime to everybody. But applications
 * send lifetimes with pages that they only show after a login. Next.js, for example, sends {@code
 * s-maxage} with a static page although its middleware has checked a session. So the edge applies
 * two stricter rules, both through {@link #includes}:
 *
 * <ul>
 *   <li>A response is only stored if its audience includes the request that fetched it. Every
 *       response that guests get from the cache was therefore fetched without credentials, unless
 *       the origin has marked it {@code public}.
 *   <li>A stored response is only served to the requests that its audience includes. A member
 *       therefore does not get the login form that the origin sent to a guest.
 * </ul>
 *
 * <p>Guests belong to every audience. A credential is admitted if Vary names it, because the
 * response is then selected by the credential's value. It is also admitted once the origin has sent
 * the same response to a request with a credential of that name. That makes hits possible on sites
 * where every visitor has a cookie.
 *
 * @param kind how requests with other credentials are treated
 * @param scope which parts of a request count as credentials for this response
 * @param admitted the {@linkplain Credentials#names names} of the admitted credentials, the most
 *     recent first. The name {@code cookie} admits all cookies. Names beyond {@value
 *     #MAX_ADMITTED_CHARS} characters in all are dropped
 */
public record Audience(Kind kind, Scope scope, List<String> admitted) {
    /** The audience of a response that is served whatever credentials a request has. */
    public static final Audience EVERYONE = new Audience(Kind.EVERYONE, Scope.LIKELY, List.of());

    /** The length of an encoded audience that admits no credentials. */
    public static final int MIN_ENCODED_BYTES = 2;

    private static final int MAX_ADMITTED_CHARS = 1024;

    /** These statuses say that a resource has moved or is gone, whoever requests it. */
    private static final Set<Integer> PERMANENT = Set.of(301, 308, 410);

    private static final int FIRST_REDIRECT = 300;

    /** What a request gets if it has a credential that is not admitted. */
    public enum Kind {
        /** It gets the response like any other request. */
        EVERYONE('e'),
        /** It goes to the origin. If it gets the same response, its credentials are admitted. */
        COMPARED('c'),
        /** It gets the response after a 304 of the origin. No lifetime is stated for it. */
        VALIDATED('v'),
        /**
         * It never gets the response, not even when the origin is down. The response may be a
         * refusal, or the origin has been seen to send another one to a member.
         */
        CLOSED('x');

        private final char code;

        Kind(char code) {
            this.code = code;
        }

        private static Kind of(int code) {
            return switch (code) {
                case 'e' -> EVERYONE;
                case 'c' -> COMPARED;
                case 'v' -> VALIDATED;
                default -> CLOSED;
            };
        }
    }

    public Audience {
        List<String> kept = new ArrayList<>(admitted.size());
        int chars = 0;
        for (String name : admitted) {
            if (chars + name.length() < MAX_ADMITTED_CHARS) {
                kept.add(name);
                chars += name.length() + 1;
            }
        }
        admitted = List.copyOf(kept);
    }

    /**
     * Returns the audience of a response that an origin has just sent or confirmed.
     *
     * @param response its Vary must include the route's {@link KeyFields}
     */
    public static Audience of(ResponseHead response, Freshness freshness, StorePolicy policy) {
        boolean isFromOrigin = freshness.source().isExplicit();
        boolean isSuccess = response.status() < FIRST_REDIRECT;
        boolean isPublic =
                !freshness.source().isAssumed()
                        && (isSuccess || PERMANENT.contains(response.status()))
                        && CacheControl.ofResponse(response.fields()).isPublic();
        if (isPublic || (isFromOrigin && policy.sharing() == StorePolicy.Sharing.AS_STATED)) {
            return EVERYONE;
        }
        Kind kind =
                !isSuccess
                        ? Kind.CLOSED
                        : Storability.hasStatedLifetime(freshness) ? Kind.COMPARED : Kind.VALIDATED;
        Scope scope =
                isFromOrigin && policy.sharing() != StorePolicy.Sharing.STRICT
                        ? Scope.LIKELY
                        : Scope.POSSIBLE;
        return new Audience(kind, scope, List.copyOf(VaryKey.nominated(response.fields())));
    }

    /**
     * Returns whether all credentials of a request are admitted.
     *
     * @param request its headers, without those that the route has made part of the cache key
     */
    public boolean includes(Fields request) {
        if (kind == Kind.EVERYONE) {
            return true;
        }
        boolean admitsCookies = admitted.contains("cookie");
        for (String name : Credentials.names(request, scope)) {
            if (!admitted.contains(name) && !(admitsCookies && name.startsWith("cookie:"))) {
                return false;
            }
        }
        return true;
    }

    /** Returns this audience with the credentials of a request that has got the same response. */
    public Audience admitting(Fields request) {
        Check.state(kind == Kind.COMPARED, "only a compared response admits more credentials");
        return with(Credentials.names(request, scope));
    }

    /**
     * Returns this audience with the credentials that an earlier one has admitted. It is for a
     * response that a 304 has renewed, whose body has not changed.
     */
    public Audience keeping(Audience earlier) {
        return kind == Kind.COMPARED && earlier.kind == Kind.COMPARED
                ? with(earlier.admitted)
                : this;
    }

    private Audience with(List<String> names) {
        Set<String> all = new LinkedHashSet<>(names);
        all.addAll(admitted);
        return new Audience(kind, scope, List.copyOf(all));
    }

    /**
     * Returns the audience of a response after a member has got a different one. Only the
     * credentials that its Vary names stay admitted.
     */
    public Audience closed(Fields response) {
        return new Audience(Kind.CLOSED, scope, List.copyOf(VaryKey.nominated(response)));
    }

    /**
     * Returns the headers that a guest would send for the same response: those of a request,
     * without the credentials that the response's Vary does not name.
     */
    public Fields asGuest(Fields request, Fields response) {
        if (kind == Kind.EVERYONE) {
            return request;
        }
        Set<String> selecting = VaryKey.nominated(response);
        return request.without(line ->
                Credentials.isCredential(line, scope)
                        && !selecting.contains(Tokens.lower(line.name())));
    }

    /** Encodes it as a byte for the kind, one for the scope, and a line for each name. */
    public byte[] encode() {
        String head = kind.code + (scope == Scope.LIKELY ? "l" : "p");
        return (head + String.join("\n", admitted)).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Decodes the result of {@link #encode}, which has at least {@link #MIN_ENCODED_BYTES}. */
    public static Audience decode(MemorySegment bytes) {
        Kind kind = Kind.of(bytes.get(ValueLayout.JAVA_BYTE, 0));
        if (kind == Kind.EVERYONE) {
            return EVERYONE;
        }
        Scope scope = bytes.get(ValueLayout.JAVA_BYTE, 1) == 'l' ? Scope.LIKELY : Scope.POSSIBLE;
        byte[] lines = bytes.asSlice(MIN_ENCODED_BYTES).toArray(ValueLayout.JAVA_BYTE);
        String names = new String(lines, StandardCharsets.ISO_8859_1);
        return new Audience(
                kind, scope, names.isEmpty() ? List.of() : List.of(names.split("\n", -1)));
    }
}
