package io.neurocache.predict.warm;

import io.neurocache.base.LruTable;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import io.neurocache.predict.forecast.History.HalfLife;
import io.neurocache.predict.warm.Response.Source;
import io.neurocache.predict.warm.WarmedCache.Reason;
import io.neurocache.predict.warm.WarmedCache.State;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The {@link PageWarmer}'s state for one URL, which books its renders with the origin's account.
 */
final class Page {
    /** The estimated heap size of an instance with a full history and its entry in a table. */
    private static final int BYTES = 440;

    /** How long the refresh after a stale hit is assumed to take. */
    private static final double REFRESH_SECONDS = 2;

    /** How much the expiration times that two hits report for one copy may differ. */
    private static final double SAME_COPY_SECONDS = 1;

    /** How much a visit counts if its client has not been seen to behave like a browser. */
    private static final double SCRIPT_WEIGHT = .1;

    /** The number of visits over which the share of browsers is averaged. */
    private static final int RECENT_VISITS = 32;

    private static final double NEARLY_CERTAIN = .999;
    private static final double LONG_AGO = Double.NEGATIVE_INFINITY;

    final String key;
    final Savings origin;

    /** The visits to the page, without those of crawlers. */
    final History history;

    long variant;

    /** How long a new copy can be served without waiting, or 0 if none has been stored yet. */
    double lifetime;

    /**
     * When visitors begin to wait, as far as the warmer knows. A visit may have renewed the copy.
     */
    double expires = LONG_AGO;

    /** When the latest copy arrived or the latest refresh began. */
    double fetchedAt = LONG_AGO;

    /** The number of refreshes that have failed in a row. */
    int failures;

    /** The forecast of the last ranking. */
    double chance;

    /**
     * The value by which the pages of a {@link #tier} are ranked, which is the expected number of
     * visits by people apart from a constant factor.
     */
    double score;

    /** The number of the origin's pages that were ranked higher at the last ranking. */
    int rank;

    /** Whether the page is counted among its origin's warm pages. */
    boolean isWarm;

    private final long firstClient;
    private final boolean hasQuery;
    private boolean isShared;

    /** The number of requests for which a plain cache would have rendered the page. */
    private int plainRenders;

    /** The real renders that have not been booked yet. */
    private int unbooked;

    private double plainExpires = LONG_AGO;

    /** When the latest render for a client ended, or is assumed to end. */
    private double renderedAt = LONG_AGO;

    /**
     * The expiration time of the last stale copy that caused a refresh. It identifies that copy.
     */
    private double refreshedExpires = LONG_AGO;

    /** When visitors would begin to wait if the page were never prefetched. */
    private double coldExpires = LONG_AGO;

    /** The reason for the latest refresh, or null if a visitor has had to wait since. */
    private @Nullable Reason warmedFor;

    /** The recent share of the visits that came from browsers. */
    private double browserShare;

    Page(String key, Savings origin, History history, long firstClient) {
        this.key = key;
        this.origin = origin;
        this.history = history;
        this.firstClient = firstClient;
        this.hasQuery = key.contains("?");
    }

    int bytes() {
        return BYTES + LruTable.bytesOf(key);
    }

    void requestedBy(long client) {
        isShared |= client != firstClient;
    }

    /** Returns whether two clients have requested the page, and it may be refreshed. */
    boolean isCandidate() {
        return isShared && lifetime > 0;
    }

    /**
     * Records a request by a client that is not a crawler, and returns whether it began a visit.
     */
    boolean visitedBy(long client, double now) {
        long before = history.visitCount();
        history.request(now, client, /* isCrawler= */ false);
        boolean isNew = history.visitCount() > before;
        if (isNew) {
            browserShare -= browserShare / recentVisits();
        }
        return isNew;
    }

    /** Records that a recent visit came from a browser. */
    void browsed() {
        browserShare = Math.min(1, browserShare + 1.0 / recentVisits());
    }

    private long recentVisits() {
        return Math.min(history.visitCount(), RECENT_VISITS);
    }

    /** Records a forecast, and derives the score from it. */
    void expect(double chance, double now) {
        this.chance = chance;
        // The chances of popular pages all round to 1, so their rate of visits is used instead.
        double visits =
                chance < NEARLY_CERTAIN
                        ? -Math.log1p(-chance)
                        : -Math.log1p(-NEARLY_CERTAIN)
                                + history.rate(HalfLife.THREE_DAYS, now) * lifetime;
        score = visits * (SCRIPT_WEIGHT + (1 - SCRIPT_WEIGHT) * browserShare);
    }

    /**
     * Returns the part of the ranking to which the page belongs, where 0 comes first. URLs with a
     * query come after the others, because an application answers any query that a client invents.
     */
    int tier() {
        return !isEstablished() ? 2 : hasQuery ? 1 : 0;
    }

    /**
     * Returns whether the page was requested again after a plain cache would have dropped it. A URL
     * that a crawler has invented rarely is, so only such pages are ranked by their visits and
     * booked.
     */
    private boolean isEstablished() {
        return plainRenders > 1;
    }

    int plainRenders() {
        return plainRenders;
    }

    /**
     * Books a client's request.
     *
     * @return the reason for the refresh that has spared the client a wait, or null if none has
     */
    @Nullable Reason served(boolean isCrawler, Response response, double now) {
        boolean isFirst = plainRenders == 0;
        if (response.lifetimeSeconds() == 0 && !isFirst) {
            // A plain cache could not have served this client either.
            return null;
        }
        boolean isRenewed =
                isStale(response)
                        ? !isCrawler && startsRefresh(response, now)
                        : wasRendered(response, now);
        if (response.lifetimeSeconds() > 0) {
            stored(response, now);
        }
        if (isRenewed) {
            renderedAt = isFromOrigin(response.source()) ? now : now + REFRESH_SECONDS;
            unbooked++;
            count(0, 1);
        }
        book(now);
        return compare(response.source(), isRenewed, now);
    }

    private static boolean isStale(Response response) {
        return switch (response.source()) {
            case STALE -> true;
            case PEER -> response.freshSeconds() <= response.staleSeconds();
            case CACHE, ORIGIN, UNCACHEABLE -> false;
        };
    }

    /** Records a stale hit, and returns false if it shares the refresh of an earlier one. */
    private boolean startsRefresh(Response stale, double now) {
        double previous = refreshedExpires;
        refreshedExpires = now + stale.freshSeconds();
        return Math.abs(refreshedExpires - previous) > SAME_COPY_SECONDS;
    }

    private boolean wasRendered(Response response, double now) {
        // A request that arrived before the last render ended has shared that render.
        return isFromOrigin(response.source()) && now - response.waitedSeconds() >= renderedAt;
    }

    private static boolean isFromOrigin(Source source) {
        return source == Source.ORIGIN || source == Source.UNCACHEABLE;
    }

    private void stored(Response response, double now) {
        if (response.variant() != variant && expires > now) {
            // Only one variant is kept warm.
            return;
        }
        if (lifetime == 0) {
            origin.count(plainRenders, unbooked);
        }
        variant = response.variant();
        lifetime = response.lifetimeSeconds();
        expires = now + response.freshSeconds();
        if (response.source() == Source.ORIGIN || response.source() == Source.PEER) {
            fetchedAt = now;
            failures = 0;
        }
    }

    /**
     * Adds renders to the statistics. The first request waits until a copy is {@link #stored},
     * because only that shows whether the page can be kept warm.
     */
    private void count(int plain, int real) {
        if (lifetime > 0) {
            origin.count(plain, real);
        }
    }

    private void book(double now) {
        int plain = 0;
        if (now >= plainExpires) {
            // The first request is booked together with the second.
            plain = ++plainRenders == 2 ? 2 : 1;
            plainExpires = now + PageWarmer.PLAIN_SECONDS;
            count(1, 0);
        }
        if (isEstablished()) {
            origin.book(plain, unbooked);
            unbooked = 0;
        }
    }

    /** Compares a request with a cache that has the same lifetimes but does not prefetch. */
    private @Nullable Reason compare(Source source, boolean isRenewed, double now) {
        boolean wouldWait = now >= coldExpires;
        if (wouldWait || isRenewed) {
            coldExpires = now + lifetime;
        }
        if (source != Source.CACHE && source != Source.STALE) {
            warmedFor = null;
        }
        return wouldWait ? warmedFor : null;
    }

    /** Takes note of a purge or an eviction, which would also have happened without prefetching. */
    void observe(State state, double now) {
        if (state == State.STALE || state == State.ABSENT) {
            coldExpires = Math.min(coldExpires, now);
        }
    }

    /** Records the start of a refresh, and returns the reason for it. */
    Reason startFetch(State state, double now) {
        Reason reason = state != State.FRESH && expires > now ? Reason.PURGE : Reason.EXPIRY;
        warmedFor = reason;
        fetchedAt = now;
        return reason;
    }

    void endFetch(Response response, double now) {
        if (response.lifetimeSeconds() > 0) {
            variant = response.variant();
            lifetime = response.lifetimeSeconds();
            expires = now + response.freshSeconds();
            failures = 0;
        } else if (response.source() != Source.CACHE) {
            failures++;
        }
    }

    /** Writes what is needed to rank the page. Nothing about its clients is written. */
    void write(DataOutput out) throws IOException {
        out.writeUTF(key);
        out.writeLong(variant);
        out.writeDouble(lifetime);
        out.writeDouble(expires);
        out.writeDouble(coldExpires);
        out.writeDouble(plainExpires);
        out.writeDouble(browserShare);
        out.writeInt(plainRenders);
        out.writeByte(failures);
        history.write(out);
    }

    static Page read(DataInput in, Savings origin, Histories histories, double now)
            throws IOException {
        var page = new Page(in.readUTF(), origin, histories.create(), 0);
        page.isShared = true;
        page.variant = in.readLong();
        page.lifetime = in.readDouble();
        page.expires = in.readDouble();
        page.coldExpires = in.readDouble();
        // The page may have been requested between the last save and a crash.
        page.plainExpires = Math.max(in.readDouble(), now + PageWarmer.PLAIN_SECONDS);
        page.browserShare = in.readDouble();
        page.plainRenders = in.readInt();
        page.failures = in.readByte();
        page.history.read(in);
        return page;
    }
}
