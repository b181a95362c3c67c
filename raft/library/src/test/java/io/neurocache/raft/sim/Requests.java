package io.neurocache.raft.sim;

/**
 * Encodes request IDs, with 8 bits for the client, 16 for its operation and 8 for the key. Reads
 * also have a counter in the high bits.
 */
final class Requests {
    /** The id of operator requests, for which no client waits. */
    static final int OPERATOR = 0;

    private Requests() {}

    static long name(int client, int operation, int key) {
        return client | (long) (operation & 0xFFFF) << 8 | (long) key << 24;
    }

    static int client(long name) {
        return (int) name & 0xFF;
    }

    static int operation(long name) {
        return (int) (name >>> 8) & 0xFFFF;
    }

    static int key(long name) {
        return (int) (name >>> 24) & 0xFF;
    }

    static long numbered(long name, long number) {
        return number << 32 | name;
    }
}
