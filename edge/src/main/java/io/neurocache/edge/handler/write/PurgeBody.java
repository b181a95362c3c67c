package io.neurocache.edge.handler.write;

import io.neurocache.base.Check;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.Purge.Target;
import io.neurocache.slab.Slab;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The parsed body of {@code POST /purge}. The body is a JSON object with exactly one of the fields
 * {@code keys}, {@code prefix}, {@code pages}, {@code tags} and {@code all}, plus the optional
 * fields {@code soft} and {@code site}.
 *
 * @param names the keys, prefixes or tags to purge. The parser does not normalize them.
 * @param isOfPages whether the prefix names a site whose static files are kept
 * @param site a host of the site to which the purge is limited, or an empty string
 */
record PurgeBody(
        Target target, List<String> names, boolean isSoft, boolean isOfPages, String site) {
    /**
     * The maximum number of JSON tokens. The limit bounds the memory used by the parsed tree but
     * leaves enough room to detect a list that has one name too many.
     */
    private static final int MAX_TOKENS = Purge.MAX_NAMES + 16;

    /**
     * The maximum length of a JSON field name. It is limited because Jackson's factory caches
     * thousands of the names that it has read.
     */
    private static final int MAX_FIELD_NAME_BYTES = 512;

    static final JsonMapper JSON =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .disable(JsonFactory.Feature.INTERN_PROPERTY_NAMES)
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxTokenCount(MAX_TOKENS)
                                                    .maxNameLength(MAX_FIELD_NAME_BYTES)
                                                    .build())
                                    .build())
                    .configureForJackson2()
                    .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
                    .build();

    private static final String TARGETS = "\"keys\", \"prefix\", \"pages\", \"tags\" or \"all\"";

    private static final String TOO_MANY = "has more than " + Purge.MAX_NAMES + " strings";

    PurgeBody(Target target, List<String> names, boolean isSoft) {
        this(target, names, isSoft, /* isOfPages= */ false, /* site= */ "");
    }

    /**
     * Parses a UTF-8 request body.
     *
     * @throws IllegalArgumentException if the body is invalid, with a message suitable for the
     *     client
     */
    static PurgeBody read(byte[] body) {
        List<PurgeBody> found = new ArrayList<>();
        JsonNode object = parse(body);
        boolean isSoft = object.has("soft") && bool("soft", object.get("soft"));
        object.forEachEntry((field, value) -> {
            switch (field) {
                case "keys" -> found.add(new PurgeBody(Target.KEYS, list(field, value), isSoft));
                case "tags" -> found.add(new PurgeBody(Target.TAGS, list(field, value), isSoft));
                case "prefix", "pages" ->
                        found.add(
                                new PurgeBody(
                                        Target.PREFIX,
                                        List.of(string(field, value)),
                                        isSoft,
                                        field.equals("pages"),
                                        /* site= */ ""));
                case "all" -> {
                    check(bool(field, value), field, "must be true or omitted");
                    found.add(new PurgeBody(Target.ALL, List.of(), isSoft));
                }
                default ->
                        Check.argument(
                                field.equals("soft") || field.equals("site"),
                                "Unknown field \"%s\": use %s, and optionally \"soft\" and \"site\"."
                                        .formatted(printable(field), TARGETS));
            }
        });
        Check.argument(
                !found.isEmpty(), "Nothing to purge: the body must contain " + TARGETS + ".");
        Check.argument(found.size() == 1, "Use only one of " + TARGETS + ".");
        PurgeBody only = found.getFirst();
        String site = object.has("site") ? string("site", object.get("site")) : "";
        return new PurgeBody(only.target, only.names, isSoft, only.isOfPages, site);
    }

    private static JsonNode parse(byte[] body) {
        try (JsonParser parser = JSON.createParser(body)) {
            Check.argument(
                    parser.nextToken() == JsonToken.START_OBJECT,
                    "The body must be a JSON object with " + TARGETS + ".");
            TokenStreamContext top = parser.streamReadContext();
            try {
                JsonNode object = JSON.readTree(parser);
                Check.argument(
                        parser.nextToken() == null, "Unexpected content after the JSON object.");
                return object;
            } catch (JacksonException e) {
                String field = printable(String.valueOf(top.currentName()));
                check(parser.currentTokenCount() <= MAX_TOKENS, field, TOO_MANY);
                Check.argument(
                        !(e instanceof MismatchedInputException),
                        "Duplicate field \"" + field + "\".");
                throw e;
            }
        } catch (JacksonException e) {
            String line = e.getOriginalMessage().lines().findFirst().orElse("");
            throw new IllegalArgumentException(
                    "The body is not JSON: " + line + (line.endsWith(".") ? "" : "."), e);
        }
    }

    private static List<String> list(String field, JsonNode value) {
        check(value.isArray(), field, "must be a list of strings");
        check(value.size() <= Purge.MAX_NAMES, field, TOO_MANY);
        check(!value.isEmpty(), field, "is empty");
        return value.valueStream().map(each -> string(field, each)).toList();
    }

    private static String string(String field, JsonNode value) {
        boolean isList = field.equals("keys") || field.equals("tags");
        check(value.isString(), field, isList ? "must contain strings" : "must be a string");
        String text = value.stringValue();
        check(!text.isEmpty(), field, isList ? "contains an empty string" : "is empty");
        int max = field.equals("tags") ? CacheTag.MAX_TAG_CHARS : Slab.MAX_KEY_BYTES;
        check(text.length() <= max, field, "contains a string longer than " + max + " characters");
        if (field.equals("tags")) {
            check(
                    CacheTag.isValid(text),
                    field,
                    "contains an invalid character: use printable ASCII");
            // A comma separates tags in every header, but Cache-Tag allows spaces inside a tag.
            if (!text.equals(text.strip()) || text.contains(",")) {
                throw new IllegalArgumentException(
                        "No response can have the tag \""
                                + printable(text)
                                + "\": list each tag separately and without surrounding spaces, as"
                                + " in \"tags\":[\"product-17\",\"shoes\"].");
            }
        }
        return text;
    }

    private static boolean bool(String field, JsonNode value) {
        check(value.isBoolean(), field, "must be true or false");
        return value.booleanValue();
    }

    private static void check(boolean holds, String field, String problem) {
        if (!holds) {
            throw new IllegalArgumentException("\"" + field + "\" " + problem + ".");
        }
    }

    /**
     * Truncates a string and replaces its unprintable characters so that it can be quoted in a
     * message.
     */
    static String printable(String name) {
        String cut = name.length() > 40 ? name.substring(0, 40) + "…" : name;
        return cut.replaceAll("[^\\x20-\\x7e…]", "?");
    }
}
