package io.neurocache.raft;

/** The content of a log entry. */
public sealed interface Payload {

    /** Returns the size of the payload in bytes, as it counts towards limits. */
    int sizeBytes();

    /** No content. A new leader appends it to commit the entries of earlier terms (§8). */
    record Noop() implements Payload {
        @Override
        public int sizeBytes() {
            return 0;
        }
    }

    /**
     * A command for the state machine, opaque to the core.
     *
     * @param bytes owned by the entry, so they must not be written to any more
     */
    record Command(ByteString bytes) implements Payload {
        @Override
        public int sizeBytes() {
            return bytes.length();
        }
    }

    /** A configuration. It is active as soon as it is in a server's log (§6). */
    record Reconfigure(Configuration configuration) implements Payload {
        private static final int BYTES_OF_A_MEMBER = 8;

        @Override
        public int sizeBytes() {
            return BYTES_OF_A_MEMBER * configuration.all().size();
        }
    }
}
