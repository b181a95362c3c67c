package io.neurocache.predict.warm;

import io.neurocache.base.Hashes;
import io.neurocache.base.LruTable;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History.HalfLife;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds the URLs that the {@link Warmer} knows, and ranks them by the chance that a person visits
 * them.
 *
 * <p>The forecaster sees no visits of known crawlers. Many other scripts pretend to be browsers, so
 * a visit has its full weight only if its client also loads one of the site's files. Within a tier,
 * pages that only crawlers have requested come last, ordered by how often they were requested.
 *
 * <p>Invented URLs cannot displace a site's pages. A URL enters the ranking only once two clients
 * have requested it, and {@linkplain KnownUrl#tier ranks low} until it is requested on a second
 * occasion. A client that requests unknown pages all day adds none.
 */
final class UrlRanking {
    /** The memory limit for the ranked URLs, which is enough for about 15,000. */
    private static final int MAX_BYTES = 9 << 20;

    /** The memory limit for the pages that are not ranked yet, and again for other such URLs. */
    private static final int MAX_NEWCOMER_BYTES = 4 << 20;

    /** The number of unknown pages that one client may add in a burst, and again within a day. */
    private static final int MAX_NEW_PAGES = 1_000;

    /** How long a URL is remembered, and perhaps refreshed, without any request. */
    private static final double FORGET_SECONDS = 30 * Warmer.DAY_SECONDS;

    /** How long after a page view the same client's files are attributed to that page. */
    private static final double VIEW_SECONDS = 10;

    private static final int CLIENT_SLOTS = 1 << 12;

    private final Forecaster forecaster;
    private final Histories histories = new Histories();

    /** The ranked URLs, from the oldest to the newest. */
    private final Map<String, KnownUrl> ranked = new LinkedHashMap<>();

    // A quiet page may wait for weeks for its second client, so files must not push it out.
    private final LruTable<KnownUrl> newPages = new LruTable<>(MAX_NEWCOMER_BYTES);
    private final LruTable<KnownUrl> newFiles = new LruTable<>(MAX_NEWCOMER_BYTES);

    /** The recent clients, in a direct-mapped table where colliding clients replace each other. */
    private final @Nullable Client[] clients = new Client[CLIENT_SLOTS];

    private long bytes;

    /** What is known about a client's behavior. */
    private static final class Client {
        final long id;
        boolean isBrowser;

        /** The number of unknown pages that the client may still add. */
        double newPagesLeft = MAX_NEW_PAGES;

        double seenAt;

        /** The page that the client has just visited, if it is not yet known to be a browser. */
        @Nullable KnownUrl viewed;

        Client(long id, double now) {
            this.id = id;
            this.seenAt = now;
        }

        void seen(double now) {
            double regained = (now - seenAt) / Warmer.DAY_SECONDS * MAX_NEW_PAGES;
            newPagesLeft = Math.min(MAX_NEW_PAGES, newPagesLeft + regained);
            seenAt = now;
            viewed = null;
        }
    }

    UrlRanking(Forecaster forecaster) {
        this.forecaster = forecaster;
    }

    /** Returns a view of the ranked URLs, from the oldest to the newest. */
    Collection<KnownUrl> all() {
        return ranked.values();
    }

    boolean contains(KnownUrl url) {
        return url.equals(ranked.get(url.key));
    }

    /** Returns what is known about a URL, whether or not it is ranked. */
    @Nullable KnownUrl find(String key) {
        KnownUrl url = ranked.get(key);
        url = url != null ? url : newPages.get(key);
        return url != null ? url : newFiles.get(key);
    }

    /** Records a response to a client. Returns its URL if that is ranked, and null otherwise. */
    @Nullable KnownUrl served(Visit visit, Response response, double now) {
        Client client = client(visit.client(), now);
        KnownUrl url = find(visit.key());
        if (url != null && !url.origin.equals(visit.origin())) {
            remove(url);
            url = null;
        }
        if (response.isPage()) {
            client.seen(now);
        }
        if (url == null) {
            if (response.isPage() && client.newPagesLeft < 1) {
                return null;
            }
            client.newPagesLeft -= response.isPage() ? 1 : 0;
            url =
                    new KnownUrl(
                            visit.key(),
                            visit.origin(),
                            response.isPage(),
                            histories.create(),
                            client.id);
        }

        int oldBytes = url.bytes();
        if (url.served(visit, response, now)) {
            if (client.isBrowser) {
                url.browsed();
            } else if (url.isPage) {
                client.viewed = url;
            }
        }
        return keep(url, oldBytes) ? url : null;
    }

    /** Puts a URL into the table to which it now belongs, and returns whether it is ranked. */
    private boolean keep(KnownUrl url, int oldBytes) {
        if (contains(url)) {
            bytes += url.bytes() - oldBytes;
        } else if (url.isShared() && url.isRefreshable() && !isFull()) {
            remove(url);
            add(url);
        } else {
            newcomersLike(url).put(url.key, url, url.bytes());
        }
        return contains(url);
    }

    private LruTable<KnownUrl> newcomersLike(KnownUrl url) {
        return url.isPage ? newPages : newFiles;
    }

    private Client client(long id, double now) {
        int slot = (int) Hashes.mix(id) & (CLIENT_SLOTS - 1);
        Client client = clients[slot];
        if (client == null || client.id != id) {
            client = new Client(id, now);
            clients[slot] = client;
        }
        return client;
    }

    /** Records that a client has loaded a file for a page. */
    void browsedBy(long id, double now) {
        Client client = clients[(int) Hashes.mix(id) & (CLIENT_SLOTS - 1)];
        if (client != null
                && client.id == id
                && client.viewed != null
                && now - client.seenAt < VIEW_SECONDS) {
            client.viewed.browsed();
            client.viewed = null;
            client.isBrowser = true;
        }
    }

    private void add(KnownUrl url) {
        ranked.put(url.key, url);
        bytes += url.bytes();
    }

    private void remove(KnownUrl url) {
        newcomersLike(url).remove(url.key);
        if (ranked.remove(url.key, url)) {
            bytes -= url.bytes();
        }
    }

    /** Returns whether no URL can enter the ranking until {@link #trim} has been called. */
    boolean isFull() {
        return bytes >= MAX_BYTES;
    }

    /**
     * Forgets the URLs that nobody requests anymore. If the ranking is full, it also drops its
     * least visited tenth. Warm pages that were requested on several occasions are dropped last.
     */
    void trim(double now) {
        List<KnownUrl> order = new ArrayList<>(ranked.values());
        order.stream().filter(url -> now - url.lastOccasion > FORGET_SECONDS).forEach(this::remove);
        if (isFull()) {
            order.sort(
                    Comparator.<KnownUrl, Boolean>comparing(url -> url.tier() == 0)
                            .thenComparingDouble(url -> url.history.rate(HalfLife.MONTH, now))
                            .thenComparingInt(url -> url.occasions));
            order.subList(0, order.size() / 10).forEach(this::remove);
        }
    }

    /** Sorts URLs by their latest forecasts, with the best one first. */
    static void sort(List<KnownUrl> urls) {
        urls.sort(
                Comparator.comparingInt(KnownUrl::tier)
                        .thenComparingDouble(url -> -url.score)
                        .thenComparingInt(url -> -url.occasions));
    }

    /** Updates the chances of the given URLs. A URL without a visit keeps its chance of 0. */
    void forecast(List<KnownUrl> urls, double now) {
        List<KnownUrl> visited = urls.stream().filter(url -> url.history.visitCount() > 0).toList();
        float[] chances =
                forecaster.chances(
                        visited.stream()
                                .map(url ->
                                        new Forecaster.Expiry(url.history, url.lifetime, url.key))
                                .toList(),
                        now);
        for (int i = 0; i < chances.length; i++) {
            visited.get(i).expect(chances[i], now);
        }
    }

    /** Writes the ranked pages. Other URLs matter only while they are popular, and soon return. */
    void write(DataOutput out) throws IOException {
        histories.write(out);
        List<KnownUrl> pages = ranked.values().stream().filter(url -> url.isPage).toList();
        out.writeInt(pages.size());
        for (KnownUrl page : pages) {
            page.write(out);
        }
    }

    void read(DataInput in) throws IOException {
        histories.read(in);
        for (int left = in.readInt(); left > 0; left--) {
            add(KnownUrl.read(in, histories));
        }
    }
}
