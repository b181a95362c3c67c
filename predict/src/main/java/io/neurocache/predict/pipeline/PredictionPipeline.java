package io.neurocache.predict.pipeline;

import io.neurocache.base.Histogram;
import io.neurocache.predict.links.Link;
import io.neurocache.predict.links.LinkParser;
import io.neurocache.predict.links.LinkReader;
import io.neurocache.predict.links.PageLinks;
import io.neurocache.predict.links.StoredText;
import io.neurocache.predict.nextkey.Ranker;
import io.neurocache.predict.nextkey.ResourceKind;
import io.neurocache.predict.pipeline.KnownObjects.Known;
import io.neurocache.predict.prefetch.PrefetchConfig;
import io.neurocache.predict.prefetch.PrefetchGainEstimator;
import io.neurocache.predict.prefetch.PrefetchPlanner;
import io.neurocache.predict.record.AccessRecord;
import io.neurocache.predict.record.AccessRecord.ResponseKind;
import io.neurocache.predict.record.AccessRecorder;
import io.neurocache.predict.record.Pseudonyms;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Learns from the events of the edge, and prefetches objects that will probably be requested. Each
 * event goes to the recorder, the gain estimator, the ranker and the prefetch planner.
 *
 * <p>Every response is recorded. The other steps follow as many clients as a share of one core
 * allows ({@link Sampling}). {@link #stats} is safe from any thread; everything else is confined to
 * the thread that delivers the events.
 */
public final class PredictionPipeline implements Events {
    /** Hits since the last fetch from which an object is refreshed before it becomes stale. */
    private static final int HOT_HITS = 4;

    /** A hot object is refreshed in the last part, one in this many, of its freshness lifetime. */
    private static final int REFRESH_PART = 10;

    private static final long EVICTION_CHECK_NANOS = 10_000_000_000L;
    private static final long STATS_NANOS = 250_000_000L;

    /** Each flush adds an entry to the cluster's log, so clients can cause at most 50 a second. */
    private static final long FLUSH_NANOS = 20_000_000L;

    /** Below this gain in hit ratio, prefetching does harm and pauses. */
    private static final double MIN_GAIN = -.002;

    private final Supplier<Ranker> newRanker;
    private @Nullable Ranker ranker;
    private final PageLinks pageLinks;

    private final LinkReader linkReader;
    private final PrefetchPlanner prefetchPlanner;
    private final PrefetchGainEstimator gainEstimator = new PrefetchGainEstimator();
    private final KnownObjects known = new KnownObjects();
    private final AccessRecorder recorder;
    private final Pseudonyms pseudonyms = new Pseudonyms(new SecureRandom());
    private final CacheAccess cacheAccess;
    private final Sampling sampling;
    private final Histogram steps = new Histogram();
    private final LongSupplier nanoClock;
    private volatile PrefetchConfig prefetches;

    private long millis;
    private long answers;
    private long misses;

    private long linksFound;
    private long checkedNanos;
    private long statsNanos;
    private long flushedNanos;
    private volatile PredictionPipelineStats latestStats;

    /**
     * What predicts the next requests.
     *
     * @param ranker creates a ranker that uses the same {@code pageLinks}; called with the first
     *     request, because a ranker takes some megabytes
     */
    public record Predictors(Supplier<Ranker> ranker, PageLinks pageLinks) {}

    /**
     * Creates a pipeline.
     *
     * @param prefetches limits of prefetching; a budget of 0 disables it
     * @param recorder must be closed by the caller, after the last event
     * @param coreShare maximum share of a core to use, above 0 and at most 1
     */
    public PredictionPipeline(
            Predictors predictors,
            PrefetchConfig prefetches,
            AccessRecorder recorder,
            CacheAccess cacheAccess,
            double coreShare,
            LongSupplier nanoClock) {
        this.newRanker = predictors.ranker;
        this.pageLinks = predictors.pageLinks;

        this.linkReader = new LinkReader(LinkParser.Limits.DEFAULT);
        this.prefetchPlanner = new PrefetchPlanner(prefetches, cacheAccess, known::expectedBytes);
        this.recorder = recorder;
        this.cacheAccess = cacheAccess;
        this.nanoClock = nanoClock;
        this.prefetches = prefetches;
        long now = nanoClock.getAsLong();
        this.sampling = new Sampling(coreShare, now);
        this.checkedNanos = now;
        this.statsNanos = now;
        this.flushedNanos = now - FLUSH_NANOS;
        this.latestStats = collect();
    }

    @Override
    public void responseSent(
            long client,
            long atMillis,
            String key,
            ResponseKind how,
            long bytes,
            int secondsFresh,
            int waitedMicros) {
        millis = atMillis;
        answers++;
        int pseudonym = pseudonyms.of(client, atMillis);
        recorder.append(new AccessRecord(atMillis, pseudonym, key, bytes, how, waitedMicros));
        if (!sampling.includes(client)) {
            return;
        }
        long start = nanoClock.getAsLong();
        Known object = learn(client, key, how, bytes, secondsFresh);
        prefetchPlanner.requested(key, Math.max(0, bytes));
        gainEstimator.requested(
                key, object.bytes, object.lifetimeSeconds, atMillis, cacheAccess.usedBytes());
        Ranker learning = ranker();

        learning.learn(client, atMillis / 1_000, key, object.resourceKind);
        prefetchPlanner.decide(learning.rank(client));
        refresh(key, object, how, secondsFresh);
        long end = nanoClock.getAsLong();
        steps.record(end - start);
        sampling.took(end - start, end);
    }

    private Ranker ranker() {
        Ranker made = ranker;
        if (made == null) {
            made = newRanker.get();
            ranker = made;
        }
        return made;
    }

    /** Updates what is known about an object from a response. */
    private Known learn(long client, String key, ResponseKind how, long bytes, int secondsFresh) {
        Known object = known.of(key);
        object.requested(client);
        if (how == ResponseKind.HIT) {
            object.hits++;
        } else {
            misses++;
            object.firstClient = client;
            object.hits = 0;
            object.isRefreshed = false;
            if (secondsFresh >= 0) {
                object.lifetimeSeconds = secondsFresh;
            }
        }
        if (how == ResponseKind.NOT_STORED) {
            object.bytes = PrefetchPlanner.NOT_STORED;
        } else if (bytes >= 0) {
            object.bytes = bytes;
        }
        return object;
    }

    /** Refreshes a hot object before it becomes stale. */
    private void refresh(String key, Known object, ResponseKind how, int secondsFresh) {
        if (prefetches.budget() == 0
                || how != ResponseKind.HIT
                || object.isRefreshed
                || object.hits < HOT_HITS
                || secondsFresh > Math.max(1, object.lifetimeSeconds / REFRESH_PART)
                || object.lifetimeSeconds <= 1
                || object.bytes < 0
                || !mayPrefetch(key, object)) {
            return;
        }
        object.isRefreshed = prefetchPlanner.refresh(key, object.bytes);
    }

    private boolean mayPrefetch(String key, Known object) {
        return object.mayPrefetch() && cacheAccess.mayPrefetch(key);
    }

    @Override
    public void stored(String key, int id, long bytes) {
        StoredText text = cacheAccess.text(key, id, linkReader.bytes());
        Known object = known.of(key);
        object.bytes = bytes;
        if (text == null) {
            return;
        }
        if (LinkReader.isPage(text.contentType())) {
            object.resourceKind = ResourceKind.PAGE;
        }
        List<Link> links = linkReader.read(key, text);

        linksFound += links.size();
        pageLinks.filled(key, links);
        for (Link link : links) {
            if (link.role().kind() == ResourceKind.RESOURCE && ResourceKind.isFile(link.target())) {
                known.of(link.target()).isPartOfPage = true;
            }
        }
        Long first = object.firstClient;
        object.firstClient = null;
        if (first != null) {
            // The links were unknown when the page was sent to the client that caused the fill.
            rankAgain(first);
        }
    }

    @Override
    public void rankAgain(long client) {
        Ranker learning = ranker;
        if (learning != null) {
            prefetchPlanner.decide(learning.rank(client));
        }
    }

    @Override
    public void prefetchArrived(String key) {
        prefetchPlanner.arrived(key);
        Known object = known.of(key);
        object.hits = 0;
        object.isRefreshed = false;
        gainEstimator.prefetched(
                key, object.bytes, object.lifetimeSeconds, millis, cacheAccess.usedBytes());
    }

    @Override
    public void prefetchFailed(String key) {
        prefetchPlanner.failed(key);
    }

    /**
     * Changes the limits of prefetching with the next event. Safe from any thread.
     *
     * @param next a budget of 0 disables it
     */
    public void limitPrefetches(PrefetchConfig next) {
        prefetches = next;
    }

    @Override
    public void pause() {
        prefetchPlanner.use(prefetches);
        long now = nanoClock.getAsLong();
        if (now - flushedNanos >= FLUSH_NANOS) {
            flushedNanos = now;
            cacheAccess.flush();
        }
        if (now - checkedNanos >= EVICTION_CHECK_NANOS) {
            checkedNanos = now;
            prefetchPlanner.checkEvictions();
            if (gainEstimator.gain() < MIN_GAIN) {
                prefetchPlanner.pause();
            }
        }
        if (now - statsNanos >= STATS_NANOS) {
            statsNanos = now;
            recorder.flush();
            latestStats = collect();
        }
    }

    private PredictionPipelineStats collect() {
        return new PredictionPipelineStats(
                ranker == null ? 0 : ranker.steps(),
                prefetchPlanner.stats(),
                answers,
                misses,
                sampling.rate(),
                gainEstimator.gain(),
                gainEstimator.hitRatioWithout(),
                linksFound,
                recorder.appended(),
                recorder.lost());
    }

    /** Returns statistics that are at most a moment old. Safe from any thread. */
    public PredictionPipelineStats stats() {
        return latestStats;
    }

    /** Returns how long the processing of a response took, without recording. */
    public Histogram steps() {
        return steps;
    }
}
