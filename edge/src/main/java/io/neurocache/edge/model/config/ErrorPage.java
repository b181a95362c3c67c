package io.neurocache.edge.model.config;

import io.neurocache.edge.http.Fields;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A custom HTML page that the operator has configured to replace the body of an error response.
 *
 * @param html the contents of the file, with one character per byte
 */
public record ErrorPage(String file, String html) {
    public static final int MAX_BYTES = 256 << 10;

    /**
     * The headers that are removed because they describe the original body. Other headers, such as
     * Retry-After, are kept.
     */
    public static final List<String> REPLACED =
            List.of(
                    """
                    Age Cache-Control CDN-Cache-Control Content-Digest Content-Disposition
                    Content-Encoding Content-Language Content-Length Content-Security-Policy
                    Content-Type ETag Expires Last-Modified Repr-Digest Surrogate-Control
                    Trailer X-Request-Id\
                    """
                            .split("\\s+"));

    /** Returns the bytes of the page, with {@code $request_id} replaced by the given ID. */
    public byte[] body(String requestId) {
        return html.replace("$request_id", requestId).getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * Adapts the headers of an error response to a custom page that is {@code length} bytes long.
     */
    public static Fields fields(Fields ofError, String requestId, int length) {
        Fields.Builder fields = ofError.toBuilder();
        REPLACED.forEach(fields::remove);
        return fields.add("Content-Type", "text/html; charset=utf-8")
                .add("Content-Length", Integer.toString(length))
                .add("Cache-Control", "no-store")
                .add("X-Request-Id", requestId)
                .build();
    }

    @Override
    public String toString() {
        return file;
    }
}
