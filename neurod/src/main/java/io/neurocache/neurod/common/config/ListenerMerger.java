package io.neurocache.neurod.common.config;

import static io.neurocache.neurod.common.config.SiteEditor.items;
import static io.neurocache.neurod.common.config.SiteEditor.scalars;
import static io.neurocache.neurod.common.config.SiteEditor.settingsOf;
import static io.neurocache.neurod.common.config.SiteEditor.value;
import static java.util.stream.Collectors.joining;

import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.yaml.snakeyaml.nodes.Node;

/**
 * Chooses the listeners for an {@link ArgumentMerger}. The listeners of the new arguments replace
 * those of the previous ones. A listener stays if the operator has added it, or if other public
 * sites need it.
 */
final class ListenerMerger {
    private static final String LISTEN = "listen";
    private static final String HTTPS = "https";

    private static final List<Entry> DEFAULTS =
            Listener.DEFAULTS.stream()
                    .map(each -> {
                        String scheme = Units.label(each.scheme());
                        String text = "{ " + scheme + ": " + each.address().port() + " }";
                        return new Entry(scheme, each.address(), text, /* isListed= */ false);
                    })
                    .toList();

    private final List<Entry> saved;
    private final List<Entry> previous;
    private final List<Entry> named;

    /**
     * One listener.
     *
     * @param text the listener with all of its settings, in YAML's flow style
     * @param isListed whether the file lists it, instead of relying on the default
     */
    private record Entry(String scheme, HostPort address, String text, boolean isListed) {
        boolean isAmong(List<Entry> others) {
            return others.stream()
                    .anyMatch(
                            other -> scheme.equals(other.scheme) && address.equals(other.address));
        }

        boolean clashesWith(Entry other) {
            return address.port() != 0 && address.port() == other.address.port();
        }
    }

    ListenerMerger(SiteEditor saved, SiteEditor previous, SiteEditor arguments) {
        this.saved = listeners(saved);
        this.previous = listeners(previous);
        this.named = listeners(arguments);
    }

    private static List<Entry> listeners(SiteEditor file) {
        if (file.text().isBlank()) {
            return List.of();
        }
        if (value(file.root(), LISTEN).isEmpty()) {
            return file.hosts().isEmpty() ? List.of() : DEFAULTS;
        }
        return items(file.root(), LISTEN).stream().map(ListenerMerger::read).toList();
    }

    private static Entry read(Node listener) {
        String scheme = value(listener, HTTPS).isPresent() ? HTTPS : "http";
        String address = value(listener, scheme).map(node -> scalars(node).getFirst()).orElse("");
        String text =
                settingsOf(listener).stream()
                        .map(key -> key + ": " + flow(value(listener, key).orElseThrow()))
                        .collect(joining(", ", "{ ", " }"));
        return new Entry(scheme, ListenersReader.address(address), text, /* isListed= */ true);
    }

    private static String flow(Node value) {
        List<String> quoted = scalars(value).stream().map(each -> '"' + each + '"').toList();
        return quoted.size() == 1 ? quoted.getFirst() : quoted.toString();
    }

    private boolean isOperators(Entry listener) {
        return listener.isListed && !listener.isAmong(previous);
    }

    /**
     * Sets the listeners in a file whose sites have been merged.
     *
     * @param hasOtherPublicSites whether there are public sites that neither command names
     */
    SiteEditor merge(SiteEditor file, boolean hasOtherPublicSites) {
        Predicate<Entry> stays =
                old -> isOperators(old) || (hasOtherPublicSites && !old.address.isLoopback());
        // Without --listen, a public site uses the operator's own ports instead of 80 and 443.
        boolean hasOwnPorts =
                named.equals(DEFAULTS)
                        && saved.stream()
                                .anyMatch(old -> isOperators(old) && old.scheme.equals(HTTPS));
        List<Entry> wanted = hasOwnPorts ? List.of() : named;
        List<Entry> merged = new ArrayList<>(saved);
        merged.removeIf(old ->
                !old.isAmong(named)
                        && (!stays.test(old) || wanted.stream().anyMatch(old::clashesWith)));
        // The first listener provides the URL that the node prints.
        merged.addAll(0, wanted.stream().filter(each -> !each.isAmong(saved)).toList());
        if (merged.equals(saved)) {
            return file;
        }
        if (merged.equals(DEFAULTS)) {
            boolean isListed = value(file.root(), LISTEN).isPresent();
            return isListed ? file.withoutKey(file.root(), LISTEN) : file;
        }
        return file.withValue(
                file.root(), LISTEN, merged.stream().map(Entry::text).toList().toString());
    }

    /** Returns whether the new arguments have the same listeners as the previous ones. */
    boolean argumentsAreUnchanged() {
        return named.equals(previous);
    }

    /**
     * Returns whether {@code file} accepts remote clients on an address on which {@code other} does
     * not. A wildcard includes every address. Ports are ignored, because the node cannot know which
     * of them a firewall blocks.
     */
    static boolean reachesBeyond(SiteEditor file, SiteEditor other) {
        List<HostPort> known = listeners(other).stream().map(Entry::address).toList();
        Predicate<HostPort> isKnown =
                address ->
                        known.stream()
                                .anyMatch(each ->
                                        each.isWildcard() || each.host().equals(address.host()));
        return listeners(file).stream()
                .map(Entry::address)
                .anyMatch(address -> !address.isLoopback() && !isKnown.test(address));
    }

    /** Returns whether all of a file's listeners are on loopback. */
    static boolean areLocal(SiteEditor file) {
        return listeners(file).stream().allMatch(each -> each.address.isLoopback());
    }
}
