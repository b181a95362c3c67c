package io.neurocache.neuroctl.access;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/**
 * The {@code cert show} command, which reads certificate expiration times from each node's metrics.
 */
@Command(
        name = "cert show",
        header = "Show when each node's certificates expire.",
        footer = {"neuroctl cert show", "neuroctl cert show --json"})
public final class CertShowCommand implements Action {
    /** One row of output, with a certificate's host name and its remaining lifetime in seconds. */
    private record Value(long node, String name, String value) {}

    @Override
    public void run(Io io) throws IOException {
        List<Value> values = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (Reply.Member member : io.client().members()) {
            if (member.edge().isEmpty()) {
                continue;
            }
            try {
                JsonNode left = EdgeClient.of(member, io).metrics().at("/tls/certificate_left_s");
                left.forEachEntry((host, seconds) ->
                        values.add(new Value(member.id(), host, seconds.asString(""))));
            } catch (CommandException e) {
                if (e.exitCode() != ExitCode.TRY_LATER) {
                    throw e;
                }
                failures.add("n" + member.id() + ": " + e.getMessage());
            }
        }
        io.list(
                "values",
                values,
                "NODE,HOST,SECONDS_LEFT",
                each -> List.of("n" + each.node(), each.name(), each.value()));
        if (!failures.isEmpty()) {
            throw CommandException.tryLater(
                    String.join("; ", failures), "run neuroctl status to check the nodes");
        }
    }
}
