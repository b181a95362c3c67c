package io.neurocache.neurod.common.http;

import io.neurocache.edge.http.AcceptEncoding;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.exchange.Exchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.GZIPOutputStream;

/** A response body, compressed if the client accepts that. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record EncodedBody(byte[] bytes, Fields fields) {
    /** Encodes a body for a client. That takes too long for an event loop. */
    public static EncodedBody of(Exchange exchange, byte[] plain) throws IOException {
        if (AcceptEncoding.weight(exchange.request().fields(), "gzip") <= 0) {
            return new EncodedBody(plain, Fields.EMPTY);
        }
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed, 1 << 14)) {
            out.write(plain);
        }
        return new EncodedBody(compressed.toByteArray(), Fields.of("Content-Encoding", "gzip"));
    }

    /** Sends it with the status 200. */
    public void send(Exchange exchange, String type) {
        Responses.send(exchange, 200, type, bytes, fields);
    }
}
