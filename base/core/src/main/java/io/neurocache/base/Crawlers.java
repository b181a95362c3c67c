package io.neurocache.base;

import java.util.stream.Stream;

/**
 * Recognizes web crawlers by their {@code User-Agent} header. Never use the result to grant access,
 * because any client can forge that header.
 */
public final class Crawlers {
    /**
     * The maximum number of characters to examine. Crawlers identify themselves well within this
     * limit.
     */
    private static final int MAX_CHARS = 256;

    /**
     * Substrings that appear in crawlers' user agents but not in browsers'. URL schemes are
     * included because most crawlers link to a page that describes them.
     */
    private static final String[] MARKS = {
        "bot", "crawl", "spider", "slurp", "http://", "https://", "externalhit", "feedfetcher"
    };

    /** A phone brand whose name contains "bot" and must not be mistaken for a crawler. */
    private static final String CUBOT = "cubot";

    /**
     * One bit for each letter that begins a mark. Most characters are ruled out by this alone,
     * which matters because every page view is examined.
     */
    private static final int INITIALS =
            Stream.of(MARKS).mapToInt(mark -> bit(mark.charAt(0))).reduce(0, (a, b) -> a | b);

    private Crawlers() {}

    /**
     * Returns whether the given {@code User-Agent} value identifies a crawler. This method does not
     * allocate.
     */
    public static boolean matches(CharSequence userAgent) {
        int end = Math.min(userAgent.length(), MAX_CHARS);
        for (int at = 0; at < end; at++) {
            if ((INITIALS & bit(userAgent.charAt(at))) == 0) {
                continue;
            }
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

    /** Returns whether a {@code User-Agent} value claims to be a browser, and names no crawler. */
    public static boolean isBrowser(String userAgent) {
        return userAgent.startsWith("Mozilla/") && !matches(userAgent);
    }

    /** Returns the same bit for both cases of a letter, and no bit for other characters. */
    private static int bit(char character) {
        int index = (character | 0x20) - 'a';
        return index >= 0 && index <= 'z' - 'a' ? 1 << index : 0;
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
