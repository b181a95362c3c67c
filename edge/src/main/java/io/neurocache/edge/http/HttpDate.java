package io.neurocache.edge.http;

import io.neurocache.base.Check;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.List;

/**
 * Parses and formats HTTP dates (RFC 9110 §5.6.7): the preferred format, and the two obsolete ones
 * that a recipient must accept. Never throws on input.
 *
 * <p>Day, month and zone names are case-insensitive. The day name is not compared with the date,
 * because some senders get it wrong. Everything else must match exactly: a date that was guessed
 * could make a stale response appear fresh.
 */
public final class HttpDate {

    /** The result for a text that is not an HTTP date. */
    public static final long INVALID = Long.MIN_VALUE;

    private static final List<String> DAYS =
            List.of("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday");

    private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";
    private static final int IMF_LENGTH = 29;
    private static final int ASCTIME_LENGTH = 24;
    private static final long SECONDS_PER_DAY = 86_400;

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
        if (text.length() == ASCTIME_LENGTH) {
            return parseAsctime(text);
        }
        return parseRfc850(text, nowMillis);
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

    /** {@code Sun Nov 6 08:49:37 1994}. */
    private static long parseAsctime(String text) {
        boolean framed =
                isShortDay(text)
                        && text.charAt(3) == ' '
                        && text.charAt(7) == ' '
                        && text.charAt(10) == ' '
                        && text.charAt(19) == ' ';
        if (!framed) {
            return INVALID;
        }
        int day = text.charAt(8) == ' ' ? number(text, 9, 10) : number(text, 8, 10);
        return instant(number(text, 20, 24), month(text, 4), day, timeOfDay(text, 11));
    }

    /** {@code Sunday, 06-Nov-94 08:49:37 GMT}. */
    private static long parseRfc850(String text, long nowMillis) {
        int comma = text.indexOf(',');
        if (comma < 0 || text.length() != comma + 24 || !isLongDay(text, comma)) {
            return INVALID;
        }
        int at = comma + 1;
        boolean framed =
                text.charAt(at) == ' '
                        && text.charAt(at + 3) == '-'
                        && text.charAt(at + 7) == '-'
                        && text.charAt(at + 10) == ' '
                        && text.regionMatches(true, at + 19, " GMT", 0, 4);
        int twoDigits = framed ? number(text, at + 8, at + 10) : -1;
        if (twoDigits < 0) {
            return INVALID;
        }
        int month = month(text, at + 4);
        int day = number(text, at + 1, at + 3);
        int timeOfDay = timeOfDay(text, at + 11);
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

    private static boolean isLongDay(String text, int length) {
        for (String day : DAYS) {
            if (day.length() == length && text.regionMatches(true, 0, day, 0, length)) {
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
