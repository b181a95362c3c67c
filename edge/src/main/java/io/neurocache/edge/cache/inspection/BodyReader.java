package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.cache.inspection.RenderHistory.Sample;
import io.neurocache.edge.http.Cookies;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.AbsoluteUrl;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.Storability.Reason;
import io.neurocache.edge.model.config.ApplicationMarks;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.insight.OriginSample;
import io.neurocache.edge.model.insight.PageProblems;
import io.neurocache.edge.model.insight.PageProblems.Session;
import io.neurocache.edge.store.compression.GzipDecoder;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes the body of one response, and finds everything in it that an inspection needs. */
final class BodyReader {
    /** The size from which a page is too large to read, both before and after it is decoded. */
    private static final int MAX_PAGE_BYTES = 4 << 20;

    private static final Pattern HTML_START = Pattern.compile("<(?i:html)[\\s>]");
    private static final Pattern PHP_ERROR = Pattern.compile("(?:Fatal|Parse) error(?:</b>)?: ");
    private static final Pattern SCRIPT_TAG = Pattern.compile("<(/?)(?i:script)\\b");

    private final Fields response;

    /** The decoded body, with one character for each byte. */
    private final String text;

    private final boolean hasMarks;
    private final RandomValues values;
    private final List<String> formActions;

    /**
     * Reads a body, in time proportional to its decoded length.
     *
     * @param url the public URL of the response
     * @param target the path and query that the origin got
     * @param body the first {@link #bytesToRead} of the encoded body, or as many as have arrived
     * @param mayBeGuestPage whether to look for forms and random values
     */
    BodyReader(
            Route route,
            AbsoluteUrl url,
            String target,
            Fields response,
            byte[] body,
            boolean mayBeGuestPage) {
        this.response = response;
        boolean isPage = MediaTypes.isHtml(response);
        int maxChars = isPage ? MAX_PAGE_BYTES : Render.Image.START_BYTES;
        text = isReadable(response) ? GzipDecoder.startOfText(response, body, maxChars) : "";
        ApplicationMarks marks = isPage ? route.marks() : null;
        int startChars = Math.min(text.length(), OriginSample.MAX_BODY_BYTES);
        hasMarks = marks != null && marks.areIn(response, text.substring(0, startChars));
        if (mayBeGuestPage) {
            values = RandomValues.in(text, response, target, route.get(RouteKey.IGNORE_RANDOM));
            formActions = formActions(route, url);
        } else {
            values = RandomValues.NONE;
            formActions = List.of();
        }
    }

    /** Returns how much of the encoded body of a response with these headers is needed. */
    static int bytesToRead(Fields response) {
        if (MediaTypes.isHtml(response)) {
            return MAX_PAGE_BYTES;
        }
        // Twice the size is enough for any gzip encoding of an image's start.
        return isImage(response) ? 2 * Render.Image.START_BYTES : 0;
    }

    static boolean isImage(Fields response) {
        return MediaTypes.of(response).startsWith("image/");
    }

    /** Returns whether the node can decode the body of a response with these headers. */
    static boolean isReadable(Fields response) {
        String coding = response.combined("Content-Encoding");
        return coding == null || coding.equals("gzip");
    }

    /**
     * Returns what the headers alone show about a response that is not a page.
     *
     * @param length the length of the encoded body in bytes, or -1 if it is unknown
     */
    static Sample unread(Fields response, long length) {
        Render render =
                isImage(response)
                        ? Render.Image.of(response, length)
                        : new Render.Other(MediaTypes.of(response).hashCode());
        return new Sample(render, RandomValues.NONE, Label.NONE);
    }

    /**
     * Returns what the body shows.
     *
     * @param length the length of the encoded body in bytes, or -1 if it is unknown
     * @param isComplete whether this reader has been given the whole body
     */
    Sample sample(long length, boolean isComplete) {
        if (!MediaTypes.isHtml(response)) {
            Sample sample = unread(response, length);
            boolean hasStart = isComplete || text.length() == Render.Image.START_BYTES;
            return hasStart && sample.render() instanceof Render.Image image
                    ? new Sample(image.startingWith(text), RandomValues.NONE, Label.NONE)
                    : sample;
        }
        Label defect = formActions.isEmpty() ? Label.NONE : Label.of(Reason.FORM);
        if (!isComplete || text.length() == MAX_PAGE_BYTES || isCutOff(text)) {
            defect = Label.of(Reason.INCOMPLETE);
        }
        return new Sample(Render.Page.of(text, hasMarks, values.digest()), values, defect);
    }

    /**
     * Returns whether a page ends early. PHP and other runtimes cannot take back the status 200
     * once they have begun to send a page, so after a fatal error they simply stop.
     */
    static boolean isCutOff(String html) {
        if (!HTML_START.matcher(html).find()) {
            // A fragment has no end tag either, but it has content other than an error message.
            return html.isBlank() || PHP_ERROR.matcher(html).find();
        }
        int end = html.lastIndexOf("</");
        while (end >= 0 && !html.regionMatches(true, end, "</html", 0, "</html".length())) {
            end = html.lastIndexOf("</", end - 1);
        }
        if (end < 0) {
            return true;
        }
        // The end tag does not count if it is in one of the strings of a script.
        Matcher script = SCRIPT_TAG.matcher(html);
        return script.find(end) && !script.group(1).isEmpty();
    }

    private List<String> formActions(Route route, AbsoluteUrl url) {
        List<Glob> ignored = route.get(RouteKey.IGNORE_FORMS);
        return FormFinder.actions(response, text).stream()
                .distinct()
                .map(action -> action.equals(PageProblems.ESSENTIAL) ? action : pathOf(url, action))
                .filter(path ->
                        path.equals(PageProblems.ESSENTIAL)
                                || !Glob.anyMatches(ignored, UrlPath.of(path).literal()))
                .toList();
    }

    /** Returns the path of a form's action, or the page's own if the action is not valid. */
    private static String pathOf(AbsoluteUrl page, String action) {
        return Objects.requireNonNullElse(page.resolve(action), page).target().split("\\?", 2)[0];
    }

    /** Returns the paths to which the forms are sent that keep a guest page out of the cache. */
    List<String> formActions() {
        return formActions;
    }

    boolean hasMarks() {
        return hasMarks;
    }

    /** Returns what a guest page gives its guest. A CSRF token may be in the text or a cookie. */
    Session session() {
        if (!response.contains("Set-Cookie")) {
            return Session.NONE;
        }
        boolean hasToken =
                values.hasCsrfToken()
                        || Cookies.setBy(response).stream()
                                .map(Cookies::name)
                                .anyMatch(FormFinder::isCsrfCookie);
        return hasToken ? Session.COOKIE_AND_TOKEN : Session.COOKIE;
    }
}
