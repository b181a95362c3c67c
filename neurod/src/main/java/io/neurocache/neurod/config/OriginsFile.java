package io.neurocache.neurod.config;

import io.neurocache.edge.address.AddressRange;
import io.neurocache.edge.address.HostPort;
import io.neurocache.edge.config.Listener;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.config.Rule;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.Node;

/**
 * Parses origins.yaml: the sites, their listeners, and routes for requests that belong to no site.
 */
public final class OriginsFile {
    private static final List<String> FILE_KEYS =
            List.of("sites", "listen", "origins", "trusted-proxies", "acme");

    /** Represents the file that all nodes of a cluster use, which is in no directory. */
    static final Path SHARED = Path.of("origins.yaml of all nodes");

    private final Path file;
    private final String name;
    private final ConfigErrors configErrors;
    private final RuleReader rules;

    private OriginsFile(Path file, ConfigErrors configErrors) {
        this.file = file;
        this.name = file.toString();
        this.configErrors = configErrors;
        this.rules = new RuleReader(name, configErrors);
    }

    /**
     * Reads and validates the file, and the certificates that it names.
     *
     * @throws ConfigException with all errors in the file
     */
    public static Origins read(Path file) throws ConfigException {
        ConfigErrors configErrors = new ConfigErrors();
        Origins origins = read(file, configErrors);
        configErrors.throwIfAny();
        return origins;
    }

    /** Returns the valid parts of the file and adds the errors of the others. */
    static Origins read(Path file, ConfigErrors configErrors) {
        int before = configErrors.count();
        @Nullable Node root = YamlFile.read(file, configErrors);
        return configErrors.count() > before ? Origins.NONE : origins(file, root, configErrors);
    }

    /** Parses the text of a file, like {@link #read}. */
    static Origins parse(Path file, String text, ConfigErrors configErrors) {
        int before = configErrors.count();
        @Nullable Node root = YamlFile.parse(file, text, configErrors);
        return configErrors.count() > before ? Origins.NONE : origins(file, root, configErrors);
    }

    private static Origins origins(Path file, @Nullable Node root, ConfigErrors configErrors) {
        OriginsFile reader = new OriginsFile(file, configErrors);
        if (root == null) {
            configErrors.add(reader.name, "file is empty; expected \"sites:\" or \"origins:\"");
            return Origins.NONE;
        }
        return reader.origins(root);
    }

    private Origins origins(Node root) {
        YamlMapping mapping = YamlMapping.of(name, configErrors, root, "the file", FILE_KEYS);
        if (mapping == null) {
            return Origins.NONE;
        }
        if (!mapping.has("sites") && !mapping.has("origins")) {
            mapping.addAtStart("missing key \"sites\" or \"origins\"");
        }
        SitesReader sites = new SitesReader(file, configErrors, rules);
        sites.read(mapping);
        List<Listener> listeners = new ListenersReader(name, configErrors).read(mapping);
        Acme acme =
                AcmeReader.read(
                        file,
                        configErrors,
                        mapping,
                        sites.sites(),
                        sites.certificates(),
                        listeners);
        int before = configErrors.count();
        List<Rule> routes =
                rules.list(
                        mapping, "origins", RuleReader.routeKeys("pattern", "preset"), this::route);
        if (configErrors.count() == before) {
            rules.checkEffects(routes);
        }
        List<AddressRange> trustedProxies =
                mapping.atMost(
                        "trusted-proxies",
                        Routes.MAX_TRUSTED_PROXIES,
                        mapping.strings("trusted-proxies", AddressRange::parse));
        try {
            return new Origins(
                    new Routes(sites.sites(), routes, trustedProxies),
                    listeners,
                    sites.certificates(),
                    sites.clientAuthorities(),
                    acme,
                    name);
        } catch (IllegalArgumentException e) {
            mapping.addAtStart(String.valueOf(e.getMessage()));
            return Origins.NONE;
        }
    }

    /** Returns the rules of a route and of its preset; none if there are errors. */
    private List<Rule> route(YamlMapping mapping) {
        int before = configErrors.count();
        mapping.require("pattern");
        Rule rule = rules.route(mapping, "pattern", new Rule.Source(mapping.line(), "", false));
        Preset preset = mapping.string("preset", Preset::parse);
        if (preset != null && !rule.pattern().equals(RuleReader.EVERYTHING)) {
            mapping.addAtValue("preset", "preset has rules for all paths; use pattern \"**\"");
        }
        if (configErrors.count() != before) {
            return List.of();
        }
        return preset == null
                ? List.of(rule)
                : preset.around(rule, mapping.line("preset"), configErrors);
    }

    /**
     * Parses the path of a file that a configuration names. It is relative to that configuration.
     */
    static Path path(Path from, String text) {
        Path path = SettingsReader.path(text);
        if (from.equals(SHARED) && !path.isAbsolute()) {
            throw new IllegalArgumentException(
                    "must be an absolute path, such as /etc/neurocache/"
                            + path.getFileName()
                            + ", because all nodes use this configuration");
        }
        return from.toAbsolutePath().resolveSibling(path).normalize();
    }

    static String host(String text) {
        if (text.matches("[^:\\[\\]]+:\\d*")) {
            throw new IllegalArgumentException("must be a host name without a port");
        }
        // Host names follow the same rules as in an address.
        String bare =
                text.startsWith("[") && text.endsWith("]")
                        ? text.substring(1, text.length() - 1)
                        : text;
        return new HostPort(bare, 0).host().toLowerCase(Locale.ROOT);
    }
}
