package io.neurocache.edge.http;

/** Marks a buffer that is a view of a file. Queuing it for a client takes no memory. */
public interface MappedBytes {
    /**
     * Charges a client for the object that this buffer keeps from being evicted, until the buffer
     * is released. Later calls do nothing. Call it on the thread that releases the buffer.
     *
     * @param client its key in a budget
     * @param onRevoked must release the buffer soon. Called on any thread; must not block
     */
    void pin(Object client, Runnable onRevoked);

    /**
     * Has the bytes copied before a library for TLS or QUIC gets them. If a disk fails, its mapped
     * pages raise SIGBUS, which the JVM survives only in its own code.
     */
    void hideFromNativeCode();
}
