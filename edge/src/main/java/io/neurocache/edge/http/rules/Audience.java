package io.neurocache.edge.http.rules;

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
import java.util.Collections;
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
 * <p>A credential is accepted if Vary names it, because the response is then selected by the
 * credential's value. It is also admitted once the origin has sent the same response to a request
 * with a credential of that name. That makes hits possible on sites where every visitor has a
 * cookie. An expired session can earn such an admission for a login form, so the admission does not
 * count when a member reloads the page, and is withdrawn if that member gets something else.
 *
 * <p>Each list holds {@linkplain Credentials#names names} of credentials, up to {@value #MAX_CHARS}
 * characters. Further names are dropped.
 *
 * @param kind how requests with other credentials are treated
 * @param scope which parts of a request count as credentials for this response
 * @param varied the names in Vary. The name {@code cookie} stands for all cookies
 * @param admitted those of requests that have got the same response, the most recent first
 * @param excluded those of requests that have got a different one. They are never admitted
 */
public record Audience(
        Kind kind, Scope scope, List<String> varied, List<String> admitted, List<String> excluded) {
    /** The audience of a response that is served whatever credentials a request has. */
    public static final Audience EVERYONE =
            new Audience(Kind.EVERYONE, Scope.LIKELY, List.of(), List.of(), List.of());

    /** The length of an encoded audience without any names. */
    public static final int MIN_ENCODED_BYTES = 2;

    private static final int MAX_CHARS = 1024;

    /** These statuses say that a resource has moved or is gone, whoever requests it. */
    private static final Set<Integer> PERMANENT = Set.of(301, 308, 410);

    /** Next.js adds it when middleware has replaced the page, often by a login form. */
    private static final String REWRITTEN = "X-Middleware-Rewrite";

    private static final int FIRST_REDIRECT = 300;

    /** What a request gets if it has a credential that is neither varied nor admitted. */
    public enum Kind {
        /** It gets the response like any other request. */
        EVERYONE('e'),
        /** It goes to the origin. If it gets the same response, its credentials are admitted. */
        COMPARED('c'),
        /**
         * The same, but guests do not get the response. The origin sent it with a cookie, which was
         * removed, and each guest needs a cookie of their own.
         */
        MEMBERS_ONLY('m'),
        /** It gets the response after a 304 of the origin. No lifetime is stated for it. */
        VALIDATED('v'),
        /** It never gets the response, which may be a refusal, not even when the origin is down. */
        CLOSED('x');

        private final char code;

        Kind(char code) {
            this.code = code;
        }

        /** Returns whether a comparison of responses can admit credentials. */
        public boolean isCompared() {
            return this == COMPARED || this == MEMBERS_ONLY;
        }

        /** Returns the kind of an encoded audience, given its first byte. */
        public static Kind of(int code) {
            return switch (code) {
                case 'e' -> EVERYONE;
                case 'c' -> COMPARED;
                case 'm' -> MEMBERS_ONLY;
                case 'v' -> VALIDATED;
                default -> CLOSED;
            };
        }
    }

    public Audience {
        varied = limited(varied);
        admitted = limited(admitted);
        excluded = limited(excluded);
    }

    private static List<String> limited(List<String> names) {
        if (names.isEmpty()) {
            return List.of();
        }
        List<String> kept = new ArrayList<>(names.size());
        int chars = 0;
        for (String name : names) {
            if (chars + name.length() < MAX_CHARS) {
                kept.add(name);
                chars += name.length() + 1;
            }
        }
        return List.copyOf(kept);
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
                (isSuccess || PERMANENT.contains(response.status()))
                        && isPublic(response.fields(), freshness);
        if (isPublic || (isFromOrigin && policy.sharing() == StorePolicy.Sharing.AS_STATED)) {
            return EVERYONE;
        }
        Kind kind =
                !isSuccess || response.fields().contains(REWRITTEN)
                        ? Kind.CLOSED
                        : Storability.hasStatedLifetime(freshness) ? Kind.COMPARED : Kind.VALIDATED;
        Scope scope =
                isFromOrigin && policy.sharing() != StorePolicy.Sharing.STRICT
                        ? Scope.LIKELY
                        : Scope.POSSIBLE;
        List<String> varied = List.copyOf(VaryKey.nominated(response.fields()));
        return new Audience(kind, scope, varied, List.of(), List.of());
    }

    /**
     * Express and Next.js send {@code public, max-age=0} with every file, also behind a login,
     * because they expect to be asked each time. A route's ttl must not turn that into a
     * permission.
     */
    private static boolean isPublic(Fields response, Freshness freshness) {
        CacheControl.Response directives = CacheControl.ofResponse(response);
        long statedSeconds =
                directives.sharedMaxAge() == CacheControl.ABSENT
                        ? directives.maxAge()
                        : directives.sharedMaxAge();
        return directives.isPublic()
                && !freshness.source().isAssumed()
                && (freshness.source().isExplicit() || statedSeconds != 0);
    }

    /**
     * Returns whether a request may get the response without asking the origin.
     *
     * @param request its headers, without those that the route has made part of the cache key
     */
    public boolean includes(Fields request) {
        if (kind == Kind.EVERYONE) {
            return true;
        }
        List<String> names = unvaried(request);
        if (names.isEmpty()) {
            return kind != Kind.MEMBERS_ONLY;
        }
        CacheControl.Request directives = CacheControl.ofRequest(request);
        // Media players send these directives with every range.
        boolean isReload =
                (directives.noCache() || directives.maxAge() == 0) && !request.contains("Range");
        return !isReload && admitted.containsAll(names);
    }

    /** Returns whether a comparison has admitted all credentials of a request. */
    public boolean admits(Fields request) {
        return kind == Kind.EVERYONE || admitted.containsAll(unvaried(request));
    }

    /**
     * Returns whether a request may not get the response in any way: not after a validation or a
     * comparison, and not in place of an error.
     */
    public boolean isClosedTo(Fields request) {
        List<String> names = unvaried(request);
        return names.isEmpty()
                ? kind == Kind.MEMBERS_ONLY
                : kind == Kind.CLOSED || !Collections.disjoint(names, excluded);
    }

    /** Returns the names of a request's credentials that Vary does not name. */
    private List<String> unvaried(Fields request) {
        List<String> names = Credentials.names(request, scope);
        boolean variesByCookie = varied.contains("cookie");
        names.removeIf(
                name -> varied.contains(name) || (variesByCookie && name.startsWith("cookie:")));
        return names;
    }

    /** Returns this audience after a request has got the same response from the origin. */
    public Audience admitting(Fields request) {
        Check.state(kind.isCompared(), "only a compared response admits more credentials");
        return admits(request) || isClosedTo(request)
                ? this
                : new Audience(kind, scope, varied, union(unvaried(request), admitted), excluded);
    }

    /**
     * Returns this audience after a request has got a different response. The difference is blamed
     * on those of its credentials that are not admitted, so that one visitor with an unusual cookie
     * costs the others no hits. If all of them are admitted, they all lose that.
     */
    public Audience excluding(Fields request) {
        List<String> blamed = unvaried(request);
        if (!admitted.containsAll(blamed)) {
            blamed.removeAll(admitted);
        }
        List<String> others = new ArrayList<>(admitted);
        others.removeAll(blamed);
        return new Audience(kind, scope, varied, others, union(excluded, blamed));
    }

    /**
     * Returns this audience with the credentials that an earlier one has admitted. It is for a
     * response that a 304 has renewed, whose body has not changed.
     */
    public Audience keeping(Audience earlier) {
        if (earlier.kind == Kind.MEMBERS_ONLY) {
            return earlier;
        }
        return kind == Kind.COMPARED
                ? new Audience(kind, scope, varied, earlier.admitted, List.of())
                : this;
    }

    /** Returns this audience without guests, for a response whose Set-Cookie was removed. */
    public Audience withoutGuests() {
        Check.state(kind == Kind.COMPARED, "only a comparison can admit anyone to it");
        return new Audience(Kind.MEMBERS_ONLY, scope, varied, admitted, excluded);
    }

    private static List<String> union(List<String> first, List<String> second) {
        Set<String> all = new LinkedHashSet<>(first);
        all.addAll(second);
        return List.copyOf(all);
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

    /**
     * Encodes it as a byte for the kind, one for the scope, and a line for each name. A line begins
     * with {@code v}, {@code a} or {@code x} for a varied, admitted or excluded name.
     */
    public byte[] encode() {
        StringBuilder text = new StringBuilder();
        text.append(kind.code).append(scope == Scope.LIKELY ? 'l' : 'p');
        varied.forEach(name -> text.append('v').append(name).append('\n'));
        admitted.forEach(name -> text.append('a').append(name).append('\n'));
        excluded.forEach(name -> text.append('x').append(name).append('\n'));
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Decodes the result of {@link #encode}, which has at least {@link #MIN_ENCODED_BYTES}. */
    public static Audience decode(MemorySegment bytes) {
        Kind kind = Kind.of(bytes.get(ValueLayout.JAVA_BYTE, 0));
        if (kind == Kind.EVERYONE) {
            return EVERYONE;
        }
        String text = new String(bytes.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.ISO_8859_1);
        List<String> varied = new ArrayList<>();
        List<String> admitted = new ArrayList<>();
        List<String> excluded = new ArrayList<>();
        int end;
        for (int start = MIN_ENCODED_BYTES; start < text.length(); start = end + 1) {
            end = Tokens.indexOf(text, '\n', start + 1, text.length());
            char list = text.charAt(start);
            (list == 'v' ? varied : list == 'a' ? admitted : excluded)
                    .add(text.substring(start + 1, end));
        }
        Scope scope = text.charAt(1) == 'l' ? Scope.LIKELY : Scope.POSSIBLE;
        return new Audience(kind, scope, varied, admitted, excluded);
    }
}
