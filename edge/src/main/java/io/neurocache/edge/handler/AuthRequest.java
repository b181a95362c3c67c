package io.neurocache.edge.handler;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.cache.upstream.ClientRequest;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.UpstreamFields.Trust;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.ForwardAuth;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.SyntheticResponses;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A subrequest that asks a route's {@code forward-auth} service whether a client request may
 * proceed.
 *
 * <p>The client request proceeds only after a complete 2xx response. A 3xx or 4xx response, such as
 * a redirect to a sign-in page, is forwarded to the client. In any other case, the client receives
 * an error.
 *
 * <p>An instance is confined to the exchange's event loop.
 */
final class AuthRequest implements OriginListener {
    /**
     * The maximum size of the service's response body, which is large enough for a sign-in page.
     * The limit is needed because the body is forwarded without backpressure.
     */
    private static final int MAX_BODY_BYTES = 256 << 10;

    /**
     * The request headers that are withheld from the service, because it would apply them to the
     * subrequest instead of the client's request.
     */
    private static final List<String> NOT_FOR_SERVICE =
            List.of(
                    "Content-Length",
                    "Expect",
                    "TE",
                    "If-Match",
                    "If-None-Match",
                    "If-Modified-Since",
                    "If-Unmodified-Since",
                    "If-Range",
                    "Range");

    private final Exchange exchange;
    private final ForwardAuth service;
    private final SyntheticResponses responses;
    private final Runnable next;
    private @Nullable OriginCall call;
    private @Nullable Fields approval;
    private boolean isDenied;
    private long bodyBytes;

    /** Creates a subrequest that runs {@code next} if the service approves the client's request. */
    AuthRequest(
            Exchange exchange, ForwardAuth service, SyntheticResponses responses, Runnable next) {
        this.exchange = exchange;
        this.service = service;
        this.responses = responses;
        this.next = next;
    }

    /**
     * Sends the subrequest, with the headers that the origin would receive from the same client.
     */
    void send(UpstreamSelector upstreams, Trust trust) {
        RequestHead request = exchange.request();
        String key = CacheKey.ofPage(exchange.visitor().scheme(), request.authority(), "/");
        ClientRequest client = new ClientRequest(request, key, "/", null, exchange.visitor());
        // Start from the headers that the origin would receive, because the service must see every
        // header that can affect the origin's behavior.
        Fields passed = upstreams.requests().forwarded(client, trust, Fields.EMPTY).fields();
        Fields.Builder fields = passed.toBuilder();
        NOT_FOR_SERVICE.forEach(fields::remove);
        fields.set("X-Forwarded-Host", CacheKey.authority(key))
                .set("X-Forwarded-Method", request.method())
                .set("X-Forwarded-Uri", request.target());
        copy(request.fields(), "Proxy-Authorization", fields);
        RequestHead head =
                new RequestHead("GET", request.scheme(), "", service.target(), fields.build());
        // If the request authenticates the whole connection, reserve that connection so that no
        // other request can use it.
        Object login = Caller.authenticatesConnection(request) ? this : null;
        Caller caller = new Caller(exchange.visitor().client(), login);
        call =
                upstreams
                        .origins()
                        .send(exchange.eventLoop(), service.group(), head, 0, caller, this);
        exchange.setListener(_ -> cancel());
    }

    private static Fields.Builder copy(Fields from, String name, Fields.Builder to) {
        from.all(name).forEach(value -> to.add(name, value));
        return to;
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        if (head.status() / 100 == 2) {
            approval = head.fields();
        } else if (head.status() / 100 == 3 || head.status() / 100 == 4) {
            isDenied = true;
            Fields.Builder fields = HopByHop.endToEnd(head.fields()).toBuilder();
            fields.remove(PeerRequestInfo.NAME).set("Cache-Control", "no-store");
            exchange.describe(Outcome.LOCAL, service.address().hostAndPort());
            exchange.respond(
                    head.withFields(fields.build()),
                    Unpooled.EMPTY_BUFFER,
                    bodyLength != 0 && !exchange.request().method().equals("HEAD"));
        } else {
            fail(502);
        }
    }

    @Override
    public void data(ByteBuf data) {
        bodyBytes += data.readableBytes();
        if (isDenied) {
            exchange.writeBody(data);
        } else {
            data.release();
        }
        if (bodyBytes > MAX_BODY_BYTES) {
            fail(502);
        }
    }

    @Override
    public void end(Fields trailers) {
        Fields fields = approval;
        call = null;
        if (fields == null) {
            exchange.finish(Fields.EMPTY);
            return;
        }
        Fields.Builder identity = Fields.builder();
        service.copied().forEach(name -> copy(fields, name, identity));
        exchange.authorize(identity.build(), copy(fields, "Set-Cookie", Fields.builder()).build());
        next.run();
    }

    @Override
    public void failed(OriginFailure failure) {
        fail(failure.kind().status());
    }

    /**
     * Sends an error to the client, or aborts the response if it has already started. Ending the
     * exchange also cancels the call to the service.
     */
    private void fail(int status) {
        if (isDenied) {
            exchange.abort("the authorization service failed, or its response is too large");
        } else {
            exchange.describe(Outcome.LOCAL, service.address().hostAndPort());
            responses.text(
                    exchange,
                    status,
                    "The authorization service is unavailable or sent an invalid response.");
        }
    }

    private void cancel() {
        approval = null;
        if (call != null) {
            call.cancel();
        }
    }
}
