package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.http.Tokens;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The places at which a page shows the time of its render.
 *
 * <p>The application's time zone is unknown, so a fixed time such as an opening hour now and then
 * looks like the current one. That must not make two renders differ, so a page has one text for
 * each {@link Form}, and two pages match if they have any text in common. A time of day is replaced
 * by its distance from UTC, so that two different fixed times never match.
 */
final class CurrentTimes {
    private static final int TOLERANCE_SECONDS = 15;
    private static final int ZONE_SECONDS = 1_800;
    private static final int ZONES_ON_A_DIAL = 24;

    private static final Pattern TIME =
            Pattern.compile(
                    "(?<unix>\\d{10})(?:\\d{3}|\\d{6}|\\.\\d{1,9}+)?(?!\\p{Alnum})|(?:(?<date>\\d{4}-\\d\\d-\\d\\d)[T"
                        + " ])?(?<hour>\\d\\d?):(?<minute>\\d\\d)"
                        + "(?::(?<second>\\d\\d)(?:[.,]\\d{1,9}+)?(?:[+-]\\d\\d:\\d\\d)?)?(?!\\d)");

    /** The ways to write a time, from the least to the most likely to be a coincidence. */
    enum Form {
        UNIX,
        SECONDS,
        MINUTES
    }

    /** A current time in the text, and what takes its place besides a gap. */
    private record Place(Form form, int start, int end, String replacement) {}

    private final String text;
    private final long nowSeconds;
    private final List<String> possibleDates;
    private final List<Place> places = new ArrayList<>();

    /**
     * Finds the places in a text that was rendered at the given time, in linear time.
     *
     * @param isSession tells whether a time also identifies the guest, and must therefore count
     */
    CurrentTimes(String text, Instant rendered, Predicate<String> isSession) {
        this.text = text;
        this.nowSeconds = rendered.getEpochSecond();
        LocalDate today = LocalDate.ofInstant(rendered, ZoneOffset.UTC);
        possibleDates =
                IntStream.of(-1, 0, 1).mapToObj(days -> today.plusDays(days).toString()).toList();
        Matcher time = TIME.matcher(text);
        for (int at = nextNumber(text, 0); at >= 0; ) {
            boolean isTime = mayBeTime(at) && time.region(at, text.length()).lookingAt();
            if (isTime && !isSession.test(time.group())) {
                add(time);
            }
            at = nextNumber(text, isTime ? time.end() : at + 1);
        }
    }

    /** Rules out most numbers much faster than the pattern does. */
    private boolean mayBeTime(int start) {
        int end = start;
        while (end < text.length() && Tokens.isDigit(text.charAt(end))) {
            end++;
        }
        return end - start >= 10
                || text.startsWith(":", end)
                || (end - start == 4 && text.startsWith("-", end));
    }

    /** Returns the index of the next digit that does not continue a word or a number, or -1. */
    static int nextNumber(String text, int from) {
        for (int at = from; at < text.length(); at++) {
            if (Tokens.isDigit(text.charAt(at))
                    && (at == 0 || !Tokens.isAlphanumericOr(".", text.charAt(at - 1)))) {
                return at;
            }
        }
        return -1;
    }

    private void add(Matcher time) {
        if (time.group("unix") != null) {
            if (Math.abs(Long.parseLong(time.group("unix")) - nowSeconds) <= TOLERANCE_SECONDS) {
                places.add(new Place(Form.UNIX, time.start(), time.end(), ""));
            }
            return;
        }
        if (time.group("date") != null && !possibleDates.contains(time.group("date"))) {
            return;
        }
        Form form = time.group("second") == null ? Form.MINUTES : Form.SECONDS;
        int second = form == Form.MINUTES ? 30 : Integer.parseInt(time.group("second"));
        long ahead =
                3_600L * Integer.parseInt(time.group("hour"))
                        + 60L * Integer.parseInt(time.group("minute"))
                        + second
                        - nowSeconds;
        long zone = Math.round((double) ahead / ZONE_SECONDS);
        int tolerance = TOLERANCE_SECONDS + (form == Form.MINUTES ? 30 : 0);
        if (Math.abs(ahead - zone * ZONE_SECONDS) <= tolerance) {
            String distance = String.valueOf(Math.floorMod(zone, ZONES_ON_A_DIAL));
            places.add(new Place(form, time.start(), time.end(), distance));
        }
    }

    /** Returns the forms in which the text shows the current time. */
    List<Form> forms() {
        return places.stream().map(Place::form).distinct().sorted().toList();
    }

    /** Returns the text without the current times in the given form and in those before it. */
    String without(Form last) {
        var kept = new StringBuilder();
        int from = 0;
        for (Place place : places) {
            if (place.form.compareTo(last) <= 0) {
                kept.append(text, from, place.start).append(place.replacement).append(PageText.GAP);
                from = place.end;
            }
        }
        return from == 0 ? text : kept.append(text, from, text.length()).toString();
    }
}
