package io.neurocache.edge.cache.forms;

import io.neurocache.base.LruTable;
import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.client.ForwardingListener;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.AcceptEncoding;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Signatures;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.AbsoluteUrl;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.GuestPages;
import io.neurocache.edge.http.rules.StaticFiles;
import io.neurocache.edge.http.rules.Storability.Reason;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.insight.FormProblems;
import io.neurocache.edge.store.compression.GzipDecoder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;

/**
 * Reads the pages that may become {@link GuestPages}, and labels each one according to whether it
 * has a form. It also reports to {@link FormProblems} what an operator should know about forms.
 *
 * <p>The answer to the node's own request may be stored, so it counts as having a form unless all
 * of it has been read. A visitor's page is never stored, and only tells the node whether its own
 * request is worth sending. Its start is enough for that, so a streamed page is hardly delayed.
 */
public final class FormChecker implements CallWrapper {
    /** The size of the largest page that is read, both before and after it is decoded. */
    private static final int MAX_PAGE_BYTES = 2 << 20;

    /** The same limit for the part of a visitor's page that is read. */
    private static final int MAX_START_BYTES = 128 << 10;

    /** The statuses with which popular frameworks reject a write that lacks its CSRF token. */
    private static final Set<Integer> REJECTIONS = Set.of(400, 403, 419, 422);

    private final HoldingCall.Limits forNode =
            new HoldingCall.Limits(MAX_PAGE_BYTES, Duration.ofSeconds(20), new Semaphore(12 << 20));
    private final HoldingCall.Limits forVisitors =
            new HoldingCall.Limits(MAX_START_BYTES, Duration.ofMillis(100), new Semaphore(4 << 20));

    /** Whether the last visitor of each page got {@code no-store}. It is guarded by itself. */
    private final LruTable<Boolean> noStoreByKey = new LruTable<>(2 << 20);

    private final FormProblems problems;

    /** Creates a checker that reports what it sees to the given list of problems. */
    public FormChecker(FormProblems problems) {
        this.problems = problems;
    }

    @Override
    public OriginCall start(
            Request request,
            OriginListener listener,
            BiFunction<Request, OriginListener, OriginCall> send) {
        Route route = request.caller().route();
        if (route == null
                || route.storePolicy().sharing() != StorePolicy.Sharing.GUEST_PAGES
                || hasSession(request.head(), route)) {
            return send.apply(request, listener);
        }
        if (!request.head().isSafe() && !route.isObserved()) {
            return send.apply(
                    request, new GuestWrite(problems, route.site(), request.head(), listener));
        }
        if (!request.isPlainGet() || !route.storePolicy().sharesGuestPages()) {
            return send.apply(request, listener);
        }
        boolean isOwn = request.caller().purpose() != Purpose.VISITOR;
        HoldingCall.Judge judge = new PageJudge(request.head(), route, isOwn);
        var call = new HoldingCall(request.loop(), isOwn ? forNode : forVisitors, judge, listener);
        call.forwardTo(send.apply(request.with(readable(request.head())), call));
        return call;
    }

    /** Returns whether a request has a cookie that counts. */
    private static boolean hasSession(RequestHead request, Route route) {
        Fields counted = route.filterCookies(request.fields());
        return route.storePolicy().keyFields().removeFrom(counted).contains("Cookie");
    }

    /** Keeps the origin from sending a page in a coding that the node cannot decode. */
    private static RequestHead readable(RequestHead request) {
        boolean mayChange =
                AcceptEncoding.weight(request.fields(), AcceptEncoding.GZIP) > 0
                        && !StaticFiles.hasExtension(request.target())
                        && !Signatures.isSigned(request);
        return mayChange ? request.with(AcceptEncoding.NAME, AcceptEncoding.GZIP) : request;
    }

    /** Labels the page that one request gets. */
    private final class PageJudge implements HoldingCall.Judge {
        private final AbsoluteUrl url;
        private final Route route;
        private final boolean isOwn;

        PageJudge(RequestHead request, Route route, boolean isOwn) {
            this.url = AbsoluteUrl.of(request);
            this.route = route;
            this.isOwn = isOwn;
        }

        @Override
        public ResponseHead label(ResponseHead head, byte[] body, boolean isComplete) {
            Fields fields = head.fields();
            if (isChallenge(fields)) {
                return head.withFields(
                        fields.toBuilder().set(Reason.UNMARKED.field(), "?1").build());
            }
            String html =
                    GzipDecoder.startOfText(fields, body, isOwn ? MAX_PAGE_BYTES : MAX_START_BYTES);
            boolean isUnread = !isComplete || html.length() == MAX_PAGE_BYTES;
            return GuestPages.labeled(head, (isOwn && isUnread) || needsSession(fields, html));
        }

        /**
         * Returns whether the node got {@code no-store} where the last visitor did not, which is
         * how a firewall's challenge looks. A visitor's page is only remembered.
         */
        private boolean isChallenge(Fields response) {
            boolean hasNoStore = CacheControl.ofResponse(response).noStore();
            String key = route.pageKey(url.scheme(), url.authority(), url.target());
            synchronized (noStoreByKey) {
                if (!isOwn) {
                    noStoreByKey.put(key, hasNoStore, 0);
                }
                return hasNoStore && Boolean.FALSE.equals(noStoreByKey.get(key));
            }
        }

        private boolean needsSession(Fields response, String html) {
            List<String> actions =
                    FormFinder.actions(response, html).stream()
                            .distinct()
                            .map(action ->
                                    action.equals(FormProblems.ESSENTIAL) ? action : pathOf(action))
                            .filter(path -> !isIgnored(path))
                            .toList();
            problems.pageRead(route.site(), url.target(), actions, response.contains("Set-Cookie"));
            return !actions.isEmpty();
        }

        private boolean isIgnored(String path) {
            return !path.equals(FormProblems.ESSENTIAL)
                    && Glob.anyMatches(
                            route.get(RouteKey.IGNORE_FORMS), UrlPath.of(path).literal());
        }

        /** Returns the path of a form's action, or the page's own if the action is not valid. */
        private String pathOf(String action) {
            return Objects.requireNonNullElse(url.resolve(action), url).target().split("\\?", 2)[0];
        }
    }

    /** Watches for the application to reject a browser's write that came without a session. */
    private record GuestWrite(
            FormProblems problems, String site, RequestHead request, OriginListener next)
            implements ForwardingListener {
        @Override
        public void head(ResponseHead head, long bodyLength) {
            if (REJECTIONS.contains(head.status())) {
                String referrer = request.fields().first("Referer");
                AbsoluteUrl page =
                        referrer == null ? null : AbsoluteUrl.of(request).resolve(referrer);
                if (page != null) {
                    problems.writeRejected(site, page.target(), head.status());
                } else if (request.fields().contains("Sec-Fetch-Mode")) {
                    problems.writeRejected(site, "", head.status());
                }
            }
            next.head(head, bodyLength);
        }
    }
}
