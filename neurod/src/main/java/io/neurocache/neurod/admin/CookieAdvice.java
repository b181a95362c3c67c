package io.neurocache.neurod.admin;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The advice for visitors who count as signed in because of their cookies. A session cookie can
 * have any name, so a setting is suggested only for names that are known to mean something else.
 */
final class CookieAdvice {
    private static final Pattern PREFERENCE =
            namesOf("lang|language|locale|currency|theme|dark|scheme|timezone|tz");

    private static final Pattern NOTICE = namesOf("consent|banner|notice|gdpr|popup");

    private CookieAdvice() {}

    /** Matches the names that have one of the subjects, and otherwise only meaningless words. */
    private static Pattern namesOf(String subjects) {
        String filler =
                "(?:[-_.]|cookies?|preferred|color|mode|accept(?:ed)?|closed|dismissed|seen|hide)*";
        return Pattern.compile("(?i)" + filler + "(?:(?:" + subjects + ")" + filler + ")+");
    }

    /** Returns the remedy for the cookies that an obstacle names. */
    static String forNames(String names) {
        List<String> all = List.of(names.split(", "));
        if (all.stream().allMatch(PREFERENCE.asMatchPredicate())) {
            return "The name suggests a preference. Add it to key-cookies, so that visitors with"
                    + " the same value share their pages.";
        }
        if (all.stream().allMatch(NOTICE.asMatchPredicate())) {
            return "The name suggests that it only records a closed banner. If the pages do not"
                    + " depend on it, list all of the application's login and cart cookies in"
                    + " pass-cookies, so that no others count.";
        }
        return "A cookie like this may hold a login or a cart, so no setting can safely give these"
                + " visitors cached pages. If guests get it too, have the application set it only"
                + " when they sign in or fill a cart. To see what a new guest gets, open the page"
                + " in a private window.";
    }
}
