package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.OriginGroup;
import java.util.function.Function;

/**
 * Lets a feature outside the core change what an origin seems to have sent. Implementations are
 * thread-safe and do not block.
 */
public interface CallWrapper {
    /**
     * Starts a call, and returns either that call or a wrapper of it.
     *
     * @param send sends the request, and reports the response to the listener that it is given
     */
    OriginCall start(
            OriginGroup group,
            RequestHead request,
            long bodyLength,
            Caller caller,
            OriginListener listener,
            Function<OriginListener, OriginCall> send);
}
