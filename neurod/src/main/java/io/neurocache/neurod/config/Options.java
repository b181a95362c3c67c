package io.neurocache.neurod.config;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * The command line of {@code neurod}, and the environment that completes it: {@code --slab-size} is
 * also {@code NEURO_SLAB_SIZE}. Values stay text, so that {@link SettingsReader} can report all
 * errors at once. Not modified after {@link #parse}.
 */
@Command(
        name = "neurod",
        usageHelpWidth = 100,
        sortOptions = false,
        customSynopsis = {
            "neurod [[HOST=]ORIGIN...] [OPTION...]",
            "neurod replay FILE... [OPTION...]",
            "neurod train --trace FILE... --out FILE [OPTION...]"
        },
        description = {
            "Runs a NeuroCache node, an HTTP cache for your own servers.",
            "",
            "Examples:",
            "  neurod localhost:3000                 cache that server, on 127.0.0.1:8088",
            "  neurod shop.example=localhost:3000 --acme you@example.com",
            "                                        serve it with HTTPS",
            "  neurod --origins origins.yaml         serve the sites of a file",
            "  neurod replay access.log              which cache is best for your traffic",
            "",
            "Every option has an environment variable: --slab-size is NEURO_SLAB_SIZE. Options"
                    + " override",
            "variables, variables override files. Sizes look like 512MiB or 1g, durations like"
                    + " 30s.",
        },
        footer = {
            "",
            "Signals: HUP reloads all files. TERM and INT stop gracefully, a second one at once.",
            "Exit codes: 0 success, 1 failure, 2 invalid usage or configuration.",
        })
public final class Options {
    @Parameters(hidden = true)
    List<String> sites = List.of();

    @ArgGroup(validate = false, heading = "%nSites:%n")
    SitesGroup site = new SitesGroup();

    @ArgGroup(validate = false, heading = "%nNode:%n")
    NodeGroup node = new NodeGroup();

    @ArgGroup(validate = false, heading = "%nCache:%n")
    CacheGroup cache = new CacheGroup();

    @ArgGroup(validate = false, heading = "%nEdge:%n")
    EdgeGroup edge = new EdgeGroup();

    @ArgGroup(validate = false, heading = "%nLog:%n")
    LogGroup log = new LogGroup();

    @ArgGroup(validate = false, heading = "%nOther:%n")
    OtherGroup other = new OtherGroup();

    private final Map<String, String> environment;

    static final class SitesGroup {
        @Option(
                names = "--acme",
                paramLabel = "EMAIL",
                description = "Get certificates from Let's Encrypt, and accept its terms.")
        Value acme = Value.NONE;

        @Option(
                names = "--listen",
                paramLabel = "[HOST:]PORT",
                description = "Default: 127.0.0.1:8088; with a HOST=, ports 80 and 443.")
        Value listen = Value.NONE;

        @Option(
                names = "--default-ttl",
                paramLabel = "DURATION",
                description = "Lifetime of responses that state none. Default: estimated.")
        Value defaultTtl = Value.NONE;

        @Option(
                names = "--origins",
                paramLabel = "FILE",
                description = "origins.yaml: sites with all settings, instead of the above.")
        Value origins = Value.NONE;
    }

    static final class NodeGroup {
        @Option(
                names = "--id",
                paramLabel = "N",
                description = "Node id. Default: 1, or the only id in --config.")
        Value id = Value.NONE;

        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "nodes.yaml: node addresses and limits. Default: none.")
        Value config = Value.NONE;

        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                description = "Default: neurocache/<id> in $XDG_STATE_HOME or ~/.local/state.")
        Value dataDir = Value.NONE;

        @Option(
                names = "--snapshot-dir",
                paramLabel = "DIR",
                description = "Daily snapshots, or off. Default: snapshots in --data-dir.")
        Value snapshotDir = Value.NONE;

        @Option(
                names = "--raft-listen",
                paramLabel = "ADDRESS",
                description = "mTLS unless on loopback. Default: from --config, or 127.0.0.1:7000.")
        Value raftListen = Value.NONE;

        @Option(
                names = "--advertise",
                paramLabel = "HOST",
                description = "Where other nodes reach this one. Default: detected.")
        Value advertise = Value.NONE;

        @Option(
                names = "--zone",
                paramLabel = "NAME",
                description = "The location that it shares with near nodes. Default: one for all.")
        Value zone = Value.NONE;

        @Option(
                names = "--join",
                paramLabel = "NAME[:PORT]",
                description = "DNS name of all nodes. An empty node joins their cluster.")
        Value join = Value.NONE;

        @Option(
                names = "--expect",
                paramLabel = "N",
                description = "With --join, how many empty nodes may found a cluster.")
        Value expect = Value.NONE;

        @Option(
                names = "--raft-secret-file",
                paramLabel = "FILE",
                description = "The cluster's secret. Default: generated in the data directory.")
        Value raftSecretFile = Value.NONE;

        @Option(
                names = "--raft-tls-cert",
                paramLabel = "FILE",
                description = "Raft certificate (PEM), to use another CA than the secret's.")
        Value raftTlsCert = Value.NONE;

        @Option(
                names = "--raft-tls-key",
                paramLabel = "FILE",
                description = "Private key for --raft-tls-cert (PKCS#8 PEM).")
        Value raftTlsKey = Value.NONE;

        @Option(
                names = "--raft-tls-ca",
                paramLabel = "FILE",
                description = "CA certificate that signed the certificates of all nodes (PEM).")
        Value raftTlsCa = Value.NONE;
    }

    static final class CacheGroup {

        @Option(
                names = "--slab-size",
                paramLabel = "SIZE",
                description = "Cache size, on disk and in memory, 8MiB to 8TiB. Default: 1GiB.")
        Value slabSize = Value.NONE;

        @Option(
                names = "--slab",
                paramLabel = "DIR:SIZE,...",
                description = "Cache on other disks, instead of --slab-size: /mnt/a:2t,/mnt/b:2t")
        Value slab = Value.NONE;

        @Option(
                names = "--eviction",
                paramLabel = "POLICY",
                completionCandidates = Policies.class,
                description = "${COMPLETION-CANDIDATES}. Default: ppo.")
        Value eviction = Value.NONE;

        @Option(
                names = "--objective",
                paramLabel = "GOAL",
                description =
                        "Goal of learned eviction: hits, bytes, time or money. Default: hits.")
        Value objective = Value.NONE;

        @Option(
                names = "--prefetch-budget",
                paramLabel = "PCT",
                description =
                        "Extra requests for each origin to keep the cache warm. Default: 25%%.")
        Value prefetchBudget = Value.NONE;
    }

    static final class EdgeGroup {
        @Option(
                names = "--edge-listen",
                paramLabel = "ADDRESS",
                description =
                        "For HTTP, on TCP and UDP. Default: from --config, or 127.0.0.1:8080.")
        Value edgeListen = Value.NONE;

        @Option(
                names = "--tls-cert",
                paramLabel = "FILE",
                description = "Certificate chain (PEM). Default: one from the cluster's CA.")
        Value tlsCert = Value.NONE;

        @Option(
                names = "--tls-key",
                paramLabel = "FILE",
                description = "Private key for --tls-cert (PEM, not encrypted).")
        Value tlsKey = Value.NONE;

        @Option(
                names = "--limit",
                paramLabel = "KEY=VALUE",
                split = ",",
                hideParamSyntax = true,
                completionCandidates = LimitKeys.class,
                description =
                        "Client limit, such as idle-timeout=30s; can be repeated. Keys:"
                                + " ${COMPLETION-CANDIDATES}.")
        List<Value> limits = List.of();

        @Option(
                names = "--drain-delay",
                paramLabel = "DURATION",
                description =
                        "On shutdown, how long no visitor must have come before the node stops"
                                + " listening, 0s to 10m. Default: 0s on loopback, else 7s.")
        Value drainDelay = Value.NONE;
    }

    static final class LogGroup {
        @Option(
                names = "--log-level",
                paramLabel = "LEVEL",
                description = "error, warn, info, debug or trace, or edge=debug. Default: info.")
        Value logLevel = Value.NONE;

        @Option(
                names = "--log-format",
                paramLabel = "FORMAT",
                description = "Log format: plain or json. Default: plain.")
        Value logFormat = Value.NONE;

        @Option(
                names = "--access-log",
                paramLabel = "FILE",
                description = "Access log, - for standard output, or off. Default: on for sites.")
        Value accessLog = Value.NONE;

        @Option(
                names = "--access-log-format",
                paramLabel = "FORMAT",
                description = "json or combined. Default: json.")
        Value accessLogFormat = Value.NONE;
    }

    static final class OtherGroup {
        @Option(
                names = "--check-config",
                description = "Check the configuration and exit with 0 or 2.")
        boolean isCheck;

        @Option(names = "--version", versionHelp = true, description = "Print the version.")
        boolean isVersion;

        @Option(
                names = {"-h", "--help"},
                usageHelp = true,
                description = "Print this help.")
        boolean isHelp;
    }

    static final class Policies implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Arrays.stream(Eviction.values()).map(Eviction::label).iterator();
        }
    }

    static final class LimitKeys implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Values.LIMIT_KEYS.iterator();
        }
    }

    /**
     * The value of an option.
     *
     * @param source the flag or variable that set it; the flag if none did
     * @param text null if it is not set
     */
    record Value(String source, @Nullable String text) {
        static final Value NONE = new Value("", null);
    }

    private Options(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    /**
     * Parses a command line. Flags win over variables, and an empty variable counts as not set.
     *
     * @throws ParameterException if an option is unknown, lacks its value or is repeated
     */
    public static Options parse(List<String> args, Map<String, String> environment) {
        Options options = new Options(environment);
        CommandLine line =
                new CommandLine(options)
                        .setExpandAtFiles(false)
                        .registerConverter(Value.class, text -> new Value("", text))
                        .setOverwrittenOptionsAllowed(true);
        line.parseArgs(args.toArray(String[]::new));
        for (OptionSpec option : line.getCommandSpec().options()) {
            if (option.auxiliaryTypes()[0] == Value.class) {
                options.complete(option, line);
            }
        }
        return options;
    }

    /** Sets the field of an option to its values with their sources. */
    private void complete(OptionSpec option, CommandLine line) {
        String flag = option.longestName();
        List<String> given = option.stringValues();
        if (given.size() > 1 && !option.isMultiValue()) {
            throw new ParameterException(
                    line, flag + " was given " + given.size() + " times, expected once");
        }
        String variable = "NEURO_" + flag.substring(2).toUpperCase(Locale.ROOT).replace('-', '_');
        String inherited = environment(variable);
        List<Value> values = new ArrayList<>();
        if (!inherited.isEmpty()) {
            for (String text : inherited.split(",", option.isMultiValue() ? -1 : 1)) {
                values.add(new Value(variable, text));
            }
        }
        given.forEach(text -> values.add(new Value(flag, text)));
        Value last = values.isEmpty() ? new Value(flag, null) : values.getLast();
        option.setValue(option.isMultiValue() ? values : last);
    }

    /** Returns an environment variable, or "" if it is not set. */
    String environment(String variable) {
        return environment.getOrDefault(variable, "");
    }

    /** Returns whether the arguments name sites, as when a person starts the node. */
    public boolean hasSites() {
        return !sites.isEmpty();
    }

    /** Returns whether a flag or variable sets the zone. */
    public boolean hasZone() {
        return node.zone.text() != null;
    }

    public boolean isCheck() {
        return other.isCheck;
    }

    public boolean isVersion() {
        return other.isVersion;
    }

    public boolean isHelp() {
        return other.isHelp;
    }
}
