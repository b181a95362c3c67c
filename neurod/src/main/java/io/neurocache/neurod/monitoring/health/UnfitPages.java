package io.neurocache.neurod.monitoring.health;

import io.neurocache.edge.model.config.PrecedingText;
import io.neurocache.edge.model.insight.PageProblems;
import io.neurocache.edge.model.insight.PageProblems.FormsEverywhere;
import java.util.List;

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
            "This keeps the form working. No setting can cache a page whose form needs a session,"
                    + " as the forms for a login or a cart do. If a form works in a browser"
                    + " that blocks cookies, add its action to the site's ignore-forms setting.";

    /** What to do about a page with a random value. */
    public static final String FOR_RANDOM_VALUE =
            "The value may be a session, which all guests would share if the page were cached."
                    + " Compare the page's source in two private windows, and accept the value with"
                    + " ignore-random only if you are sure that it identifies nobody.";

    /** What to do about pages that pass through because of their CSRF token. */
    public static final String FOR_CSRF_TOKEN =
            "This keeps the site's buttons working, but the next guest's write fails again when the"
                    + " hour is over. To prevent that, set cache: off for the pages from which"
                    + " guests write, or have their scripts fetch a token before they write.";

    /** What to do about a redirect to its own cache key. */
    public static final String FOR_REDIRECT_LOOP =
            "A cached copy would also answer the request for the redirect's target, so visitors"
                    + " would go round in circles. If the parameter that the redirect adds matters,"
                    + " put it back into the key with an entry such as \"!utm_source\" in"
                    + " ignore-query.";

    /** What to do about an origin that gives the node something else than its visitors. */
    public static final String FOR_OTHER_RESPONSE =
            "Exempt the address 192.88.99.1 and the user agent NeuroCache from bot filters and"
                + " hotlink protection, but do not give them access to restricted pages. If the"
                + " origin chooses a format or a language by a request header, have it list that"
                + " header in Vary.";

    private UnfitPages() {}

    /**
     * Says what to do about forms that nearly all pages have. If there is a {@linkplain
     * #commandToIgnore command} for them, the text introduces it.
     */
    public static String forForms(FormsEverywhere forms) {
        String need = needOfSession(forms);
        if (!need.isEmpty()) {
            return "No setting can safely cache these pages, because %s. Have the application show the form only on a page of its own."
                    .formatted(need);
        }
        return commandToIgnore(forms).isEmpty()
                ? FOR_FORM
                : "If the form needs a session, move it to a page of its own. To find out, submit"
                        + " it in a browser that blocks cookies. If it works there, run:";
    }

    /** Returns the command that ignores the forms, or an empty string if that could break them. */
    public static String commandToIgnore(FormsEverywhere forms) {
        List<String> actions = forms.actions();
        return actions.isEmpty() || actions.contains("") || !needOfSession(forms).isEmpty()
                ? ""
                : "neuroctl site set '%s' ignore-forms+=%s"
                        .formatted(forms.site(), String.join(" ignore-forms+=", actions));
    }

    /** Returns the evidence that the forms need a session, or an empty string if there is none. */
    private static String needOfSession(FormsEverywhere forms) {
        if (forms.actions().contains(PageProblems.ESSENTIAL)) {
            return "they have a login form or repeat their session ID";
        }
        if (forms.actions().stream().anyMatch(action -> PageRole.of(action) != PageRole.CONTENT)) {
            return "their form seems to belong to a cart or an account";
        }
        return forms.hasToken() ? "they have a CSRF token, which needs the guest's session" : "";
    }

    /** Describes a random value by the words that precede it, which may be empty. */
    public static String randomValue(String textBefore) {
        String words = PrecedingText.wordsOf(textBefore);
        return "a random value"
                + (words.isEmpty() ? "" : " after \"" + words + "\"")
                + " that differs in every render";
    }

    /**
     * Returns the command that accepts a random value, or an empty string if no word precedes the
     * value. The words come from a page, so nothing else in them reaches the command.
     */
    public static String commandToAccept(String site, String textBefore) {
        String words = PrecedingText.wordsOf(textBefore);
        return words.isEmpty()
                ? ""
                : "neuroctl site set '%s' 'ignore-random+=%s'".formatted(site, words);
    }
}
