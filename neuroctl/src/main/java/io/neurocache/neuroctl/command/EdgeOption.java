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

    /** Returns a client for the named edge, or else for the first one that has a leader. */
    public EdgeClient client(Io io) throws IOException {
        return !isGiven() && io.config().relay() instanceof NodeRelay relay
                ? relay.node()
                : EdgeClient.firstHealthy(addresses(io), io.settings());
    }

    /** Returns a client for the named edge, or else for this host's; never one of a login. */
    public EdgeClient localClient(Io io) throws IOException {
        String local = isGiven() ? address : io.settings().localAddress();
        return new EdgeClient(local.isEmpty() ? "127.0.0.1:8080" : local, io.settings());
    }

    /** Returns the addresses from which {@link #client} chooses. */
    public List<String> addresses(Io io) throws IOException {
        List<String> known = isGiven() ? List.of(address) : io.settings().urls();
        return known.isEmpty() ? io.edges() : known;
    }
}
