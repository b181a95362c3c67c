package io.neurocache.edge.cache.prefetch;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A path and query that is split into its decimal numbers and the text around them. */
final class NumberedUrl {
    /** The exclusive upper limit for numbers, below which the sum of two cannot overflow. */
    static final long LIMIT = 1_000_000_000_000_000_000L;

    private static final int MAX_DIGITS = 18;
    private static final int MAX_NUMBERS = 64;

    /** Matches a number, or a percent-encoded byte so that its digits are not taken for one. */
    private static final Pattern TOKEN = Pattern.compile("%..|\\d+");

    private final List<String> texts = new ArrayList<>();
    private final List<String> digits = new ArrayList<>();

    NumberedUrl(String target) {
        int end = 0;
        Matcher token = TOKEN.matcher(target);
        while (digits.size() < MAX_NUMBERS && token.find()) {
            if (target.charAt(token.start()) != '%' && token.end() - token.start() <= MAX_DIGITS) {
                texts.add(target.substring(end, token.start()));
                digits.add(token.group());
                end = token.end();
            }
        }
        texts.add(target.substring(end));
    }

    /** Returns a text that is equal for all URLs that differ only in their numbers. */
    String shape() {
        return String.join("\n", texts);
    }

    long[] numbers() {
        return digits.stream().mapToLong(Long::parseLong).toArray();
    }

    /** Returns this URL with other numbers. A number with a leading zero keeps its width. */
    String with(long[] numbers) {
        var url = new StringBuilder();
        for (int i = 0; i < numbers.length; i++) {
            String number = Long.toString(numbers[i]);
            int width = digits.get(i).startsWith("0") ? digits.get(i).length() : 0;
            url.append(texts.get(i))
                    .repeat('0', Math.max(0, width - number.length()))
                    .append(number);
        }
        return url.append(texts.getLast()).toString();
    }
}
