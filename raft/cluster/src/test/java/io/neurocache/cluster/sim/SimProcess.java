package io.neurocache.cluster.sim;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.ServerChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Ticker;
import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.store.Disk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A process of a simulated server: its event loop, its other threads, its connections and its view
 * of the disk. All of them run on the test's thread, in virtual time. Single-threaded.
 */
final class SimProcess implements SimulatedServer.Surroundings {
    private static final int MAX_AWAITED_TURNS = 100_000;
    private static final long HANG_POLL_NANOS = 100 * World.MILLI;
    private static final long MAX_IDLE_NANOS = 600 * World.SECOND;

    private final SimHost host;
    private final World world;
    private final SimRandom random;
    private final Loop loop;
    private final View disk;
    private final World.Alarm turn;
    private final World.Alarm write;
    private final Set<SimSocket> sockets = new LinkedHashSet<>();
    private final List<Worker> workers = new ArrayList<>();
    private Disk.@Nullable Writer writer;
    private boolean isWriting;
    private boolean isAlive = true;

    SimProcess(SimHost host, SimRandom random) {
        this.host = host;
        this.world = host.world();
        this.random = random;
        this.disk = new View(host.disk());
        this.loop = new Loop(host);
        this.turn = world.new Alarm(this::turn);
        this.write = world.new Alarm(this::write);
    }

    int id() {
        return host.id();
    }

    boolean isAlive() {
        return isAlive;
    }

    // ---- The event loop.

    private static final class Loop extends ManualIoEventLoop {
        Loop(SimHost host) {
            super(null, Thread.currentThread(), LocalIoHandler.newFactory(), new Clock(host));
        }

        /** Returns how long it is until the next scheduled task; -1 if nothing is scheduled. */
        long idleNanos() {
            return nextScheduledTaskNano();
        }
    }

    /** The server's clock as Netty needs it. */
    private record Clock(SimHost host) implements Ticker {
        @Override
        public long initialNanoTime() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return host.uptimeNanos();
        }

        @Override
        public void sleep(long delay, TimeUnit unit) {
            throw new UnsupportedOperationException("nothing sleeps");
        }
    }

    /** Runs a task on the event loop, soon. */
    void run(Runnable task) {
        if (isAlive && !loop.isShuttingDown()) {
            loop.execute(task);
            turn.ring(host.awakeNanos(random.nextInt(host.wakeUpNanos())));
        }
    }

    private void turn() {
        if (!isAlive) {
            return;
        }
        if (host.isPaused()) {
            turn.ring(host.awakeNanos(0));
            return;
        }
        if (host.isLoopStuck()) {
            turn.ring(host.awakeNanos(HANG_POLL_NANOS));
            return;
        }
        loop.runNow();
        turned();
    }

    /** Schedules the next event loop iteration and the next log write. */
    void turned() {
        if (isAlive) {
            long idle = loop.idleNanos();
            // A running server always has a tick scheduled, unless its first tick is still in the
            // task queue.
            turn.ring(host.awakeNanos(idle < 0 ? World.MILLI : host.realNanos(idle)));
            planWrite();
            host.turned();
        }
    }

    @Override
    public boolean await(Future<?> future) {
        for (int turns = 0; !future.isDone(); turns++) {
            if (turns == MAX_AWAITED_TURNS) {
                return false;
            }
            loop.runNow();
        }
        return true;
    }

    // ---- The log's writer.

    private void planWrite() {
        if (writer != null) {
            long idle = writer.idleNanos();
            // If the log is sealed, the writer waits forever for the next request.
            long due = idle == 0 ? host.syncNanos() : Math.min(idle, MAX_IDLE_NANOS);
            write.ring(host.awakeNanos(due));
        }
    }

    private void write() {
        if (!isAlive) {
            return;
        }
        if (host.isPaused()) {
            write.ring(host.awakeNanos(0));
        } else if (host.isDiskHanging()) {
            write.ring(host.awakeNanos(HANG_POLL_NANOS));
        } else if (runWriter()) {
            turn.ring(host.awakeNanos(random.nextInt(host.wakeUpNanos())));
            planWrite();
        }
    }

    /** Does a piece of the writer's work; returns false if there will be no more. */
    private boolean runWriter() {
        if (writer == null || isWriting) {
            return false;
        }
        isWriting = true;
        if (!writer.runOnce(0)) {
            writer = null;
        }
        isWriting = false;
        return writer != null;
    }

    private final class View extends SimDisk.View {
        View(SimDisk disk) {
            disk.super();
        }

        @Override
        boolean isAlive() {
            return isAlive;
        }

        @Override
        void end() {
            isAlive = false;
            world.after(0, host::losePowerForAWhile);
        }

        @Override
        public WriterThread start(String name, Writer started) {
            writer = started;
            return this::join;
        }

        /**
         * Lets everything else continue while the writer waits for space. It can wait anywhere in
         * its work, so this method runs a nested simulation loop.
         */
        @Override
        public long await(Condition signal, long nanos) {
            long end = world.nowNanos() + host.realNanos(nanos);
            if (isAlive && world.nowNanos() < end) {
                world.step();
            }
            return isAlive ? end - world.nowNanos() : 0;
        }

        private boolean join(Duration timeout) {
            for (int pieces = 0; runWriter(); pieces++) {
                if (pieces == MAX_AWAITED_TURNS) {
                    return false;
                }
            }
            return true;
        }
    }

    // ---- Other threads.

    /** A thread that runs tasks one after another, each of which takes some time. */
    private final class Worker extends AbstractExecutorService {
        private final Deque<Runnable> tasks = new ArrayDeque<>();
        private final World.Alarm next = world.new Alarm(this::runNext);
        private final boolean isInstant;
        private boolean isShutdown;

        Worker(boolean isInstant) {
            this.isInstant = isInstant;
        }

        @Override
        public void execute(Runnable task) {
            if (isInstant) {
                task.run();
                return;
            }
            tasks.add(task);
            if (tasks.size() == 1) {
                next.ring(host.awakeNanos(host.fileNanos()));
            }
        }

        private void runNext() {
            if (!isAlive || tasks.isEmpty()) {
                return;
            }
            if (host.isPaused()) {
                next.ring(host.awakeNanos(0));
                return;
            }
            if (host.isDiskHanging()) {
                next.ring(host.awakeNanos(HANG_POLL_NANOS));
                return;
            }
            tasks.removeFirst().run();
            if (!tasks.isEmpty()) {
                next.ring(host.awakeNanos(host.fileNanos()));
            }
            turn.ring(host.awakeNanos(random.nextInt(host.wakeUpNanos())));
        }

        @Override
        public void shutdown() {
            isShutdown = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            shutdown();
            List<Runnable> left = List.copyOf(tasks);
            tasks.clear();
            return left;
        }

        @Override
        public boolean isShutdown() {
            return isShutdown;
        }

        @Override
        public boolean isTerminated() {
            return isShutdown && tasks.isEmpty();
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            while (!tasks.isEmpty()) {
                tasks.removeFirst().run();
            }
            return true;
        }
    }

    // ---- The network.

    void opened(SimSocket socket) {
        sockets.add(socket);
    }

    void closed(SimSocket socket) {
        sockets.remove(socket);
    }

    void connect(int to, SimSocket socket, Consumer<String> failed) {
        host.network().connect(host.id(), to, socket, failed);
    }

    void listen(@Nullable Function<Integer, Network.@Nullable Socket> port) {
        if (port == null) {
            host.network().close(host.id());
        } else {
            host.network().listen(host.id(), port);
        }
    }

    // ---- Termination.

    /** Ends the process at once, as kill -9 does. */
    void end(SimulatedServer server) {
        exited();
        workers.forEach(Worker::shutdownNow);
        try {
            server.bury();
        } catch (IOException e) {
            // This is expected, because a killed process can no longer use its disk.
            world.trace("n" + id() + " is gone: " + e.getMessage());
        }
    }

    /** Ends the process and closes its open connections, as the kernel would. */
    void exited() {
        isAlive = false;
        host.network().close(host.id());
        List.copyOf(sockets).forEach(SimSocket::vanish);
        sockets.clear();
    }

    // ---- The server's environment.

    @Override
    public EventLoopGroup loop() {
        return loop;
    }

    @Override
    public long purgeHistoryBytes() {
        return host.tuning().purgeHistoryBytes();
    }

    @Override
    public Channel newSocket() {
        return new SimSocket(this);
    }

    @Override
    public ServerChannel newPort() {
        return new SimPort(this);
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public ExecutorService newWorker(String name) {
        Worker worker = new Worker(name.endsWith("-lease") && !host.savesLeasesSlowly());
        workers.add(worker);
        return worker;
    }

    @Override
    public long nanoTime() {
        return host.nanoTime();
    }

    @Override
    public RandomGenerator newRandom() {
        return new SimRandom(random.nextLong());
    }
}
