package io.neurocache.neurod.common.config;

import static io.neurocache.neurod.common.config.SiteEditor.items;
import static io.neurocache.neurod.common.config.SiteEditor.scalars;
import static io.neurocache.neurod.common.config.SiteEditor.settingsOf;
import static io.neurocache.neurod.common.config.SiteEditor.value;
import static java.util.function.Predicate.not;

import io.neurocache.base.Plural;
import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.DirectorySettings;
import io.neurocache.edge.model.config.RouteKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;

/**
 * Applies new site arguments to a saved configuration. All three inputs have the form of an
 * origins.yaml: the saved configuration, the previous arguments and the new ones.
 *
 * <ul>
 *   <li>The arguments set the origins and options that they name, and an option that they no longer
 *       name is removed. Everything else stays, including other sites.
 *   <li>Going public gives the default site a host name, and the way back takes it away. Any other
 *       new host starts as a copy of the site with the same origin, so that no name of an
 *       application lacks its access rules.
 *   <li>No site becomes public unless the arguments ask for that.
 *   <li>A site with a new origin loses its preset and the settings that widen sharing, because they
 *       could leak the pages of another application.
 * </ul>
 *
 * <p>Each instance performs one merge.
 */
final class ArgumentMerger {
    private static final String ORIGIN = RouteKey.ORIGIN.name();
    private static final String ROUTES = "routes";
    private static final String PRESET = "preset";
    private static final String ACME = "acme";
    private static final String REQUEST_HEADERS = RouteKey.REQUEST_HEADERS.name();
    private static final String OMITTED = "because the command no longer has that option";

    /** The options that stay when a site only changes its name. */
    private static final Set<String> OF_APPLICATION =
            Set.of(PRESET, RouteKey.DEFAULT_TTL.name(), RouteKey.NOT_FOUND.name());

    /** The settings with which more responses are stored, or reach more visitors. */
    static final Set<String> WIDENING =
            names(
                    Stream.of(
                            RouteKey.CACHE,
                            RouteKey.TTL,
                            RouteKey.DEFAULT_TTL,
                            RouteKey.ERROR_TTL,
                            RouteKey.MIN_TTL,
                            RouteKey.STALE_WHILE_REVALIDATE,
                            RouteKey.IGNORE_CACHE_CONTROL,
                            RouteKey.SET_COOKIE,
                            RouteKey.SHARING,
                            RouteKey.SHARE_HOSTS,
                            RouteKey.IGNORE_FORMS,
                            RouteKey.IGNORE_RANDOM,
                            RouteKey.LOGIN_COOKIES,
                            RouteKey.PASS_COOKIES,
                            RouteKey.KEY_COOKIES,
                            RouteKey.IGNORE_QUERY,
                            RouteKey.SORT_QUERY,
                            RouteKey.PREFETCH,
                            RouteKey.PREFETCH_QUERY));

    /** The values with which one of those settings restricts sharing instead. */
    private static final String RESTRICTING = "(?i)off|no|false|0+(ms|[smhd])?|safe|refuse";

    /** The settings that are valid only for one particular origin. */
    static final Set<String> OF_ORIGIN =
            names(
                    RouteKey.all().stream()
                            .filter(key ->
                                    key.scope() == RouteKey.Scope.BESIDE_ORIGIN
                                            || key.equals(RouteKey.NOT_FOUND)));

    private static final Set<String> NOT_FOR_DIRECTORY =
            names(RouteKey.all().stream().filter(DirectorySettings::ignores));

    private final SiteEditor previous;
    private final SiteEditor arguments;
    private SiteEditor file;
    private final List<String> dropped = new ArrayList<>();

    /**
     * The result of a merge.
     *
     * @param text the new configuration, which has not been validated
     * @param dropped one sentence for each group of settings that was removed
     */
    record Merged(String text, List<String> dropped) {}

    /**
     * Prepares a merge.
     *
     * @param previous the previous arguments, or an empty string if there were none
     */
    ArgumentMerger(String saved, String previous, String arguments) {
        this.file = new SiteEditor(RemovedSettings.strip(saved));
        this.previous = new SiteEditor(previous);
        this.arguments = new SiteEditor(arguments);
    }

    private static Set<String> names(Stream<RouteKey<?>> keys) {
        return keys.map(RouteKey::name).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Merges the arguments into the configuration.
     *
     * @throws IllegalArgumentException if the saved configuration cannot be edited
     */
    Merged merge() {
        SiteEditor saved = file;
        String successor = renameSite();
        List<String> existing = file.hosts();
        for (String host : arguments.hosts().stream().filter(existing::contains).toList()) {
            file = file.expanded(host);
            dropOutdatedSettings(host, host.equals(successor) ? renamedHost(successor) : host);
            setNamedSettings(host);
        }
        for (String host : arguments.hosts().stream().filter(not(existing::contains)).toList()) {
            addSite(host);
            setNamedSettings(host);
        }
        file = new ListenerMerger(saved, previous, arguments).merge(file, dropped::add);
        keepLocalSitesLocal(saved);
        mergeAcme();
        return new Merged(file.text(), List.copyOf(dropped));
    }

    /**
     * Renames the site that goes public or stops being public, and returns its new host. The result
     * is empty if there is no such site.
     */
    private String renameSite() {
        List<String> added =
                arguments.hosts().stream().filter(not(file.hosts()::contains)).toList();
        if (added.isEmpty() || previous.hosts().isEmpty()) {
            return "";
        }
        String former = renamedHost(added.contains(HostMap.ANY) ? HostMap.ANY : added.getFirst());
        if (!previous.hosts().contains(former)
                || arguments.hosts().contains(former)
                || !file.hasOwnSite(former)) {
            return "";
        }
        Optional<String> alike =
                added.stream().filter(each -> hasSameOrigin(each, former)).findFirst();
        if (former.equals(HostMap.ANY)) {
            String host = alike.orElse(added.getFirst());
            file = file.renamed(former, host);
            return host;
        }
        // Beside other sites, a public site with another origin is one of those other sites.
        if (previous.hosts().size() > 1
                || (file.hosts().size() > 1 && !hasSameOrigin(HostMap.ANY, former))) {
            return "";
        }
        file = file.renamed(former, HostMap.ANY);
        dropped.add("The host name " + former + ", because the command no longer has it.");
        return HostMap.ANY;
    }

    /** Returns the host of the previous arguments that may be renamed to the given one. */
    private String renamedHost(String newHost) {
        return newHost.equals(HostMap.ANY) ? previous.hosts().getFirst() : HostMap.ANY;
    }

    private void addSite(String host) {
        String alike =
                file.hosts().stream()
                        .filter(each -> hasSameOrigin(host, each))
                        .findFirst()
                        .orElse(null);
        if (alike == null) {
            file = file.withSite(host, "localhost:80").expanded(host);
            return;
        }
        file = file.expanded(alike).copied(alike, host);
        // These settings belong to the other host, not to the application.
        for (String key : List.of("cert", "key", "http")) {
            if (value(file.settings(host), key).isPresent()) {
                file = file.withoutKey(file.settings(host), key);
            }
        }
    }

    /** Adding or removing one of several servers does not change the application. */
    private boolean hasSameOrigin(String host, String savedHost) {
        return !Collections.disjoint(origins(arguments, host), origins(file, savedHost));
    }

    private static List<String> origins(SiteEditor editor, String host) {
        return values(editor.expanded(host).settings(host), ORIGIN).stream()
                .map(ArgumentMerger::normalized)
                .toList();
    }

    private static String normalized(String origin) {
        if (origin.contains("${")) {
            // An origin with a variable never counts as the one that the arguments name.
            return origin;
        }
        return Directory.isPath(origin)
                ? Path.of(origin).normalize().toString()
                : Buckets.OF_PROCESS.address(origin, null).toString();
    }

    private void dropOutdatedSettings(String host, String former) {
        List<String> named = settingsOf(arguments.settings(host));
        if (!hasSameOrigin(host, host)) {
            Predicate<String> isNamed = named::contains;
            note(host, dropForNewOrigin(host, isNamed), "because the origin has changed");
        }
        if (!previous.hosts().contains(former)) {
            return;
        }
        Node options = previous.settings(former);
        List<String> omitted = new ArrayList<>();
        for (String key : settingsOf(options)) {
            Node site = file.settings(host);
            if (!named.contains(key)
                    && (host.equals(former) || !OF_APPLICATION.contains(key))
                    && values(site, key).equals(values(options, key))) {
                // The default site's "http: serve" is not an option that the operator has given.
                if (!key.equals("http")) {
                    omitted.add(label(site, key));
                }
                file = file.withoutKey(site, key);
            }
        }
        note(host, omitted, OMITTED);
    }

    /** Removes the settings that were meant for the old origin, and returns their names. */
    private List<String> dropForNewOrigin(String host, Predicate<String> isNamed) {
        Set<String> labels = new LinkedHashSet<>();
        while (dropCredentialHeader(host)) {
            labels.add("credentials in " + REQUEST_HEADERS);
        }
        boolean isDirectory = Directory.isPath(origins(arguments, host).getFirst());
        // Routes come first, because a directory's site may keep settings that its routes inherit.
        for (int index = items(file.settings(host), ROUTES).size() - 1; index >= 0; index--) {
            Node route = items(file.settings(host), ROUTES).get(index);
            List<String> keys =
                    settingsOf(route).stream()
                            .filter(key -> value(route, ORIGIN).isEmpty() && isOutdated(route, key))
                            .toList();
            for (String key : keys) {
                Node site = file.settings(host);
                file = file.without(site, items(site, ROUTES).get(index), key);
                labels.add(key + " in routes");
            }
        }
        for (String key : settingsOf(file.settings(host))) {
            Node site = file.settings(host);
            boolean isUnused =
                    isDirectory && items(site, ROUTES).isEmpty() && NOT_FOR_DIRECTORY.contains(key);
            if (!isNamed.test(key) && (isUnused || isOutdated(site, key))) {
                labels.add(label(site, key));
                file = file.withoutKey(site, key);
            }
        }
        return List.copyOf(labels).reversed();
    }

    /**
     * Removes one entry of {@code request-headers} that hides the visitors' credentials or supplies
     * those for the old origin, and returns whether there was one. Other entries may protect the
     * application, so they stay.
     */
    private boolean dropCredentialHeader(String host) {
        Node site = file.settings(host);
        Stream<Node> routes =
                items(site, ROUTES).stream().filter(each -> value(each, ORIGIN).isEmpty());
        for (Node owner : Stream.concat(Stream.of(site), routes).toList()) {
            Node headers = value(owner, REQUEST_HEADERS).orElse(null);
            List<String> names = headers == null ? List.of() : SiteEditor.keysOf(headers);
            for (String name : names) {
                if (name.matches("(?i)cookie|authorization")) {
                    file =
                            names.size() == 1
                                    ? file.without(site, owner, REQUEST_HEADERS)
                                    : file.withoutKey(Objects.requireNonNull(headers), name);
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean isOutdated(Node owner, String key) {
        List<String> values = values(owner, key);
        return switch (key) {
            case PRESET -> !values.equals(List.of("none"));
            case "s3-credentials", "check-hits" -> true;
            case "lift" ->
                    values.contains(RouteKey.KEY_HEADERS.name())
                            || !Collections.disjoint(values, WIDENING);
            default ->
                    OF_ORIGIN.contains(key)
                            || (WIDENING.contains(key)
                                    && !values.stream()
                                            .allMatch(each -> each.matches(RESTRICTING)));
        };
    }

    private void note(String host, List<String> labels, String reason) {
        if (!labels.isEmpty()) {
            dropped.add(list(labels) + ofSite(file, host) + ", " + reason + ".");
        }
    }

    private void setNamedSettings(String host) {
        Node named = arguments.settings(host);
        if (value(file.settings(host), "weights").isPresent()
                && !origins(file, host).equals(origins(arguments, host))) {
            file = file.withoutKey(file.settings(host), "weights");
            note(host, List.of("weights"), "because the servers have changed");
        }
        for (String key : settingsOf(named)) {
            if (key.equals(RouteKey.DEFAULT_TTL.name())
                    && value(file.settings(host), "ttl").orElse(null) instanceof ScalarNode) {
                file = file.withoutKey(file.settings(host), "ttl");
                note(host, List.of("ttl"), "because the command sets --default-ttl");
            }
            if (!values(file.settings(host), key).equals(values(named, key))) {
                String text = arguments.source(value(named, key).orElseThrow());
                file = file.withValue(file.settings(host), key, text);
            }
        }
    }

    /**
     * Restricts the sites that would become public only because all sites share the listeners, and
     * lifts that restriction from a site that the arguments publish.
     */
    private void keepLocalSitesLocal(SiteEditor saved) {
        boolean isPublic = !ListenerMerger.areLocal(file);
        for (String host : file.hosts()) {
            boolean isNamed = arguments.hosts().contains(host);
            boolean wasPublic =
                    !ListenerMerger.areLocal(saved)
                            && saved.hosts().contains(host)
                            && !Collections.disjoint(origins(saved, host), origins(file, host));
            if (isNamed && !ListenerMerger.areLocal(arguments)) {
                file = file.withoutLocalRestriction(host);
            } else if (isPublic && !wasPublic && (isNamed || ListenerMerger.areLocal(saved))) {
                file = file.withLocalRestriction(host);
            }
        }
    }

    private void mergeAcme() {
        Node named = value(arguments.root(), ACME).orElse(null);
        Node root = file.root();
        if (named != null) {
            Node details =
                    value(root, ACME).filter(acme -> !settingsOf(acme).isEmpty()).orElse(root);
            file =
                    file.withValue(
                            details,
                            details.equals(root) ? ACME : "email",
                            arguments.source(named));
        } else if (!previous.hosts().isEmpty()
                && value(root, ACME).isPresent()
                && values(root, ACME).equals(values(previous.root(), ACME))) {
            file = file.withoutKey(root, ACME);
            dropped.add(ACME + ", " + OMITTED + ".");
        }
    }

    /**
     * Describes what a configuration has in addition to the arguments, with one sentence for each
     * site. Values are left out, because they may be secret.
     */
    static List<String> kept(String configuration, String arguments) {
        var file = new SiteEditor(configuration);
        var named = new SiteEditor(arguments);
        List<String> sentences = new ArrayList<>();
        for (String host : named.hosts().stream().filter(file.hosts()::contains).toList()) {
            Node site = file.expanded(host).settings(host);
            Node given = named.settings(host);
            List<String> labels =
                    settingsOf(site).stream()
                            .filter(key -> !(key.equals("allow") && file.hasLocalRestriction(host)))
                            .filter(key ->
                                    key.equals(ORIGIN)
                                            ? !origins(file, host).equals(origins(named, host))
                                            : !values(site, key).equals(values(given, key)))
                            .map(key -> label(site, key))
                            .toList();
            if (!labels.isEmpty()) {
                sentences.add(
                        list(labels)
                                + ofSite(file, host)
                                + ". Run neuroctl config view to see them.");
            }
        }
        List<String> others = new ArrayList<>(file.hosts());
        others.removeAll(named.hosts());
        if (!others.isEmpty()) {
            sentences.add(
                    list(others)
                            + ", which the command does not name. To remove a site, run neuroctl"
                            + " site remove NAME.");
        }
        for (String host : file.hosts().stream().filter(file::hasLocalRestriction).toList()) {
            sentences.add(
                    "%s allows only this machine. To publish it, run neuroctl site set %s --unset allow."
                            .formatted(
                                    host.equals(HostMap.ANY) ? "The default site" : host,
                                    host.startsWith(HostMap.ANY) ? "'" + host + "'" : host));
        }
        return sentences;
    }

    private static String label(Node site, String key) {
        return switch (key) {
            case PRESET -> "preset=" + values(site, key).getFirst().toLowerCase(Locale.ROOT);
            case ROUTES -> Plural.of(items(site, key).size(), "route");
            default -> key;
        };
    }

    private static String ofSite(SiteEditor file, String host) {
        if (file.hosts().size() == 1) {
            return "";
        }
        return host.equals(HostMap.ANY) ? " on the default site" : " on " + host;
    }

    private static String list(List<String> words) {
        String leading = String.join(", ", words.subList(0, words.size() - 1));
        return (leading.isEmpty() ? "" : leading + " and ") + words.getLast();
    }

    private static List<String> values(Node owner, String key) {
        return value(owner, key).map(node -> scalars(node)).orElse(List.of());
    }
}
