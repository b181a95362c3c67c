package io.neurocache.neurod.config;

import io.neurocache.base.Check;
import io.neurocache.base.HostNames;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Listener;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.nodes.CollectionNode;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Adds, changes and removes sites in the text of an origins.yaml. It edits the text at the
 * positions that the parser reports, which preserves comments and formatting. Each edit returns a
 * new editor, and the caller must validate the final text. An editor is confined to one thread.
 *
 * <p>If an edit is not possible, the method throws an {@link IllegalArgumentException} whose
 * message can be shown to the operator.
 */
public final class SiteEditor {
    /** Takes the place of a host in order to edit the defaults of all sites. */
    public static final String ALL_SITES = "all sites";

    private static final String SITES = "sites";
    private static final String ROUTES = "routes";
    private static final String LISTEN = ListenersReader.KEY;
    private static final Pattern SETTING = Pattern.compile("([a-z][a-z0-9-]*)(\\+?)=(.*)");
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\v]");

    private final String text;

    // The text is parsed and indexed when it is first needed, and only once.
    private boolean isParsed;
    private @Nullable Node tree;
    private @Nullable Map<String, NodeTuple> sitesByHost;

    /** Creates an editor for the text of an origins.yaml, which may be empty. */
    public SiteEditor(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    /**
     * Adds a site, written in the same YAML style as the existing sites.
     *
     * @param settings further settings, as described for {@link #set}
     */
    public SiteEditor add(String host, String origin, String... settings) {
        Check.argument(
                !hasHost(canonical(host)),
                "there is a site for " + host + " already; change that site instead");
        SiteEditor added = withSite(host, origin).setAll(host, List.of(), List.of(settings));
        Node site = added.settings(host);
        // A redirect to HTTPS would lead nowhere.
        return !has(site, "http")
                        && added.plainListeners(has(site, LISTEN) ? site : added.root()).isPresent()
                ? added.set(host, List.of(), "http=serve")
                : added;
    }

    /**
     * Returns the {@code listen} list of the file or of a site, if neither one of its listeners nor
     * a trusted proxy provides HTTPS.
     */
    private Optional<SequenceNode> plainListeners(Node owner) {
        return value(root(), "trusted-proxies").isEmpty()
                        && value(owner, LISTEN).orElse(owner) instanceof SequenceNode all
                        && !all.getValue().isEmpty()
                        && all.getValue().stream().noneMatch(each -> has(each, "https"))
                ? Optional.of(all)
                : Optional.empty();
    }

    /**
     * Adds listeners on ports 80 and 443 for a site that could otherwise only be reached over plain
     * HTTP. If they become default listeners, the other sites get the former default as their own
     * {@code listen}, so that they stay where they are.
     *
     * @param published a host of the site that is meant to become public, or an empty string for
     *     the sites that are added later. The default site does not count, because it has no name
     *     for a certificate.
     */
    public SiteEditor withHttps(String published) {
        String host = canonical(published);
        boolean isNamed = hasHost(host) && !host.equals(HostMap.ANY);
        if (isNamed && has(settings(host), LISTEN)) {
            return withPublicPorts(file -> file.settings(host));
        }
        if (!(parse() instanceof MappingNode root) || plainListeners(root).isEmpty()) {
            return this;
        }
        String former = flow(value(root, LISTEN).orElseThrow());
        // Editing from the end keeps the positions of the earlier sites valid.
        SiteEditor mappings = this;
        for (NodeTuple site : sites(root).reversed()) {
            if (!(site.getValueNode() instanceof MappingNode)
                    && !(isNamed && site.equals(site(host)))) {
                mappings = mappings.expand(site, value(root, SITES).orElseThrow());
            }
        }
        SiteEditor file = mappings;
        for (NodeTuple site : sites(mappings.root()).reversed()) {
            Node settings = site.getValueNode();
            if (!has(settings, LISTEN) && !(isNamed && settings.equals(mappings.settings(host)))) {
                file = file.withValue(settings, LISTEN, former);
            }
        }
        return file.withPublicPorts(SiteEditor::root);
    }

    /** Returns a value in YAML's flow style. */
    private String flow(Node value) {
        return switch (value) {
            case SequenceNode list -> list.getValue().stream().map(this::flow).toList().toString();
            case MappingNode mapping ->
                    mapping.getValue().stream()
                            .map(each -> flow(each.getKeyNode()) + ": " + flow(each.getValueNode()))
                            .collect(Collectors.joining(", ", "{ ", " }"));
            default -> scalar(scalars(value).getFirst());
        };
    }

    private SiteEditor withPublicPorts(Function<SiteEditor, Node> owner) {
        SequenceNode all = plainListeners(owner.apply(this)).orElse(null);
        if (all == null) {
            return this;
        }
        boolean hasPort80 =
                all.getValue().stream()
                        .flatMap(each -> value(each, "http").stream())
                        .flatMap(address -> scalars(address).stream())
                        .anyMatch(address -> address.matches("(.*:)?80"));
        String listener = hasPort80 ? "{ https: 443 }" : "{ http: 80 }";
        return insert(all, isFlow(all) ? listener : "- " + listener).withPublicPorts(owner);
    }

    /** Returns the listeners of the sites that have no {@code listen} of their own. */
    List<Listener> defaultListeners() {
        return parse() instanceof MappingNode root && has(root, LISTEN)
                ? ListenersReader.parse(root)
                : Listener.DEFAULTS;
    }

    /** Returns the listeners on which a site is served. */
    List<Listener> listeners(String host) {
        Node site = settings(host);
        return has(site, LISTEN) ? ListenersReader.parse(site) : defaultListeners();
    }

    SiteEditor withDefaultListeners(List<Listener> listeners) {
        if (listeners.equals(defaultListeners())) {
            return this;
        }
        return listeners.equals(Listener.DEFAULTS)
                ? withoutKey(root(), LISTEN)
                : withValue(root(), LISTEN, ListenersReader.format(listeners));
    }

    /** Sets the listeners of a site that has been {@link #expanded}. */
    SiteEditor withListeners(String host, List<Listener> listeners) {
        Node site = settings(host);
        if (has(site, LISTEN) && listeners.equals(defaultListeners())) {
            return withoutKey(site, LISTEN);
        }
        return listeners.equals(listeners(host))
                ? this
                : withValue(site, LISTEN, ListenersReader.format(listeners));
    }

    SiteEditor withSite(String host, String origin) {
        String name = host.matches("\\p{Alpha}[\\w-]*\\.[\\w.-]+") ? host : quoted(host);
        String entry = name + ": " + quoted(origin);
        if (text.lines().allMatch(line -> line.isBlank() || line.strip().startsWith("#"))) {
            return new SiteEditor((text.stripTrailing() + "\nsites:\n  " + entry).strip() + "\n");
        }
        MappingNode root = root();
        Node sites = value(root, SITES).orElse(null);
        if (sites instanceof CollectionNode<?> none && none.getValue().isEmpty() && !isFlow(root)) {
            // Switch to block style. An empty collection can only be written in flow style, so its
            // style says nothing about the author's preference.
            int from = text.substring(0, index(none.getStartMark())).stripTrailing().length();
            int to = lineEnd(end(none));
            return replace(from, to, text.substring(end(none), to) + indent(root, 2) + entry);
        }
        if (sites instanceof SequenceNode list) {
            String site = "{ hosts: " + name + ", origin: " + quoted(origin) + " }";
            return insert(list, isFlow(list) ? site : "- " + site);
        }
        if (sites instanceof MappingNode mapping) {
            return insert(mapping, entry);
        }
        String below = "sites:" + indent(root, 2) + entry;
        return insert(root, isFlow(root) ? "sites: { " + entry + " }" : below);
    }

    /**
     * Enables ACME with the given email address, unless it is already enabled.
     *
     * @throws IllegalArgumentException if ACME is configured with a different address
     */
    public SiteEditor withAcme(String email) {
        Optional<Node> acme = value(root(), "acme").map(node -> value(node, "email").orElse(node));
        Check.argument(
                acme.isEmpty() || scalars(acme.get()).equals(List.of(email)),
                "ACME is already configured with a different email address; omit --acme");
        return acme.isPresent() ? this : insert(root(), "acme: " + quoted(email));
    }

    /**
     * Removes a site.
     *
     * @param hosts all hosts of the site, separated by commas
     * @throws IllegalArgumentException if there is no such site, or if the site also serves other
     *     hosts
     */
    public SiteEditor remove(String hosts) {
        List<String> named = List.of(hosts.split(",", -1));
        NodeTuple site = site(named.getFirst());
        List<String> own = scalars(site.getKeyNode());
        if (!hosts.isEmpty()
                && Math.max(own.size(), named.size()) > 1
                && !canonical(own).equals(canonical(named))) {
            throw new IllegalArgumentException(
                    "to remove this site, name all of its hosts: " + String.join(",", own));
        }
        CollectionNode<?> sites = (CollectionNode<?>) value(root(), SITES).orElseThrow();
        Node first = sites instanceof SequenceNode ? site.getValueNode() : site.getKeyNode();
        return cut(sites, first, site.getValueNode());
    }

    /**
     * Applies several settings in order, as described for {@link #set}.
     *
     * @throws IllegalArgumentException if a setting would discard an earlier one, as in {@code
     *     deny=a deny=b}
     */
    public SiteEditor setAll(String host, List<String> paths, List<String> settings) {
        Set<String> keys = new HashSet<>();
        boolean addsDefaults =
                host.equals(ALL_SITES) && !text.isBlank() && !has(root(), SiteDefaults.KEY);
        SiteEditor edited = addsDefaults ? insert(root(), SiteDefaults.KEY + ": {}") : this;
        for (String setting : settings) {
            edited = edited.set(host, paths, setting);
            String key = setting.split("[+=]", 2)[0];
            Check.argument(
                    keys.add(key) || setting.startsWith(key + "+="),
                    key + " is set twice; to add to a list, use " + key + "+=VALUE");
        }
        return edited;
    }

    /**
     * Changes a setting of a site or of one of its routes.
     *
     * @param paths the path patterns of the route to change, or an empty list to change the site
     *     itself. The route is added if it does not exist.
     * @param setting {@code KEY=VALUE}, or {@code KEY+=VALUE} to append to a list. Listeners are
     *     written as URLs.
     * @throws IllegalArgumentException if the site does not exist or the setting is malformed
     */
    public SiteEditor set(String host, List<String> paths, String setting) {
        Matcher parts = SETTING.matcher(setting);
        Check.argument(parts.matches(), "a setting must be KEY=VALUE, or KEY+=VALUE for a list");
        String key = parts.group(1);
        Check.argument(
                !parts.group(3).isEmpty(),
                key + " needs a value; to remove the setting, use --unset " + key);
        String value = scalar(parts.group(3));
        boolean adds = !parts.group(2).isEmpty();
        NodeTuple found = site(host);
        if (!(found.getValueNode() instanceof MappingNode site)) {
            return expand(found).set(host, paths, setting);
        }
        if (paths.isEmpty()) {
            return key.equals(LISTEN) && !host.equals(ALL_SITES)
                    ? listeningOn(host, parts.group(3), adds)
                    : put(site, key, value, adds);
        }
        return setInRoute(host, paths, parts);
    }

    private SiteEditor listeningOn(String host, String urls, boolean adds) {
        Stream<Listener> kept = adds ? listeners(host).stream() : Stream.empty();
        Stream<Listener> added = ListenersReader.ofUrls(urls).stream();
        return withListeners(host, Stream.concat(kept, added).distinct().toList());
    }

    /** Applies a parsed setting to a route of a site that has been {@link #expanded}. */
    private SiteEditor setInRoute(String host, List<String> paths, Matcher parts) {
        MappingNode site = (MappingNode) settings(host);
        String setting = parts.group();
        String key = parts.group(1);
        boolean adds = !parts.group(2).isEmpty();
        String value = scalar(parts.group(3));
        String route = routeText(paths, key, value);
        if (!(value(site, ROUTES).orElse(null) instanceof SequenceNode routes)) {
            String below = indent(site, 2) + "- " + route;
            return insert(site, "routes:" + (isFlow(site) ? " [" + route + "]" : below));
        }
        // Insert the route as late as possible, so that it does not override existing routes
        // unnecessarily.
        Node previous = entry(site, ROUTES).orElseThrow().getKeyNode();
        for (Node each : routes.getValue()) {
            if (each instanceof MappingNode same
                    && paths(same).equals(paths)
                    && (has(same, key) || !wouldHide(same, key, routes.getValue()))) {
                return put(same, key, value, adds);
            }
            List<String> decided = paths.stream().filter(path -> decides(each, key, path)).toList();
            List<String> rest = paths.stream().filter(path -> !decided.contains(path)).toList();
            if (!decided.isEmpty() && !rest.isEmpty()) {
                return set(host, decided, setting).set(host, rest, setting);
            } else if (!decided.isEmpty()) {
                int at = index(each.getStartMark());
                return isFlow(routes)
                        ? replace(at, at, route + ", ")
                        : insertBelow(previous, indent(routes, 0) + "- " + route);
            }
            previous = each;
        }
        return insert(routes, isFlow(routes) ? route : "- " + route);
    }

    /**
     * Removes a setting from a site or from one of its routes. A route is removed together with its
     * last setting.
     *
     * @param paths the path patterns of the route, or an empty list for the site itself
     * @throws IllegalArgumentException if the site does not exist or the key is not set there
     */
    public SiteEditor unset(String host, List<String> paths, String key) {
        NodeTuple found = site(host);
        if (!(found.getValueNode() instanceof MappingNode site)) {
            return expand(found).unset(host, paths, key);
        }
        Stream<Node> owners =
                paths.isEmpty()
                        ? Stream.of(site)
                        : items(site, ROUTES).stream().filter(each -> paths(each).equals(paths));
        Optional<Node> owner = owners.filter(each -> value(each, key).isPresent()).findFirst();
        Check.argument(
                owner.isPresent(),
                "%s is not set %s; neuroctl config view shows the settings"
                        .formatted(
                                key,
                                paths.isEmpty()
                                        ? (host.equals(ALL_SITES)
                                                ? "for all sites"
                                                : "on the site itself")
                                        : "in a route for " + String.join(" and ", paths)));
        return without(site, owner.orElseThrow(), key);
    }

    /** Removes a key from {@code owner}, which is the site itself or one of its routes. */
    SiteEditor without(Node site, Node owner, String key) {
        return !owner.equals(site) && settingsOf(owner).equals(List.of(key))
                ? withoutItem(site, ROUTES, owner)
                : withoutKey(owner, key);
    }

    /** Removes an item from the list under a key, and the key together with its last item. */
    private SiteEditor withoutItem(Node mapping, String key, Node item) {
        SequenceNode list = (SequenceNode) value(mapping, key).orElseThrow();
        return list.getValue().size() == 1 ? withoutKey(mapping, key) : cut(list, item, item);
    }

    SiteEditor withoutKey(Node mapping, String key) {
        NodeTuple entry = entry(mapping, key).orElseThrow();
        List<NodeTuple> entries = ((MappingNode) mapping).getValue();
        if (entry.equals(entries.getFirst()) && entries.size() > 1) {
            // The first key may share its line with the dash of a list item, which has to stay.
            Node next = entries.get(1).getKeyNode();
            return replace(
                    index(entry.getKeyNode().getStartMark()), index(next.getStartMark()), "");
        }
        return cut((MappingNode) mapping, entry.getKeyNode(), entry.getValueNode());
    }

    /** Returns the keys of a site or route, except those that select its requests. */
    static List<String> settingsOf(Node owner) {
        return keysOf(owner).stream()
                .filter(key -> !List.of("hosts", "path", "exact").contains(key))
                .filter(key -> !RuleReader.CONDITION_KEYS.contains(key))
                .toList();
    }

    /** Returns the keys of a mapping, or an empty list for any other YAML node. */
    static List<String> keysOf(Node mapping) {
        List<NodeTuple> entries = mapping instanceof MappingNode map ? map.getValue() : List.of();
        return entries.stream().flatMap(entry -> scalars(entry.getKeyNode()).stream()).toList();
    }

    /** Returns the items of the list under a key, or an empty list if there is none. */
    static List<Node> items(Node mapping, String key) {
        return value(mapping, key).orElse(null) instanceof SequenceNode list
                ? list.getValue()
                : List.of();
    }

    /** Returns a route with one setting, in YAML's flow style. */
    private static String routeText(List<String> paths, String key, String value) {
        String listed = paths.stream().map(SiteEditor::quoted).collect(Collectors.joining(", "));
        return "{ path: %s, %s: %s }"
                .formatted(paths.size() == 1 ? listed : "[" + listed + "]", key, value);
    }

    /**
     * Finds the site that serves the given host, and returns its hosts and settings as a key-value
     * pair.
     */
    private NodeTuple site(String host) {
        if (host.equals(ALL_SITES)) {
            return defaults();
        }
        NodeTuple named = sitesByHost().get(canonical(host));
        if (named != null && !host.isEmpty()) {
            return named;
        }
        List<NodeTuple> candidates = text.isBlank() ? List.of() : sites(root());
        if (candidates.size() == 1 && standsFor(host, candidates.getFirst())) {
            return candidates.getFirst();
        }
        Check.argument(!host.isEmpty(), "name the site; neuroctl site list shows the names");
        throw new IllegalArgumentException("no site is configured for the host " + host);
    }

    private Map<String, NodeTuple> sitesByHost() {
        if (sitesByHost == null) {
            Node root = text.isBlank() ? null : parse();
            Map<String, NodeTuple> found = new LinkedHashMap<>();
            for (NodeTuple site : root == null ? List.<NodeTuple>of() : sites(root)) {
                scalars(site.getKeyNode())
                        .forEach(host -> found.putIfAbsent(canonical(host), site));
            }
            sitesByHost = found;
        }
        return sitesByHost;
    }

    private NodeTuple defaults() {
        Check.argument(!text.isBlank(), "there are no sites yet; add one with neuroctl site add");
        return entry(root(), SiteDefaults.KEY)
                .filter(defaults -> defaults.getValueNode() instanceof MappingNode)
                .orElseThrow(() -> new IllegalArgumentException("origins.yaml has no defaults"));
    }

    private static List<NodeTuple> sites(Node root) {
        return switch (value(root, SITES).orElse(null)) {
            case MappingNode mapping -> mapping.getValue();
            case SequenceNode list ->
                    list.getValue().stream()
                            .map(site -> new NodeTuple(value(site, "hosts").orElse(site), site))
                            .toList();
            case null, default -> List.of();
        };
    }

    /** Returns the hosts of all sites, in lower-case ASCII. */
    List<String> hosts() {
        return List.copyOf(sitesByHost().keySet());
    }

    /** Returns whether a site lists the given host, which must be in lower-case ASCII. */
    boolean hasHost(String host) {
        return sitesByHost().containsKey(host);
    }

    /**
     * Returns all hosts of the site that serves the given one, or none if there is no such site.
     */
    List<String> hostsOfSite(String host) {
        return hasHost(host) ? List.copyOf(canonical(scalars(site(host).getKeyNode()))) : List.of();
    }

    /** Returns whether there is a site that serves this host and no other. */
    boolean hasOwnSite(String host) {
        return hostsOfSite(host).size() == 1;
    }

    /** Returns a site's settings, which are a mapping once the site has been {@link #expanded}. */
    Node settings(String host) {
        return site(host).getValueNode();
    }

    /** Writes a site as a mapping, if it is not one yet. */
    SiteEditor expanded(String host) {
        NodeTuple site = site(host);
        return site.getValueNode() instanceof MappingNode ? this : expand(site);
    }

    /** Adds a site for a new host, with the settings of a site that has been {@link #expanded}. */
    SiteEditor copied(String host, String newHost) {
        NodeTuple site = site(host);
        Node settings = site.getValueNode();
        CollectionNode<?> sites = (CollectionNode<?>) value(root(), SITES).orElseThrow();
        if (sites instanceof MappingNode) {
            return insert(
                    sites, quoted(newHost) + text.substring(end(site.getKeyNode()), end(settings)));
        }
        NodeTuple hosts = entry(settings, "hosts").orElseThrow();
        String copy =
                text.substring(index(settings.getStartMark()), end(hosts.getKeyNode()))
                        + ": "
                        + quoted(newHost)
                        + text.substring(end(hosts.getValueNode()), end(settings));
        return isFlow(sites)
                ? insert(sites, copy)
                : insertBelow(sites, indent(sites, 0) + "-" + indent(settings, 0) + copy);
    }

    /** Sets a key in a mapping to a value that is written in YAML's flow style. */
    SiteEditor withValue(Node mapping, String key, String value) {
        return entry(mapping, key)
                .map(old -> replace(end(old.getKeyNode()), end(old.getValueNode()), ": " + value))
                .orElseGet(() -> insert((MappingNode) mapping, key + ": " + value));
    }

    /** Returns the text from which a YAML node was parsed. */
    String source(Node node) {
        return text.substring(index(node.getStartMark()), end(node));
    }

    /**
     * The only site needs no name. If it is the default site, its operator knows it as localhost.
     */
    private static boolean standsFor(String host, NodeTuple onlySite) {
        return host.isEmpty()
                || (host.matches("(localhost|127\\.0\\.0\\.1)(:\\d+)?")
                        && scalars(onlySite.getKeyNode()).contains(HostMap.ANY));
    }

    /** Turns {@code HOST: URL} into a mapping with the key {@code origin}. */
    private SiteEditor expand(NodeTuple site) {
        return expand(site, value(root(), SITES).orElseThrow());
    }

    private SiteEditor expand(NodeTuple site, Node sites) {
        Check.argument(sites instanceof MappingNode, "the current origins.yaml is not valid");
        int from = text.indexOf(':', end(site.getKeyNode())) + 1;
        int to = end(site.getValueNode());
        String origin = text.substring(from, to);
        return replace(
                from,
                to,
                isFlow((MappingNode) sites)
                        ? " { origin: " + origin.stripLeading() + " }"
                        : indent(sites, 2) + "origin:" + origin.replace("\n", "\n  "));
    }

    private SiteEditor put(MappingNode into, String key, String value, boolean adds) {
        Node old = value(into, key).orElse(null);
        if (old == null && has(into, key)) {
            NodeTuple rival = entry(into, key.equals("ttl") ? "default-ttl" : "ttl").orElseThrow();
            int from = index(rival.getKeyNode().getStartMark());
            return replace(from, end(rival.getValueNode()), key + ": " + value);
        } else if (old == null) {
            return insert(into, key + ": " + (adds ? "[" + value + "]" : value));
        }
        if (adds && old instanceof SequenceNode list) {
            return insert(list, isFlow(list) ? value : "- " + value);
        }
        if (old instanceof SequenceNode list && list.getValue().size() == 1) {
            old = list.getValue().getFirst();
        } else if (old instanceof SequenceNode list
                && list.getValue().stream().allMatch(ScalarNode.class::isInstance)) {
            return replace(
                    end(entry(into, key).orElseThrow().getKeyNode()), end(list), ": " + value);
        }
        if (!(old instanceof ScalarNode single)) {
            throw new IllegalArgumentException(
                    key + " has several values; edit origins.yaml to change them");
        }
        return replace(
                index(old.getStartMark()),
                end(old),
                adds ? "[" + scalar(single.getValue()) + ", " + value + "]" : value);
    }

    /** Returns a route's path patterns, or an empty list if the route also has other conditions. */
    private static List<String> paths(Node route) {
        return RuleReader.CONDITION_KEYS.stream().anyMatch(key -> value(route, key).isPresent())
                ? List.of()
                : value(route, "path").map(SiteEditor::scalars).orElse(List.of());
    }

    /**
     * Returns whether a route already sets the key for everything that the path matches, in which
     * case a later route cannot override the value.
     */
    private static boolean decides(Node route, String key, String path) {
        return has(route, key)
                && paths(route).stream().anyMatch(own -> Glob.of(own).covers(Glob.of(path)));
    }

    /**
     * Returns whether adding the key to a route could override a later route that sets the same
     * key.
     */
    private static boolean wouldHide(Node route, String key, List<Node> all) {
        return all.subList(all.indexOf(route) + 1, all.size()).stream()
                .filter(later -> has(later, key))
                .flatMap(SiteEditor::starts)
                .anyMatch(a -> starts(route).anyMatch(b -> a.startsWith(b) || b.startsWith(a)));
    }

    /** Returns the literal prefix of each of a route's path patterns. */
    private static Stream<String> starts(Node route) {
        return value(route, "path").map(SiteEditor::scalars).orElse(List.of("")).stream()
                .map(path -> path.replaceAll("^/|[^\\w/-].*", "").toLowerCase(Locale.ROOT));
    }

    private static boolean has(Node route, String key) {
        List<String> lifetimes = List.of("ttl", "default-ttl");
        return (lifetimes.contains(key) ? lifetimes : List.of(key))
                .stream().anyMatch(same -> value(route, same).isPresent());
    }

    MappingNode root() {
        Node file = parse();
        Check.argument(
                file == null || !OriginsFile.isShortForm(file),
                "origins.yaml consists only of routes; to add sites, first list those routes under"
                        + " the key \"origins\"");
        if (file instanceof MappingNode root) {
            return root;
        }
        throw new IllegalArgumentException("the current origins.yaml is not valid");
    }

    private @Nullable Node parse() {
        if (!isParsed) {
            tree = new YamlFile(OriginsFile.SHARED, "", new ConfigErrors()).parse(text);
            isParsed = true;
        }
        return tree;
    }

    private SiteEditor insert(CollectionNode<?> into, String entry) {
        if (!isFlow(into)) {
            return insertBelow(into, indent(into, 0) + entry);
        }
        boolean isEmpty = into.getValue().isEmpty();
        int at = isEmpty ? index(into.getStartMark()) + 1 : end(last(into));
        return replace(at, at, isEmpty ? " " + entry + " " : ", " + entry);
    }

    private SiteEditor insertBelow(Node node, String lines) {
        int at = lineEnd(end(node));
        return replace(at, at, lines);
    }

    /**
     * Returns a line break followed by indentation that is {@code more} columns deeper than the
     * given YAML node.
     */
    private static String indent(Node node, int more) {
        return "\n" + " ".repeat(node.getStartMark().getColumn() + more);
    }

    /** Removes the collection entry that spans from {@code first} to {@code last}. */
    private SiteEditor cut(CollectionNode<?> from, Node first, Node last) {
        int start = index(first.getStartMark());
        if (isFlow(from)) {
            String rest = text.substring(end(last)).replaceFirst("^\\s*,? *", "");
            String before = text.substring(0, start);
            boolean isLast = last.equals(last(from)) && before.stripTrailing().endsWith(",");
            return new SiteEditor(
                    isLast
                            ? before.replaceFirst(",\\s*$", "") + text.substring(end(last))
                            : before + rest);
        }
        boolean isList = from instanceof SequenceNode;
        int line = text.lastIndexOf('\n', isList ? text.lastIndexOf('-', start - 1) : start);
        // Leave "{}" in place of the last entry, because the parent key would otherwise have no
        // value.
        String empty = indent(from, isList ? 2 : 0) + "{}";
        return replace(line, lineEnd(end(last)), from.getValue().size() == 1 ? empty : "");
    }

    /**
     * Returns the offset at which a YAML node's last value ends. The parser's end mark is not used
     * for a block, because the mark comes after any comments that follow.
     */
    private int end(Node node) {
        return node instanceof CollectionNode<?> block && !isFlow(block)
                ? end(last(block))
                : text.substring(0, index(node.getEndMark())).stripTrailing().length();
    }

    private static Node last(CollectionNode<?> node) {
        Object last = node.getValue().getLast();
        return last instanceof NodeTuple entry ? entry.getValueNode() : (Node) last;
    }

    private int lineEnd(int from) {
        return (text + "\n").indexOf('\n', from);
    }

    private int index(Mark mark) {
        return text.offsetByCodePoints(0, mark.getIndex());
    }

    private SiteEditor replace(int from, int to, String replacement) {
        String edited = text.substring(0, from) + replacement + text.substring(to);
        return new SiteEditor(text.contains("\r\n") ? edited.replaceAll("\r?\n", "\r\n") : edited);
    }

    private static boolean isFlow(CollectionNode<?> node) {
        return node.getFlowStyle() == FlowStyle.FLOW;
    }

    static Optional<Node> value(Node node, String key) {
        return entry(node, key).map(NodeTuple::getValueNode);
    }

    private static Optional<NodeTuple> entry(Node node, String key) {
        List<NodeTuple> entries = node instanceof MappingNode map ? map.getValue() : List.of();
        return entries.stream()
                .filter(entry -> scalars(entry.getKeyNode()).equals(List.of(key)))
                .findFirst();
    }

    static List<String> scalars(Node node) {
        Stream<Node> all =
                node instanceof SequenceNode list ? list.getValue().stream() : Stream.of(node);
        return all.map(each -> each instanceof ScalarNode scalar ? scalar.getValue() : "").toList();
    }

    private static Set<String> canonical(List<String> hosts) {
        return hosts.stream().map(SiteEditor::canonical).collect(Collectors.toSet());
    }

    private static String canonical(String host) {
        return HostNames.toAscii(host).toLowerCase(Locale.ROOT);
    }

    private static String scalar(String value) {
        return value.matches("\\w[\\w./*-]*") ? value : quoted(value);
    }

    private static String quoted(String value) {
        Check.argument(!value.isEmpty(), "a host, origin or path must not be empty");
        Check.argument(
                !CONTROL.matcher(value).find(),
                ConfigErrors.quoted(value) + " contains a line break or another control character");
        Check.argument(
                value.equals(value.strip()), "\"" + value + "\" starts or ends with a space");
        return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
