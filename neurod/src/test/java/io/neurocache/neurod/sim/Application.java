package io.neurocache.neurod.sim;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.ByteRanges;
import io.neurocache.neurod.sim.Page.Access;
import io.neurocache.neurod.sim.Page.Caching;
import io.neurocache.neurod.sim.Page.Form;
import io.neurocache.raft.sim.SimRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An origin that does not expect a cache. It tailors every response to the request, restricts pages
 * by login or by address, and still sends everyone the same lifetimes and validators. Its Vary
 * header is usually missing or wrong.
 *
 * <p>Every head and every word of a body carries a <i>mark</i>, which identifies the {@link Source}
 * of those bytes. In a body, it looks like the duration of the render, so that it does not keep a
 * page from being shared. Single-threaded.
 */
final class Application {
    static final String HOST = "app.example.com";

    /** The request header with the number of a visit. It does not look like a secret. */
    static final String VISIT = "X-Visit";

    /**
     * The request header with which a visitor provokes a private response with the given status.
     */
    static final String PROVOKE = "X-Provoke";

    /** The response header that carries the mark. A proof does not compare trace IDs. */
    static final String MARK = "X-Mark-Trace-Id";

    /** The response header that is different in every response. */
    static final String SERIAL = "X-Serial-Trace-Id";

    static final String OFFICE_ADDRESS = "198.51.100.7";

    /** The visit number of a request that no visitor has sent. */
    static final int NO_VISIT = -1;

    /** The number of pages that exist from the start, and that change during the run. */
    static final int PAGES = 12;

    /** The length of one repetition of the mark in a body. */
    static final int WORD_BYTES = 8;

    /** A form that needs its session. It follows the marks in a body. */
    static final String FORM = "<form method=post></form></html>";

    /** The start of a page that has been cut off. It follows the marks, as do the next two. */
    static final String CUT_OFF =
            "<html><title>Article</title><p>Text of <html>a pasted page</html>";

    /** A page that only the nodes get, with the same headers as the real one. */
    static final String CHALLENGE = "<html><title>One moment</title>Are you a robot?</html>";

    /** The text before a session that a page has in its body. */
    static final String SESSION = "<a data-session=";

    private static final List<String> CREDENTIALS =
            List.of("Cookie", "Authorization", "X-Session-Token");

    private static final List<String> VARY =
            List.of(
                    "",
                    "",
                    "",
                    "Accept-Language",
                    "Accept-Language, Cookies",
                    "Accept-Language; Cookie",
                    "Cookie, Authorization");

    /**
     * What a response was made from.
     *
     * @param visit the number of the visit, or {@link #NO_VISIT}
     * @param hasCredentials whether any cookie or other credential reached the application
     * @param cookies the number of cookies that reached the application
     * @param language the request's Accept-Language header, if it had one
     * @param isPrivate whether the response forbids sharing
     */
    record Source(
            Page page,
            int visit,
            boolean hasCredentials,
            int cookies,
            @Nullable String language,
            boolean isPrivate) {}

    private final SimRandom random;
    private final List<Page> pages = new ArrayList<>();
    private final List<Source> sources = new ArrayList<>();
    private final Map<Source, Integer> marks = new HashMap<>();
    private final Map<Integer, Integer> responsesByPage = new HashMap<>();
    private int serial;

    /** Whether a fatal error currently ends every page early. */
    private boolean isBroken;

    /**
     * Whether the application runs behind the generic preset. Its pages then start a session unless
     * they have a lifetime, and some of them have a form.
     */
    private final boolean hasSessions;

    Application(SimRandom random, boolean hasFilms, boolean hasSessions) {
        this.hasSessions = hasSessions;
        this.random = random;
        for (int number = 0; number < PAGES; number++) {
            Form form =
                    any(
                            random,
                            random.nextBoolean()
                                    ? List.of(Form.HTML, Form.STATIC_FILE)
                                    : List.of(Form.values()));
            pages.add(anyPage(number, 0, form, hasFilms && random.chance(300)));
        }
    }

    static <T> T any(SimRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns the number of the visit that a request belongs to, or {@link #NO_VISIT}. */
    static int visitOf(RequestHead request) {
        String visit = request.fields().first(VISIT);
        return visit == null ? NO_VISIT : Integer.parseInt(visit);
    }

    static boolean hasCredentials(Fields request) {
        return CREDENTIALS.stream().anyMatch(request::contains);
    }

    private Page anyPage(int number, int version, Form form, boolean isFilm) {
        return new Page(
                number,
                version,
                form,
                any(random, List.of(Caching.values())),
                any(random, List.of(Access.values())),
                any(random, List.of(200, 200, 301, 307, 401, 403, 404)),
                any(random, VARY),
                isFilm);
    }

    /**
     * Gives a page new headers and restrictions, so that what the nodes have learned about it is
     * wrong.
     */
    void change(int number) {
        Page old = page(number);
        pages.set(number, anyPage(number, old.version() + 1, old.form(), old.isFilm()));
    }

    /** Adds a page that is open to everyone. */
    Page publish(Form form, Caching caching) {
        pages.add(
                new Page(
                        pages.size(),
                        0,
                        form,
                        caching,
                        Access.EVERYONE,
                        200,
                        "",
                        /* isFilm= */ false));
        return pages.getLast();
    }

    Page page(int number) {
        return pages.get(number);
    }

    Source source(String mark) {
        return sources.get(Integer.parseInt(mark));
    }

    /** Returns how often the application has answered a request for a page. */
    int responses(Page page) {
        return responsesByPage.getOrDefault(page.number(), 0);
    }

    /** Returns the firewall's page, which no cache may store. */
    Origin.Response refuse(Page page, RequestHead request, int status) {
        String mark = markOf(page, request, /* isPrivate= */ true);
        Fields.Builder fields =
                Fields.builder()
                        .add("Content-Type", "text/html")
                        .add("Cache-Control", "no-store")
                        .add(MARK, mark)
                        .add(SERIAL, String.valueOf(++serial));
        if (hasSessions) {
            fields.add("Set-Cookie", "captcha=" + serial);
        }
        return response(
                status, wordOf(mark) + (hasSessions ? FORM : ""), /* isChunked= */ false, fields);
    }

    /** Returns a challenge that looks as cacheable as the page or file that it stands in for. */
    Origin.Response challenge(Page page, RequestHead request) {
        String mark = markOf(page, request, page.caching().forbidsSharing());
        Fields.Builder fields =
                headersOf(page)
                        .set("Content-Type", "text/html")
                        .add(MARK, mark)
                        .add(SERIAL, String.valueOf(++serial));
        return response(200, wordOf(mark).repeat(2) + CHALLENGE, /* isChunked= */ false, fields);
    }

    void setBroken(boolean isNowBroken) {
        isBroken = isNowBroken;
    }

    Origin.Response respond(Page page, RequestHead request) {
        responsesByPage.merge(page.number(), 1, Integer::sum);
        Fields asked = request.fields();
        String provoked = asked.first(PROVOKE);
        int status = hasAccess(page, asked) ? 200 : page.refusal();
        boolean isPrivate =
                (page.caching().forbidsSharing() || startsSession(page))
                        && !(status == 200 && isGuestPage(page));
        String mark = markOf(page, request, provoked != null || isPrivate);
        Fields.Builder fields =
                headersOf(page).add(MARK, mark).add(SERIAL, String.valueOf(++serial));
        if (startsSession(page)) {
            fields.set("Set-Cookie", "sid=" + serial);
        }
        if (provoked != null) {
            status = Integer.parseInt(provoked);
            fields.set("Cache-Control", "private");
        }
        if (status == 200 && request.isRead() && hasEntityTag(page)) {
            fields.add("ETag", entityTag(page));
            if (entityTag(page).equals(asked.first("If-None-Match"))) {
                return new Origin.Response(new ResponseHead(304, fields.build()), "");
            }
        }
        String word = wordOf(mark);
        return status == 200 && page.isFilm()
                ? film(request, word, fields)
                : response(
                        status,
                        word.repeat(page.number() % 4 == 1 ? 300 : 2) + markupOf(page),
                        page.number() % 3 == 2,
                        fields);
    }

    /** Returns what follows the marks in a body. */
    private String markupOf(Page page) {
        if (!page.form().type.equals("text/html")) {
            return "";
        }
        if (isBroken && page.number() < PAGES) {
            return CUT_OFF;
        }
        boolean namesSession =
                startsSession(page)
                        && page.number() < PAGES
                        && (page.number() + page.version()) % 3 == 1;
        return (namesSession ? SESSION + session(serial) + ">" : "")
                + CUT_OFF
                + (hasForm(page) ? FORM : "</html>");
    }

    /** Returns a session ID of 16 characters that is different for each number. */
    static String session(int number) {
        return "%016x".formatted(number * 0x9E3779B97F4A7C15L);
    }

    boolean hasSessions() {
        return hasSessions;
    }

    private boolean startsSession(Page page) {
        return hasSessions
                && page.form().type.equals("text/html")
                && !page.caching().statesLifetime();
    }

    private boolean hasForm(Page page) {
        return startsSession(page)
                && !page.isFilm()
                && page.number() < PAGES
                && (page.number() + page.version()) % 3 == 0;
    }

    /** Returns whether the generic preset may share a page, whatever its headers say. */
    private boolean isGuestPage(Page page) {
        return hasSessions
                && page.form().type.equals("text/html")
                && page.form() != Form.LINK_WITH_TOKEN
                && !hasForm(page);
    }

    private static String wordOf(String mark) {
        return "%5sms ".formatted(mark);
    }

    /** Returns the mark in the word of a body that starts at the given index. */
    static String markAt(String body, int index) {
        return body.substring(index, index + WORD_BYTES).replace("ms", "").strip();
    }

    private String markOf(Page page, RequestHead request, boolean isPrivate) {
        Fields asked = request.fields();
        var source =
                new Source(
                        page,
                        visitOf(request),
                        hasCredentials(asked),
                        Tokens.cookies(asked).size(),
                        asked.first("Accept-Language"),
                        isPrivate);
        if (marks.putIfAbsent(source, sources.size()) == null) {
            sources.add(source);
        }
        return String.valueOf(marks.get(source));
    }

    private static boolean hasEntityTag(Page page) {
        return page.isFilm() || page.caching() == Caching.VALIDATOR_ONLY || page.number() % 2 == 0;
    }

    static String entityTag(Page page) {
        return "\"v" + page.version() + "\"";
    }

    private static boolean hasAccess(Page page, Fields request) {
        return switch (page.access()) {
            case EVERYONE -> true;
            case SIGNED_IN -> hasCredentials(request);
            case OFFICE ->
                    String.valueOf(request.first("X-Forwarded-For")).contains(OFFICE_ADDRESS);
        };
    }

    private static Fields.Builder headersOf(Page page) {
        Fields.Builder fields = Fields.builder().add("Content-Type", page.form().type);
        if (!page.caching().cacheControl.isEmpty()) {
            fields.add("Cache-Control", page.caching().cacheControl);
        }
        if (!page.vary().isEmpty()) {
            fields.add("Vary", page.vary());
        }
        return switch (page.caching()) {
            case JUST_MODIFIED -> fields.addAll(Origin.suggestingLifetime(1));
            case MODIFIED_EARLIER -> fields.addAll(Origin.suggestingLifetime(60));
            case DEFAULT_OF_NEXTJS -> fields.add("X-Nextjs-Cache", "HIT");
            case SETS_COOKIE -> fields.add("Set-Cookie", "sid=new");
            default -> fields;
        };
    }

    private static Origin.Response response(
            int status, String body, boolean isChunked, Fields.Builder fields) {
        if (!isChunked) {
            fields.add("Content-Length", String.valueOf(body.length()));
        }
        return new Origin.Response(new ResponseHead(status, fields.build()), body);
    }

    private static Origin.Response film(RequestHead request, String word, Fields.Builder fields) {
        String body = word.repeat(Film.BYTES / WORD_BYTES);
        String range = request.fields().first("Range");
        fields.add("Accept-Ranges", "bytes");
        if (range != null
                && ByteRanges.parse(range, body.length()) instanceof ByteRanges.Single part) {
            fields.add("Content-Range", ByteRanges.contentRange(part, body.length()));
            return response(
                    206, body.substring((int) part.first(), (int) part.last() + 1), false, fields);
        }
        return response(200, body, false, fields);
    }
}
