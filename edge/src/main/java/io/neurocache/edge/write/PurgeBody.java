package io.neurocache.edge.write;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.coherence.Purge.Target;
import io.neurocache.edge.rules.CacheTag;
import io.neurocache.slab.Slab;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses the body of {@code POST /purge}: a JSON object with one of {@code keys}, {@code prefix},
 * {@code tags} and {@code all}, and optionally {@code soft}.
 *
 * <p>An instance parses one body, on one thread.
 */
final class PurgeBody {
    private static final JsonFactory JSON = new JsonFactory();
    private static final String TARGETS = "\"keys\", \"prefix\", \"tags\" or \"all\"";

    private final JsonParser parser;
    private @Nullable Target target;
    private List<String> names = List.of();
    private @Nullable Boolean soft;

    private PurgeBody(JsonParser parser) {
        this.parser = parser;
    }

    /** The result of parsing. */
    sealed interface Result {
        /** The body is valid. Keys and prefixes are as they were written. */
        record Accepted(Target target, List<String> names, boolean isSoft) implements Result {}

        /**
         * The body is invalid.
         *
         * @param message the error message for the client
         */
        record Rejected(String message) implements Result {}
    }

    /** An invalid body, with the error message for the client. */
    private static final class InvalidBody extends Exception {
        private static final long serialVersionUID = 1;

        InvalidBody(String message) {
            super(message, null, false, false);
        }

        Result.Rejected rejected() {
            return new Result.Rejected(String.valueOf(getMessage()));
        }
    }

    /** Parses a body in UTF-8. */
    static Result read(byte[] body) {
        try (JsonParser parser = JSON.createParser(body)) {
            return new PurgeBody(parser).purge();
        } catch (InvalidBody invalid) {
            return invalid.rejected();
        } catch (JsonProcessingException e) {
            return new Result.Rejected(
                    "The body is not JSON: " + firstLine(e.getOriginalMessage()));
        } catch (IOException e) {
            return new Result.Rejected("The body is not JSON: " + firstLine(e.getMessage()));
        }
    }

    private static String firstLine(@Nullable String message) {
        String line = message == null ? "" : message.lines().findFirst().orElse("");
        return line.endsWith(".") ? line : line + ".";
    }

    private Result purge() throws IOException, InvalidBody {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            throw new InvalidBody("The body must be a JSON object with " + TARGETS + ".");
        }
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            field(parser.currentName());
        }
        if (parser.nextToken() != null) {
            throw new InvalidBody("Unexpected content after the JSON object.");
        }
        Target chosen = target;
        if (chosen == null) {
            throw new InvalidBody("Nothing to purge: the body needs " + TARGETS + ".");
        }
        return new Result.Accepted(chosen, names, Boolean.TRUE.equals(soft));
    }

    private void field(String name) throws IOException, InvalidBody {
        parser.nextToken();
        switch (name) {
            case "keys" -> names(Target.KEYS, name, list(name));
            case "tags" -> names(Target.TAGS, name, list(name));
            case "prefix" -> names(Target.PREFIX, name, List.of(string(name)));
            case "all" -> {
                if (!bool(name)) {
                    throw new InvalidBody("\"all\" must be true or absent.");
                }
                names(Target.ALL, name, List.of());
            }
            case "soft" -> {
                if (soft != null) {
                    throw new InvalidBody("Duplicate field \"soft\".");
                }
                soft = bool(name);
            }
            default ->
                    throw new InvalidBody(
                            "Unknown field \""
                                    + printable(name)
                                    + "\": use "
                                    + TARGETS
                                    + ", and optionally \"soft\".");
        }
    }

    private void names(Target newTarget, String field, List<String> newNames) throws InvalidBody {
        if (target == newTarget) {
            throw new InvalidBody("Duplicate field \"" + field + "\".");
        }
        if (target != null) {
            throw new InvalidBody("Use only one of " + TARGETS + ".");
        }
        target = newTarget;
        names = newNames;
    }

    private List<String> list(String field) throws IOException, InvalidBody {
        if (parser.currentToken() != JsonToken.START_ARRAY) {
            throw new InvalidBody("\"" + field + "\" must be a list of strings.");
        }
        List<String> list = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (list.size() == Purge.MAX_NAMES) {
                throw new InvalidBody(
                        "\"" + field + "\" has more than " + Purge.MAX_NAMES + " strings.");
            }
            list.add(string(field));
        }
        if (list.isEmpty()) {
            throw new InvalidBody("\"" + field + "\" is empty.");
        }
        return list;
    }

    private String string(String field) throws IOException, InvalidBody {
        boolean isList = !field.equals("prefix");
        if (parser.currentToken() != JsonToken.VALUE_STRING) {
            throw new InvalidBody(
                    "\"" + field + (isList ? "\" must contain strings." : "\" must be a string."));
        }
        String text = parser.getText();
        if (text.isEmpty()) {
            throw new InvalidBody(
                    "\"" + field + (isList ? "\" contains an empty string." : "\" is empty."));
        }
        boolean isTag = field.equals("tags");
        int max = isTag ? CacheTag.MAX_TAG_CHARS : Slab.MAX_KEY_BYTES;
        if (text.length() > max) {
            throw new InvalidBody(
                    "\"" + field + "\" contains a string of more than " + max + " characters.");
        }
        if (isTag && !text.chars().allMatch(c -> c >= ' ' && c < 0x7f)) {
            throw new InvalidBody("\"tags\" contains an invalid character: use printable ASCII.");
        }
        if (isTag && (!text.equals(text.strip()) || (text.contains(",") && text.contains(" ")))) {
            throw new InvalidBody(
                    "No response can have the tag \""
                            + printable(text)
                            + "\": list each tag by itself, without spaces around it.");
        }
        return text;
    }

    private boolean bool(String field) throws InvalidBody {
        return switch (parser.currentToken()) {
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> throw new InvalidBody("\"" + field + "\" must be true or false.");
        };
    }

    /** Returns the start of a text, to be quoted in a message. */
    static String printable(String name) {
        String cut = name.length() > 40 ? name.substring(0, 40) + "…" : name;
        return cut.replaceAll("[^\\x20-\\x7e…]", "?");
    }
}
