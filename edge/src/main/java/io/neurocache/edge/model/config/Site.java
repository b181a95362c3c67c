package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import java.util.List;
import java.util.Objects;

/**
 * A site of origins.yaml: its hosts, and the rules that only requests for them use.
 *
 * @param hosts at least one, in lower case; {@code *.example.com} matches one label
 * @param servesHttp whether http requests are served; otherwise they are redirected to https
 * @param needsClientCertificate whether only clients with a certificate are served
 * @param rules in their order of precedence; one of them matches every request
 */
public record Site(
        List<String> hosts, boolean servesHttp, boolean needsClientCertificate, List<Rule> rules) {
    public Site {
        hosts = List.copyOf(hosts);
        rules = List.copyOf(rules);
        Check.argument(!hosts.isEmpty() && !rules.isEmpty(), "a site must have a host and a route");
    }

    /**
     * Returns whether it may also decide on objects under /cache/. A site that only rejects or
     * redirects unknown hosts must not hide uploads, and no request for one has a certificate.
     */
    boolean servesObjects() {
        return !needsClientCertificate
                && rules.stream().anyMatch(rule -> rule.has(RouteKey.ORIGIN));
    }

    /** Returns the host whose pages all hosts share; empty if each has its own. */
    String sharedHost() {
        return rules.stream()
                .map(rule -> rule.find(RouteKey.SHARE_HOSTS))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("");
    }
}
