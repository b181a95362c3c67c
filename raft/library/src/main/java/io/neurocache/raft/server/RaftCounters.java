package io.neurocache.raft.server;

import io.neurocache.base.Counters;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the errors that a Raft server has encountered since it started. This class is thread-safe.
 */
public final class RaftCounters extends Counters {
    public final LongAdder ignoredMessages =
            counter(
                    "raft",
                    "ignored_messages",
                    "Raft messages from other nodes that were ignored because they were"
                            + " invalid.");
    public final LongAdder internalErrors =
            counter(
                    "kv",
                    "faults",
                    "Requests and connections that failed because of an internal error.");

    public RaftCounters() {}
}
