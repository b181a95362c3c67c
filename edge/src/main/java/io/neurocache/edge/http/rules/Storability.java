package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.FirstLanguage;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UpstreamFields;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a shared cache may store a response, and which of its headers to keep (RFC 9111
 * §3).
 *
 * <p>The decision does not depend on the body, so the body can be stored while it is still
 * arriving.
 */
public final class Storability {

    private static final String EVENT_STREAM = "text/event-stream";

    private Storability() {}

    /** Returns whether a purge by tag or by group could miss the response if it were stored. */
    private static boolean hasUnusableTags(Fields response) {
        return CacheTag.of(response).dropped() > 0
                || CacheGroups.of(response).size() > CacheTag.MAX_TAGS;
    }

    /** The decision on whether to store a response. */
    public sealed interface Decision {}

    /**
     * Indicates that the response may be stored.
     *
     * @param head the status and headers to store. They always include Date, and omit the headers
     *     that RFC 9111 §3.1 excludes.
     */
    public record Store(ResponseHead head, Freshness freshness) implements Decision {}

    /** Indicates that the response must be forwarded without being stored. */
    public record DoNotStore(Reason reason) implements Decision {}

    /** The reason why a response is not stored. */
    public enum Reason {
        /** The route has {@code cache: off}. */
        CACHE_OFF("cache-off", ""),
        /** The route has {@code observe: on}. */
        OBSERVED("observed", ""),
        /** The request would have been a hit, but was forwarded to check the stored response. */
        CHECKED("checked", ""),

        /** Responses to this method cannot be reused. */
        METHOD("method", ""),
        /** The request has a body, which may affect the response. */
        REQUEST_BODY("request-body", ""),
        /** The request bypassed the cache for a reason other than its method or body. */
        BYPASSED("bypassed", ""),
        /** The response is an interim response, or switches the connection to another protocol. */
        INTERIM("interim", "Upgrade"),
        PARTIAL("partial-content", "Content-Range"),
        /**
         * The response applies only to this request, for example because of a precondition or
         * range.
         */
        ONE_REQUEST("answers-one-request", ""),
        REQUEST_NO_STORE("request-no-store", "Cache-Control"),
        NO_STORE("no-store", "Cache-Control"),
        /**
         * The response specifies {@code must-understand}, and the cache does not know its status
         * code.
         */
        NOT_UNDERSTOOD("status-not-understood", "Cache-Control"),
        /** The response is private, or some of its headers may not be reused. */
        PRIVATE("private", "Cache-Control"),
        /** The request has an Authorization header, and the response does not permit sharing. */
        AUTHORIZATION("authorization", "Authorization"),
        /** The visitor is signed in. */
        SIGNED_IN("signed-in", ""),
        /** The response looks cacheable, but this visitor's request may have shaped it. */
        FIRST_VISIT("first-visit", ""),
        /**
         * The response looks cacheable, but the node's own request got nothing that could be
         * stored.
         */
        NODE_REFUSED("node-refused", ""),
        /**
         * Nobody gave the response a lifetime, and the node does not guess one for a URL with a
         * token.
         */
        TOKEN("token", ""),
        /**
         * The request has a header that often affects the response, but Vary does not list that
         * header.
         */
        SELECTOR("selector", ""),
        /** The response is an open-ended stream, such as server-sent events. */
        STREAM("stream", "Content-Type"),
        /**
         * The Vary header is {@code *} or lists too many headers, so no later request would match.
         */
        VARY("vary", "Vary"),
        /**
         * The response has invalid cache tags or too many tags, so it could not be purged reliably.
         */
        TAGS("tags", ""),
        /**
         * The status code is not cacheable by default, and the response has no explicit lifetime.
         * For an error, only the route's {@code ttl} counts as such a lifetime.
         */
        STATUS("status", ""),
        /** The response sets a cookie, which is meant for a single user. */
        SET_COOKIE("set-cookie", "Set-Cookie"),
        /**
         * The response is never fresh, and either has no validator or is not worth revalidating.
         */
        NOT_REUSABLE("no-freshness-no-validator", ""),
        /** Ghost has sent a page without its posts, because a query was too slow. */
        DEGRADED("degraded", "X-Ghost-Degraded-Render"),
        /** The page has been cut off, or the node could not read it to its end. */
        INCOMPLETE("incomplete", ""),
        /** The node's own request got a page that lacks the marks of the site's application. */
        UNMARKED("unmarked", ""),
        /** The node has not yet seen a browser get such a response. */
        UNCONFIRMED("unconfirmed", ""),
        /** The node's own requests keep getting something other than what visitors get. */
        UNLIKE_VISITORS("unlike-visitors", ""),
        /** The page has no lifetime, and differs in every render. */
        RANDOM_VALUE("random-value", ""),
        /** The page has no lifetime, sets a cookie, and has a form that may need that cookie. */
        FORM("form", ""),
        /** The page would be one of the {@link GuestPages}, but its query may do something. */
        QUERY("query", ""),
        /** The response redirects to a URL that has the same cache key. */
        REDIRECT_LOOP("redirect-loop", ""),
        /** The response exceeds the maximum object size. */
        TOO_LARGE("too-large", "Content-Length"),
        NO_ROOM("no-room", ""),
        /**
         * The response is large and had not been requested before, and no client read it to the
         * end.
         */
        NOT_READ("not-read", ""),
        /**
         * The response is large, and the client has already caused too much data to be fetched
         * without reading it.
         */
        OVER_ALLOWANCE("over-allowance", ""),
        /**
         * The node that owns the key has the response, and this node has had only one request for
         * it.
         */
        ON_PEER("on-peer", ""),
        /** The cache is full, and other objects are requested more often. */
        NOT_ADMITTED("not-admitted", "");

        private final String detail;
        private final String field;

        Reason(String detail, String field) {
            this.detail = detail;
            this.field = field;
        }

        /** Returns the value for the detail parameter of Cache-Status. */
        public String detail() {
            return detail;
        }

        /**
         * Returns the name of the request or response header that prevented the response from being
         * stored. The result is empty if no header is responsible, or if the header varies from
         * request to request (see {@link Storability#requestField}).
         */
        public String field() {
            return field;
        }
    }

    /**
     * Returns the name of the credential or selector header that prevented a response from being
     * stored, or an empty string for other reasons.
     */
    public static String requestField(Reason reason, Fields request, Fields response) {
        String name =
                switch (reason) {
                    case SIGNED_IN -> Credentials.find(request);
                    case SELECTOR -> VaryKey.omitted(response, request);
                    default -> null;
                };
        return Objects.requireNonNullElse(name, "");
    }

    /**
     * Returns whether the response to this request can probably be shared, so that other requests
     * for the same object should wait for it.
     */
    public static boolean mayCollapse(RequestHead request) {
        Fields fields = request.fields();
        return !fields.contains("Authorization")
                && !asksForEvents(request)
                && UpstreamFields.unlistedSelector(fields, Set.of()) == null
                && !CacheControl.ofRequest(fields).noStore();
    }

    /**
     * Returns whether a request asks for server-sent events, as a browser's {@code EventSource}
     * does.
     */
    public static boolean asksForEvents(RequestHead request) {
        return EVENT_STREAM.equals(request.fields().first("Accept"));
    }

    /**
     * Returns the metadata to store for an uploaded object that was copied from another node. Such
     * an object has no origin, so it can always be stored and only its own lifetime applies.
     */
    public static Store ofUpload(ResponseHead received, ResponseTimes responseTimes) {
        Fields fields = HopByHop.endToEnd(received.fields()).toBuilder().remove("Age").build();
        return new Store(
                new ResponseHead(received.status(), fields),
                Freshness.ofUpload(received, responseTimes));
    }

    /**
     * Decides whether a response may be stored. In addition to RFC 9111 §3, this applies the
     * route's policy, and refuses responses that set a cookie. {@link SharingRules} then considers
     * who sent the request.
     *
     * @return a {@link Store} with the headers and freshness to store, or a {@link DoNotStore} with
     *     the first reason that was found
     */
    public static Decision decide(
            RequestHead request,
            ResponseHead received,
            ResponseTimes responseTimes,
            StorePolicy policy) {
        if (policy.caching() == StorePolicy.Caching.OFF) {
            return new DoNotStore(Reason.CACHE_OFF);
        }
        Reason defect = Label.in(received.fields()).defect();
        if (defect != null) {
            return new DoNotStore(defect);
        }
        Fields sent = GuestPages.withoutSession(request.fields(), received.fields(), policy);
        if (GuestPages.isSharedByFirstLanguage(request.target(), received, policy)) {
            sent = CompressionRules.withVary(sent, FirstLanguage.NAME);
        }
        ResponseHead response =
                received.withFields(
                        VaryKey.withKeyedNames(
                                policy.keyFields().addToVary(sent), request.fields()));
        CacheControl.Response directives = GuestPages.directivesOf(response.fields(), policy);
        Freshness freshness = Freshness.of(response, directives, responseTimes, policy);
        Reason reason = forbiddenByMessages(request, response, directives, freshness, policy);

        if (reason != null) {
            return new DoNotStore(reason);
        }

        Fields toStore = fieldsToStore(response, responseTimes, policy);
        if (response.fields().contains("Set-Cookie")
                && !allowsCookies(request.fields(), response.fields(), freshness, policy)) {
            return new DoNotStore(Reason.SET_COOKIE);
        }
        if (toStore.containsAny(directives.noCacheFields())
                || toStore.containsAny(directives.privateFields())) {
            // RFC 9111 allows storing the response without the headers listed in private or
            // no-cache (§5.2.2.4, §5.2.2.7), but the client that requested it would then receive an
            // incomplete response.
            return new DoNotStore(Reason.PRIVATE);
        }

        return new Store(response.withFields(toStore), freshness);
    }

    /** Returns whether the route allows a response to be stored although it sets cookies. */
    private static boolean allowsCookies(
            Fields request, Fields response, Freshness freshness, StorePolicy policy) {
        KeyFields key = policy.keyFields();
        return switch (policy.setCookieFor(response)) {
            case REFUSE -> false;
            case STORE_LANGUAGE -> KeyFields.setsOnlyLanguage(response);
            case STRIP -> !key.areChanged(request, response);
            case STORE ->
                    !key.areChanged(request, response)
                            && freshness.source() != Freshness.Source.HEURISTIC
                            && freshness.source() != Freshness.Source.OVERRIDDEN
                            && (freshness.source() != Freshness.Source.DEFAULT
                                    || policy.configuredTtlSeconds() > 0)
                            && isEverFresh(freshness);
        };
    }

    private static @Nullable Reason forbiddenByMessages(
            RequestHead request,
            ResponseHead response,
            CacheControl.Response directives,
            Freshness freshness,
            StorePolicy policy) {
        int status = response.status();
        Reason reason = forbiddenByRequestOrStatus(request, status);
        if (reason != null) {
            return reason;
        }
        // must-understand overrides no-store if the status is known (§5.2.2.3).
        if (directives.mustUnderstand() && !StatusCodes.isUnderstood(status)) {
            return Reason.NOT_UNDERSTOOD;
        }
        boolean isOverridden = freshness.source() == Freshness.Source.OVERRIDDEN;
        if (directives.noStore() && !directives.mustUnderstand() && !isOverridden) {
            return Reason.NO_STORE;
        }
        if (directives.isPrivate() && !isOverridden) {
            return Reason.PRIVATE;
        }
        if (isStream(response.fields())) {
            return Reason.STREAM;
        }
        if (!VaryKey.isUsable(response.fields())) {
            return Reason.VARY;
        }
        if (VaryKey.omitted(response.fields(), request.fields()) != null) {
            return Reason.SELECTOR;
        }
        if (hasUnusableTags(response.fields())) {
            return Reason.TAGS;
        }
        // Some origins add the same Cache-Control header to every response, so a lifetime does not
        // show that an error applies to other clients too.
        if (StatusCodes.mayBeCausedByClient(status) && policy.ttlSeconds(status) == null) {
            return Reason.STATUS;
        }
        return forbiddenByLifetime(response, directives, freshness);
    }

    private static @Nullable Reason forbiddenByRequestOrStatus(RequestHead request, int status) {
        if (!request.method().equals("GET")) {
            return Reason.METHOD;
        }
        if (request.fields().contains("Range") && status > StatusCodes.PARTIAL_CONTENT) {
            return Reason.ONE_REQUEST;
        }
        if (request.fields().contains("Sec-Purpose") && status != StatusCodes.OK) {
            // The origin may have declined a prefetch, and that response must not be served to
            // other clients.
            return Reason.ONE_REQUEST;
        }
        if (CacheControl.ofRequest(request.fields()).noStore()) {
            return Reason.REQUEST_NO_STORE;
        }
        if (status < StatusCodes.OK) {
            return Reason.INTERIM;
        }
        if (status == StatusCodes.PARTIAL_CONTENT) {
            return Reason.PARTIAL;
        }
        if (StatusCodes.answersOneRequest(status)) {
            return Reason.ONE_REQUEST;
        }
        return null;
    }

    /**
     * Returns whether a response is a live stream, such as server-sent events or MJPEG, which would
     * be useless to replay later.
     */
    public static boolean isStream(Fields fields) {
        String type = Tokens.lower(Objects.requireNonNullElse(fields.first("Content-Type"), ""));
        return type.startsWith(EVENT_STREAM) || type.startsWith("multipart/x-mixed-replace");
    }

    private static @Nullable Reason forbiddenByLifetime(
            ResponseHead response, CacheControl.Response directives, Freshness freshness) {
        if (response.fields().contains(Reason.DEGRADED.field())) {
            return Reason.DEGRADED;
        }
        boolean cacheable =
                (freshness.source() != Freshness.Source.HEURISTIC
                                && freshness.source() != Freshness.Source.NONE)
                        || directives.isPublic()
                        || StatusCodes.isHeuristicallyCacheable(response.status());
        if (!cacheable) {
            return Reason.STATUS;
        }
        Fields fields = response.fields();
        return isEverFresh(freshness) || fields.contains("ETag") || fields.contains("Last-Modified")
                ? null
                : Reason.NOT_REUSABLE;
    }

    /** Returns whether the origin or the route has declared a response reusable. */
    public static boolean hasStatedLifetime(Freshness freshness) {
        return !freshness.source().isAssumed() && isEverFresh(freshness);
    }

    /** Returns whether a response has a period in which it may be served without revalidation. */
    public static boolean isEverFresh(Freshness freshness) {
        return freshness.freshnessLifetimeMillis() > 0 && !freshness.alwaysValidate();
    }

    /**
     * Returns the headers to store. This removes the headers that RFC 9111 §3.1 excludes, adds any
     * implied names to Vary, and adds a Date header if it is missing (RFC 9110 §6.6.1).
     */
    private static Fields fieldsToStore(
            ResponseHead response, ResponseTimes responseTimes, StorePolicy policy) {
        Fields.Builder kept = HopByHop.endToEnd(response.fields()).toBuilder().remove("Age");
        if (policy.setCookieFor(response.fields()) == StorePolicy.SetCookie.STRIP) {
            kept.remove("Set-Cookie");
        }
        long now = responseTimes.wallMillis();
        if (HttpDate.parse(response.fields(), "Date", now) == HttpDate.INVALID) {
            kept.set("Date", HttpDate.format(now));
        }
        return VaryKey.withAllNames(kept.build());
    }
}
