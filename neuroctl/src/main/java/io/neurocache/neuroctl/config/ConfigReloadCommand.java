package io.neurocache.neuroctl.config;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "config reload",
        header = "Let a node read its files again: origins.yaml, certificates and secret.",
        customSynopsis = "[--all | --edge HOST:PORT]",
        footer = {"neuroctl config reload", "neuroctl config reload --all"})
@Action.Timeout("30s")
public final class ConfigReloadCommand implements Action {
    @Option(names = "--all", description = "Reload all nodes.")
    boolean isAll;

    @Mixin final EdgeOption edge = new EdgeOption();

    private final List<Reloaded> nodes = new ArrayList<>();
    private ExitCode exitCode = ExitCode.OK;

    /** What a node did with its files. If it does not use them, the message has their errors. */
    private record Reloaded(String node, boolean ok, String message) {}

    @Override
    public void run(Io io) throws IOException {
        if (isAll && edge.isGiven()) {
            throw CommandException.usage("config reload takes either --all or --edge");
        }
        if (isAll) {
            for (Reply.Member member : io.client().members()) {
                try {
                    reload("n" + member.id(), EdgeClient.of(member, io));
                } catch (CommandException e) {
                    add("n" + member.id(), e.exitCode(), String.valueOf(e.getMessage()));
                }
            }
        } else {
            EdgeClient client = edge.client(io);
            reload(client.address(), client);
        }
        io.data(
                Map.of("nodes", nodes),
                nodes.stream().map(each -> each.node() + ": " + each.message()).toList());
        if (exitCode != ExitCode.OK) {
            io.info("nodes with an error keep their old configuration");
            throw CommandException.silent(exitCode);
        }
    }

    private void reload(String name, EdgeClient client) throws IOException {
        EdgeClient.Response response = client.post("/admin/reload", "").require(200, 400);
        add(
                name,
                response.status() == 200 ? ExitCode.OK : ExitCode.FAILED,
                response.text().strip());
    }

    private void add(String name, ExitCode code, String message) {
        nodes.add(new Reloaded(name, code == ExitCode.OK, message));
        exitCode = code.number > exitCode.number ? code : exitCode;
    }
}
