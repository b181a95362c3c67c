package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Parses the body of {@code POST /admin/cluster}: a JSON object with {@code op} and, depending on
 * it, {@code id} or {@code keys}.
 */
final class ClusterOperation {
    private static final Set<String> FIELDS = Set.of("op", "id", "keys");
    private static final int MAX_KEYS = 256;

    private ClusterOperation() {}

    /**
     * Parses a request body.
     *
     * @return creates the request to the leader from a request id
     * @throws IOException if the body is invalid; the message is meant for the client
     */
    static LongFunction<Request> read(byte[] body) throws IOException {
        JsonNode fields;
        try {
            fields = AdminJson.read(new String(body, UTF_8), ObjectNode.class);
        } catch (IOException e) {
            throw new IOException("the body must be a single JSON object", e);
        }
        for (Map.Entry<String, JsonNode> field : fields.properties()) {
            String name = field.getKey();
            if (!FIELDS.contains(name)) {
                throw new IOException("unknown field \"" + name + "\"; accepted: op, id, keys");
            }
        }
        return request(fields);
    }

    private static LongFunction<Request> request(JsonNode fields) throws IOException {
        return switch (fields.path("op").asText()) {
            case "transfer-leader" -> {
                int member = member(fields);
                yield requestId -> new MemberRequest.TransferLeader(requestId, member);
            }
            case "promote" -> {
                int member = member(fields);
                yield requestId -> new MemberRequest.PromoteMember(requestId, member);
            }
            case "remove" -> {
                int member = member(fields);
                yield requestId -> new MemberRequest.RemoveMember(requestId, member);
            }
            case "snapshot" -> ServerRequest.Snapshot::new;
            case "prefetch" -> {
                List<ByteString> keys = keys(fields);
                yield requestId -> new EdgeRequest.Prefetch(requestId, keys, List.of());
            }
            default ->
                    throw new IOException(
                            "\"op\" must be transfer-leader, promote, remove, snapshot or"
                                    + " prefetch");
        };
    }

    private static int member(JsonNode fields) throws IOException {
        JsonNode id = fields.path("id");
        if (!id.isInt() || id.intValue() < 1) {
            throw new IOException("\"id\" must be the id of a member");
        }
        return id.intValue();
    }

    private static List<ByteString> keys(JsonNode fields) throws IOException {
        JsonNode values = fields.path("keys");
        if (fields.hasNonNull("keys") && !values.isArray()) {
            throw new IOException("\"keys\" must be an array of strings");
        }
        if (values.isEmpty()) {
            throw new IOException("\"keys\" is required for prefetch");
        }
        if (values.size() > MAX_KEYS) {
            throw new IOException("\"keys\" must not contain more than " + MAX_KEYS + " keys");
        }
        List<ByteString> keys = new ArrayList<>();
        for (JsonNode value : values) {
            ByteString key = value.isTextual() ? ByteString.utf8(value.asText()) : ByteString.EMPTY;
            if (!Limits.isPurgeName(key)) {
                throw new IOException("\"keys\" contains an invalid key");
            }
            keys.add(key);
        }
        return keys;
    }
}
