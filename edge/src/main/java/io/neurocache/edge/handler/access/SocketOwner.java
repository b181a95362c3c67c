package io.neurocache.edge.handler.access;

/** What the node has found out about the user at the other end of a loopback connection. */
public enum SocketOwner {
    /** The node's own user or root, who could also read the node's token. */
    TRUSTED,

    /** Any other user, such as the one that runs a proxy's workers. */
    OTHER_USER,

    /** The client has closed its socket, or the sending half of it, so the owner is uncertain. */
    CLOSED,

    /** The connection does not use TCP, or the kernel's socket tables cannot be read. */
    UNKNOWN,

    /** Too many connections are waiting for a lookup. The client may try again. */
    BUSY
}
