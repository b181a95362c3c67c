package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.ForwardingListener;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.config.LearnedCookies;

/**
 * Learns the cookies that an origin's response sets before passing the response on, so that they
 * already count in the visitor's next request.
 */
record CookieListener(LearnedCookies cookies, String site, long sentMillis, OriginListener next)
        implements ForwardingListener {
    @Override
    public void head(ResponseHead head, long bodyLength) {
        cookies.learn(site, head.fields(), sentMillis);
        next.head(head, bodyLength);
    }
}
