package io.neurocache.neurod.prediction;

import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.model.insight.CacheRefresher;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.warm.Forecast;
import io.neurocache.predict.warm.PageStats;
import io.neurocache.predict.warm.PageWarmer;
import io.neurocache.predict.warm.Request;
import io.neurocache.predict.warm.Response;
import io.neurocache.predict.warm.WarmedCache.Reason;
import io.neurocache.predict.warm.WarmedCache.State;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Connects a {@link PageWarmer} to the node's cache and to its {@link PageFile}. The warmer's clock
 * continues across restarts, so this class also converts times: its methods take and return seconds
 * on the monotonic clock of the {@link RingObserver}. It is confined to the prediction thread.
 */
final class WarmPages implements PageWarmer.Cache {
    /** The statuses with which an application says that a page has been deleted or moved. */
    private static final Set<Integer> GONE = Set.of(301, 308, 404, 410);

    /**
     * The prediction thread runs several times a second during a refresh, so a longer gap than this
     * shows that the node was suspended.
     */
    private static final double MAX_GAP_SECONDS = 1;

    private final EdgeCore edge;
    private final RingObserver requests;
    private final CacheRefresher refresher;
    private final Prefetches prefetches;
    private final PageFile file;
    private final PageWarmer warmer;

    /** The warmer's time minus the monotonic time. */
    private final double offset;

    /** When the prediction thread was last seen running. */
    private double awakeAt;

    /** When the latest gap in the work of the prediction thread ended. */
    private double resumedAt = Double.NEGATIVE_INFINITY;

    WarmPages(
            EdgeCore edge,
            RingObserver requests,
            Prefetches prefetches,
            Forecaster forecaster,
            PageFile file) {
        this.edge = edge;
        this.requests = requests;
        this.refresher = edge.refresher();
        this.prefetches = prefetches;
        this.file = file;
        PageFile.Loaded loaded = file.load(() -> new PageWarmer(this, forecaster));
        this.warmer = loaded.warmer();
        this.offset = loaded.now() - requests.nanos() / 1e9;
    }

    void missed(Request request, double now) {
        warmer.missed(request, now + offset);
    }

    void failed(Request request, double now) {
        warmer.failed(request, now + offset);
    }

    void servedFile(Request request, double now) {
        warmer.servedFile(request, now + offset);
    }

    void served(Request request, Response response, double now) {
        warmer.served(request, response, now + offset);
    }

    void purged(double now) {
        warmer.purged(now + offset);
    }

    /** Does the work that is due, and returns whether there was any. */
    boolean advance(boolean isEnabled, double now) {
        noteAwake(now);
        warmer.setEnabled(isEnabled);
        if (warmer.needsSave()) {
            file.save(warmer, PageWarmer.Save.WHILE_RUNNING);
        }
        boolean isDue = nextTimer() <= now;
        if (isDue) {
            warmer.advance(now + offset);
        }
        return isDue;
    }

    private void noteAwake(double now) {
        if (now - awakeAt > MAX_GAP_SECONDS) {
            resumedAt = now;
        }
        awakeAt = now;
    }

    double nextTimer() {
        return warmer.nextTimer() - offset;
    }

    /** Returns the next timer, or infinity while the node is not ready to act on it. */
    double nextStart() {
        return isReady() ? nextTimer() : Double.POSITIVE_INFINITY;
    }

    PageStats stats() {
        return warmer.stats();
    }

    @Nullable Forecast forecast(String key, double now) {
        return warmer.forecast(key, now + offset);
    }

    /** Saves the warmer with all its credit. It must not be used afterward. */
    void close() {
        if (!stats().equals(PageStats.NONE)) {
            file.save(warmer, PageWarmer.Save.FINAL);
        }
    }

    @Override
    public int nodes() {
        return edge.peerCount() + 1;
    }

    @Override
    public boolean owns(String key) {
        return refresher.fetchesFromOrigin(key);
    }

    @Override
    public boolean isReady() {
        return !refresher.isPartitioned() && !prefetches.isNodeBusy();
    }

    @Override
    public State state(String key, long variant) {
        return Prefetches.stateOf(refresher.state(key, variant));
    }

    @Override
    public void fetch(String key, long variant, Reason reason, double chance) {
        prefetches.start(
                new Prefetches.Prefetch(key, variant, reason, chance),
                (result, response, now) -> fetched(key, result.status(), response, now),
                requests::wake);
    }

    private void fetched(String key, int status, Response response, double now) {
        // A pause of this node must not make the origin look slow.
        noteAwake(now);
        Response timed =
                response.withWait(Math.clamp(now - resumedAt, 0, response.waitedSeconds()));
        if (GONE.contains(status)) {
            warmer.gone(key, timed, now + offset);
        } else {
            warmer.fetched(key, timed, now + offset);
        }
    }

    @Override
    public void avoided(Reason reason) {
        prefetches.avoided(reason, 1);
    }
}
