package io.neurocache.predict.accesslog;

import io.neurocache.base.Check;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lines with values between fixed texts, described in the notation of nginx, or of Apache and
 * varnishncsa. What follows the last value is ignored, except the two fields that the combined
 * format adds.
 */
final class TextFormat implements LogFormat {
    /** {@code $name}, {@code ${name}}, {@code %s}, {@code %>s}, {@code %{name}i}. */
    private static final Pattern VALUE =
            Pattern.compile("\\$\\{?(\\w+)}?|%[<>!,0-9]*(\\{[^}]*})?(\\^\\w\\w|\\w)");

    /** Quotes that continue a format on the next line of nginx's configuration. */
    private static final Pattern CONTINUATION = Pattern.compile("'\\s+'");

    private final String start;
    private final List<String> names = new ArrayList<>();

    /** For each value, the text that ends it; empty at the end of the format. */
    private final List<String> ends = new ArrayList<>();

    private final Map<String, String> found = new HashMap<>();

    TextFormat(String notation) {
        String format =
                CONTINUATION
                        .matcher(notation.strip())
                        .replaceAll("")
                        .replace("\\\"", "\"")
                        .replace("\\t", "\t")
                        // Apache and varnishncsa write the time in brackets.
                        .replace("%t", "[%t]");
        Matcher matcher = VALUE.matcher(format);
        int end = 0;
        while (matcher.find()) {
            // If nothing separates two values, as in %U%q, both are read as the first.
            if (names.isEmpty() || matcher.start() > end) {
                ends.add(format.substring(end, matcher.start()));
                names.add(name(matcher));
            }
            end = matcher.end();
        }
        ends.add(format.substring(end));
        start = ends.removeFirst();
        Check.argument(
                LogField.REQUEST.isAmong(names) || LogField.URL.isAmong(names),
                "the log format has no URL: add $request (nginx) or \"%r\" (Apache, Varnish)");
        Check.argument(
                LogField.STATUS.isAmong(names),
                "the log format has no status: add $status (nginx) or %s (Apache, Varnish)");
    }

    private static String name(Matcher value) {
        if (value.group(1) != null) {
            return value.group(1);
        }
        String name = value.group(2) == null ? "" : value.group(2).toLowerCase(Locale.ROOT);
        String letter = value.group(3);
        return '%' + (letter.equals("t") ? "" : name) + letter;
    }

    @Override
    public @Nullable LogEntry parse(String line) {
        if (!line.startsWith(start)) {
            return null;
        }
        found.clear();
        int at = start.length();
        for (int i = 0; i < names.size(); i++) {
            int end = end(line, at, ends.get(i));
            if (end < 0) {
                return null;
            }
            found.put(names.get(i), line.substring(at, end));
            at = end + ends.get(i).length();
        }
        readCombined(line, at);
        return LogEntry.of(found);
    }

    /** Reads the referrer and the user agent, if they follow in quotes. */
    private void readCombined(String line, int at) {
        int between = line.startsWith(" \"", at) ? end(line, at + 2, "\" \"") : -1;
        int end = between < 0 ? -1 : end(line, between + 3, "\"");
        if (end >= 0) {
            found.put("%{referer}i", line.substring(at + 2, between));
            found.put("%{user-agent}i", line.substring(between + 3, end));
        }
    }

    /** Returns where a value ends; in quotes, it may have more quotes after a backslash. */
    private static int end(String line, int from, String end) {
        if (end.isEmpty()) {
            int space = line.indexOf(' ', from);
            return space < 0 ? line.length() : space;
        }
        if (end.charAt(0) != '"') {
            return line.indexOf(end, from);
        }
        for (int i = from; i < line.length(); i++) {
            if (line.charAt(i) == '\\') {
                i++;
            } else if (line.charAt(i) == '"') {
                return line.startsWith(end, i) ? i : -1;
            }
        }
        return -1;
    }
}
