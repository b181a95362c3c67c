package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.base.FetchCost;
import io.neurocache.base.Quantities;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.Addresses;
import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.KeyFields;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.http.rules.StorePolicy.Directive;
import io.neurocache.edge.http.rules.StorePolicy.SetCookie;
import io.neurocache.edge.model.config.AccessRules.RateLimit;
import io.neurocache.edge.model.config.FieldChanges.Target;
import io.neurocache.edge.model.config.KeyNormalizer.Parameters;
import io.neurocache.edge.model.config.OriginRules.Balance;
import io.neurocache.edge.model.config.OriginRules.Http2;
import io.neurocache.edge.model.config.Route.WhenPartitioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Defines a route setting in origins.yaml, including its name, parser, range and default, and how
 * values from several rules are combined. These definitions drive the configuration parser, {@code
 * --check-config}, {@code /admin/origins} and {@code explain}. A key's Markdown comment is its
 * entry in docs/reference/settings.md, to which {@code SettingsReferenceTest} adds the type and the
 * default.
 *
 * <p>By default, a setting takes its value from the first rule that sets it and matches the request
 * {@linkplain Match#LITERAL literally}.
 *
 * <p>Instances do not change after class initialization and are thread-safe.
 *
 * @param <T> the type of the setting's value, which must be immutable
 */
public final class RouteKey<T> {
    public static final int MAX_ORIGINS = 32;

    private static final List<RouteKey<?>> KEYS = new ArrayList<>();

    /// `origin` names the server that runs your application, or lists up to 32 servers. A site
    /// needs one unless it has `redirect` or `respond`.
    ///
    /// | form | meaning |
    /// |---|---|
    /// | `3000` | A port on localhost. |
    /// | `HOST:PORT` | A server that speaks HTTP, or HTTPS if the port is 443. |
    /// | `http://HOST[:PORT][/PATH]`, `https://…` | A server with an optional path, which is prepended to each request's path. |
    /// | `unix:/PATH` | A Unix socket. |
    /// | `./public`, `/srv/www` | A [directory](#directories), which cannot be one of several origins. |
    /// | `s3://BUCKET[/FOLDER]` | A [bucket](#buckets). |
    ///
    /// If a name resolves to several addresses, up to 64 of them count as separate servers, which
    /// share the origin's weight and `max-requests`. If you change a route's origins, the old
    /// responses are not served, but they return if you switch back without a purge.
    public static final RouteKey<List<OriginAddress>> ORIGIN = of("origin", Mapping::origins);

    /// `redirect` sends clients to a URL instead of an origin, with an optional status after it,
    /// which defaults to 302. If a whole site redirects, its routes with their own `origin` are
    /// exempt.
    ///
    /// In the target, `$1` to `$9` stand for what the wildcards and braces of the route's path
    /// matched, from the left, and earlier ones match as much as possible. `**` stands for the
    /// path's only `**`, or for a site's whole path, and `$$` is a dollar sign. A target with such
    /// parts also gets the request's query, except for the parameters that it sets itself. A part
    /// keeps its percent-encoding and cannot be used in the host name. A request gets a 400 if the
    /// parts would form a dot segment.
    public static final RouteKey<Redirect> REDIRECT = ofPath("redirect", Redirect::parse);

    /// `respond` sends a status and an optional body instead of asking an origin, as in `404` or
    /// `"200 ok"`. Use `headers` to set a `Content-Type` or `Location`.
    public static final RouteKey<FixedResponse> RESPOND =
            string("respond", FixedResponse::parse)
                    .restrictsIf(response -> response.status() >= 400);

    /// `rewrite` is the path to request from the origin, written like a redirect's target. The
    /// response is cached under the public URL. The node reverses the rewrite in response headers
    /// only if it replaces a prefix. If the origin is also reachable without the rewrite, the
    /// restrictions on the rewritten path apply as well.
    public static final RouteKey<UrlChange> REWRITE =
            ofPath("rewrite", UrlChange::ofRewrite)
                    .shownAs(change -> change.toString().replaceFirst("\\?.*", "?***"))
                    .scope(Scope.OWN_ORIGIN);

    /// `preserve-host` sends the visitor's `Host` to the origin, instead of the origin's own name.
    /// Turn it off for an origin such as a public package registry.
    public static final RouteKey<Boolean> PRESERVE_HOST =
            onOrOff("preserve-host").byDefault(true).scope(Scope.OWN_ORIGIN);

    /// `map-urls` lets the node rewrite [URLs in headers](origin-requests.md#urls-in-headers). Turn
    /// it off for an application that knows its public URL.
    public static final RouteKey<Boolean> MAP_URLS =
            onOrOff("map-urls").byDefault(true).scope(Scope.OWN_ORIGIN);

    /// `follow-redirects` names the hosts to which the node [follows the origin's
    /// redirects](origin-requests.md#following-redirects). An entry means HTTPS on port 443, unless
    /// it is a URL such as `http://localhost:9000/bucket`. `*.example.com` stands for one level of
    /// subdomains, and requires HTTPS.
    public static final RouteKey<List<RedirectHost>> FOLLOW_REDIRECTS =
            list("follow-redirects", 64, RedirectHost::parse)
                    .byDefault(List.of())
                    .opensUnless(List::isEmpty)
                    .scope(Scope.OWN_ORIGIN);

    // An empty string disables the checks.
    /// `health` is a path that the node requests from each origin every five seconds, with the
    /// `request-headers` that have no variables. Any status below 400 passes, even a redirect. An
    /// origin that fails is used only as a last resort.
    public static final RouteKey<String> HEALTH =
            string("health", RouteKey::healthPath)
                    .byDefault("")
                    .shownAs(UrlText::of)
                    .scope(Scope.OWN_ORIGIN);

    /// `health-host` is the `Host` header of health checks. By default, it is the site's first host
    /// without a wildcard, or the origin's name if there is none or `preserve-host` is off.
    public static final RouteKey<String> HEALTH_HOST =
            string("health-host", text -> new HostPort(text, 0).host()).scope(Scope.OWN_ORIGIN);

    /// `origin-tls` changes how the node [verifies an HTTPS origin](access.md#tls-to-the-origin).
    /// Its `server-name` is the name to send and to verify, and `ca` is a PEM file with the CAs to
    /// trust. `pin` is a PEM file with the origin's own certificates, whose public keys are
    /// accepted regardless of names and dates. `cert` and `key` are a client certificate to
    /// present.
    public static final RouteKey<TlsSettings> ORIGIN_TLS =
            RouteKey.<TlsSettings>supplied("origin-tls")
                    .byDefault(TlsSettings.DEFAULT)
                    .scope(Scope.BESIDE_ORIGIN);

    /// `balance` decides which healthy origin gets a request. `least-requests` picks the one with
    /// the fewest in progress. `first` keeps the others for failover, `url` always sends a URL to
    /// the same origin, and `client` does that for an IP address or IPv6 /64 network, which suits
    /// servers that keep sessions in memory.
    public static final RouteKey<Balance> BALANCE =
            oneOf("balance", Balance.LEAST_REQUESTS).scope(Scope.OWN_ORIGIN);

    // An empty list means that the weights are equal.
    /// `weights` has a number from 1 to 1000 for each origin, so `[3, 1]` sends three of four
    /// requests to the first.
    public static final RouteKey<List<Integer>> WEIGHTS =
            list("weights", MAX_ORIGINS, text -> number(text, OriginRules.MAX_WEIGHT))
                    .byDefault(List.of())
                    .scope(Scope.BESIDE_ORIGIN);

    // The value 0 means that there is no limit.
    /// `max-requests` limits the requests from each node that an origin works on at once. The
    /// others [wait in a queue](limits.md#the-queue-for-max-requests). By default, there is no
    /// limit, and routes without the setting are not counted.
    public static final RouteKey<Integer> MAX_REQUESTS =
            string("max-requests", text -> number(text, 1_000_000))
                    .byDefault(0)
                    .scope(Scope.OWN_ORIGIN);

    /// `shield` is the [zone](../guides/cluster.md#the-shield) that fetches from the origin for all
    /// other zones.
    public static final RouteKey<String> SHIELD =
            string("shield", text -> Zones.isName(text) ? Zones.parse(text) : text)
                    .byDefault(Zones.OFF)
                    .scope(Scope.OWN_ORIGIN);

    /// `http2` decides whether the node speaks [HTTP/2](origin-requests.md#http2) to the origin. By
    /// default, it does so only for gRPC, because a slow client can delay others on the same
    /// connection.
    public static final RouteKey<Http2> HTTP2 =
            string("http2", text -> Units.parseOnOrOff(text) ? Http2.ON : Http2.OFF)
                    .byDefault(Http2.AUTO)
                    .scope(Scope.OWN_ORIGIN);

    /// `connect-timeout` limits the time for connecting to the origin.
    public static final RouteKey<Duration> CONNECT_TIMEOUT =
            duration("connect-timeout", "1ms", "1h").byDefault(Duration.ofSeconds(5));

    /// `response-timeout` limits the wait for the response headers, and then for each part of the
    /// body. Unless you set it, a request with nothing to fall back on may [wait
    /// longer](http.md#websockets-and-long-responses).
    public static final RouteKey<Duration> RESPONSE_TIMEOUT =
            duration("response-timeout", "1ms", "1h").byDefault(Duration.ofSeconds(30));

    /// `restart-timeout` is how long requests [wait for a restarting
    /// origin](origin-requests.md#restarting-origins).
    public static final RouteKey<Duration> RESTART_TIMEOUT =
            duration("restart-timeout", "0s", "30s").byDefault(Duration.ofSeconds(10));

    /// `s3-region` replaces the region from the environment. With it, you can write a private
    /// bucket as `https://HOST/BUCKET[/FOLDER]` to choose its server.
    public static final RouteKey<S3Access> S3 =
            RouteKey.<S3Access>supplied("s3-region")
                    .shownAs(access -> access.region() + (access.isPublic() ? " (no keys)" : ""))
                    .scope(Scope.BESIDE_ORIGIN);

    // Route.staticSite supplies the default.
    /// `not-found` is the file to serve in place of a missing one, with status 404. For a
    /// single-page application, write `/index.html 200`. By default, it is `/404.html` for a bucket
    /// or directory, and `off` otherwise. A site's value does not apply to routes with another
    /// origin.
    ///
    /// Any value except `off` makes the origin a static site, for which the node responds with the
    /// first of these that exists:
    ///
    /// 1. The requested file, or the folder's `index.html` if the path ends in a slash.
    /// 2. `/docs.html` for `/docs`, if the request is for a page.
    /// 3. A redirect from `/docs` to `/docs/`, if `/docs/index.html` exists.
    /// 4. The `not-found` page. With status 200, it answers only requests for a page.
    ///
    /// A browser's navigation is a request for a page, and so is another client's request without a
    /// well-known extension. Status 403 counts as missing too. Restrictions on an index page also
    /// cover its folder's URL, and `/docs` and `/docs.html` share theirs. Purging either `/docs/`
    /// or `/docs/index.html` removes both.
    ///
    /// A missing or generic `Content-Type` is taken from the extension, except that an HTML, SVG or
    /// XML file that is stored as `application/octet-stream` and requested by name remains a
    /// download. `x-amz-website-redirect-location` becomes a 301. If strangers can upload files,
    /// set `not-found: off`, which disables both.
    public static final RouteKey<StaticSite> NOT_FOUND =
            string("not-found", StaticSite::parse).scope(Scope.OWN_ORIGIN_EVEN_FOR_SITE);

    /// `price` is what a gigabyte from the route's origins costs, or a mapping such as `{ gb: 0.12,
    /// million-requests: 20 }`. The default eviction policy keeps the objects that save the most.
    /// The two prices must not both be 0, and an omitted one keeps its default. Origins compete by
    /// these prices, so they all need the same currency.
    public static final RouteKey<FetchCost> PRICE =
            of("price", PriceSetting::read)
                    .byDefault(FetchCost.DEFAULT)
                    .shownAs(PriceSetting::describe)
                    .scope(Scope.BESIDE_ORIGIN);

    /// `allow` has the IP addresses, ranges and files of them that may use a site or route.
    /// Everyone else gets a 403.
    ///
    /// A file's path starts with `/` or `./`. It has up to 16 MiB, with an entry such as
    /// `10.0.0.0/8` or `10.0.0.1-10.0.0.9` on each line, and comments after `#` or `;`. The node
    /// reloads it when it changes, so replace it by renaming, because a half-written file can be a
    /// valid list of other addresses.
    public static final RouteKey<List<Addresses>> ALLOW =
            of("allow", RouteKey::addresses).addingUp(Match.POSSIBLE);

    /// `deny` has the addresses, ranges and files of them that get a 403, even if `allow` includes
    /// them.
    public static final RouteKey<List<Addresses>> DENY =
            of("deny", RouteKey::addresses).addingUp(Match.POSSIBLE);

    /// `rate-limit` is the rate, such as `10/1m`, above which a client address or IPv6 /64 network
    /// gets a 429. A client may use it in one burst, and each node counts separately.
    public static final RouteKey<RateLimit> RATE_LIMIT =
            string("rate-limit", RateLimit::parse).addingUp(Match.POSSIBLE);

    /// `basic-auth` maps user names to password hashes from `openssl passwd -6`, or bcrypt hashes
    /// with a cost of at most 14. A password has up to 256 bytes, of which bcrypt uses 72. It is
    /// not forwarded, and all users share the cached responses.
    public static final RouteKey<Map<String, String>> BASIC_AUTH =
            of("basic-auth", RouteKey::users)
                    .shownAs(users -> "for " + users.size())
                    .addingUp(Match.POSSIBLE);

    /// `forward-auth` is the URL of a [service that must approve each
    /// request](access.md#single-sign-on), such as `unix:/run/sso.sock:/verify`. The long form, `{
    /// url: URL, copy-headers: [Remote-User] }`, also accepts `origin-tls`.
    public static final RouteKey<ForwardAuth> FORWARD_AUTH =
            RouteKey.<ForwardAuth>of("forward-auth", ForwardAuth::read).addingUp(Match.POSSIBLE);

    /// `signed-urls` lists up to eight keys of at least 16 characters. The route then accepts only
    /// GET and HEAD requests for [files](../guides/recipes.md#links-that-expire) or
    /// [folders](access.md#folder-tokens) that are signed with one of them.
    public static final RouteKey<SignedUrls> SIGNED_URLS =
            of("signed-urls", SignedUrls::read).addingUp(Match.POSSIBLE);

    /// `max-upload` is the size above which a request body gets a 413. To raise an inherited limit,
    /// also `lift` it.
    public static final RouteKey<Long> MAX_UPLOAD =
            string("max-upload", Quantities::parseSize)
                    .shownAs(Units::formatSize)
                    .addingUp(Match.POSSIBLE);

    /// `buffer-upload` is the size up to which the node buffers a [request body without a
    /// length](origin-requests.md#request-bodies-without-a-length), for origins that require
    /// `Content-Length`.
    public static final RouteKey<Long> BUFFER_UPLOAD =
            string("buffer-upload", RouteKey::bufferSize)
                    .shownAs(Units::formatSize)
                    .scope(Scope.OWN_ORIGIN);

    /// `purge-from` has the addresses or ranges that may send [`PURGE` and `BAN`
    /// requests](purge.md#purge-and-ban) to a site. Their purges by tag can also remove other
    /// sites' responses.
    public static final RouteKey<List<AddressRange>> PURGE_FROM =
            list("purge-from", 64, AddressRange::parse)
                    .byDefault(List.of())
                    .opensUnless(_ -> false);

    /// `purge-after` lists up to 64 patterns that identify an edit, and replaces the preset's list.
    /// The first entry that matches a request and its response decides what
    /// [expires](purge.md#purges-by-the-application). Anyone can forge a request, so match a
    /// response that only an editor can get. Many applications use the same status for a saved form
    /// and for the redirect to their login.
    ///
    /// ```yaml
    /// sites:
    ///   example.com:
    ///     origin: localhost:3000
    ///     purge-after:
    ///       - { path: /admin/**, status: 303, response-header: "Set-Cookie=flash=saved*" }
    /// ```
    ///
    /// An entry needs a `status` from 200 to 399, and can have a route's `path`, `query`, `header`,
    /// `cookie` and `method`, which defaults to all unsafe methods. `DELETE` also matches a POST
    /// that asks for it with `_method` or `X-HTTP-Method-Override`. `body` matches a field of a
    /// URL-encoded form of up to 128 KiB, in its encoded form except for slashes and brackets. A
    /// list means alternatives, but `response-header` requires every header that it names. `unless`
    /// excludes a request as soon as one of its conditions might match, as in a body that the node
    /// does not read. With `expire-sparingly`, the node also reads multipart forms, and `unless`
    /// applies only to the fields that it finds.
    ///
    /// | `then` | effect |
    /// |---|---|
    /// | `expire` | The pages expire, but not the static files. This is the default. |
    /// | `expire-site` | The static files expire too. |
    /// | `expire-soon` | Repeated changes may wait five minutes. Use it for changes that any visitor can make. |
    /// | `refresh-soon` | Like `expire-soon`, but a preset's pages are served while they are refreshed. |
    /// | `expire-for-guests` | The pages expire only if the writer is signed in. |
    /// | `expire-sparingly` | The same, but after a burst of ten, at most every five minutes. Use it if forged credentials could match. |
    /// | `verify-editor` | Nothing expires, but the entry's `cookie` exempts up to 100 writes in a row from that limit. |
    ///
    /// If the writer is signed in, the old copies do not [cover an
    /// outage](../guides/stale.md#while-the-origin-is-down) either, except under `refresh-soon` or
    /// a stated `stale-if-error`.
    public static final RouteKey<List<EditPattern>> PURGE_AFTER =
            of("purge-after", EditPattern::read)
                    .byDefault(List.of())
                    .shownAs(edits ->
                            edits.size() + (edits.size() == 1 ? " kind" : " kinds") + " of edit")
                    .scope(Scope.OWN_ORIGIN);

    /// `purge-on-build` polls the origin, and purges the pages of the routes with this setting when
    /// it finds a new build. Static files stay for open tabs. The setting holds an entry such as `{
    /// path: /version.txt, body: ".+", every: 30s }`, or up to eight of them. The polls keep an
    /// origin from scaling to zero, unless you `lift` the setting.
    ///
    /// `path` defaults to `/`. `response-header` names the headers that identify a build, and
    /// `body` has regular expressions that find its ID in the first 4 MiB. An entry needs at least
    /// one of the two. The node follows three redirects within the host, and reads only responses
    /// with status 200 or 404. `every` ranges from 2s to 1d and defaults to 5s, and is doubled with
    /// more than 10 nodes, tripled with more than 20, and so on.
    ///
    /// With `then: expire`, the entry polls a feed for content that changes without passing through
    /// the node, and a new version expires the pages as an edit does. `path` is then required, and
    /// may list eight alternatives, of which the first that shows a version is used. `every`
    /// defaults to 5m. The version comes from a 200 response or a redirect, but never from an HTML
    /// page. A node polls a host once it has fetched one of its pages, and at most eight hosts that
    /// match a site's wildcard.
    public static final RouteKey<List<PollRule>> PURGE_ON_BUILD =
            of("purge-on-build", PollRule::readAll).byDefault(List.of()).scope(Scope.OWN_ORIGIN);

    /// `lift` names the settings that a route does not inherit from later routes, the preset or the
    /// site, such as `[basic-auth, rate-limit]`. The route can then set its own value.
    public static final RouteKey<List<String>> LIFT =
            list("lift", 64, RouteKey::liftable).addingUp(Match.CERTAIN);

    /// `cache: off` forwards every request and stores nothing. An earlier route with `cache: on`
    /// makes an exception, also to a preset's rules, but a `ttl` alone does not.
    public static final RouteKey<Boolean> CACHE =
            onOrOff("cache").byDefault(true).opensUnless(isOn -> !isOn);

    /// `ttl` replaces the origin's lifetime for successful responses. A mapping such as `{ 200: 5m,
    /// 404: 10s, 3xx: 1d }` sets lifetimes by status. The [sharing rules](../guides/sharing.md),
    /// `no-store`, `private`, `no-cache` and `Set-Cookie` still apply.
    public static final RouteKey<Duration> TTL =
            RouteKey.<Duration>of("ttl", RouteKey::ttl).opensUnless(Duration::isZero);

    /**
     * The mapping form of {@code ttl}, which sets lifetimes by status code ({@code 404}) or status
     * class ({@code 3xx}).
     */
    public static final RouteKey<Map<String, Duration>> TTL_BY_STATUS =
            RouteKey.<Map<String, Duration>>of("ttl", RouteKey::ttlByStatus)
                    .byDefault(Map.of())
                    .opensUnless(
                            lifetimes -> lifetimes.values().stream().allMatch(Duration::isZero));

    /// `default-ttl` is the lifetime of a response that specifies none. By default, it comes from
    /// the preset, or is [estimated](caching.md#guesses) from `Last-Modified`, which `0s` prevents.
    /// Under a preset with a lifetime for pages, it [changes only that
    /// lifetime](../guides/stale.md#change-the-times).
    public static final RouteKey<Duration> DEFAULT_TTL =
            string("default-ttl", RouteKey::lifetime).opensUnless(Duration::isZero);

    /// `error-ttl` is the lifetime of [cacheable errors](caching.md), such as 404, that specify
    /// none.
    public static final RouteKey<Duration> ERROR_TTL =
            duration("error-ttl", "0s", "365d")
                    .byDefault(Duration.ZERO)
                    .opensUnless(Duration::isZero);

    /// `min-ttl` raises a shorter lifetime of a 200 response, unless that is 0 or the query has a
    /// secret such as `token`. It never makes a response cacheable.
    public static final RouteKey<Duration> MIN_TTL =
            string("min-ttl", RouteKey::lifetime)
                    .byDefault(Duration.ZERO)
                    .opensUnless(Duration::isZero);

    /// `max-ttl` limits the lifetimes that the origin or the presets for WordPress and Ghost
    /// specify. `ttl` and `min-ttl` take precedence, and browsers still get the origin's lifetime.
    public static final RouteKey<Duration> MAX_TTL = duration("max-ttl", "1s", "365d");

    /// `set-cookie` decides whether a response that sets a cookie is stored. `strip` stores it
    /// without the cookie if the visitor is anonymous, and `store` sends the cookie to everyone.
    /// `store-language` does that only for a common language cookie that is in the key and holds
    /// just a language code.
    public static final RouteKey<SetCookie> SET_COOKIE =
            oneOf("set-cookie", SetCookie.REFUSE)
                    .opensUnless(SetCookie.REFUSE::equals)
                    .scope(Scope.OWN_ORIGIN);

    /// `sharing` decides what visitors share. `safe` applies the [five sharing
    /// rules](../guides/sharing.md), and `guest-pages` adds those of [the generic
    /// preset](presets.md#generic). `as-stated` serves a response with a stated lifetime to
    /// everyone, whoever fetched it, although a request with `Authorization` still needs `public`,
    /// `s-maxage` or `must-revalidate`.
    public static final RouteKey<StorePolicy.Sharing> SHARING =
            oneOf("sharing", StorePolicy.Sharing.SAFE)
                    .opensUnless(StorePolicy.Sharing.SAFE::equals)
                    .scope(Scope.OWN_ORIGIN);

    /// `ignore-forms` has patterns for the `action` of forms that work without a session. Such a
    /// form does not [keep its page out of the cache](caching.md#cookies-and-forms), unless it has
    /// a password field.
    public static final RouteKey<List<Glob>> IGNORE_FORMS =
            names("ignore-forms", 64, Glob::of, NameKind.PATH)
                    .byDefault(List.of())
                    .opensUnless(List::isEmpty)
                    .scope(Scope.OWN_ORIGIN);

    /// `ignore-random` has the words that precede values which may [differ between two
    /// renders](caching.md#pages) of a shared page, such as `data-request-id`, or a header's name.
    /// All guests then get the same value, so never list a session. If you list a CSRF token, the
    /// forms that need it fail for guests.
    ///
    /// A value ends at the next space, quote or bracket, and may also differ where the page repeats
    /// it if it has at least eight characters. A value that the response sets in a cookie is never
    /// ignored, unless that cookie is a CSRF token.
    public static final RouteKey<List<PrecedingText>> IGNORE_RANDOM =
            names("ignore-random", 16, PrecedingText::parse, NameKind.PAGE_TEXT)
                    .byDefault(List.of())
                    .opensUnless(List::isEmpty)
                    .scope(Scope.OWN_ORIGIN);

    /// `login-cookies` has patterns for the cookies that mark a visitor as signed in, such as
    /// `[remember_me, cart_*]`. They are added to the preset's.
    public static final RouteKey<List<Glob>> LOGIN_COOKIES =
            names("login-cookies", 64, Glob::ofName, NameKind.COOKIE)
                    .addingUp(Match.LITERAL)
                    .scope(Scope.OWN_ORIGIN);

    /// `pass-cookies` has patterns for the only cookies that count besides the `login-cookies`.
    /// Write `none` for no others, or `"*"` for all.
    public static final RouteKey<List<Glob>> PASS_COOKIES =
            names("pass-cookies", 64, Glob::ofText, NameKind.COOKIE)
                    .addingUp(Match.LITERAL)
                    .scope(Scope.OWN_ORIGIN);

    /// `key-cookies` names the cookies that select a version of a page, such as a currency. Each
    /// value gets its own copy, and a response that changes such a cookie is not stored, except
    /// with `store-language`.
    public static final RouteKey<List<Glob>> KEY_COOKIES =
            names("key-cookies", 64, Glob::ofText, NameKind.COOKIE)
                    .addingUp(Match.POSSIBLE)
                    .scope(Scope.OWN_ORIGIN);

    /// `key-headers` names the request headers that select a copy, and adds them to `Vary`. A CDN's
    /// headers such as `CF-IPCountry` are accepted only from `trusted-proxies`.
    public static final RouteKey<List<String>> KEY_HEADERS =
            list("key-headers", 8, KeyFields::name).addingUp(Match.POSSIBLE);

    /// `ignore-cache-control` lists the directives to ignore in responses that have a lifetime:
    /// `no-cache`, `must-revalidate`, `no-store` and `private`, or `on` for the first two.
    /// `zero-max-age` gives the `default-ttl` to a 200 response with `public, max-age=0` and no
    /// `must-revalidate`.
    ///
    /// A response that is cacheable only because of this setting is stored only if its request had
    /// no [credentials](caching.md#credentials), and never with its `Set-Cookie`.
    public static final RouteKey<List<Directive>> IGNORE_CACHE_CONTROL =
            of("ignore-cache-control", RouteKey::ignored)
                    .byDefault(List.of())
                    .shownAs(ignored -> ignored.isEmpty() ? "off" : text(ignored))
                    .scope(Scope.OWN_ORIGIN)
                    .opensUnless(List::isEmpty);

    /// `ignore-query` has patterns for the parameters to leave out of the key. The last match wins,
    /// and `!` negates, so `["*", "!page"]` keeps only `page`. Presets and buckets ignore tracking
    /// parameters such as `utm_source`.
    public static final RouteKey<List<Parameters>> IGNORE_QUERY =
            names("ignore-query", KeyNormalizer.MAX_PARAMETERS, Parameters::parse, Parameters::flaw)
                    .byDefault(List.of());

    /// `sort-query` makes the key independent of the order of parameters.
    public static final RouteKey<Boolean> SORT_QUERY = onOrOff("sort-query").byDefault(false);

    // The first host of the site, or an empty string if the setting is off.
    /// With `share-hosts: on`, all of a site's hosts share their cached responses, and origin
    /// requests name the first host, so the content must not depend on the host. By default, each
    /// host is cached separately.
    public static final RouteKey<String> SHARE_HOSTS =
            RouteKey.<String>supplied("share-hosts").byDefault("");

    // SiteDefaults turns this on for sites.
    /// `compress` lets the node [compress responses](caching.md#compression). By default, it is on
    /// for sites, and off under `origins`.
    public static final RouteKey<Boolean> COMPRESS = onOrOff("compress").byDefault(false);

    /// `images` serves cached JPEG and PNG files [as AVIF](../guides/images.md), which is smaller
    /// but lossy.
    public static final RouteKey<Boolean> IMAGES = onOrOff("images").byDefault(false);

    /// `stale-while-revalidate` is how long an expired response may be served while it is
    /// refreshed, or `off`. By default, this [depends on the preset](../guides/stale.md). The
    /// origin's directive of the same name takes precedence, and `must-revalidate`,
    /// `proxy-revalidate` and `no-cache` prevent it.
    ///
    /// Without a preset, only responses other than HTML whose lifetime the node has estimated get a
    /// window, which lasts seven lifetimes.
    public static final RouteKey<Duration> STALE_WHILE_REVALIDATE =
            string("stale-while-revalidate", RouteKey::staleWindow)
                    .shownAs(window -> window.isZero() ? "off" : Units.formatDuration(window));

    /// `stale-if-error` is how long an expired response may be served during an
    /// [outage](caching.md#outages). Unless you set it yourself, it usually does not cover
    /// responses with `s-maxage` or without a lifetime, or those that an edit has expired.
    public static final RouteKey<Duration> STALE_IF_ERROR =
            string("stale-if-error", RouteKey::lifetime).byDefault(Duration.ofDays(1));

    /// `show-maintenance` treats a 503 with `Retry-After` as a maintenance page instead of an
    /// outage. The node passes it on even if it has an expired copy, and keeps the server in use.
    public static final RouteKey<Boolean> SHOW_MAINTENANCE =
            onOrOff("show-maintenance").byDefault(false);

    /// `when-partitioned` decides whether a [partitioned node](cluster.md#partitioned-nodes) whose
    /// lease has expired serves cached responses or returns 503. Uploads get a 503 in either case.
    public static final RouteKey<WhenPartitioned> WHEN_PARTITIONED =
            oneOf("when-partitioned", WhenPartitioned.SERVE_STALE);

    /// `stale-when-partitioned` is how long a partitioned node serves its responses before it
    /// fetches them again. Purges can stay [pending](purge.md#pending-purges) for the longest time
    /// that any route sets.
    public static final RouteKey<Duration> STALE_WHEN_PARTITIONED =
            duration("stale-when-partitioned", "0s", "1d").byDefault(Duration.ofHours(1));

    /// `observe` sends all of a site's requests to the origin, and [reports what the cache would
    /// have served](../guides/observe.md). Turning it on purges the site.
    public static final RouteKey<Boolean> OBSERVE = onOrOff("observe").byDefault(false);

    /// `check-hits` [compares a small share of hits with the
    /// origin](../guides/observe.md#checks-in-production). A page with a guessed lifetime is
    /// checked only if you or its preset set this key.
    public static final RouteKey<Boolean> CHECK_HITS =
            onOrOff("check-hits").byDefault(true).opensUnless(isOn -> isOn);

    // This key has the values off, on and warm.
    /// `prefetch` decides what the node [fetches by itself](prefetching.md#what-is-prefetched).
    /// `on` refreshes the responses that will probably be requested again, and `warm` adds rarely
    /// requested pages. `read-ahead` adds the next URLs of a sequence to whatever else applies, and
    /// can be combined, as in `[on, read-ahead]`.
    ///
    /// A page with a [guessed lifetime](caching.md#guesses) might perform an action, so it is
    /// prefetched only if you or its preset set this key. Objects behind an access rule other than
    /// `deny` are not prefetched, except by read-ahead within a signed folder.
    public static final RouteKey<Prefetch> PREFETCH =
            RouteKey.<Prefetch>of("prefetch", Prefetch::readLevel)
                    .byDefault(Prefetch.ON)
                    .opensUnless(level -> level == Prefetch.OFF);

    /// `prefetch-query` has the parameters that merely name a page. A URL with any other parameter
    /// is not refreshed, and gets no lifetime from the generic preset, because such links often do
    /// something.
    public static final RouteKey<List<Glob>> PREFETCH_QUERY =
            names(
                            "prefetch-query",
                            KeyNormalizer.MAX_PARAMETERS,
                            Glob::ofParameter,
                            NameKind.PARAMETER)
                    .byDefault(List.of());

    /**
     * The value {@code read-ahead} of {@code prefetch}. It has its own key so that naming it leaves
     * {@link #PREFETCH} to a broader rule, a preset or the default.
     */
    public static final RouteKey<List<Prefetch>> EXTRA_PREFETCH =
            RouteKey.<List<Prefetch>>of("prefetch", Prefetch::readExtras).addingUp(Match.CERTAIN);

    /// `headers` sets response headers, which do not affect how the node caches. `""` removes a
    /// header, and `+Link` adds a value. `{ "404, 5xx": { Cache-Control: no-store } }` sets headers
    /// by status, where 200 includes 206 and 304. Without a status, a cache lifetime is added only
    /// to 2xx, 301 and 308 responses. Names cannot be removed from `Vary`.
    public static final RouteKey<Map<Target, List<String>>> HEADERS =
            of("headers", FieldChanges::read)
                    .shownAs(RouteKey::withoutCookies)
                    .addingUp(Match.LITERAL);

    // Combination decides which origins receive the values.
    /// `request-headers` works like `headers` for requests to the origin, except that it has no
    /// statuses, as in `{ X-Real-IP: $remote_addr }`. The cache ignores a value that is replaced or
    /// removed, so with `{ Cookie: "" }`, all visitors get the same pages.
    ///
    /// Both settings accept these nginx variables, and `$$` for a dollar sign. An empty result
    /// removes the header. If a response header is built from a request header, that header is
    /// added to `Vary`.
    ///
    /// | variables | effect in `request-headers` |
    /// |---|---|
    /// | `$scheme`, `$host`, `$http_host`, `$server_port`, `$request_method`, `$request_uri`, `$uri`, `$args`, `$arg_NAME` | The values come from the cache key, so the response can be shared. |
    /// | `$remote_addr`, `$proxy_add_x_forwarded_for`, `$request_id`, `$server_protocol` | The response is not stored if its `Vary` lists the header. |
    /// | `$http_NAME`, `$cookie_NAME`, `$ssl_client_` with `s_dn`, `i_dn`, `serial`, `fingerprint` (SHA-1), `escaped_cert` or `verify` | A request to a site bypasses the cache if the variable has a value. |
    public static final RouteKey<Map<Target, List<String>>> REQUEST_HEADERS =
            of("request-headers", FieldChanges::read)
                    .shownAs(fields -> text(List.copyOf(fields.keySet())))
                    .addingUp(Match.POSSIBLE);

    /// `error-page` is an `.html` file of up to 256 KiB for the node's own 5xx errors, or a mapping
    /// such as `{ 403: no.html, 5xx: down.html }`. Any `$request_id` in it is replaced. A stale
    /// response takes precedence if it may be served.
    public static final RouteKey<Map<String, ErrorPage>> ERROR_PAGE =
            RouteKey.<Map<String, ErrorPage>>of("error-page", RouteKey::errorPages)
                    .byDefault(Map.of());

    /// `intercept-errors` lets an `error-page` replace the origin's responses with a matching
    /// status too.
    public static final RouteKey<Boolean> INTERCEPT_ERRORS =
            onOrOff("intercept-errors").byDefault(false);

    /// `name` labels a route's requests in the [metrics](metrics.md#prometheus). By default, the
    /// label has the host and the pattern.
    public static final RouteKey<String> NAME = string("name", RouteKey::metricName);

    private final String name;
    final int index = KEYS.size();
    private final Reader<T> reader;
    private @Nullable T defaultValue;
    private Function<T, Match> needed = _ -> Match.LITERAL;
    private Function<T, String> shown = RouteKey::text;
    private Scope scope = Scope.ANY;
    private boolean addsUp;

    /** Reads a setting from the configuration, returning null if it is absent. */
    private interface Reader<T> {
        @Nullable T read(Mapping from, String key, Glob path);
    }

    /** Determines which origins a rule's value applies to. */
    public enum Scope {
        ANY,
        /**
         * If the rule is a route with its own origin, the value applies only to that origin. For
         * any other rule, the value applies to every origin.
         */
        OWN_ORIGIN,
        /** Like {@link #OWN_ORIGIN}, but a site's value applies only to the site's own origin. */
        OWN_ORIGIN_EVEN_FOR_SITE,
        /** The value must be set in the same rule as an origin, and applies only to that origin. */
        BESIDE_ORIGIN
    }

    private RouteKey(String name, Reader<T> reader) {
        this.name = name;
        this.reader = reader;
        KEYS.add(this);
    }

    public static List<RouteKey<?>> all() {
        return Collections.unmodifiableList(KEYS);
    }

    public String name() {
        return name;
    }

    public Scope scope() {
        return scope;
    }

    /**
     * Returns the value that is used if no rule sets this key.
     *
     * @throws NullPointerException if this key has no default
     */
    public T defaultValue() {
        return Objects.requireNonNull(defaultValue, name);
    }

    /** Formats a value for display, with any secrets hidden. */
    String show(T value) {
        return shown.apply(value);
    }

    @Nullable T read(Mapping from, Glob path) {
        return reader.read(from, name, path);
    }

    /**
     * Returns the degree of certainty with which a rule must match for the given value to apply.
     */
    Match needs(T value) {
        return needed.apply(value);
    }

    /**
     * Returns whether this key determines where responses come from, as {@code origin}, {@code
     * redirect} and {@code respond} do.
     */
    public boolean isDestination() {
        return equals(ORIGIN) || equals(REDIRECT) || equals(RESPOND);
    }

    /** Returns whether setting this key in one rule overrides the other key in later rules. */
    boolean hides(RouteKey<?> other) {
        if (other.isDestination()) {
            return isDestination();
        }
        if (other.equals(TTL) || other.equals(DEFAULT_TTL)) {
            return equals(TTL) || equals(DEFAULT_TTL);
        }
        return equals(other) ? !addsUp : equals(TTL) && other.equals(TTL_BY_STATUS);
    }

    private RouteKey<T> byDefault(T value) {
        defaultValue = value;
        return this;
    }

    private RouteKey<T> scope(Scope origins) {
        scope = origins;
        return this;
    }

    private RouteKey<T> shownAs(Function<T, String> text) {
        shown = text;
        return this;
    }

    private RouteKey<T> addingUp(Match match) {
        addsUp = true;
        needed = _ -> match;
        return this;
    }

    /**
     * Declares that this key grants access or enables sharing, and therefore requires a {@link
     * Match#CERTAIN} match. Values that satisfy the predicate are restrictions instead, and require
     * only a {@link Match#POSSIBLE} match.
     */
    private RouteKey<T> opensUnless(Predicate<T> restricts) {
        needed = value -> restricts.test(value) ? Match.POSSIBLE : Match.CERTAIN;
        return this;
    }

    private RouteKey<T> restrictsIf(Predicate<T> restricts) {
        needed = value -> restricts.test(value) ? Match.POSSIBLE : Match.LITERAL;
        return this;
    }

    /**
     * Defines a key whose value is supplied by the daemon, because it cannot be determined from the
     * setting's text alone.
     */
    private static <T> RouteKey<T> supplied(String name) {
        return new RouteKey<>(name, (_, _, _) -> null);
    }

    private static <T> RouteKey<T> of(
            String name, BiFunction<Mapping, String, @Nullable T> reader) {
        return new RouteKey<>(name, (from, key, _) -> reader.apply(from, key));
    }

    /** Defines a key whose parser also receives the rule's path pattern. */
    private static <T> RouteKey<T> ofPath(String name, BiFunction<Glob, String, T> parser) {
        return new RouteKey<>(
                name, (from, key, path) -> from.string(key, to -> parser.apply(path, to)));
    }

    private static <T> RouteKey<T> string(String name, Function<String, T> parser) {
        return of(name, (from, key) -> from.string(key, parser));
    }

    private static RouteKey<Boolean> onOrOff(String name) {
        return string(name, Units::parseOnOrOff);
    }

    private static RouteKey<Duration> duration(String name, String min, String max) {
        return string(name, Units.durations(min, max));
    }

    private static <E extends Enum<E>> RouteKey<E> oneOf(String name, E defaultValue) {
        return string(name, Units.choices(defaultValue.getDeclaringClass()))
                .byDefault(defaultValue);
    }

    private static <E> RouteKey<List<E>> list(String name, int max, Function<String, E> parser) {
        return of(name, (from, key) -> from.list(key, max, parser));
    }

    /** Defines a key that lists names or patterns, which requests are matched against. */
    private static <E> RouteKey<List<E>> names(
            String name, int max, Function<String, E> parser, Flaw.Finder flaws) {
        return of(name, (from, key) -> from.list(key, max, parser, flaws));
    }

    private static List<Addresses> addresses(Mapping from, String key) {
        return from.list(key, 1000, text -> addresses(from, key, text));
    }

    private static Addresses addresses(Mapping from, String key, String text) {
        Check.argument(
                !text.matches("\\w[\\w./-]*\\.[a-z]{2,}"),
                "must be an IP address, a CIDR range, or the path of a file, such as ./bans.txt");
        return Directory.isPath(text) ? from.addressFile(key, text) : AddressRange.parse(text);
    }

    private static Map<String, String> users(Mapping from, String key) {
        return entries(from, key, 1000, (_, hash) -> AccessRules.passwordHash(hash));
    }

    /** Reads a nested mapping by passing the name and value of each entry to the parser. */
    private static <V> Map<String, V> entries(
            Mapping from, String key, int max, BiFunction<String, String, V> parser) {
        Map<String, V> entries = new LinkedHashMap<>();
        Mapping nested = from.entries(key);
        if (nested != null) {
            for (String name : from.atMost(key, max, nested.names())) {
                entries.computeIfAbsent(
                        name, _ -> nested.string(name, text -> parser.apply(name, text)));
            }
        }
        return Collections.unmodifiableMap(entries);
    }

    private static Map<String, ErrorPage> errorPages(Mapping from, String key) {
        Map<String, Optional<ErrorPage>> named =
                from.isMapping(key)
                        ? entries(from, key, 20, (status, file) -> errorPage(from, status, file))
                        : from.string(key, file -> Map.of("5xx", from.errorPage(file)), Map.of());
        Map<String, ErrorPage> usable = new LinkedHashMap<>();
        named.forEach((status, page) -> page.ifPresent(found -> usable.put(status, found)));
        return Collections.unmodifiableMap(usable);
    }

    private static Optional<ErrorPage> errorPage(Mapping from, String status, String file) {
        Check.argument(
                status.matches("[45](xx|\\d\\d)"),
                "the key must be an error status, such as 404 or 5xx");
        return from.errorPage(file);
    }

    private static Duration lifetime(String text) {
        Duration lifetime = Units.durations("0s", "365d").apply(text);
        Check.argument(lifetime.toMillisPart() == 0, "must be a whole number of seconds");
        return lifetime;
    }

    private static Duration staleWindow(String text) {
        if (Units.asOnOrOff(text).equals("off")) {
            return Duration.ZERO;
        }
        Check.argument(text.matches(".*\\d.*"), "must be off, or a duration such as 1h");
        return lifetime(text);
    }

    private static @Nullable Duration ttl(Mapping from, String key) {
        return from.isMapping(key) ? null : from.string(key, RouteKey::lifetime);
    }

    private static @Nullable Map<String, Duration> ttlByStatus(Mapping from, String key) {
        return from.isMapping(key) ? entries(from, key, 500, RouteKey::lifetime) : null;
    }

    private static Duration lifetime(String status, String text) {
        Check.argument(
                status.matches("[2-5](xx|\\d\\d)"), "the key must be a status, such as 404 or 3xx");
        return lifetime(text);
    }

    private static List<Directive> ignored(Mapping from, String key) {
        return from.strings(key, RouteKey::directives).stream()
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .toList();
    }

    private static List<Directive> directives(String text) {
        return switch (Units.asOnOrOff(text)) {
            case "on" -> List.of(Directive.NO_CACHE, Directive.MUST_REVALIDATE);
            case "off" -> List.of();
            case "no-cache", "no-store", "private", "must-revalidate", "zero-max-age" ->
                    List.of(Units.choices(Directive.class).apply(text));
            default ->
                    throw new IllegalArgumentException(
                            "must be on, off, or a list of no-cache, no-store, private,"
                                    + " must-revalidate and zero-max-age");
        };
    }

    private static Integer number(String text, int max) {
        long number = Tokens.digits(text, Integer.MAX_VALUE);
        Check.argument(number >= 1 && number <= max, "must be a number between 1 and " + max);
        return (int) number;
    }

    private static Long bufferSize(String text) {
        long bytes = Quantities.parseSize(text);
        Check.argument(bytes >= 1 << 10 && bytes <= 256 << 20, "must be between 1KiB and 256MiB");
        return bytes;
    }

    static String healthPath(String text) {
        String path = UrlPath.inAscii(text);
        Check.argument(
                path.matches("/[!-~&&[^#]]*"), "must be a path without spaces or #, such as /ping");
        return Template.literal(path);
    }

    private static String metricName(String text) {
        Check.argument(
                text.matches("[^\\x00- \"\\x7f]{1,60}"),
                "must be between 1 and 60 characters long, with no spaces or quotes");
        return text;
    }

    private static String liftable(String text) {
        Check.argument(
                !List.of(ORIGIN.name, LIFT.name, SHARE_HOSTS.name, OBSERVE.name).contains(text)
                        && KEYS.stream().anyMatch(key -> key.name.equals(text)),
                "must name a key such as allow, deny, basic-auth, rate-limit or ttl");
        return text;
    }

    private static String withoutCookies(Map<Target, List<String>> fields) {
        Map<Target, List<String>> shown = new LinkedHashMap<>(fields);
        shown.replaceAll((target, lines) ->
                target.name().equalsIgnoreCase("Set-Cookie") && !lines.isEmpty()
                        ? List.of("***")
                        : lines);
        return text(shown);
    }

    /** Formats a value in the notation used by origins.yaml. */
    private static String text(Object value) {
        return switch (value) {
            case Duration duration -> Units.formatDuration(duration);
            case Boolean isOn -> isOn ? "on" : "off";
            case Enum<?> constant -> Units.label(constant);
            case List<?> list ->
                    list.stream().map(RouteKey::text).collect(Collectors.joining(", "));
            case Map<?, ?> map ->
                    map.entrySet().stream()
                            .map(entry -> entry.getKey() + "=" + text(entry.getValue()))
                            .collect(Collectors.joining(", "));
            default -> value.toString();
        };
    }
}
