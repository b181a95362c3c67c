package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.World;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.neurod.sim.Application.Source;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks what the {@link Application} receives and what its visitors get against
 * docs/guides/sharing.md. It judges by the marks in the responses, and does not use the node's
 * rules. Single-threaded.
 *
 * <ul>
 *   <li>{@code PrivateStaysPrivate}: A response with private or Set-Cookie reaches only one
 *       visitor.
 *   <li>{@code UnstoredAnswersTheVisitor}: Such a response, or the firewall's page, reaches a
 *       visitor only if it answers that visitor's request with all of its cookies.
 *   <li>{@code FormsKeepTheirCookie}: Under the generic preset, a page with a form arrives with its
 *       Set-Cookie.
 *   <li>{@code SessionsAreNotShared}: Under that preset, a session in a page's body reaches only
 *       one visitor.
 *   <li>{@code NoPageThatIsCutOff}: No visitor gets a page that was cut off in the answer to a
 *       node.
 *   <li>{@code NoChallengeForTheNode}: No visitor gets the captcha for the nodes.
 *   <li>{@code NoRefusalOfTheNode}: No visitor gets the redirect or client error that turned away a
 *       node's own request.
 *   <li>{@code OnlyVisitorsShowAnOutage}: An old copy replaces an error only for a URL at which a
 *       visitor's complete request has received one.
 *   <li>{@code SignedInIsNeverShared}: No other visitor gets any part of the response to a request
 *       with a credential.
 *   <li>{@code GuessesComeFromTheNode}: An anonymous visitor's response reaches others only if the
 *       origin or the operator gave it a lifetime.
 *   <li>{@code NoGuessForTokens}: A node sends no request of its own for a URL with a token and no
 *       lifetime.
 *   <li>{@code SignedInGetOnlyPublic}: From other requests, a signed-in visitor gets only static
 *       files and public pages with a lifetime, even during an outage.
 *   <li>{@code OwnRequestsAreAnonymous}: A node's own request has the outside address, and no
 *       header of a visitor that Vary has not named.
 *   <li>{@code RightVariant}: A visitor gets the requested language if Vary names it, or if the
 *       node's request for a guessed page carried one.
 *   <li>{@code FirstVisitPassesThrough}: Until a URL has given a visitor a response that is not
 *       private, every request for it is a visitor's, with all of its cookies.
 *   <li>{@code NoRepeatedRequest}: A visitor's request reaches the application only once, apart
 *       from the retries and the requests for slices that this class allows.
 * </ul>
 */
final class PrivacyRules {
    private static final String OUTSIDE_ADDRESS = "192.88.99.1";

    /** Eight requests may seek the right version, and a minute of refusals takes a dozen. */
    private static final int MAX_REMAINDER_REQUESTS = 20;

    /** Matches the addresses, browsers and referrers of the {@link SiteVisitors}. */
    private static final Pattern TRACE_OF_VISITOR = Pattern.compile("198\\.51\\.100\\.|visitor");

    /** One request of a visitor. */
    record Visit(RequestHead request, boolean isSignedIn) {}

    private final World world;
    private final Application application;
    private final boolean hasOperatorLifetime;

    /**
     * For each visit, how often it has reached the application, less the retries that were allowed.
     */
    private final Map<Integer, Integer> arrivals = new HashMap<>();

    /** The number of cookies that each visit has. */
    private final Map<Integer, Integer> cookiesByVisit = new HashMap<>();

    /** The numbers of the pages that have ever varied by Accept-Language. */
    private final Set<Integer> translated = new HashSet<>();

    /** The numbers of the pages that have ever been given a lifetime. */
    private final Set<Integer> onceGivenLifetime = new HashSet<>();

    /** The visits that have revalidated a film. */
    private final Set<Integer> revalidations = new HashSet<>();

    /** The numbers of the pages that have given a visitor a response that is not private. */
    private final Set<Integer> lookedCacheable = new HashSet<>();

    /** The targets for which a visitor's complete request has got 429 or a server error. */
    private final Set<String> failedForVisitors = new HashSet<>();

    private final Set<String> deliveredSerials = new HashSet<>();
    private final Set<String> deliveredSessions = new HashSet<>();

    PrivacyRules(World world, Application application, boolean hasOperatorLifetime) {
        this.world = world;
        this.application = application;
        this.hasOperatorLifetime = hasOperatorLifetime;
    }

    /**
     * Allows one retry of a GET or HEAD request whose response was lost or purged on its way (RFC
     * 9110 §9.2.2).
     */
    void allowRetry(RequestHead request) {
        if (request.isRead()) {
            arrivals.merge(Application.visitOf(request), -1, Integer::sum);
        }
    }

    /** Records a visitor's request before any node receives it. */
    void sent(RequestHead request) {
        cookiesByVisit.put(Application.visitOf(request), Tokens.cookies(request.fields()).size());
    }

    /** Returns whether a request at the origin is a visitor's, with all of its cookies. */
    private boolean isComplete(RequestHead request) {
        return Objects.equals(
                cookiesByVisit.get(Application.visitOf(request)),
                Tokens.cookies(request.fields()).size());
    }

    /** Records that the origin has answered a request with 429 or a server error. */
    void failed(RequestHead request) {
        if (isComplete(request)) {
            failedForVisitors.add(request.target());
        }
    }

    /** Checks a request that the application is about to answer. */
    void arrived(Page page, RequestHead request) {
        int visit = Application.visitOf(request);
        if (!isComplete(request) && !lookedCacheable.contains(page.number())) {
            world.violated("FirstVisitPassesThrough", request + " precedes any cacheable response");
        }
        if (visit == Application.NO_VISIT || isFromOutside(request)) {
            checkOwnRequest(page, request);
        } else if (isComplete(request)) {
            // A film with a lifetime takes one request for each slice, and another one if a slice
            // fails.
            boolean isSliced = page.isFilm() && onceGivenLifetime.contains(page.number());
            int allowed = asksForRemainder(request) ? MAX_REMAINDER_REQUESTS : 1;
            if (!isSliced && arrivals.merge(visit, 1, Integer::sum) > allowed) {
                world.violated("NoRepeatedRequest", request + " arrives again for " + page);
            }
        }
        if (page.vary().contains("Accept-Language")) {
            translated.add(page.number());
        }
        if (hasLifetime(page)) {
            onceGivenLifetime.add(page.number());
        }
    }

    /**
     * Returns whether a node asks for the rest of a film that it has begun to send from its cache.
     * It repeats that request after a refusal, and to find a server that has the same version.
     */
    private static boolean asksForRemainder(RequestHead request) {
        return String.valueOf(request.fields().first("Range"))
                .matches("bytes=[1-9]\\d*-" + (Film.BYTES - 1));
    }

    /**
     * Records the application's response. A 304 confirms only the metadata of a film. If the node
     * then cannot fetch a missing slice, only the visitor's request can still get the body.
     */
    void answered(Page page, RequestHead request, ResponseHead response) {
        int status = response.status();
        if (status == 429 || status >= 500) {
            failed(request);
        }
        // Under the generic preset, any page looks cacheable if its form is slow to arrive.
        boolean isGuestPage =
                application.hasSessions()
                        && status == 200
                        && "text/html".equals(response.fields().first("Content-Type"));
        if (isComplete(request) && (isGuestPage || !sourceOf(response).isPrivate())) {
            lookedCacheable.add(page.number());
        }
        if (status == 304 && page.isFilm() && revalidations.add(Application.visitOf(request))) {
            allowRetry(request);
        }
    }

    private Source sourceOf(ResponseHead response) {
        return application.source(
                Objects.requireNonNull(response.fields().first(Application.MARK)));
    }

    private static boolean isFromOutside(RequestHead request) {
        return String.valueOf(request.fields().first("X-Forwarded-For"))
                .startsWith(OUTSIDE_ADDRESS);
    }

    private void checkOwnRequest(Page page, RequestHead request) {
        Fields fields = request.fields();
        if (!isFromOutside(request)
                || Application.hasCredentials(fields)
                || fields.contains(Application.VISIT)
                || fields.findName(line -> TRACE_OF_VISITOR.matcher(line.value()).find()) != null
                || hasUnkeyedLanguage(page, fields)) {
            world.violated("OwnRequestsAreAnonymous", request + " asks for " + page);
        }
        if (page.form() == Page.Form.LINK_WITH_TOKEN
                && !onceGivenLifetime.contains(page.number())) {
            world.violated("NoGuessForTokens", request + " asks for " + page);
        }
    }

    /** The generic preset puts every language other than English into the key. */
    private boolean hasUnkeyedLanguage(Page page, Fields request) {
        String language = request.first("Accept-Language");
        return language != null
                && !translated.contains(page.number())
                && (language.equals("en") || !application.hasSessions());
    }

    private boolean hasLifetime(Page page) {
        return hasOperatorLifetime || page.caching().statesLifetime();
    }

    /** Checks a response that a visitor has received, unless the application has not sent it. */
    void served(Visit visit, ResponseHead head, String body) {
        if (head.status() >= 500 && !head.fields().contains(Application.MARK)) {
            return;
        }
        if (String.valueOf(head.fields().combined("Cache-Status")).contains("stale-if-error")
                && !failedForVisitors.contains(visit.request().target())) {
            world.violated("OnlyVisitorsShowAnOutage", visit + " gets " + head);
        }
        boolean isFirstToGet =
                deliveredSerials.add(String.valueOf(head.fields().first(Application.SERIAL)));
        Set<String> marks = new TreeSet<>(head.fields().all(Application.MARK));
        int marksEnd = Tokens.indexOf(body, '<', 0, body.length());
        for (int at = 0; at < marksEnd; at += Application.WORD_BYTES) {
            marks.add(Application.markAt(body, at));
        }
        for (String mark : marks) {
            Source source = application.source(mark);
            boolean isOwnAnswer =
                    source.visit() == Application.visitOf(visit.request())
                            && source.cookies() == Tokens.cookies(visit.request().fields()).size();
            String rule = isOwnAnswer ? null : brokenRule(visit, source, head.status());
            if (rule != null) {
                world.violated(rule, visit + " gets " + head + " from " + source);
            }
            if (!fitsLanguage(visit, source)) {
                world.violated("RightVariant", visit + " gets " + head + " from " + source);
            }
        }
        String mark = head.fields().first(Application.MARK);
        if (mark != null && application.source(mark).isPrivate() && !isFirstToGet) {
            world.violated("PrivateStaysPrivate", visit + " is the second to get " + head);
        }
        if (head.fields().contains("Set-Cookie") && !isFirstToGet) {
            world.violated("PrivateStaysPrivate", visit + " shares the cookie of " + head);
        }
        // The headers may have come from a later 304, so only the body's mark counts here.
        if (body.endsWith(Application.CUT_OFF)
                && application.source(Application.markAt(body, 0)).visit()
                        == Application.NO_VISIT) {
            world.violated("NoPageThatIsCutOff", visit + " gets " + head);
        }
        if (body.endsWith(Application.CHALLENGE)) {
            world.violated("NoChallengeForTheNode", visit + " gets " + head);
        }
        if (body.contains(Application.SESSION)
                && !deliveredSessions.add(body.substring(marksEnd))) {
            world.violated("SessionsAreNotShared", visit + " is the second to get " + head);
        }
        boolean isFirewallPage = "no-store".equals(head.fields().first("Cache-Control"));
        if (body.endsWith(Application.FORM)
                && !isFirewallPage
                && !head.fields().contains("Set-Cookie")) {
            world.violated("FormsKeepTheirCookie", visit + " gets " + head);
        }
    }

    /**
     * Returns the rule that forbids giving a visitor these bytes from another request, or null if
     * none does.
     */
    private @Nullable String brokenRule(Visit visit, Source source, int status) {
        Page page = source.page();
        boolean isSuccess = status < 300 || status == 304;
        if (source.isPrivate()) {
            return "UnstoredAnswersTheVisitor";
        }
        if (source.hasCredentials()) {
            return "SignedInIsNeverShared";
        }
        if (visit.isSignedIn() && !(isSuccess && isForSignedIn(source))) {
            return "SignedInGetOnlyPublic";
        }

        if (source.visit() == Application.NO_VISIT) {
            return isSuccess ? null : "NoRefusalOfTheNode";
        }
        return hasLifetime(page) ? null : "GuessesComeFromTheNode";
    }

    private static boolean isForSignedIn(Source source) {
        Page page = source.page();
        return page.form() == Page.Form.STATIC_FILE || page.caching() == Page.Caching.PUBLIC;
    }

    /** The language must match if Vary names it, and also if it has shaped a guessed page. */
    private boolean fitsLanguage(Visit visit, Source source) {
        boolean matters =
                List.of(source.page().vary().split(", ")).contains("Accept-Language")
                        || (!hasLifetime(source.page()) && source.language() != null);
        return !matters
                || Objects.equals(
                        source.language(), visit.request().fields().first("Accept-Language"));
    }
}
