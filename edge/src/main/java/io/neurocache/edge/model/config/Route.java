package io.neurocache.edge.model.config;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.http.rules.KeyFields;
import io.neurocache.edge.http.rules.SharingTerms;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.http.rules.StaleWindow;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.http.rules.StorePolicy.Caching;
import io.neurocache.edge.model.coherence.SiteTags;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The effective settings for a request. A route holds the value of each {@link RouteKey} after all
 * matching {@linkplain Rule rules} have been combined. Routes are thread-safe and are shared by all
 * requests that match the same rules.
 */
public final class Route {
    /** An estimate from Last-Modified would leave a site uncached just after each deployment. */
    private static final Duration BUCKET_TTL = Duration.ofMinutes(10);

    /** A missing file costs several requests, and a bucket's provider charges for each. */
    private static final Duration BUCKET_ERROR_TTL = Duration.ofSeconds(10);

    /**
     * The age at which the stale window ends under the presets with {@link #marks}. WordPress
     * accepts the nonce in a form for as little as twelve hours.
     */
    private static final Duration MAX_PAGE_AGE = Duration.ofHours(10);

    private static final int IDENTITY_BITS = 48;

    private static final Glob EVERYTHING = Glob.of("**");

    private final @Nullable Object[] values;
    private final List<Applied> applied;
    private final List<Rule> restrictions;

    /** The source of the rule that provides the marks of the application, if any rule does. */
    private final Rule.Source marking;

    private final List<String> hosts;
    private final Glob pattern;
    private final int line;
    private final String name;
    private final String site;
    private final int revision;
    private final int series;
    private final List<OriginAddress> origins;
    private final @Nullable OriginGroup originGroup;
    private final StaticSite staticSite;
    private final boolean changesDestination;
    private final boolean readsOnlyDestination;
    private final AccessRules access;
    private final long maxUploadBytes;
    private final StorePolicy storePolicy;
    private final KeyNormalizer keyNormalizer;
    private final FieldChanges requestFields;
    private final CookieFilter cookieFilter;
    private final Predicate<String> isSetByOrigin;
    private final Combination rules;
    private final Map<Integer, FieldChanges> responseFields = new ConcurrentHashMap<>();
    private final List<String> personalVariables;
    private final boolean isConditional;
    private final long identity;
    private final boolean asksForReadAhead;
    private final String cacheRule;
    private final List<String> wildcardTags;

    /**
     * Determines what a node does when it has lost contact with the cluster and may have missed
     * purges. The setting takes effect once the node's lease, its time-limited permission to serve
     * from the cache, has expired.
     */
    public enum WhenPartitioned {

        /** Requests for cached responses fail with status 503. */
        FAIL,
        /**
         * Cached responses continue to be served for the duration of {@link
         * RouteKey#STALE_WHEN_PARTITIONED}, and are fetched again after that.
         */
        SERVE_STALE
    }

    /** A matching rule together with the settings that it contributes to the route. */
    public record Applied(Rule rule, List<RouteKey<?>> keys) {
        private boolean restricts() {
            return keys.stream().anyMatch(key -> rule.needs(key) == Match.POSSIBLE);
        }
    }

    /**
     * Creates the route for a combination of matching rules.
     *
     * @param named the rule whose pattern identifies the route, or null to use the first rule that
     *     matches literally
     * @param hosts the site's hosts, or an empty list if the rules do not belong to a site
     */
    Route(
            Combination rules,
            @Nullable Rule named,
            List<String> hosts,
            int revision,
            LocalState local) {
        this.revision = revision;
        values = RouteKey.all().stream().map(rules::find).toArray();
        this.rules = rules;
        this.hosts = hosts;
        site = hosts.isEmpty() ? HostMap.ANY : hosts.getFirst();
        applied = rules.applied();
        restrictions = applied.stream().filter(Applied::restricts).map(Applied::rule).toList();
        marking =
                applied.stream()
                        .map(each -> each.rule.source())
                        .filter(source -> source.marks() != null)
                        .findFirst()
                        .orElse(Rule.Source.NONE);
        origins = Objects.requireNonNullElse(rules.find(RouteKey.ORIGIN), List.of());
        // Recognizing an application must not change the route names in the metrics.
        List<Rule> literal =
                rules.literal().stream().filter(rule -> !rule.source().isRecognized()).toList();
        Rule first = named != null || literal.isEmpty() ? named : literal.getFirst();
        pattern = first == null ? EVERYTHING : first.pattern();
        line = first == null ? 0 : first.source().line();
        String host = hosts.isEmpty() ? (first == null ? "" : first.conditions().host()) : site;
        String slash = host.isEmpty() || pattern.toString().startsWith("/") ? "" : "/";
        name = Objects.requireNonNullElse(find(RouteKey.NAME), host + slash + pattern);
        series = hasDestination() ? local.series().applyAsInt(name) : 0;
        requestFields = rules.requestFields();
        staticSite = get(RouteKey.NOT_FOUND, defaultStaticSite());
        changesDestination = changesDestination(requestFields);
        originGroup =
                origins.isEmpty()
                        ? null
                        : newOriginGroup(hosts.isEmpty() ? rules.hostOfOrigin() : hosts);
        access =
                new AccessRules(
                        rules.all(RouteKey.ALLOW),
                        rules.all(RouteKey.DENY),
                        rules.all(RouteKey.BASIC_AUTH),
                        rules.all(RouteKey.RATE_LIMIT),
                        rules.all(RouteKey.SIGNED_URLS),
                        rules.all(RouteKey.FORWARD_AUTH));
        maxUploadBytes = rules.all(RouteKey.MAX_UPLOAD).stream().reduce(Long.MAX_VALUE, Math::min);
        storePolicy = newStorePolicy(rules.keyFields(), /* hasSecret= */ false);
        readsOnlyDestination = hasNoOtherUseForDestination();
        keyNormalizer =
                new KeyNormalizer(
                        get(
                                RouteKey.IGNORE_QUERY,
                                hasFileOrigin() ? KeyNormalizer.TRACKING : List.of()),
                        get(RouteKey.SORT_QUERY),
                        get(RouteKey.SHARE_HOSTS));
        cookieFilter = rules.cookieFilter();
        isSetByOrigin = cookie -> local.cookies().mayHaveSet(site, cookie);
        personalVariables =
                requestFields.variables(_ -> true).filter(RequestValues::isPersonal).toList();
        List<String> distinctions = rules.distinctions();
        isConditional = !distinctions.isEmpty();
        identity = hashSettings(distinctions, hosts);
        asksForReadAhead = asksForReadAhead(applied);
        cacheRule =
                applied.stream()
                        .filter(each -> each.keys.contains(RouteKey.CACHE))
                        .map(each -> each.rule.describe(List.of()))
                        .findFirst()
                        .orElse(name);
        wildcardTags =
                hosts.stream()
                        .filter(each -> each.startsWith("*"))
                        .map(SiteTags::ofWildcard)
                        .toList();
    }

    /** Returns whether a rule asks for read-ahead, and no {@code prefetch: off} overrides it. */
    private static boolean asksForReadAhead(List<Applied> applied) {
        for (Applied each : applied) {
            if (each.keys.contains(RouteKey.PREFETCH)
                    && each.rule.get(RouteKey.PREFETCH, Prefetch.ON) == Prefetch.OFF) {
                return false;
            }
            if (each.keys.contains(RouteKey.EXTRA_PREFETCH)) {
                return true;
            }
        }
        return false;
    }

    private OriginRules newOriginRules() {
        return new OriginRules(
                get(RouteKey.BALANCE),
                get(RouteKey.WEIGHTS),
                get(RouteKey.MAX_REQUESTS),
                get(RouteKey.RESPONSE_TIMEOUT, OriginRules.DEFAULT_HEAD_TIMEOUT),
                find(RouteKey.S3),
                staticSite(),
                get(RouteKey.HTTP2),
                get(RouteKey.PRICE),
                get(RouteKey.SHOW_MAINTENANCE));
    }

    private OriginGroup newOriginGroup(List<String> hosts) {
        var named = hosts.stream().filter(host -> preserveHost() && !host.startsWith("*"));
        String host = get(RouteKey.HEALTH_HOST, named.findFirst().orElse(""));
        return new OriginGroup(
                origins,
                get(RouteKey.CONNECT_TIMEOUT),
                get(RouteKey.RESPONSE_TIMEOUT),
                get(RouteKey.HEALTH),
                newOriginRules(),
                new OriginSite(
                        site, hosts, host, requestFields.constants(), get(RouteKey.ORIGIN_TLS)));
    }

    private <T> T get(RouteKey<T> key, T otherwise) {
        return Objects.requireNonNullElse(find(key), otherwise);
    }

    private StorePolicy newStorePolicy(KeyFields keyFields, boolean hasSecret) {
        long usualTtlSeconds = isBucket() ? BUCKET_TTL.toSeconds() : StorePolicy.ESTIMATED;
        long defaultTtlSeconds = hasSecret ? 0 : usualTtlSeconds;
        Duration ttl = find(RouteKey.TTL);
        Duration lifetime = ttl == null ? defaultTtl() : ttl;
        // A bucket or a directory has no live data that a preset would have to keep out.
        boolean isForPages =
                hasFileOrigin() ? isFromPreset(RouteKey.DEFAULT_TTL) : hasApplicationPreset();
        Caching byDefault = isForPages ? Caching.DEFAULT_FOR_PAGES : Caching.AS_STATED;
        Map<Integer, Long> byStatus = new HashMap<>();
        get(RouteKey.TTL_BY_STATUS)
                .forEach((status, each) ->
                        byStatus.put(Integer.valueOf(status.replace("xx", "")), each.toSeconds()));
        return new StorePolicy(
                lifetime == null ? defaultTtlSeconds : lifetime.toSeconds(),
                (isBucket() ? get(RouteKey.ERROR_TTL, BUCKET_ERROR_TTL) : get(RouteKey.ERROR_TTL))
                        .toMillis(),
                get(RouteKey.SET_COOKIE),
                // Disable caching if the origin is told who the user is, because it may personalize
                // the response without marking it as private.
                !get(RouteKey.CACHE) || !access.identityFields().isEmpty()
                        ? Caching.OFF
                        : ttl == null ? byDefault : Caching.FIXED_TTL,
                get(RouteKey.COMPRESS),
                byStatus,
                staleWindow(isForPages, hasSecret),
                Set.copyOf(get(RouteKey.IGNORE_CACHE_CONTROL)),
                keyFields,
                hasSecret ? 0 : get(RouteKey.MIN_TTL).toSeconds(),
                get(RouteKey.MAX_TTL, Duration.ofSeconds(StorePolicy.UNLIMITED)).toSeconds(),
                get(RouteKey.SHARING));
    }

    /** Returns {@code default-ttl}. A preset's lifetime does not exceed {@code max-ttl}. */
    private @Nullable Duration defaultTtl() {
        Duration lifetime = find(RouteKey.DEFAULT_TTL);
        Duration limit = find(RouteKey.MAX_TTL);
        boolean isLimited = limit != null && isFromPreset(RouteKey.DEFAULT_TTL);
        return isLimited && lifetime != null && lifetime.compareTo(limit) > 0 ? limit : lifetime;
    }

    /**
     * Returns the settings for stale responses. An operator who has set {@code max-ttl} does not
     * expect the node to add hours to it, and a link with a secret often expires.
     */
    private StaleWindow staleWindow(boolean isForPages, boolean hasSecret) {
        Duration window = find(RouteKey.STALE_WHILE_REVALIDATE);
        boolean isFromPreset = isFromPreset(RouteKey.STALE_WHILE_REVALIDATE);
        boolean isLimited = find(RouteKey.MAX_TTL) != null;
        // A preset with a window of less than a minute does not want old files either.
        boolean coversEstimates = window == null || (isForPages && window.toMinutes() > 0);
        return new StaleWindow(
                window == null || (isLimited && isFromPreset && isForPages)
                        ? 0
                        : window.toSeconds(),
                isFromPreset,
                coversEstimates && !isLimited && !hasSecret,
                marks() == null ? StorePolicy.UNLIMITED : MAX_PAGE_AGE.toSeconds());
    }

    /**
     * Returns whether a rule belongs to a preset that keeps pages for hours. Such a preset serves
     * stale pages, and provides the marks that keep a firewall's pages from replacing them.
     */
    public static boolean isLongLivedPreset(Rule rule) {
        return rule.source().marks() != null && rule.has(RouteKey.STALE_WHILE_REVALIDATE);
    }

    /** Returns the marks of the route's application, or null if no preset provides any. */
    public @Nullable ApplicationMarks marks() {
        return marking.marks();
    }

    /** Returns whether the node has recognized the route's application by its marks. */
    public boolean isRecognizedByMarks() {
        return marking.isRecognized();
    }

    private long hashSettings(List<String> distinctions, List<String> hosts) {
        UrlChange rewrite = rewrite();
        List<Object> parts =
                List.of(
                        origins.stream().map(OriginAddress::toString).sorted().toList(),
                        preserveHost(),
                        rewrite == null ? "" : rewrite.source() + " " + rewrite,
                        requestFields.names(),
                        requestFields.added(),
                        cookieFilter.others() == CookieFilter.Others.ALL
                                ? ""
                                : List.of(
                                        cookieFilter.passed(),
                                        cookieFilter.logins(),
                                        cookieFilter.others()),
                        distinctions);
        KeyFields keyFields = storePolicy.keyFields();
        List<StorePolicy.Directive> ignored = get(RouteKey.IGNORE_CACHE_CONTROL);
        StorePolicy.Sharing sharing = storePolicy.sharing();
        List<RedirectHost> followed = get(RouteKey.FOLLOW_REDIRECTS);
        // Include the key normalization settings. Otherwise, a response stored under different
        // settings could still be served, and a purge of one of its URLs could miss it.
        String text =
                parts
                        + (get(RouteKey.CACHE) ? "" : " off")
                        + (isObserved() ? " observed" : "")
                        + (get(RouteKey.MAP_URLS) ? "" : " unmapped")
                        + (keyFields.equals(KeyFields.NONE)
                                ? ""
                                : " " + keyFields.names() + keyFields.cookies())
                        + (followed.isEmpty() ? "" : " follows " + followed)
                        + (ignored.isEmpty() ? "" : " " + ignored)
                        + Objects.toString(find(RouteKey.IGNORE_FORMS), "")
                        + (get(RouteKey.IGNORE_RANDOM).isEmpty()
                                ? ""
                                : " after " + get(RouteKey.IGNORE_RANDOM))
                        + Objects.toString(buildTag(), "")
                        + fileSettings()
                        + (storePolicy.caching() == Caching.DEFAULT_FOR_PAGES ? " guessed" : "")
                        + (sharing == StorePolicy.Sharing.SAFE ? "" : " " + sharing)
                        + (keyNormalizer.equals(KeyNormalizer.NONE) ? "" : " " + keyNormalizer)
                        + (keyNormalizer.host().isEmpty() ? "" : " " + new TreeSet<>(hosts));
        long hash = ByteBuffer.wrap(Sha256.of(text)).getLong();
        return Math.max(1, hash >>> (Long.SIZE - IDENTITY_BITS));
    }

    /** A node that lacks a private bucket's keys finds no files, and must not tell its peers so. */
    private String fileSettings() {
        S3Access access = find(RouteKey.S3);
        return (staticSite().isOn() ? " " + staticSite() : "")
                + (isDirectory() && staticSite.mayHoldUploads() ? " sandboxed" : "")
                + (access != null && access.isPublic() ? " unsigned" : "");
    }

    /** Returns whether the origin is an S3 bucket. */
    public boolean isBucket() {
        return find(RouteKey.S3) != null;
    }

    /** Returns whether the origin is a directory on this node's host. */
    public boolean isDirectory() {
        return !origins.isEmpty() && origins.getFirst().isDirectory();
    }

    /** Returns whether the origin is a bucket or a directory, which treats all visitors alike. */
    public boolean hasFileOrigin() {
        return isBucket() || isDirectory();
    }

    /** Returns the page for missing files, which by default only a bucket or a directory has. */
    public StaticSite staticSite() {
        return staticSite;
    }

    /** Returns whether the route changes one of the {@link StaticSite#DESTINATION_HEADERS}. */
    boolean changesDestination() {
        return changesDestination;
    }

    private static boolean changesDestination(FieldChanges changes) {
        return namesDestination(changes.names())
                || StaticSite.DESTINATION_HEADERS.stream().anyMatch(changes.added()::contains);
    }

    /**
     * Returns whether the {@link StaticSite#DESTINATION_HEADERS} do nothing on this route except
     * choose the response for a missing file.
     */
    public boolean readsOnlyDestination() {
        return readsOnlyDestination;
    }

    private boolean hasNoOtherUseForDestination() {
        return hasFileOrigin() && staticSite.isOn() && !namesDestination(selectingHeaders());
    }

    private static boolean namesDestination(List<String> headers) {
        return headers.stream()
                .anyMatch(name -> Tokens.isAmong(name, StaticSite.DESTINATION_HEADERS));
    }

    private StaticSite defaultStaticSite() {
        if (isDirectory() && !rules.hasOriginOfSite()) {
            return StaticSite.WITH_UPLOADS;
        }
        return hasFileOrigin() ? StaticSite.DEFAULT : StaticSite.OFF;
    }

    /**
     * Returns how long cached responses may be served after the node's lease has expired, in
     * nanoseconds.
     */
    public long staleWhenPartitionedNanos() {
        return get(RouteKey.WHEN_PARTITIONED) == WhenPartitioned.FAIL
                ? 0
                : get(RouteKey.STALE_WHEN_PARTITIONED).toNanos();
    }

    /**
     * Returns the value of a setting, or its default if no rule sets it. Use {@link #find} for
     * settings that have no default.
     */
    public <T> T get(RouteKey<T> key) {
        T value = find(key);
        return value == null ? key.defaultValue() : value;
    }

    /**
     * Returns the value of a setting, or null if no rule sets it. For a cumulative setting, this
     * returns the first value.
     */
    @SuppressWarnings("unchecked") // The value at a key's index always has that key's type.
    public <T> @Nullable T find(RouteKey<T> key) {
        return (T) values[key.index];
    }

    /** Returns the rules that make up this route, in order of precedence. */
    public List<Applied> applied() {
        return applied;
    }

    /** Returns the applied rules that impose a restriction. */
    List<Rule> restrictions() {
        return restrictions;
    }

    @Nullable Rule refusal() {
        return rules.refusal();
    }

    public boolean hasDestination() {
        return !origins.isEmpty() || redirect() != null || find(RouteKey.RESPOND) != null;
    }

    /**
     * Returns the path pattern of the rule that identifies this route, which is normally the first
     * matching rule.
     */
    public Glob pattern() {
        return pattern;
    }

    /**
     * Returns the line in origins.yaml that defines this route's {@link #pattern()}, or 0 if the
     * line is unknown.
     */
    public int line() {
        return line;
    }

    /**
     * Returns the name of this route in metrics. Unless a name is configured, it consists of the
     * host (if any) and the path pattern.
     */
    public String name() {
        return name;
    }

    /** Returns the name of this route's site, which is the site's first host. */
    public String site() {
        return site;
    }

    /**
     * Returns the {@linkplain Routes#revision revision} of the rules that this route comes from.
     */
    public int revision() {
        return revision;
    }

    /**
     * Returns the implicit tag that is purged when the application's build changes, or null if this
     * route is not purged after a deployment. The tag is part of the {@link #identity}, so
     * responses that were stored without it are not served.
     */
    public @Nullable String buildTag() {
        if (polls().stream().noneMatch(PollRule::isForBuild)) {
            return null;
        }
        String tag = "neurocache-build:" + site;
        return tag.substring(0, Math.min(tag.length(), CacheTag.MAX_TAG_CHARS));
    }

    /** Returns what to poll for changes that do not pass through the node. */
    public List<PollRule> polls() {
        return origins.isEmpty() ? List.of() : get(RouteKey.PURGE_ON_BUILD);
    }

    /** Returns the implicit tags of the site's wildcard hosts, which cannot be purged by prefix. */
    public List<String> wildcardTags() {
        return wildcardTags;
    }

    /** Returns the index of this route's traffic counters. */
    public int series() {
        return series;
    }

    /**
     * Returns the origin addresses, or an empty list if the route sends a redirect or a fixed
     * response.
     */
    public List<OriginAddress> origins() {
        return origins;
    }

    /**
     * Returns the origins together with their connection settings. This may be called only if the
     * route has origins.
     */
    public OriginGroup originGroup() {
        return Objects.requireNonNull(originGroup, "the route has no origin");
    }

    public @Nullable Redirect redirect() {
        return find(RouteKey.REDIRECT);
    }

    /**
     * Returns the path rewrite for requests to the origin, or null if the path is forwarded
     * unchanged.
     */
    public @Nullable UrlChange rewrite() {
        return find(RouteKey.REWRITE);
    }

    /**
     * Returns whether the origin comes from a broader rule than the one that sets the rewrite. Such
     * an origin also receives paths that are not rewritten.
     */
    boolean inheritsRewrittenOrigin() {
        return applied.stream()
                .noneMatch(
                        each -> each.keys.containsAll(List.of(RouteKey.ORIGIN, RouteKey.REWRITE)));
    }

    /**
     * Returns the hosts of this route's site, or an empty list if the route does not belong to a
     * site.
     */
    List<String> hosts() {
        return hosts;
    }

    public boolean preserveHost() {
        return get(RouteKey.PRESERVE_HOST);
    }

    public AccessRules access() {
        return access;
    }

    /**
     * Returns the maximum size of a request body in bytes, or {@link Long#MAX_VALUE} if there is no
     * limit.
     */
    public long maxUploadBytes() {
        return maxUploadBytes;
    }

    /**
     * Returns the custom error page for a status code, or null if no page is configured or the
     * route's {@code respond} setting provides its own body.
     */
    public @Nullable ErrorPage errorPage(int status) {
        Map<String, ErrorPage> pages = get(RouteKey.ERROR_PAGE);
        FixedResponse fixed = find(RouteKey.RESPOND);
        boolean hasOwnBody = fixed != null && fixed.status() == status && !fixed.body().isEmpty();
        return pages.isEmpty() || hasOwnBody
                ? null
                : pages.getOrDefault(Integer.toString(status), pages.get(status / 100 + "xx"));
    }

    /**
     * Removes the signature parameters from a path and query if this route uses signed URLs. The
     * cache and the origin see only the URL without these parameters.
     */
    public String unsigned(String target) {
        return access.signatures().isEmpty() ? target : SignedUrls.unsigned(target);
    }

    public StorePolicy storePolicy() {
        return storePolicy;
    }

    /**
     * Returns the storage policy for a cache key. If the URL contains a secret, heuristic lifetimes
     * and {@code min-ttl} are disabled, because such links often expire.
     */
    public StorePolicy storePolicy(String key) {
        boolean hasSecret = isCached() && !UrlText.of(key).equals(key);
        return hasSecret ? newStorePolicy(storePolicy.keyFields(), hasSecret) : storePolicy;
    }

    /**
     * Returns the request headers that are part of the cache key, either because the route lists
     * them or because they select the route.
     */
    public List<String> selectingHeaders() {
        KeyFields keyFields = storePolicy.keyFields();
        List<String> names = new ArrayList<>(keyFields.names());
        if (!keyFields.cookies().isEmpty()) {
            names.add("Cookie");
        }
        names.addAll(rules.distinguishingHeaders());
        return names;
    }

    /**
     * Returns whether a response must not be refreshed until the preset or the operator sets {@code
     * prefetch}. A page with a guessed lifetime may be a link that performs an action.
     */
    public boolean needsConsent(SharingTerms terms) {
        return terms.isGuessedPage() && find(RouteKey.PREFETCH) == null;
    }

    /**
     * Returns whether a URL's query only names a page, so that the node may refresh it, and the
     * generic preset may give it a lifetime. Other links with a query often perform an action, and
     * an application answers any query that a client invents.
     */
    public boolean mayRefreshQueryOf(String key) {
        return unlistedParameters(key).isEmpty();
    }

    /** Returns the names in a cache key's query that {@code prefetch-query} does not list. */
    public List<String> unlistedParameters(String key) {
        int mark = key.indexOf('?');
        return mark < 0
                ? List.of()
                : Stream.of(key.substring(mark + 1).split("[&;]", -1))
                        .map(parameter -> parameter.split("=", 2)[0])
                        .filter(name -> !Glob.anyMatches(get(RouteKey.PREFETCH_QUERY), name))
                        .toList();
    }

    /**
     * Returns the shortest lifetime, including the stale window, with which a quiet page is kept
     * warm. It is infinite without {@code prefetch: warm}. A preset has chosen that value for its
     * own long lifetime, so it leaves out pages that the application lets expire within the hour.
     * Some plugins allow three seconds, and one such page would use up the whole allowance.
     */
    public double warmFromSeconds(boolean hasStatedLifetime) {
        if (!mayPrefetch() || get(RouteKey.PREFETCH) != Prefetch.WARM) {
            return Double.POSITIVE_INFINITY;
        }
        return hasStatedLifetime && isFromPreset(RouteKey.PREFETCH)
                ? (double) TimeUnit.HOURS.toSeconds(1)
                : 0;
    }

    /**
     * Returns whether the node may compare a hit with the origin. A page with a guessed lifetime
     * may be a link that performs an action, so the preset or the operator must have turned the
     * checks on explicitly.
     */
    public boolean mayCheck(SharingTerms terms) {
        return get(RouteKey.CHECK_HITS, !terms.isGuessedPage());
    }

    /**
     * Returns whether the route uses a preset that caches an application's pages by default, even
     * if the operator has overridden that preset's lifetime.
     */
    public boolean hasApplicationPreset() {
        return applied.stream()
                .map(Applied::rule)
                .anyMatch(rule ->
                        !rule.source().preset().isEmpty() && rule.has(RouteKey.DEFAULT_TTL));
    }

    /** Returns whether a setting's value comes from a preset. */
    private boolean isFromPreset(RouteKey<?> key) {
        return applied.stream()
                .anyMatch(
                        each -> each.keys.contains(key) && !each.rule.source().preset().isEmpty());
    }

    /** Returns the setting for serving stale responses when the origin fails. */
    public StaleIfError staleIfError() {
        return new StaleIfError(
                get(RouteKey.STALE_IF_ERROR).toSeconds(), find(RouteKey.STALE_IF_ERROR) != null);
    }

    /**
     * Returns whether clients always get the origin's response. This setting is part of the {@link
     * #identity}, so responses that were stored in observe mode are not served once that mode is
     * turned off.
     */
    public boolean isObserved() {
        return get(RouteKey.OBSERVE);
    }

    public boolean isCached() {
        return storePolicy.caching() != Caching.OFF;
    }

    /**
     * Describes the rule that turns caching on or off, or returns the route's name if no rule does.
     */
    public String cacheRule() {
        return cacheRule;
    }

    /**
     * Returns whether the node may prefetch objects for this route. Routes with access restrictions
     * are excluded, because a prefetch has no client address or password with which to satisfy the
     * restrictions. So are observed sites, whose visitors would gain nothing.
     */
    public boolean mayPrefetch() {
        return get(RouteKey.PREFETCH) != Prefetch.OFF
                && servesFromCache()
                && !access.isRestricted();
    }

    /**
     * Returns whether {@code prefetch: read-ahead} is in effect. It excludes the same restricted
     * and observed routes as {@link #mayPrefetch}, except that a client's signed link can cover the
     * next URLs.
     */
    public boolean readsAhead() {
        return asksForReadAhead && servesFromCache() && !access.identifiesClient();
    }

    private boolean servesFromCache() {
        return isCached() && !isObserved() && !origins.isEmpty();
    }

    /**
     * Returns the changes to request headers. The client's original values are removed before the
     * cache lookup, and the new values are sent to the origin.
     */
    public FieldChanges requestFields() {
        return requestFields;
    }

    /**
     * Returns whether a response varies on a header that the node sets differently for each client.
     */
    public boolean isForOneClient(Fields response) {
        return requestFields.isForOneClient(storePolicy.keyFields().addToVary(response));
    }

    public CookieFilter cookieFilter() {
        return cookieFilter;
    }

    /** Returns a request's headers with only the cookies that are in the key or that count. */
    public Fields filterCookies(Fields request) {
        return cookieFilter.apply(request, isSetByOrigin);
    }

    /**
     * Returns the variables in {@link #requestFields} that carry personal data. If any of them has
     * a value, the response is specific to one user.
     */
    public List<String> personalVariables() {
        return personalVariables;
    }

    /**
     * Returns the header changes for responses with the given status. They are applied when a
     * response is sent to a client and do not affect the stored copy.
     */
    public FieldChanges responseFields(int status) {
        // Treat 206 and 304 like 200, because clients merge their headers into a cached 200
        // response.
        int own = status == 206 || status == 304 ? 200 : status;
        FieldChanges known = responseFields.get(own);
        return known == null ? responseFields.computeIfAbsent(own, rules::responseFields) : known;
    }

    /** Returns whether other requests with the same cache key might match a different route. */
    public boolean isConditional() {
        return isConditional;
    }

    /**
     * Returns a hash of the settings that can affect the origin's response for a URL, such as the
     * origins, the changes made to requests, and the conditions that the request matched. The hash
     * is a positive 48-bit number and is the same on every node with the same configuration. A
     * route serves only the responses that were stored with its identity.
     */
    public long identity() {
        return identity;
    }

    /**
     * Returns the cache key for a URL, after applying this route's host and query normalization.
     * The scheme must be the scheme that the client used.
     */
    public String pageKey(String scheme, String authority, String target) {
        return variantOf(
                CacheKey.ofPage(
                        scheme, keyNormalizer.host(authority), keyNormalizer.target(target)));
    }

    /**
     * Returns the key under which this route stores an object. A route that depends on request
     * conditions uses the {@linkplain CacheKey#conditional conditional} form of the key.
     */
    public String variantOf(String key) {
        return isConditional && isCached() ? CacheKey.conditional(key) : key;
    }
}
