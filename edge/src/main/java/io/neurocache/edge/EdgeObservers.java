package io.neurocache.edge;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.eviction.EvictionListener;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.exchange.ResponseListener;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.edge.model.insight.ErrorBarrier;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The listeners that an edge notifies of its activity. If a listener throws, the edge logs the
 * error and carries on.
 *
 * @param starts called when a response starts, like {@link ResponseListener#responseStarted}
 * @param responses called when a response ends
 */
public record EdgeObservers(
        CacheObserver cache,
        EvictionListener evictions,
        Consumer<RequestRecord> starts,
        ResponseListener responses) {

    /** Returns observers that call these observers behind an error barrier. */
    EdgeObservers behind(ErrorBarrier barrier) {
        return new EdgeObservers(
                new SafeCacheObserver(cache, barrier),
                new SafeEvictionListener(evictions, barrier),
                barrier.around(starts),
                barrier.around(responses::responseEnded)::accept);
    }

    /** A cache observer that never throws. */
    private record SafeCacheObserver(CacheObserver observer, ErrorBarrier barrier)
            implements CacheObserver {
        @Override
        public void stored(String key, int id, FillInfo how) {
            barrier.run(() -> observer.stored(key, id, how));
        }

        @Override
        public void missed(
                String key, @Nullable Route route, RequestHead request, Visitor visitor) {
            barrier.run(() -> observer.missed(key, route, request, visitor));
        }

        @Override
        public void purgedKeys(List<String> keys, long index) {
            barrier.run(() -> observer.purgedKeys(keys, index));
        }
    }

    /** An eviction listener that never throws. */
    private record SafeEvictionListener(EvictionListener observer, ErrorBarrier barrier)
            implements EvictionListener {
        @Override
        public boolean isWanted() {
            return barrier.test(observer::isWanted);
        }

        @Override
        public void evicted(String key, long bytes) {
            barrier.run(() -> observer.evicted(key, bytes));
        }
    }
}
