package io.neurocache.neuroctl.command;

import io.neurocache.base.Check;
import io.neurocache.base.Quantities;
import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.Relay;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.auth.SecurityFiles;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.raft.auth.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the global settings. In order of precedence, each value comes from a flag, an
 * environment variable, the saved login or the default.
 *
 * <p>If a URL is set, all requests go to that node's admin API. If endpoints are set, requests go
 * to those Raft ports and to the HTTP addresses that they report. If neither is set, neuroctl looks
 * for a local node, first in {@code NEURO_DATA_DIR} or {@code /var/lib/neurocache} and then among
 * the running nodes that the current user has started.
 *
 * <p>A Raft port accepts only a few kinds of requests without a credential. If the port belongs to
 * a {@link LocalNode}, all other requests are sent to that node's admin API with its token.
 */
public final class Settings {
    private static final String LOCAL = "127.0.0.1:7000";

    private static final String DATA_VARIABLE = "NEURO_DATA_DIR";
    private static final String PACKAGE_DATA = "/var/lib/neurocache";

    /** A placeholder configuration for commands that do not use the Raft client. */
    public static final ClientConfig NO_CLIENT =
            new ClientConfig(Endpoint.list(LOCAL), Duration.ofSeconds(1));

    private static final Duration MAX_TIMEOUT = Duration.ofDays(36_500);

    final GlobalOptions options;
    private final String timeout;
    private final Map<String, String> environment;
    private final Properties login;

    /**
     * The URLs of the nodes to contact. They are resolved only once, so that a node that starts in
     * the middle of a command cannot affect later checks.
     */
    private final List<String> urls;

    /** A setting that can come from a flag, an environment variable or the saved login. */
    public enum Key {
        URL("NEURO_URL"),
        TOKEN("NEURO_TOKEN"),
        CA("NEURO_CA_FILE"),
        ENDPOINTS("NEURO_ENDPOINTS"),
        TIMEOUT("NEURO_TIMEOUT"),
        SECRET_FILE("NEURO_RAFT_SECRET_FILE"),
        TLS_CERT("NEURO_RAFT_TLS_CERT"),
        TLS_KEY("NEURO_RAFT_TLS_KEY"),
        TLS_CA("NEURO_RAFT_TLS_CA"),
        TOKEN_FILE("NEURO_TOKEN_FILE");

        private final String text = name().toLowerCase(Locale.ROOT).replace('_', '-');
        private final String variable;

        Key(String variable) {
            this.variable = variable;
        }

        /** Returns a value in a form that is safe to print, which hides the token. */
        public String show(String value) {
            return this == TOKEN && !value.isEmpty() ? "(hidden)" : value;
        }

        public String text() {
            return text;
        }
    }

    /**
     * A setting's value and its source, which is a flag, an environment variable, the login or the
     * default.
     */
    public record Value(String text, String origin) {}

    /**
     * Resolves the settings for one command.
     *
     * @param timeout the command's default timeout, such as "5s"
     * @throws CommandException if the saved login cannot be read
     */
    public Settings(GlobalOptions options, Map<String, String> environment, String timeout)
            throws CommandException {
        this.options = options;
        this.timeout = timeout;
        this.environment = environment;
        // Ignore the saved login if addresses are given explicitly, because they may belong to
        // another cluster, and the saved token must not be sent there.
        this.login =
                isGiven(Key.URL) || isGiven(Key.ENDPOINTS) ? new Properties() : loginFile().read();
        this.urls = findUrls();
    }

    private boolean isGiven(Key key) {
        return options.value(key) != null || !environment.getOrDefault(key.variable, "").isEmpty();
    }

    /**
     * Returns settings that use the given login values, so that they can be tested before being
     * saved.
     *
     * @throws CommandException if the saved login is needed but cannot be read
     */
    public Settings withLogin(Map<Key, String> values) throws CommandException {
        Map<String, String> changed = new HashMap<>(environment);
        values.forEach((key, value) -> changed.put(key.variable, value));
        return new Settings(options, changed, timeout);
    }

    /**
     * Returns a setting's effective value and source. The text is empty if the setting is unset and
     * has no default.
     */
    public Value value(Key key) {
        String given = options.value(key);
        if (given != null) {
            return new Value(given, "--" + key.text);
        }
        String value = environment.getOrDefault(key.variable, "");
        if (!value.isEmpty()) {
            return new Value(value, key.variable);
        }
        String saved = login.getProperty(key.text);
        return saved == null
                ? new Value(
                        key == Key.TIMEOUT ? timeout : key == Key.ENDPOINTS ? LOCAL : "", "default")
                : new Value(saved, "login");
    }

    public LoginFile loginFile() {
        return LoginFile.of(environment);
    }

    /**
     * Returns the HTTP addresses to send all requests to, or an empty list if the Raft ports should
     * be used instead.
     */
    public List<String> urls() {
        return urls;
    }

    private List<String> findUrls() {
        String list = options.endpoints == null ? value(Key.URL).text() : "";
        if (list.isEmpty() && !hasEndpoints()) {
            list = localAddress();
        }
        return list.isEmpty() ? List.of() : List.of(list.split(",", -1));
    }

    /**
     * Returns the HTTP address of the node on this host, or an empty string if no node is found.
     */
    String localAddress() {
        String address = addressInDataDirectory();
        // If the user specified a data directory, never fall back to a different node.
        if (!address.isEmpty() || hasDataDirectory()) {
            return address;
        }
        List<LocalNode> running = localNodes().stream().filter(LocalNode::isRunning).toList();
        int defaultPort = Endpoint.parse(LOCAL).port();
        return running.stream()
                .filter(node -> node.raft().port() == defaultPort)
                .findFirst()
                .or(() -> running.stream().findFirst())
                .map(LocalNode::address)
                .orElse("");
    }

    private String addressInDataDirectory() {
        return LocalNode.read(dataDirectory(), "address");
    }

    /**
     * Returns whether the user has specified Raft endpoints with a flag or an environment variable.
     */
    boolean hasEndpoints() {
        return isGiven(Key.ENDPOINTS);
    }

    /**
     * Returns whether a request may be sent to a guessed address. This is allowed only if the
     * settings specify neither a node nor a credential, because any user on the host could be
     * listening at that address.
     */
    boolean mayGuessEdge() throws IOException {
        return !hasEndpoints()
                && !hasDataDirectory()
                && !hasToken()
                && path(Key.SECRET_FILE) == null;
    }

    private boolean hasToken() throws CommandException {
        return !givenToken().isEmpty() || !login.getProperty(Key.TOKEN.text, "").isEmpty();
    }

    /**
     * Checks that an HTTP address reported by a Raft port is safe to send requests to.
     *
     * @throws CommandException if the address includes a scheme (which could disable TLS), or if a
     *     token is set and the address came from the unauthenticated default Raft port (where any
     *     user on the host could be listening)
     */
    void checkEdgeOfMember(String address) throws CommandException {
        if (address.contains("/")) {
            throw CommandException.failed(
                    "the Raft port reported an HTTP address that is not HOST:PORT",
                    "check that the process on the Raft port is a NeuroCache node");
        }
        boolean isGuessed =
                urls().isEmpty()
                        && value(Key.ENDPOINTS).origin().equals("default")
                        && path(Key.SECRET_FILE) == null
                        && path(Key.TLS_CERT) == null;
        if (isGuessed && hasToken()) {
            throw CommandException.usage(
                    "a token is set, but no node address is configured",
                    "set NEURO_URL, or use --edge");
        }
    }

    private boolean hasDataDirectory() {
        return !environment.getOrDefault(DATA_VARIABLE, "").isEmpty();
    }

    private Path dataDirectory() {
        String directory = environment.getOrDefault(DATA_VARIABLE, "");
        return Path.of(directory.isEmpty() ? PACKAGE_DATA : directory);
    }

    List<LocalNode> localNodes() {
        return LocalNode.findAll(dataDirectory(), environment);
    }

    public boolean quiet() {
        return options.isQuiet;
    }

    /**
     * Returns the Raft client's configuration, including its endpoints, timeout and credentials.
     *
     * @throws IOException if a setting is invalid or a credential file cannot be read
     */
    public ClientConfig client() throws IOException {
        String endpoints = value(Key.ENDPOINTS).text();
        SecurityFiles security = security();
        Duration time = timeout();
        try {
            return withRelays(Endpoint.list(endpoints), time, security.read());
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

    private ClientConfig withRelays(List<Endpoint> endpoints, Duration time, PortSecurity own)
            throws IOException {
        if (hasDataDirectory() && urls.isEmpty() && !hasEndpoints()) {
            // The default port may belong to a different node than the one that the user selected.
            // Fail only when a request is sent, because a command with --edge may not send any.
            var missing =
                    CommandException.tryLater(
                            "no node was found in " + dataDirectory(),
                            "check NEURO_DATA_DIR, start the node, and run neuroctl as the user who"
                                    + " started it");
            return new ClientConfig(endpoints, time, own, NodeRelay.failingWith(missing), null);
        }
        Relay fallback = own.tls() == null ? NodeRelay.ofLocalNodes(endpoints, this) : null;
        return new ClientConfig(endpoints, time, own, null, fallback);
    }

    /**
     * Returns the token specified by a flag or an environment variable, or an empty string if
     * neither is set.
     *
     * @throws CommandException if the token file cannot be read
     */
    public String givenToken() throws CommandException {
        return options.tokenFile == null && isGiven(Key.TOKEN)
                ? value(Key.TOKEN).text().strip()
                : isGiven(Key.TOKEN_FILE) ? readToken(path(Key.TOKEN_FILE)) : "";
    }

    /**
     * Returns the token to send to a node, or an empty string if no token is available. If no token
     * is configured, a local node's token is read from its data directory, provided that the
     * current user has access.
     *
     * @param resolved the address to which the request will be sent
     */
    String token(Endpoint edge, InetSocketAddress resolved) throws IOException {
        String token = givenToken();
        if (token.isEmpty() && edge.toString().equals(addressInDataDirectory())) {
            token = LocalNode.read(dataDirectory(), LocalNode.TOKEN_FILE);
        }
        if (token.isEmpty()) {
            token = login.getProperty(Key.TOKEN.text, "");
        }

        if (token.isEmpty()) {
            token = secret().map(secret -> secret.adminTokens().getFirst()).orElse("");
        }
        return token.isEmpty() ? localToken(resolved) : token;
    }

    private String localToken(InetSocketAddress edge) throws IOException {
        for (LocalNode node : localNodes()) {
            if (node.hasEdgeAt(edge)) {
                return node.token();
            }
        }
        return "";
    }

    /**
     * Reads the cluster secret, if a secret file is configured.
     *
     * @throws IOException if the file cannot be read
     */
    public Optional<SharedSecret> secret() throws IOException {
        Path file = path(Key.SECRET_FILE);
        return file == null ? Optional.empty() : Optional.of(SharedSecret.read(file));
    }

    private static String readToken(@Nullable Path file) throws CommandException {
        try {
            return file == null ? "" : Files.readString(file).strip();
        } catch (IOException e) {
            throw CommandException.failed(
                    "cannot read the token (" + e.getMessage() + ")",
                    "check --token-file and NEURO_TOKEN_FILE");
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
                    "TLS requires --tls-cert, --tls-key and --tls-ca",
                    "run neuroctl settings to see which of them are set");
        }
        return new SecurityFiles(secret, null);
    }

    @Nullable Path path(Key key) throws CommandException {
        Value value = value(key);
        try {
            return value.text().isEmpty() ? null : Path.of(value.text());
        } catch (InvalidPathException e) {
            throw CommandException.usage(
                    value.origin() + " is not a valid file name: \"" + value.text() + "\"",
                    "run neuroctl settings to see the current settings");
        }
    }

    /**
     * Returns the timeout for each call. A value without a unit is interpreted as seconds.
     *
     * @throws CommandException if the setting is not a valid duration
     */
    public Duration timeout() throws CommandException {
        String text = value(Key.TIMEOUT).text();
        try {
            Duration timeout =
                    Quantities.parseDuration(text.matches("[\\d.]+") ? text + "s" : text);
            Check.argument(timeout.compareTo(MAX_TIMEOUT) <= 0, "the value is too large");
            return timeout;
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(
                    "invalid time \"" + text + "\": " + e.getMessage(),
                    "check --timeout and NEURO_TIMEOUT");
        }
    }
}
