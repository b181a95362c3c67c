package io.neurocache.base;

/**
 * Recognizes crawlers by their {@code User-Agent}. Any client can claim to be one, or not to be
 * one, so the result must never grant access.
 */
public final class Crawlers {
    /** Crawlers name themselves well before this position. */
    private static final int MAX_CHARS = 256;

    /** Browsers have none of these; most crawlers have a URL that explains them. */
    private static final String[] MARKS = {
        "bot", "crawl", "spider", "slurp", "http://", "https://", "externalhit", "feedfetcher"
    };

    /** A brand of phones. */
    private static final String CUBOT = "cubot";

    private Crawlers() {}

    /** Returns whether a {@code User-Agent} is that of a crawler. Allocates nothing. */
    public static boolean matches(CharSequence userAgent) {
        int end = Math.min(userAgent.length(), MAX_CHARS);
        for (int at = 0; at < end; at++) {
            if (hasAt(userAgent, at, CUBOT)) {
                at += CUBOT.length() - 1;
                continue;
            }
            for (String mark : MARKS) {
                if (hasAt(userAgent, at, mark)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean hasAt(CharSequence text, int at, String lowerCase) {
        int same = 0;
        while (same < lowerCase.length()
                && at + same < Math.min(text.length(), MAX_CHARS)
                && (text.charAt(at + same) | 0x20) == lowerCase.charAt(same)) {
            same++;
        }
        return same == lowerCase.length();
    }
}
