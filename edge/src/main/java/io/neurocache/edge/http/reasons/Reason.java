package io.neurocache.edge.http.reasons;

import static io.neurocache.edge.http.reasons.Remedy.LIFETIME;
import static io.neurocache.edge.http.reasons.Remedy.NOT_NEEDED;
import static io.neurocache.edge.http.reasons.Remedy.Place.OPTIONS;
import static io.neurocache.edge.http.reasons.Remedy.Place.PAGE;
import static io.neurocache.edge.http.reasons.Remedy.Place.SHELL;
import static io.neurocache.edge.http.reasons.Remedy.Place.SITE;
import static io.neurocache.edge.http.reasons.Remedy.at;
import static io.neurocache.edge.http.reasons.Remedy.byHand;
import static io.neurocache.edge.http.reasons.Remedy.none;
import static io.neurocache.edge.http.reasons.Traits.Decider.CACHE;
import static io.neurocache.edge.http.reasons.Traits.Decider.ORIGIN;
import static io.neurocache.edge.http.reasons.Traits.Decider.REQUEST;
import static io.neurocache.edge.http.reasons.Traits.Decider.RESPONSE;
import static io.neurocache.edge.http.reasons.Traits.Decider.ROUTE;
import static io.neurocache.edge.http.reasons.Traits.Nature.FAILURE;
import static io.neurocache.edge.http.reasons.Traits.Nature.HELD_BACK;
import static io.neurocache.edge.http.reasons.Traits.Nature.INCIDENTAL;
import static io.neurocache.edge.http.reasons.Traits.Nature.LASTING;
import static io.neurocache.edge.http.reasons.Traits.Nature.PASSING;
import static io.neurocache.edge.http.reasons.Traits.incidental;
import static io.neurocache.edge.http.reasons.Traits.lasting;
import static io.neurocache.edge.http.reasons.Traits.passing;
import static io.neurocache.edge.http.reasons.Traits.served;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The table of all reasons why a response is or is not cached. A row has its {@link Traits}, a
 * title, an explanation and a {@link Remedy}. {@code Cache-Status}, {@code explain}, {@code
 * status}, the greeting, the problems and the dashboard all display these rows, and
 * docs/reference/reasons.md is generated from them. Rows that refine another one share its code.
 *
 * <p>A title can name what is responsible. In {@code {errors|error $}}, the part after the bar is
 * shown if the name is known, with the name in place of the dollar sign.
 *
 * <p>The node cannot know whether a cookie is a login or whether a page is personal. No setting
 * here therefore overrides {@code private}, except the generic preset, which never stores a
 * visitor's own response. No remedy suggests {@code public} or a lifetime that browsers obey,
 * because they would keep showing a page after its visitor has signed out.
 */
@SuppressWarnings("ImmutableEnumChecker") // A remedy copies its list.
public enum Reason {
    // The response comes from the cache.
    NONE(
            served(CACHE).coded("hit"),
            "The request was a hit",
            "No origin was involved.",
            NOT_NEEDED),
    MAX_AGE(
            served(RESPONSE).header("Cache-Control"),
            "The origin specifies the lifetime",
            "The copy is fresh until it has reached that age.",
            NOT_NEEDED),
    EXPIRES(
            served(RESPONSE).header("Expires"),
            "The origin specifies when the response expires",
            "The copy is fresh until that time.",
            NOT_NEEDED),
    ROUTE_TTL(
            served(ROUTE).see("presets.md"),
            "The route specifies the lifetime",
            "It comes from ttl, default-ttl or the site's preset.",
            NOT_NEEDED),
    ESTIMATED(
            served(RESPONSE).header("Last-Modified").see("caching.md#guesses"),
            "The origin does not specify a lifetime",
            "It is estimated at a tenth of the response's age, but at most two minutes for HTML and"
                    + " a day otherwise. Such a guess is stored only from the node's own request.",
            header("You can choose the lifetime yourself.")),
    PUT(served(REQUEST), "The object is an upload", "A client has stored it with PUT.", NOT_NEEDED),
    CDN_HEADER(
            served(RESPONSE).header("Vary"),
            "The page varies by a CDN's header",
            "The node removes that header, so all visitors get the same version.",
            at(
                    PAGE,
                    "If the node is behind that CDN, list the CDN in trusted-proxies, and add the"
                            + " header to key-headers.",
                    "key-headers+=$")),
    ON_PEER(
            Traits.of(Outlook.FROM_PEER, PASSING, CACHE).see("cluster.md#peers"),
            "The last response came from the node that owns this URL",
            "This node stores its own copy on the second request.",
            NOT_NEEDED),
    DIRECTORY(
            Traits.of(Outlook.FROM_DISK, PASSING, ROUTE).see("settings.md#directories"),
            "The origin is a directory",
            "The node reads the file from its disk, and notices a change within two seconds.",
            NOT_NEEDED),

    // A copy is stored, but visitors wait for the origin all the same.
    NOT_SERVED(
            Traits.of(Outlook.RARELY_SERVED, INCIDENTAL, REQUEST),
            "Most of the last requests could not use the copy",
            "A good copy is of no use to visitors who count as signed in or arrive after it has"
                    + " expired.",
            none("The explanation names the most common obstacle, with its remedy.")),
    TRACKING(
            Traits.of(Outlook.RARELY_SERVED, HELD_BACK, ROUTE)
                    .coded("query")
                    .countedAs(MissReason.FIRST),
            "Each value of {a tracking parameter|$} is cached separately",
            "Most visitors who follow such a link therefore get a miss.",
            at(
                            SITE,
                            "If these parameters are in ignore-query, all links to a page share one"
                                    + " copy.",
                            "ignore-query+=$")
                    .risking(
                            "The origin no longer gets them for cached pages, although scripts in"
                                + " the browser still do. All of the site's pages will be fetched"
                                + " again.")
                    .withButton("Ignore them")),
    EXPIRED(
            Traits.of(Outlook.RARELY_SERVED, PASSING, RESPONSE).countedAs(MissReason.EXPIRED),
            "Pages expire before their next visit{| ($)}",
            "Their lifetime is shorter than the time between visits.",
            at(
                            PAGE,
                            "If anyone may see them, set a longer lifetime: \"min-ttl: 1h\" if the"
                                + " origin states one, and otherwise \"default-ttl: 1h\". With"
                                + " \"stale-while-revalidate: 9h\", visitors do not wait while an"
                                + " expired page is refreshed.",
                            "min-ttl=1h")
                    .risking("A change stays invisible for that long unless you purge the page.")),
    SLOW_AND_EXPIRED(
            Traits.of(Outlook.RARELY_SERVED, PASSING, RESPONSE)
                    .coded("expired")
                    .countedAs(MissReason.EXPIRED)
                    .see("prefetching.md"),
            "Most visitors wait for slow pages that have expired",
            "The origin needs a tenth of a second or more for them.",
            at(
                            SITE,
                            "Visitors get the stored page at once, and the node refreshes it in the"
                                    + " background.",
                            "stale-while-revalidate=9h",
                            "prefetch=warm")
                    .risking(
                            "A change that bypasses the node can stay visible for up to nine hours."
                                + " The node repeats requests for pages by itself, for up to an"
                                + " hour of the origin's time a day. On a site without a preset,"
                                + " the node notices no edits, and the nine hours also apply to"
                                + " JSON and redirects that have a lifetime.")
                    .withButton("Keep pages warm")),
    VARY_MANY(
            Traits.of(Outlook.RARELY_SERVED, PASSING, RESPONSE)
                    .header("Vary")
                    .countedAs(MissReason.VARIANT),
            "Visitors need different variants of a page",
            "The node stores a copy for each combination of the headers in Vary, which can be many"
                    + " with User-Agent.",
            byHand(
                            "Check that the page really depends on everything in Vary, key-headers"
                                    + " and key-cookies, and remove the rest.")
                    .risking(
                            "If it does depend on what you remove, visitors get the wrong"
                                    + " version.")),
    ERROR_TTL(
            Traits.of(Outlook.RARELY_SERVED, INCIDENTAL, ROUTE),
            "{An error|Error $} is stored only briefly",
            "A newly published page therefore appears promptly.",
            at(
                    PAGE,
                    "If many visitors request this URL, a longer error-ttl protects the origin.",
                    "error-ttl=10s")),
    NO_CACHE(
            Traits.of(Outlook.REVALIDATED, LASTING, RESPONSE)
                    .header("Cache-Control")
                    .countedAs(MissReason.EXPIRED),
            "The origin requires revalidation before each use{| with \"$\"}",
            "Unchanged pages are not sent again, but every visitor waits for the origin.",
            lifetime("ttl=1m", "ignore-cache-control=no-cache")),
    NO_LIFETIME(
            Traits.of(Outlook.REVALIDATED, LASTING, RESPONSE).countedAs(MissReason.EXPIRED),
            "The origin does not specify a lifetime",
            "The response is therefore revalidated before each use.",
            lifetime("default-ttl=1m")),
    EXPIRED_ON_ARRIVAL(
            Traits.of(Outlook.REVALIDATED, INCIDENTAL, RESPONSE)
                    .header("Age")
                    .countedAs(MissReason.EXPIRED),
            "The response had expired when it arrived",
            "Its Age header and its time in transit exceed its lifetime. The next request therefore"
                    + " revalidates it with the origin.",
            byHand(
                    "A cache in front of the origin keeps pages beyond their lifetime, or the"
                            + " origin is slow. Check that cache and the origin, or give the page a"
                            + " longer lifetime.")),

    // The request keeps the response from being shared.
    SIGNED_IN(
            incidental(REQUEST).header("Cookie").see("caching.md#credentials"),
            "Visitors count as signed in because of {a cookie|$}",
            "Their responses are never stored.",
            none(
                    "A cookie like this may hold a login or a cart, so no setting can safely give"
                        + " these visitors cached pages. If guests get it too, have the application"
                        + " set it only when they sign in or fill a cart. To see what a new guest"
                        + " gets, open the page in a new private window.")),
    GUESTS_UNKNOWN(
            incidental(REQUEST).header("Cookie").coded("signed-in"),
            "No guest has had a hit yet, and visitors with {a cookie|$} count as signed in",
            "Many applications give each new visitor a session, so reloading does not help, and the"
                    + " node cannot tell yet whether guests get cached pages.",
            byHand(
                    "Close all private windows, and open the page in a new one. Repeat that,"
                            + " because the first visits only let the node check the page.")),
    PREFERENCE_COOKIE(
            incidental(REQUEST).header("Cookie").coded("signed-in").see("settings.md#cookies"),
            "Visitors count as signed in because of {a cookie for a preference|$}",
            "The name suggests a preference, such as a language or a theme.",
            at(
                    SITE,
                    "With the cookie in key-cookies, visitors with the same value share their"
                            + " pages.",
                    "key-cookies+=$")),
    NOTICE_COOKIE(
            incidental(REQUEST).header("Cookie").coded("signed-in").see("settings.md#cookies"),
            "Visitors count as signed in because of {a cookie for a banner|$}",
            "The name suggests that it only records a closed banner.",
            byHand(
                            "If the pages do not depend on it, list all of the application's login"
                                    + " and cart cookies in pass-cookies, so that no others count.")
                    .risking("If you miss one, signed-in visitors get the guests' pages.")),
    SIGNED_IN_BY_HEADER(
            incidental(REQUEST).coded("signed-in").see("caching.md#credentials"),
            "Visitors count as signed in because of {a header|the header $}",
            "Their responses are never stored, which is correct for a password or a token.",
            byHand(
                    "If a proxy adds the header to every request and the origin does not need it,"
                            + " remove it with request-headers.")),
    AUTHORIZATION(
            incidental(REQUEST).header("Authorization"),
            "The request had a password or a token",
            "Even under \"sharing: as-stated\", its response is shared only if the origin allows"
                    + " that explicitly.",
            none("This is correct for a personal response.")),
    SELECTOR(
            incidental(REQUEST),
            "The request had {a header such as HX-Request|$}, which Vary does not list",
            "That header often makes an application return only a part of a page.",
            at(
                    Remedy.Place.RESPONSE,
                    "The response can be stored once Vary lists the header.",
                    "Vary: $")),
    BYPASSED(
            incidental(REQUEST).see("origin-requests.md#requests-that-are-not-shared"),
            "The request bypassed the cache",
            "This happens when request-headers forwards a value from the request to the origin, or"
                + " when a trusted proxy supplies a username. It also happens with connection-based"
                + " authentication, a protocol upgrade, or unencoded bytes in the URL.",
            byHand(
                    "To cache a separate copy for each header or cookie value, use key-headers or"
                            + " key-cookies instead of $http_ or $cookie_ in request-headers.")),
    METHOD(
            incidental(REQUEST),
            "The request was not a GET",
            "Only responses to GET are stored.",
            unaffected()),
    REQUEST_BODY(
            incidental(REQUEST),
            "The request had a body",
            "The response may depend on it.",
            unaffected()),
    REQUEST_NO_STORE(
            incidental(REQUEST).header("Cache-Control"),
            "The client asked for the response not to be stored",
            "Its request had the no-store directive.",
            unaffected()),
    ONE_REQUEST(
            incidental(ORIGIN).coded("answers-one-request"),
            "The response is specific to one request",
            "That is the case for statuses such as 304, 412 and 429.",
            unaffected()),
    INTERIM(
            incidental(ORIGIN).header("Upgrade"),
            "The connection switches to another protocol",
            "A WebSocket, for example, has nothing to cache.",
            unaffected()),
    CHECKED(
            incidental(REQUEST).see("prefetching.md#checks-against-the-origin"),
            "The request was sent to the origin to check the cached response",
            "It would otherwise have been a hit.",
            unaffected()),

    // The response's status or headers keep it from being stored.
    NEEDS_PRESET(
            lasting(RESPONSE).see("presets.md#generic"),
            "The application does not mark its pages as cacheable",
            "Almost none of the pages that the node has seen can be stored as they are.",
            at(
                            SITE,
                            "The generic preset caches the pages for visitors without a session,"
                                    + " and refreshes them when they are a minute old.",
                            "preset=generic")
                    .risking(
                            "It overrides private and no-store on all of the site's pages, so use"
                                + " it only if all of those visitors may see the same pages, even"
                                + " outdated ones. Give a cart or a stock level a route with"
                                + " \"cache: off\".")
                    .withButton("Cache pages for guests")),
    NOT_REUSABLE(
            lasting(RESPONSE).coded("no-freshness-no-validator"),
            "The origin {does not specify a lifetime|prevents caching with \"$\"}",
            "The response is never fresh, so every request goes to the origin.",
            lifetime("default-ttl=1m")),
    POLLED_JSON(
            lasting(RESPONSE).coded("no-freshness-no-validator"),
            "The origin does not let a cache reuse this JSON",
            "Every client that polls it reaches the origin.",
            at(
                            PAGE,
                            "If many visitors poll it, you can cache it for one second, with one"
                                + " copy for each query. Visitors with a cookie that may be a login"
                                + " still reach the origin.",
                            "ttl=1s")
                    .risking(
                            "The risk is that all visitors who are not signed in then share one"
                                + " response, which can be older during an outage. Do not do this"
                                + " for a one-time token, or for data that depends on the visitor's"
                                + " address or headers.")),
    NO_STORE(
            lasting(RESPONSE).header("Cache-Control"),
            "The origin prevents caching with {no-store|\"$\"}",
            "Every request goes to the origin.",
            unlessPersonal()),
    PRIVATE(
            lasting(RESPONSE).header("Cache-Control"),
            "The origin prevents caching with {private|\"$\"}",
            "The response, or one of its headers, is meant for one visitor, so every request goes"
                    + " to the origin.",
            unlessPersonal()),
    SET_COOKIE(
            lasting(RESPONSE).header("Set-Cookie"),
            "The origin sets {a cookie|$}",
            "Such a response is meant for one visitor, which is correct for a login or a form.",
            byHand(
                    "On other pages, have the application stop setting the cookie, or set it from a"
                            + " script.")),
    LANGUAGE_COOKIE(
            lasting(RESPONSE)
                    .header("Set-Cookie")
                    .coded("set-cookie")
                    .see("settings.md#set-cookie"),
            "The origin sets {a language cookie|$}",
            "A response with a cookie is not stored, although this one only records a language.",
            at(
                            SITE,
                            "With the cookie in key-cookies and \"set-cookie: store-language\","
                                    + " each language gets its own copy.",
                            "set-cookie=store-language",
                            "key-cookies+=$")
                    .risking(
                            "Visitors without the cookie all get the language that the origin"
                                    + " chooses for the node's own request.")),
    FORM_COOKIE(
            lasting(RESPONSE).header("Set-Cookie").coded("set-cookie"),
            "Pages have a form that needs {a cookie with a CSRF token|$}",
            "Passing them through keeps the form working, and no setting can safely cache such a"
                    + " page.",
            byHand(
                    "If every page has the form, move it to a page of its own, or have a script"
                            + " load it.")),
    SAME_COOKIE(
            lasting(RESPONSE)
                    .header("Set-Cookie")
                    .coded("set-cookie")
                    .see("caching.md#cookies-and-forms"),
            "Pages give all guests the same cookie{| ($)}",
            "It may be a referral, which a cached page would lose.",
            byHand(
                            "If your pages work without it, list only the application's login"
                                    + " cookies in the site's pass-cookies setting.")
                    .risking("If you miss one, signed-in visitors get the guests' pages.")),
    TOKEN(
            lasting(REQUEST),
            "The URL seems to contain a token, and the origin does not specify a lifetime",
            "The node guesses none, which is correct for a personal or single-use link.",
            header("Any other link needs a lifetime from the origin.")),
    STATUS(
            lasting(ORIGIN),
            "The origin responds with {an unusual status|status $} and does not specify a lifetime",
            "Such a response is stored only if it has one.",
            header("It can be cached if all guests get the same response.")),
    TEMPORARY_REDIRECT(
            incidental(ORIGIN).coded("status"),
            "The origin responds with a temporary redirect",
            "It is stored only if it has a lifetime.",
            none(
                    "This is correct for a redirect that depends on the visitor, such as one to a"
                            + " login page. Give it a lifetime only if all visitors get the same"
                            + " redirect.")),
    ERROR_STATUS(
            incidental(ORIGIN).coded("status"),
            "The origin responds with {an error|error $}",
            "An error such as 400 or 403 may concern only one visitor, so it is stored only if the"
                    + " route's ttl lists its status.",
            none("The origin's log shows whether the error is intended.")),
    NOT_UNDERSTOOD(
            lasting(RESPONSE).header("Cache-Control").coded("status-not-understood"),
            "The response has must-understand and an unknown status",
            "That directive forbids storing a status that the cache does not recognize.",
            byHand("Have the origin omit must-understand or use a standard status code.")),
    VARY(
            lasting(RESPONSE).header("Vary"),
            "The origin's Vary header rules out any reuse",
            "It is * or lists too many headers, so no later request would match.",
            byHand(
                    "If the page depends only on certain request headers, have the origin list"
                            + " exactly those headers in Vary.")),
    TAGS(
            lasting(RESPONSE),
            "The response's cache tags exceed the limits",
            "A purge by tag could miss it. A response can have up to 16,000 tags, each of up to 256"
                    + " printable ASCII characters.",
            byHand("Have the origin send fewer or shorter tags, for example hashes.")),
    PARTIAL(
            lasting(ORIGIN).header("Content-Range").coded("partial-content"),
            "The origin sent only a part of the response",
            "The node had requested all of it.",
            byHand("Configure the origin to send 206 only for requests with a Range header.")),
    STREAM(
            incidental(RESPONSE).header("Content-Type"),
            "The response is an open-ended stream",
            "Replaying it, like any server-sent events, would be useless.",
            unaffected()),
    DEGRADED(
            lasting(ORIGIN).header("X-Ghost-Degraded-Render"),
            "Ghost left out parts of the page",
            "Its database was too slow.",
            byHand("Check Ghost's log for slow queries.")),
    REDIRECT_LOOP(
            lasting(ORIGIN),
            "The response redirects to a URL that has the same cache key",
            "A cached copy would also answer the request for the redirect's target, so visitors"
                    + " would go round in circles.",
            byHand(
                    "If the parameter that the redirect adds matters, put it back into the key with"
                            + " an entry such as \"!utm_source\" in ignore-query.")),

    // The node has read the page, and has not found it fit for everyone.
    FORM(
            lasting(ORIGIN).see("caching.md#cookies-and-forms"),
            "Pages have a form that may need a session",
            "They pass through with their cookie, which keeps the form working. A form with a"
                    + " password always keeps its page out of the cache.",
            at(
                            SITE,
                            "If guests never submit the form, or if it works in a browser that"
                                    + " blocks cookies, add its action to the site's ignore-forms"
                                    + " setting. Otherwise, move it to a page of its own.",
                            "ignore-forms+=$")
                    .risking("A form that does need its session would fail for guests.")),
    QUERY(
            lasting(REQUEST).see("settings.md#prefetch-query"),
            "Pages have a query in their URL",
            "The generic preset gives them no lifetime, which keeps links working that count a vote"
                    + " or apply a coupon.",
            at(
                            SITE,
                            "If a parameter only names a page, as id does in doku.php?id=start, add"
                                    + " it to the prefetch-query setting.",
                            "prefetch-query+=$")
                    .risking(
                            "Every page whose URL has only these parameters is then cached,"
                                + " whatever their values, so no such link may count a vote or do"
                                + " anything else.")
                    .withButton("Cache pages with this query")),
    RANDOM_VALUE(
            lasting(ORIGIN).see("caching.md#pages"),
            "Pages differ in every render{|, first after \"$\"}",
            "A page without a lifetime is shared only if all guests get the same bytes.",
            at(
                            SITE,
                            "Compare the page's source and headers in two different browsers. If"
                                + " only single values differ, you can list the words before them"
                                + " in the site's ignore-random setting.",
                            "ignore-random+=$")
                    .risking(
                            "All guests would get the same value after these words, on every page"
                                + " of the site. If it may be a session or a basket's number,"
                                + " guests would share that, and if it is a CSRF token, every form"
                                + " and button that needs it would fail for them.")),
    INCOMPLETE(
            lasting(ORIGIN).see("caching.md#what-the-node-checks-before-it-stores-its-answer"),
            "Pages are cut off before their </html>, or cannot be read",
            "The node cannot read a page that is larger than 4 MiB, takes more than 20 seconds, or"
                    + " has another encoding than gzip.",
            byHand(
                    "Check the application's log for a fatal error. If a minifier removes </html>,"
                            + " have it keep that tag.")),
    NODE_REFUSED(
            lasting(ORIGIN).see("origin-requests.md#address-headers"),
            "The origin refuses the node's own request",
            "The node may store this response only from its own anonymous request, which failed or"
                + " got an answer that cannot be stored. This is correct for a page that only some"
                + " visitors may see.",
            admitNode(
                    "If the page needs a visitor's region or fallback languages, add"
                            + " Accept-Language to key-headers.")),
    NODE_REDIRECTED(
            incidental(ORIGIN).see("../guides/applications.md#wordpress-and-woocommerce"),
            "The origin redirects the node's own request to the same path with another query",
            "Only the version that the node's own request gets can be cached.",
            none(
                    "This is correct if the origin selects a version by the visitor's country, as"
                            + " WooCommerce's geolocation does.")),
    UNMARKED(
            lasting(ORIGIN).see("presets.md#firewalls"),
            "The node's own request got a page without the application's marks",
            "That page probably comes from a firewall.",
            admitNode("")),
    UNLIKE_VISITORS(
            lasting(ORIGIN).see("caching.md#proof"),
            "The node's own request gets something other than visitors do{|, first after \"$\"}",
            "That may be a firewall's challenge or a placeholder.",
            admitNode(
                    "If the origin chooses a format or a language by a request header, have it list"
                            + " that header in Vary.")),
    UNCONFIRMED(
            Traits.of(Outlook.NOT_STORED, HELD_BACK, REQUEST).see("caching.md#proof"),
            "No browser has confirmed the response yet",
            "It has no lifetime, so the node stores it only after a browser has got the same bytes."
                + " Requests from curl and from crawlers do not count, nor do those for only a part"
                + " of it.",
            byHand(
                    "Open the page, or a page that uses this file, in a browser's private window."
                            + " Close all private windows, and repeat that.")),
    PERSONAL_PAGE(
            incidental(RESPONSE),
            "Pages such as a cart, an account or a login are not cached",
            "The URL suggests such a page.",
            none(
                    "This is correct for a cart, an account or a login. Such a page differs between"
                            + " visitors, so no setting can safely cache it.")),
    INSTALLER(
            incidental(ORIGIN),
            "The application is still being installed",
            "The node can recognize it only afterward.",
            byHand(
                    "Finish the installation, and then open the home page. Leave the site's preset"
                            + " at auto, which is the default, so that the node can recognize the"
                            + " application and cache its pages.")),

    // The configuration or the state of the cache decides.
    CACHE_OFF(
            incidental(ROUTE).see("settings.md#preset"),
            "{A rule|The rule for $} bypasses the cache",
            "It has \"cache: off\", which is correct for admin pages, carts and other personal"
                    + " pages.",
            byHand(
                            "If the rule also matches public pages, narrow it, or give those pages"
                                    + " an earlier route with \"cache: on\".")
                    .risking("Keep caching off for pages that differ between visitors.")),
    FORWARD_AUTH(
            incidental(ROUTE),
            "The response is for one user",
            "The forward-auth setting passes the user's identity to the origin, so responses are"
                    + " not shared.",
            NOT_NEEDED),
    OBSERVED(
            Traits.of(Outlook.NOT_STORED, HELD_BACK, ROUTE).see("../guides/observe.md"),
            "The site is in observe mode",
            "Every request goes to the origin.",
            at(
                    SHELL,
                    "Review the report, and then remove --observe or \"observe: on\" to start"
                            + " caching.",
                    "neuroctl audit")),
    TOO_LARGE(
            lasting(CACHE).header("Content-Length").see("caching.md#slices"),
            "The response exceeds the cache's maximum object size",
            "That is a quarter of the cache unless max-body says otherwise.",
            at(
                    OPTIONS,
                    "Enable range requests on the origin, so that the node can store the response"
                        + " in slices, or allow larger objects. The cache (--slab-size) must be at"
                        + " least four times max-body.",
                    "--limit max-body=$MiB")),
    NO_ROOM(
            passing(CACHE).see("limits.md#fair-shares"),
            "The cache had no space for the response",
            "Downloads in progress were using it.",
            largerCache()),
    NOT_ADMITTED(
            passing(CACHE),
            "The cache is full of pages that are requested more often",
            "They are expected to save more than this one would.",
            largerCache()),
    EVICTED(
            passing(CACHE).countedAs(MissReason.EVICTED),
            "Pages are evicted before their next visit",
            "The cache needed their space.",
            largerCache()),
    PURGED(
            passing(CACHE).countedAs(MissReason.PURGED),
            "Purges and edits make the node fetch pages again",
            "This is correct after a change.",
            none(
                    "If a script purges the whole site, it may be enough to purge the URLs or tags"
                            + " that changed.")),
    REMOVED(
            passing(CACHE),
            "The response was stored, but has since been purged or evicted",
            "The next request will store it again.",
            none(
                    "If responses often disappear without a purge, the cache is too small: see"
                            + " --slab-size.")),
    NOT_READ(
            passing(CACHE),
            "The client did not finish downloading the large response",
            "The node therefore stopped fetching it.",
            none(
                    "No change is needed: the response will be stored if it is requested again"
                            + " within two minutes.")),
    OVER_ALLOWANCE(
            passing(CACHE).see("limits.md#the-allowance-for-origin-traffic"),
            "The client has abandoned too many large downloads",
            "It has used up its allowance for origin traffic.",
            none(
                    "No change is needed: the response will be stored when another client requests"
                            + " it.")),
    CACHEABLE_AGAIN(
            passing(CACHE),
            "The response has become cacheable",
            "It passed through because an earlier one could not be stored.",
            none("No change is needed: the next request will store it.")),
    UNCACHEABLE(
            incidental(CACHE),
            "The visitor left before the response arrived",
            "The request was not expected to be cacheable.",
            none(
                    "The next request for the page shows whether anything keeps it out of the"
                            + " cache.")),
    FIRST_VISIT(
            passing(REQUEST).countedAs(MissReason.FIRST).see("caching.md#the-nodes-own-request"),
            "Pages are not stored yet on their first visits",
            "Unless a page has a lifetime, the visitor's address or cookies may have shaped it, so"
                    + " the node stores it only from a request of its own.",
            byHand(
                    "Request the page again. This improves as the cache fills. If a query parameter"
                            + " makes every URL new without changing the page, add it to"
                            + " ignore-query.")),

    // No origin's response is involved.
    REDIRECT(
            Traits.of(Outlook.ANSWERED, INCIDENTAL, ROUTE),
            "The route redirects{| to $}",
            "The origin is not contacted.",
            NOT_NEEDED),
    RESPOND(
            Traits.of(Outlook.ANSWERED, INCIDENTAL, ROUTE),
            "The route responds with {a fixed status|$}",
            "The origin is not contacted.",
            NOT_NEEDED),
    ORIGIN_FAILED(
            Traits.of(Outlook.FAILING, FAILURE, ORIGIN),
            "Visitors get {errors|error $}",
            "The origin is down, is closed for maintenance or has a fault. During an outage,"
                    + " visitors get only the pages that are already stored, for as long as"
                    + " stale-if-error allows.",
            at(
                    SHELL,
                    "From this node's host, check that the origin is running on the configured"
                            + " port, and read its log.",
                    "curl -i $")),
    STALE_FORBIDDEN(
            Traits.of(Outlook.FAILING, FAILURE, ORIGIN).coded("origin-failed"),
            "Visitors get errors although a copy is stored",
            "The origin fails, and the copy may not be served without it.",
            at(
                            PAGE,
                            "Check the origin. With stale-if-error, visitors get expired copies"
                                    + " while it is down.",
                            "stale-if-error=1d")
                    .risking("That includes pages that an edit has taken down.")),
    TRUNCATED(
            Traits.of(Outlook.FAILING, FAILURE, ORIGIN),
            "The origin's response was truncated",
            "Visitors get only part of the page, and it is not stored.",
            at(
                    SHELL,
                    "Check the origin's log and the timeouts of any proxy in front of it. Then see"
                            + " from this node's host whether the whole response arrives.",
                    "curl -o /dev/null $")),
    NO_FILE(
            Traits.of(Outlook.NOT_FOUND, FAILURE, ORIGIN).see("settings.md#directories"),
            "The directory has no such file",
            "At the last request, the file was missing, hidden, unreadable or outside the"
                    + " directory.",
            byHand("Check the file, the route's rewrite and the node's log.")),
    NO_ROUTE(
            Traits.of(Outlook.NOT_FOUND, FAILURE, ROUTE),
            "No site or route matches this URL",
            "Visitors get a 404.",
            at(
                    SHELL,
                    "Add the site, with the address of its server in place of localhost:8000.",
                    "neuroctl site add $ localhost:8000")),
    NO_OBJECT(
            Traits.of(Outlook.UNKNOWN, INCIDENTAL, ROUTE).coded("no-route"),
            "No object is stored under this key",
            "No route specifies an origin for it either.",
            byHand("Upload the object with PUT, or add a route to origins.yaml.")),
    NEVER_REQUESTED(
            Traits.of(Outlook.UNKNOWN, INCIDENTAL, ORIGIN),
            "This URL has not been requested through this node",
            "The node forgets its requests when it restarts or the site's settings change.",
            at(
                    SHELL,
                    "Open the page in a browser, and then check again. For a file, or a page with a"
                            + " lifetime, curl works too.",
                    "curl -so /dev/null $")),
    RESTRICTED(
            Traits.of(Outlook.UNKNOWN, INCIDENTAL, ROUTE).see("settings.md#access"),
            "No authorized visitor has requested the page through this node",
            "The route requires an address, a password, a signed URL or approval from a"
                    + " forward-auth service.",
            none(
                    "If a visitor is wrongly rejected, compare their address in the access log with"
                        + " the route's allow and deny lists. Behind a proxy, set trusted-proxies."
                        + " The node's log has the errors of a forward-auth service."));

    private static final Pattern CHOICE = Pattern.compile("\\{(.*?)\\|(.*?)}");

    private final Traits traits;
    private final String code;
    private final String title;
    private final String explanation;
    private final Remedy remedy;

    Reason(Traits traits, String title, String explanation, Remedy remedy) {
        this.traits = traits;
        this.code =
                traits.code().isEmpty()
                        ? name().toLowerCase(Locale.ROOT).replace('_', '-')
                        : traits.code();
        this.title = title;
        this.explanation = explanation;
        this.remedy = remedy;
    }

    private static Remedy header(String text) {
        return at(Remedy.Place.RESPONSE, text, LIFETIME);
    }

    private static Remedy unlessPersonal() {
        return header(
                "This is correct for a cart or another personalized response. If all guests get the"
                        + " same one, give a lifetime for caches to the affected pages only.");
    }

    private static Remedy lifetime(String... settings) {
        return at(
                        PAGE,
                        "If all guests get the same response, give a lifetime to the affected pages"
                                + " only.",
                        settings)
                .risking("They may then see a version that is a minute old.");
    }

    private static Remedy admitNode(String more) {
        return byHand(
                        ("If the page is for everyone, exempt the address 192.88.99.1 and the user"
                             + " agent NeuroCache from rate limits, bans, bot filters and hotlink"
                             + " protection. "
                                        + more)
                                .strip())
                .risking("Do not give that address or user agent access to restricted pages.");
    }

    private static Remedy largerCache() {
        return byHand("Restart the node with a larger --slab-size.");
    }

    private static Remedy unaffected() {
        return none("No change is needed: other requests are not affected.");
    }

    /** Returns the code that {@code explain} and the {@code detail} of Cache-Status report. */
    public String code() {
        return code;
    }

    public Traits traits() {
        return traits;
    }

    public Traits.Nature nature() {
        return traits.nature();
    }

    /**
     * Returns a statement without a final period.
     *
     * @param subject the words for what is responsible, or an empty string if that is unknown
     */
    public String title(String subject) {
        return CHOICE.matcher(title)
                .replaceAll(choice ->
                        Matcher.quoteReplacement(
                                subject.isEmpty()
                                        ? choice.group(1)
                                        : choice.group(2).replace("$", subject)));
    }

    /** Returns the sentences that follow the title. */
    public String explanation() {
        return explanation;
    }

    public Remedy remedy() {
        return remedy;
    }
}
