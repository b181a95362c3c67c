package io.neurocache.neuroctl.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that every command accepts. {@link Settings} combines them with the environment and
 * the saved login.
 */
public final class GlobalOptions {
    /** The values accepted by {@code --color}. */
    enum When {
        AUTO,
        ALWAYS,
        NEVER
    }

    @Option(
            names = "--endpoints",
            paramLabel = "LIST",
            description = "Comma-separated Raft addresses (HOST:PORT) of the nodes.")
    @Nullable String endpoints;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "Timeout for each call. Default: 5s.")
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

    // Neuroctl reads --color and --debug from the raw arguments, because they must also work when
    // parsing fails.
    @Option(
            names = "--color",
            paramLabel = "WHEN",
            description = "When to use color: auto, always or never.")
    When color = When.AUTO;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "File that contains the cluster secret.")
    @Nullable String secretFile;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Client certificate in PEM format.")
    @Nullable String tlsCert;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "Client private key in PKCS#8 PEM format.")
    @Nullable String tlsKey;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "Cluster CA certificate in PEM format.")
    @Nullable String tlsCa;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File that contains an access token for HTTP requests.")
    @Nullable String tokenFile;

    @Option(names = "--debug", description = "Print a stack trace for errors.")
    boolean isDebug;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean isHelp;

    /** Returns the output format that {@code --json} or {@code --output} selects. */
    public Format format() {
        return isJson ? Format.JSON : output;
    }

    /** Returns the value given for a setting on the command line, or null if it was not given. */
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
