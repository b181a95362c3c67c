package io.neurocache.neurod.common.config;

import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.tls.CertificateSource;
import io.neurocache.predict.eviction.Objective;
import io.neurocache.raft.auth.ClusterTls;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.auth.SecurityFiles;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.raft.auth.TlsFiles;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The configuration of this node, merged from flags, environment, files and defaults, in this order
 * of precedence.
 *
 * @param zone its zone; empty for the default zone
 * @param raftSecurity the secret and TLS files that the operator has given
 * @param nodes all nodes including this one; empty for a standalone node
 * @param originsFile the file with sites and routes, which SIGHUP reloads; null if no file is
 *     configured
 * @param arguments the origins.yaml that the arguments abbreviate; empty if they name no site
 * @param origins the contents of either
 * @param sharedFiles the files that the configuration of the cluster may name
 * @param drainDelay how long a stopping node keeps listening after the last visitor's request
 * @param accessLog where the access log is written; empty if it is off
 * @param snapshots the directory of the daily snapshots; empty if they are off
 * @param readAt the time before the files were read
 * @param join how a node without nodes.yaml finds its cluster
 */
public record Settings(
        int id,
        String zone,
        Path dataDirectory,
        List<SlabConfig.Disk> disks,
        Eviction eviction,
        Objective objective,
        PrefetchBudget prefetchBudget,
        HostPort raftListen,
        SecurityFiles raftSecurity,
        List<Nodes.Member> nodes,
        Timing timing,
        HostPort listen,
        CertificateSource certificates,
        Limits limits,
        @Nullable Path originsFile,
        String arguments,
        Origins origins,
        SharedFiles sharedFiles,
        Duration drainDelay,
        LogSettings log,
        Optional<AccessLogSettings> accessLog,
        Optional<Path> snapshots,
        Instant readAt,
        JoinSettings join,
        Options options) {

    static final String CLUSTER_ORIGINS = "origins.yaml";

    public static final String TLS_DIRECTORY = "tls";

    /** The name of the generated secret, for a node that is not given one. */
    public static final String SECRET_FILE = "secret";

    static final String SLAB_FILE = "slab.dat";

    public Settings {
        nodes = List.copyOf(nodes);
    }

    /** Reads and validates the configuration, including all files it names. */
    public static Settings read(Options options) throws ConfigException {
        return new SettingsReader(options).read();
    }

    /** Returns why this node cannot use the content of origins.yaml; empty if it can. */
    public String reject(Origins origins) {
        List<Routes.Listed> routes = origins.routes().all();
        boolean hasPrice =
                routes.stream().anyMatch(each -> !each.route().get(RouteKey.PRICE).isFree());
        if (objective != Objective.MONEY || hasPrice) {
            return "";
        }
        String problem = "--objective money needs to know what an origin charges; ";
        if (routes.isEmpty()) {
            return problem + "add one to origins.yaml, with \"price: 0.09\" (per GB)";
        }
        var withOrigin = routes.stream().filter(each -> each.rule().has(RouteKey.ORIGIN));
        int line = withOrigin.findFirst().orElse(routes.getFirst()).rule().source().line();
        return problem + "add \"price: 0.09\" (per GB) to the one in line " + line;
    }

    /**
     * Returns this node's copy of the origins.yaml that an operator has applied to the whole
     * cluster. If it exists, {@code --origins} is ignored.
     */
    public Path clusterOrigins() {
        return dataDirectory.resolve(CLUSTER_ORIGINS);
    }

    /** Returns the text of this node's own origins.yaml; empty if it has none. */
    public String ownOrigins() throws IOException {
        return originsFile == null ? arguments : Files.readString(originsFile);
    }

    /** Returns whether that copy had errors, such as a missing certificate, and is not used. */
    public boolean lacksClusterOrigins() {
        return origins.file().isEmpty() && Files.exists(clusterOrigins());
    }

    /** Checks an origins.yaml for the whole cluster, and all files of this node that it names. */
    public void checkClusterOrigins(String text) throws ConfigException {
        parseClusterOrigins(text, new ConfigErrors());
    }

    /** Parses an origins.yaml for the whole cluster. Does not read the certificates of sites. */
    public Origins parseClusterOrigins(String text) throws ConfigException {
        return parseClusterOrigins(text, ConfigErrors.forUse());
    }

    private Origins parseClusterOrigins(String text, ConfigErrors errors) throws ConfigException {
        String name = OriginsFile.SHARED.toString();
        Origins parsed = OriginsFile.parseShared(text, sharedFiles, errors);
        String rejection = reject(parsed);
        if (!rejection.isEmpty()) {
            errors.add(name, rejection);
        }
        errors.rename(name, CLUSTER_ORIGINS);
        errors.throwIfAny();
        return parsed;
    }

    /**
     * Reads the copy of the cluster's origins.yaml again, or this node's own file if there is no
     * copy. Returns the sites of the arguments if there is neither.
     */
    public Origins readOrigins() throws ConfigException {
        if (!Files.exists(clusterOrigins())) {
            return originsFile == null ? origins : OriginsFile.read(originsFile);
        }
        ConfigErrors errors = ConfigErrors.forUse();
        Origins read = OriginsFile.readShared(clusterOrigins(), sharedFiles, errors);
        errors.throwIfAny();
        return read;
    }

    /** Returns the operator's files that a reload reads with this content of origins.yaml. */
    public Set<Path> files(Origins sites) {
        List<CertificateSource> sources = new ArrayList<>(sites.certificates().values());
        sources.add(certificates);
        Set<Path> files = new HashSet<>(sites.clientAuthorities().values());
        for (CertificateSource source : sources) {
            if (source instanceof CertificateSource.Files(Path certificate, Path key)) {
                Collections.addAll(files, certificate, key);
            }
        }
        if (raftSecurity.tls() instanceof TlsFiles(Path certificate, Path key, Path authority)) {
            Collections.addAll(files, certificate, key, authority);
        }
        sites.routes().all().stream()
                .flatMap(listed -> listed.route().get(RouteKey.ERROR_PAGE).values().stream())
                .forEach(page -> files.add(Path.of(page.file())));
        Stream.of(originsFile, raftSecurity.secret()).filter(Objects::nonNull).forEach(files::add);
        return files;
    }

    /**
     * Returns the file with the cluster's secret. Unless the operator has named one, it is
     * generated: in the data directory, or once for all nodes of a nodes.yaml. Those are then on
     * loopback, and recognize each other because only their user can read the file.
     */
    public Path secretFile() {
        if (raftSecurity.secret() != null) {
            return raftSecurity.secret();
        }
        Path ofUser = Path.of(System.getProperty("user.home"), Options.STATE_IN_HOME);
        return (nodes.size() > 1 ? options.stateDirectory().orElse(ofUser) : dataDirectory)
                .resolve(SECRET_FILE);
    }

    /** Reads the secret and the certificates of the Raft port. The result always has a secret. */
    public PortSecurity readSecurity() throws IOException {
        SharedSecret secret = SharedSecret.read(secretFile());
        TlsFiles files = raftSecurity.tls();
        if (files != null) {
            return new PortSecurity(secret, ClusterTls.read(files));
        }
        PortSecurity security = PortSecurity.ofNode(secret);
        return admitsAnonymous() ? security.admittingAnonymous() : security;
    }

    /** Like {@link #readSecurity}, but keeps the one in use if a file has become unusable. */
    public PortSecurity renewSecurity(PortSecurity used) {
        try {
            return readSecurity();
        } catch (IOException e) {
            LoggerFactory.getLogger(Settings.class)
                    .warn("keeping an old certificate: {}", e.getMessage());
            return used;
        }
    }

    /** Returns a loader for one attempt to read all certificates. */
    public CertificateLoader certificateLoader(SharedSecret secret, Clock clock) {
        return new CertificateLoader(
                dataDirectory.resolve(TLS_DIRECTORY), secret.authority(), clock);
    }

    /** Returns whether both of the node's own ports listen on loopback. Sites do not count. */
    public boolean isLoopbackOnly() {
        return listen.isLoopback() && raftListen.isLoopback();
    }

    private boolean admitsAnonymous() {
        return raftSecurity.secret() == null && raftSecurity.tls() == null && isLoopbackOnly();
    }

    /** Returns the active configuration in one line, for the log. */
    public String describe() {
        StringBuilder line = new StringBuilder();
        line.append("id=").append(id);
        line.append(zone.isEmpty() ? "" : " zone=" + zone);
        line.append(" data-dir=").append(dataDirectory);
        line.append(" slab-size=").append(Units.formatSize(slabBytes()));
        line.append(" eviction=").append(eviction.label());
        line.append(" objective=").append(Units.label(objective));
        line.append(" prefetch-budget=").append(prefetchBudget);

        line.append(" nodes=").append(Math.max(1, nodes.size()));
        line.append(" raft-listen=").append(raftListen);
        line.append(" raft-security=").append(admitsAnonymous() ? "mtls-or-anonymous" : "mtls");
        line.append(" edge-listen=").append(listen);
        line.append(" routes=").append(origins.routes().all().size());
        line.append(" drain-delay=").append(Units.formatDuration(drainDelay));
        limits.values()
                .forEach((limit, value) ->
                        line.append(" " + limit.key() + "=" + limit.unit().format(value)));
        return line.toString();
    }

    public long slabBytes() {
        return disks.stream().mapToLong(SlabConfig.Disk::sizeBytes).sum();
    }

    /** Returns the file of the cache if no disks are configured. */
    public static Path slabFile(Path dataDirectory) {
        return dataDirectory.resolve("slab").resolve(SLAB_FILE);
    }
}
