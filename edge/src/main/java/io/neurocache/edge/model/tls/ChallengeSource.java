package io.neurocache.edge.model.tls;

/**
 * Finds the responses to the challenges with which certificate authorities check who controls a
 * host (RFC 8555 §8). Any client can cause a call, so it must not block or queue work. Safe from
 * any thread.
 */
@FunctionalInterface
public interface ChallengeSource {
    ChallengeSource NONE = _ -> "";

    /**
     * Returns the key authorization of a host's current challenge, which starts with the
     * challenge's token, or an empty text if the host has no challenge.
     *
     * @param host in lower case, without a port
     */
    String find(String host);
}
