package io.neurocache.neurod.sim;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.time.Instant;
import java.util.Set;

/**
 * An origin whose validators never change. It responds with 304 to every conditional request, like
 * a server that checks a file's modification time although its template has changed.
 * Single-threaded.
 *
 * <p>Each body contains the page's version. Each head, including that of a 304, contains the
 * current version, the page's cache tag, and a second tag that changes with the version.
 *
 * <p>A {@link Film} supports range requests, although the origin occasionally ignores them. Most
 * films do get a new ETag with each version, and one film's ETag also depends on the server.
 */
final class Origin {
    /** The header that contains the page's version at the time of the response. */
    static final String VERSION = "X-Version";

    /** The field with the log index that the node had applied when it sent its request. */
    static final String ASKED_INDEX = "X-Asked-Index";

    static final String PASSING = "passing";

    private static final int PASSING_TAGS = 8;

    /** An age at which a page of a site that is kept warm has two seconds left to be served. */
    private static final int NEARLY_TOO_OLD_SECONDS = 60 + 9 * 3_600 - 2;

    private static final long PAST_MILLIS = Instant.parse("2020-01-01T00:00:00Z").toEpochMilli();
    private static final Set<Integer> FILMS = Set.of(1, 3, 4, 6);

    private final int[] versions;
    private final boolean hasFilms;
    private final boolean hasGuesses;
    private boolean hasGuestPages;
    private boolean hasAssets;
    private int filmResponses;
    private boolean isDown;
    private int outages;

    /** The page whose responses are delayed in transit, or -1 if there is none. */
    private int heldPage = -1;

    record Response(ResponseHead head, String body) {}

    Origin(NodePlan plan) {
        hasFilms = plan.hasFilms();
        hasGuesses = plan.hasGuesses();
        versions = new int[plan.pages()];
    }

    /**
     * Returns headers from which a node guesses the given lifetime, which is a tenth of the
     * content's age.
     */
    static Fields suggestingLifetime(int seconds) {
        return Fields.of(
                "Date",
                HttpDate.format(PAST_MILLIS),
                "Last-Modified",
                HttpDate.format(PAST_MILLIS - 10_000L * seconds));
    }

    /**
     * Returns the version-specific cache tag that responses have in addition to {@link Key#tag}.
     */
    static String passingTag(int version) {
        return PASSING + version % PASSING_TAGS;
    }

    /** Returns the whole body of a version. Some are long enough to be compressed. */
    static String body(Key key, int version) {
        if (key.isAsset()) {
            return version + " " + key.path() + Assets.COMMON;
        }
        return version + " " + (key.path() + " ").repeat(key.number() == 7 ? 400 : 2);
    }

    /** Turns the pages into {@link Assets}. */
    void serveAssets() {
        hasAssets = true;
    }

    boolean hasAssets() {
        return hasAssets;
    }

    Key page(int number) {
        return new Key(number, false, hasAssets);
    }

    /** Turns most pages into private HTML, which only the generic preset stores. */
    void serveGuestPages() {
        hasGuestPages = true;
    }

    boolean hasGuestPages() {
        return hasGuestPages;
    }

    private boolean isGuestPage(Key key) {
        return hasGuestPages
                && key.number() < versions.length
                && key.number() % 4 != 2
                && !isFilm(key);
    }

    boolean isFilm(Key key) {
        return hasFilms && !key.isUpload() && !key.isAsset() && FILMS.contains(key.number());
    }

    /**
     * Returns whether a film's entity tag changes with it, so that no response may mix versions.
     */
    static boolean hasTrueTag(Key film) {
        return film.number() != 3;
    }

    /** Changes a page, and returns its new version. */
    int publish(int page) {
        return ++versions[page];
    }

    int version(Key key) {
        return key.number() < versions.length ? versions[key.number()] : 0;
    }

    void hold(int page) {
        heldPage = page;
    }

    boolean isHeld(RequestHead request) {
        return request.target().equals(page(heldPage).path());
    }

    boolean isDown() {
        return isDown;
    }

    void setDown(boolean down) {
        outages += down && !isDown ? 1 : 0;
        isDown = down;
    }

    /** Returns the number of outages that have begun. */
    int outages() {
        return outages;
    }

    Response respond(RequestHead request, long askedIndex) {
        if (isDown) {
            return new Response(new ResponseHead(503, Fields.of("Content-Length", "0")), "");
        }
        Key key = Key.ofPage(request.target());
        int version = version(key);
        Fields.Builder fields =
                Fields.builder()
                        .add("ETag", "\"same\"")
                        .addAll(lifetime(key))
                        .add("Cache-Tag", key.tag() + "," + passingTag(version))
                        .add(ASKED_INDEX, String.valueOf(askedIndex))
                        .add(VERSION, String.valueOf(version));
        if (key.number() % 2 == 0) {
            // These pages come from a server whose clock is years behind.
            fields.set("Date", HttpDate.format(PAST_MILLIS));
        }
        if (key.number() % 4 == 1 && !isFilm(key) && version % 3 != 0) {
            // These versions expire on arrival, so that the nodes serve them stale or refresh them
            // before the next purge.
            fields.add("Age", String.valueOf(isGuestPage(key) ? NEARLY_TOO_OLD_SECONDS : 1));
        }
        if (key.number() % 5 == 3) {
            fields.add("Vary", "Accept-Language");
        }
        if (isFilm(key) && hasTrueTag(key)) {
            int server = key.number() == 6 ? filmResponses % 2 : 0;
            fields.set("ETag", "\"" + version + "-" + server + "\"");
        }
        if (request.fields().contains("If-None-Match")) {
            return new Response(new ResponseHead(304, fields.build()), "");
        }
        if (isFilm(key)) {
            return film(request, version, fields.add("Content-Type", "application/wasm"));
        }
        String body = body(key, version);
        if (key.isAsset()) {
            return Assets.respond(key, body, fields, request);
        }
        fields.add("Content-Type", isGuestPage(key) ? "text/html" : "text/plain");
        if (key.number() % 3 != 2) {
            fields.add("Content-Length", String.valueOf(body.length()));
        }
        return new Response(new ResponseHead(200, fields.build()), body);
    }

    private Response film(RequestHead request, int version, Fields.Builder fields) {
        String range = ++filmResponses % 200 == 0 ? null : request.fields().first("Range");
        return Film.respond(version, range, fields);
    }

    private Fields lifetime(Key key) {
        if (isGuestPage(key)) {
            return Fields.of("Cache-Control", "private");
        }
        // The pages that SimZones adds state their lifetime, because it counts their requests.
        if (hasGuesses && key.number() < versions.length && key.number() % 4 != 2) {
            return suggestingLifetime(key.number() % 4 == 1 ? 1 : 3_600);
        }
        return Fields.of("Cache-Control", cacheControl(key));
    }

    private static String cacheControl(Key key) {
        return switch (key.number() % 4) {
            case 1 -> "max-age=1, stale-if-error=600";
            case 2 -> "max-age=2, stale-while-revalidate=600";
            default -> "max-age=3600, stale-if-error=600";
        };
    }
}
