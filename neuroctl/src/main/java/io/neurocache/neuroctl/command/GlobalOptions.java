package io.neurocache.neuroctl.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that every command has. */
public final class GlobalOptions {
    enum When {
        AUTO,
        ALWAYS,
        NEVER
    }

    @Option(
            names = "--endpoints",
            paramLabel = "LIST",
            description = "Raft addresses of nodes, HOST:PORT,...")
    @Nullable String endpoints;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "Timeout of each call. Default: 5s.")
    @Nullable String timeout;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: table, json, yaml, raw or name.")
    Format output = Format.TABLE;

    @Option(names = "--json", description = "Same as --output json.")
    boolean isJson;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean isConfirmed;

    @Option(
            names = {"-q", "--quiet"},
            description = "Print only data and errors.")
    boolean isQuiet;

    // --color and --debug also apply to errors in the arguments, so Neuroctl looks for them itself.
    @Option(
            names = "--color",
            paramLabel = "WHEN",
            description = "Color messages: auto, always or never.")
    When color = When.AUTO;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "File with the cluster's secret.")
    @Nullable String secretFile;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "Client certificate, PEM.")
    @Nullable String tlsCert;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "Private key of the certificate, PKCS#8 PEM.")
    @Nullable String tlsKey;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "CA certificate of the cluster, PEM.")
    @Nullable String tlsCa;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File with a token, for edges that need one.")
    @Nullable String tokenFile;

    @Option(names = "--debug", description = "Print a stack trace for errors.")
    boolean isDebug;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean isHelp;

    /** Returns the value of a setting on the command line; null if it is not there. */
    @Nullable String value(Settings.Key key) {
        return switch (key) {
            case URL, TOKEN, CA -> null;
            case ENDPOINTS -> endpoints;
            case TIMEOUT -> timeout;
            case SECRET_FILE -> secretFile;
            case TLS_CERT -> tlsCert;
            case TLS_KEY -> tlsKey;
            case TLS_CA -> tlsCa;
            case TOKEN_FILE -> tokenFile;
        };
    }
}
