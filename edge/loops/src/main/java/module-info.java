import org.jspecify.annotations.NullMarked;

/** The event loops of the edge and of Raft. */
@NullMarked
module io.neurocache.loops {
    requires static transitive org.jspecify;
    requires transitive io.netty.transport;
    requires io.netty.common;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;

    exports io.neurocache.loops;
}
