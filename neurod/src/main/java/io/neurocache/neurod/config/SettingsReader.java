package io.neurocache.neurod.config;

import io.neurocache.base.Suggestion;
import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.edge.address.HostPort;
import io.neurocache.edge.config.Limit;
import io.neurocache.edge.config.Limits;
import io.neurocache.edge.config.Units;
import io.neurocache.edge.config.Zones;
import io.neurocache.edge.tls.CertificateSource;
import io.neurocache.predict.eviction.PolicyKind;
import io.neurocache.raft.auth.SecurityFiles;
import io.neurocache.raft.auth.TlsFiles;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.SlabConfig.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Merges flags, environment, files and defaults. Collects all errors before it throws. */
final class SettingsReader {
    private static final int DEFAULT_ID = 1;
    private static final long DEFAULT_SLAB_BYTES = 1L << 30;
    private static final Pattern DISK = Pattern.compile("(.+):(\\d\\w*)(:sparse)?");

    /** An object may take at most the slab size divided by this. */
    private static final int LARGEST_OBJECT_DIVISOR = 4;

    private static final HostPort DEFAULT_RAFT_LISTEN = new HostPort("127.0.0.1", 7000);
    private static final int DEFAULT_EDGE_PORT = 8080;

    /** HAProxy's default checks need up to 6 s to notice a stop. */
    private static final Duration REMOTE_DRAIN_DELAY = Duration.ofSeconds(7);

    private static final Duration MAX_DRAIN_DELAY = Duration.ofMinutes(10);

    private final Instant readAt = Instant.now();
    private final Options options;
    private final ConfigErrors configErrors = new ConfigErrors();

    SettingsReader(Options options) {
        this.options = options;
    }

    Settings read() throws ConfigException {
        Path nodesFile = value(options.node.config, Values::path);
        Nodes nodes = nodesFile == null ? Nodes.NONE : NodesFile.read(nodesFile, configErrors);
        int id = id(nodes, nodesFile);
        Path dataDirectory = dataDirectory(id);
        Path clusterOrigins = Settings.clusterOrigins(dataDirectory);
        Path originsFile = value(options.site.origins, Values::path);
        CommandLineSites sites = new CommandLineSites(options.sites, configErrors);
        String arguments = originsText(sites);
        boolean isShared = Files.exists(clusterOrigins);
        Path activeOrigins = isShared ? clusterOrigins : originsFile;
        // Only a running node can receive a corrected version of the cluster's file.
        ConfigErrors originsErrors =
                isShared && !options.isCheck() ? new ConfigErrors() : configErrors;
        int before = originsErrors.count();
        Origins parsed =
                activeOrigins != null
                        ? OriginsFile.read(activeOrigins, originsErrors)
                        : arguments.isEmpty()
                                ? Origins.NONE
                                : OriginsFile.parse(
                                        CommandLineSites.FILE, arguments, originsErrors);
        boolean hasOrigins = originsErrors.count() == before;
        Origins origins = hasOrigins || !isShared ? parsed : Origins.NONE;
        List<Disk> disks = disks(dataDirectory);
        Eviction eviction = choice(options.cache.eviction, Eviction.PPO);
        SecurityFiles raftSecurity = raftSecurity();
        HostPort listen = listen(nodes, id, sites.loopback(DEFAULT_EDGE_PORT));
        HostPort raftListen = raftListen(nodes, id, nodesFile, raftSecurity);
        JoinSettings join = join(raftListen, raftSecurity, dataDirectory, id);
        Settings settings =
                new Settings(
                        nodesFile == null ? join.identity().id() : id,
                        zone(nodes.find(id), join.identity()),
                        dataDirectory,
                        disks,
                        eviction,
                        objective(eviction),
                        value(
                                options.cache.prefetchBudget,
                                PrefetchBudget::parse,
                                PrefetchBudget.DEFAULT),
                        raftListen,
                        raftSecurity,
                        nodes.list(),
                        nodes.timing(),
                        listen,
                        certificates(dataDirectory),
                        limits(
                                nodes,
                                disks.stream().mapToLong(Disk::sizeBytes).min().orElseThrow()),
                        originsFile,
                        arguments,
                        origins,
                        value(
                                options.edge.drainDelay,
                                Values.duration(Duration.ZERO, MAX_DRAIN_DELAY),
                                listen.isLoopback() ? Duration.ZERO : REMOTE_DRAIN_DELAY),
                        log(),
                        accessLog(dataDirectory),
                        snapshots(dataDirectory),
                        readAt,
                        join,
                        options);
        String rejection = settings.reject(origins);
        if (hasOrigins && !rejection.isEmpty()) {
            String source = options.site.origins.source();
            configErrors.add(Objects.toString(activeOrigins, source), rejection);
        }
        configErrors.throwIfAny();
        return settings;
    }

    /** Returns the origins.yaml that the arguments abbreviate; empty if they name no site. */
    private String originsText(CommandLineSites sites) {
        Options.SitesGroup site = options.site;
        for (Options.Value option : List.of(site.acme, site.listen, site.defaultTtl)) {
            if (option.text() != null && !options.hasSites()) {
                configErrors.add(
                        option.source(),
                        "requires a site, such as shop.example=localhost:3000; a file has its own"
                                + " keys");
            }
        }
        if (options.hasSites() && site.origins.text() != null) {
            configErrors.add(site.origins.source(), "cannot be combined with sites as arguments");
        } else if (options.hasSites() && site.acme.text() != null && !sites.hasHosts()) {
            configErrors.add(
                    site.acme.source(), "requires a host, as in shop.example=localhost:3000");
        }
        return sites.text(
                value(site.listen, ListenersReader::address),
                value(site.acme, CommandLineSites::word),
                value(site.defaultTtl, CommandLineSites::word));
    }

    private JoinSettings join(HostPort raftListen, SecurityFiles security, Path data, int id) {
        Options.NodeGroup node = options.node;
        HostPort name =
                value(
                        node.join,
                        text ->
                                text.contains(":")
                                        ? HostPort.parse(text)
                                        : new HostPort(text, raftListen.port()));
        long expect =
                value(
                        node.expect,
                        text ->
                                Values.parse(
                                        Limit.Unit.COUNT, 1, ClientConfig.MAX_ENDPOINTS - 1, text),
                        0L);
        if (name != null && (node.config.text() != null || security.tls() != null)) {
            configErrors.add(node.join.source(), "cannot be used with --config or --raft-tls-cert");
        } else if (name != null && security.secret() == null) {
            configErrors.add(
                    node.join.source(), "requires --raft-secret-file, the same on all nodes");
        } else if (expect > 0 && node.join.text() == null) {
            configErrors.add(node.expect.source(), "requires --join");
        }
        Identity identity = Identity.first(id);
        try {
            identity = Identity.read(data).orElse(identity);
        } catch (IOException e) {
            configErrors.add(node.dataDir.source(), String.valueOf(e.getMessage()));
        }
        return new JoinSettings(
                name, (int) expect, value(node.advertise, JoinSettings::parseHost, ""), identity);
    }

    private String zone(Nodes.@Nullable Member listed, Identity identity) {
        return value(
                options.node.zone, Zones::parse, listed == null ? identity.zone() : listed.zone());
    }

    private CacheObjective objective(Eviction eviction) {
        CacheObjective objective =
                value(options.cache.objective, Values.oneOf(CacheObjective.class));
        if (objective != null && eviction.kind() != PolicyKind.LEARNED) {
            configErrors.add(
                    options.cache.objective.source(), "only --eviction ppo has an objective");
        }
        return objective == null ? CacheObjective.HITS : objective;
    }

    private int id(Nodes nodes, @Nullable Path nodesFile) {
        Options.Value raw = options.node.id;
        Integer id = value(options.node.id, Nodes::parseId);
        if (nodes.list().isEmpty()) {
            return id == null ? DEFAULT_ID : id;
        }
        String ids =
                String.join(
                        ", ", nodes.list().stream().map(m -> Integer.toString(m.id())).toList());
        if (raw.text() == null && nodes.list().size() == 1) {
            return nodes.list().getFirst().id();
        }
        if (raw.text() == null) {
            configErrors.add("--id", "required; " + nodesFile + " has nodes " + ids);
        } else if (id != null && nodes.find(id) == null) {
            configErrors.add(
                    raw.source(),
                    "no node " + id + " in " + nodesFile + ", which has nodes " + ids);
        }
        return id == null ? DEFAULT_ID : id;
    }

    /** Also loads the files, so that errors in them are reported before the start. */
    private SecurityFiles raftSecurity() {
        Path secret = value(options.node.raftSecretFile, Values::path);
        Path certificate = value(options.node.raftTlsCert, Values::path);
        Path key = value(options.node.raftTlsKey, Values::path);
        Path authority = value(options.node.raftTlsCa, Values::path);
        TlsFiles tls = null;
        if (certificate != null && key != null && authority != null) {
            tls = new TlsFiles(certificate, key, authority);
        } else if (certificate != null || key != null || authority != null) {
            configErrors.add(
                    "--raft-tls-cert",
                    "requires --raft-tls-cert, --raft-tls-key and --raft-tls-ca together");
        }
        SecurityFiles files = new SecurityFiles(secret, tls);
        try {
            files.read();
        } catch (IOException e) {
            configErrors.add("Raft port security", String.valueOf(e.getMessage()));
        }
        return files;
    }

    /**
     * Returns the Raft listen address. Beyond loopback the nodes of a nodes.yaml must be given a
     * secret, because each would generate another one, and reject the others' tokens.
     */
    private HostPort raftListen(
            Nodes nodes, int id, @Nullable Path nodesFile, SecurityFiles security) {
        HostPort configured = value(options.node.raftListen, HostPort::parse);
        Nodes.Member member = nodes.find(id);
        HostPort listen = DEFAULT_RAFT_LISTEN;
        String source = options.node.raftListen.source();
        if (configured != null) {
            listen = configured;
        } else if (member != null) {
            listen = member.raft();
            source = nodesFile + ", node " + id;
        }
        if (!listen.isLoopback() && security.secret() == null && nodes.list().size() > 1) {
            configErrors.add(
                    source,
                    ConfigErrors.quoted(listen.toString())
                            + " is not a loopback address; set --raft-secret-file to the same"
                            + " secret on all nodes");
        }
        return listen;
    }

    private HostPort listen(Nodes nodes, int id, HostPort fallback) {
        Nodes.Member member = nodes.find(id);
        HostPort edge = member == null ? null : member.edge();
        return value(options.edge.edgeListen, HostPort::parse, edge == null ? fallback : edge);
    }

    private Path dataDirectory(int id) {
        Path configured = value(options.node.dataDir, Values::path);
        if (configured != null) {
            return configured.toAbsolutePath().normalize();
        }
        String state = options.environment("XDG_STATE_HOME");
        String home = options.environment("HOME");
        // The XDG specification requires relative paths to be ignored.
        if (!state.startsWith("/")) {
            if (!home.startsWith("/")) {
                configErrors.add(
                        options.node.dataDir.source(),
                        "required, because neither XDG_STATE_HOME nor HOME is set");
                return Path.of("/");
            }
            state = home + "/.local/state";
        }
        return Path.of(state, "neurocache", Integer.toString(id)).normalize();
    }

    private CertificateSource certificates(Path dataDirectory) {
        Path certificate = value(options.edge.tlsCert, Values::path);
        Path key = value(options.edge.tlsKey, Values::path);
        if (certificate != null && key != null) {
            return new CertificateSource.Files(certificate, key);
        }
        if (certificate != null) {
            configErrors.add(options.edge.tlsCert.source(), "requires --tls-key");
        }
        if (key != null) {
            configErrors.add(options.edge.tlsKey.source(), "requires --tls-cert");
        }
        return new CertificateSource.Development(dataDirectory.resolve(Settings.TLS_DIRECTORY));
    }

    private Limits limits(Nodes nodes, long slabBytes) {
        long largestObject = Math.min(slabBytes / LARGEST_OBJECT_DIVISOR, Limit.MAX_BODY.max());
        Map<Limit, Long> values = new EnumMap<>(Limit.class);
        values.put(Limit.MAX_BODY, largestObject);
        values.putAll(nodes.limits());
        for (Options.Value limit : options.edge.limits) {
            readLimit(String.valueOf(limit.text()), limit.source(), values);
        }
        long body = values.getOrDefault(Limit.MAX_BODY, largestObject);
        if (body > largestObject) {
            configErrors.add(
                    Limit.MAX_BODY.key(),
                    Units.formatSize(body)
                            + " exceeds a quarter of the slab size, "
                            + Units.formatSize(largestObject));
        }
        return new Limits(values);
    }

    private void readLimit(String setting, String source, Map<Limit, Long> values) {
        int equals = setting.indexOf('=');
        if (equals < 0) {
            configErrors.add(
                    source,
                    ConfigErrors.quoted(setting) + ": must be KEY=VALUE, such as idle-timeout=30s");
            return;
        }
        String key = setting.substring(0, equals).strip();
        String text = setting.substring(equals + 1).strip();
        Limit limit = Limit.ofKey(key);
        if (limit == null) {
            String suggestion = Suggestion.of(key, Values.LIMIT_KEYS);
            configErrors.add(source, "unknown limit " + ConfigErrors.quoted(key) + suggestion);
            return;
        }
        try {
            values.put(limit, Values.limit(limit, text));
        } catch (IllegalArgumentException e) {
            configErrors.add(source, key + " " + ConfigErrors.quoted(text) + ": " + e.getMessage());
        }
    }

    private List<Disk> disks(Path dataDirectory) {
        Options.CacheGroup cache = options.cache;
        if (cache.slab.text() != null && cache.slabSize.text() != null) {
            configErrors.add(
                    cache.slab.source(), "cannot be combined with " + cache.slabSize.source());
        }
        long bytes = value(cache.slabSize, SettingsReader::slabBytes, DEFAULT_SLAB_BYTES);
        return value(
                cache.slab,
                SettingsReader::disks,
                List.of(new Disk(Settings.slabFile(dataDirectory), bytes, false)));
    }

    private static List<Disk> disks(String text) {
        List<Disk> disks = new ArrayList<>();
        for (String each : text.split(",", -1)) {
            Matcher parts = DISK.matcher(each.strip());
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        "must be directories with sizes, such as /mnt/a:2t,/mnt/b:2t");
            }
            Path file = Values.path(parts.group(1)).resolve(Settings.SLAB_FILE).normalize();
            disks.add(new Disk(file, slabBytes(parts.group(2)), parts.group(3) != null));
        }
        if (disks.size() > SlabConfig.MAX_DISKS
                || disks.stream().map(Disk::file).distinct().count() < disks.size()) {
            throw new IllegalArgumentException(
                    "must be at most " + SlabConfig.MAX_DISKS + " different directories");
        }
        return disks;
    }

    private static long slabBytes(String text) {
        return Values.parse(
                Limit.Unit.BYTES, SlabConfig.MIN_SIZE_BYTES, SlabConfig.MAX_SIZE_BYTES, text);
    }

    private LogSettings log() {
        LogSettings.Format format = choice(options.log.logFormat, LogSettings.Format.PLAIN);
        LogSettings defaults = LogSettings.parse(options.hasSites() ? "warn" : "info", format);
        return value(options.log.logLevel, text -> LogSettings.parse(text, format), defaults);
    }

    private Optional<Path> snapshots(Path dataDirectory) {
        Options.Value option = options.node.snapshotDir;
        return "off".equals(option.text())
                ? Optional.empty()
                : Optional.of(value(option, Values::path, dataDirectory.resolve("snapshots")));
    }

    private Optional<AccessLogSettings> accessLog(Path dataDirectory) {
        var format = choice(options.log.accessLogFormat, AccessLogSettings.Format.JSON);
        String target = options.log.accessLog.text();
        if (target == null) {
            return Optional.of(
                    new AccessLogSettings(dataDirectory.resolve("access.log"), format, true));
        }
        return switch (target) {
            case "off" -> Optional.empty();
            case "-" -> Optional.of(new AccessLogSettings(null, format, false));
            default ->
                    Optional.ofNullable(value(options.log.accessLog, Values::path))
                            .map(file -> new AccessLogSettings(file, format, false));
        };
    }

    /** Parses an option; returns null if it is not set, or if it is invalid and reported. */
    private <T> @Nullable T value(Options.Value option, Function<String, T> parser) {
        String text = option.text();
        try {
            return text == null ? null : parser.apply(text);
        } catch (IllegalArgumentException e) {
            configErrors.add(
                    option.source(),
                    ConfigErrors.quoted(String.valueOf(text)) + ": " + e.getMessage());
            return null;
        }
    }

    private <T> T value(Options.Value option, Function<String, T> parser, T defaultValue) {
        return Objects.requireNonNullElse(value(option, parser), defaultValue);
    }

    private <E extends Enum<E>> E choice(Options.Value option, E defaultValue) {
        return value(option, Values.oneOf(defaultValue.getDeclaringClass()), defaultValue);
    }
}
