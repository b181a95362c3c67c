package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Extracts the tags that an origin attaches to a response so that it can later be purged by tag.
 * The {@link PurgeDialects} determine which headers contain tags. Cache-Tag is a comma-separated
 * list, so its tags may contain spaces. In the other headers, applications use various separators.
 * The parser never throws on malformed input.
 */
public final class CacheTag {

    public static final int MAX_TAGS = 16_000;

    public static final int MAX_TAG_CHARS = 256;

    public static final List<String> ALL_FIELDS = PurgeDialects.TABLE.tagHeaders();

    /**
     * The maximum combined length of the tag headers sent to clients. Many clients and proxies
     * reject longer headers.
     */
    private static final int MAX_SENT_CHARS = 8192;

    private static final Pattern COMMA = Pattern.compile(",+");
    private static final Pattern COMMA_OR_BLANK = Pattern.compile("[, \t]+");
    private static final Pattern PUNCTUATION = Pattern.compile("[;|]+");

    private CacheTag() {}

    /**
     * The tags found in a response.
     *
     * @param tags the valid tags in their original order, without duplicates
     * @param dropped the number of tags that were invalid or exceeded {@link #MAX_TAGS}. A response
     *     with dropped tags must not be stored, because purging those tags would not remove it.
     */
    public record Tags(List<String> tags, int dropped) {
        public Tags {
            tags = List.copyOf(tags);
        }
    }

    /** Collects the tags from all of the supported response headers. */
    public static Tags of(Fields fields) {
        List<String> listed = new ArrayList<>();
        for (String name : ALL_FIELDS) {
            for (String line : fields.all(name)) {
                listed.addAll(name.equals("Cache-Tag") ? List.of(COMMA.split(line)) : split(line));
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

    /**
     * Splits a list of tags at commas and whitespace. A semicolon or vertical bar could be either a
     * separator or part of a tag, so the result includes both interpretations. It may contain
     * duplicates and invalid tags.
     */
    public static List<String> split(String list) {
        List<String> tags = new ArrayList<>();
        for (String word : COMMA_OR_BLANK.split(list, -1)) {
            String[] parts = PUNCTUATION.split(word, -1);
            Collections.addAll(tags, parts);
            if (parts.length > 1 && isValid(word)) {
                tags.add(word);
            }
        }
        return tags;
    }

    /** Removes all tag headers if their combined length is too large to send to clients. */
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

    /**
     * Returns whether a tag consists of 1 to {@value #MAX_TAG_CHARS} printable ASCII characters.
     */
    public static boolean isValid(String tag) {
        return !tag.isEmpty()
                && tag.length() <= MAX_TAG_CHARS
                && tag.chars().allMatch(c -> c >= 0x20 && c < 0x7f);
    }
}
