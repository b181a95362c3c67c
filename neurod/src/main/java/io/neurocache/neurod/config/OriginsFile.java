package io.neurocache.neurod.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.ForwardAuth;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.config.Units;
import io.neurocache.neurod.presets.Preset;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Parses and validates origins.yaml, which is either a node's local file or the configuration that
 * the whole cluster shares.
 */
public final class OriginsFile {
    /// `sites` maps each host name to an origin, or to a mapping of settings. If a site has several
    /// names, write `sites` as a list, and give each entry its `hosts`.
    private static final String SITES = "sites";

    /// The top-level `origins` lists routes without a site. They apply only at the `--edge-listen`
    /// address, to hosts that have no site and to keys under `/cache/`.
    ///
    /// | key | meaning |
    /// |---|---|
    /// | `pattern` | The route's [pattern](#patterns), in place of `path`. A `preset` requires `**`. |
    ///
    /// If such a route has a `host`, the origin also serves `/admin`, `/ui` and `/health` there,
    /// and you cannot have a default site. A file may consist of just the list, or of one route
    /// such as `{ pattern: "*.js", origin: "https://backend.example" }`.
    private static final String ORIGINS = "origins";

    /// The top-level `trusted-proxies` lists the addresses or ranges of the [proxies in front of
    /// the node](origin-requests.md#proxies-in-front-of-a-node), whose `X-Forwarded-For` and
    /// `X-Forwarded-Proto` headers give each visitor's address and scheme. Without it, access rules
    /// see the proxy's address.
    private static final String TRUSTED_PROXIES = "trusted-proxies";

    /// The top-level `notify` is a webhook URL that is [notified](monitoring.md#notifications) when
    /// an incident starts or ends.
    private static final String NOTIFY = "notify";

    /// With the top-level `private-uploads: on`, reading an object under `/cache/` requires a
    /// token, even on loopback, and the response has `Cache-Control: private, no-store`. Each node
    /// enforces its own configuration, so set the key on all of them. By default, anyone may read
    /// it.
    private static final String PRIVATE_UPLOADS = "private-uploads";

    private static final List<String> FILE_KEYS =
            List.of(
                    SITES,
                    SiteDefaults.KEY,
                    "listen",
                    ORIGINS,
                    TRUSTED_PROXIES,
                    "acme",
                    NOTIFY,
                    PRIVATE_UPLOADS);

    /**
     * A placeholder path for the cluster's shared configuration when it is parsed from a string.
     */
    static final Path SHARED = Path.of("origins.yaml of all nodes");

    private static final String EXPECTED = "\"sites:\"";

    private static final String SHARED_SOCKETS = "/etc/neurocache/sockets/";

    private OriginsFile() {}

    /**
     * Reads a local origins.yaml and returns its valid parts. Any problems are added to {@code
     * errors}.
     */
    static Origins read(Path file, ConfigErrors errors) {
        var yaml = new YamlFile(file, EXPECTED, errors);
        return origins(file, yaml.read(), yaml.text(), null, errors);
    }

    /**
     * Reads this node's copy of the cluster's configuration and returns its valid parts. Any
     * problems are added to {@code errors}.
     */
    static Origins readShared(Path copy, SharedFiles files, ConfigErrors errors) {
        String stored = new YamlFile(copy, EXPECTED, errors).readText();
        return stored == null ? Origins.NONE : parseShared(withoutVersion(stored), files, errors);
    }

    /**
     * Removes the comment with the version number from a node's copy, so that its lines have the
     * same numbers as those of the cluster's configuration.
     */
    static String withoutVersion(String copy) {
        return copy.replaceFirst("^# version .*\\R", "");
    }

    static Origins parseShared(String text, SharedFiles files, ConfigErrors errors) {
        Node root = new YamlFile(SHARED, EXPECTED, errors).parse(text);
        return origins(SHARED, root, text, files, errors);
    }

    static Origins parse(Path file, String text, ConfigErrors errors) {
        return origins(file, new YamlFile(file, EXPECTED, errors).parse(text), text, null, errors);
    }

    private static Origins origins(
            Path file,
            @Nullable Node root,
            String text,
            @Nullable SharedFiles sharedFiles,
            ConfigErrors errors) {
        if (!RuleLimits.check(file, inLongForm(root), errors)) {
            return Origins.NONE;
        }
        YamlMapping mapping =
                YamlMapping.of(file, errors, inLongForm(root), "the file", FILE_KEYS, sharedFiles);
        if (mapping == null) {
            return Origins.NONE;
        }
        if (Stream.of(SITES, ORIGINS, PRIVATE_UPLOADS).noneMatch(mapping::has)) {
            mapping.addAtStart("missing key \"sites\"");
        }
        List<Listener> defaultListeners = ListenersReader.read(mapping);
        SitesReader sites = new SitesReader(mapping, defaultListeners);
        sites.read(mapping);
        HostMap<Site> byHost = new HostMap<>(sites.sites);
        List<Listener> listeners = ListenersReader.ofAll(mapping, byHost.values());
        // The acme setting may outlast the last site.
        Acme acme =
                AcmeReader.read(
                        mapping, sites, sites.sites.isEmpty() ? defaultListeners : listeners);
        int before = errors.count();
        List<String> keys = RuleReader.routeKeys("pattern", "exact", "preset");
        errors.files.startSite("the list \"origins\"");
        List<Rule> routes =
                RuleReader.list(mapping, ORIGINS, keys, each -> route(each, sites.reader));
        if (errors.count() == before && !routes.isEmpty()) {
            sites.defaults.complete(routes, routes.size(), mapping);
        }
        if (byHost.hosts().contains(HostMap.ANY)) {
            routes.stream()
                    .filter(rule -> !rule.conditions().host().isEmpty())
                    .findFirst()
                    .ifPresent(rule ->
                            mapping.addAtRule(
                                    rule,
                                    "a route that specifies a host is never used if the default"
                                        + " site \"*\" exists; define the host as a site instead"));
        }
        if (sharedFiles != null) {
            byHost.values().forEach(site -> checkSockets(site.rules(), mapping, sharedFiles));
            checkSockets(routes, mapping, sharedFiles);
        }
        List<AddressRange> trustedProxies =
                mapping.list(TRUSTED_PROXIES, Routes.MAX_TRUSTED_PROXIES, AddressRange::parse);
        Boolean isPrivate = mapping.string(PRIVATE_UPLOADS, Units::parseOnOrOff);
        try {
            var table = new Routes(byHost, routes, trustedProxies);
            return new Origins(
                    Boolean.TRUE.equals(isPrivate) ? table.withPrivateUploads() : table,
                    listeners,
                    mapping.has("sites") ? defaultListeners : Listener.DEFAULTS,
                    new HostMap<>(sites.certificates),
                    new HostMap<>(sites.clientAuthorities),
                    acme,
                    mapping.string(NOTIFY, OriginsFile::webhook),
                    sites.recognizable,
                    errors.flaws(),
                    errors.files,
                    file.toString(),
                    text);
        } catch (IllegalArgumentException e) {
            mapping.addAtStart(String.valueOf(e.getMessage()));
            return Origins.NONE;
        }
    }

    /**
     * Returns whether a file consists of one route or a list of routes, without the enclosing
     * "origins" key.
     */
    static boolean isShortForm(Node root) {
        if (root instanceof SequenceNode list) {
            return !list.getValue().isEmpty();
        }
        return (YamlMapping.hasKey(root, "pattern") || YamlMapping.hasKey(root, "path"))
                && FILE_KEYS.stream().noneMatch(key -> YamlMapping.hasKey(root, key));
    }

    /** Returns whether a file looks like an origins.yaml, whether or not it is valid. */
    static boolean resembles(Node root) {
        return root instanceof SequenceNode list
                ? list.getValue().stream().anyMatch(OriginsFile::resembles)
                : Stream.of(SITES, ORIGINS, "pattern", PRIVATE_UPLOADS)
                        .anyMatch(key -> YamlMapping.hasKey(root, key));
    }

    /** Moves the routes of a file in the short form under the key "origins". */
    private static @Nullable Node inLongForm(@Nullable Node root) {
        if (root == null || !isShortForm(root)) {
            return root;
        }
        Mark start = root.getStartMark();
        Mark end = root.getEndMark();
        Node key = new ScalarNode(Tag.STR, ORIGINS, start, start, ScalarStyle.PLAIN);
        Node routes =
                root instanceof SequenceNode
                        ? root
                        : new SequenceNode(
                                Tag.SEQ, true, List.of(root), start, end, FlowStyle.AUTO);
        return new MappingNode(
                Tag.MAP, true, List.of(new NodeTuple(key, routes)), start, end, FlowStyle.AUTO);
    }

    private static URI webhook(String text) {
        try {
            // Browsers accept these characters, and ntfy's templates use them.
            URI url = new URI(UrlPath.escaped(UrlPath.inAscii(text), '%', "{}|\""));
            if (text.matches("https?://.*") && url.getHost() != null && url.getUserInfo() == null) {
                return url;
            }
        } catch (URISyntaxException _) {
            // Discard the exception, because its message contains the URL, which may be a secret.
        }
        throw new IllegalArgumentException(
                "must be an HTTP or HTTPS URL without a username, such as"
                        + " https://chat.example/hooks/abc");
    }

    /**
     * Rejects Unix sockets outside {@link #SHARED_SOCKETS} that the command line has not named.
     * Otherwise, anyone with an admin token could reach a socket that runs commands on the host,
     * such as Docker's.
     */
    private static void checkSockets(List<Rule> rules, YamlMapping file, SharedFiles files) {
        for (Rule rule : rules) {
            Stream<List<OriginAddress>> origins = Stream.ofNullable(rule.find(RouteKey.ORIGIN));
            Stream<ForwardAuth> service = Stream.ofNullable(rule.find(RouteKey.FORWARD_AUTH));
            if (Stream.concat(origins.flatMap(List::stream), service.map(ForwardAuth::address))
                    .filter(each -> each.isSocket() && !files.arguments().contains(each.socket()))
                    .anyMatch(each -> !isSharedSocket(each.socket()))) {
                file.addAtRule(
                        rule,
                        "in the cluster's shared configuration, a socket must be in "
                                + SHARED_SOCKETS
                                + "; create a link to the socket in that directory");
            }
        }
    }

    /**
     * Returns whether a socket is in the permitted directory. Paths that contain {@code ..} are
     * rejected instead of normalized, because the kernel follows symbolic links before it resolves
     * {@code ..}.
     */
    private static boolean isSharedSocket(String path) {
        return path.startsWith(SHARED_SOCKETS) && !path.contains("/../");
    }

    /** Returns the rules for a route and its preset, or an empty list if the route is invalid. */
    private static List<Rule> route(YamlMapping mapping, RuleReader rules) {
        mapping.require("pattern");
        List<Rule> own =
                rules.route(mapping, "pattern", new Rule.Source(mapping.line(), "", false));
        Preset preset =
                mapping.string("preset", Preset::parse, Optional.<Preset>empty()).orElse(null);
        if (preset != null && !own.getFirst().pattern().equals(RuleReader.EVERYTHING)) {
            mapping.addAtValue("preset", "a preset applies to all paths; use pattern \"**\"");
        }
        if (!mapping.isValid()) {
            return List.of();
        }
        return preset == null
                ? own
                : PresetRules.around(preset, own.getFirst(), mapping.line("preset"));
    }

    static String host(String text) {
        Check.argument(!text.matches("[^:\\[\\]]+:\\d*"), "must be a host name without a port");
        // Let HostPort validate the name, after removing the brackets around an IPv6 address.
        String bare = text.replaceFirst("(?s)^\\[(.*)]\\z", "$1");
        return new HostPort(bare, 0).host().toLowerCase(Locale.ROOT);
    }
}
