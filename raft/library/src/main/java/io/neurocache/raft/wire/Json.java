package io.neurocache.raft.wire;

import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/**
 * Creates Jackson streaming parsers that accept only what the protocol allows: a single UTF-8
 * object nested at most {@link #MAX_DEPTH} levels deep. The parsers report invalid input with the
 * unchecked {@link JacksonException}, which callers must catch.
 */
public final class Json {
    /** The maximum nesting depth, including the outermost object. */
    static final int MAX_DEPTH = 32;

    /**
     * The maximum number of tokens that {@link #strictParser} accepts. The largest request needs
     * less than a sixth of this limit.
     */
    static final int MAX_TOKENS = 1 << 16;

    /**
     * The maximum length of a field name. The limit bounds memory use, because a Jackson factory
     * caches thousands of the names that it has read.
     */
    private static final int MAX_NAME_BYTES = 512;

    private static final StreamReadConstraints LIMITS =
            StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxStringLength(Frames.MAX_BYTES)
                    .maxDocumentLength(Frames.MAX_BYTES)
                    .build();

    private static final JsonFactory FACTORY = factory(LIMITS);
    private static final JsonFactory STRICT =
            strictFactory(LIMITS.rebuild().maxTokenCount(MAX_TOKENS).build());

    private Json() {}

    /**
     * Creates a parser factory for untrusted input. In addition to enforcing the given limits, its
     * parsers accept only UTF-8 and restrict the length of field names.
     */
    public static JsonFactory factory(StreamReadConstraints limits) {
        return JsonFactory.builder()
                // Do not intern field names, because clients could use them to fill the JVM's
                // string table.
                .disable(JsonFactory.Feature.INTERN_PROPERTY_NAMES)
                // Jackson would otherwise accept UTF-16 and UTF-32.
                .disable(JsonFactory.Feature.CHARSET_DETECTION)
                .streamReadConstraints(limits.rebuild().maxNameLength(MAX_NAME_BYTES).build())
                .build();
    }

    /** Creates a factory like {@link #factory} whose parsers also reject duplicate fields. */
    public static JsonFactory strictFactory(StreamReadConstraints limits) {
        return factory(limits)
                .rebuild()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build();
    }

    /**
     * Creates a parser that is positioned at the opening brace of a client's frame. The UTF-8 is
     * validated separately because Jackson accepts overlong encodings.
     *
     * @throws IOException if the bytes are not valid UTF-8 or do not start with an object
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
     * Creates a parser for a peer's frame. The caller must already have checked that the frame
     * starts with an object. UTF-8 validation is skipped because the content was already validated
     * when it arrived from the client.
     */
    static JsonParser peerParser(byte[] bytes, int offset, int length) {
        return FACTORY.createParser(ObjectReadContext.empty(), bytes, offset, length);
    }

    /** Creates a parser that rejects duplicate fields and more than {@link #MAX_TOKENS} tokens. */
    static JsonParser strictParser(ByteString json) {
        return STRICT.createParser(
                ObjectReadContext.empty(), json.backing(), json.offset(), json.length());
    }

    /**
     * Returns whether all surrogates in a string are paired. A JSON escape can produce an unpaired
     * surrogate, which cannot be encoded in UTF-8.
     */
    public static boolean isUnicode(String text) {
        return text.codePoints().noneMatch(each -> Character.getType(each) == Character.SURROGATE);
    }

    /**
     * Decodes a value that was written by {@link ByteSink#value}.
     *
     * @param encoding "base64", or null for UTF-8
     * @throws IllegalArgumentException if the encoding is unknown or the text is not valid in that
     *     encoding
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
