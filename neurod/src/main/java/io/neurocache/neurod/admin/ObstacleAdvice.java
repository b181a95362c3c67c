package io.neurocache.neurod.admin;

import io.neurocache.base.InvariantViolation;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.neurod.common.config.Preset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Describes an {@link Obstacle} and its remedy, both for a site's report and for {@code explain}.
 *
 * <p>The node cannot know whether a cookie is a login or whether a page is personal. The advice
 * therefore never overrides {@code private} or {@code Set-Cookie}, and never suggests {@code
 * public}.
 *
 * @param title a statement without a final period
 * @param remedy one or more sentences
 */
record ObstacleAdvice(String title, String remedy) {
    /** Returns the advice for an obstacle on a site with the given preset, if it has one. */
    static ObstacleAdvice of(Obstacle obstacle, @Nullable Preset preset) {
        String name = obstacle.name();
        return switch (obstacle.kind()) {
            case NONE -> throw new InvariantViolation("a hit has no obstacle");
            case ERROR ->
                    new ObstacleAdvice(
                            "Visitors get error " + name,
                            "Check that the origin is running, and read its log. During an outage,"
                                    + " visitors get only the pages that are already stored, for as"
                                    + " long as stale-if-error allows.");
            case COOKIE ->
                    new ObstacleAdvice(
                            "Visitors count as signed in because of " + cookies(name),
                            "This is correct for a login or a cart. If the page does not depend on"
                                + " a cookie, list only the application's login and cart cookies in"
                                + " pass-cookies, so that no others count. Put a language or"
                                + " currency cookie in key-cookies. If every visitor gets a"
                                + " session, have the application start one only when it is"
                                + " needed.");
            case HEADER ->
                    new ObstacleAdvice(
                            "Visitors count as signed in because of the header " + name,
                            "This is correct for a password or a token. If a proxy adds the header"
                                    + " to every request and the origin does not need it, remove it"
                                    + " with request-headers.");
            case SET_COOKIE ->
                    new ObstacleAdvice(
                            "The origin sets " + cookies(name),
                            "A response with Set-Cookie is meant for one visitor, which is correct"
                                    + " for a login or a form. On other pages, have the application"
                                    + " stop setting the cookie, or set it from a script. Put a"
                                    + " language or currency cookie in key-cookies.");
            case FORBIDDEN ->
                    new ObstacleAdvice(
                            "The origin prevents caching with \"" + name + "\"",
                            allowCaching(name, preset));
            case NO_LIFETIME ->
                    new ObstacleAdvice(
                            "The origin does not specify a lifetime",
                            "If all anonymous visitors get the same page, have the origin send"
                                    + " \"Cache-Control: max-age=60\", or set default-ttl."
                                    + onlyOnARoute(preset)
                                    + beforeRecognition(preset));
            case NODE_REFUSED ->
                    new ObstacleAdvice(
                            "The origin refuses the node's own request",
                            "This is correct for a page that only some visitors may see. If the"
                                + " page is for everyone, exempt the address 192.88.99.1 and the"
                                + " user agent NeuroCache from rate limits, bans and bot filters.");
            case RULE ->
                    new ObstacleAdvice(
                            "The rule for " + name + " bypasses the cache",
                            "This is correct for admin pages, carts and other personal pages. If"
                                + " the rule also matches public pages, narrow it, or give those"
                                + " pages an earlier route with \"cache: on\".");
            case OBSERVED ->
                    new ObstacleAdvice(
                            "The site is in observe mode",
                            "Review the report of neuroctl audit, and then remove --observe or"
                                    + " \"observe: on\".");
            case OTHER ->
                    new ObstacleAdvice(
                            "Responses are passed through" + inParentheses(name),
                            "The page docs/reference/reasons.md describes each reason and what to"
                                    + " change.");
            case TRACKING ->
                    new ObstacleAdvice(
                            "Each value of " + name.replace("&", ", ") + " is cached separately",
                            "Add these tracking parameters to ignore-query.");
            case EXPIRED ->
                    new ObstacleAdvice(
                            "Pages expire before their next visit" + inParentheses(name),
                            keepLonger(!name.isEmpty(), preset));
            case VARIANT ->
                    new ObstacleAdvice(
                            "Visitors need different variants of a page",
                            "Check that the page really depends on everything in Vary, key-headers"
                                + " and key-cookies. The dashboard's Explain page shows its Vary"
                                + " header.");
            case EVICTED ->
                    new ObstacleAdvice(
                            "Pages are evicted before their next visit",
                            "Use a larger cache with --slab-size.");
            case PURGED ->
                    new ObstacleAdvice(
                            "Purges and edits make the node fetch pages again",
                            "This is correct after a change. If a script purges the whole site,"
                                    + " have it purge only the URLs or tags that changed.");
            case FIRST_VISIT ->
                    new ObstacleAdvice(
                            "Pages are not stored yet on their first visits",
                            "This improves as the cache fills. Most pages take two visits. If a"
                                + " query parameter makes every URL new without changing the page,"
                                + " add it to ignore-query.");
        };
    }

    private static String cookies(String names) {
        return (names.contains(",") ? "the cookies " : "the cookie ") + names;
    }

    /** The usual settings would replace the hours that a long-lived preset gives to the pages. */
    private static String keepLonger(boolean isStatedByOrigin, @Nullable Preset preset) {
        if (preset == null || !preset.isLongLived()) {
            return "If anyone may see them, set a longer lifetime such as \""
                    + (isStatedByOrigin ? "min-ttl" : "default-ttl")
                    + ": 1h\", and purge them when they change. With"
                    + " \"stale-while-revalidate: auto\", visitors do not wait for"
                    + " pages that rarely change.";
        }
        String benefit =
                "The preset for "
                        + preset.application()
                        + " serves pages for ten hours and keeps them warm";
        return isStatedByOrigin
                ? benefit
                        + ", but only if the origin states no lifetime. Have the application, its"
                        + " plugins or the web server stop sending this header with pages."
                : benefit
                        + ", so this is normal only for pages that are rarely visited. If you have"
                        + " set a lifetime, stale-while-revalidate or \"prefetch: off\" for these"
                        + " pages, remove that setting, because it overrides the preset.";
    }

    private static String onlyOnARoute(@Nullable Preset preset) {
        return preset == null || !preset.isLongLived()
                ? ""
                : " Do so only for these paths, because either change keeps the preset from"
                        + " serving pages for ten hours.";
    }

    private static String beforeRecognition(@Nullable Preset preset) {
        return preset == null
                ? ""
                : " If these visits came before the node recognized "
                        + preset.application()
                        + ", check with neuroctl explain first, because its preset may have solved"
                        + " this.";
    }

    private static String inParentheses(String name) {
        return name.isEmpty() ? "" : " (" + name + ")";
    }

    private static String allowCaching(String line, @Nullable Preset preset) {
        String header = line.contains(":") ? line.substring(0, line.indexOf(':')) : "Cache-Control";
        return "This is correct for a personalized page. "
                + (preset == null || preset.advice().isEmpty()
                        ? "If all anonymous visitors get the same page, have the origin send them"
                                + " \""
                                + header
                                + ": max-age=60\" instead."
                        : "However, " + preset.advice());
    }

    /**
     * Groups visits by the kind of their obstacle, with the largest group first. Grouping by name
     * instead would hide cookies whose names differ for each visitor. Ties go to the kind that is
     * declared first, which is the less likely to go away by itself.
     */
    static <T> List<List<T>> rank(
            List<T> visits, Function<T, Obstacle> obstacle, ToDoubleFunction<T> weight) {
        Map<Obstacle.Kind, List<T>> groups =
                new TreeMap<>(
                        visits.stream()
                                .collect(
                                        Collectors.groupingBy(
                                                each -> obstacle.apply(each).kind())));
        groups.remove(Obstacle.Kind.NONE);
        return groups.values().stream()
                .sorted(
                        Comparator.comparingDouble(
                                group -> -group.stream().mapToDouble(weight).sum()))
                .toList();
    }
}
