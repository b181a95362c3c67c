package io.neurocache.edge.cache.inspection;

import io.neurocache.base.Crawlers;
import io.neurocache.edge.cache.inspection.ReadingCall.Plan;
import io.neurocache.edge.cache.inspection.Render.Exact;
import io.neurocache.edge.cache.inspection.Render.Outline;
import io.neurocache.edge.cache.inspection.RenderHistory.Sample;
import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.cache.upstream.ServedRange;
import io.neurocache.edge.http.Cookies;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.rules.AbsoluteUrl;
import io.neurocache.edge.http.rules.Browsers;
import io.neurocache.edge.http.rules.GuestPages;
import io.neurocache.edge.http.rules.KeyFields;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.SharingRules;
import io.neurocache.edge.http.rules.SharingTerms;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.http.rules.Witness;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.PageProblems;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides about the {@link Label} of one response. A {@link ReadingCall} first calls {@link
 * #begin}, and then {@link #labeled} and {@link #read} in either order.
 *
 * <p>A page or an image <i>needs proof</i> if nobody has given it a lifetime, unless it has the
 * marks of its application. The answer to the node's own request is rejected for the first of these
 * reasons that applies:
 *
 * <ol>
 *   <li>It is a possible guest page whose URL has a query that may do something.
 *   <li>It is a page without the marks that its application is known to have.
 *   <li>It is a page that has been cut off, or that the node could not read to its end.
 *   <li>It is a page that needs proof, sets a cookie and has a form that writes.
 *   <li>It fails its {@link Proof}, or the {@link OutlineCheck} if it needs none.
 * </ol>
 *
 * <p>A visitor's response is never stored if its lifetime is a guess, but it makes the node send
 * its own request. It gets the verdict on the URL's latest renders as its label, so that the node
 * does not keep asking for a page that it would reject.
 *
 * <p>A redirect to its own cache key is rejected whoever has requested it.
 */
final class Inspection {
    private static final Duration GUEST_HOLD_TIME = Duration.ofMillis(100);
    private static final int GUEST_HOLD_BYTES = 128 << 10;
    private static final int MAX_COOKIES = 64;

    private final PageInspector inspector;
    private final RenderHistory history;
    private final PageProblems problems;
    private final CallWrapper.Request request;
    private final Route route;
    private final boolean isOwn;

    /** The cache key together with the route, whose settings may change the response. */
    private final String urlKey;

    private final long startNanos;

    /** Whether the request has been given the query of its cache key. */
    private boolean hasQueryOfKey;

    /** Identifies the variant of the URL that the request selects. */
    private String key = "";

    private ResponseHead received = new ResponseHead(200, Fields.EMPTY);

    /** The length of the whole body even if only a range is sent, or -1 if it is unknown. */
    private long length;

    private boolean mayBeGuestPage;

    /** Compares the node's renders. Most responses need no proof, so it is created on demand. */
    private @Nullable Proof proof;

    /** The terms on which the response would be shared, or null if it is not cacheable. */
    private @Nullable SharingTerms terms;

    /** The label, or null while it depends on a visitor's body or on the node's second render. */
    private @Nullable Label label = Label.NONE;

    Inspection(PageInspector inspector, CallWrapper.Request request, Route route) {
        this.inspector = inspector;
        this.history = inspector.history;
        this.problems = inspector.problems;
        this.request = request;
        this.route = route;
        this.isOwn = request.caller().purpose() != Purpose.VISITOR;
        this.urlKey = route.identity() + request.key();
        this.startNanos = inspector.clock.nanoTime();
    }

    /**
     * Returns whether the origin gets another query than the node's, such as a campaign's. That
     * cannot be told after a rewrite, which may have added parameters.
     */
    private boolean hasOtherQuery() {
        return !hasQueryOfKey
                && route.rewrite() == null
                && !queryOf(request.head().target()).equals(queryOf(url().target()));
    }

    private static String queryOf(String url) {
        int start = url.indexOf('?');
        return start < 0 ? "" : url.substring(start);
    }

    /**
     * Returns the request to send. Many pages repeat their own URL, so the visitor who is to
     * confirm the node's answer gets the page without the parameters that the cache key ignores, as
     * the visitors of its copy will.
     */
    RequestHead comparable() {
        RequestHead head = request.head();
        if (!hasOtherQuery()
                || request.isForCache()
                || !Browsers.haveSent(head.fields())
                || PageInspector.hasSession(head, route)
                || !history.isUnconfirmed(variantKey())) {
            return head;
        }
        hasQueryOfKey = true;
        return head.withTarget(head.target().split("\\?", 2)[0] + queryOf(url().target()));
    }

    /** Returns whether the URL may stay out of the cache unless this response can be read. */
    boolean mustRead() {
        return (isForGuest() && route.mayRefreshQueryOf(request.key())) || isInDoubt();
    }

    private boolean isInDoubt() {
        return history.isInDoubt(urlKey);
    }

    private boolean isForGuest() {
        return route.storePolicy().sharesGuestPages()
                && PageInspector.isGuest(request.head(), route);
    }

    /** Returns how much of a response's body to read, or null if its headers are enough. */
    @Nullable Plan begin(ResponseHead head, long bodyLength) {
        received = head;
        label = Label.NONE;
        if (request.isFromPeer().getAsBoolean() && !mayImproveOnPeer()) {
            label = labelOfPeer();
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
        if (!findTerms(new ResponseHead(200, head.fields()))) {
            label = Label.of(Reason.QUERY);
            notePage(Reason.QUERY, route.unlistedParameters(request.key()));
            return null;
        }
        boolean isWhole =
                request.head().method().equals("GET") && range.from() == 0 && range.end() == length;
        return isOwn ? planForNode(isWhole) : planForVisitor(isWhole);
    }

    /**
     * Some visitors' requests go straight to the origin, such as those of signed-in visitors. This
     * node may therefore have a confirmation that the peer lacks, but it overrules nothing else.
     */
    private boolean mayImproveOnPeer() {
        Label ofPeer = labelOfPeer();
        return isOwn
                && (ofPeer.lacksConfirmation() || (ofPeer.isForeign() && received.status() == 200));
    }

    private Label labelOfPeer() {
        return request.isFromPeer().getAsBoolean() ? Label.in(received.fields()) : Label.NONE;
    }

    /**
     * Returns whether a response is neither a page nor an image, and has caching headers of its
     * own. Such misses are the most common, and their stored copy is all the reference they need.
     */
    private boolean isPlainFile() {
        return received.fields().contains("Cache-Control")
                && !isPage()
                && !isImage()
                && !isInDoubt();
    }

    /**
     * Finds the terms and the variant of a response, or returns false if its query rules it out.
     */
    private boolean findTerms(ResponseHead whole) {
        boolean isCandidate = isForGuest() && GuestPages.isCandidate(whole);
        boolean isRuledOut =
                isCandidate
                        && !route.mayRefreshQueryOf(request.key())
                        && !SharingRules.hasToken(url().target());
        mayBeGuestPage = isCandidate && !isRuledOut && isReadable();
        SharingRules.Decision decision =
                decide((mayBeGuestPage ? Label.GUEST_PAGE : Label.NONE).applyTo(whole));
        terms = decision.terms();
        if (isRuledOut && (terms == null || isGuess())) {
            return false;
        }
        if (terms != null && !isOwn) {
            history.setVaried(urlKey, VaryKey.nominated(decision.fields()));
        }
        key = terms == null ? urlKey : variantKey();
        return true;
    }

    private SharingRules.Decision decide(ResponseHead response) {
        long now = inspector.clock.millis();
        AbsoluteUrl url = url();
        return SharingRules.decide(
                Sender.ANONYMOUS,
                new RequestHead("GET", url.scheme(), url.authority(), url.target(), Fields.EMPTY),
                response,
                new ResponseTimes(now, now, inspector.clock.wallMillis()),
                route.storePolicy());
    }

    /**
     * Identifies the request's variant, so that a visitor confirms no page of another language or
     * format. The visitors' Vary header counts for the node too, because a firewall's page has
     * none.
     */
    private String variantKey() {
        Fields sent = route.filterCookies(request.head().fields());
        return urlKey + VaryKey.identify(history.varied(urlKey), sent);
    }

    /** A part is not judged, because it is either fetched again whole or is of a large file. */
    private @Nullable Plan planForNode(boolean isWhole) {
        if (!isWhole || (terms == null && !(isPage() && route.marks() != null))) {
            return null;
        }
        if (needsBody()) {
            label = Label.of(Reason.INCOMPLETE);
            return new Plan(
                    Body.kept(new byte[0]), bytesToRead(), bytesToRead(), ReadingCall.MAX_TIME);
        }
        label = judge(unread());
        return null;
    }

    private boolean needsBody() {
        return isPage() || (isImage() && (isGuess() || isReadable()));
    }

    private int bytesToRead() {
        return isPage() || isGuess()
                ? BodyReader.MAX_BYTES
                : BodyReader.bytesForOutline(received.fields());
    }

    private Sample unread() {
        return new Sample(BodyReader.unread(received.fields(), length), null, Label.NONE);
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
            if (isGuess() && !expectsMarks()) {
                Label known = labelOfVisit();
                label = known.defect() == null ? Label.of(Reason.UNCONFIRMED) : known;
            }
            return null;
        }
        if (!isWhole || !needsBody()) {
            history.visitorGot(key, Witness.READER, unread());
            return null;
        }
        label = null;
        return planToConfirm();
    }

    private @Nullable Plan planToConfirm() {
        if (mayBeGuestPage) {
            return new Plan(
                    Body.kept(new byte[0]), bytesToRead(), GUEST_HOLD_BYTES, GUEST_HOLD_TIME);
        }
        boolean isHashed = isImage() && isGuess() && !BodyReader.isGzip(received.fields());
        return isHashed || isReadable()
                ? new Plan(
                        isHashed ? Body.hashed() : Body.kept(new byte[0]),
                        bytesToRead(),
                        0,
                        Duration.ZERO)
                : null;
    }

    /**
     * Returns whether a visitor's response shows what the node should get. Origins often treat bots
     * like the node, so only a browser confirms a page that needs proof. A page with marks needs no
     * such caution, because a challenge would lack them.
     */
    private boolean mayConfirm(boolean isWhole) {
        Fields sent = request.head().fields();
        if (isPage() && (!isWhole || expectsMarks())) {
            return isWhole;
        }
        if (isGuess() && (isPage() || (isImage() && !isWhole))) {
            return isWhole && Browsers.haveSent(sent);
        }
        return !Crawlers.matches(Objects.requireNonNullElse(sent.first("User-Agent"), ""));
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
                || decide(Label.NONE.applyTo(received)).terms() == null) {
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
     * Examines as much of the body as has been collected.
     *
     * @param isComplete whether that is the whole body
     */
    void read(Body body, boolean isComplete) {
        var reader = new BodyReader(route, received.fields(), body);
        if (isPage() && route.marks() != null) {
            inspector.marks.learn(route.site(), !isOwn, reader.hasMarks());
        }
        // Any other response was too slow, for which its visitor may be to blame.
        boolean isRead = isComplete || body.size() == bytesToRead();
        if (expectsMarks() && !reader.hasMarks()) {
            label = isOwn ? Label.of(Reason.UNMARKED) : label;
        } else if (isOwn && (isRead || isPage())) {
            label = judge(sample(reader, isComplete));
        } else if (!isOwn && isRead) {
            visitorGot(sample(reader, isComplete));
        }
        if (isPage() && isGuess()) {
            report(history.verdict(key));
        }
    }

    /** Returns whether the response that has been read must be dropped and requested again. */
    boolean wantsSecondRender() {
        return isOwn && label == null;
    }

    private Sample sample(BodyReader reader, boolean isComplete) {
        if (isPage() && (!isComplete || reader.isCutOff())) {
            return reader.defective(Reason.INCOMPLETE);
        }
        if (!isGuess() || reader.hasMarks()) {
            return new Sample(reader.outline(length), null, Label.NONE);
        }
        if (!isPage()) {
            return reader.exactImage(isComplete ? 0 : length);
        }
        List<String> actions = reader.formActions(url());
        if (!actions.isEmpty()) {
            notePage(Reason.FORM, actions);
            return reader.defective(Reason.FORM);
        }
        List<String> cookies = cookiesThatMatter();
        boolean hasSameCookie = history.verdict(key).defect() == Reason.SET_COOKIE;
        notePage(
                hasSameCookie ? Reason.SAME_COOKIE : null,
                cookies.stream().map(Cookies::name).toList());
        return reader.exactPage(cookies, inspector.clock.wallMillis());
    }

    /**
     * Returns the cookies that the response sets, and that may be a referral if they never vary.
     */
    private List<String> cookiesThatMatter() {
        if (route.storePolicy().setCookie() == StorePolicy.SetCookie.STRIP) {
            return List.of();
        }
        return received.fields().all("Set-Cookie").stream()
                .filter(line -> !Cookies.isDeletion(line, inspector.clock.wallMillis()))
                .map(Cookies::pairOf)
                .filter(pair -> !KeyFields.isLanguage(pair))
                .filter(pair -> !route.cookieFilter().isDeclaredHarmless(Cookies.name(pair)))
                .limit(MAX_COOKIES)
                .toList();
    }

    /**
     * Counts a browser's view of a page, and what keeps that page out of the cache, if anything.
     */
    private void notePage(@Nullable Reason obstacle, List<String> names) {
        if (!isOwn && Browsers.haveSent(request.head().fields())) {
            problems.pageRead(route.site(), url().target(), obstacle, names);
        }
    }

    private void visitorGot(Sample sample) {
        // A page for another query, or from before the node's answer, may differ for that reason.
        if (sample.render() instanceof Exact
                && (hasOtherQuery() || history.isAnsweredAfter(key, startNanos))
                && (route.isObserved() || history.setsAside(key, sample.render()))) {
            return;
        }
        Witness witness =
                sample.render() instanceof Exact
                        ? Witness.of(request.head().fields(), request.key(), received.fields())
                        : Witness.READER;
        // In observe mode, a visitor's response stands in for the answer to the node's own request.
        Render before = history.lastRender(key);
        if (route.isObserved()
                && before != null
                && !sample.render().matches(before)
                && !history.awaitsVisitor(key)
                && history.verdict(key).equals(Label.NONE)) {
            var _ = history.reject(key, sample);
        } else {
            history.visitorGot(key, witness, sample);
        }
    }

    /** Judges the answer to the node's own request, or returns null to ask for a second render. */
    private @Nullable Label judge(Sample sample) {
        if (terms == null) {
            return Label.NONE;
        }
        Label ifProven = mayBeGuestPage ? Label.GUEST_PAGE : Label.NONE;
        Label result =
                switch (sample.render()) {
                    case Render _ when sample.defect().defect() != null ->
                            history.reject(key, sample);
                    case Exact exact -> {
                        proof =
                                proof == null
                                        ? new Proof(history, request, route, labelOfPeer())
                                        : proof;
                        yield proof.judge(key, sample, exact, ifProven);
                    }
                    case Outline outline -> {
                        Label found =
                                new OutlineCheck(history, request, route)
                                        .judge(key, sample, outline);
                        yield found.equals(Label.NONE) ? ifProven : found;
                    }
                };
        if (result != null) {
            history.answered(urlKey, result);
            if (result.defect() == null) {
                problems.accepted(route.site(), request.key());
            }
        }
        return result;
    }

    /** Returns the response's head with its label, given as much of the body as was held back. */
    ResponseHead labeled(Body start) {
        Label result = label;
        if (result == null) {
            result = isGuess() ? labelOfVisit() : Label.NONE;
            if (mayBeGuestPage && result.defect() == null) {
                boolean hasForm =
                        !new BodyReader(route, received.fields(), start)
                                .formActions(url())
                                .isEmpty();
                result =
                        hasForm
                                ? Label.of(Reason.FORM)
                                : Label.GUEST_PAGE.with(result.difference());
            }
        }
        return result.applyTo(received);
    }

    /**
     * Returns the label of a visitor's response, which follows from the URL's latest renders. If
     * only the node gets another page, that response remains cacheable, so that the node tries
     * again.
     */
    private Label labelOfVisit() {
        Label verdict = history.verdict(key);
        if (route.isObserved()) {
            return verdict.equals(Label.NONE) && history.awaitsVisitor(key)
                    ? Label.of(Reason.UNCONFIRMED)
                    : verdict;
        }
        return verdict.lacksConfirmation() ? Label.NONE.with(verdict.difference()) : verdict;
    }

    private void report(Label verdict) {
        Reason defect = verdict.defect();
        if (defect == Reason.INCOMPLETE
                || defect == Reason.RANDOM_VALUE
                || (defect == Reason.UNLIKE_VISITORS && !verdict.difference().first().isEmpty())) {
            problems.rejected(route.site(), request.key(), verdict);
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

    private AbsoluteUrl url() {
        return AbsoluteUrl.ofKey(request.key());
    }
}
