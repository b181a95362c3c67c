package io.neurocache.edge.tls;

import java.util.function.Consumer;

/**
 * Finds the responses to the challenges with which certificate authorities check who controls a
 * host (RFC 8555 §8). Safe from any thread; must not block.
 */
@FunctionalInterface
public interface ChallengeSource {
    ChallengeSource NONE = (_, callback) -> callback.accept("");

    /**
     * Looks up the response to the current challenge of a host.
     *
     * @param host in lower case, without a port
     * @param callback gets the key authorization, which starts with the challenge's token, or an
     *     empty text if there is no challenge. Runs once, on any thread; must not block
     */
    void find(String host, Consumer<String> callback);
}
