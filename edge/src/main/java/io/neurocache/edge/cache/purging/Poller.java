package io.neurocache.edge.cache.purging;

import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.upstream.OriginProbe;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.rules.AbsoluteUrl;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.OriginSample;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the requests with which a watcher looks for changes. They go directly to the origin, and
 * their responses are examined on the watcher's worker.
 *
 * @param isFinal whether a response is used even if it is a redirect that could be followed
 */
record Poller(
        UpstreamSelector upstreams,
        EventLoop loop,
        Worker worker,
        Purpose purpose,
        Predicate<OriginSample> isFinal) {
    private static final Logger LOG = LoggerFactory.getLogger(Poller.class);

    /**
     * The delay before an unknown version is requested again. It exceeds one second, so that a
     * timestamp in the response is not mistaken for a version.
     */
    static final Duration CONFIRMATION_DELAY = Duration.ofMillis(1100);

    static final int MAX_BODY_BYTES = 4 << 20;

    /**
     * Controls how polling slows down in large clusters: the time between polls grows by one
     * configured interval for every {@value} peers. This keeps the load on the origin roughly
     * constant as the cluster grows.
     */
    private static final int NODES_PER_INTERVAL = 10;

    private static final int MAX_REDIRECTS = 3;

    /** Returns the time between two polls of this node, given the configured interval. */
    Duration inCluster(Duration interval) {
        return interval.multipliedBy(1 + upstreams.peerCount() / NODES_PER_INTERVAL);
    }

    /**
     * Requests a URL, and follows redirects within its host.
     *
     * @param done receives the last response, or nothing if a request has failed
     */
    void send(Route route, String url, Consumer<Optional<OriginSample>> done) {
        var first =
                new AbsoluteUrl(
                        CacheKey.scheme(url), CacheKey.authority(url), CacheKey.target(url));
        send(route, first, MAX_REDIRECTS, done);
    }

    private void send(
            Route route,
            AbsoluteUrl url,
            int redirectsLeft,
            Consumer<Optional<OriginSample>> done) {
        var request =
                new RequestHead(
                        "GET",
                        url.scheme(),
                        url.authority(),
                        url.target(),
                        OwnRequest.fields(purpose, "/"));
        Consumer<Optional<OriginSample>> received =
                result ->
                        result.filter(isFinal.negate())
                                .map(sample -> url.redirectedBy(sample.head()))
                                .filter(next -> next.host().equals(url.host()) && redirectsLeft > 0)
                                .ifPresentOrElse(
                                        next -> send(route, next, redirectsLeft - 1, done),
                                        () -> done.accept(result));
        try {
            var _ =
                    OriginProbe.send(upstreams, loop, route, request, purpose, MAX_BODY_BYTES)
                            .thenAccept(result -> worker.execute(() -> received.accept(result)));
        } catch (RejectedExecutionException closed) {
            LOG.debug("skipped a poll because the node is stopping");
        }
    }
}
