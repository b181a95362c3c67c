package io.neurocache.raft.auth;

import java.util.concurrent.CompletionStage;

/**
 * Replies to guests: TLS clients without a certificate. A guest may send one frame and gets one
 * reply. Its connection counts as unauthenticated until it is closed, which limits its duration and
 * the number of guests.
 */
@FunctionalInterface
public interface GuestHandler {
    int MAX_REQUEST_BYTES = 1024;

    /**
     * Handles a request, which may come from anyone. Called on the event loop; must not block.
     *
     * @return the payload of the reply, which must not be empty
     */
    CompletionStage<byte[]> handle(byte[] request);
}
