package io.neurocache.cluster.sim;

import io.neurocache.cluster.server.ClusterListener;
import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.raft.Message;
import io.neurocache.raft.server.MemberAddress;
import io.neurocache.raft.server.VersionRange;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.store.RaftStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A host with a disk, a clock and, most of the time, a running server. Single-threaded. */
public final class SimHost implements ClusterListener {
    /**
     * Identifies the error with which a server stops if its log or its key table is corrupt. A test
     * may allow that error, because the simulation itself fails unless it has damaged the server's
     * disk.
     */
    public static final String CORRUPT_LOG = "restart the node to repair it";

    private static final int STREAM = 64;
    private static final int MAX_TRACED = 200;
    private static final int MAX_NEXT_CHANGES = 3;

    private final int id;
    private final ServerPlan plan;
    private final World world;
    private final Network network;
    private final ServerRules rules;
    private final Path directory;
    private final SimRandom random;
    private final SimDisk disk;
    private final long clockOffset;
    private final Edges edges;
    private final DiskCorruption damage;
    private final long[] remembered;
    private long clockReadings;
    private long wallErrorMillis;
    private long bootId = 1;
    private SimulatedServer.Machine machine = new SimulatedServer.Machine();
    private long clockStart;
    private int skewPermille;

    /** The server's member ID, or 0 until a joining node has been assigned one. */
    private int member;

    /**
     * The ID of the Raft directory, and whether a node that has joined has yet to create the
     * directory.
     */
    private long directoryId;

    private boolean isNew;
    private long pausedUntil;
    private int diskMicros;
    private boolean hasLostDisk;
    private boolean isDiskHanging;
    private boolean isLoopStuck;
    private boolean isInTrouble;
    private boolean isKeptDown;
    private boolean failsAtNextLeader;
    private boolean interruptsNextSnapshot;
    private boolean isDamagedInUse;
    private int cutsLeft;
    private VersionRange build = VersionRange.OF_BUILD;
    private long healedNanos;
    private long lastRound;
    private @Nullable SimProcess process;
    private @Nullable SimulatedServer server;

    SimHost(int id, ServerSimulation simulation, ServerRules rules, Path directory) {
        this.id = id;
        this.member = id;
        this.plan = simulation.plan();
        this.network = simulation.network();
        this.world = network.world();
        this.rules = rules;
        this.directory = directory.resolve("n" + id);
        this.random = SimRandom.of(plan.seed(), STREAM + id);
        this.disk = new SimDisk(world, random, plan.damagesDisk() || plan.isJoining());
        this.damage = new DiskCorruption(disk, random);
        this.clockStart = random.nextInt(1 << 30) * World.MICRO;
        this.skewPermille = random.between(-plan.skewPermille(), plan.skewPermille());
        this.edges = simulation.edges();
        this.remembered = new long[simulation.maxId() + 1];
        this.clockOffset = edges.tuning().clockOffsetNanos();
        calm();
    }

    int id() {
        return id;
    }

    /**
     * Returns the id of its server, which differs from that of the host only in {@link
     * JoiningNodes}.
     */
    public int member() {
        return member;
    }

    long directoryId() {
        return directoryId;
    }

    World world() {
        return world;
    }

    Network network() {
        return network;
    }

    Edges.Tuning tuning() {
        return edges.tuning();
    }

    SimDisk disk() {
        return disk;
    }

    /** Returns the server if it is running. */
    @Nullable SimulatedServer server() {
        return server;
    }

    boolean isUp() {
        return server != null;
    }

    /** Runs a task on the event loop of the running server. */
    public void run(Runnable task) {
        if (process != null) {
            process.run(task);
        }
    }

    // ---- Time.

    /**
     * Returns the time on this host's clock, which may be too fast or too slow. No two readings are
     * equal; otherwise, Netty would sleep while an event loop shuts down.
     */
    public long nanoTime() {
        return clockOffset + uptimeNanos();
    }

    /**
     * Returns the host's time without the offset that can make it overflow, which Netty cannot
     * handle.
     */
    long uptimeNanos() {
        long now = world.nowNanos();
        return clockStart + now + now / 1000 * skewPermille + clockReadings++;
    }

    /** Changes the error of this host's clock from now on. */
    void drift(int permille) {
        clockStart += world.nowNanos() / 1000 * (skewPermille - permille);
        skewPermille = permille;
    }

    /** Returns how far this host's wall clock is ahead of the true time; negative if behind. */
    public long wallErrorMillis() {
        return wallErrorMillis;
    }

    /** Steps the wall clock, which keeps this error across restarts and power failures. */
    public void setWallError(Duration error) {
        wallErrorMillis = error.toMillis();
        world.trace("n" + id + " has a wall clock that is off by " + error);
    }

    /** Returns a number that changes whenever the host loses power. */
    public long bootId() {
        return bootId;
    }

    /** Lets this host's clock jump ahead. */
    void skip(Duration time) {
        clockStart += time.toNanos();
    }

    /** Converts a duration on this host's clock to simulation time. */
    long realNanos(long nanos) {
        return nanos - nanos / 1000 * skewPermille;
    }

    /**
     * Returns the time at which the given delay ends. If the host is paused, the delay starts after
     * the pause.
     */
    public long awakeNanos(long delay) {
        return Math.max(world.nowNanos(), pausedUntil) + delay;
    }

    /** Returns whether the threads of the server are stopped. */
    public boolean isPaused() {
        return world.nowNanos() < pausedUntil;
    }

    /** Stops all threads of the server for a time. */
    public void pause(long nanos) {
        pausedUntil = world.nowNanos() + nanos;
    }

    /** Makes all writes of the server wait until {@link #heal}, as on a frozen file system. */
    public void hangDisk() {
        isDiskHanging = true;
    }

    boolean isDiskHanging() {
        return isDiskHanging;
    }

    /** Stops the server's event loop until {@link #heal}, while its other threads keep running. */
    public void blockLoop() {
        isLoopStuck = true;
    }

    boolean isLoopStuck() {
        return isLoopStuck;
    }

    /**
     * Returns whether saving a lease takes as long as a sync. Otherwise it only reaches the page
     * cache, which takes no time.
     */
    boolean savesLeasesSlowly() {
        return plan.isCalm() || plan.seed() % 11 == 2;
    }

    int wakeUpNanos() {
        return 50_000;
    }

    long syncNanos() {
        return random.between(diskMicros / 2, 2 * diskMicros) * World.MICRO;
    }

    long fileNanos() {
        return syncNanos();
    }

    /** Sets how long a sync takes. */
    void slowDown(int micros) {
        diskMicros = micros;
    }

    /** Ends pauses and slowness. */
    void calm() {
        pausedUntil = 0;
        diskMicros = plan.syncMicros();
    }

    /** Enables crashes at critical moments that random faults would rarely hit. */
    void harass() {
        interruptsNextSnapshot = plan.aimedCrashPermille() > 0;
        isInTrouble = true;
    }

    /** Lets the server fail while it writes the first entries of the next leader. */
    void failAtNextLeader() {
        failsAtNextLeader = true;
    }

    /** Ends all faults on this host and starts its server. */
    public void heal() {
        isDiskHanging = false;
        isLoopStuck = false;
        failsAtNextLeader = false;
        isInTrouble = false;
        disk.endAfter(0);
        calm();
        start();
    }

    // ---- Server lifecycle.

    /**
     * Selects the build for the next process. Returns whether it differs from the current build.
     */
    boolean install(VersionRange next) {
        boolean isOther = !next.equals(build);
        build = next;
        return isOther;
    }

    /** Starts the server unless it is running or is kept down. */
    void start() {
        if (server != null || isKeptDown) {
            return;
        }
        network.power(id, true);
        if (member == 0) {
            return;
        }
        disk.setFull(false);
        SimProcess started = new SimProcess(this, new SimRandom(random.nextLong()));
        SimulatedServer created = new SimulatedServer(config(), started, machine);
        process = started;

        try {
            if (isNew) {
                disk.endAfter(0);
                RaftStorage.create(started.disk(), directory, member, directoryId);
                isNew = false;
            }
            created.start(this, edges.started(id, created));
        } catch (IOException | RuntimeException e) {
            if (started.isAlive()) {
                world.violated("Recovery", "n" + id + " does not start: " + e);
            }
            edges.ended(id, false);
            return;
        }
        server = created;
        directoryId = created.directoryId();
        isDamagedInUse = false;
        Arrays.setAll(remembered, other -> created.node().reportTo(other).receiverIndex());
        rules.started(id, created.node());
        started.turned();
        world.trace("n" + id + " starts");
    }

    private ClusterServerConfig config() {
        // A founder that starts with a new disk has to know the others, or it founds a new cluster.
        int known = hasLostDisk ? plan.voters() : plan.founders();
        List<MemberAddress> founders =
                id > known || member != id
                        ? List.of()
                        : IntStream.rangeClosed(1, known)
                                .mapToObj(each ->
                                        new MemberAddress(
                                                each, Network.host(each), Network.PORT, ""))
                                .toList();
        // Each process may have a different nodes.yaml. Short leases expire during a run.
        Duration lease =
                plan.isCalm() || random.chance(tuning().longLeasePermille())
                        ? ClusterServerConfig.LEASE
                        : Duration.ofMillis(
                                random.between(tuning().leaseMillis(), 2 * tuning().leaseMillis()));
        ClusterServerConfig config =
                SimulatedServer.config(
                        member,
                        Network.address(id),
                        founders,
                        directory,
                        plan.raft(),
                        plan.storage(member),
                        plan.snapshotBytes(),
                        build,
                        lease);
        return plan.isJoining()
                ? SimulatedServer.withAbsence(config, Duration.ofMillis(plan.absenceMillis()))
                : config;
    }

    /** Kills the process. The kernel notifies the other ends of its connections. */
    public void kill() {
        SimProcess killed = process;
        SimulatedServer of = server;
        process = null;
        server = null;
        if (killed != null && of != null) {
            if (killed.isAlive()) {
                rules.checkStatistics(id, of);
            }
            world.trace("n" + id + " is killed");
            edges.ended(id, false);
            killed.end(of);
        }
    }

    /** Kills the process and deletes its lease, as before a fence. Nothing starts it again. */
    void keepDown() {
        kill();
        machine = new SimulatedServer.Machine();
        stayDown();
    }

    /** Prevents the server from starting until {@link #release} is called. */
    void stayDown() {
        isKeptDown = true;
    }

    /** Lets the server be started again after {@link #keepDown}. */
    void release() {
        isKeptDown = false;
    }

    /** Kills the process, and starts it again soon. */
    private void restart() {
        kill();
        world.after(random.between(1, 500) * World.MILLI, this::start);
    }

    /** Ends everything on the host at once. Other hosts do not notice until they send something. */
    public void losePower() {
        network.power(id, false);
        kill();
        disk.losePower();
        bootId++;
        machine = new SimulatedServer.Machine();
        edges.lostPower(id);
        world.trace("n" + id + " has no power");
    }

    /** Replaces the disk by an empty one. */
    void loseDisk() {
        losePower();
        disk.replace();
        rules.replaced(id);
        hasLostDisk = true;
        world.trace("n" + id + " has a new disk");
    }

    /** Makes this a node with an empty disk, which has to join before its server can start. */
    void becomeNew(long newDirectoryId) {
        losePower();
        disk.replace();
        rules.replaced(id);
        network.power(id, true);
        member = 0;
        directoryId = newDirectoryId;
        isNew = true;
    }

    /** Starts the server of a new node with its assigned ID. */
    void joined(int newMember) {
        world.trace("n" + id + " joins as member " + newMember);
        member = newMember;
        start();
    }

    /**
     * Returns the log index that this server had on record for another server when it last started.
     */
    long rememberedOf(int other) {
        return remembered[other];
    }

    /** Replaces the disk by an older copy of it. */
    void restoreDisk(Map<String, SimFile> backup) {
        losePower();
        disk.restore(backup);
        rules.replaced(id);
        world.trace("n" + id + " is restored from a backup");
    }

    /** Cuts the network while the server receives the log of the next two leaders. */
    void cutOffTwice() {
        cutsLeft = 2;
    }

    /** Cuts the network soon, for longer than an election takes. */
    private void cutOff() {
        long start = random.nextInt(50) * World.MILLI;
        world.after(start, () -> network.isolate(id));
        long end = start + random.between(500, 3_000) * World.MILLI;
        healedNanos = world.nowNanos() + end;
        world.after(end, network::heal);
    }

    /** Returns whether a cut of {@link #cutOffTwice} is about to begin or has not ended. */
    boolean isCutOff() {
        return world.nowNanos() < healedNanos;
    }

    /** Returns whether the server must be removed and added again, because it lost its disk. */
    boolean hasLostDisk() {
        return hasLostDisk;
    }

    /** Like {@link #losePower}, but for at most four seconds. */
    void losePowerForAWhile() {
        losePower();
        world.after(random.between(1, 4_000) * World.MILLI, this::start);
    }

    /** Stops the server. If nothing interrupts that, damages its disk before the next start. */
    void damageDisk() {
        if (stop()) {
            world.trace("n" + id + " has " + damage.damage(true));
        }
    }

    /** Damages the disk, whether the server is running or not. */
    void damageDiskInUse() {
        isDamagedInUse = true;
        world.trace("n" + id + " has " + damage.damage(false));
    }

    /** Stops the server as SIGTERM does. Returns whether it was running and ended cleanly. */
    boolean stop() {
        SimProcess stopped = process;
        SimulatedServer of = server;
        if (stopped == null || of == null || isPaused()) {
            return false;
        }
        world.trace("n" + id + " stops");
        rules.checkStatistics(id, of);
        try {
            of.close();
        } catch (IOException e) {
            if (stopped.isAlive()) {
                world.violated("CleanStop", "n" + id + " cannot stop: " + e);
            }
        }
        boolean isClean = stopped.isAlive();
        stopped.exited();
        edges.ended(id, isClean);
        if (random.chance(500)) {
            world.trace("n" + id + " has " + damage.damageKeptState(directory.resolve("state")));
        }
        process = null;
        server = null;
        return isClean;
    }

    /** Gives up the lease, stops whether or not the leader replies, and starts again. */
    public void restartGracefully() {
        SimulatedServer of = server;
        if (of != null) {
            run(() -> {
                var _ = of.returnLease();
            });
            world.after(
                    random.between(1, 300) * World.MILLI,
                    () -> {
                        if (server == of && !stop()) {
                            kill();
                        }
                        world.after(random.between(1, 1_000) * World.MILLI, this::start);
                    });
        }
    }

    /** Checks the server after its event loop has run. */
    void turned() {
        if (server != null) {
            rules.turned(id, server);
        }
    }

    // ---- Callbacks from the server.

    @Override
    public void leaderChanged(long term, int leader) {
        if (world.isTraced()) {
            world.trace("n" + id + " t" + term + " follows n" + leader);
        }
        if (leader != 0 && cutsLeft > 0) {
            cutsLeft--;
            cutOff();
        }
        if (leader != 0 && (isAimedAt() || failsAtNextLeader)) {
            failsAtNextLeader = false;
            // Crash while writing the new leader's first entries.
            disk.endAfter(1 + random.nextInt(MAX_NEXT_CHANGES));
        }
    }

    @Override
    public void sent(Message message) {
        if (world.isTraced()) {
            String text = message.toString();
            world.trace("n" + id + " " + text.substring(0, Math.min(MAX_TRACED, text.length())));
        }
        if (message instanceof Message.InstallSnapshotReply reply
                && reply.nextOffset() > plan.raft().snapshotChunkBytes()
                && (isAimedAt() || interruptsNextSnapshot)) {
            interruptsNextSnapshot = false;
            world.after(random.nextInt(5) * World.MILLI, this::restart);
        }
        if (message instanceof Message.AppendEntries append) {
            lastRound = append.round();
        }
        rules.sent(id, message);
    }

    /** Returns the last heartbeat round that the server has started. */
    long lastRound() {
        return lastRound;
    }

    /** Returns whether the server should crash at this critical moment. */
    private boolean isAimedAt() {
        return isInTrouble && random.chance(plan.aimedCrashPermille());
    }

    @Override
    public void failed(String message) {
        if (isDamagedInUse && message.contains(CORRUPT_LOG)) {
            // Restart the server, as systemd would.
            world.after(0, this::restart);
        } else if (process != null && process.isAlive()) {
            world.violated("NoServerStops", "n" + id + " stopped by itself: " + message);
        }
    }
}
