import org.jspecify.annotations.NullMarked;

/**
 * Replicates a log of commands for a {@link io.neurocache.raft.server.StateMachine}.
 *
 * <p>{@code io.neurocache.raft} is the core, a function from events to effects without a clock,
 * threads, sockets, files or randomness of its own. {@link io.neurocache.raft.server.RaftServer}
 * provides them, or a simulator that replays the life of a whole cluster from one seed.
 *
 * <p>This module does not know what the commands mean.
 */
@NullMarked
module io.neurocache.raft {
    requires transitive com.fasterxml.jackson.databind;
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
            com.fasterxml.jackson.databind;
}
