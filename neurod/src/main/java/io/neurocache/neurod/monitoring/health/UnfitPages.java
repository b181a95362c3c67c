package io.neurocache.neurod.monitoring.health;

import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.Label.Difference;
import io.neurocache.edge.model.config.PrecedingText;
import io.neurocache.edge.model.insight.PageProblems;
import io.neurocache.edge.model.insight.PageProblems.Everywhere;
import io.neurocache.edge.model.insight.PageProblems.Unfit;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The advice for responses that look cacheable, but are not fit for everyone. The health check,
 * {@code explain} and the dashboard all use these texts, so that they agree.
 */
public final class UnfitPages {
    /** What to do about a page that has been cut off. */
    public static final String FOR_INCOMPLETE =
            "Check the application's log for a fatal error. If a minifier removes </html>, have it"
                    + " keep that tag. The node cannot read a page that is larger than 4 MiB, takes"
                    + " more than 20 seconds, or has another encoding than gzip.";

    /** What to do about a page with a form, if the node knows no more than that. */
    public static final String FOR_FORM =
            "This keeps the form working. If guests never submit it, or if it works in a browser"
                    + " that blocks cookies, add its action to the site's ignore-forms setting. A"
                    + " form with a password always keeps its page out of the cache.";

    /** What to do about a page whose URL has a query. */
    public static final String FOR_QUERY =
            "This keeps links working that count a vote or apply a coupon. If a parameter only"
                    + " names a page, as id does in doku.php?id=start, add it to the site's"
                    + " prefetch-query setting.";

    /** What to do about a page that gives every guest the same cookie. */
    public static final String FOR_SAME_COOKIE =
            "A cookie that is the same for all guests may be a referral, which a cached page would"
                    + " lose. If your pages work without it, list only the application's login"
                    + " cookies in the site's pass-cookies setting. Miss none of them, or signed-in"
                    + " visitors get the guests' pages.";

    /** What to do about a page that no browser has opened. */
    public static final String FOR_UNCONFIRMED =
            "Open the page, or a page that uses this file, in a browser's private window. Close all"
                + " private windows, and repeat that. Requests from curl and from crawlers do not"
                + " confirm a page.";

    private static final String RISK_OF_VALUES =
            "All guests would get the same value after these words, on every page of the site. If"
                + " it may be a session or a basket's number, guests would share that, and if it is"
                + " a CSRF token, every form and button that needs it would fail for them.";

    /** What to do about a redirect to its own cache key. */
    public static final String FOR_REDIRECT_LOOP =
            "A cached copy would also answer the request for the redirect's target, so visitors"
                    + " would go round in circles. If the parameter that the redirect adds matters,"
                    + " put it back into the key with an entry such as \"!utm_source\" in"
                    + " ignore-query.";

    /** What to do about an origin that gives the node something other than its visitors. */
    public static final String FOR_OTHER_RESPONSE =
            "Exempt the address 192.88.99.1 and the user agent NeuroCache from bot filters and"
                + " hotlink protection, but do not give them access to restricted pages. If the"
                + " origin chooses a format or a language by a request header, have it list that"
                + " header in Vary.";

    /** The usual names of a parameter that says what to do, for which no command is offered. */
    private static final Set<String> ACTIONS =
            Set.of("action", "act", "cmd", "do", "mode", "op", "task");

    private UnfitPages() {}

    /**
     * A piece of advice.
     *
     * @param text says what to do and at which risk, and introduces the command if there is one
     * @param command the command to run, or an empty string
     */
    public record Remedy(String text, String command) {
        /** Returns the text followed by the command. */
        public String inOneLine() {
            return (text + " " + command).strip();
        }
    }

    /** Says what to do about an obstacle that nearly all of a site's pages have. */
    public static Remedy forAll(Everywhere pages) {
        return switch (pages.cause()) {
            case FORM -> forForms(pages);
            case QUERY -> forQueries(pages);
            case SAME_COOKIE ->
                    new Remedy(
                            FOR_SAME_COOKIE
                                    + (pages.names().isEmpty() || pages.names().contains("")
                                            ? ""
                                            : " The pages set: "
                                                    + String.join(", ", pages.names())
                                                    + "."),
                            "");
        };
    }

    private static Remedy forQueries(Everywhere pages) {
        return pages.names().stream().map(Tokens::lower).anyMatch(ACTIONS::contains)
                ? new Remedy(FOR_QUERY, "")
                : remedy(
                        FOR_QUERY,
                        "This setting caches every page whose URL has only these parameters,"
                                + " whatever their values. If no such link counts a vote, applies a"
                                + " coupon or does anything else, run:",
                        pages,
                        "prefetch-query");
    }

    private static Remedy forForms(Everywhere forms) {
        List<String> actions = forms.names();
        if (actions.contains(PageProblems.ESSENTIAL)
                || actions.stream().anyMatch(action -> PageRole.of(action) != PageRole.CONTENT)) {
            return new Remedy(
                    "No setting can safely cache these pages, because their form seems to belong to"
                        + " a login, a cart or an account. Have the application show the form only"
                        + " on a page of its own.",
                    "");
        }
        return remedy(
                FOR_FORM,
                "If the form needs a session, move it to a page of its own. To find out, submit it"
                        + " in a browser that blocks cookies. If it works there, run:",
                forms,
                "ignore-forms");
    }

    private static Remedy remedy(String alone, String beforeCommand, Everywhere pages, String key) {
        return pages.names().isEmpty() || pages.names().contains("")
                ? new Remedy(alone, "")
                : new Remedy(beforeCommand, command(pages.site(), key, pages.names()));
    }

    /** Describes where two renders first differ, by the words before that place. */
    public static String place(String textBefore) {
        String words = PrecedingText.wordsOf(textBefore);
        return words.isEmpty() ? "" : ", first after \"" + words + "\"";
    }

    /** Says what to do about a page that differs in every render. */
    public static Remedy forRandomValues(String site, Difference difference) {
        return difference.canBeIgnored()
                ? new Remedy(
                        RISK_OF_VALUES
                                + " Compare the page's source in two different browsers. If you"
                                + " accept that risk for each value that differs, run:",
                        toAccept(site, difference))
                : new Remedy(
                        "No setting can cache the page, because it contains the guest's session,"
                            + " more than single values differ, or no ASCII word comes just before"
                            + " a value. Have the application send all guests the same page, and"
                            + " let a script load the rest.",
                        "");
    }

    /** Works like {@link #forRandomValues}, and also covers the forms that most pages have. */
    static String forRandomValuesOfSite(Unfit page) {
        Remedy remedy = forRandomValues(page.site(), page.difference());
        if (!page.hasForms() || remedy.command().isEmpty()) {
            return remedy.inOneLine();
        }
        return RISK_OF_VALUES
                + " Most pages also have a form that may need a session. If guests do nothing but"
                + " read and sign in, run this command, and otherwise leave out its last setting: "
                + remedy.command()
                + " 'ignore-forms+=/**'";
    }

    /** Says what to do about a page that the node gets in a version of its own. */
    public static Remedy forOtherResponse(String site, Difference difference) {
        return difference.canBeIgnored()
                ? new Remedy(
                        FOR_OTHER_RESPONSE
                                + " Only single values differ, which may depend on a visitor's"
                                + " address or language. If all guests may get the node's values"
                                + " instead of their own, run:",
                        toAccept(site, difference))
                : new Remedy(FOR_OTHER_RESPONSE, "");
    }

    /** The words come from a page, so nothing else in them reaches the command. */
    private static String toAccept(String site, Difference difference) {
        List<String> texts = difference.textsBefore().stream().map(PrecedingText::wordsOf).toList();
        return command(site, "ignore-random", texts);
    }

    private static String command(String site, String key, List<String> values) {
        return values.stream()
                .map(value -> (value.contains(" ") ? " '%s+=%s'" : " %s+=%s").formatted(key, value))
                .collect(Collectors.joining("", "neuroctl site set '" + site + "'", ""));
    }
}
