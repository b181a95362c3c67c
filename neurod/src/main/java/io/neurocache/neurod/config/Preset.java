package io.neurocache.neurod.config;

import io.neurocache.edge.config.Rule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.yaml.snakeyaml.nodes.Node;

/**
 * Settings and routes for sites that run a well-known application, in the language of origins.yaml.
 */
enum Preset {
    /**
     * Guests get pages that are up to two minutes old, as with Varnish, because WordPress states no
     * lifetime. Visitors with an account, a cart, a comment or a password for a page get their own.
     */
    WORDPRESS(
            """
            default-ttl: 2m
            pass-cookies:
              [PHPSESSID, wp_woocommerce_session_*, woocommerce_cart_hash, edd_session_*,
               wp-resetpass-*, wordpress_rec_*]
            routes:
              - path: "**/{wp-admin{,/**},wp-login.php,wp-signup.php,wp-activate.php,wp-cron.php}"
                cache: off
              - { path: "**/xmlrpc.php", cache: off }
              - { query: "{preview,add-to-cart,wc-ajax}", cache: off }
              - cookie: "{wordpress_logged_in_*,wordpress_sec_*,wp-postpass_*,comment_author_*}"
                cache: off
              - { cookie: "{woocommerce_items_in_cart,edd_items_in_cart}", cache: off }
            """),

    /**
     * Magento states lifetimes and sends cookies with pages that are for everyone. Customers and
     * other currencies have the cookie X-Magento-Vary.
     */
    MAGENTO(
            """
            set-cookie: strip
            pass-cookies:
              [PHPSESSID, admin, form_key, store, private_content_version, section_data_ids,
               mage-messages, persistent_shopping_cart, guest-view, login_redirect,
               user_allowed_save_cookie]
            headers: { X-Magento-Tags: "", X-Magento-Cache-Control: "", X-Magento-Cache-Debug: "" }
            routes:
              - { path: "{checkout,customer}{,/**}", cache: off }
              - { path: graphql, cache: off }
              - { cookie: X-Magento-Vary, cache: off }
            """),

    /**
     * Drupal states lifetimes, but its pages vary by all cookies, though only those of a session
     * matter.
     */
    DRUPAL(
            """
            pass-cookies: none
            headers: { Cache-Tags: "", X-Cache-Tags: "", Purge-Cache-Tags: "" }
            routes:
              - { path: "{admin,user}{,/**}", cache: off }
              - { cookie: "{SESS*,SSESS*,NO_CACHE}", cache: off }
            """),

    /**
     * Next.js states lifetimes. Editors in draft mode get their own pages. All cookies pass,
     * because each application names those of its sessions.
     */
    NEXTJS(
            """
            routes:
              - { cookie: "{__prerender_bypass,__next_preview_data}", cache: off }
            """);

    private static final String TRACKING =
            "ignore-query: [" + String.join(", ", TrackingParameters.PATTERNS) + "]\n";

    private final String yaml;

    Preset(String yaml) {
        this.yaml = yaml;
    }

    /**
     * Returns the routes of this preset, the rule that selects it, and the keys of this preset. All
     * have the conditions of that rule.
     *
     * @param line where it selects the preset
     */
    List<Rule> around(Rule rule, int line, ConfigErrors configErrors) {
        String file = "preset " + Values.label(this);
        Node node = YamlFile.parse(Path.of(file), TRACKING + yaml, "routes", configErrors);
        YamlMapping mapping =
                Objects.requireNonNull(
                        YamlMapping.of(Path.of(file), configErrors, node, file, List.of()));
        RuleReader reader = new RuleReader();
        Rule.Source source = new Rule.Source(line, Values.label(this), false);
        List<Rule> rules = new ArrayList<>();
        reader.routes(mapping, _ -> source)
                .forEach(route -> rules.add(route.when(rule.conditions())));
        rules.add(rule);
        rules.add(reader.read(mapping, new Rule(rule.pattern(), rule.conditions(), source)));
        return rules;
    }
}
