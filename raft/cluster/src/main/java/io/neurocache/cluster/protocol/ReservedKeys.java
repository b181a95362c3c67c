package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;

/** The keys under which the nodes keep their configuration, tokens and certificates. */
public final class ReservedKeys {
    private static final ByteString PREFIX = ByteString.utf8("neurocache/");

    private ReservedKeys() {}

    /** Returns whether a key is reserved. For a prefix, returns whether all its keys are. */
    public static boolean contains(ByteString key) {
        return key.startsWith(PREFIX);
    }
}
