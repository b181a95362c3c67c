package io.neurocache.neurod.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.neurod.config.EchoSite;
import io.neurocache.neurod.config.EchoSite.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the documented configurations for Cloudflare with requests like those from Cloudflare. */
class CloudflareGuideTest {
    private static final String LIFETIME = "Cache-Control: max-age=60";
    private static final String VISITOR = "203.0.113.5";
    private static final List<String> PAGES =
            List.of(
                    "docs/reference/origin-requests.md",
                    "docs/guides/migrating.md",
                    "docs/reference/migration.md");

    @TempDir Path folder;

    /** Returns the first example for example.com that contains the given text. */
    private static String example(String text) throws IOException {
        List<List<String>> examples = new ArrayList<>();
        for (String page : PAGES) {
            examples.addAll(MarkdownFiles.blocks(MarkdownFiles.PROJECT.resolve(page), "yaml"));
        }
        return examples.stream()
                .map(lines -> String.join("\n", lines))
                .filter(yaml -> yaml.contains("hosts: example.com") && yaml.contains(text))
                .findFirst()
                .orElseThrow();
    }

    private EchoSite site(String yaml) throws Exception {
        var site = new EchoSite(folder, "example.com", yaml);
        site.responds(200, LIFETIME);
        return site;
    }

    /** Returns the headers that Cloudflare sends for a visitor who tries to forge an address. */
    private static String[] fromCloudflare(String... more) {
        return Stream.concat(
                        Stream.of(
                                "X-Forwarded-For: 10.0.0.1," + VISITOR,
                                "X-Forwarded-Proto: https",
                                "CF-Connecting-IP: " + VISITOR,
                                "CF-Ray: 8a1b2c3d4e5f6a7b-FRA",
                                "CF-Visitor: {\"scheme\":\"https\"}",
                                "CDN-Loop: cloudflare; loops=1",
                                "Cookie: __cf_bm=a1; cf_clearance=b2"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "POST"})
    void theApplicationSeesTheVisitorButNoForgedHeaders(String method) throws Exception {
        // The test's client connects from loopback, which takes the place of one of the ranges.
        try (EchoSite site = site(example("Remote-User").replace("103.21.244.0/22", "127.0.0.1"))) {
            Response response =
                    site.send(
                            method,
                            "/",
                            fromCloudflare(
                                    "Remote-User: forged",
                                    "X-Forwarded-User: forged",
                                    "X-Real-IP: forged",
                                    "True-Client-IP: forged"));
            assertThat(response.received("CF-Connecting-IP")).isEqualTo(VISITOR);
            assertThat(response.body()).doesNotContain("forged");
            site.store("/page", fromCloudflare());
        }
    }

    @Test
    void aDirectClientCannotPoseAsCloudflare() throws Exception {
        try (EchoSite site = site(example("Remote-User"))) {
            assertThat(site.get("/", fromCloudflare()).received("CF-Connecting-IP"))
                    .isEqualTo("127.0.0.1");
        }
    }

    @Test
    void theTunnelSuppliesTheSchemeButNoRightToPurge() throws Exception {
        try (EchoSite site = site(example("listen:"))) {
            assertThat(site.get("/", fromCloudflare()).received("X-Forwarded-Proto"))
                    .isEqualTo("https");
            assertThat(site.send("PURGE", "/", fromCloudflare()).status()).isBetween(400, 499);
        }
    }

    @Test
    void onlyPricesAreCachedByCountry() throws Exception {
        try (EchoSite site = site(example("CF-IPCountry"))) {
            for (String country : List.of("DE", "US")) {
                String[] headers = fromCloudflare("CF-IPCountry: " + country);
                site.store("/prices", headers);
                assertThat(site.get("/prices", headers).received("CF-IPCountry"))
                        .isEqualTo(country);
                assertThat(site.get("/", headers).received("CF-IPCountry")).isNull();
            }
        }
    }

    @Test
    void cloudflareMayStoreOnlyAssets() throws Exception {
        String name = "Cloudflare-CDN-Cache-Control";
        try (EchoSite site = site(example(name))) {
            site.store("/logo.png");
            assertThat(site.get("/logo.png").field(name)).isEqualTo("no-store");
            assertThat(site.get("/assets/app.js").field(name)).isNull();
        }
    }

    @Test
    void theTranslatedRulesApply() throws Exception {
        try (EchoSite site = site(example("acme:"))) {
            site.store("/?utm_source=a");
            assertThat(site.get("/?gclid=b").field("Cache-Status")).contains("hit");
            assertThat(site.get("/account/orders").field("Cache-Status")).contains("bypass");

            site.responds(200);
            site.get("/img/a.png");
            assertThat(site.get("/img/a.png").field("Cache-Status")).endsWith("ttl=7200");
            for (int attempt = 1; attempt <= 6; attempt++) {
                assertThat(site.send("POST", "/login").status())
                        .isEqualTo(attempt <= 5 ? 200 : 429);
            }

            site.responds(500);
            site.pass(Duration.ofHours(1));
            assertThat(site.get("/").status()).isEqualTo(200);
        }
    }

    @Test
    void cloudflaresHeadersHaveNoEffectAfterTheMove() throws Exception {
        try (EchoSite site = site(example("acme:"))) {
            site.responds(200, LIFETIME, "Cloudflare-CDN-Cache-Control: no-store");
            site.store("/page");
            assertThat(site.send("POST", "/", "CF-IPCountry: DE").received("CF-IPCountry"))
                    .isNull();
        }
    }
}
