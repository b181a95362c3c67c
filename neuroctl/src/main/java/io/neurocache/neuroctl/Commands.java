package io.neurocache.neuroctl;

import io.neurocache.neuroctl.access.CertShowCommand;
import io.neurocache.neuroctl.access.SettingsCommand;
import io.neurocache.neuroctl.access.TokenCommand;
import io.neurocache.neuroctl.cache.AuditCommand;
import io.neurocache.neuroctl.cache.CachePurgeCommand;
import io.neurocache.neuroctl.cache.ObjectCommand;
import io.neurocache.neuroctl.cache.PrefetchCommand;
import io.neurocache.neuroctl.cache.ReportCommand;
import io.neurocache.neuroctl.cache.TopCommand;
import io.neurocache.neuroctl.cluster.DnsCommand;
import io.neurocache.neuroctl.cluster.JoinCommand;
import io.neurocache.neuroctl.cluster.MemberCommand;
import io.neurocache.neuroctl.cluster.SnapshotCommand;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.config.ConfigCommand;
import io.neurocache.neuroctl.config.SiteCommand;
import io.neurocache.neuroctl.keys.KeyCommand;
import io.neurocache.neuroctl.predict.PredictCommand;
import io.neurocache.neuroctl.predict.PredictStatusCommand;
import io.neurocache.neuroctl.status.ClusterFinalizeCommand;
import io.neurocache.neuroctl.status.ClusterRecoverCommand;
import io.neurocache.neuroctl.status.DoctorCommand;
import io.neurocache.neuroctl.status.EventsCommand;
import io.neurocache.neuroctl.status.LogsCommand;
import io.neurocache.neuroctl.status.StatusCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The registry of all commands. The picocli model is built only for the command being run, because
 * building the models for all commands would double the startup time.
 */
final class Commands {
    static final String EDGE = "--edge";

    /** A list of commands that appear under a common heading in the help output. */
    record Section(String heading, List<Class<? extends Action>> commands) {}

    static final List<Section> SECTIONS =
            List.of(
                    section(
                            "Sites",
                            StatusCommand.class,
                            TopCommand.class,
                            AuditCommand.class,
                            ReportCommand.Explain.class,
                            CachePurgeCommand.class,
                            EventsCommand.class,
                            ReportCommand.Ui.class,
                            SiteCommand.class),
                    section("Cluster-wide configuration", ConfigCommand.class),
                    section(
                            "Cached objects",
                            ObjectCommand.class,
                            PrefetchCommand.class,
                            ReportCommand.Origins.class,
                            ReportCommand.Slabs.class),
                    section(
                            "Cluster",
                            LogsCommand.class,
                            DoctorCommand.class,
                            JoinCommand.class,
                            DnsCommand.class,
                            MemberCommand.class,
                            ClusterFinalizeCommand.class,
                            ClusterRecoverCommand.class,
                            SnapshotCommand.class),
                    section("Prediction", PredictStatusCommand.class, PredictCommand.class),
                    section("Access", TokenCommand.class, CertShowCommand.class),
                    section("Keys and values", KeyCommand.class),
                    section(
                            "Client setup",
                            SettingsCommand.class,
                            CompletionCommand.class,
                            ManualCommand.class));

    private Commands() {}

    /** Creates a section, expanding each sealed type to the commands that implement it. */
    private static Section section(String heading, Class<?>... types) {
        List<Class<? extends Action>> commands = new ArrayList<>();
        for (Class<?> type : types) {
            Class<?>[] family =
                    type.isSealed() ? type.getPermittedSubclasses() : new Class<?>[] {type};
            Stream.of(family).forEach(each -> commands.add(each.asSubclass(Action.class)));
        }
        return new Section(heading, commands);
    }

    static Stream<Class<? extends Action>> all() {
        return SECTIONS.stream().flatMap(section -> section.commands().stream());
    }

    /** Returns the command with this name or alias. */
    static Optional<Class<? extends Action>> find(String name) {
        return all().filter(type ->
                        name(type).equals(name) || List.of(about(type).aliases()).contains(name))
                .findFirst();
    }

    /** Returns the commands whose names start with the given word, such as "cache". */
    static List<Class<? extends Action>> group(String word) {
        return all().filter(type -> name(type).startsWith(word + " ")).toList();
    }

    static Command about(Class<? extends Action> type) {
        return type.getAnnotation(Command.class);
    }

    /** Returns picocli's model of a command, without the global options. */
    static CommandSpec spec(Class<? extends Action> type) {
        CommandSpec spec = CommandSpec.forAnnotatedObject(type);
        if (Action.OnEdge.class.isAssignableFrom(type)) {
            var edge = OptionSpec.builder(EDGE).type(String.class).paramLabel("HOST:PORT");
            edge.description("HTTP address of the node to use. Default: chosen automatically.");
            spec.addOption(edge.build());
        }
        return spec;
    }

    static String name(Class<? extends Action> type) {
        return about(type).name();
    }

    /** Returns a command's default value for {@code --timeout}. */
    static String timeout(Class<? extends Action> type) {
        Action.Timeout timeout = type.getAnnotation(Action.Timeout.class);
        return timeout == null ? "5s" : timeout.value();
    }
}
