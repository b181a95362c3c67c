package io.neurocache.neuroctl.command;

import io.neurocache.cluster.protocol.Consistency;
import picocli.CommandLine.Option;

/** The option of commands that read replicated data. */
public final class ReadOption {
    @Option(
            names = "--read",
            paramLabel = "HOW",
            description = "linearizable (default), or stale: may return old data.")
    public Consistency consistency = Consistency.LINEARIZABLE;
}
