package io.neurocache.edge.cache.inspection;

import io.neurocache.base.Crawlers;
import io.neurocache.edge.cache.inspection.ReadingCall.Plan;
import io.neurocache.edge.cache.inspection.RenderHistory.Sample;
import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.cache.upstream.ServedRange;
import io.neurocache.edge.cache.upstream.StaleCopy;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.AbsoluteUrl;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.GuestPages;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.SharingRules;
import io.neurocache.edge.http.rules.SharingTerms;
import io.neurocache.edge.http.rules.Storability.Reason;
import io.neurocache.edge.model.config.Prefetch;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.PageProblems;
import io.neurocache.edge.model.insight.PageProblems.Session;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides about the {@link Label} of one response. A {@link ReadingCall} first calls {@link
 * #begin}, and then {@link #labeled} and {@link #read} in either order.
 *
 * <p>The answer to the node's own request is rejected for the first of these reasons that applies:
 *
 * <ol>
 *   <li>It is a page without the marks that its application is known to have.
 *   <li>It is a page that has been cut off, or that the node could not read to its end.
 *   <li>It is a possible guest page with a form that may need its session.
 *   <li>It matches neither the last response that visitors got nor the stored copy. For a guest
 *       page, a match includes its random values.
 * </ol>
 *
 * <p>A visitor's response is never stored if its lifetime is a guess, but it makes the node send
 * its own request. It gets the defect of the URL's latest render as its label, so that the node
 * does not keep asking for a page that it would reject.
 *
 * <p>A redirect to its own cache key is rejected whoever has requested it.
 */
final class Inspection {
    private static final Duration GUEST_HOLD_TIME = Duration.ofMillis(100);
    private static final int GUEST_HOLD_BYTES = 128 << 10;

    private final PageInspector inspector;
    private final RenderHistory history;
    private final PageProblems problems;
    private final CallWrapper.Request request;
    private final Route route;
    private final boolean isOwn;

    /** The cache key together with the route, whose settings may change the response. */
    private final String key;

    private ResponseHead received = new ResponseHead(200, Fields.EMPTY);

    /** The length of the whole body even if only a range is sent, or -1 if it is unknown. */
    private long length;

    private boolean mayBeGuestPage;

    /** The terms on which the response would be shared, or null if it is not cacheable. */
    private @Nullable SharingTerms terms;

    /** The label, or null while it depends on how much of a visitor's response is held back. */
    private @Nullable Label label = Label.NONE;

    Inspection(PageInspector inspector, CallWrapper.Request request, Route route) {
        this.inspector = inspector;
        this.history = inspector.history;
        this.problems = inspector.problems;
        this.request = request;
        this.route = route;
        this.isOwn = request.caller().purpose() != Purpose.VISITOR;
        this.key = route.identity() + request.key();
    }

    /** Returns whether the URL may stay out of the cache unless this response can be read. */
    boolean mustRead() {
        return isForGuest() || history.isInDoubt(key);
    }

    private boolean isForGuest() {
        return route.storePolicy().sharesGuestPages()
                && PageInspector.isGuest(request.head(), route);
    }

    /** Returns how much of a response's body to read, or null if its headers are enough. */
    @Nullable Plan begin(ResponseHead head, long bodyLength) {
        received = head;
        Label ofPeer = Label.in(head.fields());
        if (request.isFromPeer().getAsBoolean() && !(isOwn && ofPeer.lacksConfirmation())) {
            // A signed-in visitor's request goes straight to the origin, as do some others. This
            // node may therefore be able to confirm what the peer could not, but nothing else.
            label = ofPeer;
            noteGuestPage(ofPeer);
            return null;
        }
        if (AbsoluteUrl.isRedirect(head)) {
            label = judgeRedirect();
            return null;
        }
        if (!isOwn && isPlainFile()) {
            return null;
        }
        RequestHead get = request.head().withMethod("GET");
        ServedRange range = ServedRange.of(get, head, bodyLength);
        if (range == null) {
            return null;
        }
        length = range.length();
        var whole = new ResponseHead(200, head.fields());
        mayBeGuestPage = isForGuest() && GuestPages.isCandidate(whole) && isReadable();
        terms = termsOf((mayBeGuestPage ? Label.GUEST_PAGE : Label.NONE).applyTo(whole));
        boolean isWhole =
                request.head().method().equals("GET") && range.from() == 0 && range.end() == length;
        return isOwn ? planForNode(isWhole) : planForVisitor(isWhole);
    }

    /**
     * Returns whether a response is neither a page nor an image, and has caching headers of its
     * own. Such misses are the most common, and their stored copy is all the reference they need.
     */
    private boolean isPlainFile() {
        return received.fields().contains("Cache-Control")
                && !isPage()
                && !isImage()
                && !history.isInDoubt(key);
    }

    /** A part is not judged, because it is either fetched again whole or is of a large file. */
    private @Nullable Plan planForNode(boolean isWhole) {
        if (!isWhole || (terms == null && !(isPage() && route.marks() != null))) {
            return null;
        }
        if (isPage() || (isImage() && isReadable())) {
            label = Label.of(Reason.INCOMPLETE);
            int bytes = BodyReader.bytesToRead(received.fields());
            return new Plan(bytes, bytes, ReadingCall.MAX_TIME);
        }
        label = judge(BodyReader.unread(received.fields(), length));
        return null;
    }

    private @Nullable Plan planForVisitor(boolean isWhole) {
        if (terms == null) {
            // The label lets the rules name what else keeps the page out of the cache.
            label = mayBeGuestPage ? Label.GUEST_PAGE : Label.NONE;
            return null;
        }
        if (!terms.includesSignedIn() && PageInspector.hasSession(request.head(), route)) {
            return null;
        }
        if (!mayConfirm(isWhole)) {
            label = isGuess() && !expectsMarks() ? Label.of(Reason.UNCONFIRMED) : Label.NONE;
            return null;
        }
        if (!isPage() && !(isImage() && isWhole && isReadable())) {
            history.visitorGot(key, BodyReader.unread(received.fields(), length), isFromReader());
            return null;
        }
        label = null;
        int bytes = BodyReader.bytesToRead(received.fields());
        if (mayBeGuestPage) {
            return new Plan(bytes, GUEST_HOLD_BYTES, GUEST_HOLD_TIME);
        }
        return isReadable() ? new Plan(bytes, 0, Duration.ZERO) : null;
    }

    /**
     * Returns whether a visitor's response shows what the node should get. Origins often treat bots
     * and hotlinks like the node. A known crawler's response therefore does not count, and a
     * script's or a hotlink's only until an ordinary reader has been seen. A page with marks needs
     * no such caution, because a challenge would lack them.
     *
     * <p>Many quiet pages are known only from crawlers. Where pages are kept warm, a crawler's
     * response therefore counts if readers and the node get the same pages of the site, and it
     * {@linkplain #isGenuine has their layout}.
     */
    private boolean mayConfirm(boolean isWhole) {
        if (isPage() && (!isWhole || expectsMarks())) {
            return isWhole;
        }
        if (isFromCrawler()) {
            return mayBeGuestPage
                    && route.get(RouteKey.PREFETCH) == Prefetch.WARM
                    && !history.hasReader(key)
                    && history.layout(route.site()) != null;
        }
        return isFromReader() || !history.hasReader(key);
    }

    private boolean isFromCrawler() {
        return Crawlers.matches(userAgent());
    }

    /** Returns whether a visitor's response, which {@link #mayConfirm}, is what it seems to be. */
    private boolean isGenuine(Render render) {
        Render.Page layout = history.layout(route.site());
        return !isFromCrawler() || expectsMarks() || (layout != null && layout.hasLayoutOf(render));
    }

    /** Returns whether a browser has sent the request, and for an image, from the site's pages. */
    private boolean isFromReader() {
        if (!isImage()) {
            return userAgent().startsWith("Mozilla/");
        }
        Fields sent = request.head().fields();
        String referrer = sent.first("Referer");
        AbsoluteUrl page = referrer == null ? null : url().resolve(referrer);
        return (page != null && page.host().equals(url().host()))
                || String.valueOf(sent.first("Sec-Fetch-Site")).startsWith("same-");
    }

    private String userAgent() {
        return Objects.requireNonNullElse(request.head().fields().first("User-Agent"), "");
    }

    private @Nullable SharingTerms termsOf(ResponseHead response) {
        long now = inspector.clock.millis();
        AbsoluteUrl url = url();
        return SharingRules.decide(
                        Sender.ANONYMOUS,
                        new RequestHead(
                                "GET", url.scheme(), url.authority(), url.target(), Fields.EMPTY),
                        response,
                        new ResponseTimes(now, now, inspector.clock.wallMillis()),
                        route.storePolicy())
                .terms();
    }

    /**
     * Rejects a redirect whose target has the same cache key. The cache would answer the request
     * for that target with the same redirect.
     */
    private Label judgeRedirect() {
        AbsoluteUrl url = url();
        AbsoluteUrl target = url.redirectedBy(received);
        if (target == null) {
            return Label.NONE;
        }
        AbsoluteUrl next =
                target.isSameOrigin(url)
                        ? new AbsoluteUrl(url.scheme(), url.authority(), target.target())
                        : target;
        if (!route.pageKey(next.scheme(), next.authority(), next.target()).equals(request.key())
                || termsOf(Label.NONE.applyTo(received)) == null) {
            return Label.NONE;
        }
        Label loop = Label.of(Reason.REDIRECT_LOOP);
        // A redirect that only removes ignored parameters leads to a URL that can be cached.
        if (!next.equals(url)) {
            problems.rejected(route.site(), request.key(), loop);
        }
        return loop;
    }

    /**
     * Examines the body.
     *
     * @param body as much of the encoded body as has been collected
     * @param isComplete whether that is the whole body
     */
    void read(byte[] body, boolean isComplete) {
        BodyReader reader = reader(received.fields(), body);
        if (isPage() && route.marks() != null) {
            inspector.marks.learn(route.site(), !isOwn, reader.hasMarks());
        }
        Sample sample = reader.sample(length, isComplete);
        if (isOwn) {
            label =
                    expectsMarks() && !reader.hasMarks()
                            ? Label.of(Reason.UNMARKED)
                            : judge(sample);
        } else if (!isGenuine(sample.render())) {
            label = Label.of(Reason.UNCONFIRMED);
        } else if (isComplete || body.length == BodyReader.bytesToRead(received.fields())) {
            // Any other response was too slow, for which its visitor may be to blame.
            history.visitorGot(key, sample, isFromReader() && (!isFromCrawler() || expectsMarks()));
        }
        if (mayBeGuestPage) {
            label = guestLabel(Objects.requireNonNullElseGet(label, this::defectOfVisit), reader);
        }
        if (isGuess()) {
            report(history.defect(key));
        }
    }

    private BodyReader reader(Fields response, byte[] body) {
        return new BodyReader(
                route, url(), request.head().target(), response, body, mayBeGuestPage);
    }

    /** Judges the answer to the node's own request. */
    private Label judge(Sample sample) {
        if (terms == null) {
            return Label.NONE;
        }
        boolean showsLayout = mayBeGuestPage && history.hasReader(key);
        if (!sample.defect().equals(Label.NONE) || !isConfirmed(sample.render())) {
            if (showsLayout && sample.defect().equals(Label.NONE)) {
                history.suspect(route.site());
            }
            return history.reject(key, variant(), sample);
        }
        if (showsLayout) {
            history.setLayout(route.site(), sample.render());
        }
        history.accept(key, sample.render());
        problems.accepted(route.site(), request.key());
        return Label.NONE;
    }

    /** Returns whether a render matches something that visitors have got. */
    private boolean isConfirmed(Render render) {
        Render reference = history.reference(key);
        if (matches(render, reference) || matches(render, history.reference(variant()))) {
            return true;
        }
        Render stored = storedRender();
        if (stored != null) {
            return render.matches(stored);
        }
        // An operator's prefetch and a read-ahead are for URLs that nobody has visited.
        Purpose purpose = request.caller().purpose();
        boolean isUnvisited = purpose == Purpose.PREFETCH || purpose == Purpose.READ_AHEAD;
        return reference == null
                && switch (render) {
                    case Render.Other _ -> true;
                    case Render.Image _ -> isUnvisited;
                    case Render.Page page -> page.hasMarks() || (isUnvisited && !mayBeGuestPage);
                };
    }

    private static boolean matches(Render render, @Nullable Render reference) {
        return reference != null && render.matches(reference);
    }

    /** Identifies the node's own request, which has only the headers that select its variant. */
    private String variant() {
        var headers = new StringBuilder();
        request.head().fields().forEach((name, value) -> headers.append(name).append(value));
        return key + ' ' + headers.toString().hashCode();
    }

    /**
     * Returns the fingerprint of the stored copy, which outlasts a restart. Returns null if there
     * is no copy, or if it is a page that cannot be read at once.
     */
    private @Nullable Render storedRender() {
        StaleCopy copy = request.copy();
        if (copy == null || copy.stored().status() != 200) {
            return null;
        }
        Fields fields = copy.stored().fields();
        byte[] start =
                BodyReader.isReadable(fields)
                        ? copy.startIfLoaded(BodyReader.bytesToRead(fields))
                        : null;
        if (start != null) {
            return reader(fields, start)
                    .sample(copy.contentLength(), /* isComplete= */ true)
                    .render();
        }
        return MediaTypes.isHtml(fields)
                ? null
                : BodyReader.unread(fields, copy.contentLength()).render();
    }

    /**
     * Returns the response's head with its label.
     *
     * @param start as much of the encoded body as has been held back
     */
    ResponseHead labeled(byte[] start) {
        Label result = label;
        if (result == null) {
            result = isGuess() ? defectOfVisit() : Label.NONE;
            if (mayBeGuestPage) {
                result = guestLabel(result, reader(received.fields(), start));
            }
        }
        return result.applyTo(received);
    }

    /**
     * Returns the defect of the URL's latest render. In observe mode, a visitor's response stands
     * in for the node's, so it must not be stored either if it differs from the one before.
     */
    private Label defectOfVisit() {
        Label defect = history.defect(key);
        return defect.equals(Label.NONE) && route.isObserved() && history.isInDoubt(key)
                ? Label.of(Reason.UNCONFIRMED)
                : defect;
    }

    /** Returns the label of a possible guest page, given the defect that is already known. */
    private Label guestLabel(Label defect, BodyReader page) {
        problems.pageRead(route.site(), url().target(), page.formActions(), page.session());
        boolean needsCookie = page.session() == Session.COOKIE_AND_TOKEN;
        if (!defect.equals(Label.NONE)) {
            return defect;
        }
        if (!page.formActions().isEmpty()) {
            return Label.of(Reason.FORM);
        }
        if (needsCookie && problems.passesTokenPages(route.site())) {
            return Label.of(Reason.CSRF_TOKEN);
        }
        return needsCookie ? Label.GUEST_PAGE_WITH_TOKEN : Label.GUEST_PAGE;
    }

    /** A guest's write comes to this node even if a peer has read the page that sent it. */
    private void noteGuestPage(Label ofPeer) {
        if (ofPeer.equals(Label.GUEST_PAGE_WITH_TOKEN)) {
            problems.pageRead(route.site(), url().target(), List.of(), Session.COOKIE_AND_TOKEN);
        }
    }

    private void report(Label defect) {
        if (defect.defect() == Reason.INCOMPLETE || defect.defect() == Reason.RANDOM_VALUE) {
            problems.rejected(route.site(), request.key(), defect);
        }
    }

    private boolean expectsMarks() {
        return isPage()
                && route.marks() != null
                && (route.isRecognizedByMarks() || !inspector.marks.areAbsent(route.site()));
    }

    private boolean isGuess() {
        return terms != null && terms.storedFrom() == Sender.NODE;
    }

    private boolean isPage() {
        return MediaTypes.isHtml(received.fields());
    }

    private boolean isImage() {
        return BodyReader.isImage(received.fields());
    }

    private boolean isReadable() {
        return BodyReader.isReadable(received.fields());
    }

    /** Returns the public URL, which may differ from the one that the origin gets. */
    private AbsoluteUrl url() {
        String page = request.key();
        return new AbsoluteUrl(
                CacheKey.scheme(page), CacheKey.authority(page), CacheKey.target(page));
    }
}
