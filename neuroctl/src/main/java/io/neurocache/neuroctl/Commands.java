package io.neurocache.neuroctl;

import io.neurocache.neuroctl.access.CertShowCommand;
import io.neurocache.neuroctl.access.SettingsCommand;
import io.neurocache.neuroctl.access.TokenCommand;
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
import io.neurocache.neuroctl.status.DoctorCommand;
import io.neurocache.neuroctl.status.EventsCommand;
import io.neurocache.neuroctl.status.LogsCommand;
import io.neurocache.neuroctl.status.StatusCommand;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The list of all commands. A start builds picocli's model of only the one that is called, because
 * those of all commands would double its time.
 */
final class Commands {
    static final String EDGE = "--edge";

    record Section(String heading, List<Class<? extends Action>> commands) {}

    static final List<Section> SECTIONS =
            List.of(
                    new Section(
                            "Sites",
                            List.of(
                                    StatusCommand.class,
                                    TopCommand.class,
                                    ReportCommand.Explain.class,
                                    CachePurgeCommand.class,
                                    EventsCommand.class,
                                    ReportCommand.Ui.class,
                                    SiteCommand.Add.class,
                                    SiteCommand.Ls.class,
                                    SiteCommand.Set.class,
                                    SiteCommand.Remove.class)),
                    new Section(
                            "Configuration of all nodes",
                            List.of(
                                    ConfigCommand.Check.class,
                                    ConfigCommand.Apply.class,
                                    ConfigCommand.View.class,
                                    ConfigCommand.History.class,
                                    ConfigCommand.Rollback.class,
                                    ConfigCommand.Reload.class)),
                    new Section(
                            "Cached objects",
                            List.of(
                                    ObjectCommand.Get.class,
                                    ObjectCommand.Put.class,
                                    PrefetchCommand.Prefetch.class,
                                    PrefetchCommand.Warm.class,
                                    ObjectCommand.Ls.class,
                                    ObjectCommand.Stat.class,
                                    ReportCommand.Origins.class,
                                    ReportCommand.Slabs.class)),
                    new Section(
                            "Cluster",
                            List.of(
                                    LogsCommand.class,
                                    DoctorCommand.class,
                                    JoinCommand.Invite.class,
                                    JoinCommand.Join.class,
                                    JoinCommand.Leave.class,
                                    DnsCommand.class,
                                    MemberCommand.Ls.class,
                                    MemberCommand.Add.class,
                                    MemberCommand.Drain.class,
                                    MemberCommand.Fence.class,
                                    ClusterFinalizeCommand.class,
                                    MemberCommand.Promote.class,
                                    MemberCommand.Remove.class,
                                    MemberCommand.TransferLeader.class,
                                    SnapshotCommand.Save.class,
                                    SnapshotCommand.Restore.class)),
                    new Section(
                            "Prediction",
                            List.of(
                                    PredictStatusCommand.class,
                                    PredictCommand.On.class,
                                    PredictCommand.Off.class,
                                    PredictCommand.Activate.class,
                                    PredictCommand.Deactivate.class)),
                    new Section(
                            "Access",
                            List.of(
                                    TokenCommand.Create.class,
                                    TokenCommand.Ls.class,
                                    TokenCommand.Revoke.class,
                                    CertShowCommand.class)),
                    new Section(
                            "Keys and values",
                            List.of(
                                    KeyCommand.Get.class,
                                    KeyCommand.Put.class,
                                    KeyCommand.Del.class,
                                    KeyCommand.Cas.class,
                                    KeyCommand.Scan.class,
                                    KeyCommand.Watch.class)),
                    new Section(
                            "Settings of neuroctl",
                            List.of(
                                    SettingsCommand.Login.class,
                                    SettingsCommand.Logout.class,
                                    SettingsCommand.Show.class,
                                    CompletionCommand.class,
                                    ManualCommand.class)));

    private Commands() {}

    static Stream<Class<? extends Action>> all() {
        return SECTIONS.stream().flatMap(section -> section.commands().stream());
    }

    /** Returns the command with this name or alias. */
    static Optional<Class<? extends Action>> find(String name) {
        return all().filter(type ->
                        name(type).equals(name) || List.of(about(type).aliases()).contains(name))
                .findFirst();
    }

    /** Returns the commands whose names start with a word, such as those of "cache". */
    static List<Class<? extends Action>> group(String word) {
        return all().filter(type -> name(type).startsWith(word + " ")).toList();
    }

    static Command about(Class<? extends Action> type) {
        return type.getAnnotation(Command.class);
    }

    /** Returns picocli's model of a command, without the global options. */
    static CommandSpec spec(Class<? extends Action> type) {
        CommandSpec spec = CommandSpec.forAnnotatedObject(type);
        return Action.OnEdge.class.isAssignableFrom(type)
                ? spec.addOption(
                        OptionSpec.builder(EDGE)
                                .type(String.class)
                                .paramLabel("HOST:PORT")
                                .description(
                                        "HTTP address of an edge. Default: the first to respond.")
                                .build())
                : spec;
    }

    static String name(Class<? extends Action> type) {
        return about(type).name();
    }

    /** Returns the default of {@code --timeout} for a command. */
    static String timeout(Class<? extends Action> type) {
        Action.Timeout timeout = type.getAnnotation(Action.Timeout.class);
        return timeout == null ? "5s" : timeout.value();
    }
}
