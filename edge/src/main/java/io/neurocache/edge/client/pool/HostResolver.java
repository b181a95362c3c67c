package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Resolves host names without blocking an event loop, and caches the results briefly. Safe from any
 * thread.
 *
 * <p>Uses the operating system's resolver, so that {@code /etc/hosts}, search domains and other
 * settings of the host apply. That call blocks in native code, where a virtual thread would pin its
 * carrier. So a few platform threads make it, which end when they are not needed.
 *
 * <p>The maps need no further lock: results are immutable and replaced atomically, and of two
 * concurrent results either is correct.
 */
public final class HostResolver implements AutoCloseable {
    public sealed interface Result {}

    /** At least one address. */
    public record Known(List<InetAddress> addresses) implements Result {}

    /** No address, with the reason. */
    public record Unknown(String reason) implements Result {}

    private record Cached(Result result, long untilNanos) {
        boolean isFresh() {
            return System.nanoTime() - untilNanos < 0;
        }
    }

    private static final int MAX_THREADS = 4;
    private static final int MAX_QUEUED = 256;
    private static final int MAX_REMEMBERED = 1024;

    /** Short, because the JVM also caches results. */
    private static final long KNOWN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long UNKNOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ConcurrentMap<String, Cached> cache = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, CompletableFuture<Result>> pending =
            new ConcurrentHashMap<>();
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(
                    MAX_THREADS,
                    MAX_THREADS,
                    5,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(MAX_QUEUED),
                    Thread.ofPlatform().daemon().name("origin-names-", 1).factory());

    public HostResolver() {
        threads.allowCoreThreadTimeOut(true);
    }

    /**
     * Passes the addresses of a host to a callback on the event loop; at once if they are cached.
     */
    public void resolve(String host, EventLoop loop, Consumer<Result> callback) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal != null) {
            callback.accept(new Known(List.of(literal)));
            return;
        }
        Cached known = cache.get(host);
        if (known != null && known.isFresh()) {
            callback.accept(known.result);
            return;
        }
        Supplier<Result> lookup = () -> resolveBlocking(host);
        try {
            var _ =
                    pending.computeIfAbsent(
                                    host, _ -> CompletableFuture.supplyAsync(lookup, threads))
                            .thenAcceptAsync(callback, loop);
        } catch (RejectedExecutionException full) {
            callback.accept(new Unknown("the DNS queue is full (" + MAX_QUEUED + " names)"));
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private Result resolveBlocking(String host) {
        try {
            return store(host, new Known(List.of(InetAddress.getAllByName(host))));
        } catch (UnknownHostException unknown) {
            return store(host, new Unknown("host " + host + " has no address"));
        } finally {
            pending.remove(host);
        }
    }

    /** Caches a result, and returns it. */
    Result store(String host, Result result) {
        if (cache.size() >= MAX_REMEMBERED) {
            cache.values().removeIf(old -> !old.isFresh());
        }
        if (cache.size() >= MAX_REMEMBERED) {
            cache.clear();
        }
        long nanos = result instanceof Known ? KNOWN_NANOS : UNKNOWN_NANOS;
        cache.put(host, new Cached(result, System.nanoTime() + nanos));
        return result;
    }
}
