package io.neurocache.edge.cache.fill;

import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.upstream.ClientRequest;
import io.neurocache.edge.cache.upstream.FetchPath;
import io.neurocache.edge.cache.upstream.FetchPath.Hop;
import io.neurocache.edge.cache.upstream.FetchRequest;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.cache.upstream.UpstreamCall;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.ResponseHead;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where a {@link Fill} gets its response. The fill treats all sources alike. */
public sealed interface FillSource {
    /**
     * Returns the peers to ask, as described in {@link UpstreamSelector#path}.
     *
     * @param first the first hop that the fill may use
     * @param stored the response that is being validated, or null
     */
    default FetchPath path(
            UpstreamSelector upstreams,
            ClientRequest client,
            Hop first,
            @Nullable ResponseHead stored) {
        return upstreams.path(client, first, stored);
    }

    /** Starts the call that delivers the response to the listener. */
    default UpstreamCall call(
            UpstreamSelector upstreams,
            EventLoop loop,
            FetchRequest fetch,
            OriginListener listener) {
        return upstreams.fetch(loop, fetch, listener);
    }

    /** The source of most fills: the owners of the key, and then the origin. */
    record Usual() implements FillSource {}

    /**
     * The nodes that are known to hold a copy, and the owners of the key in their zones.
     *
     * @param nodes the IDs of the nodes that hold a copy
     */
    record Holders(List<Integer> nodes) implements FillSource {
        @Override
        public FetchPath path(
                UpstreamSelector upstreams,
                ClientRequest client,
                Hop first,
                @Nullable ResponseHead stored) {
            return first == Hop.ORIGIN
                    ? upstreams.path(client, first, stored)
                    : upstreams.pathTo(client.key(), nodes);
        }
    }

    /** A response that the origin has already sent, so that no request is needed. */
    record Recording(RecordedResponse response) implements FillSource {
        @Override
        public UpstreamCall call(
                UpstreamSelector upstreams,
                EventLoop loop,
                FetchRequest fetch,
                OriginListener listener) {
            return upstreams.replay(loop, fetch, response, listener);
        }
    }
}
