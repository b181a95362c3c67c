package io.neurocache.neurod.monitoring.health;

import io.neurocache.edge.model.config.PrecedingText;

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
