package io.neurocache.edge.cache.fill;

import io.netty.channel.EventLoop;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Audience;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.Variants;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the {@linkplain GuestCheck guest checks} in progress, allowing at most one per object and
 * route. A guest check tests whether members (clients with credentials) receive the same response
 * as guests (clients without credentials). An <i>address check</i> is a guest check that tests
 * whether a page is restricted by IP address, by requesting it again with a placeholder client
 * address.
 *
 * <p>This class is thread-safe.
 */
final class GuestChecks {
    /**
     * The base timeout for members that wait for a check. The actual timeout is this value plus
     * twice the time the origin took to respond to the first member.
     */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(1);

    /** How long a visit or a successful address check is remembered. */
    private static final long REMEMBERED_NANOS = Duration.ofDays(1).toNanos();

    /** The factor by which page lengths grow from one size class to the next. */
    private static final double SIZE_CLASS_RATIO = 1.25;

    private final EdgeContext context;
    private final ResponseStore store;
    private final Variants variants;
    private final KeyHints hints;
    private final OriginAllowance allowance;
    private final AtomicInteger waiting;
    private final GuestCheck.Fetcher fetcher;

    private final ConcurrentHashMap<String, GuestCheck> running = new ConcurrentHashMap<>();

    /**
     * The objects for which guest fetches are suspended because a recent guest response could not
     * be stored.
     */
    private final UncacheableKeys paused = new UncacheableKeys();

    /** The pages and variants that have passed an address check. */
    private final UncacheableKeys openToStrangers = new UncacheableKeys();

    /**
     * The sizes that pages had when they passed an address check. Each page has one entry that
     * marks it as checked, and one for each size class in which it has passed. The entries outlive
     * those in {@link #openToStrangers}, so that they are still available for the next check.
     */
    private final UncacheableKeys checkedSizes = new UncacheableKeys();

    /** The URLs with a query that have been requested before. */
    private final UncacheableKeys visited = new UncacheableKeys();

    GuestChecks(
            EdgeContext context,
            ResponseStore store,
            Variants variants,
            KeyHints hints,
            OriginAllowance allowance,
            AtomicInteger waiting,
            GuestCheck.Fetcher fetcher) {
        this.context = context;
        this.store = store;
        this.variants = variants;
        this.hints = hints;
        this.allowance = allowance;
        this.waiting = waiting;
        this.fetcher = fetcher;
    }

    /**
     * Starts a check for a response that would have been stored if its request had not carried
     * credentials or the client's address.
     *
     * @param member the request to which the origin has already responded
     * @param bodyLength the length of the response body in bytes, or -1 if it is unknown
     * @param loop the current event loop, on which the check will run
     * @return the check, which the caller must notify when the body ends, or null if the response
     *     is not eligible or the object is already being checked
     */
    @Nullable GuestCheck start(
            FillRequest member,
            ResponseHead received,
            long bodyLength,
            ResponseTimes times,
            EventLoop loop) {
        StorePolicy policy = member.storePolicy();
        ResponseHead response =
                received.withFields(policy.keyFields().addToVary(received.fields()));
        Freshness freshness = Freshness.of(response, times, policy);
        Audience audience = Audience.forStoring(response, freshness, policy);
        String name = name(member.key(), member.routeIdentity());
        boolean isOfAddress = policy.needsAddressCheck(response.fields(), freshness);
        boolean isEligible =
                isOfAddress
                        ? !isPaused(member) && Storability.mayCollapse(member.head())
                        : audience.kind() == Audience.Kind.COMPARED;
        if (!isEligible || Slice.isKey(member.key())) {
            return null;
        }
        Fields anonymous = audience.asGuest(member.head().fields(), response.fields());
        FillRequest guest = member.with(member.head().withMethod("GET").withFields(anonymous));
        Duration lifetime = Duration.ofMillis(freshness.freshnessLifetimeMillis());
        GuestCheck check =
                new GuestCheck(
                        context,
                        store,
                        variants,
                        hints,
                        allowance,
                        waiting,
                        fetcher,
                        this,
                        member,
                        guest,
                        response,
                        bodyLength,
                        lifetime,
                        isOfAddress,
                        loop);
        if (running.putIfAbsent(name, check) != null) {
            return null;
        }
        long tookMillis = times.responseTimeMillis() - times.requestTimeMillis();
        check.start(MIN_TIMEOUT.plusMillis(2 * tookMillis));
        return check;
    }

    /**
     * Defers a request until the running check for its object finishes. Returns false if there is
     * no check to wait for.
     */
    boolean defer(WaitingRequest request, FillRequest toFetch) {
        boolean isMember = toFetch.isForMember();
        if (!isMember && !toFetch.storePolicy().checksAddresses()) {
            return false;
        }
        GuestCheck check = running.get(name(request.key(), request.routeIdentity()));
        return check != null && isMember != check.isOfAddress() && check.defer(request);
    }

    /**
     * Unregisters a check so that another can start. Does nothing if the check was already removed.
     */
    void remove(FillRequest member, GuestCheck check) {
        running.remove(name(member.key(), member.routeIdentity()), check);
    }

    /**
     * Suspends guest fetches of an object for the given duration, up to two minutes. Without this
     * backoff, every visit to a members-only page would cause two origin requests.
     */
    void pause(FillRequest member, Duration duration) {
        long nanos = Math.min(duration.toNanos(), UncacheableKeys.REMEMBERED_NANOS);
        paused.addUntil(
                name(member.key(), member.routeIdentity()), context.clock().nanoTime() + nanos);
    }

    boolean isPaused(FillRequest member) {
        return paused.contains(
                name(member.key(), member.routeIdentity()), context.clock().nanoTime());
    }

    /**
     * Records a visit, and returns whether it is the first visit to a URL with a query. An address
     * check is not worthwhile yet, because most such URLs are never requested again, and some
     * perform an action that must not be repeated.
     */
    boolean recordFirstVisit(FillRequest request) {
        long now = context.clock().nanoTime();
        if (request.key().indexOf('?') < 0 || visited.contains(request.key(), now)) {
            return false;
        }
        visited.addUntil(request.key(), now + REMEMBERED_NANOS);
        return true;
    }

    /**
     * Returns whether the requested page has passed an address check, so that a fill can request it
     * with a placeholder client address right away. The result applies only to the exact URL and
     * variant. Otherwise, a client could send any number of requests without the origin ever seeing
     * its address.
     */
    boolean isOpenToStrangers(FillRequest request) {
        return openToStrangers.contains(
                variantName(request, variants.vary(request.key())), context.clock().nanoTime());
    }

    /** Records that a page with the given length in bytes has passed an address check. */
    void markOpenToStrangers(FillRequest request, long length) {
        long expiryNanos = context.clock().nanoTime() + REMEMBERED_NANOS;
        variantNames(request).forEach(name -> openToStrangers.addUntil(name, expiryNanos));
        String page = name(request.key(), request.routeIdentity());
        checkedSizes.addUntil(page, expiryNanos + REMEMBERED_NANOS);
        checkedSizes.addUntil(page + '\n' + sizeClass(length), expiryNanos + REMEMBERED_NANOS);
    }

    /**
     * Discards a response that was fetched with a placeholder client address if its size has
     * changed substantially since the page was found to be public. The origin may have started
     * blocking the placeholder address with an error page that has status 200, so the next visit
     * checks the page again.
     *
     * @param stored the response. The caller retains ownership of its reference.
     * @return whether the response was discarded
     */
    boolean discardIfResized(FillRequest request, ObjectRef stored) {
        if (!mayBeResized(request, stored.contentLength())) {
            return false;
        }
        unmarkOpenToStrangers(request);
        stored.discard();
        return true;
    }

    /**
     * Returns whether a page has passed an address check, but the given length in bytes is not
     * close to any size that was recorded for it. This is also true if the recorded sizes have been
     * dropped, in which case the page has to be checked again.
     */
    boolean mayBeResized(FillRequest request, long length) {
        long now = context.clock().nanoTime();
        String page = name(request.key(), request.routeIdentity());
        int size = sizeClass(length);
        return (checkedSizes.contains(page, now) || isOpenToStrangers(request))
                && IntStream.rangeClosed(size - 1, size + 1)
                        .noneMatch(similar -> checkedSizes.contains(page + '\n' + similar, now));
    }

    private static int sizeClass(long length) {
        return (int) (Math.log1p((double) length) / Math.log(SIZE_CLASS_RATIO));
    }

    void unmarkOpenToStrangers(FillRequest request) {
        variantNames(request).forEach(openToStrangers::remove);
    }

    /**
     * Returns the variant's current name, and the name that it will have once a purge has removed
     * the page's Vary information.
     */
    private List<String> variantNames(FillRequest request) {
        return List.of(
                variantName(request, variants.vary(request.key())),
                variantName(request, VaryKey.ANY));
    }

    private static String variantName(FillRequest request, VaryKey vary) {
        return CacheKey.ofFetch(
                request.key(), request.routeIdentity(), vary, request.head().fields());
    }

    private static String name(String key, long route) {
        return key + '\n' + route;
    }
}
