package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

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
    /** The result for a host. */
    public sealed interface Result {}

    /** At least one address, the preferred one first. */
    public record Known(List<InetAddress> addresses) implements Result {}

    /** No address, with the reason. */
    public record Unknown(String reason) implements Result {}

    private record Cached(Result result, long sinceNanos) {}

    private static final int MAX_THREADS = 4;
    private static final int MAX_QUEUED = 256;
    private static final int MAX_REMEMBERED = 1024;

    /** Short, because the JVM also caches results. */
    private static final long KNOWN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long UNKNOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ConcurrentMap<String, Cached> cache = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, CompletableFuture<Result>> pending =
            new ConcurrentHashMap<>();
    private final ThreadPoolExecutor threads;

    /** Creates a resolver with an empty cache. Threads start when there is a name to resolve. */
    public HostResolver() {
        ThreadFactory factory = Thread.ofPlatform().daemon().name("origin-names-", 1).factory();
        threads =
                new ThreadPoolExecutor(
                        MAX_THREADS,
                        MAX_THREADS,
                        5,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(MAX_QUEUED),
                        factory);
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
        if (known != null && isFresh(known)) {
            callback.accept(known.result);
            return;
        }
        CompletableFuture<Result> result;
        try {
            result = pending.computeIfAbsent(host, this::start);
        } catch (RejectedExecutionException full) {
            callback.accept(new Unknown("the DNS queue is full (" + MAX_QUEUED + " names)"));
            return;
        }
        var _ = result.thenAcceptAsync(callback, loop);
    }

    /** Moves the address that accepted a connection to the front of its host's list. */
    public void prefer(String host, InetAddress address) {
        Cached known = cache.get(host);
        if (known != null
                && known.result instanceof Known(List<InetAddress> addresses)
                && !addresses.getFirst().equals(address)
                && addresses.contains(address)) {
            List<InetAddress> better = new ArrayList<>(addresses);
            better.remove(address);
            better.addFirst(address);
            Result result = new Known(List.copyOf(better));
            cache.replace(host, known, new Cached(result, known.sinceNanos));
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private CompletableFuture<Result> start(String host) {
        return CompletableFuture.supplyAsync(() -> resolveBlocking(host), threads);
    }

    private Result resolveBlocking(String host) {
        try {
            Result known = new Known(List.of(InetAddress.getAllByName(host)));
            store(host, known);
            return known;
        } catch (UnknownHostException unknown) {
            Result none = new Unknown("host " + host + " has no address");
            store(host, none);
            return none;
        } finally {
            pending.remove(host);
        }
    }

    /** Caches a result with the current time. */
    void store(String host, Result result) {
        if (cache.size() >= MAX_REMEMBERED) {
            cache.values().removeIf(old -> !isFresh(old));
        }
        if (cache.size() >= MAX_REMEMBERED) {
            cache.clear();
        }
        cache.put(host, new Cached(result, System.nanoTime()));
    }

    private static boolean isFresh(Cached known) {
        long limit = known.result instanceof Known ? KNOWN_NANOS : UNKNOWN_NANOS;
        return System.nanoTime() - known.sinceNanos < limit;
    }
}
