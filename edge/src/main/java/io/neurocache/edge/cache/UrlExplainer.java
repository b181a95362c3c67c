package io.neurocache.edge.cache;

import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.config.HostMap;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.config.Site;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.explain.KeyHistory;
import io.neurocache.edge.explain.OriginResponse;
import io.neurocache.edge.explain.RequestHistory;
import io.neurocache.edge.explain.StoredCopy;
import io.neurocache.edge.explain.UrlReport;
import io.neurocache.edge.http.Authority;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.Freshness;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.store.Variants;
import io.neurocache.slab.Slab;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects what the edge knows of a URL. Never sends a request. Safe from any thread. */
public final class UrlExplainer {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final ResponseStore store;
    private final Variants variants;
    private final Cluster cluster;
    private final Supplier<Routes> routes;
    private final RequestHistory history;
    private final EdgeClock clock;

    /**
     * Creates an explainer.
     *
     * @param routes returns the active routes
     */
    public UrlExplainer(
            StoredObjects objects,
            Cluster cluster,
            Supplier<Routes> routes,
            RequestHistory history,
            EdgeClock clock) {
        this.store = objects.store();
        this.variants = objects.variants();
        this.cluster = cluster;
        this.routes = routes;
        this.history = history;
        this.clock = clock;
    }

    /**
     * Returns what is known of a URL.
     *
     * @param url as in the address bar of a browser, or only its path, or {@code /cache/KEY}. A
     *     path belongs to the only site, or without sites to the host of the last request
     * @param question the request of the operator
     * @throws IllegalArgumentException if it is not a URL; the message says what to enter
     */
    public UrlReport explain(String url, RequestHead question) {
        Routes active = routes.get();
        String text = encoded(url.strip());
        if (text.startsWith(CacheRequest.CACHE_PATH)) {
            String key = CacheKey.canonical(text.substring(CacheRequest.CACHE_PATH.length()));
            return report(CacheRequest.ofKey(active, get("http", "", "/" + key), key, 0), null);
        }
        String page = text.startsWith("/") ? onlyHost(active, question) + text : text;
        String full = CacheKey.isPage(page) ? page : question.scheme() + "://" + page;
        String name = CacheKey.withoutScheme(full);
        String authority = CacheKey.authority(name);
        if (!Authority.isValid(authority) || !(isKnown(active, authority) || isHost(authority))) {
            throw new IllegalArgumentException(
                    "enter a URL such as https://example.com/page, or a path such as /page");
        }
        int schemeLength = CacheKey.schemeLength(full);
        String scheme = schemeLength == 0 ? "https" : full.substring(0, schemeLength - 1);
        RequestHead request =
                get(scheme.toLowerCase(Locale.ROOT), authority, CacheKey.target(name));
        UrlPath path = UrlPath.of(request.target());
        return report(
                CacheRequest.ofPage(active, request, request.scheme(), path, 0, null),
                active.sites().find(authority));
    }

    /** Adds hits to the history of a key. */
    public void addHits(String key, int count) {
        history.addHits(key, count);
    }

    private static RequestHead get(String scheme, String authority, String target) {
        return new RequestHead("GET", scheme, authority, target, Fields.EMPTY);
    }

    private static boolean isKnown(Routes active, String authority) {
        return active.sites().find(authority) != null || active.names(authority);
    }

    /** Returns whether a text looks like a host and not like a word. */
    private static boolean isHost(String authority) {
        return authority.equals("localhost") || authority.contains(".") || authority.contains(":");
    }

    /** Returns scheme and host for a path: those that visitors use, with their port. */
    private String onlyHost(Routes active, RequestHead question) {
        List<String> hosts =
                active.sites().values().stream()
                        .map(site -> site.hosts().getFirst())
                        .filter(HostMap::isName)
                        .toList();
        if (hosts.size() > 1) {
            throw new IllegalArgumentException(
                    "this node has several sites: enter the whole URL, such as https://"
                            + hosts.getFirst()
                            + "/");
        }
        String last = history.lastPage();
        if (!last.isEmpty()
                && (hosts.isEmpty() || active.sites().find(CacheKey.authority(last)) != null)) {
            return CacheKey.scheme(last) + "://" + CacheKey.authority(last);
        }
        return hosts.isEmpty()
                ? question.scheme() + "://" + question.authority()
                : "https://" + hosts.getFirst();
    }

    /** Encodes what browsers show decoded, and removes the fragment. */
    private static String encoded(String url) {
        int fragment = url.indexOf('#');
        StringBuilder encoded = new StringBuilder();
        for (byte b :
                url.substring(0, fragment < 0 ? url.length() : fragment)
                        .getBytes(StandardCharsets.UTF_8)) {
            if (b > ' ' && b < 0x7f) {
                encoded.append((char) b);
            } else {
                HEX.toHexDigits(encoded.append('%'), b);
            }
        }
        return encoded.toString();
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
        KeyHistory known = history.find(key);
        return new UrlReport(
                request.head(),
                key,
                site,
                request.route(),
                copy == null ? known : known.with(copy),
                copy);
    }

    private @Nullable StoredCopy copy(String key, long route) {
        long handle =
                key.length() > Slab.MAX_KEY_BYTES ? Slab.NONE : variants.acquireAny(key, route);
        if (handle == Slab.NONE) {
            return null;
        }
        try {
            StoredHead head = StoredHead.read(store.slab().meta(handle));
            Verdict verdict =
                    head == null ? Verdict.PURGED : head.verdict(cluster.activePurges(), key);
            if (head == null || verdict == Verdict.PURGED) {
                return null;
            }
            Freshness freshness = head.freshness();
            return new StoredCopy(
                    head.status(),
                    OriginResponse.shown(new ResponseHead(head.status(), head.fields())),
                    verdict == Verdict.CURRENT ? freshness : freshness.staleFrom(clock.millis()),
                    head.provenance() == StoredHead.Provenance.UPLOAD,
                    store.bodyLength(handle),
                    variants.count(key));
        } finally {
            store.slab().release(handle);
        }
    }
}
