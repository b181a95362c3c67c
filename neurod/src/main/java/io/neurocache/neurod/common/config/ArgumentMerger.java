package io.neurocache.neurod.common.config;

import static io.neurocache.neurod.common.config.SiteEditor.items;
import static io.neurocache.neurod.common.config.SiteEditor.scalars;
import static io.neurocache.neurod.common.config.SiteEditor.settingsOf;
import static io.neurocache.neurod.common.config.SiteEditor.value;

import io.neurocache.base.Plural;
import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.DirectorySettings;
import io.neurocache.edge.model.config.RouteKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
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
 *   <li>The site of the previous arguments takes the new host name if it has the same origin, or if
 *       it goes public or stops being public. It then also keeps the options that describe its
 *       application.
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

    /** The options that stay when a site only changes its name. */
    private static final Set<String> OF_APPLICATION =
            Set.of(PRESET, RouteKey.DEFAULT_TTL.name(), RouteKey.NOT_FOUND.name());

    /** The settings with which more responses are stored, or reach more visitors. */
    private static final Set<String> WIDENING =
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
    private static final Set<String> OF_ORIGIN =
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
        var listeners = new ListenerMerger(file, previous, arguments);
        List<String> hostsBefore = file.hosts();
        Map<String, String> formerHosts = formerHosts();
        for (String host : arguments.hosts()) {
            String former = formerHosts.getOrDefault(host, host);
            if (hostsBefore.contains(former)) {
                file = file.expanded(former).renamed(former, host);
                dropOutdatedSettings(host, former);
            } else {
                file = file.withSite(host, "localhost:80").expanded(host);
            }
            setNamedSettings(host);
        }
        boolean hasOtherSites = !arguments.hosts().containsAll(file.hosts());
        file = hasOtherSites ? listeners.besideOtherSites(file) : listeners.alone(file);
        if (!hostsBefore.contains(HostMap.ANY) && listeners.exposesLocalSite(file)) {
            file = file.withLocalDefaultSite();
        }
        mergeAcme(hasOtherSites);
        return new Merged(file.text(), List.copyOf(dropped));
    }

    /** Maps each new host to the host of the previous arguments whose site it continues. */
    private Map<String, String> formerHosts() {
        List<String> unnamed = new ArrayList<>(previous.hosts());
        unnamed.removeAll(arguments.hosts());
        unnamed.removeIf(host -> !file.hasOwnSite(host));
        List<BiPredicate<String, String>> rules =
                List.of(
                        this::hasSameOrigin,
                        (_, former) -> former.equals(HostMap.ANY),
                        (host, _) -> host.equals(HostMap.ANY) && previous.hosts().size() == 1);
        Map<String, String> formerHosts = new LinkedHashMap<>();
        for (BiPredicate<String, String> continues : rules) {
            for (String host : arguments.hosts()) {
                if (!file.hosts().contains(host) && !formerHosts.containsKey(host)) {
                    unnamed.stream()
                            .filter(former -> continues.test(host, former))
                            .findFirst()
                            .ifPresent(former -> formerHosts.put(host, former));
                    unnamed.removeAll(formerHosts.values());
                }
            }
        }
        return formerHosts;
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
        note(host, omitted, "because the command no longer has that option");
    }

    /** Removes the settings that were meant for the old origin, and returns their names. */
    private List<String> dropForNewOrigin(String host, Predicate<String> isNamed) {
        Set<String> labels = new LinkedHashSet<>();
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

    private static boolean isOutdated(Node owner, String key) {
        List<String> values = values(owner, key);
        return switch (key) {
            case PRESET -> !values.equals(List.of("none"));
            case "s3-credentials" -> true;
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

    private void mergeAcme(boolean hasOtherSites) {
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
        } else if (!hasOtherSites
                && !previous.hosts().isEmpty()
                && value(root, ACME).isPresent()
                && values(root, ACME).equals(values(previous.root(), ACME))) {
            file = file.withoutKey(root, ACME);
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
                                + ". To remove a setting, run neuroctl site set --unset KEY.");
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
