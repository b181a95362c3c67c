package io.neurocache.cluster.protocol;

import io.neurocache.base.Check;

/**
 * Identifies a write by client and sequence number, so that a retry is applied only once.
 *
 * @param client the name that the client chose, 1 to {@link Limits#MAX_CLIENT_BYTES} bytes; empty
 *     for a write without an id
 * @param seq the number of the client's write, from 1; 0 for a write without an id
 */
public record WriteId(String client, long seq) {
    /** Marks a write that is applied every time it is sent. */
    public static final WriteId NONE = new WriteId("", 0);

    public WriteId {
        Check.argument(
                seq >= 0 && client.isEmpty() == (seq == 0), "client and seq must be used together");
    }

    public boolean isPresent() {
        return seq != 0;
    }
}
