package io.neurocache.edge.model.config;

import io.neurocache.edge.http.Fields;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A page of the operator that replaces the body of an error.
 *
 * @param html its content, each char one byte
 */
public record ErrorPage(String file, String html) {
    public static final int MAX_BYTES = 256 << 10;

    /** The fields that describe the replaced body. Others, such as Retry-After, still hold. */
    public static final List<String> REPLACED =
            List.of(
                    """
                    Age Cache-Control CDN-Cache-Control Content-Digest Content-Disposition
                    Content-Encoding Content-Language Content-Length Content-Security-Policy
                    Content-Type ETag Expires Last-Modified Repr-Digest Trailer X-Request-Id\
                    """
                            .split("\\s+"));

    public byte[] body(String requestId) {
        return html.replace("$request_id", requestId).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the fields of an error as those of its page. */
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
