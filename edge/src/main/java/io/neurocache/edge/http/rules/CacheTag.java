package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses the tags by which a response can be purged: Cache-Tag, separated by commas, Surrogate-Key,
 * separated by white space, and the fields that Magento, Drupal and FOSHttpCache send, separated by
 * either. Never throws on input.
 */
public final class CacheTag {

    public static final int MAX_TAGS = 16_000;

    public static final int MAX_TAG_CHARS = 256;

    /** Fields of applications, with tags that contain neither commas nor spaces. */
    private static final List<String> APPLICATION_FIELDS =
            List.of("X-Magento-Tags", "Cache-Tags", "X-Cache-Tags", "Purge-Cache-Tags", "xkey");

    public static final List<String> ALL_FIELDS =
            Stream.concat(Stream.of("Cache-Tag", "Surrogate-Key"), APPLICATION_FIELDS.stream())
                    .toList();

    /** Many clients and proxies reject longer fields. */
    private static final int MAX_SENT_CHARS = 8192;

    private static final Pattern COMMA = Pattern.compile(",+");
    private static final Pattern BLANK = Pattern.compile("[ \t]+");
    private static final Pattern EITHER = Pattern.compile("[, \t]+");

    private CacheTag() {}

    /**
     * The tags of a response.
     *
     * @param tags in order, without duplicates
     * @param dropped number of tags that were too long, had invalid characters, or exceeded the
     *     maximum. No purge could name them, so such a response must not be stored
     */
    public record Tags(List<String> tags, int dropped) {
        public Tags {
            tags = List.copyOf(tags);
        }
    }

    public static Tags of(Fields fields) {
        List<String> listed = new ArrayList<>();
        for (String name : ALL_FIELDS) {
            Pattern separator =
                    name.equals("Cache-Tag")
                            ? COMMA
                            : name.equals("Surrogate-Key") ? BLANK : EITHER;
            for (String line : fields.all(name)) {
                Collections.addAll(listed, separator.split(line));
            }
        }
        Set<String> tags = new LinkedHashSet<>();
        int dropped = 0;
        for (String text : listed) {
            String tag = Tokens.trim(text);
            if (tags.size() < MAX_TAGS && isValid(tag)) {
                tags.add(tag);
            } else if (!tag.isEmpty() && !tags.contains(tag)) {
                dropped++;
            }
        }
        return new Tags(List.copyOf(tags), dropped);
    }

    /** Returns the fields without those of tags, if these are too long to send to clients. */
    public static Fields withoutLongLists(Fields fields) {
        int chars = 0;
        for (String name : ALL_FIELDS) {
            for (String line : fields.all(name)) {
                chars += line.length();
            }
        }
        if (chars <= MAX_SENT_CHARS) {
            return fields;
        }
        Fields.Builder rest = fields.toBuilder();
        ALL_FIELDS.forEach(rest::remove);
        return rest.build();
    }

    public static boolean isValid(String tag) {
        return !tag.isEmpty()
                && tag.length() <= MAX_TAG_CHARS
                && tag.chars().allMatch(c -> c >= 0x20 && c < 0x7f);
    }
}
