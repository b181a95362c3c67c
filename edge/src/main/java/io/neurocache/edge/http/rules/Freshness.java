package io.neurocache.edge.http.rules;

import io.neurocache.base.ContentKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.StorePolicy.Directive;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records how long a stored response stays fresh and how long it may be served stale (RFC 9111
 * §4.2). These values are computed when the response is stored, so a cache hit only has to compare
 * them with the current time.
 *
 * @param responseTimeMillis when the response headers arrived, according to the node's monotonic
 *     {@code SteadyClock}. All times passed to this record's methods must come from the same clock.
 * @param correctedInitialAgeMillis the age of the response when it arrived (§4.2.3)
 * @param freshnessLifetimeMillis the age at which the response becomes stale (§4.2.1)
 * @param shortenedSeconds how much shorter the route has made the lifetime than the origin
 *     specified, or 0 after a soft purge
 * @param staleWhileRevalidateSeconds how long the expired response may be served while it is being
 *     revalidated
 * @param staleIfErrorSeconds how long the expired response may be served if the origin fails, or
 *     {@link CacheControl#ABSENT} to use the route's {@link StaleIfError} setting
 * @param alwaysValidate whether the response must be revalidated before every use, as with {@code
 *     no-cache}
 * @param staleForbidden whether the origin forbids serving the response stale, even to clients that
 *     would accept it
 * @param purgeState the most severe purge that has reached the response without removing it
 * @param hasOwnWindow whether the node has chosen the stale window on its own, as it does for a
 *     preset's pages and for files with an estimated lifetime. The origin has not agreed to such a
 *     window, so it ends with a soft purge or a failed refresh.
 * @param source how the lifetime was determined
 */
public record Freshness(
        long responseTimeMillis,
        long correctedInitialAgeMillis,
        long freshnessLifetimeMillis,
        int shortenedSeconds,
        long staleWhileRevalidateSeconds,
        long staleIfErrorSeconds,
        boolean alwaysValidate,
        boolean staleForbidden,
        PurgeState purgeState,
        boolean hasOwnWindow,
        Source source) {

    /** The number of bytes that {@link #writeTo} writes. */
    public static final int ENCODED_BYTES = 4 * Long.BYTES + 2 * Integer.BYTES + 2;

    private static final ValueLayout.OfLong LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private static final ValueLayout.OfInt INT =
            ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final long HEURISTIC_DIVISOR = 10;
    private static final long MAX_HEURISTIC_MILLIS = 24L * 3600 * 1000;

    /** A deployment changes pages at any time, and often removes the files that they refer to. */
    private static final long MAX_HEURISTIC_HTML_MILLIS = 120_000;

    /** The stale window of a file with an estimated lifetime, in lifetimes. */
    private static final int ESTIMATE_WINDOW = 7;

    private static final int ALWAYS_VALIDATE_BIT = 1;
    private static final int STALE_FORBIDDEN_BIT = 2;
    private static final int SOFT_PURGED_BIT = 4;
    private static final int INVALIDATED_BIT = 8;
    private static final int OWN_WINDOW_BIT = 16;
    private static final int WITHDRAWN_BIT = 32;
    private static final int KNOWN_BITS =
            ALWAYS_VALIDATE_BIT
                    | STALE_FORBIDDEN_BIT
                    | SOFT_PURGED_BIT
                    | INVALIDATED_BIT
                    | OWN_WINDOW_BIT
                    | WITHDRAWN_BIT;

    /** What purges have done to a response. The constants are in order of increasing severity. */
    public enum PurgeState {
        /** No purge has reached the response. */
        NONE(0),
        /** The response has expired early. */
        SOFT_PURGED(SOFT_PURGED_BIT),
        /** A change has outdated the response, so that it is only good for an outage. */
        INVALIDATED(SOFT_PURGED_BIT | INVALIDATED_BIT),
        /**
         * An edit may have taken the response down, so that it is good for an outage only if {@code
         * stale-if-error} has been stated.
         */
        WITHDRAWN(SOFT_PURGED_BIT | INVALIDATED_BIT | WITHDRAWN_BIT);

        private final int bits;

        PurgeState(int bits) {
            this.bits = bits;
        }

        private PurgeState atLeast(PurgeState other) {
            return compareTo(other) >= 0 ? this : other;
        }

        /** Returns null if no state has these bits. */
        private static @Nullable PurgeState of(int flags) {
            return switch (flags & WITHDRAWN.bits) {
                case 0 -> NONE;
                case SOFT_PURGED_BIT -> SOFT_PURGED;
                case SOFT_PURGED_BIT | INVALIDATED_BIT -> INVALIDATED;
                case SOFT_PURGED_BIT | INVALIDATED_BIT | WITHDRAWN_BIT -> WITHDRAWN;
                default -> null;
            };
        }
    }

    /** Describes how the freshness lifetime of a response was determined. */
    public enum Source {
        /** The origin specified the lifetime in Cache-Control. */
        EXPLICIT('e'),
        /** The origin specified the lifetime in Expires. */
        EXPIRES('x'),
        /**
         * The lifetime was estimated from Last-Modified, or is the short default for error
         * responses.
         */
        HEURISTIC('h'),
        /**
         * The lifetime comes from the route's {@code ttl} or {@code min-ttl} setting, or is
         * unlimited because the object was uploaded.
         */
        FIXED('f'),
        /** The lifetime comes from the route's {@code default-ttl} setting. */
        DEFAULT('d'),
        /**
         * The origin or the route specified the lifetime, and the route ignores a directive that
         * would otherwise forbid reuse.
         */
        OVERRIDDEN('o'),
        /** The response has no lifetime and is therefore always stale. */
        NONE('n');

        private final char code;

        Source(char code) {
            this.code = code;
        }

        /** Returns whether the origin specified the lifetime. */
        public boolean isExplicit() {
            return this == EXPLICIT || this == EXPIRES;
        }

        /**
         * Returns whether the lifetime is an estimate, a default or an override. Such a lifetime is
         * no evidence that the origin meant the response to be shared.
         */
        boolean isAssumed() {
            return this == HEURISTIC || this == DEFAULT || this == OVERRIDDEN;
        }

        private static @Nullable Source of(int code) {
            return switch (code) {
                case 'e' -> EXPLICIT;
                case 'x' -> EXPIRES;
                case 'h' -> HEURISTIC;
                case 'f' -> FIXED;
                case 'd' -> DEFAULT;
                case 'o' -> OVERRIDDEN;
                case 'n' -> NONE;
                default -> null;
            };
        }
    }

    public Freshness {
        if (correctedInitialAgeMillis < 0 || freshnessLifetimeMillis < 0 || shortenedSeconds < 0) {
            throw new IllegalArgumentException("ages and lifetimes must not be negative");
        }
        if (staleWhileRevalidateSeconds < 0 || staleIfErrorSeconds < CacheControl.ABSENT) {
            throw new IllegalArgumentException("stale windows must not be negative");
        }
    }

    /** Computes the freshness of a response that was just received. */
    public static Freshness of(
            ResponseHead response, ResponseTimes responseTimes, StorePolicy policy) {
        return of(
                response,
                GuestPages.directivesOf(response.fields(), policy),
                responseTimes,
                policy);
    }

    /**
     * Computes the freshness of an object that a client uploaded with PUT. An object without an
     * explicit lifetime never expires, because there is no origin to revalidate it with. An object
     * with {@code s-maxage} is never served stale.
     */
    public static Freshness ofUpload(ResponseHead object, ResponseTimes responseTimes) {
        Freshness stated = of(object, responseTimes, StorePolicy.DEFAULT);
        if (!stated.source.isExplicit()) {
            long forever = CacheControl.MAX_DELTA_SECONDS * 1000;
            return new Freshness(
                    stated.responseTimeMillis,
                    0,
                    forever,
                    0,
                    0,
                    0,
                    false,
                    false,
                    PurgeState.NONE,
                    false,
                    Source.FIXED);
        }
        return stated.staleForbidden
                ? new Freshness(
                        stated.responseTimeMillis,
                        stated.correctedInitialAgeMillis,
                        stated.freshnessLifetimeMillis,
                        0,
                        0,
                        0,
                        stated.alwaysValidate,
                        true,
                        PurgeState.NONE,
                        /* hasOwnWindow= */ false,
                        stated.source)
                : stated;
    }

    static Freshness of(
            ResponseHead response,
            CacheControl.Response directives,
            ResponseTimes responseTimes,
            StorePolicy policy) {
        Fields fields = response.fields();
        long now = responseTimes.wallMillis();
        long receivedDate = HttpDate.parse(fields, "Date", now);
        // If Date is missing, use the response's arrival time (RFC 9110 §6.6.1).
        long dateValue = receivedDate == HttpDate.INVALID ? wholeSecond(now) : receivedDate;
        Lifetime lifetime =
                withinLimits(
                        lifetime(response, directives, dateValue, now, policy),
                        response.status(),
                        policy);
        int shortenedSeconds =
                lifetime(response, directives, dateValue, now, StorePolicy.DEFAULT)
                        .explicitSecondsBeyond(lifetime);
        // The route may ignore directives only if the lifetime is positive and not heuristic.
        boolean isStated = lifetime.millis() > 0 && lifetime.source() != Source.HEURISTIC;
        Set<Directive> ignored = isStated ? policy.ignored() : Set.of();
        boolean noCache = directives.noCache() && !ignored.contains(Directive.NO_CACHE);
        boolean revalidates = directives.mustRevalidate() || directives.proxyRevalidate();
        boolean explicitlyForbidden =
                noCache || (revalidates && !ignored.contains(Directive.MUST_REVALIDATE));
        // Allow stale-while-revalidate together with s-maxage, although RFC 9111 §4.2.4 forbids
        // serving such a response stale. Many sites send "s-maxage=60, stale-while-revalidate=300",
        // or configure the equivalent on a route, and expect both directives to work.
        // A response whose lifetime the route has shortened must remain usable during an outage.
        boolean shared = directives.sharedMaxAge() != CacheControl.ABSENT && shortenedSeconds == 0;
        Source source = sourceOf(lifetime, directives, ignored);
        Lifetime effective = new Lifetime(lifetime.millis(), source);
        long whileRevalidate =
                explicitlyForbidden ? 0 : staleSeconds(response, directives, effective, policy);
        boolean hasOwnWindow =
                whileRevalidate > 0
                        && directives.staleWhileRevalidate() == CacheControl.ABSENT
                        && (policy.caching() == StorePolicy.Caching.DEFAULT_FOR_PAGES
                                || isEstimatedFile(response, source, policy));
        return new Freshness(
                responseTimes.responseTimeMillis(),
                correctedInitialAge(fields, responseTimes),
                lifetime.millis(),
                shortenedSeconds,
                whileRevalidate,
                explicitlyForbidden ? 0 : staleIfError(fields, directives, policy),
                noCache,
                explicitlyForbidden || shared,
                PurgeState.NONE,
                hasOwnWindow,
                source);
    }

    /** The route may have overridden the other directives, but this one is about outages only. */
    private static long staleIfError(
            Fields response, CacheControl.Response directives, StorePolicy policy) {
        return (policy.sharesGuestPages() ? CacheControl.ofResponse(response) : directives)
                .staleIfError();
    }

    private static Source sourceOf(
            Lifetime lifetime, CacheControl.Response directives, Set<Directive> ignored) {
        return directives.allowsReuse(ignored) && !directives.allowsReuse(Set.of())
                ? Source.OVERRIDDEN
                : lifetime.source();
    }

    /** Returns the origin's {@code stale-while-revalidate}, or else the window under the route. */
    private static long staleSeconds(
            ResponseHead response,
            CacheControl.Response directives,
            Lifetime lifetime,
            StorePolicy policy) {
        if (directives.staleWhileRevalidate() != CacheControl.ABSENT) {
            return directives.staleWhileRevalidate();
        }
        Fields fields = response.fields();
        long seconds = 0;
        if (isEstimatedFile(response, lifetime.source(), policy)) {
            seconds = ESTIMATE_WINDOW * lifetime.millis() / 1000;
        } else if (getsWindowOfRoute(response, directives, lifetime, policy)) {
            seconds = policy.window().seconds();
        }
        return ContentKind.ofMediaType(fields.first("Content-Type")) == ContentKind.FILE
                ? seconds
                : Math.clamp(
                        policy.window().maxPageAgeSeconds() - lifetime.millis() / 1000, 0, seconds);
    }

    /** HTML is excluded so that a deployment appears on time. */
    private static boolean isEstimatedFile(
            ResponseHead response, Source source, StorePolicy policy) {
        return source == Source.HEURISTIC
                && policy.window().coversEstimates()
                && response.status() == StatusCodes.OK
                && !MediaTypes.isHtml(response.fields());
    }

    /**
     * Returns whether the route's window applies. Under a preset that gives pages their lifetime,
     * it applies to those pages, and the operator's window also to pages with a stated lifetime.
     */
    private static boolean getsWindowOfRoute(
            ResponseHead response,
            CacheControl.Response directives,
            Lifetime lifetime,
            StorePolicy policy) {
        boolean isFromOperator = !policy.window().isFromPreset();
        if (policy.caching() != StorePolicy.Caching.DEFAULT_FOR_PAGES) {
            return isFromOperator
                    || (lifetime.source() == Source.EXPLICIT
                            && isDefaultOfNextJs(response.fields(), directives));
        }
        return lifetime.source() == Source.DEFAULT
                || (isFromOperator
                        && lifetime.millis() > 0
                        && response.status() == StatusCodes.OK
                        && MediaTypes.isHtml(response.fields()));
    }

    /** Returns whether the response is a page that has the lifetime and the window of a preset. */
    public boolean isPresetPage() {
        return hasOwnWindow && source == Source.DEFAULT;
    }

    /** Returns whether the response has a window only because its lifetime is an estimate. */
    public boolean hasEstimatedWindow() {
        return hasOwnWindow && source == Source.HEURISTIC;
    }

    /**
     * Returns whether a response has the {@code s-maxage} that Next.js gives every static page,
     * even if middleware restricts access to it.
     */
    static boolean isDefaultOfNextJs(Fields response, CacheControl.Response directives) {
        return directives.sharedMaxAge() > 0
                && !directives.isPublic()
                && (response.contains("X-Nextjs-Cache")
                        || Tokens.has(response, "X-Powered-By", "Next.js"));
    }

    /** Applies the route's {@code max-ttl} and {@code min-ttl} to an explicit lifetime. */
    private static Lifetime withinLimits(Lifetime lifetime, int status, StorePolicy policy) {
        long maxMillis = policy.maxTtlSeconds() * 1000;
        Lifetime limited =
                lifetime.source().isExplicit() && lifetime.millis() > maxMillis
                        ? new Lifetime(maxMillis, lifetime.source())
                        : lifetime;
        return status == StatusCodes.OK
                ? extendedTo(policy.minTtlSeconds() * 1000, limited)
                : limited;
    }

    /**
     * Extends an explicit lifetime to at least {@code minMillis}. A lifetime of zero is left
     * unchanged.
     */
    private static Lifetime extendedTo(long minMillis, Lifetime lifetime) {
        boolean isTooShort = lifetime.millis() > 0 && lifetime.millis() < minMillis;
        return lifetime.source().isExplicit() && isTooShort
                ? new Lifetime(minMillis, Source.FIXED)
                : lifetime;
    }

    /** A freshness lifetime together with its source. */
    private record Lifetime(long millis, Source source) {
        static final Lifetime NONE = new Lifetime(0, Source.NONE);

        static Lifetime byPolicy(long millis, Source source) {
            return millis == 0 ? NONE : new Lifetime(millis, source);
        }

        /**
         * Returns by how much this lifetime exceeds another, or 0 if the origin did not specify it.
         */
        int explicitSecondsBeyond(Lifetime other) {
            return source.isExplicit()
                    ? Math.clamp((millis - other.millis) / 1000, 0, Integer.MAX_VALUE)
                    : 0;
        }
    }

    /**
     * Determines the freshness lifetime. A fixed lifetime set by the route takes precedence,
     * followed by s-maxage, max-age, Expires and finally the default lifetime (§4.2.1).
     */
    private static Lifetime lifetime(
            ResponseHead response,
            CacheControl.Response directives,
            long dateValue,
            long now,
            StorePolicy policy) {
        Long byStatus = policy.ttlSeconds(response.status());
        if (byStatus != null) {
            return Lifetime.byPolicy(byStatus * 1000, Source.FIXED);
        }
        if (policy.caching() == StorePolicy.Caching.FIXED_TTL
                && response.status() < StatusCodes.FIRST_ERROR
                && StatusCodes.isHeuristicallyCacheable(response.status())) {
            return Lifetime.byPolicy(policy.ttlSeconds() * 1000, Source.FIXED);
        }
        if (directives.sharedMaxAge() != CacheControl.ABSENT) {
            return new Lifetime(directives.sharedMaxAge() * 1000, Source.EXPLICIT);
        }
        if (response.status() == StatusCodes.OK
                && isZeroIgnored(directives, policy)
                && policy.hasDefaultFor(response)) {
            return byPolicy(response, dateValue, now, policy);
        }
        if (directives.maxAge() != CacheControl.ABSENT) {
            return new Lifetime(directives.maxAge() * 1000, Source.EXPLICIT);
        }
        if (!directives.targeted() && response.fields().contains("Expires")) {
            // An invalid date, especially "0", means that the response has already expired (§5.3).
            long expires = HttpDate.parse(response.fields(), "Expires", now);
            long lifetime = expires == HttpDate.INVALID ? 0 : Math.max(expires - dateValue, 0);
            return new Lifetime(lifetime, Source.EXPIRES);
        }
        if (!StatusCodes.isHeuristicallyCacheable(response.status()) && !directives.isPublic()) {
            return Lifetime.NONE;
        }
        return byPolicy(response, dateValue, now, policy);
    }

    /** Returns whether the route's default lifetime replaces a plain {@code public, max-age=0}. */
    private static boolean isZeroIgnored(CacheControl.Response directives, StorePolicy policy) {
        return directives.maxAge() == 0
                && directives.isPublic()
                && !directives.mustRevalidate()
                && !directives.proxyRevalidate()
                && policy.ttlSeconds() > 0
                && policy.ignored().contains(Directive.ZERO_MAX_AGE);
    }

    /**
     * Returns the route's default lifetime, or an estimate if the route has no default. Error
     * responses use a separate setting.
     */
    private static Lifetime byPolicy(
            ResponseHead response, long dateValue, long now, StorePolicy policy) {
        if (response.status() >= StatusCodes.FIRST_ERROR) {
            return Lifetime.byPolicy(policy.errorTtlMillis(), Source.HEURISTIC);
        }
        if (policy.hasDefaultFor(response)) {
            return Lifetime.byPolicy(policy.ttlSeconds() * 1000, Source.DEFAULT);
        }
        long lastModified = HttpDate.parse(response.fields(), "Last-Modified", now);
        if (lastModified == HttpDate.INVALID) {
            return Lifetime.NONE;
        }
        long guess = Math.max(dateValue - lastModified, 0) / HEURISTIC_DIVISOR;
        long limit =
                MediaTypes.isHtml(response.fields())
                        ? MAX_HEURISTIC_HTML_MILLIS
                        : MAX_HEURISTIC_MILLIS;
        return new Lifetime(Math.min(guess, limit), Source.HEURISTIC);
    }

    /**
     * Computes the initial age using the corrected_age_value formula, as RFC 9111 §4.2.3 permits.
     * The alternative, apparent_age, compares the clocks of two hosts, so one wrong clock could
     * make every response expire on arrival. Time spent in upstream caches, including peers, is
     * still counted through the Age header.
     */
    private static long correctedInitialAge(Fields fields, ResponseTimes responseTimes) {
        long responseDelay = responseTimes.responseTimeMillis() - responseTimes.requestTimeMillis();
        return ageValue(fields) * 1000 + responseDelay;
    }

    /**
     * Returns the first value of the Age header in seconds, or 0 if it is missing or not a number
     * (§5.1).
     */
    private static long ageValue(Fields fields) {
        String line = fields.first("Age");
        if (line == null) {
            return 0;
        }
        int comma = line.indexOf(',');
        String first = Tokens.trim(comma < 0 ? line : line.substring(0, comma));
        return Math.max(Tokens.digits(first, CacheControl.MAX_DELTA_SECONDS), 0);
    }

    private static long wholeSecond(long millis) {
        return Math.floorDiv(millis, 1000L) * 1000;
    }

    /** Returns the age of the response at the given time, in milliseconds (§4.2.3). */
    public long currentAgeMillis(long nowMillis) {
        long residentTime = Math.max(0, nowMillis - responseTimeMillis);
        return correctedInitialAgeMillis + residentTime;
    }

    /** Returns the value to send in the Age header at the given time, from 0 to 2^31 seconds. */
    public long currentAgeSeconds(long nowMillis) {
        return Math.min(currentAgeMillis(nowMillis) / 1000, CacheControl.MAX_DELTA_SECONDS);
    }

    /** Returns whether the response is fresh at the given time (§4.2). */
    public boolean isFresh(long nowMillis) {
        return freshnessLifetimeMillis > currentAgeMillis(nowMillis);
    }

    /**
     * Returns whether the response may be served without revalidation, assuming that the request
     * has no cache directives.
     */
    public boolean isServable(long nowMillis) {
        return !alwaysValidate && isFresh(nowMillis);
    }

    /**
     * Like {@link #isServable}, but also accepts a time at which the response was still being
     * fetched. The rest of the fetch then does not count toward the response's age. A preset's page
     * qualifies for as long as it may be served stale, because a peer may send it at that age.
     */
    public boolean wasServableAt(long millis) {
        long ageMillis = Math.max(0, correctedInitialAgeMillis + (millis - responseTimeMillis));
        long staleMillis = isPresetPage() ? staleWhileRevalidateSeconds * 1000 : 0;
        return !alwaysValidate && freshnessLifetimeMillis + staleMillis > ageMillis;
    }

    /** Returns whether the origin wants the response to be validated before every use. */
    public boolean isNeverFresh() {
        return !Storability.isEverFresh(this) && !isSoftPurged();
    }

    /**
     * Returns the number of seconds until the response expires, which is negative if it has already
     * expired. This is the {@code ttl} parameter of Cache-Status (RFC 9211 §2.4).
     */
    public long ttlSeconds(long nowMillis) {
        return Math.floorDiv(freshnessLifetimeMillis - currentAgeMillis(nowMillis), 1000L);
    }

    /**
     * Returns a copy that expires no later than the given time. This is how soft purges are
     * applied. A window that the node has chosen on its own then ends.
     */
    public Freshness staleFrom(long millis) {
        return with(
                Math.min(freshnessLifetimeMillis, currentAgeMillis(millis)),
                hasOwnWindow ? 0 : staleWhileRevalidateSeconds,
                purgeState.atLeast(PurgeState.SOFT_PURGED));
    }

    /**
     * Returns a copy that expires no later than the given time. A preset's page may still be served
     * while it is refreshed, up to the same age as before. Any other response is invalidated.
     */
    public Freshness outdatedAt(long millis) {
        Freshness expired = invalidatedAt(millis);
        if (!isPresetPage()) {
            return expired;
        }
        long lostSeconds = (freshnessLifetimeMillis - expired.freshnessLifetimeMillis) / 1000;
        return new Freshness(
                responseTimeMillis,
                expired.correctedInitialAgeMillis,
                expired.freshnessLifetimeMillis,
                /* shortenedSeconds= */ 0,
                staleWhileRevalidateSeconds + lostSeconds,
                staleIfErrorSeconds,
                alwaysValidate,
                staleForbidden,
                purgeState.atLeast(PurgeState.SOFT_PURGED),
                /* hasOwnWindow= */ true,
                source);
    }

    /** Returns whether any purge has expired the response. */
    public boolean isSoftPurged() {
        return purgeState != PurgeState.NONE;
    }

    /** Returns whether a change has outdated the response, so that at most an outage can use it. */
    public boolean isInvalidated() {
        return purgeState == PurgeState.INVALIDATED || purgeState == PurgeState.WITHDRAWN;
    }

    /** Returns whether the response is invalidated, or is the result of {@link #outdatedAt}. */
    public boolean isOutdatedByWrite() {
        return isInvalidated() || (hasOwnWindow && isSoftPurged());
    }

    /** Returns a copy that is not served while it is being revalidated. */
    public Freshness withoutStaleWindow() {
        return with(freshnessLifetimeMillis, 0, purgeState);
    }

    /**
     * Returns a copy that expires no later than the given time, and is then served only during an
     * outage.
     */
    public Freshness invalidatedAt(long millis) {
        return expiredAt(millis, purgeState.atLeast(PurgeState.INVALIDATED));
    }

    /**
     * Works like {@link #invalidatedAt}, but the copy covers an outage only if {@code
     * stale-if-error} has been stated.
     */
    public Freshness withdrawnAt(long millis) {
        return expiredAt(millis, PurgeState.WITHDRAWN);
    }

    private Freshness expiredAt(long millis, PurgeState state) {
        // Keep the lifetime positive, because a response without one does not replace errors.
        return new Freshness(
                responseTimeMillis,
                Math.max(1, correctedInitialAgeMillis),
                Math.min(freshnessLifetimeMillis, Math.max(1, currentAgeMillis(millis))),
                /* shortenedSeconds= */ 0,
                /* staleWhileRevalidateSeconds= */ 0,
                staleIfErrorSeconds,
                alwaysValidate,
                staleForbidden,
                state,
                /* hasOwnWindow= */ false,
                source);
    }

    /**
     * Returns a copy whose response time is shifted by the given offset, for conversion to another
     * clock.
     */
    public Freshness shiftedBy(long millis) {
        return new Freshness(
                responseTimeMillis + millis,
                correctedInitialAgeMillis,
                freshnessLifetimeMillis,
                shortenedSeconds,
                staleWhileRevalidateSeconds,
                staleIfErrorSeconds,
                alwaysValidate,
                staleForbidden,
                purgeState,
                hasOwnWindow,
                source);
    }

    private Freshness with(long lifetimeMillis, long staleSeconds, PurgeState state) {
        return new Freshness(
                responseTimeMillis,
                correctedInitialAgeMillis,
                lifetimeMillis,
                state == PurgeState.NONE ? shortenedSeconds : 0,
                staleSeconds,
                staleIfErrorSeconds,
                alwaysValidate,
                staleForbidden,
                state,
                hasOwnWindow && staleSeconds > 0,
                source);
    }

    /**
     * Writes this record at the buffer's current position, as {@link #ENCODED_BYTES} bytes in
     * big-endian order.
     */
    public void writeTo(ByteBuffer buffer) {
        int flags =
                (alwaysValidate ? ALWAYS_VALIDATE_BIT : 0)
                        | (staleForbidden ? STALE_FORBIDDEN_BIT : 0)
                        | purgeState.bits
                        | (hasOwnWindow ? OWN_WINDOW_BIT : 0);
        buffer.putLong(responseTimeMillis)
                .putLong(correctedInitialAgeMillis)
                .putLong(freshnessLifetimeMillis)
                .putInt(shortenedSeconds)
                .putInt((int) staleWhileRevalidateSeconds)
                .putLong(staleIfErrorSeconds)
                .put((byte) flags)
                .put((byte) source.code);
    }

    /**
     * Reads a record that was written by {@link #writeTo}, starting at offset {@code at}. Returns
     * null if the data is truncated or invalid.
     */
    public static @Nullable Freshness readFrom(MemorySegment bytes, long at) {
        if (bytes.byteSize() - at < ENCODED_BYTES) {
            return null;
        }
        int flags = bytes.get(ValueLayout.JAVA_BYTE, at + 5 * Long.BYTES);
        Source source = Source.of(bytes.get(ValueLayout.JAVA_BYTE, at + 5 * Long.BYTES + 1));
        PurgeState purgeState = PurgeState.of(flags);
        if (source == null || purgeState == null || (flags & ~KNOWN_BITS) != 0) {
            return null;
        }
        try {
            return new Freshness(
                    bytes.get(LONG, at),
                    bytes.get(LONG, at + Long.BYTES),
                    bytes.get(LONG, at + 2 * Long.BYTES),
                    bytes.get(INT, at + 3 * Long.BYTES),
                    Integer.toUnsignedLong(bytes.get(INT, at + 3 * Long.BYTES + Integer.BYTES)),
                    bytes.get(LONG, at + 4 * Long.BYTES),
                    (flags & ALWAYS_VALIDATE_BIT) != 0,
                    (flags & STALE_FORBIDDEN_BIT) != 0,
                    purgeState,
                    (flags & OWN_WINDOW_BIT) != 0,
                    source);
        } catch (IllegalArgumentException negative) {
            return null;
        }
    }
}
