package io.neurocache.neuroctl.command;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The global settings. A flag wins over the environment, which wins over the login and the default.
 *
 * <p>With a URL, all requests go to the admin API of a node. With endpoints, they go to the Raft
 * ports, and to the edges that those name. With neither, the URL is that of the node whose data is
 * in {@code NEURO_DATA_DIR} or {@code /var/lib/neurocache}, if this user may read it, or else that
 * of a running node that this user has started.
 *
 * <p>Without a credential, a Raft port allows only a few requests. The others are then relayed by
 * the {@link LocalNode} that has this port, with its token.
 */
public final class Settings {
    private static final String LOCAL = "127.0.0.1:7000";

    private static final String DATA_VARIABLE = "NEURO_DATA_DIR";
    private static final String PACKAGE_DATA = "/var/lib/neurocache";

    /** For commands that contact no server. */
    public static final ClientConfig NO_CLIENT =
            new ClientConfig(Endpoint.list(LOCAL), Duration.ofSeconds(1));

    private static final Pattern TIME = Pattern.compile("(\\d{1,7})(ms|s|m|)");

    final GlobalOptions options;
    private final String timeout;
    private final Map<String, String> environment;
    private final Properties login;

    /** Decided once, so that a node that starts during a command changes no later check. */
    private final List<String> urls;

    /** A setting that a flag, a variable or the login can have. */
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

        /** Returns a value as it may be printed. */
        public String show(String value) {
            return this == TOKEN && !value.isEmpty() ? "(hidden)" : value;
        }

        public String text() {
            return text;
        }
    }

    /** A value and its source: a flag, a variable, the login or the default. */
    public record Value(String text, String origin) {}

    /** Creates the settings of one command, with its default timeout. */
    public Settings(GlobalOptions options, Map<String, String> environment, String timeout)
            throws CommandException {
        this.options = options;
        this.timeout = timeout;
        this.environment = environment;
        // Other addresses may be those of another cluster, which must not get the token.
        this.login =
                isGiven(Key.URL) || isGiven(Key.ENDPOINTS) ? new Properties() : loginFile().read();
        this.urls = findUrls();
    }

    private boolean isGiven(Key key) {
        return options.value(key) != null || !environment.getOrDefault(key.variable, "").isEmpty();
    }

    /** Returns settings in which these values replace the login, to try them. */
    public Settings withLogin(Map<Key, String> values) throws CommandException {
        Map<String, String> changed = new HashMap<>(environment);
        values.forEach((key, value) -> changed.put(key.variable, value));
        return new Settings(options, changed, timeout);
    }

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

    /** Returns the addresses of the nodes that get all requests; none to use the Raft ports. */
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

    /** Returns the address of the edge of this host's node; empty if no node is found. */
    String localAddress() {
        String address = addressInDataDirectory();
        // A directory that the user has named must not be replaced by another node's.
        if (!address.isEmpty() || !environment.getOrDefault(DATA_VARIABLE, "").isEmpty()) {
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

    /** Returns whether the user has chosen the Raft ports with a flag or a variable. */
    boolean hasEndpoints() {
        return isGiven(Key.ENDPOINTS);
    }

    /**
     * Returns whether no setting names a node or holds a credential. Only then may a request go to
     * a guessed address, where any user of the host could be listening.
     */
    boolean mayGuessEdge() throws IOException {
        return !hasEndpoints()
                && environment.getOrDefault(DATA_VARIABLE, "").isEmpty()
                && !hasToken()
                && path(Key.SECRET_FILE) == null;
    }

    private boolean hasToken() throws CommandException {
        return !givenToken().isEmpty() || !login.getProperty(Key.TOKEN.text, "").isEmpty();
    }

    /**
     * Checks the address of an edge that a Raft port has named, before any request goes there.
     *
     * @throws CommandException if the address has a scheme, which could turn TLS off. Also if a
     *     token would be sent there although any user of the host could have named it, by listening
     *     on the default Raft port
     */
    void checkEdgeOfMember(String address) throws CommandException {
        if (address.contains("/")) {
            throw CommandException.failed(
                    "the Raft port has named an edge that is not HOST:PORT",
                    "check that a node listens there");
        }
        boolean isGuessed =
                urls().isEmpty()
                        && value(Key.ENDPOINTS).origin().equals("default")
                        && path(Key.SECRET_FILE) == null
                        && path(Key.TLS_CERT) == null;
        if (isGuessed && hasToken()) {
            throw CommandException.usage(
                    "a token is set, but no node to send it to", "set NEURO_URL, or use --edge");
        }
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

    /** Returns the configuration of the client: endpoints, timeout and credentials. */
    public ClientConfig client() throws IOException {

        String endpoints = value(Key.ENDPOINTS).text();
        SecurityFiles security = security();
        Duration time = timeout();
        try {
            return withFallback(Endpoint.list(endpoints), time, security.read());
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

    private ClientConfig withFallback(List<Endpoint> endpoints, Duration time, PortSecurity own)
            throws IOException {
        Relay fallback = own.tls() == null ? NodeRelay.ofLocalNodes(endpoints, this) : null;
        return new ClientConfig(endpoints, time, own, null, fallback);
    }

    /** Returns the token of a flag or variable; empty if none is given. */
    public String givenToken() throws CommandException {
        return options.tokenFile == null && isGiven(Key.TOKEN)
                ? value(Key.TOKEN).text().strip()
                : isGiven(Key.TOKEN_FILE) ? readToken(path(Key.TOKEN_FILE)) : "";
    }

    /**
     * Returns the token for HTTP requests to an edge; empty if no token is found. Without a
     * setting, an edge gets the token in its own data directory, if this user may read that.
     *
     * @param resolved the address to which the request will go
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
                    "TLS needs --tls-cert, --tls-key and --tls-ca",
                    "neuroctl settings --origin shows which of them are set");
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
                    "neuroctl settings --origin shows the settings");
        }
    }

    public Duration timeout() throws CommandException {
        String text = value(Key.TIMEOUT).text();
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            throw CommandException.usage(
                    "invalid time \"" + text + "\"; use a value such as 5s or 500ms",
                    "check --timeout and NEURO_TIMEOUT");
        }
        long number = Long.parseLong(time.group(1));
        return switch (time.group(2)) {
            case "ms" -> Duration.ofMillis(number);
            case "m" -> Duration.ofMinutes(number);
            default -> Duration.ofSeconds(number);
        };
    }
}
