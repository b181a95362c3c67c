package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.http.Tokens;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out whether a page ends early. PHP and other runtimes cannot take back the status 200 once
 * they have begun to send a page, so after a fatal error they simply stop.
 *
 * <p>A page is complete if it closes each {@code <html>} that it opens, and if no content follows.
 * Plugins, themes and streaming frameworks add all kinds of other things there, so only {@link
 * #CONTENT}, loose text and an element that is left open count. Tags count only where a browser
 * sees them, and so not in attributes, comments or scripts.
 */
final class PageEnd {
    /** The elements that show a page to go on, unless they are inside an appended element. */
    private static final Set<String> CONTENT =
            Set.of("p", "h1", "h2", "h3", "ul", "ol", "li", "table", "main", "article", "section");

    private static final Set<String> EMPTY = Set.of("link", "meta", "img", "input", "br", "hr");

    /** A byte order mark or a stray digit is not content. */
    private static final int MAX_LOOSE_CHARS = 3;

    /**
     * PHP reports a mistake during its shutdown in this way, and has sent the whole page by then.
     */
    private static final Pattern PHP_NOTICE =
            Pattern.compile(
                    "(?:\\s|<br ?/?>|<b>){0,16}+(?:Notice|Warning|Deprecated)(?:</b>)?: [^\\n]*+");

    /** The elements whose content is not markup. */
    private static final Set<String> RAW = Set.of("script", "style", "textarea", "xmp");

    private static final Pattern PHP_ERROR = Pattern.compile("(?:Fatal|Parse) error(?:</b>)?: ");

    private final String html;
    private int at;
    private boolean hasRoot;
    private int openRoots;

    /** How much content has followed the last {@code </html>}, in characters. */
    private int looseChars;

    /** The name of the appended element that is open, and how often it is nested in itself. */
    private String appended = "";

    private int appendedDepth;

    /** Whether the page has closed an element that it opened before the last {@code </html>}. */
    private boolean hasResumed;

    private PageEnd(String html) {
        this.html = html;
    }

    /**
     * Returns whether a page is cut off, in time proportional to its length.
     *
     * @param html the decoded body, with one character for each byte
     */
    static boolean isMissing(String html) {
        var page = new PageEnd(html);
        boolean endsInMarkup = !page.read();
        if (!page.hasRoot) {
            // A fragment has no end tag either, but it has content other than an error message.
            return endsInMarkup || html.isBlank() || PHP_ERROR.matcher(html).find();
        }
        return endsInMarkup
                || page.openRoots > 0
                || page.looseChars > MAX_LOOSE_CHARS
                || page.appendedDepth > 0;
    }

    /** Reads the whole page, and returns false if it ends inside a tag, a comment or a script. */
    private boolean read() {
        while (at >= 0 && at < html.length()) {
            if (html.startsWith("<!--", at)) {
                at = after("-->", at + 2);
            } else if (html.charAt(at) == '<'
                    && isLetter(html.startsWith("</", at) ? at + 2 : at + 1)) {
                readTag();
            } else {
                looseChars += appendedDepth == 0 && html.charAt(at) > ' ' ? 1 : 0;
                at++;
            }
        }
        return at >= 0;
    }

    private boolean isLetter(int index) {
        return index < html.length() && Character.isLetter(html.charAt(index));
    }

    private int after(String text, int from) {
        int found = html.indexOf(text, from);
        return found < 0 ? -1 : found + text.length();
    }

    private void readTag() {
        boolean isEnd = html.charAt(at + 1) == '/';
        int start = isEnd ? at + 2 : at + 1;
        int end = start;
        while (end < html.length() && Tokens.isAlphanumericOr("-:", html.charAt(end))) {
            end++;
        }
        String name = Tokens.lower(html.substring(start, end));
        count(name, isEnd ? -1 : 1);
        at = afterAttributes(end);
        if (at >= 0 && !isEnd && RAW.contains(name) && !html.startsWith("/>", at - 2)) {
            at = startOfEndTag(name);
        } else if (at >= 0 && isEnd && name.equals("html")) {
            Matcher notice = PHP_NOTICE.matcher(html);
            while (notice.region(at, html.length()).lookingAt()) {
                at = notice.end();
            }
        }
    }

    /** Records a start tag, for which {@code step} is 1, or an end tag, for which it is -1. */
    private void count(String name, int step) {
        if (name.equals("html")) {
            hasRoot |= step > 0;
            openRoots = Math.max(0, openRoots + step);
            looseChars = 0;
            appendedDepth = 0;
            hasResumed = false;
        } else if (appendedDepth > 0) {
            appendedDepth += name.equals(appended) ? step : 0;
        } else if (step < 0) {
            hasResumed |= !name.equals("body");
        } else if (CONTENT.contains(name) || (hasResumed && !name.equals("script"))) {
            looseChars += MAX_LOOSE_CHARS + 1;
        } else if (!EMPTY.contains(name)) {
            appended = name;
            appendedDepth = 1;
        }
    }

    /** Returns the index after a tag, or -1. A quote starts a value only after an equals sign. */
    private int afterAttributes(int from) {
        boolean expectsValue = false;
        int index = from;
        while (index >= 0 && index < html.length()) {
            char c = html.charAt(index++);
            if (c == '>') {
                return index;
            }
            if (expectsValue && (c == '"' || c == '\'')) {
                index = after(c == '"' ? "\"" : "'", index);
            }
            expectsValue = c == '=' || (expectsValue && c <= ' ');
        }
        return -1;
    }

    private int startOfEndTag(String name) {
        int found = html.indexOf("</", at);
        while (found >= 0 && !html.regionMatches(true, found + 2, name, 0, name.length())) {
            found = html.indexOf("</", found + 2);
        }
        return found;
    }
}
