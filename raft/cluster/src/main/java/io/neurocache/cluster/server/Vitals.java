package io.neurocache.cluster.server;

import io.neurocache.base.Heartbeat;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Recovery;
import io.neurocache.raft.wire.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Exposes a Raft server's heartbeats to a watchdog, and fails writes when the watchdog finds that
 * the server has stalled.
 *
 * <p>The server's own timeouts run on its event loop, so they stop working when the loop is stuck.
 * For that reason, nothing in this class depends on the event loop or on a disk. This class is
 * thread-safe.
 */
public final class Vitals {
    /**
     * The keep-alive message that members send each other. It is counted but not passed to the
     * listener.
     */
    static final ByteString KEEP_ALIVE = ByteString.utf8("{\"alive\":true}");

    static final int LOOP_TIMEOUT_SECONDS = 5;
    private static final int DISK_TIMEOUT_SECONDS = 8;

    final Heartbeat lease = new Heartbeat("raft-lease", Heartbeat.Role.DISK, DISK_TIMEOUT_SECONDS);
    private final Heartbeat log =
            new Heartbeat("raft-log", Heartbeat.Role.DISK, DISK_TIMEOUT_SECONDS);
    private final Heartbeat loop = new Heartbeat("raft", Heartbeat.Role.LOOP, LOOP_TIMEOUT_SECONDS);
    private final List<Heartbeat> heartbeats;
    private final Map<Integer, Long> messages = new ConcurrentHashMap<>();
    private final Set<Write> writes = Collections.synchronizedSet(new LinkedHashSet<>());

    private volatile List<Integer> members = List.of();
    private volatile Recovery recovery = Recovery.NONE;

    Vitals(List<Heartbeat> workers) {
        this.heartbeats = Stream.concat(Stream.of(loop, log, lease), workers.stream()).toList();
    }

    /**
     * Returns the heartbeats of the server's threads. No stall is detected unless a watchdog checks
     * them.
     */
    public List<Heartbeat> heartbeats() {
        return heartbeats;
    }

    /**
     * Returns whether the event loop is stuck, in which case the server's status is out of date.
     */
    public boolean isLoopStalled() {
        return loop.isStalled();
    }

    /**
     * Returns why the server cannot take part in its cluster, such as "its disk is not completing
     * writes", or an empty string if the server has not stalled.
     */
    public String stall() {
        if (lease.isStalled() || log.isStalled()) {
            return "its disk is not completing writes";
        }
        return isLoopStalled() ? "its Raft thread is stuck" : "";
    }

    /** Returns the IDs of all members of the cluster, as far as this server knows. */
    public List<Integer> members() {
        return members;
    }

    /**
     * Returns the most recent committed recovery from a lost majority, as far as this server knows.
     */
    public Recovery recovery() {
        return recovery;
    }

    /**
     * Returns the number of {@linkplain ClusterAccess#sendSideChannel side-channel} messages
     * received from a member. The count keeps growing as long as that member's Raft port is
     * working.
     */
    public long messagesFrom(int member) {
        return messages.getOrDefault(member, 0L);
    }

    /**
     * Fails all outstanding writes if the server has stalled. The watchdog calls this method after
     * each check.
     */
    public void failStalledWrites() {
        String reason = stall();
        if (!reason.isEmpty()) {
            Reply reply = new Reply.Failed(ErrorCode.TIMEOUT, "this node has stalled: " + reason);
            new ArrayList<>(writes).forEach(write -> write.accept(reply));
        }
    }

    /**
     * Starts a write unless the server has stalled. The callback gets exactly one reply, even if
     * the server stalls later.
     */
    void startWrite(Consumer<Reply> callback, Consumer<Consumer<Reply>> start) {
        String reason = stall();
        if (reason.isEmpty()) {
            Write write = new Write(callback);
            writes.add(write);
            start.accept(write);
        } else {
            callback.accept(
                    new Reply.Failed(
                            ErrorCode.NO_LEADER,
                            "this node cannot accept writes because "
                                    + reason
                                    + "; use another node"));
        }
    }

    boolean isLoopStalledFor(Duration time) {
        return isLoopStalled() && loop.ageSeconds() > time.toSeconds();
    }

    void ticked(boolean isDiskHanging) {
        loop.beat();
        if (isDiskHanging) {
            log.expect();
        } else {
            log.rest();
        }
    }

    void membersChanged(Configuration configuration) {
        members = List.copyOf(configuration.all());

        messages.keySet().retainAll(members);
    }

    void setRecovery(Recovery committed) {
        recovery = committed;
    }

    void received(int from) {
        messages.merge(from, 1L, Long::sum);
    }

    /**
     * An outstanding write. It passes only the first reply to its callback, whether that reply
     * comes from the server or from the watchdog.
     */
    private final class Write implements Consumer<Reply> {
        private final Consumer<Reply> callback;

        Write(Consumer<Reply> callback) {
            this.callback = callback;
        }

        @Override
        public void accept(Reply reply) {
            if (writes.remove(this)) {
                callback.accept(reply);
            }
        }
    }
}
