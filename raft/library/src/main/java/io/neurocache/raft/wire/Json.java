package io.neurocache.raft.wire;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Jackson's streaming parser, restricted to what the protocol allows: one object in UTF-8 with a
 * maximum nesting depth of {@link #MAX_DEPTH}.
 */
public final class Json {
    /** The maximum nesting depth, including the outermost object. */
    static final int MAX_DEPTH = 32;

    /** The limit of {@link #strictParser}: over six times what the largest request needs. */
    static final int MAX_TOKENS = 1 << 16;

    /** A factory keeps thousands of the field names that it has read. */
    private static final int MAX_NAME_BYTES = 512;

    private static final StreamReadConstraints LIMITS =
            StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxStringLength(Frames.MAX_BYTES)
                    .maxDocumentLength(Frames.MAX_BYTES)
                    .build();

    private static final JsonFactory FACTORY = factory(LIMITS);
    private static final JsonFactory STRICT =
            factory(LIMITS.rebuild().maxTokenCount(MAX_TOKENS).build())
                    .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);

    private Json() {}

    /** Creates a factory of parsers for untrusted input. */
    public static JsonFactory factory(StreamReadConstraints limits) {
        return JsonFactory.builder()
                // Field names come from clients, and interned strings would fill a JVM table.
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                // Jackson would otherwise accept UTF-16 and UTF-32.
                .disable(JsonFactory.Feature.CHARSET_DETECTION)
                .streamReadConstraints(limits.rebuild().maxNameLength(MAX_NAME_BYTES).build())
                .build();
    }

    /**
     * Creates a parser at the start of a client's frame.
     *
     * @throws IOException if the bytes are not UTF-8 or do not start with an object. Jackson alone
     *     would accept overlong encodings
     */
    static JsonParser parser(ByteString json) throws IOException {
        JsonParser parser = peerParser(json.backing(), json.offset(), json.length());
        if (!Utf8.isValid(json.backing(), json.offset(), json.end())
                || parser.nextToken() != JsonToken.START_OBJECT) {
            parser.close();
            throw new IOException("not a JSON object in UTF-8");
        }
        return parser;
    }

    /**
     * Creates a parser for a peer's frame, which the caller knows to start with an object. Its
     * content was validated when a client sent it, so that is not repeated.
     */
    static JsonParser peerParser(byte[] bytes, int offset, int length) throws IOException {
        return FACTORY.createParser(bytes, offset, length);
    }

    /** Creates a parser that rejects duplicate fields and more than {@link #MAX_TOKENS} tokens. */
    static JsonParser strictParser(ByteString json) throws IOException {
        return STRICT.createParser(json.backing(), json.offset(), json.length());
    }

    /**
     * Returns whether all surrogates in a string are paired. JSON can escape a single surrogate,
     * which has no encoding in UTF-8.
     */
    public static boolean isUnicode(String text) {
        return text.codePoints().noneMatch(each -> Character.getType(each) == Character.SURROGATE);
    }

    /**
     * Decodes a value as {@link ByteSink#value} writes it.
     *
     * @param encoding "base64", or null for UTF-8
     * @throws IllegalArgumentException if the text is not valid in this encoding
     */
    public static ByteString decode(String text, @Nullable String encoding) {
        if (encoding == null) {
            Check.argument(isUnicode(text), "has an unpaired surrogate");
            return ByteString.utf8(text);
        }
        Check.argument(encoding.equals("base64"), "has an encoding other than base64");
        try {
            return ByteString.wrap(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("must be base64", e);
        }
    }
}
