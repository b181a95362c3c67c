package io.neurocache.neuroctl;

import io.neurocache.base.Check;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;

/**
 * The training workload that {@code bin/make-aot-cache neuroctl} uses to create the JVM's
 * ahead-of-time (AOT) cache. It runs common commands against a {@link TrainingNode} while the JVM
 * records which classes are loaded. Every start loads all of those classes, so rare commands are
 * left out. The last command goes through {@link Neuroctl#main}, which exits the process as usual.
 */
final class AotTrainingRun {
    private static final List<String> COMMANDS =
            List.of(
                    "put a -",
                    "scan",
                    "del a --json",
                    "status",
                    "status --json",
                    "cluster members",
                    "explain /",
                    "cache purge http://localhost/",
                    "site set ttl=1m");

    private AotTrainingRun() {}

    public static void main(String[] args) throws IOException, GeneralSecurityException {
        try (TrainingNode node = new TrainingNode()) {
            Map<String, String> local = node.asLocalNode();
            COMMANDS.forEach(command -> run(command, local));
            run("get a", node.asRemoteNode());
            run("get a", node.asRaftPort());
        }
        Neuroctl.main(new String[] {"help"});
    }

    private static void run(String command, Map<String, String> environment) {
        var in = InputStream.nullInputStream();
        var out = OutputStream.nullOutputStream();
        var neuroctl = new Neuroctl(in, out, System.err, Io.Terminals.NONE, environment);
        // The training may run with the lowest priority on a busy machine.
        int exitCode = neuroctl.run(List.of((command + " --timeout 5m").split(" ")));
        Check.state(exitCode == 0, "a training command has failed");
    }
}
