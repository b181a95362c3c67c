package io.neurocache.edge.cache.fill;

import io.neurocache.base.staleness.ContentKind;
import io.neurocache.base.staleness.ExpiredCopy;
import io.neurocache.base.staleness.Revalidation;
import io.neurocache.base.staleness.StaleRule;
import io.neurocache.edge.cache.fill.Refetch.Comparison;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.insight.CopyChanges;
import io.neurocache.edge.model.insight.CopyChanges.Decision;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.edge.model.insight.Mechanism;
import io.neurocache.edge.model.insight.RouteChanges;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.StoredHead;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code stale-while-revalidate: auto}. It reports the result of each {@link Refetch} to
 * the route's {@link StaleRule}, and asks that rule whether an expired response has probably not
 * changed. The rule only estimates the risk. This class decides which responses may be considered
 * at all, so that purges and the origin's directives always take precedence.
 *
 * <p>This class is thread-safe. It takes locks, but fresh hits never use it.
 */
public final class ChangeTracker {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeTracker.class);

    private final SteadyClock clock;
    private final Cluster cluster;
    private final EdgeCounters counters;
    private final StaleRules rules;
    private final Observer observer;
    private final ErrorBarrier barrier;
    private final UncheckedResponses unchecked = new UncheckedResponses();

    /** Learns whether the stale responses that visitors have received were outdated. */
    public interface Observer {
        /**
         * Receives the result of the refetch that has followed some stale responses.
         *
         * @param responses how many stale responses were sent for the key
         */
        void staleResponsesChecked(Route route, String key, boolean wereOutdated, long responses);
    }

    /** Creates a tracker that consults and updates the given rules. */
    public ChangeTracker(EdgeContext context, StaleRules rules, Observer observer) {
        this.clock = context.clock();
        this.cluster = context.cluster();
        this.counters = context.counters();
        this.rules = rules;
        this.observer = observer;
        this.barrier = new ErrorBarrier("estimating how often responses change", clock::nanoTime);
    }

    /**
     * Returns whether a visitor may get an expired response because it has probably not changed.
     */
    public boolean mayServe(Route route, String key, ObjectRef object, Visitor visitor) {
        return barrier.test(() ->
                decide(route, key, object, ageMillis(object), visitor.network()) == Decision.SERVE);
    }

    /**
     * Counts an expired response that {@link #mayServe} has allowed.
     *
     * @return true if the caller must now serve and revalidate the response, or false if it must
     *     not be served after all because a revalidation has just ended
     */
    public boolean tryCount(Route route, ObjectRef object, Visitor visitor) {
        boolean isServed = unchecked.tryAdd(object, visitor.network());
        if (isServed && !route.isObserved()) {
            counters.mechanisms.avoided(Mechanism.AUTO, 1);
        }
        return isServed;
    }

    /**
     * Returns the freshness by which to judge a copy. A preset's page loses its stale window once a
     * refresh has ended without replacing it, so that the next visitor gets the origin's response.
     * Any other copy loses it only if it has been {@linkplain #contradicted contradicted}, because
     * its window is also meant to cover errors.
     *
     * @param freshness the copy's freshness after any soft purges
     */
    public Freshness afterFailedRefresh(ObjectRef object, Freshness freshness) {
        if (freshness.staleWhileRevalidateSeconds() <= 0 || freshness.isFresh(clock.millis())) {
            return freshness;
        }
        boolean hasFailed =
                freshness.isPresetPage()
                        ? unchecked.isClosed(object)
                        : unchecked.isContradicted(object);
        return hasFailed ? freshness.withoutStaleWindow() : freshness;
    }

    /**
     * Records that the origin has sent the node something other than a copy. Only a visitor's
     * request can confirm that change, so the copy must not keep visitors from the origin.
     */
    void contradicted(ObjectRef copy) {
        unchecked.contradict(copy);
    }

    /** Returns whether {@code auto} applies to a response that does not keep changing. */
    public boolean isLeftToAuto(Route route, String key, ObjectRef object) {
        return route.usesAutoStale(object.head().freshness().source())
                && isEligible(key, object.head())
                && !object.history().keepsChanging();
    }

    /** Returns whether a new client would get an expired response without waiting. */
    public boolean wouldServe(Route route, String key, ObjectRef object) {
        return decide(route, key, object, ageMillis(object), StaleRule.NEW_CLIENT)
                == Decision.SERVE;
    }

    /** Describes how often a stored response changes, and whether it would be served stale. */
    public CopyChanges describe(@Nullable Route route, String key, ObjectRef object) {
        long unchangedMillis = object.history().unchangedMillis();
        if (route == null) {
            return new CopyChanges(unchangedMillis, Decision.OFF, null);
        }
        long lifetime = object.head().freshness().freshnessLifetimeMillis();
        ContentKind kind = kindOf(object);
        StaleRule.Counts counts = rules.of(route).counts(kind);
        return new CopyChanges(
                unchangedMillis,
                decide(
                        route,
                        key,
                        object,
                        Math.max(ageMillis(object), lifetime),
                        StaleRule.NEW_CLIENT),
                counts.refetches() == 0 ? null : new RouteChanges(route.site(), kind, counts));
    }

    private long ageMillis(ObjectRef object) {
        return object.head().freshness().currentAgeMillis(clock.millis());
    }

    private Decision decide(
            Route route, String key, ObjectRef object, long ageMillis, long client) {
        if (!route.usesAutoStale(object.head().freshness().source())) {
            return object.head().freshness().isPresetPage() && unchecked.isClosed(object)
                    ? Decision.UNCONFIRMED
                    : Decision.OFF;
        }
        if (!isEligible(key, object.head())) {
            return Decision.FORBIDDEN;
        }
        StaleRule rule = rules.of(route);
        ExpiredCopy copy = copyAt(ageMillis, object);
        if (copy.isTooStale()) {
            return Decision.TOO_STALE;
        }
        if (copy.mayHaveExpiredTokens() && route.hasApplicationPreset()) {
            return Decision.OLD_TOKENS;
        }
        if (unchecked.isClosed(object)) {
            return Decision.UNCONFIRMED;
        }
        if (rule.allows(copy, client, route.get(RouteKey.MAX_OUTDATED))) {
            return Decision.SERVE;
        }
        return rule.isStopped(copy.kind()) ? Decision.STOPPED : Decision.UNCERTAIN;
    }

    /**
     * Returns whether a response is eligible for {@code auto}, whether or not its route enables
     * that setting. Sliced responses are excluded because a download would fail if its missing
     * slices had changed. URLs that contain a secret are excluded because such links often expire.
     * A page whose lifetime is an estimate is excluded so that a deployment appears on time.
     */
    private boolean isEligible(String key, StoredHead head) {
        return head.status() == 200
                && head.freshness().permitsAutoStale()
                && head.verdict(cluster.activePurges(), key) == Verdict.CURRENT
                && !head.isUpload()
                && !head.isSliced()
                && !hasEstimateForPage(head)
                && !Slice.isKey(key)
                && !limitsStaleUse(CacheControl.ofResponse(head.fields()))
                && UrlText.of(key).equals(key);
    }

    private static boolean hasEstimateForPage(StoredHead head) {
        return head.freshness().source() == Freshness.Source.HEURISTIC
                && MediaTypes.isHtml(head.fields());
    }

    /**
     * Checks for the limits that {@link Freshness} does not record: {@code
     * stale-while-revalidate=0}, and an {@code s-maxage} that {@code max-ttl} has shortened.
     */
    private static boolean limitsStaleUse(CacheControl.Response directives) {
        return directives.staleWhileRevalidate() != CacheControl.ABSENT
                || directives.sharedMaxAge() != CacheControl.ABSENT;
    }

    private static ContentKind kindOf(ObjectRef object) {
        return ContentKind.ofMediaType(object.head().fields().first("Content-Type"));
    }

    private static ExpiredCopy copyAt(long ageMillis, ObjectRef object) {
        long lifetime = object.head().freshness().freshnessLifetimeMillis();
        return new ExpiredCopy(kindOf(object), object.history(), ageMillis, lifetime);
    }

    /**
     * Records the end of a refetch, whether or not it succeeded.
     *
     * @param old the copy that was in the cache when the refetch began
     * @param startMillis when the refetch began
     */
    void refetched(FillRequest request, ObjectRef old, long startMillis, Comparison result) {
        barrier.run(() -> learn(request, old, startMillis, result));
    }

    private void learn(FillRequest request, ObjectRef old, long startMillis, Comparison result) {
        Route route = request.client().route();
        Freshness freshness = old.head().freshness();
        unchecked.close(old, leavesInDoubt(request, old, startMillis, result));
        if (result == Comparison.UNKNOWN || route == null) {
            return;
        }
        boolean isChanged = result == Comparison.DIFFERENT;
        UncheckedResponses.Served served = unchecked.take(old);
        long staleResponses = served.responses();
        count(route, request.key(), isChanged, staleResponses);

        if (staleResponses > 0
                || (!freshness.isFresh(startMillis) && isEligible(request.key(), old.head()))) {
            // If the request came from a peer, that peer counts its client's wait.
            boolean wasWaitAvoidable =
                    !route.usesAutoStale(freshness.source())
                            && !request.isPrefetch()
                            && !request.terms().isRelayed();
            ExpiredCopy copy = copyAt(freshness.currentAgeMillis(startMillis), old);
            StaleRule rule = rules.of(route);
            boolean wasStopped = rule.isStopped(copy.kind());
            double tolerance = route.get(RouteKey.MAX_OUTDATED);
            rule.refetched(
                    new Revalidation(copy, isChanged, staleResponses, clientsOf(request, served)),
                    wasWaitAvoidable,
                    tolerance);
            rules.updated(route);
            if (rule.isStopped(copy.kind()) != wasStopped
                    && route.usesAutoStale(freshness.source())) {
                announce(route, copy.kind(), !wasStopped);
            }
        }
    }

    /** Returns whether a refetch has neither confirmed nor replaced an expired copy. */
    private boolean leavesInDoubt(
            FillRequest request, ObjectRef old, long startMillis, Comparison result) {
        // The purge sweeper also replaces copies, so count this one as replaced only if the origin
        // sent different content.
        boolean isSettled =
                result == Comparison.SAME || (result == Comparison.DIFFERENT && !old.isCurrent());
        // The response to a request with credentials says nothing about the shared copy.
        return !isSettled
                && request.sender() != Sender.SIGNED_IN
                && !old.head()
                        .freshnessUnder(cluster.activePurges(), request.key())
                        .isFresh(startMillis);
    }

    private static List<Long> clientsOf(FillRequest request, UncheckedResponses.Served served) {
        return served.responses() > 0 || request.isPrefetch()
                ? served.clients()
                : List.of(request.client().visitor().network());
    }

    private void count(Route route, String key, boolean isChanged, long staleResponses) {
        (isChanged ? counters.refetchedChanged : counters.refetchedUnchanged).increment();
        // An observed route sends no stale responses, and checks each potential hit separately.
        if (staleResponses > 0 && !route.isObserved()) {
            counters.autoOutdated.add(isChanged ? staleResponses : 0);
            observer.staleResponsesChecked(route, key, isChanged, staleResponses);
        }
    }

    private void announce(Route route, ContentKind kind, boolean isStopped) {
        if (isStopped) {
            counters.autoStops.increment();
            LOG.info(
                    "route {} has stopped serving stale {} because too many were outdated",
                    route.name(),
                    kind.plural());
        } else {
            LOG.info("route {} has resumed serving stale {}", route.name(), kind.plural());
        }
    }
}
