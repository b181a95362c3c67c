package io.neurocache.raft.server;

import io.neurocache.base.Counters;
import java.util.concurrent.atomic.LongAdder;

/** The counters of a server since its start. Safe from any thread. */
public final class RaftCounters extends Counters {
    public final LongAdder ignoredMessages =
            counter(
                    "raft",
                    "ignored_messages",
                    "Messages of other members that were ignored because they are invalid.");
    public final LongAdder internalErrors =
            counter(
                    "kv",
                    "faults",
                    "Requests and connections that failed because of an internal error.");

    public RaftCounters() {}
}
