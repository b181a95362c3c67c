package io.neurocache.edge.model.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.testing.Rules;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameParserTest {
    private static final Rule ALL =
            Rules.of(Glob.of("**"), List.of(OriginAddress.parse("http://localhost:1")));

    /** Each site is given by its hosts, separated by spaces. "any" means a general rule. */
    private static NameParser parser(String sites, Integer... ports) {
        Map<String, Site> byHost = new LinkedHashMap<>();
        for (String hosts : sites.equals("any") ? new String[0] : sites.split(" and ", -1)) {
            Site site = new Site(List.of(hosts.split(" ", -1)), false, false, List.of(ALL));
            site.hosts().forEach(host -> byHost.put(host, site));
        }
        List<Rule> general = byHost.isEmpty() ? List.of(ALL) : List.of();
        return new NameParser(
                new Routes(new HostMap<>(byHost), general, List.of()), List.of(ports), true);
    }

    @ParameterizedTest
    @CsvSource({
        "example.com, HTTP://Example.com.:80/A?b=*#top, http://example.com/A?b=*",
        "example.com, //example.com, https://example.com/",
        "example.com, https://example.com:8443?a, https://example.com:8443/?a",
        "example.com, /Café 1, https://example.com/Caf%C3%A9%201 https://example.com/Caf%c3%a9%201",
        "example.com, /caf%C3%A9, https://example.com/caf%C3%A9 https://example.com/caf%c3%a9",
        "example.com, /x/../img/./, https://example.com/img/",
        "example.com, example.com/a, https://example.com/a example.com/a",
        "example.com, img/a, img/a https://example.com/img/a",
        "example.com, /cache/a, a https://example.com/cache/a",
        "example.com, http://localhost:8080/cache/a, a http://localhost:8080/cache/a",
        "example.com www.example.com, /a, https://example.com/a https://www.example.com/a",
        "xn--bcher-kva.example.com, https://bücher.example.com/,"
                + " https://xn--bcher-kva.example.com/",
        "*.example.com, a.example.com/b, https://a.example.com/b a.example.com/b",
        "a.example.com and b.example.com, v1.2/a.js, v1.2/a.js",
        "a.example.com and b.example.com, /cache/example.com/a, example.com/a",
        "any, example.com/a, https://example.com/a example.com/a",
        "example.com, https://example.com/cache/a, https://example.com/cache/a",
        "example.com, http://example.com:8080/cache/a, a http://example.com:8080/cache/a",
        "any, localhost:8080/cache/a, a https://localhost:8080/cache/a localhost:8080/cache/a",
        "any, a.js, a.js"
    })
    void completesUnambiguousNames(String sites, String name, String meanings) {
        assertEquals(meanings, String.join(" ", parser(sites, 80, 443).parse(name)));
    }

    @ParameterizedTest
    @CsvSource({
        "example.com, https://www.example.com/a, no site is configured for the host"
                + " www.example.com",
        "example.com, www.example.com/a, no site is configured for the host www.example.com",
        "example.com, https://example.com/img/*, patterns are not supported",
        "example.com, /*.jpg, patterns are not supported",
        "any, http://localhost:8080/cache/, enter a URL",
        "example.com, htps://example.com/a, enter a URL",
        "example.com, https://user@example.com/a, enter a URL",
        "example.com, https://, enter a URL",
        "example.com, ' ', enter a URL",
        "*.example.com, https://*.example.com/a, patterns are not supported",
        "*.example.com, *.example.com/a, enter a URL",
        "*.example.com, /a, this path could belong to more than one host",
        "a.example.com and b.example.com, /a, this path could belong to more than one host",
        "any, /a, this path could belong to more than one host"
    })
    void rejectsUnmatchableNames(String sites, String name, String start) {
        String message =
                assertThrows(IllegalArgumentException.class, () -> parser(sites).parse(name))
                        .getMessage();
        assertThat(String.valueOf(message)).as(message).startsWith(start);
    }

    @ParameterizedTest
    @CsvSource({"/img/", "/img/*", "/img/**", "/img/.*", "https://example.com/img/*"})
    void aPrefixMayEndWithAWildcard(String prefix) {
        assertEquals(
                List.of("https://example.com/img/"), parser("example.com").parsePrefix(prefix));
    }

    @Test
    void urlNamesAnObjectExceptOnSiteListeners() {
        NameParser listeners = parser("example.com", 8443);
        NameParser none = new NameParser(listeners.routes(), listeners.ports(), false);

        assertThat(listeners.parse("https://example.com:8443/cache/a")).doesNotContain("a");
        assertThat(listeners.parse("https://example.com/cache/a")).contains("a");
        assertThat(none.parse("https://example.com:8443/cache/a")).contains("a");
        assertThat(none.parsePrefix("https://example.com:8443/cache/img/")).contains("img/");
    }

    @ParameterizedTest
    @CsvSource({
        "/@scope%2Fname, /@scope%2fname",
        "/%40scope%2Fname, /@scope%2fname",
        "/@scope, /%40scope",
        "/caf%c3%a9, /caf%C3%A9",
        "/wiki/L'ami, /wiki/L%27ami"
    })
    void aUrlMatchesItsCommonEncodings(String entered, String requested) {
        NameParser parser = parser("example.com");
        String site = "https://example.com";

        assertThat(parser.parse(site + entered))
                .startsWith(site + entered)
                .contains(site + requested);
        assertThat(parser.parsePrefix(entered)).contains(site + requested);
    }

    @Test
    void anEncodedObjectKeyMatchesNoOtherUpload() {
        assertThat(parser("any").parse("/cache/@a%2Fb")).containsExactly("@a%2Fb");
    }

    @Test
    void aVeryLongUrlIsNotReencoded() {
        String url = "https://example.com/" + ",".repeat(6000);
        assertThat(parser("example.com").parse(url)).containsExactly(url);
    }

    @Test
    void rejectsAVeryLongInternationalHost() {
        String url = "https://" + "ü".repeat(2_000) + "/";
        assertThrows(IllegalArgumentException.class, () -> parser("any").parse(url));
    }

    @Test
    void bareHostBecomesAPrefix() {
        assertThat(parser("any").parsePrefix("example.com")).contains("https://example.com/");
    }

    @Test
    void rulesForOneHostAreASite() {
        Rule shop = ALL.when(Conditions.ofHost("shop.example.com"));
        Rule blog = ALL.when(Conditions.ofHost("blog.example.com"));
        NameParser one = new NameParser(new Routes(List.of(shop)), List.of(443), true);

        assertEquals(List.of("https://shop.example.com/img/"), one.parsePrefix("/img/"));
        assertThrows(IllegalArgumentException.class, () -> one.parsePrefix("example.com/img/"));
        for (Rule other : List.of(blog, ALL)) {
            NameParser two = new NameParser(new Routes(List.of(shop, other)), List.of(443), true);
            assertThrows(IllegalArgumentException.class, () -> two.parsePrefix("/img/"));
        }
    }

    @Test
    void completedNameIncludesAllSitePorts() {
        assertEquals(
                List.of("https://example.com/a", "https://example.com:8443/a"),
                parser("example.com", 80, 8443).parse("/a"));
    }

    @Test
    void aPageIsStoredUnderEitherScheme() {
        assertEquals(
                List.of("http://example.com/a", "https://example.com/a"),
                parser("example.com").storedKeys("http://example.com/a"));
    }

    @Test
    void aSearchCoversTheSitePortsJustAsAPurgeDoes() {
        NameParser parser = parser("example.com", 8443);
        assertThat(parser.storedPrefixes("https://example.com/img/"))
                .contains("https://example.com:8443/img/");
        assertThat(parser.storedKeys("https://example.com/a"))
                .startsWith("https://example.com/a")
                .contains("https://example.com:8443/a");
        assertThat(parser.storedKeys("https://example.com:9000/a"))
                .containsExactly("https://example.com:9000/a", "http://example.com:9000/a");
    }

    @Test
    void onlyAnExplicitWildcardMatchesAllSites() {
        NameParser parser = parser("example.com");
        assertThat(parser.parsePrefix("https://*")).containsExactly(CacheKey.ALL_PAGES);
        assertThat(parser.storedPrefixes("https://*")).containsExactly("https://", "http://");
        assertThrows(IllegalArgumentException.class, () -> parser.parsePrefix("https://"));
    }
}
