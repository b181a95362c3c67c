package io.neurocache.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.base.Sha256;
import io.neurocache.edge.handler.access.AccessTokens;
import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.handler.access.SiteGrant;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which pages a token that is limited to a site, or a purge for one site, reaches. */
final class SiteTokenPurgeTest {
    private static final String TOKEN = AccessTokens.generate();
    private static final String BEARER = "Bearer " + TOKEN;
    private static final String UPLOAD = "/cache/mine.test/a";
    private static final List<String> PATHS = List.of("/a", "/b.css");
    private static final List<String> HOSTS =
            List.of(
                    "mine.test",
                    "www.mine.test",
                    "mine.test.evil",
                    "other.test",
                    "x.shops.test",
                    "own.shops.test",
                    "x.blogs.test",
                    "unknown.test");
    private static final String WHOLE_SITE =
            "mine.test/a mine.test/b.css www.mine.test/a www.mine.test/b.css";

    @TempDir Path folder;

    private volatile String version = "old";

    /** Tags each response with its path, on every host. */
    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((request, with) ->
                            with.send(
                                    FakeOrigin.lines(
                                            "HTTP/1.1 200 OK",
                                            "Cache-Control: max-age=600",
                                            "Cache-Tag: " + request.target().substring(1),
                                            "Content-Length: 3",
                                            "",
                                            version))));

    private final Rule rule = Rules.of(Glob.of("**"), List.of(origin.address()));

    @SuppressWarnings("NullAway.Init")
    private VirtualEdge rig;

    private static Site site(Rule rule, String... hosts) {
        return new Site(List.of(hosts), true, false, List.of(rule));
    }

    private void start(String host, Scope scope) throws IOException {
        start(
                new SiteGrant(host, scope),
                site(rule, "mine.test", "www.mine.test"),
                site(rule, "mine.test.evil"),
                site(rule, "other.test"),
                site(rule, "*.shops.test"),
                site(rule, "own.shops.test"),
                site(rule, "*.blogs.test"),
                site(rule, "*"));
    }

    private static Routes routes(Site... sites) {
        Map<String, Site> byHost = new LinkedHashMap<>();
        for (Site site : sites) {
            site.hosts().forEach(host -> byHost.put(host, site));
        }
        return new Routes(new HostMap<>(byHost), List.of(), List.of());
    }

    /** Starts an edge that has an outdated copy of every page, and an upload with the tag "a". */
    private void start(SiteGrant grant, Site... sites) throws IOException {
        rig = VirtualEdge.start(folder, routes(sites));
        rig.edge().accessControl().tokens().replaceSiteGrants(Map.of(Sha256.hex(TOKEN), grant));
        String admin = "Bearer " + EdgeRig.TOKEN;
        assertThat(
                        rig.send("PUT", UPLOAD, "upload", "Cache-Tag", "a", "Authorization", admin)
                                .statusCode())
                .isEqualTo(201);
        assertThat(purged()).isEmpty();
        version = "new";
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            assertThat(rig.get(UPLOAD).body()).isEqualTo("upload");
            rig.close();
        }
    }

    /** Returns the pages that the edge fetches again. */
    private String purged() throws IOException {
        List<String> fetched = new ArrayList<>();
        for (String host : HOSTS) {
            for (String path : PATHS) {
                if (!rig.ask("GET", host, path).endsWith("old")) {
                    fetched.add(host + path);
                }
            }
        }
        return String.join(" ", fetched);
    }

    private HttpResponse<String> post(String body) throws IOException {
        return rig.send("POST", "/purge", body.replace('`', '"'), "Authorization", BEARER);
    }

    private void assertPurges(String body, String pages) throws IOException {
        HttpResponse<String> response = post(body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(purged()).isEqualTo(pages);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{`site`:`WWW.mine.test`,`tags`:[`a`]}|200|mine.test/a www.mine.test/a",
                "{`site`:`other.test`,`keys`:[`/a`]}|200|other.test/a",
                "{`site`:`*.shops.test`,`all`:true}|200|x.shops.test/a x.shops.test/b.css",
                "{`site`:`*`,`tags`:[`a`]}|200|unknown.test/a",
                "{`site`:`*`,`keys`:[`http://unknown.test/a`]}|200|unknown.test/a",
                "{`site`:`*`,`all`:true}|200|unknown.test/a unknown.test/b.css",
                "{`site`:`*`,`prefix`:`http://mine`}|200|''",
                "{`site`:`*`,`keys`:[`http://mine.test/a`]}|400|''",
                "{`site`:`mine.test`,`keys`:[`http://other.test/a`]}|400|''",
                "{`site`:`unknown.test`,`all`:true}|400|''",
                "{`site`:` `,`all`:true}|400|''",
                "{`site`:``,`all`:true}|400|''"
            })
    void anOperatorsPurgeStaysOnTheChosenSite(String body, int status, String pages)
            throws IOException {
        start("mine.test", Scope.PURGE);
        String admin = "Bearer " + EdgeRig.TOKEN;
        HttpResponse<String> response =
                rig.send("POST", "/purge", body.replace('`', '"'), "Authorization", admin);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(purged()).isEqualTo(pages);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "mine.test|{`keys`:[`http://mine.test/a`]}|mine.test/a",
                "mine.test|{`keys`:[`http://WWW.mine.test./a`]}|www.mine.test/a",
                "www.mine.test|{`keys`:[`mine.test/a`]}|mine.test/a",
                "mine.test|{`keys`:[`/a`]}|mine.test/a www.mine.test/a",
                "mine.test|{`keys`:[`http://mine.test/cache/mine.test/a`]}|''",
                "mine.test|{`keys`:[`/cache/mine.test/a`]}|''",
                "mine.test|{`prefix`:`http://mine.test`}|mine.test/a mine.test/b.css",
                "mine.test|{`prefix`:`mine.test*`}|mine.test/a mine.test/b.css",
                "mine.test|{`prefix`:`/b`}|mine.test/b.css www.mine.test/b.css",
                "mine.test|{`pages`:`http://mine.test/`}|mine.test/a",
                "mine.test|{`pages`:`/`}|mine.test/a www.mine.test/a",
                "mine.test|{`tags`:[`a`]}|mine.test/a www.mine.test/a",
                "mine.test|{`tags`:[`a`],`soft`:true}|mine.test/a www.mine.test/a",
                "mine.test|{`tags`:[`neurocache-site:default`,`neurocache-host:other.test`]}|''",
                "mine.test|{`tags`:[`neurocache-host:mine.test`]}|''",
                "mine.test|{`tags`:[`neurocache-group:other.test/neurocache-pages`]}|''",
                "mine.test|{`prefix`:`https://*`}|" + WHOLE_SITE,
                "mine.test|{`all`:true}|" + WHOLE_SITE,
                "mine.test|{`all`:true,`site`:`www.mine.test`}|" + WHOLE_SITE,
                "*.shops.test|{`keys`:[`http://x.shops.test/a`]}|x.shops.test/a",
                "*.shops.test|{`tags`:[`a`]}|x.shops.test/a",
                "*.shops.test|{`all`:true}|x.shops.test/a x.shops.test/b.css",
                "*.blogs.test|{`tags`:[`a`]}|x.blogs.test/a",
                "*.blogs.test|{`all`:true}|x.blogs.test/a x.blogs.test/b.css",
                "own.shops.test|{`tags`:[`a`]}|own.shops.test/a"
            })
    void aPurgeStaysOnTheTokensSite(String host, String body, String pages) throws IOException {
        start(host, Scope.PURGE);
        assertPurges(body, pages);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "mine.test|{`keys`:[`http://mine.test/a`,`http://other.test/a`]}|403",
                "mine.test|{`keys`:[`http://unknown.test/a`]}|403",
                "mine.test|{`keys`:[`http://mine.test@other.test/a`]}|400",
                "mine.test|{`keys`:[`neurocache/tokens`]}|403",
                "mine.test|{`prefix`:`http://mine.test.evil`}|403",
                "mine.test|{`prefix`:`http://mine`}|403",
                "mine.test|{`prefix`:`m`}|403",
                "mine.test|{`pages`:`http://other.test/`}|403",
                "mine.test|{`pages`:`https://*`}|400",
                "*.shops.test|{`keys`:[`http://own.shops.test/a`]}|403",
                "*.shops.test|{`keys`:[`/a`]}|400",
                "x.shops.test|{`keys`:[`http://x.shops.test/a`]}|403",
                "unknown.test|{`tags`:[`a`]}|403",
                "mine.test|{`all`:true,`site`:`other.test`}|403",
                "*|{`all`:true}|403"
            })
    void aPurgeOfAnythingElseIsRejectedWhole(String host, String body, int status)
            throws IOException {
        start(host, Scope.PURGE);
        HttpResponse<String> response = post(body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).startsWith("Nothing was purged");
        assertThat(purged()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "PURGE|mine.test|/a|Accept: */*|200|mine.test/a",
                "PURGE|mine.test|/b.*|Accept: */*|200|mine.test/b.css",
                "PURGE|mine.test|/|Surrogate-Key: a|200|mine.test/a www.mine.test/a",
                "BAN|mine.test|/|Accept: */*|200|" + WHOLE_SITE,
                "BAN|mine.test|/|X-Ban-Host: .*|200|" + WHOLE_SITE,
                "BAN|mine.test|/|X-Ban-Host: mine.test|200|" + WHOLE_SITE,
                "BAN|mine.test|/|X-Ban-Host: other.test|403|''",
                "PURGE|other.test|/a|Accept: */*|403|''",
                "PURGE|other.test|/|Surrogate-Key: a|403|''",
                "BAN|unknown.test|/|Accept: */*|403|''",
                "DELETE|localhost|/cache/http://other.test/a|Accept: */*|403|''",
                "DELETE|localhost|" + UPLOAD + "|Accept: */*|403|''"
            })
    void anApplicationsPurgeStaysOnTheTokensSite(
            String method, String host, String target, String field, int status, String pages)
            throws IOException {
        start("mine.test", Scope.PURGE);
        assertThat(rig.ask(method, host, target, field, "Authorization: " + BEARER))
                .startsWith("HTTP/1.1 " + status);
        assertThat(purged()).isEqualTo(pages);
    }

    @Test
    void aPurgeThatNamesNoSiteAppliesToTheTokensSite() throws IOException {
        start(
                new SiteGrant("mine.test", Scope.PURGE),
                site(rule, "mine.test", "www.mine.test"),
                site(rule, HOSTS.subList(2, HOSTS.size()).toArray(String[]::new)));
        assertThat(rig.ask("PURGE", "127.0.0.1", "/a", "Authorization: " + BEARER))
                .startsWith("HTTP/1.1 200");
        assertThat(purged()).isEqualTo("mine.test/a www.mine.test/a");
    }

    @Test
    void aReadTokenCannotPurgeItsSite() throws IOException {
        start("mine.test", Scope.READ);
        assertThat(post("{`tags`:[`a`]}").statusCode()).isEqualTo(403);
        assertThat(rig.ask("PURGE", "mine.test", "/a", "Authorization: " + BEARER))
                .startsWith("HTTP/1.1 403");
        assertThat(purged()).isEmpty();
    }

    @Test
    void hostsThatShareTheirKeysArePurgedTogether() throws IOException {
        start(
                new SiteGrant("www.mine.test", Scope.PURGE),
                site(rule.with(RouteKey.SHARE_HOSTS, "mine.test"), "mine.test", "www.mine.test"),
                site(rule, "*"));
        assertPurges("{`keys`:[`http://www.mine.test/a`]}", "mine.test/a www.mine.test/a");
    }

    /** An operator's purge of the URL would also remove the default site's page. */
    @Test
    void aUrlIsNotExpandedToTheSharedKeysOfAnotherSite() throws IOException {
        start(
                new SiteGrant("mine.test", Scope.PURGE),
                site(rule, "mine.test", "www.mine.test"),
                site(rule.with(RouteKey.SHARE_HOSTS, "other.test"), "other.test", "*"));
        assertPurges("{`keys`:[`http://mine.test/a`]}", WHOLE_SITE);
    }

    @Test
    void aWildcardReachesPagesThatWereStoredBeforeTheSiteHadIt() throws IOException {
        start(
                new SiteGrant("mine.test", Scope.PURGE),
                site(rule, "mine.test", "www.mine.test"),
                site(rule, "*"));
        rig.edge().activate(routes(site(rule, "mine.test", "*.mine.test"), site(rule, "*")));
        assertThat(purged()).isEmpty();
        assertPurges("{`tags`:[`a`]}", "mine.test/a www.mine.test/a");
    }
}
