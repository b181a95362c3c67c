package io.neurocache.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.neurocache.base.Check;
import io.neurocache.base.Histogram;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Runs a single benchmark against a key-value server. It connects, warms up, measures throughput
 * and latency, and prints the results on one line.
 *
 * <p>The generator requires Linux because it uses epoll and /proc. The sessions and the key buffer
 * are confined to the event loop.
 */
public final class LoadGenerator {
    private static final long SEED = 20_261_127;
    private static final int CONNECT_SECONDS = 30;
    private static final long TICK_MICROS = 1_000;
    private static final int MAX_WARMUP_SECONDS = 60;
    private static final long MAX_WARMUP_LAG_NANOS = 10_000_000;
    private static final long GRACE_SECONDS = 20;
    private static final int OUT_BYTES = 16 << 10;
    private static final String KEY_PREFIX = "key-";

    /**
     * The precision of the latency histogram, chosen so that quantiles are accurate to within 1%.
     */
    private static final int STEP_BITS = 7;

    private final Plan plan;
    private final byte[] value;
    private final byte[] key;
    private final SplittableRandom random = new SplittableRandom(SEED);
    private final List<Session> sessions = new ArrayList<>();
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final Histogram times = new Histogram(STEP_BITS);
    private final AtomicLong errors = new AtomicLong();
    private volatile boolean isWarmingUp = true;
    private volatile boolean isFinished;
    private volatile @Nullable String failure;

    private LoadGenerator(Plan plan) {
        this.plan = plan;
        this.value = "v".repeat(plan.valueBytes).getBytes(US_ASCII);
        this.key = (KEY_PREFIX + plan.keys).getBytes(US_ASCII);
    }

    /**
     * Runs the benchmark that the {@code NAME=VALUE} arguments describe. Exits with status 1 if a
     * connection fails, or with status 2 if the arguments are invalid.
     *
     * @throws IOException if a server's memory usage cannot be read from /proc
     * @throws InterruptedException if the thread is interrupted during the benchmark
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Plan plan = new Plan();
        CommandLine line = new CommandLine(plan).setCaseInsensitiveEnumValuesAllowed(true);
        try {
            line.parseArgs(arguments);
            plan.check();
        } catch (ParameterException | IllegalArgumentException e) {
            System.err.print(e.getMessage() + "\n" + line.getUsageMessage());
            System.exit(2);
        }
        LoadGenerator generator = new LoadGenerator(plan);
        generator.run();
        if (generator.failure != null) {
            System.err.println("error: " + generator.failure);
            System.exit(1);
        }
    }

    private void run() throws IOException, InterruptedException {
        try {
            long unconnectedKib = anonymousKib();
            ChannelFutureListener closed = _ -> fail("an idle connection was closed");
            connect(plan.silent, channel -> channel.closeFuture().addListener(closed));
            double silentKib = (double) (anonymousKib() - unconnectedKib) / plan.silent;
            connect(plan.connections, channel -> channel.pipeline().addLast(new Session(channel)));
            loop.execute(this::begin);
            TimeUnit.SECONDS.sleep(plan.warmupSeconds);
            for (int i = 0; i < MAX_WARMUP_SECONDS && times.count() < plan.warmupOps; i++) {
                TimeUnit.SECONDS.sleep(1);
            }
            measure();
            if (plan.silent > 0) {
                System.out.printf(Locale.ROOT, " kib_a_silent=%.2f", silentKib);
            }
            System.out.printf(Locale.ROOT, " rss_anon_mib=%d%n", anonymousKib() >> 10);
        } finally {
            loop.shutdownGracefully(0, GRACE_SECONDS, TimeUnit.SECONDS)
                    .awaitUninterruptibly(GRACE_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void connect(int count, Consumer<Channel> setup) {
        URI server = URI.create("//" + plan.server);
        Bootstrap bootstrap =
                new Bootstrap()
                        .group(loop)
                        .channel(EpollSocketChannel.class)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_SECONDS * 1000)
                        .handler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        setup.accept(channel);
                                    }
                                });
        for (int i = 0; i < count; i++) {
            bootstrap.connect(server.getHost(), server.getPort()).syncUninterruptibly();
        }
    }

    private void begin() {
        long now = System.nanoTime();
        long gap = plan.ratePerSecond == 0 ? 0 : TimeUnit.SECONDS.toNanos(1) / plan.ratePerSecond;
        for (int i = 0; i < sessions.size(); i++) {
            sessions.get(i).start(now + gap * i, gap * sessions.size());
        }
        if (gap > 0) {
            Runnable tick = () -> sessions.forEach(Session::sendDue);
            var _ = loop.scheduleAtFixedRate(tick, TICK_MICROS, TICK_MICROS, TimeUnit.MICROSECONDS);
        }
    }

    private void measure() throws InterruptedException {
        List<Long> self = List.of(ProcessHandle.current().pid());
        double serverMicros = cpuMicros(plan.pids);
        double ownMicros = cpuMicros(self);
        long start = System.nanoTime();
        isWarmingUp = false;
        Histogram before = times.copy();
        errors.set(0);
        TimeUnit.SECONDS.sleep(plan.seconds);
        Histogram measured = times.since(before);
        isFinished = true;
        double seconds = (System.nanoTime() - start) / 1e9;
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
                errors.get(),
                (cpuMicros(plan.pids) - serverMicros) / count,
                (cpuMicros(self) - ownMicros) / count);
    }

    /** Returns the combined user and system CPU time of the given processes, in microseconds. */
    private static double cpuMicros(List<Long> pids) {
        return pids.stream()
                .map(pid -> ProcessHandle.of(pid).orElseThrow().info().totalCpuDuration())
                .mapToDouble(time -> time.orElseThrow().toNanos() / 1e3)
                .sum();
    }

    /** Returns the total resident anonymous memory of the server processes, in KiB. */
    private long anonymousKib() throws IOException {
        long kib = 0;
        for (long pid : plan.pids) {
            String status = Files.readString(Path.of("/proc/" + pid + "/status"));
            kib += Long.parseLong(status.replaceFirst("(?s).*RssAnon:\\s*(\\d+).*", "$1"));
        }
        return kib;
    }

    /** Returns the next random key. The array is reused by the next call. */
    private byte[] nextKey() {
        int number = random.nextInt(plan.keys);
        for (int i = key.length - 1; i >= KEY_PREFIX.length(); i--) {
            key[i] = (byte) ('0' + number % 10);
            number /= 10;
        }
        return key;
    }

    private void fail(String reason) {
        if (!isFinished && failure == null) {
            failure = reason;
        }
    }

    /**
     * Generates load on one connection. In closed-loop mode, the session keeps a fixed number of
     * requests in flight. In open-loop mode, it sends requests on a fixed schedule and measures
     * latency from the scheduled time, which avoids coordinated omission.
     */
    private final class Session extends ByteToMessageDecoder {
        private final Channel channel;
        private final KvProtocol protocol = KvProtocol.of(plan.target);
        private final int maxOpen = plan.ratePerSecond > 0 ? Plan.MAX_IN_FLIGHT : plan.inFlight;

        /**
         * The scheduled send time of each in-flight request, indexed by {@link KvProtocol#slot}. A
         * value of 0 marks a free slot.
         */
        private final long[] due = new long[KvProtocol.MAX_OPEN];

        private ByteBuf out;
        private long next;
        private int open;

        // In open-loop mode, these hold the next request's scheduled time and the interval between
        // requests, in nanoseconds.
        private long nextDue;
        private long dueEvery;

        Session(Channel channel) {
            this.channel = channel;
            out = channel.alloc().directBuffer(OUT_BYTES);
            protocol.greet(out);
            sessions.add(this);
        }

        /**
         * Starts sending one request every {@code everyNanos} nanoseconds. An interval of 0 selects
         * closed-loop mode.
         */
        void start(long firstDue, long everyNanos) {
            nextDue = firstDue;
            dueEvery = everyNanos;
            sendDue();
        }

        void sendDue() {
            long now = System.nanoTime();
            if (isWarmingUp && dueEvery > 0) {
                skipBacklog(now);
            }
            while (!isFinished
                    && open < maxOpen
                    && due[KvProtocol.slot(next)] == 0
                    && protocol.canSend()
                    && (dueEvery == 0 || nextDue - now <= 0)) {
                due[KvProtocol.slot(next)] = dueEvery == 0 ? now : nextDue;
                nextDue += dueEvery;
                open++;
                if (plan.op == Plan.Op.PUT) {
                    protocol.put(out, next++, nextKey(), value);
                } else {
                    protocol.get(out, next++, nextKey());
                }
            }
            if (out.isReadable()) {
                ByteBuf full = out;
                out = channel.alloc().directBuffer(OUT_BYTES);
                var _ = channel.writeAndFlush(full);
            }
        }

        /**
         * Skips requests if the session has fallen behind. This is done only during the warm-up,
         * when neither the generator nor the server can keep up until its code has been compiled.
         * The backlog would otherwise carry over into the measurement.
         */
        private void skipBacklog(long now) {
            long lagNanos = now - nextDue + open * dueEvery;
            nextDue += Math.max(0, lagNanos - MAX_WARMUP_LAG_NANOS) / dueEvery * dueEvery;
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> messages)
                throws ProtocolException {
            protocol.read(in, out, this::completed);
        }

        private void completed(long number, boolean isOk) {
            long start = due[KvProtocol.slot(number)];
            Check.invariant(start != 0, "unexpected response", number);
            due[KvProtocol.slot(number)] = 0;
            open--;
            if (isOk) {
                times.record(System.nanoTime() - start);
            } else {
                errors.incrementAndGet();
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            discardSomeReadBytes();
            sendDue();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            fail("a connection was closed with " + open + " requests in flight");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            fail(cause.toString());
        }
    }
}
