package io.neurocache.neurod.common.config;

import io.neurocache.base.Check;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Units;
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
     * lifetime. Visitors with an account, a cart, a comment or a password for a page get their own,
     * also of uploads, which plugins may protect.
     */
    WORDPRESS(
            """
            default-ttl: 2m
            pass-cookies: none
            routes:
              - path: "**/wp-{includes,content/themes,content/plugins}/**/*.FILE_TYPES"
                cache: on
                request-headers: { Cookie: "" }
              - path:
                  - "**/{wp-admin/**,wp-{login,signup,activate,cron,mail}.php,xmlrpc.php}"
                  - "{cart,checkout,my-account,wc-api,login,logout,register,lost-password}/**"
                cache: off
              - query: "{preview,nocache,add-to-cart,wc-ajax,wc-api,edd_action}"
                cache: off
              - cookie: "{wordpress_{[0-9a-f],logged_in,sec,rec}*,wp-{post,reset}pass*,comment_author*}"
                cache: off
              - cookie: "{PHPSESSID,{wp_woocommerce,edd}_session_*,{woocommerce,edd}_*cart*}"
                cache: off
            """),

    /**
     * Drupal states lifetimes, but its pages vary by all cookies, though only those of a session
     * matter. Private files are below /system/files.
     */
    DRUPAL(
            """
            pass-cookies: none
            headers: { Cache-Tags: "", X-Cache-Tags: "", Purge-Cache-Tags: "" }
            routes:
              - path: "{core,modules,themes,libraries,sites/*/files}/**/*.FILE_TYPES"
                cache: on
                request-headers: { Cookie: "" }
              - path:
                  - "{admin,user,flag,cron,system/files,**/ajax,**/ahah}/**"
                  - "{,core/}{status,update,install,authorize,rebuild}.php"
                cache: off
              - { cookie: "{SESS*,SSESS*,NO_CACHE}", cache: off }
            """),

    /**
     * Next.js gives a static page a lifetime of a year even if its middleware requires a login, and
     * each application chooses its own cookies and headers for that. So a visitor with any cookie
     * but a harmless one bypasses the cache, and every unknown header counts as a credential. The
     * removed headers are internal to Next.js. Clients have used them to skip middleware and to
     * poison caches.
     */
    NEXTJS(
            """
            sharing: strict
            request-headers:
              { X-Middleware-Subrequest: "", X-Now-Route-Matches: "", X-Matched-Path: "",
                X-Invoke-Status: "", X-Invoke-Path: "", X-Invoke-Query: "", X-Invoke-Error: "" }
            routes:
              - { path: "_next/static/**", cache: on }
              - { header: Cookie, cache: off }
              - { header: X-Middleware-Prefetch, cache: off }
            """);

    private static final String FILE_TYPES =
            "{css,js,png,jpg,jpeg,gif,webp,avif,svg,ico,woff,woff2}";

    /** The end of every preset, after its own routes. */
    private static final String COMMON =
            "  - { header: Authorization, cache: off }\nignore-query: "
                    + TrackingParameters.PATTERNS;

    private final String yaml;

    Preset(String yaml) {
        this.yaml = yaml.replace("FILE_TYPES", FILE_TYPES);
    }

    static Preset parse(String name) {
        Check.argument(
                !name.equalsIgnoreCase("magento"),
                "Magento needs ESI, which is not supported; must be wordpress, drupal or"
                        + " nextjs");
        return Values.oneOf(Preset.class).apply(name);
    }

    /**
     * Returns the routes of this preset, the rule that selects it, and the keys of this preset. All
     * have the conditions of that rule.
     *
     * @param line where it selects the preset
     */
    List<Rule> around(Rule rule, int line, ConfigErrors configErrors) {
        String file = "preset " + Units.label(this);
        Node node = new YamlFile(Path.of(file), "routes", configErrors).parse(yaml + COMMON);
        YamlMapping mapping =
                Objects.requireNonNull(
                        YamlMapping.of(Path.of(file), configErrors, node, file, List.of()));
        RuleReader reader = new RuleReader();
        Rule.Source source = new Rule.Source(line, Units.label(this), false);
        List<Rule> rules = new ArrayList<>();
        // A preset makes no exception from the operator's "cache: off".
        boolean isOff = Boolean.FALSE.equals(rule.find(RouteKey.CACHE));
        reader.routes(mapping, _ -> source).stream()
                .filter(route -> !isOff || !Boolean.TRUE.equals(route.find(RouteKey.CACHE)))
                .forEach(route -> rules.add(route.when(rule.conditions())));
        rules.add(rule);
        rules.add(reader.read(mapping, new Rule(rule.pattern(), rule.conditions(), source)));
        return rules;
    }
}
