package io.neurocache.neurod.config;

import io.neurocache.base.Suggestion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The command line of {@code neurod}, and the environment that completes it: {@code --slab-size} is
 * also {@code NEURO_SLAB_SIZE}. Values stay text, so that {@link SettingsReader} can report all
 * errors at once. Not modified after {@link #parse}.
 *
 * <p>picocli only formats the help. The AOT cache skips its old class files, so its parser would
 * take a fifth of each start.
 */
public final class Options {
    private static final Set<String> SWITCHES =
            Set.of("--check-config", "--version", "--help", "-h");

    final List<String> sites = new ArrayList<>();
    final SitesGroup site;
    final NodeGroup node;
    final CacheGroup cache;
    final EdgeGroup edge;
    final LogGroup log;

    private final Map<String, String> environment;

    /** The flags on the command line, with a value for each use. */
    private final Map<String, List<Value>> given = new LinkedHashMap<>();

    /** The options that take a value, in the order of the help. */
    private final List<Flag> flags = new ArrayList<>();

    private String heading = "";

    final class SitesGroup {
        final Value acme =
                value(
                        "--acme",
                        "EMAIL",
                        "Get certificates from Let's Encrypt, and accept its terms.");
        final Value listen =
                value(
                        "--listen",
                        "[HOST:]PORT",
                        "Default: 127.0.0.1:8088; with a HOST=, ports 80 and 443.");
        final Value defaultTtl =
                value(
                        "--default-ttl",
                        "DURATION",
                        "Lifetime of responses that state none. Default: estimated.");
        final Value origins =
                value(
                        "--origins",
                        "FILE",
                        "origins.yaml: sites with all settings, instead of the above.");
    }

    final class NodeGroup {
        final Value id = value("--id", "N", "Node id. Default: 1, or the only id in --config.");
        final Value config =
                value("--config", "FILE", "nodes.yaml: node addresses and limits. Default: none.");
        final Value dataDir =
                value(
                        "--data-dir",
                        "DIR",
                        "Default: neurocache/<id> in $XDG_STATE_HOME or ~/.local/state.");
        final Value snapshotDir =
                value(
                        "--snapshot-dir",
                        "DIR",
                        "Daily snapshots, or off. Default: snapshots in --data-dir.");
        final Value raftListen =
                value(
                        "--raft-listen",
                        "ADDRESS",
                        "mTLS unless on loopback. Default: from --config, or 127.0.0.1:7000.");
        final Value advertise =
                value(
                        "--advertise",
                        "HOST",
                        "Where other nodes reach this one. Default: detected.");
        final Value zone =
                value(
                        "--zone",
                        "NAME",
                        "The location that it shares with near nodes. Default: one for all.");
        final Value join =
                value(
                        "--join",
                        "NAME[:PORT]",
                        "DNS name of all nodes. An empty node joins their cluster.");
        final Value expect =
                value("--expect", "N", "With --join, how many empty nodes may found a cluster.");
        final Value raftSecretFile =
                value(
                        "--raft-secret-file",
                        "FILE",
                        "The cluster's secret. Default: generated in the data directory.");
        final Value raftTlsCert =
                value(
                        "--raft-tls-cert",
                        "FILE",
                        "Raft certificate (PEM), to use another CA than the secret's.");
        final Value raftTlsKey =
                value("--raft-tls-key", "FILE", "Private key for --raft-tls-cert (PKCS#8 PEM).");
        final Value raftTlsCa =
                value(
                        "--raft-tls-ca",
                        "FILE",
                        "CA certificate that signed the certificates of all nodes (PEM).");
    }

    final class CacheGroup {
        final Value slabSize =
                value(
                        "--slab-size",
                        "SIZE",
                        "Cache size, on disk and in memory, 8MiB to 8TiB. Default: 1GiB.");
        final Value slab =
                value(
                        "--slab",
                        "DIR:SIZE,...",
                        "Cache on other disks, instead of --slab-size: /mnt/a:2t,/mnt/b:2t");
        final Value eviction =
                value(
                        "--eviction",
                        "POLICY",
                        String.join(
                                        ", ",
                                        Stream.of(Eviction.values()).map(Eviction::label).toList())
                                + ". Default: ppo.");
        final Value objective =
                value(
                        "--objective",
                        "GOAL",
                        "Goal of learned eviction: hits, bytes, time or money. Default: hits.");
        final Value prefetchBudget =
                value(
                        "--prefetch-budget",
                        "PCT",
                        "Extra requests for each origin to keep the cache warm. Default: 25%%.");
    }

    final class EdgeGroup {
        final Value edgeListen =
                value(
                        "--edge-listen",
                        "ADDRESS",
                        "For HTTP, on TCP and UDP. Default: from --config, or 127.0.0.1:8080.");
        final Value tlsCert =
                value(
                        "--tls-cert",
                        "FILE",
                        "Certificate chain (PEM). Default: one from the cluster's CA.");
        final Value tlsKey =
                value("--tls-key", "FILE", "Private key for --tls-cert (PEM, not encrypted).");
        final List<Value> limits =
                values(
                        "--limit",
                        "KEY=VALUE",
                        "Client limit, such as idle-timeout=30s; can be repeated. Keys: "
                                + String.join(", ", Values.LIMIT_KEYS)
                                + ".");
        final Value drainDelay =
                value(
                        "--drain-delay",
                        "DURATION",
                        "On shutdown, how long no visitor must have come before the node stops"
                                + " listening, 0s to 10m. Default: 0s on loopback, else 7s.");
    }

    final class LogGroup {
        final Value logLevel =
                value(
                        "--log-level",
                        "LEVEL",
                        "error, warn, info, debug or trace, or edge=debug. Default: info.");
        final Value logFormat =
                value("--log-format", "FORMAT", "Log format: plain or json. Default: plain.");
        final Value accessLog =
                value(
                        "--access-log",
                        "FILE",
                        "Access log, - for standard output, or off. Default: on for sites.");
        final Value accessLogFormat =
                value("--access-log-format", "FORMAT", "json or combined. Default: json.");
    }

    /**
     * The value of an option.
     *
     * @param source the flag or variable that set it; the flag if none did
     * @param text null if it is not set
     */
    record Value(String source, @Nullable String text) {}

    private record Flag(String heading, String name, String label, String help, boolean isList) {}

    private Options(List<String> args, Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
        split(new ArrayDeque<>(args));
        site = group("Sites", SitesGroup::new);
        node = group("Node", NodeGroup::new);
        cache = group("Cache", CacheGroup::new);
        edge = group("Edge", EdgeGroup::new);
        log = group("Log", LogGroup::new);
    }

    /**
     * Parses a command line. Flags win over variables, and an empty variable counts as not set.
     *
     * @throws ConfigException if an option is unknown, lacks its value or is repeated
     */
    public static Options parse(List<String> args, Map<String, String> environment)
            throws ConfigException {
        Options options = new Options(args, environment);
        for (Map.Entry<String, List<Value>> uses : options.given.entrySet()) {
            options.check(uses.getKey(), uses.getValue());
        }
        return options;
    }

    /** Reads sites, switches, {@code --name=value} and {@code --name value}. */
    private void split(Deque<String> words) {
        while (!words.isEmpty()) {
            String word = words.pop();
            if (word.equals("--")) {
                sites.addAll(words);
                return;
            } else if (!word.startsWith("-")) {
                sites.add(word);
                continue;
            }
            String[] parts = word.split("=", 2);
            String text = parts.length > 1 ? parts[1] : null;
            if (text == null && !SWITCHES.contains(word) && startsWithValue(words)) {
                text = words.pop();
            }
            given.computeIfAbsent(parts[0], _ -> new ArrayList<>()).add(new Value(parts[0], text));
        }
    }

    private static boolean startsWithValue(Deque<String> words) {
        return !words.isEmpty()
                && !words.getFirst().startsWith("--")
                && !SWITCHES.contains(words.getFirst());
    }

    private <T> T group(String name, Supplier<T> options) {
        heading = name;
        return options.get();
    }

    /** Defines an option with one value. */
    private Value value(String name, String label, String help) {
        List<Value> all = define(new Flag(heading, name, label, help, false));
        return all.isEmpty() ? new Value(name, null) : all.getLast();
    }

    /** Defines an option that can be repeated, and whose values can be joined by commas. */
    private List<Value> values(String name, String label, String help) {
        List<Value> parts = new ArrayList<>();
        for (Value value : define(new Flag(heading, name, label, help, true))) {
            for (String text : String.valueOf(value.text).split(",", -1)) {
                parts.add(new Value(value.source, text));
            }
        }
        return parts;
    }

    /** Adds an option; returns the value of its variable, followed by those of its flag. */
    private List<Value> define(Flag flag) {
        flags.add(flag);
        String variable =
                "NEURO_" + flag.name.substring(2).toUpperCase(Locale.ROOT).replace('-', '_');
        List<Value> all = new ArrayList<>(given.getOrDefault(flag.name, List.of()));
        if (!environment(variable).isEmpty()) {
            all.addFirst(new Value(variable, environment(variable)));
        }
        return all;
    }

    private void check(String name, List<Value> uses) throws ConfigException {
        Flag flag = flags.stream().filter(each -> each.name.equals(name)).findAny().orElse(null);
        long texts = uses.stream().filter(use -> use.text != null).count();
        if (SWITCHES.contains(name)) {
            if (texts > 0) {
                throw invalid(name + " takes no value");
            }
        } else if (flag == null) {
            throw invalid("unknown option \"" + name + "\"" + suggestion(name));
        } else if (texts < uses.size()) {
            throw invalid(
                    "Missing required parameter for option '%s' (%s)".formatted(name, flag.label));
        } else if (texts > 1 && !flag.isList) {
            throw invalid(name + " was given " + texts + " times, expected once");
        }
    }

    private String suggestion(String name) {
        if (name.equals("--origin")) {
            return " (a server needs none: neurod localhost:3000)";
        }
        Stream<String> known = Stream.concat(flags.stream().map(Flag::name), SWITCHES.stream());
        return Suggestion.nearest(name, known.sorted().toList())
                .map(option -> " (did you mean \"" + option + "\"?)")
                .orElse("");
    }

    private static ConfigException invalid(String message) {
        return new ConfigException(List.of(message));
    }

    /** Returns the description of the program, which prints the help. */
    public CommandLine help() {
        CommandSpec command = CommandSpec.create().name("neurod");
        command.usageMessage()
                .width(100)
                .sortOptions(false)
                .customSynopsis(
                        "neurod [[HOST=]ORIGIN...] [OPTION...]",
                        "neurod replay FILE... [OPTION...]",
                        "neurod train --trace FILE... --out FILE [OPTION...]")
                .description(
                        "Runs a NeuroCache node, an HTTP cache for your own servers.",
                        "",
                        "Examples:",
                        "  neurod localhost:3000                 cache that server, on"
                                + " 127.0.0.1:8088",
                        "  neurod shop.example=localhost:3000 --acme you@example.com",
                        "                                        serve it with HTTPS",
                        "  neurod --origins origins.yaml         serve the sites of a file",
                        "  neurod replay access.log              which cache is best for your"
                                + " traffic",
                        "",
                        "Every option has an environment variable: --slab-size is NEURO_SLAB_SIZE."
                                + " Options override",
                        "variables, variables override files. Sizes look like 512MiB or 1g,"
                                + " durations like 30s.")
                .footer(
                        "",
                        "Signals: HUP reloads all files. TERM and INT stop gracefully, a second one"
                                + " at once.",
                        "Exit codes: 0 success, 1 failure, 2 invalid usage or configuration.");
        Map<String, ArgGroupSpec.Builder> groups = new LinkedHashMap<>();
        for (Flag flag : flags) {
            groups.computeIfAbsent(flag.heading, _ -> ArgGroupSpec.builder())
                    .addArg(
                            OptionSpec.builder(flag.name)
                                    .type(String.class)
                                    .paramLabel(flag.label)
                                    .description(flag.help)
                                    .build());
        }
        groups.computeIfAbsent("Other", _ -> ArgGroupSpec.builder())
                .addArg(
                        switchSpec(
                                "Check the configuration and exit with 0 or 2.", "--check-config"))
                .addArg(switchSpec("Print the version.", "--version"))
                .addArg(switchSpec("Print this help.", "-h", "--help"));
        groups.forEach((name, group) ->
                command.addArgGroup(group.validate(false).heading("%n" + name + ":%n").build()));
        return new CommandLine(command);
    }

    private static OptionSpec switchSpec(String help, String... names) {
        return OptionSpec.builder(names).description(help).build();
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
        return given.containsKey("--check-config");
    }

    public boolean isVersion() {
        return given.containsKey("--version");
    }

    public boolean isHelp() {
        return given.containsKey("--help") || given.containsKey("-h");
    }
}
