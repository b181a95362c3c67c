package io.neurocache.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.neurocache.base.Histogram;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one benchmark: connects, warms up, measures, and prints one line of results.
 *
 * <p>Requires Linux for epoll and /proc. All state except the plan is confined to the event loop
 * until it ends.
 */
public final class LoadGenerator {
    private static final long SEED = 20_261_127;
    private static final int CONNECT_SECONDS = 30;
    private static final long TICK_MICROS = 200;
    private static final int MAX_WARMUP_SECONDS = 60;
    private static final long GRACE_SECONDS = 20;

    /** Quantiles are accurate to 1 %. */
    private static final int STEP_BITS = 7;

    private final Plan plan;
    private final byte[] value;
    private final byte[] key;
    private final int keyDigitsFrom;
    private final SplittableRandom random = new SplittableRandom(SEED);
    private final List<Session> sessions = new ArrayList<>();
    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private Histogram times = new Histogram(STEP_BITS);
    private final AtomicLong completed = new AtomicLong();
    private long errors;
    private volatile boolean isFinished;
    private volatile @Nullable String failure;

    private LoadGenerator(Plan plan) {
        this.plan = plan;
        this.value = "v".repeat(plan.valueBytes()).getBytes(US_ASCII);
        this.keyDigitsFrom = "key-".length();
        this.key = ("key-" + "0".repeat(Integer.toString(plan.keys()).length())).getBytes(US_ASCII);
    }

    /** Runs the benchmark described by the arguments; see {@code Plan.USAGE}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Plan plan;
        try {
            plan = Plan.of(arguments);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + Plan.USAGE);
            System.exit(2);
            return;
        }
        String error = new LoadGenerator(plan).run();
        if (error != null) {
            System.err.println("error: " + error);
            System.exit(1);
        }
    }

    private @Nullable String run() throws IOException, InterruptedException {
        try {
            ProcessUsage unconnected = ProcessUsage.of(plan.pids());
            connect(plan.silent(), IdleConnection::new);
            ProcessUsage connected = ProcessUsage.of(plan.pids());
            connect(plan.connections(), this::session);
            loop.execute(this::begin);
            warmUp();
            ProcessUsage before = ProcessUsage.of(plan.pids());
            ProcessUsage ownBefore = ownUsage();
            long start = System.nanoTime();
            loop.submit(this::startCounting).syncUninterruptibly();
            TimeUnit.SECONDS.sleep(plan.seconds());
            Histogram measured = loop.submit(this::stopCounting).syncUninterruptibly().getNow();
            double seconds = (System.nanoTime() - start) / 1e9;
            ProcessUsage after = ProcessUsage.of(plan.pids());
            report(
                    measured,
                    seconds,
                    after.cpuMicros() - before.cpuMicros(),
                    ownUsage().cpuMicros() - ownBefore.cpuMicros());
            if (plan.silent() > 0) {
                System.out.printf(
                        Locale.ROOT,
                        " kib_a_silent=%.2f",
                        (double) (connected.rssAnonKib() - unconnected.rssAnonKib())
                                / plan.silent());
            }
            System.out.printf(Locale.ROOT, " rss_anon_mib=%d%n", after.rssAnonKib() >> 10);
            return failure;
        } finally {
            group.shutdownGracefully(0, GRACE_SECONDS, TimeUnit.SECONDS)
                    .awaitUninterruptibly(GRACE_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void warmUp() throws InterruptedException {
        TimeUnit.SECONDS.sleep(plan.warmupSeconds());
        for (int i = 0; i < MAX_WARMUP_SECONDS && completed.get() < plan.warmupOps(); i++) {
            TimeUnit.SECONDS.sleep(1);
        }
    }

    private static ProcessUsage ownUsage() throws IOException {
        return ProcessUsage.of(List.of(ProcessHandle.current().pid()));
    }

    private Session session() {
        int open = plan.ratePerSecond() > 0 ? Session.MAX_OPEN / 2 : plan.inFlight();
        Session session = new Session(plan.target().newProtocol(), this, open);
        sessions.add(session);
        return session;
    }

    private void connect(int count, Supplier<ChannelInboundHandlerAdapter> handlers) {
        Bootstrap bootstrap =
                new Bootstrap()
                        .group(group)
                        .channel(EpollSocketChannel.class)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_SECONDS * 1000)
                        .handler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        channel.pipeline().addLast(handlers.get());
                                    }
                                });
        for (int i = 0; i < count; i++) {
            bootstrap.connect(plan.server()).syncUninterruptibly();
        }
    }

    /** An idle connection, which must stay open. */
    private final class IdleConnection extends ChannelInboundHandlerAdapter {
        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            fail("an idle connection was closed");
        }
    }

    private void begin() {
        long now = System.nanoTime();
        long gap =
                plan.ratePerSecond() == 0 ? 0 : TimeUnit.SECONDS.toNanos(1) / plan.ratePerSecond();
        for (int i = 0; i < sessions.size(); i++) {
            sessions.get(i).start(now + gap * i, gap * sessions.size());
        }
        if (gap > 0) {
            var _ =
                    loop.scheduleAtFixedRate(
                            () -> sessions.forEach(Session::tick),
                            TICK_MICROS,
                            TICK_MICROS,
                            TimeUnit.MICROSECONDS);
        }
    }

    private void startCounting() {
        times = new Histogram(STEP_BITS);
        errors = 0;
    }

    private Histogram stopCounting() {
        isFinished = true;
        Histogram measured = times;
        times = new Histogram(STEP_BITS);
        return measured;
    }

    private void report(Histogram measured, double seconds, long cpuMicros, long ownMicros) {
        long count = Math.max(1, measured.count());
        System.out.printf(
                Locale.ROOT,
                "ops_s=%.0f p50_ms=%.3f p99_ms=%.3f p999_ms=%.3f max_ms=%.1f errors=%d cpu_us=%.2f"
                        + " own_us=%.2f",
                measured.count() / seconds,
                measured.quantileMillis(.5),
                measured.quantileMillis(.99),
                measured.quantileMillis(.999),
                measured.quantileMillis(1),
                errors,
                (double) cpuMicros / count,
                (double) ownMicros / count);
    }

    Plan plan() {
        return plan;
    }

    boolean isFinished() {
        return isFinished;
    }

    /** Returns the next random key. The array is reused by the next call. */
    byte[] nextKey() {
        int number = random.nextInt(plan.keys());
        for (int i = key.length - 1; i >= keyDigitsFrom; i--) {
            key[i] = (byte) ('0' + number % 10);
            number /= 10;
        }
        return key;
    }

    byte[] value() {
        return value;
    }

    void completed(long nanos, boolean isOk) {
        if (isOk) {
            times.record(nanos);
            // Only the event loop writes it.
            completed.lazySet(completed.getPlain() + 1);
        } else {
            errors++;
        }
    }

    void fail(String reason) {
        if (!isFinished && failure == null) {
            failure = reason;
        }
    }
}
