package io.neurocache.edge.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Parses the tags by which a response can be purged: Cache-Tag, separated by commas, Surrogate-Key,
 * separated by white space, and the fields that Magento, Drupal and FOSHttpCache send, separated by
 * either. Never throws on input.
 */
public final class CacheTag {

    /** The maximum number of tags per response. */
    public static final int MAX_TAGS = 16_000;

    /** The maximum length of a tag. */
    public static final int MAX_TAG_CHARS = 256;

    /** Fields of applications, with tags that contain neither commas nor spaces. */
    private static final List<String> APPLICATION_FIELDS =
            List.of("X-Magento-Tags", "Cache-Tags", "X-Cache-Tags", "Purge-Cache-Tags", "xkey");

    /** The names of all fields with tags. */
    public static final List<String> ALL_FIELDS =
            Stream.concat(Stream.of("Cache-Tag", "Surrogate-Key"), APPLICATION_FIELDS.stream())
                    .toList();

    /** Many clients and proxies reject longer fields. */
    private static final int MAX_SENT_CHARS = 8192;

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

    /** Returns the tags of a response. */
    public static Tags of(Fields fields) {
        Reader reader = new Reader();
        for (String line : fields.all("Cache-Tag")) {
            forEach(line, ',', tag -> reader.take(Tokens.trim(tag)));
        }
        for (String line : fields.all("Surrogate-Key")) {
            forEach(line.replace('\t', ' '), ' ', reader::take);
        }
        for (String name : APPLICATION_FIELDS) {
            for (String line : fields.all(name)) {
                forEach(line.replace('\t', ' ').replace(',', ' '), ' ', reader::take);
            }
        }
        return new Tags(List.copyOf(reader.tags), reader.dropped);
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

    /** Returns whether a text can be a tag. */
    public static boolean isValid(String tag) {
        return !tag.isEmpty()
                && tag.length() <= MAX_TAG_CHARS
                && tag.chars().allMatch(c -> c >= 0x20 && c < 0x7f);
    }

    private static void forEach(String line, char separator, Consumer<String> visitor) {
        int from = 0;
        while (from <= line.length()) {
            int next = line.indexOf(separator, from);
            int to = next < 0 ? line.length() : next;
            visitor.accept(line.substring(from, to));
            from = to + 1;
        }
    }

    /** Collects tags. Confined to one call. */
    private static final class Reader {
        private final Set<String> tags = new LinkedHashSet<>();
        private int dropped;

        void take(String tag) {
            if (tag.isEmpty() || tags.contains(tag)) {
                return;
            }
            if (tags.size() < MAX_TAGS && isValid(tag)) {
                tags.add(tag);
            } else {
                dropped++;
            }
        }
    }
}
