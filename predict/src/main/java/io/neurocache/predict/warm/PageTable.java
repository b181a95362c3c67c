package io.neurocache.predict.warm;

import io.neurocache.base.Hashes;
import io.neurocache.base.LruTable;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.Histories;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@link PageWarmer}'s pages, and ranks them by the chance that a person visits them.
 *
 * <p>The forecaster sees no visits of known crawlers. Many other scripts pretend to be browsers, so
 * a visit has its full weight only if its client also loads one of the site's files. Pages that
 * only crawlers have requested come last, ordered by how often they were requested.
 *
 * <p>Invented URLs cannot displace the site's pages. A URL enters the ranking only once two clients
 * have requested it, ranks last until it is requested on a second occasion, and the lowest ranks
 * are dropped when the table is full. A client that requests unknown URLs all day adds none.
 */
final class PageTable {
    /** The memory limit for the ranked pages, which is enough for about 15,000. */
    private static final int MAX_BYTES = 8 << 20;

    /** The memory limit for the URLs that are not ranked yet. */
    private static final int MAX_NEWCOMER_BYTES = 4 << 20;

    /** The number of unknown URLs that one client may add in a burst, and again within a day. */
    private static final int MAX_NOVELTIES = 1_000;

    private static final double DAY_SECONDS = 86_400;

    /** How long after a page view the same client's files are attributed to that page. */
    private static final double VIEW_SECONDS = 10;

    private static final int CLIENT_SLOTS = 1 << 12;

    private final Forecaster forecaster;

    /** The clock and the traffic level that the pages' histories share. It holds none of them. */
    private final Histories histories = new Histories(1);

    /** The ranked pages, from the oldest to the newest. */
    private final Map<String, Page> ranked = new LinkedHashMap<>();

    private final LruTable<Page> newcomers = new LruTable<>(MAX_NEWCOMER_BYTES);

    /** The recent clients, in a direct-mapped table where colliding clients replace each other. */
    private final @Nullable Client[] clients = new Client[CLIENT_SLOTS];

    private long bytes;
    private double purgedAt = Double.NEGATIVE_INFINITY;

    /** What is known about a client's behavior. */
    private static final class Client {
        final long id;
        boolean isBrowser;

        /** The number of unknown URLs that the client may still add. */
        double allowance = MAX_NOVELTIES;

        double seenAt;

        /** The page that the client has just visited, if it is not yet known to be a browser. */
        @Nullable Page viewed;

        Client(long id, double now) {
            this.id = id;
            this.seenAt = now;
        }

        void seen(double now) {
            double regained = (now - seenAt) / DAY_SECONDS * MAX_NOVELTIES;
            allowance = Math.min(MAX_NOVELTIES, allowance + regained);
            seenAt = now;
            viewed = null;
        }
    }

    PageTable(Forecaster forecaster) {
        this.forecaster = forecaster;
    }

    boolean isEmpty() {
        return ranked.isEmpty();
    }

    /** Returns a ranked page, or null if the URL is not ranked. */
    @Nullable Page find(String key) {
        return ranked.get(key);
    }

    /** Records a request, and returns its page. Returns null if the URL is not to be tracked. */
    @Nullable Page requested(Request request, Savings origin, double now) {
        Client client = client(request.client(), now);
        client.seen(now);
        Page page = ranked.get(request.key());
        page = page != null ? page : newcomers.get(request.key());
        if (page != null && !page.origin.equals(origin)) {
            remove(page);
            page = null;
        }
        if (page == null) {
            if (client.allowance < 1 || request.key().length() > Request.MAX_KEY_CHARS) {
                return null;
            }
            client.allowance--;
            page = new Page(request.key(), origin, histories.create(), client.id);
            newcomers.put(page.key, page, page.bytes());
        }
        page.requestedBy(client.id);
        if (!request.isCrawler() && page.visitedBy(client.id, now)) {
            if (client.isBrowser) {
                page.browsed();
            } else {
                client.viewed = page;
            }
        }
        return page;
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

    /** Adds a page to the ranking if it qualifies, and returns whether it is in the ranking. */
    boolean offer(Page page, double now) {
        if (page.isCandidate() && !ranked.containsKey(page.key)) {
            newcomers.remove(page.key);
            add(page);
            if (bytes > MAX_BYTES) {
                // Dropping many pages at once spreads the cost of the ranking over them.
                List<Page> order = rank(now);
                order.subList(order.size() * 9 / 10, order.size()).forEach(this::remove);
            }
        }
        return page.isCandidate();
    }

    private void add(Page page) {
        ranked.put(page.key, page);
        bytes += page.bytes();
    }

    void remove(Page page) {
        newcomers.remove(page.key);
        if (ranked.remove(page.key, page)) {
            bytes -= page.bytes();
        }
    }

    void purged(double now) {
        purgedAt = now;
    }

    boolean wasPurgedSince(double time) {
        return purgedAt >= time;
    }

    /** Updates the chances of all pages, and returns the pages with the best one first. */
    List<Page> rank(double now) {
        List<Page> order = new ArrayList<>(ranked.values());
        forecast(order, now);
        order.sort(
                Comparator.comparingInt(Page::tier)
                        .thenComparingDouble(page -> -page.score)
                        .thenComparingInt(page -> -page.plainRenders()));
        return order;
    }

    /** Updates the chances of the given pages. A page without a visit has a chance of 0. */
    void forecast(List<Page> pages, double now) {
        List<Page> visited = pages.stream().filter(page -> page.history.visitCount() > 0).toList();
        float[] chances =
                forecaster.chances(
                        visited.stream()
                                .map(page -> new Forecaster.Expiry(page.history, page.lifetime))
                                .toList(),
                        now);
        int next = 0;
        for (Page page : pages) {
            page.expect(page.history.visitCount() > 0 ? chances[next++] : 0, now);
        }
    }

    void write(DataOutput out) throws IOException {
        histories.writeTraffic(out);
        out.writeInt(ranked.size());
        for (Page page : ranked.values()) {
            out.writeUTF(page.origin.name);
            page.write(out);
        }
    }

    void read(DataInput in, Map<String, Savings> origins, double now) throws IOException {
        histories.readTraffic(in);
        for (int left = in.readInt(); left > 0; left--) {
            Savings origin = origins.get(in.readUTF());
            if (origin == null) {
                throw new IOException("a page belongs to an unknown origin");
            }
            add(Page.read(in, origin, histories, now));
        }
        // The cache may have been purged or lost while the node was down.
        purgedAt = now;
    }
}
