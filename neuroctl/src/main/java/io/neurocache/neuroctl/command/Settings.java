package io.neurocache.neuroctl.command;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.raft.auth.SecurityFiles;
import io.neurocache.raft.auth.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The global settings. A flag wins over the environment, which wins over the context and the
 * default.
 */
public final class Settings {
    private static final String LOCAL = "127.0.0.1:7000";

    /** For commands that contact no server. */
    public static final ClientConfig NO_CLIENT =
            new ClientConfig(Endpoint.list(LOCAL), Duration.ofSeconds(1));

    private static final Pattern TIME = Pattern.compile("(\\d{1,7})(ms|s|m|)");

    private final GlobalOptions options;
    private final String timeout;
    private final Map<String, String> environment;
    private final Contexts contexts;
    private final Map<String, String> context;

    /** A setting that a context can store. */
    public enum Key {
        ENDPOINTS("NEURO_ENDPOINTS", false),
        TIMEOUT("NEURO_TIMEOUT", false),
        SECRET_FILE("NEURO_RAFT_SECRET_FILE", true),
        TLS_CERT("NEURO_RAFT_TLS_CERT", true),
        TLS_KEY("NEURO_RAFT_TLS_KEY", true),
        TLS_CA("NEURO_RAFT_TLS_CA", true),
        TOKEN_FILE("NEURO_TOKEN_FILE", true);

        private final String text = name().toLowerCase(Locale.ROOT).replace('_', '-');
        private final String variable;
        private final boolean isFile;

        Key(String variable, boolean isFile) {
            this.variable = variable;
            this.isFile = isFile;
        }

        public String text() {
            return text;
        }
    }

    /** A value and its source: a flag, a variable, a context or the default. */
    public record Value(String text, String origin) {}

    /**
     * Creates the settings of one command.
     *
     * @param timeout the command's default timeout
     */
    public Settings(GlobalOptions options, Map<String, String> environment, String timeout) {
        this.options = options;
        this.timeout = timeout;
        this.environment = environment;
        this.contexts = Contexts.read(environment);
        this.context = contexts.values(contextName());
    }

    /** Returns the value of a setting and its source. */
    public Value value(Key key) {
        String given = options.value(key);
        if (given != null) {
            return new Value(given, "--" + key.text);
        }
        String value = environment.getOrDefault(key.variable, "");
        if (!value.isEmpty()) {
            return new Value(value, key.variable);
        }
        String saved = context.get(key.text);
        return saved == null
                ? new Value(
                        key == Key.TIMEOUT ? timeout : key == Key.ENDPOINTS ? LOCAL : "", "default")
                : new Value(saved, "context " + contextName());
    }

    /** Returns the name of the selected context; empty if no context is selected. */
    String contextName() {
        return options.context.isEmpty() ? contexts.current() : options.context;
    }

    public Contexts contexts() {
        return contexts;
    }

    /** Returns the given flags, to be saved in a context. File names are made absolute. */
    public Map<String, String> flags() {
        Map<String, String> flags = new LinkedHashMap<>();
        for (Key key : Key.values()) {
            String value = options.value(key);
            if (value != null) {
                boolean isFile = key.isFile && !value.isEmpty();
                flags.put(key.text, isFile ? Path.of(value).toAbsolutePath().toString() : value);
            }
        }
        return flags;
    }

    Format format() {
        return options.isJson ? Format.JSON : options.output;
    }

    boolean yes() {
        return options.isConfirmed;
    }

    public boolean quiet() {
        return options.isQuiet;
    }

    /** Returns the configuration of the client: endpoints, timeout and credentials. */
    public ClientConfig client() throws IOException {
        contexts.require(contextName());
        String endpoints = value(Key.ENDPOINTS).text();
        String timeout = value(Key.TIMEOUT).text();
        SecurityFiles security = security();
        try {
            return new ClientConfig(Endpoint.list(endpoints), duration(timeout), security.read());
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(
                    String.valueOf(e.getMessage()),
                    "use --endpoints HOST:PORT,... and --timeout 5s, or NEURO_ENDPOINTS and"
                            + " NEURO_TIMEOUT");
        } catch (IOException e) {
            throw CommandException.failed(
                    String.valueOf(e.getMessage()),
                    "check --secret-file, or --tls-cert, --tls-key and --tls-ca");
        }
    }

    /**
     * Returns the token for HTTP requests to an edge; empty if no token is found. Without a
     * setting, an edge on this host gets the token of the only node that this user runs here.
     */
    String token(boolean isLocal) throws CommandException {
        @Nullable Path file = path(Key.TOKEN_FILE);
        if (file == null && isLocal) {
            file = nodeToken();
        }
        if (file == null) {
            return "";
        }
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw CommandException.failed(
                    "cannot read the token (" + e.getMessage() + ")",
                    "check --token-file and NEURO_TOKEN_FILE");
        }
    }

    private @Nullable Path nodeToken() {
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        if (!state.startsWith("/")) {
            state = environment.getOrDefault("HOME", "") + "/.local/state";
        }
        Path nodes = Path.of(state, "neurocache");
        try (Stream<Path> directories = Files.list(nodes)) {
            List<Path> tokens =
                    directories
                            .map(node -> node.resolve("token"))
                            .filter(Files::isReadable)
                            .toList();
            return tokens.size() == 1 ? tokens.getFirst() : null;
        } catch (IOException _) {
            return null; // No node has its data there.
        }
    }

    private SecurityFiles security() throws CommandException {
        Path secret = path(Key.SECRET_FILE);
        Path certificate = path(Key.TLS_CERT);
        Path key = path(Key.TLS_KEY);
        Path authority = path(Key.TLS_CA);
        if (certificate != null && key != null && authority != null) {
            return new SecurityFiles(secret, new TlsFiles(certificate, key, authority));
        }
        if (certificate != null || key != null || authority != null) {
            throw CommandException.usage(
                    "TLS needs --tls-cert, --tls-key and --tls-ca",
                    "neuroctl context view --origin shows which of them are set");
        }
        return new SecurityFiles(secret, null);
    }

    private @Nullable Path path(Key key) throws CommandException {
        Value value = value(key);
        if (value.text().isEmpty()) {
            return null;
        }
        try {
            return Path.of(value.text());
        } catch (InvalidPathException e) {
            throw CommandException.usage(
                    value.origin() + " is not a valid file name: \"" + value.text() + "\"",
                    "neuroctl context view --origin shows the settings");
        }
    }

    private static Duration duration(String text) {
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            throw new IllegalArgumentException(
                    "invalid time \"" + text + "\"; use a value such as 5s or 500ms");
        }
        long number = Long.parseLong(time.group(1));
        return switch (time.group(2)) {
            case "ms" -> Duration.ofMillis(number);
            case "m" -> Duration.ofMinutes(number);
            default -> Duration.ofSeconds(number);
        };
    }
}
