package io.neurocache.neurod.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Listener.Scheme;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.config.Units;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.yaml.snakeyaml.nodes.Node;

/**
 * Reads the {@code listen} keys of origins.yaml, which define the listeners on which the sites are
 * served. The top-level key is the default for the sites that have none of their own.
 */
final class ListenersReader {
    /// `listen` lists the [ports](neurod.md#ports) on which a site is served, such as `[{ http:
    /// 8088 }, { https: "10.0.0.5:8443" }]`. At the top level, it applies to the sites without
    /// their own, and an empty list moves them to the `--edge-listen` address. By default, sites
    /// use ports 80 and 443.
    ///
    /// | key | meaning |
    /// |---|---|
    /// | `http`, `https` | The port or `HOST:PORT` to listen on. |
    /// | `public-port` | The port that visitors connect to, if a proxy or NAT maps it. It appears in redirects and `Alt-Svc`. |
    /// | `http3` | If `off`, the listener serves no HTTP/3 and opens no UDP port. |
    /// | `proxy-protocol` | The addresses or ranges of TCP proxies. Every connection must come from one, with a PROXY header of version 1 or 2, and HTTP/3 is disabled. |
    ///
    /// To serve HTTP/3 on a machine's secondary IP address, bind a listener to that address.
    /// Otherwise, UDP replies come from the primary address, and browsers keep using HTTP/2.
    static final String KEY = "listen";

    /** The number of listeners is limited because a purge by URL names the page on every port. */
    static final int MAX_LISTENERS = 100;

    private static final List<String> KEYS =
            List.of("http", "https", "public-port", "http3", "proxy-protocol");

    private static final String ANY_ADDRESS = "0.0.0.0";

    private ListenersReader() {}

    /**
     * Returns the valid default listeners. A file that has sites but no {@code listen} key gets
     * listeners on ports 80 and 443.
     */
    static List<Listener> read(YamlMapping file) {
        if (!file.has("sites")) {
            if (file.has("listen")) {
                file.addAtKey(
                        "listen",
                        "the \"listen\" setting applies only to sites; if you have no sites, use"
                                + " --edge-listen instead");
            }
            return List.of();
        }
        return file.has(KEY) ? readList(file) : Listener.DEFAULTS;
    }

    /** Returns the valid listeners of a site. */
    static List<Listener> ofSite(YamlMapping site, List<Listener> defaults) {
        if (!site.has(KEY)) {
            return defaults;
        }
        int before = site.errors.count();
        List<Listener> own = readList(site);
        if (own.isEmpty() && site.errors.count() == before) {
            site.addAtKey(
                    KEY,
                    "a site's \"listen\" requires a listener; remove the key to use the default"
                            + " listeners");
        }
        return own;
    }

    /** Returns the listeners that the sites use, and reports those that cannot exist together. */
    static List<Listener> ofAll(YamlMapping file, Collection<Site> sites) {
        List<Listener> all = Listener.ofAll(sites);
        String key = file.has(KEY) ? KEY : "sites";
        if (all.size() > MAX_LISTENERS) {
            file.addAtKey(
                    key,
                    "the sites have %d different listeners, but at most %d are allowed"
                            .formatted(all.size(), MAX_LISTENERS));
            return all;
        }
        for (int i = 0; i < all.size(); i++) {
            Listener listener = all.get(i);
            all.subList(0, i).stream()
                    .filter(other -> other.overlaps(listener) && !other.hasSettingsOf(listener))
                    .findFirst()
                    .ifPresent(other ->
                            file.addAtKey(
                                    key,
                                    "the listeners %s and %s share port %d, so they need the same scheme and settings"
                                            .formatted(
                                                    describe(other, sites),
                                                    describe(listener, sites),
                                                    listener.address().port())));
        }
        return all;
    }

    private static String describe(Listener listener, Collection<Site> sites) {
        Site user =
                sites.stream()
                        .filter(site -> site.listeners().contains(listener))
                        .findFirst()
                        .orElseThrow();
        return format(listener) + " of " + HostMap.inWords(user.hosts().getFirst());
    }

    /** Returns a list of listeners as the value of a {@code listen} key, in YAML's flow style. */
    static String format(List<Listener> listeners) {
        return listeners.stream().map(ListenersReader::format).toList().toString();
    }

    private static String format(Listener listener) {
        HostPort address = listener.address();
        List<String> proxies = listener.proxies().stream().map(each -> "\"" + each + "\"").toList();
        boolean lacksHttp3 = listener.isHttps() && !listener.http3() && proxies.isEmpty();
        return "{ "
                + Units.label(listener.scheme())
                + ": "
                + (address.host().equals(ANY_ADDRESS) ? "" + address.port() : "\"" + address + "\"")
                + (listener.publicPort() == 0 ? "" : ", public-port: " + listener.publicPort())
                + (lacksHttp3 ? ", http3: off" : "")
                + (proxies.isEmpty() ? "" : ", proxy-protocol: " + proxies)
                + " }";
    }

    /**
     * Returns the listeners under the {@code listen} key of a file or site that is being edited.
     *
     * @throws IllegalArgumentException if they are not valid
     */
    static List<Listener> parse(Node owner) {
        var errors = new ConfigErrors();
        YamlMapping mapping =
                YamlMapping.of(OriginsFile.SHARED, errors, owner, "a site", List.of());
        List<Listener> listeners = mapping == null ? List.of() : readList(mapping);
        Check.argument(errors.count() == 0, "a \"listen\" setting is not valid");
        return listeners;
    }

    /**
     * Parses listeners that are written as URLs and separated by commas.
     *
     * @throws IllegalArgumentException if one of them is not valid
     */
    static List<Listener> ofUrls(String urls) {
        List<Listener> listeners = new ArrayList<>();
        for (String url : urls.split(",", -1)) {
            String[] parts = url.strip().replaceFirst("/$", "").split("://", 2);
            try {
                Check.argument(
                        parts.length == 2 && parts[0].matches("https?"),
                        "must be a URL such as http://127.0.0.1:8088 or https://0.0.0.0:443");
                Scheme scheme = parts[0].equals("http") ? Scheme.HTTP : Scheme.HTTPS;
                listeners.add(new Listener(HostPort.parse(parts[1]), scheme, 0, List.of(), true));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        KEY + " " + ConfigErrors.quoted(url) + ": " + e.getMessage(), e);
            }
        }
        return listeners;
    }

    private static List<Listener> readList(YamlMapping owner) {
        List<Listener> listeners = new ArrayList<>();
        String expected = "a list such as [{ http: 80 }, { https: 443 }]";
        owner.forEach(KEY, expected, "a listener", KEYS, each -> read(each, listeners));
        return List.copyOf(listeners);
    }

    private static void read(YamlMapping mapping, List<Listener> listeners) {
        if (mapping.has("http") == mapping.has("https")) {
            mapping.addAtStart("a listener requires either \"http\" or \"https\"");
        }
        Scheme scheme = mapping.has("http") ? Scheme.HTTP : Scheme.HTTPS;
        HostPort address =
                mapping.string(scheme == Scheme.HTTP ? "http" : "https", ListenersReader::address);
        int publicPort = mapping.string("public-port", ListenersReader::port, 0);
        Boolean http3 = mapping.string("http3", Units::parseOnOrOff);
        List<AddressRange> proxies =
                mapping.list("proxy-protocol", Listener.MAX_PROXIES, AddressRange::parse);
        if (http3 != null && http3 && (!proxies.isEmpty() || scheme == Scheme.HTTP)) {
            mapping.addAtKey(
                    "http3",
                    "\"http3\" requires \"https\" and cannot be combined with \"proxy-protocol\"");
        }
        if (address != null && mapping.isValid()) {
            listeners.add(
                    new Listener(address, scheme, publicPort, proxies, http3 == null || http3));
        }
    }

    /**
     * Parses an address of the form {@code 443}, {@code :443} or {@code HOST:443}. The forms
     * without a host listen on all interfaces.
     */
    static HostPort address(String text) {
        String port = text.startsWith(":") ? text.substring(1) : text;
        boolean isPort = !port.isEmpty() && port.chars().allMatch(c -> c >= '0' && c <= '9');
        Check.argument(
                isPort || port.indexOf(':') >= 0, "must be a port such as 443, or ADDRESS:PORT");
        return HostPort.parse(isPort ? ANY_ADDRESS + ":" + port : text);
    }

    private static int port(String text) {
        int port = address(text).port();
        Check.argument(port != 0, "must be a port between 1 and 65535");
        return port;
    }
}
