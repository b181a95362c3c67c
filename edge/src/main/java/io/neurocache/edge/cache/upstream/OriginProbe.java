package io.neurocache.edge.cache.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.environment.PatientTimeout;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.insight.OriginSample;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One of the node's {@linkplain OwnRequest own requests} that goes directly to an origin, and whose
 * response is collected on the heap instead of being cached. An instance is confined to its event
 * loop.
 */
public final class OriginProbe implements OriginListener {
    private static final int TIMEOUT_SECONDS = 15;

    private final CompletableFuture<Optional<RecordedResponse>> result = new CompletableFuture<>();
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private final int maxBytes;
    private @Nullable ResponseHead head;

    private OriginProbe(int maxBytes) {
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
        return collect(upstreams, loop, client, Caller.ofEdge(purpose), maxBytes)
                .thenApply(response -> response.map(OriginProbe::toSample));
    }

    private static OriginSample toSample(RecordedResponse response) {
        return new OriginSample(
                response.head(), response.body().toString(StandardCharsets.ISO_8859_1));
    }

    /**
     * Sends a request, which must have a route, and collects the response. This method may be
     * called from any thread.
     *
     * @param maxBytes the length at which the body is cut off
     * @return the response, which is empty if the request fails or times out
     */
    public static CompletableFuture<Optional<RecordedResponse>> collect(
            UpstreamSelector upstreams,
            EventLoop loop,
            ClientRequest client,
            Caller caller,
            int maxBytes) {
        OriginGroup group = Objects.requireNonNull(client.route()).originGroup();
        RequestHead request = upstreams.requests().shared(client);
        var probe = new OriginProbe(maxBytes);
        loop.execute(() ->
                probe.await(loop, upstreams.askOrigin(loop, group, request, 0, caller, probe)));
        return probe.result;
    }

    private void await(EventLoop loop, OriginCall call) {
        Runnable giveUp = () -> result.complete(Optional.empty());
        var timeout = new PatientTimeout(loop, TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS), giveUp);
        Runnable stop =
                () -> {
                    timeout.cancel();
                    call.cancel();
                };
        // Cancel in a later task, so that a call that is just ending can keep its connection.
        var _ = result.thenRun(() -> loop.execute(stop));
    }

    @Override
    public void head(ResponseHead received, long bodyLength) {
        head = received;
    }

    @Override
    public void data(ByteBuf data) {
        int length = Math.min(data.readableBytes(), maxBytes - body.size());
        body.writeBytes(ByteBufUtil.getBytes(data, data.readerIndex(), length));
        data.release();
        if (body.size() == maxBytes) {
            end(Fields.EMPTY);
        }
    }

    @Override
    public void end(Fields trailers) {
        if (!result.isDone()) {
            result.complete(
                    Optional.of(
                            new RecordedResponse(
                                    Objects.requireNonNull(head), body.toByteArray())));
        }
    }

    @Override
    public void failed(OriginFailure failure) {
        result.complete(Optional.empty());
    }
}
