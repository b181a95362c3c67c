package io.neurocache.edge;

import io.neurocache.edge.cache.fill.ActiveFills;
import io.neurocache.edge.cache.fill.FailedRefreshes;
import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.VariantSet;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.config.NameParser;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.insight.KeyHistory;
import io.neurocache.edge.model.insight.OriginResponse;
import io.neurocache.edge.model.insight.PageProblems;
import io.neurocache.edge.model.insight.RequestHistory;
import io.neurocache.edge.model.insight.StoredCopy;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.edge.model.insight.UrlReport.OtherPages;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.slab.Slab;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the cached objects, used to list them and to explain how a URL is cached.
 * Inspecting an object does not count as a hit and never triggers a fetch or a revalidation.
 *
 * <p>An object that belongs to a site is named by its URL. An object that is served at {@code
 * /cache/KEY} is named {@code KEY}. If an object has several variants, an arbitrary variant is
 * reported. Purged objects are omitted.
 */
public final class CacheInspector {
    private static final int MAX_SEARCHED_OBJECTS = 500;

    private final ActiveFills fills;
    private final FailedRefreshes failedRefreshes;
    private final RequestHistory history;
    private final PageProblems pageProblems;

    private final StoredObjects objects;
    private final ResponseStore store;
    private final EdgeContext context;

    CacheInspector(
            EdgeContext context,
            StoredObjects objects,
            ActiveFills fills,
            FailedRefreshes failedRefreshes,
            RequestHistory history,
            PageProblems pageProblems) {
        this.fills = fills;
        this.failedRefreshes = failedRefreshes;
        this.history = history;
        this.pageProblems = pageProblems;

        this.objects = objects;
        this.store = objects.store();
        this.context = context;
    }

    /**
     * Returns a description of the named object, even if it is stale, or null if it is not cached.
     */
    public @Nullable StoredObject find(String name) {
        String key = CacheKey.canonical(name);
        try (ObjectRef stored = acquire(key, VariantSet.ANY_ROUTE)) {
            return stored == null ? null : describe(key, stored);
        }
    }

    private @Nullable ObjectRef acquire(String key, long route) {
        return key.isEmpty() || key.length() > Slab.MAX_KEY_BYTES
                ? null
                : objects.variants().acquireAny(key, route);
    }

    /**
     * Visits a batch of objects in no particular order. An object with variants may be visited more
     * than once. To scan the whole cache, start at position 1 and pass each result to the next call
     * until 0 is returned. Such a scan visits every object that stays cached for its entire
     * duration.
     *
     * @param from the position at which to start
     * @param count the maximum number of objects to examine
     * @param wanted selects the keys of the objects to visit
     * @return the position at which to continue, or 0 if the scan is complete
     */
    public int visit(
            int from, int count, Predicate<String> wanted, Consumer<StoredObject> visitor) {
        return objects.visit(
                from,
                count,
                wanted,
                (key, stored) -> {
                    StoredObject object = describe(key, stored);
                    if (object != null) {
                        visitor.accept(object);
                    }
                });
    }

    private @Nullable StoredObject describe(String key, ObjectRef stored) {
        StoredHead head = stored.head();
        Verdict verdict = head.verdict(context.cluster().activePurges(), key);
        if (verdict == Verdict.PURGED || Slice.isKey(key)) {
            return null;
        }
        long now = context.clock().millis();
        return new StoredObject(
                key,
                stored.contentLength(),
                stored.checksum(),
                head.isUpload(),
                verdict == Verdict.CURRENT && head.freshness().isServable(now),
                stored.storedAtMillis(),
                Math.max(
                        0, context.clock().wallMillis() + head.freshness().ttlSeconds(now) * 1000));
    }

    /**
     * Returns whether this node holds a staged (complete but unpublished) upload for the key, and
     * that upload may already be listed in the cluster's object catalog.
     */
    public boolean isStaged(String key) {
        return objects.stagedPuts().mayBeListed(key);
    }

    /**
     * Registers listeners for changes to uploaded objects. The listeners may be called on any
     * thread.
     *
     * @param listener receives the key of each uploaded object that is stored or removed from now
     *     on
     * @param losses receives the key of each uploaded object that is removed because it is corrupt
     * @param expiries receives the key and the {@linkplain StoredHead#asOfIndex log index} of each
     *     uploaded object that is removed after it has expired
     */
    public void watchUploads(
            Consumer<String> listener, Consumer<String> losses, ObjLongConsumer<String> expiries) {
        objects.watchUploads(listener, losses, expiries);
    }

    /**
     * Returns the {@linkplain StoredHead#asOfIndex log index} of the object under a cache key,
     * provided that it is an expired upload.
     */
    public OptionalLong expiredUploadIndex(String key) {
        try (ObjectRef stored = acquire(key, VariantSet.ANY_ROUTE)) {
            return stored != null && stored.head().isCertainlyExpiredUpload(context.clock())
                    ? OptionalLong.of(stored.head().asOfIndex())
                    : OptionalLong.empty();
        }
    }

    /**
     * A description of a cached object. Times are in milliseconds since the epoch.
     *
     * @param bytes the size of the body
     * @param checksum the CRC-32C of the body
     * @param isUpload whether a client stored the object with a PUT
     * @param isFresh whether the object may be served without revalidation
     */
    public record StoredObject(
            String key,
            long bytes,
            int checksum,
            boolean isUpload,
            boolean isFresh,
            long storedAtMillis,
            long expiresMillis) {}

    /**
     * Returns the resources that requests currently hold. On an idle node, any result other than
     * {@link InUse#NOTHING} indicates a leak.
     */
    public InUse inUse() {
        return new InUse(
                fills.running(),
                fills.unattended(),
                fills.waiting(),
                store.slab().heldObjects(),
                store.pins().pinnedBytes());
    }

    /**
     * The resources held by requests in progress.
     *
     * @param fills the number of fills (fetches into the cache) in progress
     * @param unattended how much of the {@code max-fills} limit is used by fills that have no
     *     initiating client
     * @param waiting the number of requests that are waiting for a fill
     * @param objects the number of stored objects that are being read or written
     * @param pinnedBytes the total size of the objects that are held open by clients and counted
     *     against their budgets
     */
    public record InUse(int fills, int unattended, int waiting, int objects, long pinnedBytes) {
        public static final InUse NOTHING = new InUse(0, 0, 0, 0, 0);
    }

    /**
     * Implements {@link EdgeCore#explain}. If no site has a host name, a bare path is resolved
     * against the host of the most recent request.
     *
     * @param hasListener tests whether this node listens for a URL's scheme on the URL's port
     */
    UrlReport explain(
            NameParser parser, String url, RequestHead question, Predicate<String> hasListener) {
        UrlReport likely = mostLikely(parser, url, question, hasListener);
        if (!NameParser.isObject(url.strip())) {
            return likely;
        }
        // /cache/X names a stored object, unless there is none and visitors have requested a page
        // with that path.
        UrlReport object = report(parser.routes(), parser.parse(url).getFirst());
        boolean isVisited = likely.copy() != null || !likely.history().outcomes().isEmpty();
        return object.copy() == null && isVisited ? likely : object;
    }

    private UrlReport mostLikely(
            NameParser parser, String url, RequestHead question, Predicate<String> hasListener) {
        String last = history.lastPage();
        String lastHost = last.isEmpty() ? question.authority() : CacheKey.authority(last);
        String text = url.strip();
        if (parser.routes().sites().hosts().stream().allMatch(HostMap.ANY::equals)
                && text.startsWith("/")
                && !CacheKey.isPage(text)) {
            String scheme = last.isEmpty() ? question.scheme() : CacheKey.scheme(last);
            text = CacheKey.ofPage(scheme, lastHost, text);
        }
        // If the input is ambiguous, prefer the URL that clients actually use, because its report
        // is the most informative.
        Comparator<UrlReport> order =
                Comparator.comparing((UrlReport report) -> report.copy() == null)
                        .thenComparing(report -> report.route() == null)
                        .thenComparing(report -> !report.request().authority().equals(lastHost));
        List<String> names = parser.parse(text);
        UrlReport best =
                names.stream().map(name -> report(parser.routes(), name)).min(order).orElseThrow();
        if (best.copy() != null
                || !CacheKey.isPage(best.key())
                || CacheKey.schemeLength(text) > 0) {
            return best;
        }
        // The parser has only guessed the scheme and port. Past requests are better evidence than
        // the listeners, because visitors may connect through a proxy.
        return names.stream()
                .filter(CacheKey::isPage)
                .flatMap(name -> Stream.of(name, withOtherScheme(name)))
                .map(name -> report(parser.routes(), name))
                .min(
                        order.thenComparing(report -> report.history().outcomes().isEmpty())
                                .thenComparing(report -> !last.startsWith(homePage(report.key())))
                                .thenComparing(report -> !hasListener.test(report.key())))
                .orElseThrow();
    }

    private static String homePage(String url) {
        return CacheKey.ofPage(CacheKey.scheme(url), CacheKey.authority(url), "/");
    }

    private static String withOtherScheme(String url) {
        return (url.startsWith("https") ? "http:" : "https:")
                + url.substring(CacheKey.schemeLength(url));
    }

    private UrlReport report(Routes routes, String name) {
        if (!CacheKey.isPage(name)) {
            var head = new RequestHead("GET", "http", "", "/" + name, Fields.EMPTY);
            return report(
                    CacheRequest.ofKey(routes, head, null, name, 0),
                    null,
                    false,
                    OtherPages.UNKNOWN);
        }
        Site site = routes.sites().find(CacheKey.authority(name));
        CacheRequest request = CacheRequest.ofUrl(routes, name, Fields.EMPTY);
        return report(
                request, site, routes.hasOneSite(), otherPages(routes, name, request.route()));
    }

    private OtherPages otherPages(Routes routes, String url, @Nullable Route route) {
        if (route == null) {
            return OtherPages.UNKNOWN;
        }
        return new OtherPages(
                () -> countMarkedPages(routes, url), pageProblems.everywhere(route.site()));
    }

    /** Looks at the home page of a URL's host, and at its other pages among the first objects. */
    private int countMarkedPages(Routes routes, String url) {
        CacheRequest request = CacheRequest.ofUrl(routes, homePage(url), Fields.EMPTY);
        String home = request.key();
        Set<String> marked = new HashSet<>();
        if (isMarkedPage(copy(home, request))) {
            marked.add(home);
        }
        objects.visit(
                1,
                MAX_SEARCHED_OBJECTS,
                key -> key.startsWith(home) && !Slice.isKey(key),
                (key, stored) -> {
                    if (MediaTypes.isHtml(stored.head().fields())
                            && isMarkedPage(copy(key, stored))) {
                        marked.add(key);
                    }
                });
        return marked.size();
    }

    private static boolean isMarkedPage(@Nullable StoredCopy copy) {
        return copy != null
                && copy.status() == 200
                && copy.freshness().source().isExplicit()
                && !copy.freshness().isNeverFresh();
    }

    private UrlReport report(
            CacheRequest request, @Nullable Site site, boolean isOnlySite, OtherPages otherPages) {
        String key = request.key();
        StoredCopy copy = copy(key, request);
        if (copy == null && CacheKey.schemeLength(key) > 0) {
            // Try the other scheme as well, because a node behind a TLS-terminating proxy may see
            // http while visitors see https.
            String other = withOtherScheme(key);
            copy = copy(other, request);
            key = copy == null ? key : other;
        }
        KeyHistory known = history.find(key);
        long toWall = context.clock().wallMillis() - context.clock().millis();
        return new UrlReport(
                request.head(),
                key,
                site,
                isOnlySite,
                request.route(),
                (copy == null ? known : known.with(copy)).shiftedBy(toWall),
                copy == null ? null : copy.shiftedBy(toWall),
                !context.counters()
                        .audit
                        .personalizedPages(context.clock().millis(), key::equals)
                        .isEmpty(),
                otherPages);
    }

    private @Nullable StoredCopy copy(String key, CacheRequest request) {
        try (ObjectRef stored = acquire(key, request.routeIdentity())) {
            return stored == null ? null : copy(key, stored);
        }
    }

    private @Nullable StoredCopy copy(String key, ObjectRef stored) {
        StoredHead head = stored.head();
        ActivePurges purges = context.cluster().activePurges();
        Verdict verdict = head.verdict(purges, key);
        Freshness freshness =
                verdict == Verdict.SOFT_PURGED ? head.softPurged(purges, key) : head.freshness();
        return verdict == Verdict.PURGED
                ? null
                : new StoredCopy(
                        head.status(),
                        OriginResponse.shown(head.response()),
                        failedRefreshes.afterFailedRefresh(stored, freshness),
                        head.isUpload(),
                        stored.contentLength(),
                        objects.variants().count(key));
    }
}
