package io.neurocache.neurod.admin;

import io.neurocache.edge.handler.access.SiteGrant;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Keeps the queries of a token within the site to which the token is limited. */
record SiteQueries(SiteGrant grant, Routes routes) {
    /**
     * Returns the query with the token's site as its {@code site} parameter.
     *
     * @throws RequestException with status 403 if the query asks for another site
     */
    Query confine(Query query) throws RequestException {
        Site site = grant.siteIn(routes);
        String asked = query.text("site");
        if (site == null || !(asked.isEmpty() || grant.coversHost(routes, asked))) {
            throw refusal();
        }
        Map<String, String> values = new HashMap<>(query.values());
        values.put("site", grant.host());
        return new Query(values);
    }

    /**
     * Returns the report for a URL or path on the token's site.
     *
     * @throws IllegalArgumentException if the name is invalid
     * @throws RequestException with status 403 if the name refers to something else
     */
    UrlReport explain(String name, Function<String, UrlReport> explain) throws RequestException {
        return grant.withHosts(routes, name).stream()
                .findFirst()
                .map(explain)
                .filter(report -> grant.covers(routes, report.key()))
                .orElseThrow(this::refusal);
    }

    private RequestException refusal() {
        return new RequestException(403, grant.refusal(routes));
    }
}
