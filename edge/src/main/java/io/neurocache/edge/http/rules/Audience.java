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
 * Describes which requests a cached response may be served to, based on their {@link Credentials}.
 * A visitor who sends credentials is called a <i>member</i>, and any other visitor is a
 * <i>guest</i>.
 *
 * <p>RFC 9111 allows a shared cache to serve any response with a freshness lifetime to everyone. In
 * practice, applications also set lifetimes on pages that require a login. Next.js, for example,
 * sends {@code s-maxage} with a static page even if its middleware has checked a session. The edge
 * therefore enforces two stricter rules, both through {@link #includes}:
 *
 * <ul>
 *   <li>A response is stored only if its audience includes the request that fetched it. As a
 *       result, every cached response that guests receive was fetched without credentials, unless
 *       the origin marked it {@code public}.
 *   <li>A stored response is served only to requests in its audience. This keeps a member from
 *       receiving the login form that the origin sent to a guest.
 * </ul>
 *
 * <p>A credential that is listed in Vary is always accepted, because its value selects the
 * response. Any other credential is <i>admitted</i> once a request with a credential of the same
 * name has received an identical response from the origin. This makes cache hits possible on sites
 * where every visitor has a cookie. However, a request with an expired session could cause the
 * session cookie to be admitted for a login form. To recover from this, admissions are ignored when
 * a member reloads the page, and are withdrawn if the origin then sends a different response.
 *
 * <p>Each list holds credential {@linkplain Credentials#names names} with a total length of up to
 * {@value #MAX_CHARS} characters. Names that do not fit are dropped.
 *
 * @param kind how to treat requests whose credentials are neither listed in Vary nor admitted
 * @param scope which parts of a request count as credentials for this response
 * @param varied the header names listed in Vary, where {@code cookie} stands for all cookies
 * @param admitted the credentials for which the origin has sent an identical response, most recent
 *     first
 * @param excluded the credentials for which the origin has sent a different response, and which can
 *     no longer be admitted
 */
public record Audience(
        Kind kind, Scope scope, List<String> varied, List<String> admitted, List<String> excluded) {
    /**
     * The audience of a response that may be served to any request, regardless of its credentials.
     */
    public static final Audience EVERYONE =
            new Audience(Kind.EVERYONE, Scope.LIKELY, List.of(), List.of(), List.of());

    /** The size in bytes of an encoded audience whose lists are all empty. */
    public static final int MIN_ENCODED_BYTES = 2;

    private static final int MAX_CHARS = 1024;

    /**
     * The status codes for a resource that has permanently moved or is gone. These responses do not
     * depend on who sends the request.
     */
    private static final Set<Integer> PERMANENT = Set.of(301, 308, 410);

    /**
     * The header that Next.js adds when middleware has replaced the requested page, often with a
     * login form.
     */
    private static final String REWRITTEN = "X-Middleware-Rewrite";

    private static final int FIRST_REDIRECT = 300;

    /**
     * Determines how to handle a request with a credential that is neither listed in Vary nor
     * admitted.
     */
    public enum Kind {
        /** The request is served from the cache like any other request. */
        EVERYONE('e'),
        /**
         * The request is forwarded to the origin. If the origin's response is identical to the
         * cached response, the request's credentials are admitted.
         */
        COMPARED('c'),
        /**
         * Works like {@link #COMPARED}, except that guests never receive the cached response. The
         * origin's Set-Cookie header was removed from the response, so each guest must go to the
         * origin to get a cookie.
         */
        MEMBERS_ONLY('m'),
        /**
         * The request receives the cached response only after the origin confirms it with a 304.
         * This applies to responses without an explicit lifetime.
         */
        VALIDATED('v'),
        /**
         * The request never receives the cached response, even if the origin is down, because the
         * response might be an access denial meant for guests.
         */
        CLOSED('x');

        private final char code;

        Kind(char code) {
            this.code = code;
        }

        /** Returns whether credentials can be admitted by comparing the origin's responses. */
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

    /** Returns this audience as it was before any credentials were admitted. */
    public Audience withoutAdmissions() {
        return new Audience(kind, scope, varied, List.of(), excluded);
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
     * Returns the audience of a response that an origin has just sent or revalidated.
     *
     * @param response the response, whose Vary header must already include the route's {@link
     *     KeyFields}
     */
    public static Audience of(ResponseHead response, Freshness freshness, StorePolicy policy) {
        return of(response, freshness, policy, /* trustsPublic= */ true);
    }

    /** Returns the audience whose requests may cause this response to be stored. */
    public static Audience forStoring(
            ResponseHead response, Freshness freshness, StorePolicy policy) {
        return of(response, freshness, policy, true);
    }

    private static Audience of(
            ResponseHead response, Freshness freshness, StorePolicy policy, boolean trustsPublic) {
        boolean isFromOrigin = freshness.source().isExplicit();
        boolean isSuccess = response.status() < FIRST_REDIRECT;
        boolean isPublic =
                trustsPublic
                        && (isSuccess || PERMANENT.contains(response.status()))
                        && isPublic(response.fields(), freshness);
        if (isPublic || (isFromOrigin && policy.sharing() == StorePolicy.Sharing.AS_STATED)) {
            return EVERYONE;
        }
        Kind kind =
                !isSuccess || response.fields().contains(REWRITTEN)
                        ? Kind.CLOSED
                        : Storability.hasStatedLifetime(freshness) ? Kind.COMPARED : Kind.VALIDATED;
        Scope scope =
                isFromOrigin
                                && policy.sharing() != StorePolicy.Sharing.STRICT
                                && !isFromNextJs(response.fields())
                                && !SurrogateControl.contradictsNoStore(response.fields())
                        ? Scope.LIKELY
                        : Scope.POSSIBLE;
        List<String> varied = List.copyOf(VaryKey.nominated(response.fields()));
        return new Audience(kind, scope, varied, List.of(), List.of());
    }

    /**
     * Returns whether a response comes from Next.js, which specifies a lifetime even for pages that
     * require a login. The Next.js preset is not enough to protect those pages, because it applies
     * only after the application has been recognized.
     */
    private static boolean isFromNextJs(Fields response) {
        return response.contains("X-Nextjs-Cache")
                || "Next.js".equals(response.first("X-Powered-By"));
    }

    /**
     * Returns whether a response is marked {@code public} and that directive can be trusted.
     * Express and Next.js send {@code public, max-age=0} even with files that require a login,
     * because they expect every request to be revalidated. Such a response must not become public
     * just because a route's {@code ttl} extends its lifetime.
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
     * Returns whether the response may be served to a request without contacting the origin.
     *
     * @param request the request headers, excluding any that the route has made part of the cache
     *     key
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
        // Range requests do not count as reloads, because media players send no-cache or max-age=0
        // with every range request.
        boolean isReload =
                (directives.noCache() || directives.maxAge() == 0) && !request.contains("Range");
        return !isReload && admitted.containsAll(names);
    }

    /**
     * Returns whether all of a request's credentials have been admitted or do not need admission.
     */
    public boolean admits(Fields request) {
        return kind == Kind.EVERYONE || admitted.containsAll(unvaried(request));
    }

    /**
     * Returns whether the response must never be served to this request, even after a revalidation
     * or comparison, or as a fallback when the origin fails.
     */
    public boolean isClosedTo(Fields request) {
        List<String> names = unvaried(request);
        return names.isEmpty()
                ? kind == Kind.MEMBERS_ONLY
                : kind == Kind.CLOSED || !Collections.disjoint(names, excluded);
    }

    /** Returns the names of the request's credentials that are not listed in Vary. */
    private List<String> unvaried(Fields request) {
        List<String> names = Credentials.names(request, scope);
        boolean variesByCookie = varied.contains("cookie");
        names.removeIf(
                name -> varied.contains(name) || (variesByCookie && name.startsWith("cookie:")));
        return names;
    }

    /**
     * Returns an audience that also admits the request's credentials, unless any of them has been
     * excluded. Call this when the origin has sent an identical response to that request.
     *
     * @throws IllegalStateException if this kind of audience does not use comparisons
     */
    public Audience admitting(Fields request) {
        Check.state(
                kind.isCompared(), "this kind of audience cannot admit requests with credentials");
        return admits(request) || isClosedTo(request)
                ? this
                : new Audience(kind, scope, varied, union(unvaried(request), admitted), excluded);
    }

    /**
     * Returns an audience that excludes the request's credentials, because the origin responded
     * differently to that request. Credentials that are already admitted are left alone, so that
     * one visitor with an unusual cookie does not cause misses for everyone else. If all of the
     * request's credentials had already been admitted, however, they are all excluded.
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
     * Returns an audience that carries over the admitted credentials from an earlier audience. This
     * is used after a 304, when the body is known to be unchanged.
     */
    public Audience keeping(Audience earlier) {
        if (earlier.kind == Kind.MEMBERS_ONLY) {
            return earlier;
        }
        return kind == Kind.COMPARED
                ? new Audience(kind, scope, varied, earlier.admitted, List.of())
                : this;
    }

    /**
     * Returns a copy that excludes guests, for use with a response whose Set-Cookie header was
     * removed.
     */
    public Audience withoutGuests() {
        Check.state(
                kind == Kind.COMPARED,
                "guests can be excluded only from an audience of kind COMPARED");
        return new Audience(Kind.MEMBERS_ONLY, scope, varied, admitted, excluded);
    }

    private static List<String> union(List<String> first, List<String> second) {
        Set<String> all = new LinkedHashSet<>(first);
        all.addAll(second);
        return List.copyOf(all);
    }

    /**
     * Returns the headers that a guest would send to get the same response. These are the given
     * request headers minus any credentials that are not listed in the response's Vary header.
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
     * Encodes this audience as one byte for the kind, one byte for the scope, and one line per
     * name. Each line starts with {@code v}, {@code a} or {@code x} to mark the name as varied,
     * admitted or excluded.
     */
    public byte[] encode() {
        StringBuilder text = new StringBuilder();
        text.append(kind.code).append(scope == Scope.LIKELY ? 'l' : 'p');
        varied.forEach(name -> text.append('v').append(name).append('\n'));
        admitted.forEach(name -> text.append('a').append(name).append('\n'));
        excluded.forEach(name -> text.append('x').append(name).append('\n'));
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * Decodes an audience that was written by {@link #encode}. The segment must be at least {@link
     * #MIN_ENCODED_BYTES} bytes long.
     */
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
