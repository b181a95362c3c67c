package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;

/**
 * Identifies the keys in the key-value store that are reserved for the nodes' own configuration,
 * tokens and certificates.
 */
public final class ReservedKeys {
    private static final ByteString PREFIX = ByteString.utf8("neurocache/");

    private ReservedKeys() {}

    /**
     * Returns whether a key is reserved. If given a prefix, returns whether all keys with that
     * prefix are reserved.
     */
    public static boolean contains(ByteString key) {
        return key.startsWith(PREFIX);
    }
}
