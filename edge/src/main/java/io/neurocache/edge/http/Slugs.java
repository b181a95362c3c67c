package io.neurocache.edge.http;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Tells names such as {@code thinkpad-x1-carbon-i7-16gb} from tokens that happen to contain
 * hyphens. In doubt it decides for a token, because that mistake only costs cache hits.
 */
final class Slugs {
    /** The length from which a single part can be a token, as in {@code invite-a8f3k2}. */
    private static final int MIN_RANDOM_PART_CHARS = 6;

    /** The number of equally long parts that mark a code, such as {@code x7k2-qmzp-4rt8-b3n1}. */
    private static final int CODE_GROUPS = 4;

    private static final Pattern EXTENSION = Pattern.compile("\\.[a-z]{2,5}$");
    private static final Pattern SEPARATOR = Pattern.compile("[-_]");
    private static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(?:[-_]\\p{XDigit}{4}){3}");

    /** Matches three or more letters that are cased like a word and are not hexadecimal digits. */
    private static final Pattern WORD =
            Pattern.compile(
                    "(?!\\p{XDigit}++$)\\p{L}[\\p{Ll}\\p{Lo}]{2,}+(?:\\p{Lu}\\p{Ll}{2,}+)?");

    private Slugs() {}

    /**
     * Returns whether a decoded path segment or parameter value has an ordinary word, and no part
     * that looks generated. This takes linear time.
     */
    static boolean matches(String text) {
        List<String> parts = List.of(SEPARATOR.split(EXTENSION.matcher(text).replaceFirst(""), -1));
        List<String> last = parts.subList(Math.max(0, parts.size() - CODE_GROUPS), parts.size());
        // A text with capitals could be Base64, which now and then forms a word by chance. It
        // hardly ever forms two words and uses only one kind of separator.
        long words = parts.stream().filter(WORD.asMatchPredicate()).count();
        boolean hasWords =
                text.chars().anyMatch(Character::isUpperCase)
                        ? words >= 2 && !(text.contains("-") && text.contains("_"))
                        : words >= 1;
        return hasWords
                && parts.stream().noneMatch(Slugs::looksGenerated)
                && last.stream().anyMatch(part -> part.length() != last.getFirst().length())
                && !UUID.matcher(text).find();
    }

    /**
     * Returns whether a part keeps alternating between letters and digits, or mixes digits with
     * both cases as Base64 does. Model numbers such as {@code Log4j} and {@code 16GB} do neither.
     */
    private static boolean looksGenerated(String part) {
        int changes = UrlText.countChanges(part);
        boolean mixesCases =
                part.chars().skip(1).anyMatch(Character::isUpperCase)
                        && part.chars().anyMatch(Character::isLowerCase);
        return (changes > 0 && mixesCases)
                || (changes >= UrlText.MIN_RANDOM_CHANGES
                        && part.length() >= MIN_RANDOM_PART_CHARS);
    }
}
