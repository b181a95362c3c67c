package io.neurocache.cluster.client;

import io.neurocache.cluster.protocol.Content;

/** The result of a compare-and-set. */
public sealed interface CasResult {
    /** The key was set by the write at this index of the log. */
    record Swapped(long index) implements CasResult {}

    /** The key was not set because it had another value, or none. */
    record Mismatch(Content actual) implements CasResult {}

    /** The key was not set. The server did not store the actual value for this retry: too long. */
    record MismatchUnknownValue() implements CasResult {}
}
