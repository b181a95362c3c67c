package io.neurocache.neurod.admin;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.SharingRules;
import io.neurocache.edge.http.rules.StaleWindow;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.admin.Diagnosis.Change;
import io.neurocache.neurod.admin.Diagnosis.Target;
import io.neurocache.neurod.monitoring.health.PageRole;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The advice for JSON that the origin does not let a cache reuse. If many clients poll it, a
 * lifetime of one second reduces their requests to one a second.
 *
 * <p>The suggested settings leave the sharing rules alone, so a signed-in visitor's response is
 * neither stored nor replaced by the stored one. They do share whatever anonymous visitors get,
 * which only the operator can judge. For that reason, the advice is never a button.
 */
final class PolledJson {
    private static final int MAX_PATH_CHARS = 200;

    /** Matches the directives that are never overridden, and a value that was truncated. */
    private static final Pattern PERSONAL = Pattern.compile("(?i)private|no-store|…");

    /** Matches a character that may have a meaning in a pattern, in YAML or in a shell. */
    private static final Pattern SPECIAL = Pattern.compile("[^\\w/.%-]|%(?!\\p{XDigit}{2})");

    private PolledJson() {}

    /** Returns the advice for a URL whose last response had the given headers. */
    static Change advise(UrlReport report, Fields response) {
        Site site = report.site();
        Route route = report.route();
        String path = report.request().target().split("\\?", 2)[0];
        if (seemsPersonal(report, response)) {
            return Change.of(
                    "No setting can safely cache this response, because it seems to be meant for"
                            + " one visitor. If everyone gets the same one, have the origin send it"
                            + " without a cookie, and with \""
                            + Advisor.LIFETIME
                            + "\".");
        }
        if (site == null || route == null || !canBeNamed(path)) {
            return new Change(
                    "If all guests get the same response, have the origin send this header:",
                    Advisor.LIFETIME,
                    Target.RESPONSE);
        }
        // Patterns decode percent-escapes to literal characters.
        String pattern =
                SPECIAL.matcher(path)
                        .replaceAll(c -> "%%%02X".formatted((int) c.group().charAt(0)));
        String name = report.isOnlySite() ? "" : site.hosts().getFirst();
        return new Change(
                "If many visitors poll this JSON, the following command caches it for one second,"
                    + " with one copy for each query. The risk is that all visitors who are not"
                    + " signed in then share one response, which can be older during an outage. Do"
                    + " not use it for a one-time token, or for data that depends on the visitor's"
                    + " address or headers. Visitors with a cookie that may be a login still reach"
                    + " the origin.",
                Findings.command(name, settings(route, response), List.of(pattern)),
                Target.SHELL);
    }

    /** The last response may be a guest's, so the earlier requests count as well. */
    private static boolean seemsPersonal(UrlReport report, Fields response) {
        String target = report.request().target();
        return response.contains("Set-Cookie")
                || Stream.of("Cache-Control", "CDN-Cache-Control", "Surrogate-Control")
                        .flatMap(name -> response.all(name).stream())
                        .anyMatch(PERSONAL.asPredicate())
                || report.history().obstacles().stream().anyMatch(PolledJson::isPersonal)
                || PageRole.of(target) != PageRole.CONTENT
                || SharingRules.hasToken(target);
    }

    private static boolean isPersonal(Obstacle obstacle) {
        return switch (obstacle.kind()) {
            case HEADER, SET_COOKIE -> true;
            case FORBIDDEN -> PERSONAL.matcher(obstacle.name()).find();
            default -> false;
        };
    }

    /** A lifetime does not apply to a path that servers may read in several ways. */
    private static boolean canBeNamed(String path) {
        return path.length() <= MAX_PATH_CHARS
                && path.matches("[!-~]+")
                && !path.contains("//")
                && UrlPath.of(path).readings().size() == 1;
    }

    private static List<String> settings(Route route, Fields response) {
        List<String> settings = new ArrayList<>(List.of("ttl=1s"));
        if (CacheControl.ofResponse(response).noCache()) {
            settings.add("ignore-cache-control=no-cache");
        }
        // The window that the operator has chosen for pages would keep the JSON for hours.
        StaleWindow window = route.storePolicy().window();
        if (window.seconds() > 0 && !window.isFromPreset()) {
            settings.add("stale-while-revalidate=off");
        }
        return settings;
    }
}
