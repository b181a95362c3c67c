package io.neurocache.neurod.config;

import io.neurocache.edge.address.AddressRange;
import io.neurocache.edge.address.HostPort;
import io.neurocache.edge.config.Listener;
import io.neurocache.edge.config.Listener.Scheme;
import io.neurocache.edge.config.Units;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Reads {@code listen:} in origins.yaml, the public listeners of the sites. */
final class ListenersReader {
    private static final List<String> KEYS =
            List.of("http", "https", "public-port", "http3", "proxy-protocol");

    private static final String ANY_ADDRESS = "0.0.0.0";

    private final String name;
    private final ConfigErrors configErrors;

    ListenersReader(String name, ConfigErrors configErrors) {
        this.name = name;
        this.configErrors = configErrors;
    }

    /** Returns the valid listeners. With sites and without the key, these are :80 and :443. */
    List<Listener> read(YamlMapping file) {
        Node node = file.node("listen");
        if (!file.has("sites")) {
            if (node != null) {
                file.addAtKey(
                        "listen", "listen is for sites; without any, use the flag --edge-listen");
            }
            return List.of();
        }
        if (node == null) {
            return Listener.DEFAULTS;
        }
        List<Listener> listeners = new ArrayList<>();
        if (node instanceof SequenceNode sequence) {
            for (Node item : sequence.getValue()) {
                Listener listener = listener(item);
                if (listener != null) {
                    listeners.add(listener);
                }
            }
        } else {
            file.addAtValue(
                    "listen",
                    "listen must be a list such as [{ http: 80 }, { https: 443 }], not "
                            + YamlMapping.describe(node));
        }
        return listeners;
    }

    private @Nullable Listener listener(Node node) {
        int before = configErrors.count();
        YamlMapping mapping = YamlMapping.of(name, configErrors, node, "a listener", KEYS);
        if (mapping == null) {
            return null;
        }
        if (mapping.has("http") == mapping.has("https")) {
            mapping.addAtStart("a listener needs either http or https");
        }
        Scheme scheme = mapping.has("http") ? Scheme.HTTP : Scheme.HTTPS;
        HostPort address =
                mapping.scalar(scheme == Scheme.HTTP ? "http" : "https", ListenersReader::address);
        Integer publicPort = mapping.scalar("public-port", ListenersReader::port);
        Boolean http3 = mapping.scalar("http3", Units::parseOnOrOff);
        List<AddressRange> proxies =
                mapping.atMost(
                        "proxy-protocol",
                        Listener.MAX_PROXIES,
                        mapping.strings("proxy-protocol", AddressRange::parse));
        if (http3 != null && http3 && (!proxies.isEmpty() || scheme == Scheme.HTTP)) {
            mapping.addAtKey("http3", "http3 needs https without proxy-protocol");
        }
        return address == null || configErrors.count() != before
                ? null
                : new Listener(
                        address,
                        scheme,
                        publicPort == null ? 0 : publicPort,
                        proxies,
                        http3 == null || http3);
    }

    /** Parses {@code 443}, {@code :443} or {@code HOST:443}. The first two mean all addresses. */
    private static HostPort address(String text) {
        String port = text.startsWith(":") ? text.substring(1) : text;
        boolean isPort = !port.isEmpty() && port.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!isPort && port.indexOf(':') < 0) {
            throw new IllegalArgumentException("must be a port such as 443, or ADDRESS:PORT");
        }
        return HostPort.parse(isPort ? ANY_ADDRESS + ":" + port : text);
    }

    private static int port(String text) {
        int port = address(text).port();
        if (port == 0) {
            throw new IllegalArgumentException("must be a port from 1 to 65535");
        }
        return port;
    }
}
