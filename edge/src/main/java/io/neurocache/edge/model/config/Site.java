package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import java.util.List;
import java.util.Objects;

/**
 * A website defined in origins.yaml, with its host names and the rules that apply to them.
 *
 * @param hosts one or more lower-case host names. In a wildcard such as {@code *.example.com}, the
 *     star matches a single label.
 * @param servesHttp whether plain http requests are served instead of being redirected to https
 * @param needsClientCertificate whether clients must present a TLS certificate
 * @param rules the rules in order of precedence, including a rule that matches every request
 * @param listeners the listeners that serve the site, or an empty list if the node's own port does
 */
public record Site(
        List<String> hosts,
        boolean servesHttp,
        boolean needsClientCertificate,
        List<Rule> rules,
        List<Listener> listeners) {
    public Site {
        hosts = List.copyOf(hosts);
        rules = List.copyOf(rules);
        listeners = List.copyOf(listeners);
        Check.argument(!hosts.isEmpty() && !rules.isEmpty(), "a site must have a host and a route");
    }

    /** Creates a site that is served on the node's own port. */
    public Site(
            List<String> hosts,
            boolean servesHttp,
            boolean needsClientCertificate,
            List<Rule> rules) {
        this(hosts, servesHttp, needsClientCertificate, rules, List.of());
    }

    /** Returns a copy of this site with other rules. */
    public Site withRules(List<Rule> others) {
        return new Site(hosts, servesHttp, needsClientCertificate, others, listeners);
    }

    /** Returns whether the connections that a listener accepts may reach this site. */
    public boolean isServedAt(Listener listener) {
        for (int i = 0; i < listeners.size(); i++) {
            if (listeners.get(i).covers(listener)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the site's hosts other than wildcards, in the form in which they appear in cache
     * keys.
     */
    public List<String> namedHosts() {
        return hosts.stream()
                .filter(host -> !host.startsWith("*"))
                .map(HostMap::normalized)
                .toList();
    }

    /** Returns whether the site has {@code observe: on}. */
    public boolean isObserved() {
        return rules.stream().anyMatch(rule -> rule.get(RouteKey.OBSERVE, false));
    }

    /** Returns the origins in the site's top-level settings, or an empty list if there are none. */
    public List<OriginAddress> origins() {
        return origins(rules);
    }

    static List<OriginAddress> origins(List<Rule> rules) {
        return rules.stream()
                .filter(rule -> rule.source().isSite())
                .flatMap(rule -> rule.get(RouteKey.ORIGIN, List.of()).stream())
                .toList();
    }

    /**
     * Returns whether the site has rules that were added because its application was recognized.
     */
    public boolean isRecognized() {
        return rules.stream().anyMatch(rule -> rule.source().isRecognized());
    }

    /**
     * Returns whether this site's rules may also be used for objects under /cache/. The site must
     * have an origin, because a site that only rejects or redirects requests would hide uploaded
     * objects. It must not require a client certificate, because requests for those objects never
     * have one.
     */
    boolean servesObjects() {
        return !needsClientCertificate
                && rules.stream().anyMatch(rule -> rule.has(RouteKey.ORIGIN));
    }

    /**
     * Returns the host under which all of this site's hosts share their cache entries, or an empty
     * string if each host is cached separately.
     */
    String sharedHost() {
        return rules.stream()
                .map(rule -> rule.find(RouteKey.SHARE_HOSTS))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("");
    }
}
