package io.neurocache.neuroctl.command;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Option;

/** The option of commands that send HTTP requests to one edge. */
public final class EdgeOption {
    @Option(
            names = "--edge",
            paramLabel = "HOST:PORT",
            description = "HTTP address of an edge. Default: the first to respond.")
    String address = "";

    /** Returns whether the command line names an edge. */
    public boolean isGiven() {
        return !address.isEmpty();
    }

    /** Returns a client for the named edge, or else for the first member's edge that is up. */
    public EdgeClient client(Io io) throws IOException {
        return isGiven() ? new EdgeClient(address, io) : EdgeClient.firstReachable(io.edges(), io);
    }

    /** Returns the addresses from which {@link #client} chooses. */
    public List<String> addresses(Io io) throws IOException {
        return isGiven() ? List.of(address) : io.edges();
    }
}
