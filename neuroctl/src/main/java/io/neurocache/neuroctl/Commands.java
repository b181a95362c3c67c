package io.neurocache.neuroctl;

import io.neurocache.neuroctl.access.CertShowCommand;
import io.neurocache.neuroctl.access.LoginCommand;
import io.neurocache.neuroctl.access.LogoutCommand;
import io.neurocache.neuroctl.access.SettingsCommand;
import io.neurocache.neuroctl.access.TokenCreateCommand;
import io.neurocache.neuroctl.access.TokenListCommand;
import io.neurocache.neuroctl.access.TokenRevokeCommand;
import io.neurocache.neuroctl.cache.CacheGetCommand;
import io.neurocache.neuroctl.cache.CacheLsCommand;
import io.neurocache.neuroctl.cache.CacheOriginsCommand;
import io.neurocache.neuroctl.cache.CachePrefetchCommand;
import io.neurocache.neuroctl.cache.CachePurgeCommand;
import io.neurocache.neuroctl.cache.CachePutCommand;
import io.neurocache.neuroctl.cache.CacheSlabsCommand;
import io.neurocache.neuroctl.cache.CacheStatCommand;
import io.neurocache.neuroctl.cache.CacheWarmCommand;
import io.neurocache.neuroctl.cache.ExplainCommand;
import io.neurocache.neuroctl.cache.TopCommand;
import io.neurocache.neuroctl.cluster.ClusterAddCommand;
import io.neurocache.neuroctl.cluster.ClusterDrainCommand;
import io.neurocache.neuroctl.cluster.ClusterFenceCommand;
import io.neurocache.neuroctl.cluster.ClusterMembersCommand;
import io.neurocache.neuroctl.cluster.ClusterPromoteCommand;
import io.neurocache.neuroctl.cluster.ClusterRemoveCommand;
import io.neurocache.neuroctl.cluster.ClusterTransferLeaderCommand;
import io.neurocache.neuroctl.cluster.DnsCommand;
import io.neurocache.neuroctl.cluster.InviteCommand;
import io.neurocache.neuroctl.cluster.JoinCommand;
import io.neurocache.neuroctl.cluster.LeaveCommand;
import io.neurocache.neuroctl.cluster.SnapshotRestoreCommand;
import io.neurocache.neuroctl.cluster.SnapshotSaveCommand;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.config.ConfigApplyCommand;
import io.neurocache.neuroctl.config.ConfigCheckCommand;
import io.neurocache.neuroctl.config.ConfigHistoryCommand;
import io.neurocache.neuroctl.config.ConfigReloadCommand;
import io.neurocache.neuroctl.config.ConfigRollbackCommand;
import io.neurocache.neuroctl.config.ConfigViewCommand;
import io.neurocache.neuroctl.config.SiteAddCommand;
import io.neurocache.neuroctl.config.SiteListCommand;
import io.neurocache.neuroctl.config.SiteRemoveCommand;
import io.neurocache.neuroctl.config.SiteSetCommand;
import io.neurocache.neuroctl.keys.CasCommand;
import io.neurocache.neuroctl.keys.DelCommand;
import io.neurocache.neuroctl.keys.GetCommand;
import io.neurocache.neuroctl.keys.PutCommand;
import io.neurocache.neuroctl.keys.ScanCommand;
import io.neurocache.neuroctl.keys.WatchCommand;
import io.neurocache.neuroctl.predict.PredictActivateCommand;
import io.neurocache.neuroctl.predict.PredictDeactivateCommand;
import io.neurocache.neuroctl.predict.PredictOffCommand;
import io.neurocache.neuroctl.predict.PredictOnCommand;
import io.neurocache.neuroctl.predict.PredictStatusCommand;
import io.neurocache.neuroctl.status.ClusterFinalizeCommand;
import io.neurocache.neuroctl.status.DoctorCommand;
import io.neurocache.neuroctl.status.EventsCommand;
import io.neurocache.neuroctl.status.LogsCommand;
import io.neurocache.neuroctl.status.StatusCommand;
import io.neurocache.neuroctl.status.UiCommand;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/**
 * The list of all commands. A start builds picocli's model of only the one that is called, because
 * those of all commands would double its time.
 */
final class Commands {
    /** Commands under one heading of the help. */
    record Section(String heading, List<Class<? extends Action>> commands) {}

    static final List<Section> SECTIONS =
            List.of(
                    new Section(
                            "Sites",
                            List.of(
                                    StatusCommand.class,
                                    TopCommand.class,
                                    ExplainCommand.class,
                                    CachePurgeCommand.class,
                                    EventsCommand.class,
                                    UiCommand.class,
                                    SiteAddCommand.class,
                                    SiteListCommand.class,
                                    SiteSetCommand.class,
                                    SiteRemoveCommand.class)),
                    new Section(
                            "Configuration of all nodes",
                            List.of(
                                    ConfigCheckCommand.class,
                                    ConfigApplyCommand.class,
                                    ConfigViewCommand.class,
                                    ConfigHistoryCommand.class,
                                    ConfigRollbackCommand.class,
                                    ConfigReloadCommand.class)),
                    new Section(
                            "Cached objects",
                            List.of(
                                    CacheGetCommand.class,
                                    CachePutCommand.class,
                                    CachePrefetchCommand.class,
                                    CacheWarmCommand.class,
                                    CacheLsCommand.class,
                                    CacheStatCommand.class,
                                    CacheOriginsCommand.class,
                                    CacheSlabsCommand.class)),
                    new Section(
                            "Cluster",
                            List.of(
                                    LogsCommand.class,
                                    DoctorCommand.class,
                                    InviteCommand.class,
                                    JoinCommand.class,
                                    LeaveCommand.class,
                                    DnsCommand.class,
                                    ClusterMembersCommand.class,
                                    ClusterAddCommand.class,
                                    ClusterDrainCommand.class,
                                    ClusterFenceCommand.class,
                                    ClusterFinalizeCommand.class,
                                    ClusterPromoteCommand.class,
                                    ClusterRemoveCommand.class,
                                    ClusterTransferLeaderCommand.class,
                                    SnapshotSaveCommand.class,
                                    SnapshotRestoreCommand.class)),
                    new Section(
                            "Prediction",
                            List.of(
                                    PredictStatusCommand.class,
                                    PredictOnCommand.class,
                                    PredictOffCommand.class,
                                    PredictActivateCommand.class,
                                    PredictDeactivateCommand.class)),
                    new Section(
                            "Access",
                            List.of(
                                    TokenCreateCommand.class,
                                    TokenListCommand.class,
                                    TokenRevokeCommand.class,
                                    CertShowCommand.class)),
                    new Section(
                            "Keys and values",
                            List.of(
                                    GetCommand.class,
                                    PutCommand.class,
                                    DelCommand.class,
                                    CasCommand.class,
                                    ScanCommand.class,
                                    WatchCommand.class)),
                    new Section(
                            "Settings of neuroctl",
                            List.of(
                                    LoginCommand.class,
                                    LogoutCommand.class,
                                    SettingsCommand.class,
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

    static String name(Class<? extends Action> type) {
        return about(type).name();
    }

    /** Returns the default of {@code --timeout} for a command. */
    static String timeout(Class<? extends Action> type) {
        Action.Timeout timeout = type.getAnnotation(Action.Timeout.class);
        return timeout == null ? "5s" : timeout.value();
    }
}
