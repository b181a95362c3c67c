package io.neurocache.edge.cache.purging;

import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.upstream.OriginProbe;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.rules.AbsoluteUrl;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.PollRule;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.OriginSample;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls one {@link PollTarget}: it reads a version, confirms it, purges the pages and saves it.
 *
 * <p>A poll requests the <i>source</i>, such as a feed. A new version counts only when it is seen a
 * second time, so a value that differs in every response purges nothing. If the source shows no
 * version, the watch <i>searches</i> the rule's paths for another one, because a site may lack
 * pretty URLs, be in a folder, or have no feeds.
 *
 * <p>During a rolling deployment, the remaining old servers can put their pages back into the
 * cache. A new build is therefore purged a second time once several consecutive polls agree, which
 * also handles a rollback. Their required number doubles after each such purge, so that two builds
 * that run side by side do not cause endless purges.
 *
 * <p>Every purge costs a render of each popular page, so the nodes should not repeat each other's
 * purges, or that of an edit. After such a purge, the watch polls at once and accepts the version
 * that it finds. Any page that is fetched from then on is at least as new as that version, apart
 * from the moment that the poll takes.
 *
 * <p>Except where noted, this class is confined to the poller's worker.
 */
final class VersionWatch {
    private static final Logger LOG = LoggerFactory.getLogger(VersionWatch.class);

    /** The number of polls between two searches while no source works. */
    private static final int POLLS_PER_SEARCH = 12;

    /**
     * The number of polls after which a search looks for a better source. A build that lasts for
     * this many polls also resets {@link #requiredStreak}.
     */
    private static final int POLLS_PER_REVIEW = 288;

    private static final int MIN_STREAK = 4;
    private static final int MAX_BUILDS = 64;
    private static final int MAX_REDIRECTS = 3;
    private static final int MAX_BODY_BYTES = 4 << 20;

    /** The interval is multiplied in a large cluster, which limits the load on the origin. */
    private static final int NODES_PER_INTERVAL = 10;

    /** This exceeds one second, so that a timestamp in the response is not taken for a version. */
    private static final Duration CONFIRMATION_DELAY = Duration.ofMillis(1100);

    /**
     * The longest time from a purge to a response whose version is accepted. Pages may be fetched
     * during this time, so a later response could hide a change that they lack.
     */
    private static final Duration MAX_ACCEPTANCE_DELAY = Duration.ofSeconds(5);

    /** The time after which a purge has usually been committed. */
    private static final Duration SAVE_DELAY = Duration.ofSeconds(5);

    private static final String UNKNOWN = "unknown";

    /** A purge of the target's pages that this watch has not submitted. */
    private record OtherPurge(Purge.Mode mode, long nanos) {}

    private final Poller poller;
    private final EventLoop loop;

    /** Pauses the polls if new versions keep appearing, because a comment may look like one. */
    private final PurgeBackoff backoff;

    /** The target, with the page that was fetched last. Any thread may use this field. */
    private volatile PollTarget target;

    /** When that page was fetched. Any thread may use this field. */
    private volatile long fetchNanos;

    private String source;

    /** The versions that have been accepted. Only builds keep more than the latest one. */
    private final Set<String> accepted = new HashSet<>();

    /** The accepted version that was read last. */
    private String version = UNKNOWN;

    /** The latest version that needed a confirmation. */
    private String candidate = UNKNOWN;

    /** The number of consecutive responses that have repeated {@link #version}. */
    private long streak;

    private long requiredStreak = MIN_STREAK;

    /** Whether the cache may hold pages of several builds. */
    private boolean isMixed;

    /** Whether pages may have been cached for a while before the first version is read. */
    private boolean isLate;

    private long polls;

    /** The number of consecutive polls that have found no version. */
    private long failedPolls;

    /** Whether the last poll without a version got a server error, or no response. */
    private boolean wasOriginFailing;

    private long pausedUntilNanos;
    private boolean isPolling;

    /** A purge that no poll has followed yet. */
    private @Nullable OtherPurge nextPurge;

    /** The ticket of this watch's latest purge, or null if there has been none. */
    private @Nullable PurgeTicket ticket;

    /** Creates a watch on any thread. */
    VersionWatch(Poller poller, PollTarget target, String source, boolean isLate) {
        this.poller = poller;
        this.loop = poller.loops.next();
        this.target = target;
        this.source = source;
        this.isLate = isLate;
        this.fetchNanos = poller.context.clock().nanoTime();
        this.pausedUntilNanos = fetchNanos;
        this.backoff = PurgeBackoff.forAnonymous(fetchNanos);
    }

    /** Returns the target. This method may be called from any thread. */
    PollTarget target() {
        return target;
    }

    /** Records that a page has been fetched. This method may be called from any thread. */
    void fetched(PollTarget withPage) {
        target = withPage;
        fetchNanos = poller.context.clock().nanoTime();
    }

    /** Starts polling, and continues with the state from before a restart if there is any. */
    void start(Poller.@Nullable Saved saved) {
        if (saved != null) {
            source = poller.find(target.name(), saved.source()) == null ? source : saved.source();
            isLate = true;
            if (!saved.version().equals(UNKNOWN)) {
                accept(saved.version());
            }
        }
        // Nodes often start together. If they also polled together, each of them would purge the
        // pages before it has heard from the others.
        tick(poller.context.environment().random().nextDouble(0.5, 1));
    }

    /** Starts a regular poll, and schedules the next one after a share of the interval. */
    private void tick(double share) {
        long nowNanos = poller.context.clock().nanoTime();
        PollTarget current = poller.renew(target, source, nowNanos - fetchNanos);
        if (current == null) {
            return;
        }
        target = current;
        save();
        if (!isPolling && nowNanos - pausedUntilNanos >= 0) {
            poll();
        }
        long intervalNanos =
                current.rule().interval().toNanos()
                        * (1 + poller.upstreams.peerCount() / NODES_PER_INTERVAL);
        later(Duration.ofNanos((long) (share * intervalNanos)), () -> tick(1));
    }

    private void poll() {
        polls++;
        if (failedPolls % POLLS_PER_SEARCH == 1 || polls % POLLS_PER_REVIEW == 0) {
            List<String> urls = new ArrayList<>(poller.sourcesOf(target));
            urls.add(source);
            new Poll(urls.stream().distinct().toList(), null, false).send();
        } else if (!accepted.isEmpty() || failedPolls == 0 || wasOriginFailing) {
            new Poll(List.of(source), null, false).send();
        } else {
            // A firewall may ban a client that keeps requesting missing pages.
            failedPolls++;
        }
    }

    /** Reads the version that the pages will have after a purge that covers them. */
    void purged(Purge.Mode mode, long purgeNanos) {
        if (!accepted.isEmpty() && isSettled()) {
            nextPurge = new OtherPurge(mode, purgeNanos);
            if (!isPolling) {
                pollAfterPurge();
            }
        }
        save();
    }

    private void pollAfterPurge() {
        new Poll(List.of(source), nextPurge, false).send();
        nextPurge = null;
    }

    /**
     * Returns whether another purge has dealt with a version. One that lets the old pages be served
     * once more or during an outage, as after an order, is not good enough for a new or withdrawn
     * post. It only accounts for new headers on a body that lists the same posts.
     */
    private boolean covers(@Nullable OtherPurge purge, String found) {
        if (purge == null
                || poller.context.clock().nanoTime() - purge.nanos
                        > MAX_ACCEPTANCE_DELAY.toNanos()) {
            return false;
        }
        return purge.mode == Purge.Mode.HARD
                || purge.mode == Purge.Mode.WITHDRAW
                || (!target.rule().isForBuild() && PollRule.haveSameBody(found, version));
    }

    /** Takes a version into account, and returns false if it has yet to be confirmed. */
    private boolean read(String found, boolean isCovered) {
        streak = found.equals(version) ? streak + 1 : 0;
        isMixed |= streak == 0 && !accepted.isEmpty() && target.rule().isForBuild();
        if (accepted.contains(found)) {
            version = found;
            purgeIfRolloutHasEnded(isCovered);
        } else if (isCovered || (accepted.isEmpty() && !isLate)) {
            accept(found);
        } else if (found.equals(candidate)) {
            LOG.info("a poll found a new version of {}; purging its pages", target.host());
            accept(found);
            purge();
            long nowNanos = poller.context.clock().nanoTime();
            pausedUntilNanos = nowNanos + backoff.reserve(nowNanos);
        } else {
            candidate = found;
            return false;
        }
        return true;
    }

    private void accept(String found) {
        if (!target.rule().isForBuild() || accepted.size() == MAX_BUILDS) {
            accepted.clear();
        }
        accepted.add(found);
        version = found;
        requiredStreak = MIN_STREAK;
    }

    private void purgeIfRolloutHasEnded(boolean isCovered) {
        if (streak == POLLS_PER_REVIEW) {
            requiredStreak = MIN_STREAK;
        }
        if (isMixed && streak >= requiredStreak) {
            isMixed = false;
            requiredStreak *= 2;
            if (!isCovered) {
                purge();
            }
        }
    }

    private void pollFailed(int status) {
        isLate = true;
        wasOriginFailing = status == 0 || status >= 500;
        if (++failedPolls == POLLS_PER_SEARCH + 2) {
            LOG.warn(
                    "cannot read a version from {}, so changes that do not pass through this node"
                            + " may appear late; check the origin and \"purge-on-build\"",
                    UrlText.of(source));
        }
        if (failedPolls > 2 && status == 404) {
            accepted.clear();
            version = UNKNOWN;
        }
    }

    private void purge() {
        ticket = poller.invalidator.purge(loop, target.name(), target.change());
        later(SAVE_DELAY, this::save);
    }

    private boolean isSettled() {
        return ticket == null
                || (ticket.state() != PurgeTicket.State.WAITING
                        && ticket.state() != PurgeTicket.State.FAILED);
    }

    /** Saves the version once all other pages have been purged, and repeats a failed purge. */
    private void save() {
        if (ticket != null && ticket.state() == PurgeTicket.State.FAILED) {
            purge();
        } else if (isSettled() && !isMixed) {
            poller.save(target, new Poller.Saved(version, source));
        }
    }

    /**
     * Runs a task on the worker after a delay. The event loop keeps the time, because a worker may
     * never wake up under libfaketime, with which the benchmarks replay hours in minutes.
     */
    private void later(Duration delay, Runnable task) {
        try {
            var _ =
                    loop.schedule(
                            () -> poller.worker.execute(task),
                            delay.toNanos(),
                            TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            LOG.debug("stopped polling because the node is stopping");
        }
    }

    /** One attempt to read a version from the first of some URLs that shows one. */
    private final class Poll {
        private final List<String> urls;
        private final @Nullable OtherPurge after;
        private final boolean isConfirmation;
        private int redirects;

        Poll(List<String> urls, @Nullable OtherPurge after, boolean isConfirmation) {
            this.urls = urls;
            this.after = after;
            this.isConfirmation = isConfirmation;
        }

        void send() {
            String url = urls.getFirst();
            isPolling = true;
            send(
                    new AbsoluteUrl(
                            CacheKey.scheme(url), CacheKey.authority(url), CacheKey.target(url)));
        }

        private void send(AbsoluteUrl url) {
            var request =
                    new RequestHead(
                            "GET",
                            url.scheme(),
                            url.authority(),
                            url.target(),
                            OwnRequest.fields(Purpose.POLL, "/"));
            try {
                var _ =
                        OriginProbe.send(
                                        poller.upstreams,
                                        loop,
                                        target.route(),
                                        request,
                                        Purpose.POLL,
                                        MAX_BODY_BYTES)
                                .thenAccept(result ->
                                        poller.worker.execute(() -> received(url, result)));
            } catch (RejectedExecutionException closed) {
                LOG.debug("skipped a poll because the node is stopping");
            }
        }

        private void received(AbsoluteUrl url, Optional<OriginSample> result) {
            OriginSample response = result.orElse(null);
            if (nextPurge != null) {
                // This response may be older than that purge.
                pollAfterPurge();
            } else if (response == null) {
                pollFailed(0);
                finish();
            } else {
                examine(url, response);
            }
        }

        private void examine(AbsoluteUrl url, OriginSample response) {
            String found = target.rule().versionOf(response.head(), response.body());
            AbsoluteUrl next = url.redirectedBy(response.head());
            if (found != null && read(found, covers(after, found))) {
                source = urls.getFirst();
                failedPolls = 0;
                finish();
            } else if (found != null && !isConfirmation) {
                later(CONFIRMATION_DELAY, new Poll(urls, null, true)::send);
            } else if (next != null
                    && next.host().equals(url.host())
                    && ++redirects <= MAX_REDIRECTS) {
                send(next);
            } else if (urls.size() > 1) {
                new Poll(urls.subList(1, urls.size()), null, false).send();
            } else {
                pollFailed(response.head().status());
                finish();
            }
        }

        private void finish() {
            isPolling = false;
            save();
        }
    }
}
