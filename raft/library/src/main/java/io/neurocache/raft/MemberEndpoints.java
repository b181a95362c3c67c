package io.neurocache.raft;

import java.util.Objects;

/**
 * The addresses of a member. The core carries them but does not use them.
 *
 * @param raft the address of its Raft port as host:port, at most {@link #MAX_CHARS} characters
 * @param service the address of the application as host:port, or empty. The library carries it but
 *     does not use it
 */
public record MemberEndpoints(String raft, String service) {
    /** The maximum length of an address in characters: a host name of 253 and a port. */
    public static final int MAX_CHARS = 260;

    public MemberEndpoints {
        Objects.requireNonNull(raft);
        Objects.requireNonNull(service);
        if (raft.isEmpty() || raft.length() > MAX_CHARS || service.length() > MAX_CHARS) {
            throw new IllegalArgumentException(
                    "an address must have 1 to " + MAX_CHARS + " characters");
        }
    }
}
