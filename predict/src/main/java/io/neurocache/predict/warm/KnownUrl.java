package io.neurocache.predict.warm;

import io.neurocache.base.LruTable;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import io.neurocache.predict.forecast.History.HalfLife;
import io.neurocache.predict.warm.RefreshResult.Ending;
import io.neurocache.predict.warm.WarmedCache.Copy;
import io.neurocache.predict.warm.WarmedCache.State;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** What the {@link Warmer} knows about one URL: who visits it, and when its copy expires. */
final class KnownUrl {
    /** The estimated heap size of an instance with a full history and its entries in tables. */
    private static final int BYTES = 440;

    /** How much a visit counts if its client has not been seen to behave like a browser. */
    private static final double SCRIPT_WEIGHT = .1;

    /** The number of visits over which the share of browsers is averaged. */
    private static final int RECENT_VISITS = 32;

    /** How far apart two requests must be to count as separate occasions. */
    private static final double OCCASION_SECONDS = 600;

    /** The number of visits to other variants that the usual variant can make up for. */
    private static final int MAX_LEAD = 3;

    /** The number of refreshes that may fail in a row before a visitor has to fetch the URL. */
    private static final int MAX_FAILURES = 2;

    private static final double MIN_LIFETIME_SECONDS = 1;

    /** The longest time by which a refresh precedes the end of its copy. */
    private static final double MAX_EARLY_SECONDS = 600;

    private static final double NEARLY_CERTAIN = .999;
    private static final double LONG_AGO = Double.NEGATIVE_INFINITY;

    final String key;
    final String origin;
    final boolean isPage;

    /** The visits to the URL, without those of crawlers. */
    final History history;

    /** The variant that most visitors get, which is the only one that is refreshed. */
    String variant = "";

    /** How long a new copy can be served without waiting, or 0 if none has been stored yet. */
    double lifetime;

    /**
     * When visitors begin to wait, as far as the warmer knows. A visit may have renewed the copy.
     */
    double expires = LONG_AGO;

    /** Whether the copy has ended before it expired, and has not been fetched since. */
    boolean wasPurged;

    /** Whether the cache had no copy when it was last asked. */
    boolean isAbsent;

    /** Whether the URL is a page that is refreshed even if a visit is unlikely. */
    boolean isKeptWarm;

    /** When the URL enters its origin's queue, or infinity if that is not planned. */
    double timer = Double.POSITIVE_INFINITY;

    /** The number of the origin's URLs that rank higher, or -1 if the URL has no rank. */
    int rank = -1;

    /** The latest forecast of a visit within one lifetime. */
    double chance;

    /** The expected number of visits by people, apart from a constant factor. */
    double score;

    /** The number of occasions on which any client has requested the URL. */
    int occasions;

    double lastOccasion = LONG_AGO;

    private final long firstClient;
    private boolean isShared;
    private int variantLead;
    private long lastVoter;
    private int failures;

    /** When the latest refresh began. */
    private double startedAt;

    /** The recent share of the visits that came from browsers. */
    private double browserShare;

    KnownUrl(String key, String origin, boolean isPage, History history, long firstClient) {
        this.key = key;
        this.origin = origin;
        this.isPage = isPage;
        this.history = history;
        this.firstClient = firstClient;
    }

    int bytes() {
        return BYTES + LruTable.bytesOf(key) + LruTable.bytesOf(variant);
    }

    /** Returns whether two clients have requested the URL. */
    boolean isShared() {
        return isShared;
    }

    /** Returns whether the response can be refreshed, and recent refreshes have not failed. */
    boolean isRefreshable() {
        return lifetime > 0 && failures < MAX_FAILURES;
    }

    /** Records a response to a client, and returns whether it began a visit by a non-crawler. */
    boolean served(Visit visit, Response response, double now) {
        isShared |= visit.client() != firstClient;
        if (now >= lastOccasion + OCCASION_SECONDS) {
            occasions++;
            lastOccasion = now;
        }
        if (response.lifetimeSeconds() >= MIN_LIFETIME_SECONDS && follows(visit, response)) {
            variant = response.variant();
            stored(response.secondsLeft(), response.lifetimeSeconds(), now);
        }
        long before = history.visitCount();
        if (!visit.isCrawler()) {
            history.request(now, visit.client(), /* isCrawler= */ false);
        }
        boolean isNew = history.visitCount() > before;
        if (isNew) {
            browserShare -= browserShare / recentVisits();
        }
        return isNew;
    }

    /**
     * Counts a vote for the response's variant, and returns whether that variant is in the lead.
     * One client cannot vote twice in a row, so it cannot replace the variant on its own.
     */
    private boolean follows(Visit visit, Response response) {
        boolean isSame = response.variant().equals(variant);
        if (!visit.isCrawler() && visit.client() != lastVoter) {
            lastVoter = visit.client();
            variantLead = Math.min(MAX_LEAD, variantLead + (isSame ? 1 : -1));
        }
        if (lifetime == 0 || variantLead < 0) {
            variantLead = 1;
            return true;
        }
        return isSame;
    }

    private void stored(double secondsLeft, double lifetimeSeconds, double now) {
        lifetime = lifetimeSeconds;
        history.setLifetime(lifetime);
        boolean isNewCopy =
                secondsLeft > 0 && now + secondsLeft > expires + Warmer.MAX_DELAY_SECONDS;
        failures = isNewCopy ? 0 : failures;
        expires = now + secondsLeft;
        wasPurged = false;
        isAbsent = false;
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
        // The chances of popular URLs all round to 1, so their rate of visits is used instead.
        double visits =
                chance < NEARLY_CERTAIN
                        ? -Math.log1p(-chance)
                        : -Math.log1p(-NEARLY_CERTAIN)
                                + history.rate(HalfLife.THREE_DAYS, now) * lifetime;
        score = visits * (SCRIPT_WEIGHT + (1 - SCRIPT_WEIGHT) * browserShare);
    }

    /**
     * Returns the part of the ranking to which the URL belongs, where 0 comes first. The pages that
     * are kept warm come first, starting with those that have been requested on a second occasion
     * and whose last refresh did not fail. Invented URLs are rarely requested again.
     */
    int tier() {
        return !isKeptWarm ? 2 : occasions > 1 && failures == 0 ? 0 : 1;
    }

    /**
     * Takes note of what the cache holds.
     *
     * @param hasPurged whether a purge can explain a missing copy. Otherwise, the cache has evicted
     *     it, and would gain nothing from being offered it again at once.
     */
    void observe(Copy copy, boolean hasPurged, double now) {
        isKeptWarm = isPage && lifetime >= copy.warmFromSeconds();
        isAbsent = copy.state() == State.ABSENT;
        if (copy.secondsLeft() > 0) {
            stored(copy.secondsLeft(), lifetime, now);
        } else if (expires > now + Warmer.MAX_DELAY_SECONDS
                && (hasPurged || copy.state() == State.STORED)) {
            expires = now;
            wasPurged = true;
        }
    }

    /**
     * Returns whether the URL should be considered for a refresh. One that is not kept warm is
     * considered only once for each copy.
     */
    boolean wantsRefresh(Copy copy, double now) {
        return copy.state() != State.FORBIDDEN
                && isRefreshable()
                && (isKeptWarm || wasPurged || expires > now);
    }

    /**
     * Returns by how much a refresh precedes the end of the copy. The edge skips a refresh that
     * comes earlier than {@code Expiry.isYoung} allows.
     */
    double earlySeconds() {
        return Math.clamp(lifetime / 12, Math.min(lifetime * .4, .8), MAX_EARLY_SECONDS);
    }

    void started(double now) {
        startedAt = now;
    }

    /**
     * Records the result of a refresh, and returns whether to plan the next one. After a failure,
     * that is left to the next ranking.
     */
    boolean ended(RefreshResult result, double purgedAt, double now) {
        if (result.lifetimeSeconds() >= MIN_LIFETIME_SECONDS) {
            stored(result.secondsLeft(), result.lifetimeSeconds(), now);
            failures = 0;
            return true;
        }
        if (wasDiscarded(result, purgedAt)) {
            wasPurged = true;
            expires = now;
            return true;
        }
        if (result.ending() != Ending.NOT_NEEDED) {
            failures = result.ending() == Ending.GONE ? MAX_FAILURES : failures + 1;
        }
        return false;
    }

    /** Returns whether a purge at the given time explains why a refresh has stored nothing. */
    boolean wasDiscarded(RefreshResult result, double purgedAt) {
        return result.ending() == Ending.ANSWERED && purgedAt >= startedAt;
    }

    /** Counts a server error for a visitor like a failed refresh. */
    void failedForVisitor() {
        failures++;
    }

    /** Writes what is needed to rank a page. Nothing about its clients is written. */
    void write(DataOutput out) throws IOException {
        out.writeUTF(key);
        out.writeUTF(origin);
        out.writeUTF(variant);
        out.writeDouble(lifetime);
        out.writeDouble(expires);
        out.writeDouble(browserShare);
        out.writeDouble(lastOccasion);
        out.writeInt(occasions);
        out.writeByte(variantLead);
        out.writeByte(failures);
        history.write(out);
    }

    static KnownUrl read(DataInput in, Histories histories) throws IOException {
        var page =
                new KnownUrl(in.readUTF(), in.readUTF(), /* isPage= */ true, histories.create(), 0);
        page.isShared = true;
        page.variant = in.readUTF();
        page.lifetime = in.readDouble();
        page.expires = in.readDouble();
        page.browserShare = in.readDouble();
        page.lastOccasion = in.readDouble();
        page.occasions = in.readInt();
        page.variantLead = in.readByte();
        page.failures = in.readByte();
        page.history.read(in);
        return page;
    }
}
