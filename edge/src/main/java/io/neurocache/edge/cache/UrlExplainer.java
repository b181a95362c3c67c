package io.neurocache.edge.cache;

import io.neurocache.edge.address.HostMap;
import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.config.NameParser;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.config.Site;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.insight.KeyHistory;
import io.neurocache.edge.insight.OriginResponse;
import io.neurocache.edge.insight.StoredCopy;
import io.neurocache.edge.insight.UrlReport;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.Freshness;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.slab.Slab;
import java.util.Comparator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects what the edge knows of a URL. Never sends a request. */
public final class UrlExplainer {

    private final Cache cache;
    private final Supplier<NameParser> names;

    /**
     * Creates an explainer.
     *
     * @param names returns the parser for the active routes
     */
    public UrlExplainer(Cache cache, Supplier<NameParser> names) {
        this.cache = cache;
        this.names = names;
    }

    /**
     * Returns what is known of a URL.
     *
     * @param url see {@link NameParser}. Without named sites, a path belongs to the host of the
     *     last request
     * @param question the request of the operator
     * @throws IllegalArgumentException if it is not a URL; the message says what to enter
     */
    public UrlReport explain(String url, RequestHead question) {
        NameParser parser = names.get();
        String last = cache.history.lastPage();
        String lastHost = last.isEmpty() ? question.authority() : CacheKey.authority(last);
        String text = url.strip();
        if (parser.routes().sites().hosts().stream().allMatch(HostMap.ANY::equals)
                && text.startsWith("/")
                && !CacheKey.isPage(text)) {
            text =
                    (last.isEmpty() ? question.scheme() : CacheKey.scheme(last))
                            + "://"
                            + lastHost
                            + text;
        }
        // Of several meanings, the one that visitors use is the most informative.
        Comparator<UrlReport> order =
                Comparator.comparing((UrlReport report) -> report.copy() == null)
                        .thenComparing(report -> report.route() == null)
                        .thenComparing(report -> !report.request().authority().equals(lastHost));
        return parser.parse(text).stream()
                .map(name -> report(parser.routes(), name))
                .min(order)
                .orElseThrow();
    }

    private UrlReport report(Routes routes, String name) {
        if (!CacheKey.isPage(name)) {
            return report(CacheRequest.ofKey(routes, get("http", "", "/" + name), name, 0), null);
        }
        RequestHead request =
                get(CacheKey.scheme(name), CacheKey.authority(name), CacheKey.target(name));
        UrlPath path = UrlPath.of(request.target());
        return report(
                CacheRequest.ofPage(routes, request, request.scheme(), path, 0, null),
                routes.sites().find(request.authority()));
    }

    private static RequestHead get(String scheme, String authority, String target) {
        return new RequestHead("GET", scheme, authority, target, Fields.EMPTY);
    }

    private UrlReport report(CacheRequest request, @Nullable Site site) {
        String key = request.key();
        StoredCopy copy = copy(key, request.routeIdentity());
        int scheme = CacheKey.schemeLength(key);
        if (copy == null && scheme > 0) {
            // Behind a proxy that ends TLS, the edge may see http where visitors see https.
            String other = (key.startsWith("https") ? "http:" : "https:") + key.substring(scheme);
            copy = copy(other, request.routeIdentity());
            key = copy == null ? key : other;
        }
        KeyHistory known = cache.history.find(key);
        return new UrlReport(
                request.head(),
                key,
                site,
                request.route(),
                copy == null ? known : known.with(copy),
                copy);
    }

    private @Nullable StoredCopy copy(String key, long route) {
        return key.length() > Slab.MAX_KEY_BYTES
                ? null
                : cache.read(
                        cache.variants.acquireAny(key, route),
                        (handle, head) -> copy(key, handle, head));
    }

    private @Nullable StoredCopy copy(String key, long handle, StoredHead head) {
        Verdict verdict = head.verdict(cache.cluster.activePurges(), key);
        Freshness freshness =
                verdict == Verdict.SOFT_PURGED
                        ? head.freshness()
                                .staleFrom(head.softPurgeMillis(cache.cluster.activePurges(), key))
                        : head.freshness();
        return verdict == Verdict.PURGED
                ? null
                : new StoredCopy(
                        head.status(),
                        OriginResponse.shown(head.response()),
                        freshness,
                        head.provenance() == StoredHead.Provenance.UPLOAD,
                        cache.store.objectLength(handle),
                        cache.variants.count(key));
    }
}
