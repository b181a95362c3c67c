package io.neurocache.neuroctl.access;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.MetricsTable;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "cert show",
        header = "Show when the certificates of all nodes expire.",
        footer = {"neuroctl cert show", "neuroctl cert show --json"})
public final class CertShowCommand implements Action {
    @Override
    public void run(Io io) throws IOException {
        MetricsTable.print("/tls/certificate_left_s", List.of("NODE", "HOST", "SECONDS_LEFT"), io);
    }
}
