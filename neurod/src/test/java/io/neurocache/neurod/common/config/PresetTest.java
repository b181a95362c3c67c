package io.neurocache.neurod.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.neurod.common.config.EchoSite.Response;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares each preset with the rules that its application's operators use:
 *
 * <ul>
 *   <li>WordPress: the VCL of Varnish Software's tutorial, and the plugin Proxy Cache Purge. Unlike
 *       in those rules, products are cached, and files that a plugin may protect keep their
 *       cookies.
 *   <li>Drupal: the VCL of Drupal VM, and the module Purge. Unlike in those rules, private files
 *       keep their cookies. Its lifetimes are the operator's choice; see {@link
 *       MigratingGuideTest}.
 *   <li>Next.js: its guide "Using a CDN with Next.js", and its security advisories.
 * </ul>
 *
 * <p>The origin marks every response as public, so only the preset keeps one from being shared.
 */
class PresetTest {
    private static final String PUBLIC = "Cache-Control: public, s-maxage=600";

    @TempDir Path folder;

    private EchoSite site(String keys) throws Exception {
        EchoSite site =
                new EchoSite(
                        folder,
                        "a.example",
                        "sites: [{ hosts: a.example, origin: http://app, preset: " + keys + " }]");
        site.responds(200, PUBLIC);
        return site;
    }

    private static List<String> words(String text) {
        return List.of(text.split(" +"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    wordpress | /wp-admin /wp-admin/ /wp-admin/admin-ajax.php /blog/wp-admin/post.php
                    wordpress | /wp-login.php /wp-signup.php /wp-activate.php /wp-cron.php /wp-mail.php
                    wordpress | /xmlrpc.php /login /logout/ /register/ /lost-password/ /wc-api/v3
                    wordpress | /cart /cart/ /checkout/order-received/7/ /my-account/orders/
                    wordpress | /?p=1&preview=true /?nocache /?add-to-cart=7 /?wc-ajax=a /?wc-api=a
                    wordpress | /?edd_action=a /wp-admin/post.php/wp-includes
                    django    | /accounts/login/ /accounts/profile/
                    ghost     | /ghost/ /ghost/api/admin/posts/ /members/api/member/ /p/1/ /r/1
                    astro     | /_actions/a /_server-islands/Avatar
                    drupal    | /user /user/login /user/reset/1/2/a /cron/key
                    drupal    | /status.php /update.php /update.php/selection /core/install.php
                    drupal    | /flag/flag/a/1 /views/ajax /a/ajax/b /a/ahah/b /system/files/a.png
                    """)
    @Tag("long")
    void someUrlsAreNeverShared(String preset, String targets) throws Exception {
        try (EchoSite site = site(preset)) {
            for (String target : words(targets)) {
                site.get(target);
                assertFalse(site.get(target).isHit(), target);
                Response own = site.get(target, "Cookie: a=1");
                assertEquals("a=1", own.received("Cookie"), own::text);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    wordpress | /p | wordpress_logged_in_5f wordpress_sec_5f wordpress_5f wordpress_rec_5f
                    wordpress | /p | wp-postpass_5f wp-resetpass-5f comment_author_5f PHPSESSID
                    wordpress | /p | woocommerce_cart_hash woocommerce_items_in_cart edd_items_in_cart
                    wordpress | /p | wp_woocommerce_session_5f edd_session_5f
                    wordpress | /wp-content/uploads/members.png | wordpress_logged_in_5f
                    wordpress | /my-page/a.css                  | wordpress_logged_in_5f
                    mediawiki | /wiki/A | my_wiki_session my_wikiUserID my_wikiToken UseCDNCache
                    django    | /p | sessionid messages
                    ghost     | /p1 | ghost-members-ssr ghost-private
                    astro     | /p | astro-session
                    drupal    | /node/1       | SESS5f SSESS5f NO_CACHE
                    drupal    | /node/1/a.css | SSESS5f
                    nextjs    | /p | __prerender_bypass __next_preview_data authjs.session-token any
                    """)
    void sessionResponsesAreNotShared(String preset, String target, String names) throws Exception {
        try (EchoSite site = site(preset)) {
            for (String name : words(names)) {
                String cookies = "_ga=1; " + name + "=1";
                assertEquals(cookies, site.get(target, "Cookie: " + cookies).received("Cookie"));
                assertFalse(site.get(target, "Cookie: " + cookies).isHit(), name);
                site.store(target);
                assertNull(site.get(target).received("Cookie"), name);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void responsesToAuthorizationHeadersAreNotShared(Preset preset) throws Exception {
        try (EchoSite site = site(preset.name())) {
            site.get("/api", "Authorization: Bearer a");
            assertNull(site.get("/api").received("Authorization"));
            assertEquals(
                    "Bearer b",
                    site.get("/api", "Authorization: Bearer b").received("Authorization"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    wordpress | wordpress_test_cookie=1; wp-settings-1=a | / /product/a/ /feed/ /cartoons/
                    wordpress | wordpress_logged_in_5f=1 | /wp-includes/js/a.js?ver=6 /wp-content/themes/a/b.css
                    drupal    | has_js=1; _ga=1 | / /node/1 /users-guide /administration
                    drupal    | SSESS5f=1       | /core/misc/ajax/a.js /sites/default/files/css/a.css?delta=0
                    """)
    @Tag("long")
    void otherCookiesNeitherReachTheOriginNorSplitTheCache(
            String preset, String cookies, String targets) throws Exception {
        try (EchoSite site = site(preset)) {
            site.responds(200, PUBLIC, "Vary: Cookie");
            for (String target : words(targets)) {
                assertNull(site.get(target, "Cookie: " + cookies).received("Cookie"), target);
                assertTrue(site.get(target, "Cookie: b=2; " + cookies).isHit(), target);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"wordpress, /wp-includes/a.js", "drupal, /core/a.js", "nextjs, /_next/static/a.js"})
    void filesAreNotCachedIfTheSiteTurnsTheCacheOff(String preset, String target) throws Exception {
        try (EchoSite site = site(preset + ", cache: off")) {
            site.get(target);
            assertFalse(site.get(target).isHit());
        }
    }

    @ParameterizedTest
    @EnumSource
    void campaignParametersDoNotSplitTheCache(Preset preset) throws Exception {
        try (EchoSite site = site(preset.name())) {
            site.store("/post?a=1");
            assertTrue(site.get("/post?utm_source=b&a=1&gclid=c&fbclid=d&srsltid=e").isHit());
            assertFalse(site.get("/post?a=2").isHit());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLoginKeepsItsCookies(Preset preset) throws Exception {
        try (EchoSite site = site(preset.name())) {
            site.responds(200, PUBLIC, "Set-Cookie: session=1");
            Response login = site.send("POST", "/p", "Cookie: test=1", "Content-Length: 0");
            assertEquals("test=1", login.received("Cookie"));
            assertEquals("session=1", login.field("Set-Cookie"));
            assertEquals("session=1", site.get("/p").field("Set-Cookie"));
            assertFalse(site.get("/p").isHit());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    wordpress; PURGE; /p/;   X-Purge-Method: default;            true
                    wordpress; PURGE; /;     X-Purge-Method: default;            false
                    wordpress; PURGE; /.*;   X-Purge-Method: regex;              true
                    wordpress; PURGE; /;     X-Cache-Tags-Pattern: home|node:1;  true
                    drupal;    PURGE; /p/;   Accept: */*;                        true
                    drupal;    BAN;   /;     Cache-Tags: node:2|node:1;          true
                    drupal;    BAN;   /;     Purge-Cache-Tags: a config:system.site; true
                    drupal;    BAN;   /;     Cache-Tags: node:10;                false
                    """)
    @Tag("long")
    void supportsPluginPurges(
            String preset, String method, String target, String field, boolean isPurged)
            throws Exception {
        try (EchoSite site = site(preset + ", purge-from: 127.0.0.1")) {
            site.responds(200, PUBLIC, "Cache-Tags: config:system.site node:1");
            site.store("/p/?utm_source=a");
            assertEquals(200, site.send(method, target, field).status());
            assertEquals(!isPurged, site.get("/p/").isHit());
        }
    }

    @Test
    void wordpressLifetimeDefaultsToTwoMinutes() throws Exception {
        try (EchoSite site = site("wordpress")) {
            site.responds(200);
            site.store("/p", "Cookie: consent=1");
            site.pass(Duration.ofSeconds(119));
            assertTrue(site.get("/p").isHit());
            site.pass(Duration.ofSeconds(2));
            assertFalse(site.get("/p").isHit());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "wordpress, application/activity+json",
        "wordpress, Application/LD+JSON",
        "wordpress, application/%6Ason",
        "django, application/json",
        "astro, text/markdown"
    })
    @Tag("long")
    void otherFormatsOfAPageAreCachedSeparatelyWithoutVary(String preset, String type)
            throws Exception {
        try (EchoSite site = site(preset)) {
            site.responds(200);
            site.store("/p", "Accept: " + type);
            assertEquals("text/html", site.get("/p", "Accept: text/html").received("Accept"));
            assertEquals(type, site.get("/p", "Accept: " + type).received("Accept"));
            assertTrue(site.get("/p", "Accept: text/html,*/*").isHit(), "browsers share one copy");
        }
    }

    @Test
    void drupalKeepsItsTagsFromVisitors() throws Exception {
        try (EchoSite site = site("drupal")) {
            site.responds(200, PUBLIC, "Cache-Tags: a", "Purge-Cache-Tags: a");
            Response page = site.get("/node/1");
            assertNull(page.field("Cache-Tags"));
            assertNull(page.field("Purge-Cache-Tags"));
        }
    }

    @Test
    void nextjsKeepsPagesAndTheirComponentsApart() throws Exception {
        try (EchoSite site = site("nextjs")) {
            site.responds(200, PUBLIC, "Vary: rsc, next-router-state-tree, next-router-prefetch");
            site.store("/p", "RSC: 1");
            site.store("/p?_rsc=a", "RSC: 1", "Next-Router-Prefetch: 1");
            assertNull(site.get("/p").received("RSC"));
            assertFalse(site.get("/p?_rsc=b", "RSC: 1", "Next-Router-Prefetch: 1").isHit());
            site.store("/_next/static/chunks/a.js", "Cookie: session=1");
            site.get("/members/_next/static/a", "Cookie: session=1");
            assertFalse(
                    site.get("/members/_next/static/a", "Cookie: x=1").isHit(), "a catch-all page");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "X-Middleware-Prefetch, true",
        "X-Middleware-Subrequest, false",
        "X-Now-Route-Matches, false",
        "X-Invoke-Path, false",
        "X-Matched-Path, false",
        "X-Invoke-Status, false"
    })
    void nextjsInternalHeadersCannotPoisonTheCache(String name, boolean passes) throws Exception {
        try (EchoSite site = site("nextjs")) {
            assertEquals(passes, site.get("/p", name + ": 1").received(name) != null);
            assertEquals(
                    passes, site.get("/p", name + ": 1", "Cookie: a=1").received(name) != null);
            assertNull(site.get("/p").received(name));
        }
    }
}
