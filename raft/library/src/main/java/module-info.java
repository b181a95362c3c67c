import org.jspecify.annotations.NullMarked;

/**
 * A Raft library that replicates a log of commands and applies them to a {@link
 * io.neurocache.raft.server.StateMachine}. The library treats the commands as opaque bytes.
 *
 * <p>The package {@code io.neurocache.raft} contains the core, a deterministic function from events
 * to effects that has no direct access to clocks, threads, sockets, files or randomness. In
 * production, {@link io.neurocache.raft.server.RaftServer} supplies these resources. In tests, a
 * simulator supplies them, so that a run of an entire cluster can be reproduced from a single seed.
 */
@NullMarked
module io.neurocache.raft {
    requires transitive tools.jackson.databind;
    requires transitive io.netty.buffer;
    requires transitive io.netty.codec;
    requires transitive io.netty.common;
    requires transitive io.netty.handler;
    requires transitive io.netty.transport;
    requires transitive io.netty.transport.classes.epoll;
    requires transitive io.neurocache.base;
    requires io.neurocache.loops;
    requires org.slf4j;
    requires static transitive org.jspecify;

    exports io.neurocache.raft;
    exports io.neurocache.raft.auth;
    exports io.neurocache.raft.server;
    exports io.neurocache.raft.store;
    exports io.neurocache.raft.transport;
    exports io.neurocache.raft.wire;

    opens io.neurocache.raft.wire to
            tools.jackson.databind;
}
