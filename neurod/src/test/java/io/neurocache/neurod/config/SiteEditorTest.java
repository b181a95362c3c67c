package io.neurocache.neurod.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SiteEditorTest {
    private static Set<String> hosts(SiteEditor file) throws ConfigException {
        ConfigErrors errors = new ConfigErrors();
        Origins origins = OriginsFile.parse(OriginsFile.SHARED, file.text(), errors);
        errors.throwIfAny();
        return new TreeSet<>(origins.routes().sites().hosts());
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
    void aFileWithoutSitesGetsThem(String text) throws ConfigException {
        assertEquals(Set.of("a.example"), hosts(new SiteEditor(text).add("a.example", "http://a")));
    }

    @Test
    void noArgumentCanAddOtherKeys() {
        SiteEditor file = new SiteEditor("sites: {}\nacme: { email: a@b }\n");
        assertThrows(IllegalArgumentException.class, () -> file.add("a: b\nx", "http://a"));
        assertThrows(IllegalArgumentException.class, () -> file.add("a.example", "a\",x:\"y"));
        assertThrows(IllegalArgumentException.class, () -> file.withAcme("c@d"));
    }
}
