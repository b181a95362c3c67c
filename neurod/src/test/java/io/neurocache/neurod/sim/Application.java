package io.neurocache.neurod.sim;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.ByteRanges;
import io.neurocache.raft.sim.SimRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An origin with logins that sends misleading caching headers. It personalizes pages or refuses
 * guests, and still sends lifetimes, a Vary that is missing, wrong or malformed, and validators
 * that are the same for all visitors. Every head and body names the visitor it was generated for.
 *
 * <p>It does not make the mistakes that no cache can compensate for, which docs/reference/http.md
 * lists. It marks no personal page {@code public}, and it only recognizes a visitor by an
 * inconspicuous header where the edge treats unknown headers as credentials.
 *
 * <p>Single-threaded.
 */
final class Application {
    static final String HOST = "members.example.com";

    /** The header that names the visitor for whom a response was made. */
    static final String MADE_FOR = "X-Made-For";

    /** The name in responses that were made for a guest or for everyone. */
    static final String GUEST = "guest";

    /** The first page. It is the same for all visitors, and has a lifetime of an hour. */
    static final int HOME = 100;

    /** Pages with this number or higher are single-use links. */
    static final int FIRST_LINK = 1_000;

    static final int PAGES = 12;

    /** The length of one repetition of a name in a body. */
    static final int WORD_BYTES = 8;

    private static final List<String> LIFETIMES =
            List.of(
                    "s-maxage=31536000",
                    "max-age=3600, stale-if-error=600",
                    "max-age=1",
                    "s-maxage=1, stale-while-revalidate=600",
                    "max-age=0, stale-while-revalidate=600",
                    "no-cache",
                    "");

    /** How the application recognizes a visitor. */
    enum Login {
        SESSION_COOKIE,
        CONSENT_COOKIE,
        AUTHORIZATION,
        TOKEN_HEADER,
        INCONSPICUOUS_HEADER
    }

    enum Vary {
        MISSING,
        WRONG,
        MALFORMED,
        RIGHT
    }

    enum Validator {
        NONE,
        /** The ETag is derived from the template, so it is the same for all visitors. */
        OF_TEMPLATE,
        OF_CONTENT
    }

    /**
     * A page.
     *
     * @param guestStatus what a guest gets: 200 for a login form or a general version of the page,
     *     and otherwise the refusal of a middleware
     * @param cacheControl empty if it states no lifetime
     * @param isFilm whether it is large enough to be stored in slices
     */
    record Page(
            Login login,
            int guestStatus,
            String cacheControl,
            Vary vary,
            Validator validator,
            boolean isFilm) {
        boolean statesLifetime() {
            return cacheControl.matches(".*age=[1-9].*");
        }
    }

    private final String sessionCookie;
    private final List<Page> pages = new ArrayList<>();

    /** The pages that are the same for everyone so far. */
    private final Set<Integer> open = new HashSet<>();

    private final Set<Integer> usedLinks = new HashSet<>();

    /**
     * Generates random pages.
     *
     * @param settings the site's settings, which determine where unknown headers count as
     *     credentials
     */
    Application(SimRandom random, Members.Settings settings, boolean hasFilms) {
        this.sessionCookie = settings.sessionCookie;
        open.add(HOME);
        pages.add(
                new Page(
                        Login.SESSION_COOKIE,
                        200,
                        "max-age=3600",
                        Vary.MISSING,
                        Validator.NONE,
                        false));
        for (int number = HOME + 1; number < HOME + PAGES; number++) {
            boolean isFilm = hasFilms && random.chance(300);
            String lifetime = any(random, LIFETIMES);
            Login login = any(random, List.of(Login.values()));
            int guestStatus = any(random, List.of(200, 200, 200, 301, 307, 401, 403, 404));
            boolean suspectsAllHeaders =
                    lifetime.isEmpty()
                            || settings == Members.Settings.NEXTJS
                            || (settings == Members.Settings.TTL && guestStatus == 200);
            boolean isUncovered = login == Login.INCONSPICUOUS_HEADER && !suspectsAllHeaders;
            pages.add(
                    new Page(
                            isUncovered ? Login.SESSION_COOKIE : login,
                            guestStatus,
                            lifetime,
                            random.chance(500) ? Vary.MISSING : any(random, List.of(Vary.values())),
                            isFilm
                                    ? Validator.OF_TEMPLATE
                                    : any(random, List.of(Validator.values())),
                            isFilm));
            if (random.chance(300)) {
                open.add(number);
            }
        }
    }

    static <T> T any(SimRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    Page page(int number) {
        return pages.get(number - HOME);
    }

    /** Puts a page behind its login, unless it is the home page. */
    void restrict(int number) {
        if (number != HOME) {
            open.remove(number);
        }
    }

    boolean isOpen(int number) {
        return open.contains(number);
    }

    /** Returns the name by which the application knows the sender of a request. */
    String visitor(Login login, Fields request) {
        String name =
                switch (login) {
                    case SESSION_COOKIE -> cookie(request, sessionCookie);
                    case CONSENT_COOKIE -> cookie(request, "CookieConsent");
                    case AUTHORIZATION -> request.first("Authorization");
                    case TOKEN_HEADER -> request.first("X-Session-Token");
                    case INCONSPICUOUS_HEADER -> request.first("X-Badge");
                };
        return name == null || name.equals("expired") ? GUEST : name;
    }

    private static @Nullable String cookie(Fields request, String name) {
        return Tokens.cookies(request).stream()
                .filter(pair -> pair.startsWith(name + "="))
                .map(pair -> pair.substring(name.length() + 1))
                .findFirst()
                .orElse(null);
    }

    /**
     * Records a request for a link that works only once. Returns whether it is the first one and
     * comes without the token of the member who got the link.
     */
    boolean wastesLink(RequestHead request) {
        int number = Key.ofPage(request.target()).number();
        return number >= FIRST_LINK
                && usedLinks.add(number)
                && visitor(Login.TOKEN_HEADER, request.fields()).equals(GUEST);
    }

    Origin.Response respond(RequestHead request) {
        int number = Key.ofPage(request.target()).number();
        Page page =
                number >= FIRST_LINK
                        ? new Page(
                                Login.TOKEN_HEADER,
                                403,
                                "max-age=60",
                                Vary.MISSING,
                                Validator.NONE,
                                false)
                        : page(number);
        String name = isOpen(number) ? GUEST : visitor(page.login(), request.fields());
        int status = name.equals(GUEST) && !isOpen(number) ? page.guestStatus() : 200;
        Fields.Builder fields =
                Fields.builder().add(MADE_FOR, name).add("Content-Type", "text/html");
        if (page.cacheControl().isEmpty()) {
            fields.add("Last-Modified", "Thu, 01 Jan 2026 00:00:00 GMT");
        } else {
            fields.add("Cache-Control", page.cacheControl());
        }
        switch (page.vary()) {
            case MISSING -> {}
            case WRONG -> fields.add("Vary", "Accept-Language, Cookies");
            case MALFORMED -> fields.add("Vary", "Accept-Language; " + header(page.login()));
            case RIGHT -> fields.add("Vary", header(page.login()));
        }
        if (status == 200 && page.validator() != Validator.NONE) {
            String tag = page.validator() == Validator.OF_CONTENT ? '"' + name + '"' : "\"same\"";
            fields.add("ETag", tag);
            if (tag.equals(request.fields().first("If-None-Match"))) {
                return new Origin.Response(new ResponseHead(304, fields.build()), "");
            }
        }
        String word = (name + " ".repeat(WORD_BYTES)).substring(0, WORD_BYTES);
        return status == 200 && page.isFilm()
                ? film(request, word, fields)
                : page(status, word.repeat(number % 4 == 1 ? 300 : 2), number % 3 == 2, fields);
    }

    private static String header(Login login) {
        return switch (login) {
            case SESSION_COOKIE, CONSENT_COOKIE -> "Cookie";
            case AUTHORIZATION -> "Authorization";
            case TOKEN_HEADER -> "X-Session-Token";
            case INCONSPICUOUS_HEADER -> "X-Badge";
        };
    }

    private static Origin.Response page(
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
            return page(
                    206, body.substring((int) part.first(), (int) part.last() + 1), false, fields);
        }
        return page(200, body, false, fields);
    }
}
