package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.core.JsonParser;
import io.neurocache.raft.wire.Fields;
import io.neurocache.raft.wire.Json;
import io.neurocache.raft.wire.WireException;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses requests with Jackson and reports every error.
 *
 * <p>It first checks that the frame is JSON, then the id and the operation, then the fields of that
 * operation. Fields of other operations are ignored, like unknown ones. Confined to the calling
 * thread.
 */
final class JacksonRequestParser {
    private static final Set<String> KNOWN =
            Stream.of(
                            Set.of("id", "op"),
                            KvRequest.Codec.FIELDS,
                            EdgeRequest.Codec.FIELDS,
                            LeaseRequest.Codec.FIELDS,
                            MemberRequest.Codec.FIELDS,
                            ServerRequest.Codec.FIELDS)
                    .flatMap(Set::stream)
                    .collect(Collectors.toUnmodifiableSet());

    private JacksonRequestParser() {}

    static Request read(byte[] bytes, int offset, int length) throws WireException {
        Fields read = new Fields();
        boolean isOneObject = readObject(read, bytes, offset, length);
        long id = Math.max(read.number("id", WireException.NO_ID), WireException.NO_ID);
        RequestFields fields = new RequestFields(read, id);
        if (!isOneObject) {
            throw fields.invalid("the frame must be a single JSON object in UTF-8");
        }
        String duplicate = read.duplicate();
        if (duplicate != null) {
            throw fields.invalid("duplicate field \"" + duplicate + "\"");
        }
        if (id == WireException.NO_ID) {
            throw fields.invalid("\"id\" must be an integer from 0 to 2^63-1");
        }
        String op = read.string("op");
        if (op == null) {
            throw fields.invalid("\"op\" must be a string");
        }
        return request(op, fields);
    }

    /** Returns whether the frame is a single JSON object; fields before an error are kept. */
    private static boolean readObject(Fields fields, byte[] bytes, int offset, int length) {
        try (JsonParser parser = Json.parser(bytes, offset, length)) {
            parser.nextToken();
            fields.read(parser, KNOWN);
            return parser.nextToken() == null;
        } catch (IOException e) {
            return false;
        }
    }

    private static Request request(String op, RequestFields fields) throws WireException {
        Request request = KvRequest.Codec.read(op, fields);
        if (request == null) {
            request = EdgeRequest.Codec.read(op, fields);
        }
        if (request == null) {
            request = LeaseRequest.Codec.read(op, fields);
        }
        if (request == null) {
            request = MemberRequest.Codec.read(op, fields);
        }
        if (request == null) {
            request = ServerRequest.Codec.read(op, fields);
        }
        if (request == null) {
            throw fields.invalid("unknown \"op\"");
        }
        return request;
    }
}
