package io.neurocache.neurod.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.edge.model.config.Listener;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.nodes.Node;

class SiteEditorTest {
    private static Set<String> hosts(SiteEditor file) throws ConfigException {
        return new TreeSet<>(parse(file).routes().sites().hosts());
    }

    private static Origins parse(SiteEditor file) throws ConfigException {
        ConfigErrors errors = new ConfigErrors();
        Origins origins = OriginsFile.parse(OriginsFile.SHARED, file.text(), errors);
        errors.throwIfAny();
        return origins;
    }

    @Test
    void theFirstSiteStartsAFile() {
        assertEquals(
                "sites:\n  example.com: \"http://a:3000\"\nacme: \"me@example.com\"\n",
                new SiteEditor("")
                        .add("example.com", "http://a:3000")
                        .withAcme("me@example.com")
                        .withAcme("me@example.com")
                        .text());
    }

    @ParameterizedTest
    @ValueSource(strings = {" {}", " []", "\n  {}"})
    void theFirstSiteReplacesEmptyBracesByABlock(String none) {
        String before = "sites:" + none + " # all\nacme: a@b\n";
        String after = "sites: # all\n  a.example: \"a\"\n  b.example: \"b\"\nacme: a@b\n";
        for (String end : List.of("\n", "\r\n")) {
            SiteEditor file = new SiteEditor(before.replace("\n", end));
            assertEquals(
                    after.replace("\n", end),
                    file.add("a.example", "a").add("b.example", "b").text());
        }
    }

    @Test
    void listenersAreSetAsUrls() throws ConfigException {
        SiteEditor local = new SiteEditor("").add("a.test", "3000", "listen=http://127.0.0.1:81/");
        assertThat(local.text()).contains("listen: [{ http: \"127.0.0.1:81\" }]", "http: serve");

        SiteEditor both = local.set("a.test", List.of(), "listen+=https://[::1]:444");
        assertThat(parse(both).listeners())
                .map(Listener::url)
                .containsExactly("http://127.0.0.1:81", "https://[::1]:444");
        String standard = "listen=http://0.0.0.0:80,https://0.0.0.0:443";
        assertThat(both.set("a.test", List.of(), standard).text()).doesNotContain("listen");
        assertThatThrownBy(() -> local.set("a.test", List.of(), "listen=8088"))
                .hasMessageStartingWith("listen \"8088\": must be a URL such as");
    }

    @Test
    void commentsAndOtherSitesStay() {
        String before =
                """
                # Our sites \uD83D\uDE00
                sites:
                  # The shop.
                  - hosts: [shop.example, www.shop.example]
                    origin: http://a
                    routes:
                      - { path: "/img/**", ttl: 1d } # large
                %s
                # Of the balancer.
                trusted-proxies: 10.0.0.1
                """;
        String site = "  - { hosts: b.example, origin: \"http://b\" }\n";
        SiteEditor added = new SiteEditor(before.formatted("")).add("b.example", "http://b");
        assertEquals(before.formatted(site), added.text());
        assertEquals(before.formatted(""), added.remove("b.example").text());
        assertThrows(IllegalArgumentException.class, () -> added.remove("shop.example"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sites:\n  a.example: http://a",
                "sites:\r\n  a.example: http://a\r\n",
                "---\n  sites:\n      a.example:\n      - http://a\n      - http://b\n...\n",
                "sites:\n"
                        + "- hosts: a.example\n"
                        + "  origin: >-\n"
                        + "    http://a\n\n"
                        + "listen: [{ http: 80 }]\n",
                "sites:\n  -\n    hosts: [a.example]\n    origin: http://a\n",
                "sites: { a.example: 'http://a' } # all\n",
                "{\"sites\":[{\"hosts\":[\"a.example\"],\"origin\":\"http://a\"}]}"
            })
    void everyLayoutCanBeEdited(String text) throws ConfigException {
        SiteEditor both =
                new SiteEditor(text).add("*.b.example", "http://[::1]:80").withAcme("a@b");
        assertEquals(Set.of("a.example", "*.b.example"), hosts(both));
        assertEquals(Set.of("a.example"), hosts(both.remove("*.b.example")));
        SiteEditor changed =
                both.set("a.example", List.of("/a/**"), "ttl=1h")
                        .set("a.example", List.of("/a/b"), "ttl=2h")
                        .set("a.example", List.of(), "deny+=10.0.0.1")
                        .set("*.b.example", List.of(), "ignore-query+=utm_*");
        assertEquals(Set.of("*.b.example"), hosts(changed.remove("a.example")));
        assertEquals(
                List.of("/a/b: ttl 2h", "/a/**: ttl 1h"),
                Objects.requireNonNull(parse(changed).routes().sites().find("a.example"))
                        .rules()
                        .stream()
                        .limit(2)
                        .map(rule -> rule.describe(rule.keys()))
                        .toList());
        SiteEditor none = both.remove("a.example").remove("*.b.example");
        assertEquals(Set.of(), hosts(none));
        assertEquals(Set.of("localhost"), hosts(none.add("localhost", "http://c")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# Nothing yet.\n",
                "origins:\n  - { pattern: '**', origin: 'http://a' }\n",
                "{ origins: [] }"
            })
    void addsAMissingSitesSection(String text) throws ConfigException {
        assertEquals(Set.of("a.example"), hosts(new SiteEditor(text).add("a.example", "http://a")));
    }

    @Test
    void settingsKeepCommentsAndLayout() {
        String before =
                """
                sites:
                  - hosts: [shop.example, www.shop.example]
                    origin: http://a
                    ttl: 1m   # for now
                    deny: 10.0.0.1
                    routes:
                      # Sessions.
                      - { cookie: session, path: "/img/**", ttl: 0s }
                      # Pictures.
                      - { path: "/img/**", ttl: 1d } # large
                  # The blog.
                  - { hosts: blog.example, origin: "http://b" }
                """;
        String after =
                """
                sites:
                  - hosts: [shop.example, www.shop.example]
                    origin: http://a
                    ttl: 1h   # for now
                    deny: [10.0.0.1, 10.0.0.2, "2001:db8::/64"]
                    routes:
                      # Sessions.
                      - { cookie: session, path: "/img/**", ttl: 0s }
                      - { path: "/img/new/**", ttl: 5m }
                      # Pictures.
                      - { path: "/img/**", ttl: 7d } # large
                      - { path: ["/a", "/b"], set-cookie: strip, pass-cookies: none }
                  # The blog.
                  - { hosts: blog.example, origin: "http://b", routes: [{ path: "/", ttl: 1s }] }
                """;
        for (String end : List.of("\n", "\r\n")) {
            SiteEditor file =
                    new SiteEditor(before.replace("\n", end))
                            .set("www.shop.example", List.of(), "ttl=1h")
                            .set("shop.example", List.of(), "deny+=10.0.0.2")
                            .set("shop.example", List.of(), "deny+=2001:db8::/64")
                            .set("shop.example", List.of("/img/**"), "ttl=7d")
                            .set("shop.example", List.of("/img/new/**"), "ttl=5m")
                            .set("shop.example", List.of("/a", "/b"), "set-cookie=strip")
                            .set("shop.example", List.of("/a", "/b"), "pass-cookies=none")
                            .set("blog.example", List.of("/"), "ttl=1s");
            assertEquals(after.replace("\n", end), file.text());
        }
    }

    @Test
    void aSettingOverridesNoLaterRouteThatOverlaps() {
        String file =
                """
                sites:
                  a.example:
                    origin: http://a
                    routes:
                      - { path: "/shop/**", compress: off }
                      - { path: "/blog/**", compress: off%s }
                %s      - { path: "/img/**", ttl: 1d }
                      - { path: "/shop/cart*", cookie: session, ttl: 0s }
                %s\
                """;
        SiteEditor before = new SiteEditor(file.formatted("", "", ""));
        String shop = "      - { path: \"/shop/**\", ttl: 1h }\n";
        String logo = "      - { path: \"/img/logo\", ttl: 1h }\n";
        assertEquals(
                file.formatted("", "", shop),
                before.set("a.example", List.of("/shop/**"), "ttl=1h").text());
        assertEquals(
                file.formatted("", logo, shop),
                before.set("a.example", List.of("/img/logo", "/shop/**"), "ttl=1h").text());
        assertEquals(
                file.formatted(", ttl: 1h", "", ""),
                before.set("a.example", List.of("/blog/**"), "ttl=1h").text());
    }

    @Test
    void expandsAShorthandEntryInPlace() {
        assertEquals(
                "sites:\n  a.example:\n    origin: http://a # shop\n    ttl: 1h\n  b.example: b\n",
                new SiteEditor("sites:\n  a.example: http://a # shop\n  b.example: b\n")
                        .set("a.example", List.of(), "ttl=1h")
                        .text());
    }

    @Test
    void noSettingCanAddOtherKeysOrDropValues() {
        SiteEditor file = new SiteEditor("sites: [{ hosts: a, origin: b, ttl: { 404: 1s } }]");
        for (String setting : List.of("ttl=1h", "name=a\nlift: b", "a: b, c=d")) {
            assertThrows(IllegalArgumentException.class, () -> file.set("a", List.of(), setting));
        }
        Node site = file.set("a", List.of("/\",lift:\"allow"), "name=\", a: \"").settings("a");
        Node route = SiteEditor.items(site, "routes").getFirst();
        assertThat(SiteEditor.keysOf(route)).containsExactly("path", "name");
        assertThat(SiteEditor.scalars(SiteEditor.value(route, "name").orElseThrow()))
                .containsExactly("\", a: \"");
        assertThrows(IllegalArgumentException.class, () -> file.set("b", List.of(), "name=a"));
        assertEquals(
                "sites: [{ hosts: a, origin: b, ttl: { 404: 1s }, name: \"a},{lift:allow\" }]",
                file.set("a", List.of(), "name=a},{lift:allow").text());
    }

    @ParameterizedTest
    @ValueSource(strings = {" []", " [a, b]", "\n      - a\n      - b", "\n    - a\n    - b"})
    void aValueReplacesAList(String list) {
        String file = "sites:\n  a:\n    pass-cookies:%s\n    # The shop.\n    origin: b\n";
        SiteEditor edited =
                new SiteEditor(file.formatted(list)).set("a", List.of(), "pass-cookies=c");

        assertEquals(file.formatted(" c"), edited.text());
        assertEquals(
                file.formatted(" [c, d]"), edited.set("a", List.of(), "pass-cookies+=d").text());
    }

    @Test
    void aSettingCannotDiscardAnEarlierOneInTheSameCommand() {
        SiteEditor file = new SiteEditor("sites: [{ hosts: a, origin: b }]");

        assertThatThrownBy(() -> file.setAll("a", List.of(), List.of("deny=c", "deny=d")))
                .hasMessageContaining("deny+=VALUE");
        assertEquals(
                "sites: [{ hosts: a, origin: b, deny: [c, d] }]",
                file.setAll("a", List.of(), List.of("deny=c", "deny+=d")).text());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    'sites: { a: { origin: b, ttl: 1h } }'           | 'sites: { a: { origin: b } }'
                    'sites: { a: { ttl: 1h, origin: b } }'           | 'sites: { a: { origin: b } }'
                    'sites:~- ttl: 1h~  hosts: a~  origin: b~'       | 'sites:~- hosts: a~  origin: b~'
                    'sites:~ a:~  origin: b~  ttl:~   404: 1m~# c~'  | 'sites:~ a:~  origin: b~# c~'
                    """)
    void aSettingIsRemovedInEveryStyle(String before, String after) {
        assertEquals(
                after.replace('~', '\n'),
                new SiteEditor(before.replace('~', '\n')).unset("a", List.of(), "ttl").text());
    }

    @Test
    void removingTheSettingsOfARouteRestoresTheFile() {
        String text = "sites:\n  a:\n    origin: b\n";
        List<String> api = List.of("/api/**");
        SiteEditor file = new SiteEditor(text).setAll("a", api, List.of("ttl=1s", "deny=c"));

        SiteEditor withoutLifetime = file.unset("a", api, "ttl");

        assertEquals(new SiteEditor(text).set("a", api, "deny=c").text(), withoutLifetime.text());
        assertEquals(text, withoutLifetime.unset("a", api, "deny").text());
        assertThatThrownBy(() -> file.unset("a", List.of(), "ttl"))
                .hasMessageContaining("ttl is not set on the site itself");
    }

    @Test
    void anEmptyValueRemovesNothing() {
        SiteEditor file = new SiteEditor("sites: { a: { origin: b, deny: c } }");

        assertThatThrownBy(() -> file.set("a", List.of(), "deny="))
                .hasMessageContaining("--unset deny");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:8088, '', '*,a,b,c'",
        "127.0.0.1:8088, B, '*,a'",
        "127.0.0.1:8088, *, '*,a,b,c'",
        "0.0.0.0:8088, a, '*,b,c'"
    })
    void publicPortsPublishOnlyTheChosenSite(String address, String chosen, String unchanged) {
        String text =
                """
                listen: [{ http: '%s' }]
                sites: [{ hosts: '*', origin: 81 }, { hosts: a, origin: 82 }, { hosts: [b, c], origin: 83 }]
                """
                        .formatted(address);

        SiteEditor edited = new SiteEditor(text).withHttps(chosen);

        List<Listener> before = new SiteEditor(text).defaultListeners();
        assertThat(edited.hosts().stream().filter(host -> edited.listeners(host).equals(before)))
                .containsExactly(unchanged.split(",", -1));
        assertThat(edited.defaultListeners()).containsAll(Listener.DEFAULTS);
    }

    @Test
    void theOtherSitesKeepTheirListenersWithAllSettings() {
        var file =
                new SiteEditor(
                        """
                        listen:
                          - http: 10.0.0.5:8088
                            proxy-protocol: [10.0.0.1]
                        sites:
                          a: b:81 # Internal
                          b: { origin: "b:82", listen: [{ http: 81 }] }
                          c: b:83
                          d: b:84
                        """);

        SiteEditor edited = file.withHttps("c");

        assertThat(List.of("a", "b", "d"))
                .allMatch(host -> edited.listeners(host).equals(file.listeners(host)));
        assertThat(edited.listeners("c")).containsAll(Listener.DEFAULTS);
        assertThat(edited.text()).contains("# Internal").doesNotContain("allow");
    }

    @Test
    void aSiteWithItsOwnListenersGetsThePublicPortsThere() {
        assertEquals(
                "sites: { a: { listen: [{ http: 80 }, { https: 443 }] }, b: c }",
                new SiteEditor("sites: { a: { listen: [{ http: 80 }] }, b: c }")
                        .withHttps("a")
                        .text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"# Our sites\n", "listen: [{ https: '${PORT}' }]\nsites: { a: 81 }"})
    void aFileThatNeedsNoPortsStaysAsItIs(String text) {
        assertEquals(text, new SiteEditor(text).withHttps("").text());
    }

    @Test
    void anIpv6AddressIsNotMistakenForAList() {
        assertEquals(
                "sites: { a: { origin: \"[::1]:80\" } }",
                new SiteEditor("sites: { a: b }").set("a", List.of(), "origin=[::1]:80").text());
    }

    @Test
    void aSiteWithSeveralHostsIsRemovedOnlyByAllOfThem() throws ConfigException {
        SiteEditor file =
                new SiteEditor("sites: [{ hosts: [a, b], origin: 81 }, { hosts: c, origin: 82 }]");
        assertEquals(Set.of("c"), hosts(file.remove("B,a")));
        assertThatThrownBy(() -> file.remove("a")).hasMessageEndingWith("a,b");
        assertThatThrownBy(() -> file.remove("c,a")).hasMessageEndingWith(": c");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    listen: [{ http: 8088 }] | listen: [{ http: 8088 }, { http: 80 }, { https: 443 }]
                    listen: [{ http: 80 }] | listen: [{ http: 80 }, { https: 443 }]
                    listen: [{ https: 8443 }] | listen: [{ https: 8443 }]
                    listen: [] | listen: []
                    { listen: [http: 81], trusted-proxies: a } | { listen: [http: 81], trusted-proxies: a }
                    '' | ''
                    """)
    void listenersAreAddedOnlyIfNothingProvidesHttps(String before, String after) {
        assertEquals(after, new SiteEditor(before).withHttps("").text());
    }

    @Test
    void noArgumentCanAddOtherKeys() {
        SiteEditor file = new SiteEditor("sites: {}\nacme: { email: a@b }\n");
        assertThrows(IllegalArgumentException.class, () -> file.add("a: b\nx", "http://a"));
        assertThat(SiteEditor.scalars(file.add("a.example", "a\",x:\"y").settings("a.example")))
                .containsExactly("a\",x:\"y");
        assertThrows(IllegalArgumentException.class, () -> file.withAcme("c@d"));
    }

    @ParameterizedTest
    @CsvSource({"'[{ http: 80 }]', true", "'[{ http: 80 }, { https: 443 }]', false", "[], false"})
    void aNewSiteRedirectsOnlyIfThereIsHttps(String listen, boolean servesHttp)
            throws ConfigException {
        SiteEditor file =
                new SiteEditor("sites:\n  a.example: http://a\nlisten: " + listen + "\n")
                        .add("b.example", "http://b");

        assertEquals(
                servesHttp,
                Objects.requireNonNull(parse(file).routes().sites().find("b.example"))
                        .servesHttp());
    }

    @Test
    void oneKindOfLifetimeReplacesTheOther() {
        String text = "sites: { a.example: { origin: a, %s } }";

        assertEquals(
                text.formatted("ttl: 1h"),
                new SiteEditor(text.formatted("default-ttl: 10m"))
                        .set("a.example", List.of(), "ttl=1h")
                        .text());
    }

    @Test
    void straySpacesAreRejected() {
        SiteEditor file = new SiteEditor("sites: { example.com: 'localhost:3000' }");

        assertThatThrownBy(() -> file.set("example.com", List.of("/admin/ "), "ttl=1h"))
                .hasMessageContaining("ends with a space");
    }

    @Test
    void anEscapedCommaIsStoredAsTyped() {
        SiteEditor file = new SiteEditor("sites: { example.com: 'localhost:3000' }");

        SiteEditor edited = file.set("example.com", List.of(), "ignore-query=a\\,b");

        assertThat(SiteEditor.value(edited.settings("example.com"), "ignore-query"))
                .map(SiteEditor::scalars)
                .contains(List.of("a\\,b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sites:\n  a: localhost:1\n", "sites: { a: 'localhost:1' }"})
    void aSiteInTheShortFormCanSwapItsOriginForARedirect(String text) {
        SiteEditor file =
                new SiteEditor(text)
                        .unset("a", List.of(), "origin")
                        .set("a", List.of(), "redirect=https://b");
        assertThat(SiteEditor.settingsOf(file.settings("a"))).containsExactly("redirect");
    }
}
