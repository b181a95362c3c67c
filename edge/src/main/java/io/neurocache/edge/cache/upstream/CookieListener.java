package io.neurocache.edge.cache.upstream;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.config.LearnedCookies;

/**
 * Learns the cookies that an origin's response sets before passing the response on, so that they
 * already count in the visitor's next request.
 */
record CookieListener(LearnedCookies cookies, String site, long sentMillis, OriginListener next)
        implements OriginListener {
    @Override
    public void interim(ResponseHead head) {
        next.interim(head);
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        cookies.learn(site, head.fields(), sentMillis);
        next.head(head, bodyLength);
    }

    @Override
    public void data(ByteBuf data) {
        next.data(data);
    }

    @Override
    public void end(Fields trailers) {
        next.end(trailers);
    }

    @Override
    public void halfClosed() {
        next.halfClosed();
    }

    @Override
    public void failed(OriginFailure failure) {
        next.failed(failure);
    }

    @Override
    public void writable() {
        next.writable();
    }
}
