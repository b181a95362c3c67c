package io.neurocache.edge.model.config;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the fields of a form or a JSON document to a query, so that a {@link NamedPattern} can
 * match them. The names of nested JSON fields are joined with dots, and the elements of an array
 * share its name.
 */
final class BodyFields {
    private static final JsonFactory JSON = new JsonFactory();

    /** The limit on the query, in which a long name could otherwise be repeated very often. */
    private static final int MAX_QUERY_CHARS = 1 << 20;

    private static final int MAX_DEPTH = 32;

    private BodyFields() {}

    /**
     * Returns the fields of a body, or null if it is missing, malformed or of another type.
     *
     * @param body one character for each byte
     */
    static @Nullable String asQuery(Fields headers, @Nullable String body) {
        if (body == null || body.isEmpty()) {
            return body;
        }
        String declared = Objects.requireNonNullElse(headers.first("Content-Type"), "");
        String type = Tokens.lower(Tokens.trim(declared.split(";", 2)[0]));
        String encoding = headers.first("Content-Encoding");
        if (type.equals("application/json") || (type.isEmpty() && body.startsWith("{"))) {
            return ofJson(body, encoding);
        }
        boolean isForm = type.isEmpty() || type.equals("application/x-www-form-urlencoded");
        return isForm && encoding == null ? body : null;
    }

    private static @Nullable String ofJson(String body, @Nullable String encoding) {
        InputStream bytes = new ByteArrayInputStream(body.getBytes(StandardCharsets.ISO_8859_1));
        try (InputStream decoded = encoding == null ? bytes : new GZIPInputStream(bytes);
                JsonParser parser =
                        JSON.createParser(decoded.readNBytes(EditPattern.MAX_BODY_BYTES))) {
            StringBuilder query = new StringBuilder();
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isScalarValue() && token != JsonToken.VALUE_NULL) {
                    query.append(nameOf(parser.getParsingContext()))
                            .append('=')
                            .append(URLEncoder.encode(parser.getText(), StandardCharsets.UTF_8))
                            .append('&');
                }
                if (query.length() > MAX_QUERY_CHARS
                        || parser.getParsingContext().getNestingDepth() > MAX_DEPTH) {
                    return null;
                }
            }
            return query.toString();
        } catch (IOException malformed) {
            return null;
        }
    }

    private static String nameOf(JsonStreamContext value) {
        Deque<String> names = new ArrayDeque<>();
        for (JsonStreamContext at = value; !at.inRoot(); at = at.getParent()) {
            if (at.inObject()) {
                names.addFirst(at.getCurrentName());
            }
        }
        return URLEncoder.encode(String.join(".", names), StandardCharsets.UTF_8);
    }
}
