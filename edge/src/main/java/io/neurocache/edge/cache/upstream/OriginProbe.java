package io.neurocache.edge.cache.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.insight.OriginSample;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A request that the edge sends directly to an origin to obtain an {@link OriginSample}. No part of
 * the request comes from a client, and the response is not cached.
 */
public final class OriginProbe implements OriginListener {
    private static final int TIMEOUT_SECONDS = 10;

    private final CompletableFuture<Optional<OriginSample>> result = new CompletableFuture<>();

    private final Purpose purpose;
    private final int maxBytes;

    private OriginProbe(Purpose purpose, int maxBytes) {
        this.purpose = purpose;
        this.maxBytes = maxBytes;
    }

    /**
     * Requests an absolute URL. This method may be called from any thread.
     *
     * @param origins the origins to probe
     * @return the sample, which is empty if the URL is routed to other origins, or if the request
     *     fails or takes more than {@value #TIMEOUT_SECONDS} seconds
     */
    public static CompletableFuture<Optional<OriginSample>> send(
            UpstreamSelector upstreams,
            EventLoop loop,
            Routes routes,
            String url,
            List<OriginAddress> origins) {
        var head =
                new RequestHead(
                        "GET",
                        CacheKey.scheme(url),
                        CacheKey.authority(url),
                        CacheKey.target(url),
                        OwnRequest.fields(Purpose.RECOGNITION, url));
        Route route = routes.match(head.authority(), UrlPath.of(head.target()), head);
        if (route == null || !route.origins().equals(origins)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return send(upstreams, loop, route, head, Purpose.RECOGNITION, OriginSample.MAX_BODY_BYTES);
    }

    /**
     * Sends a GET request through the given route. This method may be called from any thread.
     *
     * @param maxBytes the maximum number of body bytes to read
     * @return the sample, which is empty if the request fails or times out
     */
    public static CompletableFuture<Optional<OriginSample>> send(
            UpstreamSelector upstreams,
            EventLoop loop,
            Route route,
            RequestHead head,
            Purpose purpose,
            int maxBytes) {
        String url = CacheKey.ofPage(head.scheme(), head.authority(), head.target());
        var client =
                new ClientRequest(head, url, head.target(), route, Visitor.none(head.scheme()));
        RequestHead request = upstreams.requests().shared(client);
        OriginProbe probe = new OriginProbe(purpose, maxBytes);
        loop.execute(() -> probe.start(upstreams.origins(), loop, route.originGroup(), request));
        return probe.result;
    }

    private void start(
            OriginClient client, EventLoop loop, OriginGroup group, RequestHead request) {
        Runnable giveUp = () -> result.complete(Optional.empty());
        Future<?> timeout = loop.schedule(giveUp, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        Consumer<OriginSample> complete = sample -> result.complete(Optional.of(sample));
        var listener = new SamplingListener(group, (_, _) -> complete, this, maxBytes);
        OriginCall call = client.send(loop, group, request, 0, Caller.ofEdge(purpose), listener);
        Runnable stop =
                () -> {
                    timeout.cancel(false);
                    call.cancel();
                };
        // Cancel in a later task, so that a call that is just ending can keep its connection.
        var _ = result.thenRun(() -> loop.execute(stop));
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {}

    @Override
    public void data(ByteBuf data) {
        data.release();
    }

    @Override
    public void end(Fields trailers) {}

    @Override
    public void failed(OriginFailure failure) {
        result.complete(Optional.empty());
    }
}
