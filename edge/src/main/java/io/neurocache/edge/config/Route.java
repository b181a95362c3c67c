package io.neurocache.edge.config;

import io.neurocache.edge.coherence.NameHashes;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.StorePolicy;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One rule of origins.yaml: which keys go to which origins, and how to request and store them.
 *
 * <p>Immutable; safe from any thread.
 *
 * @param pattern the keys of this route: for proxied requests the path without its leading slash
 *     and query, otherwise the {@code {key}} of {@code /cache/{key}}
 * @param host the only Host that the route applies to, in lower case and without a port; empty for
 *     any
 * @param options further conditions, and rules that most routes do not have
 * @param origins from 1 to {@link #MAX_ORIGINS}
 * @param preserveHost whether requests to the origin carry the client's Host instead of the
 *     origin's own
 * @param purgeFrom addresses that may send PURGE and BAN requests without a token, at most {@link
 *     #MAX_PURGE_FROM}
 * @param healthPath the path for active health checks, starting with a slash; empty for none
 * @param storePolicy what is stored, and how long it is fresh. Lifetimes are at most {@link
 *     #MAX_TTL}
 * @param staleIfError how long a stale response may still be served when the origins fail or return
 *     errors (RFC 5861 §4), unless the response says so itself. At most {@link #MAX_TTL}
 * @param staleIfUnreachable the same while no origin responds at all (RFC 9111 §4.2.4); the longer
 *     of the two applies then. At most {@link #MAX_TTL}
 * @param whenPartitioned how stored responses are used while the edge has no lease
 * @param staleWhenPartitioned how long after losing the lease {@link WhenPartitioned#SERVE_STALE}
 *     still serves them. At most {@link #MAX_STALE_WHEN_PARTITIONED}
 * @param connectTimeout the timeout for connecting, 1 ms to {@link #MAX_TIMEOUT}
 * @param responseTimeout the timeout for the response head, and for each following part of the
 *     body, 1 ms to {@link #MAX_TIMEOUT}
 * @param mayPrefetch whether the edge may fetch objects that no client has requested yet
 * @param originRules how the origins are used
 * @param originsId computed, whatever is passed. Identifies the origins and how requests to them
 *     are changed. It is positive, has 48 bits, and is the same on every edge with the same
 *     configuration. A route never uses a response that was stored with another one
 * @param metricLabel how its requests appear in metrics
 */
public record Route(
        Glob pattern,
        String host,
        RouteOptions options,
        List<OriginAddress> origins,
        boolean preserveHost,
        List<AddressRange> purgeFrom,
        String healthPath,
        StorePolicy storePolicy,
        Duration staleIfError,
        Duration staleIfUnreachable,
        WhenPartitioned whenPartitioned,
        Duration staleWhenPartitioned,
        Duration connectTimeout,
        Duration responseTimeout,
        boolean mayPrefetch,
        OriginRules originRules,
        long originsId,
        MetricLabel metricLabel) {
    /** The maximum number of origins. */
    public static final int MAX_ORIGINS = 32;

    /** The maximum number of addresses and ranges in purge-from. */
    public static final int MAX_PURGE_FROM = 64;

    /** The maximum of default-ttl, stale-if-error and stale-if-unreachable. */
    public static final Duration MAX_TTL = Duration.ofDays(365);

    /** The maximum of connect-timeout and response-timeout. */
    public static final Duration MAX_TIMEOUT = Duration.ofHours(1);

    /** The default storage policy. */
    public static final StorePolicy DEFAULT_STORE_POLICY =
            new StorePolicy(
                    StorePolicy.ESTIMATED,
                    StorePolicy.DEFAULT_ERROR_TTL_MILLIS,
                    StorePolicy.SetCookie.REFUSE,
                    StorePolicy.SharedMaxAge.YIELDS_TO_STALE_DIRECTIVES);

    /** The default of stale-if-unreachable. */
    public static final Duration DEFAULT_STALE_IF_UNREACHABLE = Duration.ofDays(1);

    /** The maximum of stale-when-partitioned. */
    public static final Duration MAX_STALE_WHEN_PARTITIONED = Duration.ofDays(1);

    /** The default of stale-when-partitioned. */
    public static final Duration DEFAULT_STALE_WHEN_PARTITIONED = Duration.ofSeconds(30);

    /** The default of connect-timeout. */
    public static final Duration DEFAULT_CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** The default of response-timeout. */
    public static final Duration DEFAULT_RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

    public Route {
        host = host.toLowerCase(Locale.ROOT);
        origins = List.copyOf(origins);
        purgeFrom = List.copyOf(purgeFrom);
        require(
                purgeFrom.size() > MAX_PURGE_FROM
                        ? "purge-from may have at most " + MAX_PURGE_FROM + " entries"
                        : null);
        require(host.isEmpty() ? null : HostPort.hostError(host));
        require(originsError(origins));
        require(
                originRules.weights().isEmpty() || originRules.weights().size() == origins.size()
                        ? null
                        : "there must be one weight for each origin");
        require(healthPathError(healthPath));
        Duration defaultTtl = Duration.ofSeconds(Math.max(0, storePolicy.ttlSeconds()));
        require(rangeError("default-ttl", defaultTtl, Duration.ZERO, MAX_TTL));
        Duration errorTtl = Duration.ofMillis(storePolicy.errorTtlMillis());
        require(rangeError("error-ttl", errorTtl, Duration.ZERO, MAX_TTL));
        require(rangeError("stale-if-error", staleIfError, Duration.ZERO, MAX_TTL));
        require(rangeError("stale-if-unreachable", staleIfUnreachable, Duration.ZERO, MAX_TTL));
        require(
                rangeError(
                        "stale-when-partitioned",
                        staleWhenPartitioned,
                        Duration.ZERO,
                        MAX_STALE_WHEN_PARTITIONED));
        require(rangeError("connect-timeout", connectTimeout, MIN_TIMEOUT, MAX_TIMEOUT));
        require(rangeError("response-timeout", responseTimeout, MIN_TIMEOUT, MAX_TIMEOUT));
        originsId = originsId(origins, preserveHost, options);
    }

    /** Creates a route. */
    public Route(
            Glob pattern,
            String host,
            RouteOptions options,
            List<OriginAddress> origins,
            boolean preserveHost,
            List<AddressRange> purgeFrom,
            String healthPath,
            StorePolicy storePolicy,
            Duration staleIfError,
            Duration staleIfUnreachable,
            WhenPartitioned whenPartitioned,
            Duration staleWhenPartitioned,
            Duration connectTimeout,
            Duration responseTimeout,
            boolean mayPrefetch,
            OriginRules originRules) {
        this(
                pattern,
                host,
                options,
                origins,
                preserveHost,
                purgeFrom,
                healthPath,
                storePolicy,
                staleIfError,
                staleIfUnreachable,
                whenPartitioned,
                staleWhenPartitioned,
                connectTimeout,
                responseTimeout,
                mayPrefetch,
                originRules,
                0,
                MetricLabel.NONE);
    }

    /** Creates a route whose clients wait no longer than the response timeout. */
    public Route(
            Glob pattern,
            String host,
            RouteOptions options,
            List<OriginAddress> origins,
            boolean preserveHost,
            List<AddressRange> purgeFrom,
            String healthPath,
            StorePolicy storePolicy,
            Duration staleIfError,
            Duration staleIfUnreachable,
            WhenPartitioned whenPartitioned,
            Duration staleWhenPartitioned,
            Duration connectTimeout,
            Duration responseTimeout,
            boolean mayPrefetch) {
        this(
                pattern,
                host,
                options,
                origins,
                preserveHost,
                purgeFrom,
                healthPath,
                storePolicy,
                staleIfError,
                staleIfUnreachable,
                whenPartitioned,
                staleWhenPartitioned,
                connectTimeout,
                responseTimeout,
                mayPrefetch,
                OriginRules.DEFAULTS.withHeadTimeout(responseTimeout));
    }

    /**
     * How stored responses are used while the edge has no lease from its cluster, and so cannot
     * know whether they were purged.
     */
    public enum WhenPartitioned {
        /** They are revalidated with the origin first. */
        REVALIDATE("revalidate"),
        /** Requests for them get 503. */
        FAIL("fail"),
        /** They are served for a limited time, marked as stale. */
        SERVE_STALE("serve-stale");

        private final String text;

        WhenPartitioned(String text) {
            this.text = text;
        }

        /** Returns the name used in origins.yaml. */
        public String text() {
            return text;
        }

        /**
         * Parses the name used in origins.yaml.
         *
         * @throws IllegalArgumentException when it is unknown; the message lists the accepted names
         */
        public static WhenPartitioned parse(String name) {
            for (WhenPartitioned each : values()) {
                if (each.text.equals(name)) {
                    return each;
                }
            }
            throw new IllegalArgumentException("must be revalidate, fail or serve-stale");
        }
    }

    /** Creates a route for any host with default settings. */
    public static Route of(Glob pattern, List<OriginAddress> origins) {
        return of(pattern, origins, DEFAULT_STORE_POLICY);
    }

    /** Creates a route with the default settings of a site, whose responses are compressed. */
    public static Route ofSite(Glob pattern, List<OriginAddress> origins) {
        return of(pattern, origins, DEFAULT_STORE_POLICY.with(StorePolicy.Compression.ON));
    }

    private static Route of(Glob pattern, List<OriginAddress> origins, StorePolicy storePolicy) {
        return new Route(
                pattern,
                "",
                RouteOptions.NONE,
                origins,
                true,
                List.of(),
                "",
                storePolicy,
                Duration.ZERO,
                DEFAULT_STALE_IF_UNREACHABLE,
                WhenPartitioned.REVALIDATE,
                DEFAULT_STALE_WHEN_PARTITIONED,
                DEFAULT_CONNECT_TIMEOUT,
                DEFAULT_RESPONSE_TIMEOUT,
                true,
                OriginRules.DEFAULTS);
    }

    /** Returns a copy with other options. */
    public Route with(RouteOptions newOptions) {
        return new Route(
                pattern,
                host,
                newOptions,
                origins,
                preserveHost,
                purgeFrom,
                healthPath,
                storePolicy,
                staleIfError,
                staleIfUnreachable,
                whenPartitioned,
                staleWhenPartitioned,
                connectTimeout,
                responseTimeout,
                mayPrefetch,
                originRules);
    }

    /** Returns a copy whose requests appear under another label. */
    public Route with(MetricLabel label) {
        return new Route(
                pattern,
                host,
                options,
                origins,
                preserveHost,
                purgeFrom,
                healthPath,
                storePolicy,
                staleIfError,
                staleIfUnreachable,
                whenPartitioned,
                staleWhenPartitioned,
                connectTimeout,
                responseTimeout,
                mayPrefetch,
                originRules,
                originsId,
                label);
    }

    private static long originsId(
            List<OriginAddress> origins, boolean preserveHost, RouteOptions options) {
        String names =
                origins.stream()
                        .map(OriginAddress::toString)
                        .sorted()
                        .collect(Collectors.joining(" "));
        return Math.max(
                1,
                NameHashes.tag((preserveHost ? names : names + " itself") + options.originText())
                        >>> 16);
    }

    /**
     * Returns whether the route applies to this request.
     *
     * @param requestHost the value of the Host header, with or without a port; empty if there is
     *     none
     * @param path as returned by {@link #pathOf}
     */
    boolean matches(CharSequence requestHost, CharSequence path, RequestHead request) {
        return mayMatch(requestHost, path)
                && (options.conditions().equals(Conditions.NONE)
                        || options.conditions().hold(request));
    }

    /** Returns whether the route applies to some requests for this host and path. */
    boolean mayMatch(CharSequence requestHost, CharSequence path) {
        return matchesHost(requestHost) && pattern.matches(path);
    }

    /**
     * Returns whether this route surely matches every request that another one matches, which is
     * then never used after this one.
     */
    public boolean covers(Route other) {
        Conditions own = options.conditions();
        return (host.isEmpty() || host.equals(other.host))
                && (own.equals(Conditions.NONE) || own.equals(other.options.conditions()))
                && pattern.covers(other.pattern);
    }

    /**
     * Returns a path or key as patterns match it: decoded, without leading slash, empty segments
     * and query.
     */
    public static String pathOf(String targetOrKey) {
        int query = targetOrKey.indexOf('?');
        String path =
                UrlPath.forMatching(query < 0 ? targetOrKey : targetOrKey.substring(0, query));
        return path.startsWith("/") ? path.substring(1) : path;
    }

    /**
     * Returns the cache key of a page.
     *
     * @param scheme that the client used
     */
    public String pageKey(String scheme, String authority, String target) {
        KeyNormalizer normalizer = options.keyNormalizer();
        return normalizer.equals(KeyNormalizer.NONE)
                ? variantOf(CacheKey.ofPage(scheme, authority, target))
                : variantOf(
                        CacheKey.ofPage(
                                scheme, normalizer.host(authority), normalizer.target(target)));
    }

    /**
     * Returns the key under which this route stores an object. It is {@linkplain
     * CacheKey#conditional conditional} if other requests with the same key may have another route.
     */
    public String variantOf(String key) {
        boolean isConditional =
                !options.conditions().equals(Conditions.NONE)
                        || !(host.isEmpty() || options.keyNormalizer().host().isEmpty());
        return isConditional && isCached() ? CacheKey.conditional(key) : key;
    }

    /** Returns whether responses may be stored and served from the cache. */
    public boolean isCached() {
        return storePolicy.caching() != StorePolicy.Caching.OFF;
    }

    boolean matchesHost(CharSequence requestHost) {
        if (host.isEmpty()) {
            return true;
        }
        boolean bracketed = requestHost.length() > 0 && requestHost.charAt(0) == '[';
        int start = bracketed ? 1 : 0;
        int end = start;
        char stop = bracketed ? ']' : ':';
        while (end < requestHost.length() && requestHost.charAt(end) != stop) {
            end++;
        }
        // A fully qualified name may end in a dot: "example.com." is example.com.
        if (end > start && requestHost.charAt(end - 1) == '.') {
            end--;
        }
        if (end - start != host.length()) {
            return false;
        }
        for (int index = 0; index < host.length(); index++) {
            char c = requestHost.charAt(start + index);
            char lower = c >= 'A' && c <= 'Z' ? (char) (c + ('a' - 'A')) : c;
            if (lower != host.charAt(index)) {
                return false;
            }
        }
        return true;
    }

    private static @Nullable String originsError(List<OriginAddress> origins) {
        return origins.isEmpty() || origins.size() > MAX_ORIGINS
                ? "a route must have 1 to " + MAX_ORIGINS + " origins"
                : null;
    }

    private static @Nullable String healthPathError(String path) {
        if (path.isEmpty()) {
            return null;
        }
        boolean visible = path.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '#');
        return path.charAt(0) == '/' && visible
                ? null
                : "health must be a path such as /ping, in visible ASCII characters";
    }

    private static @Nullable String rangeError(
            String name, Duration value, Duration min, Duration max) {
        return value.compareTo(min) < 0 || value.compareTo(max) > 0
                ? name + " must be " + min.toMillis() + " ms to " + max.toMillis() + " ms"
                : null;
    }

    private static void require(@Nullable String error) {
        if (error != null) {
            throw new IllegalArgumentException(error);
        }
    }
}
