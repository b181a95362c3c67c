package io.neurocache.edge.handler.access;

import io.netty.util.AttributeMap;

/** Gives an owner to an in-memory connection, which the kernel's tables do not list. */
public final class KnownOwners {
    private KnownOwners() {}

    public static void set(AttributeMap connection, SocketOwner owner) {
        connection.attr(SocketOwners.OWNER).set(owner);
    }
}
