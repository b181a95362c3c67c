package io.neurocache.edge.http;

import io.neurocache.base.Check;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats HTTP dates (RFC 9110 §5.6.7): the preferred format, and the two obsolete ones
 * that a recipient must accept. Never throws on input.
 *
 * <p>Day, month and zone names are case-insensitive. The day name is not compared with the date,
 * because some senders get it wrong. Everything else must match exactly: a date that was guessed
 * could make a stale response appear fresh.
 */
public final class HttpDate {

    public static final long INVALID = Long.MIN_VALUE;

    private static final List<String> DAYS =
            List.of("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday");

    private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";
    private static final int IMF_LENGTH = 29;

    private static final long SECONDS_PER_DAY = 86_400;

    /** {@code Sunday, 06-Nov-94 08:49:37 GMT}. */
    private static final Pattern RFC_850 =
            Pattern.compile(
                    "(?i)(?:" + String.join("|", DAYS) + "), (\\d\\d)-(...)-(\\d\\d) (.{8}) GMT");

    /** {@code Sun Nov 6 08:49:37 1994}, with two spaces before a day of one digit. */
    private static final Pattern ASCTIME =
            Pattern.compile("(...) (...) ([ \\d]\\d) (.{8}) (\\d{4})");

    private HttpDate() {}

    /**
     * Returns the milliseconds since the epoch, or {@link #INVALID}.
     *
     * @param nowMillis determines the century of a two-digit year
     */
    public static long parse(String text, long nowMillis) {
        if (text.length() == IMF_LENGTH && text.charAt(3) == ',') {
            return parseImfFixdate(text);
        }
        Matcher asctime = ASCTIME.matcher(text);
        return asctime.matches()
                ? parseImfFixdate(asctime.replaceFirst("$1, $3 $2 $5 $4 GMT").replace(",  ", ", 0"))
                : parseRfc850(text, nowMillis);
    }

    /**
     * Returns the date in the field with this name, or {@link #INVALID} if there is no such line or
     * more than one, because date fields have a single value.
     */
    public static long parse(Fields fields, String name, long nowMillis) {
        String value = fields.first(name);
        if (value == null || fields.count(name) != 1) {
            return INVALID;
        }
        return parse(Tokens.trim(value), nowMillis);
    }

    /** {@code Sun, 06 Nov 1994 08:49:37 GMT}. */
    private static long parseImfFixdate(String text) {
        boolean framed =
                isShortDay(text)
                        && text.charAt(4) == ' '
                        && text.charAt(7) == ' '
                        && text.charAt(11) == ' '
                        && text.charAt(16) == ' '
                        && text.regionMatches(true, 25, " GMT", 0, 4);
        if (!framed) {
            return INVALID;
        }
        return instant(
                number(text, 12, 16), month(text, 8), number(text, 5, 7), timeOfDay(text, 17));
    }

    private static long parseRfc850(String text, long nowMillis) {
        Matcher date = RFC_850.matcher(text);
        if (!date.matches()) {
            return INVALID;
        }
        int day = Integer.parseInt(date.group(1));
        int month = month(date.group(2), 0);
        int twoDigits = Integer.parseInt(date.group(3));
        int timeOfDay = timeOfDay(date.group(4), 0);
        int latestYear = utc(nowMillis).getYear() + 50;
        int year = latestYear - Math.floorMod(latestYear - twoDigits, 100);
        // A date more than 50 years ahead is in the most recent past year with these digits.
        int dayThen = month == 2 && day == 29 ? 28 : day;
        long fiftyYearsBefore = instant(year - 50, month, dayThen, timeOfDay);
        if (fiftyYearsBefore != INVALID && fiftyYearsBefore > nowMillis) {
            year -= 100;
        }
        return instant(year, month, day, timeOfDay);
    }

    private static boolean isShortDay(String text) {
        for (String day : DAYS) {
            if (text.regionMatches(true, 0, day, 0, 3)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the month, 1 to 12, whose abbreviation is at an index, or -1. */
    private static int month(String text, int at) {
        for (int month = 0; month < 12; month++) {
            if (text.regionMatches(true, at, MONTHS, month * 3, 3)) {
                return month + 1;
            }
        }
        return -1;
    }

    /** Returns the second of the day for {@code 08:49:37} at an index, or -1. */
    private static int timeOfDay(String text, int at) {
        int hour = number(text, at, at + 2);
        int minute = number(text, at + 3, at + 5);
        int second = number(text, at + 6, at + 8);
        boolean valid =
                text.charAt(at + 2) == ':'
                        && text.charAt(at + 5) == ':'
                        && hour >= 0
                        && hour < 24
                        && minute >= 0
                        && minute < 60
                        && second >= 0
                        && second <= 60;
        return valid ? hour * 3600 + minute * 60 + second : -1;
    }

    private static int number(String text, int from, int to) {
        int number = 0;
        for (int i = from; i < to; i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            number = number * 10 + digit;
        }
        return number;
    }

    private static long instant(int year, int month, int day, int timeOfDay) {
        boolean valid =
                year >= 0
                        && month > 0
                        && day > 0
                        && timeOfDay >= 0
                        && day <= Month.of(month).length(Year.isLeap(year));
        if (!valid) {
            return INVALID;
        }
        return (LocalDate.of(year, month, day).toEpochDay() * SECONDS_PER_DAY + timeOfDay) * 1000;
    }

    /** Formats a time in the preferred format. The year must be 0 to 9999. */
    public static String format(long epochMillis) {
        LocalDateTime time = utc(epochMillis);
        Check.argument(
                time.getYear() >= 0 && time.getYear() <= 9999, "the year must have four digits");
        // A DateTimeFormatter would load locale data for the names.
        StringBuilder text = new StringBuilder(IMF_LENGTH);
        text.append(DAYS.get(time.getDayOfWeek().getValue() - 1), 0, 3).append(", ");
        appendTwoDigits(text, time.getDayOfMonth()).append(' ');
        text.append(MONTHS, 3 * time.getMonthValue() - 3, 3 * time.getMonthValue()).append(' ');
        appendTwoDigits(text, time.getYear() / 100);
        appendTwoDigits(text, time.getYear() % 100).append(' ');
        appendTwoDigits(text, time.getHour()).append(':');
        appendTwoDigits(text, time.getMinute()).append(':');
        return appendTwoDigits(text, time.getSecond()).append(" GMT").toString();
    }

    private static LocalDateTime utc(long epochMillis) {
        return LocalDateTime.ofEpochSecond(Math.floorDiv(epochMillis, 1000), 0, ZoneOffset.UTC);
    }

    private static StringBuilder appendTwoDigits(StringBuilder text, int number) {
        return text.append((char) ('0' + number / 10)).append((char) ('0' + number % 10));
    }
}
