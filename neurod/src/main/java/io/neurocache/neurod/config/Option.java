package io.neurocache.neurod.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code neurod}. Each has a flag and an environment variable: {@code --slab-size}
 * is {@code NEURO_SLAB_SIZE}.
 */
public enum Option {
    ID("--id", "N", Group.NODE, "Node id. Default: 1, or the only id in --config."),
    CONFIG("--config", "FILE", Group.NODE, "nodes.yaml: node addresses and limits. Default: none."),
    DATA_DIR(
            "--data-dir",
            "DIR",
            Group.NODE,
            "Data directory. Default: ~/.local/state/neurocache/<id>, or under $XDG_STATE_HOME."),
    RAFT_LISTEN(
            "--raft-listen",
            "HOST:PORT",
            Group.NODE,
            "Listen address for Raft. Requires a secret or TLS unless it is a loopback address."
                    + " Default: from --config, else 127.0.0.1:7000."),
    RAFT_SECRET_FILE(
            "--raft-secret-file",
            "FILE",
            Group.NODE,
            "File with the shared secret for the Raft port. Default: none."),
    RAFT_TLS_CERT(
            "--raft-tls-cert",
            "FILE",
            Group.NODE,
            "This node's certificate for the Raft port (PEM). Default: none, no TLS."),
    RAFT_TLS_KEY(
            "--raft-tls-key", "FILE", Group.NODE, "Private key for --raft-tls-cert (PKCS#8 PEM)."),
    RAFT_TLS_CA(
            "--raft-tls-ca",
            "FILE",
            Group.NODE,
            "CA certificate that signed the certificates of all nodes (PEM)."),
    ORIGINS(
            "--origins",
            "FILE",
            Group.CACHE,
            "origins.yaml: routes to the origin servers. Default: none, only uploaded objects are"
                    + " served."),
    SLAB_SIZE(
            "--slab-size",
            "SIZE",
            Group.CACHE,
            "Cache size, on disk and in memory, 8MiB to 256GiB. Default: 1GiB."),
    EVICTION("--eviction", "POLICY", Group.CACHE, Eviction.ACCEPTED + ". Default: learned."),
    OBJECTIVE(
            "--objective",
            "GOAL",
            Group.CACHE,
            "Goal of learned eviction: hits, bytes, time or money. Default: hits."),
    PREFETCH(
            "--prefetch",
            "MODE",
            Group.CACHE,
            "Prefetching: off, thrifty or normal. Default: thrifty."),
    TRAIN_EVERY(
            "--train-every",
            "DURATION",
            Group.CACHE,
            "Train a prediction model at most this often, 10m to 30d. Default: off."),
    EDGE_LISTEN(
            "--edge-listen",
            "HOST:PORT",
            Group.EDGE,
            "Listen address for HTTP, TCP and UDP. Default: from --config, else 127.0.0.1:8080."),
    TLS_CERT(
            "--tls-cert",
            "FILE",
            Group.EDGE,
            "Certificate chain (PEM). Default: a development certificate in the data directory."),
    TLS_KEY("--tls-key", "FILE", Group.EDGE, "Private key for --tls-cert (PEM, not encrypted)."),
    LIMIT(
            "--limit",
            "KEY=VALUE",
            Group.EDGE,
            "Client limit, such as idle-timeout=30s; can be repeated. Keys: "
                    + String.join(", ", LimitValues.KEYS)
                    + "."),
    DRAIN_DELAY(
            "--drain-delay",
            "DURATION",
            Group.EDGE,
            "On shutdown, how long /health returns 503 before the node stops accepting connections,"
                    + " 0s to 10m. Default: 0s on loopback, else 5s."),
    LOG_LEVEL(
            "--log-level",
            "LEVEL",
            Group.LOG,
            "error, warn, info, debug or trace, or edge=debug. Default: info."),
    LOG_FORMAT("--log-format", "FORMAT", Group.LOG, "Log format: plain or json. Default: plain."),
    ACCESS_LOG(
            "--access-log",
            "FILE",
            Group.LOG,
            "Access log, - for standard output, or off. Default: on for sites."),
    ACCESS_LOG_FORMAT(
            "--access-log-format", "FORMAT", Group.LOG, "json or combined. Default: json.");

    /** A section of the help text. */
    public enum Group {
        NODE("Node"),
        CACHE("Cache"),
        EDGE("Edge"),
        LOG("Log");

        private final String heading;

        Group(String heading) {
            this.heading = heading;
        }

        /** Returns the section's heading. */
        public String heading() {
            return heading;
        }
    }

    private final String flag;
    private final String valueName;
    private final Group group;
    private final String help;

    Option(String flag, String valueName, Group group, String help) {
        this.flag = flag;
        this.valueName = valueName;
        this.group = group;
        this.help = help;
    }

    /** Returns the option with this flag, including its dashes, or null. */
    static @Nullable Option ofFlag(String flag) {
        for (Option option : values()) {
            if (option.flag.equals(flag)) {
                return option;
            }
        }
        return null;
    }

    /** Returns the flag, including its dashes. */
    public String flag() {
        return flag;
    }

    /** Returns the placeholder for the value in the help text. */
    public String valueName() {
        return valueName;
    }

    /** Returns the description in the help text. */
    public String help() {
        return help;
    }

    /** Returns the name of the environment variable. */
    public String variable() {
        return "NEURO_" + flag.substring(2).toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Returns the options of a group in declaration order. */
    public static List<Option> of(Group group) {
        return Arrays.stream(values()).filter(option -> option.group == group).toList();
    }
}
