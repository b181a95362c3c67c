import org.jspecify.annotations.NullMarked;

/** The event loops and small handlers that the edge and Raft share. */
@NullMarked
module io.neurocache.loops {
    requires static transitive org.jspecify;
    requires transitive io.netty.transport;
    requires io.netty.common;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;

    exports io.neurocache.loops;
}
