package io.neurocache.cluster.protocol;

import io.neurocache.raft.wire.WireException;

/**
 * A reply as it was received.
 *
 * @param id the id of the request, or {@link WireException#NO_ID} if the server could not read it
 */
public record ReplyFrame(long id, Reply reply) {}
