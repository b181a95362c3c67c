package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterOperationTest {
    private static Request read(String body) throws IOException {
        return ClusterOperation.read(body.getBytes(UTF_8)).apply(5);
    }

    @Test
    void convertsEachOperationToARequest() throws IOException {
        assertEquals(
                new MemberRequest.TransferLeader(5, 2),
                read("{\"op\":\"transfer-leader\",\"id\":2}"));
        assertEquals(new MemberRequest.PromoteMember(5, 2), read("{\"id\":2,\"op\":\"promote\"}"));
        assertEquals(new MemberRequest.RemoveMember(5, 2), read("{\"op\":\"remove\",\"id\":2}"));
        assertEquals(new ServerRequest.Snapshot(5), read(" {\"op\":\"snapshot\"}\n"));
        assertEquals(
                new EdgeRequest.Prefetch(
                        5, List.of(ByteString.utf8("a"), ByteString.utf8("größer")), List.of()),
                read("{\"op\":\"prefetch\",\"keys\":[\"a\",\"größer\"]}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "``|the body must be a single JSON object",
                "[]|the body must be a single JSON object",
                "null|the body must be a single JSON object",
                "{\"op\":\"snapshot\"|the body must be a single JSON object",
                "{\"op\":\"snapshot\"} x|the body must be a single JSON object",
                "{\"op\":\"snapshot\"}{\"op\":\"remove\",\"id\":1}|the body must be a single JSON"
                        + " object",
                "{\"op\":\"remove\",\"id\":[1]}|\"id\" must be the id of a member",
                "{op:\"snapshot\"}|the body must be a single JSON object",
                "{}|\"op\" must be",
                "{\"op\":\"format-disk\"}|\"op\" must be",
                "{\"op\":7}|\"op\" must be",
                "{\"op\":\"snapshot\",\"force\":true}|unknown field \"force\"; accepted: op, id,"
                        + " keys",
                "{\"op\":\"remove\"}|\"id\" must be the id of a member",
                "{\"op\":\"remove\",\"id\":0}|\"id\" must be the id of a member",
                "{\"op\":\"remove\",\"id\":-1}|\"id\" must be the id of a member",
                "{\"op\":\"remove\",\"id\":\"2\"}|\"id\" must be the id of a member",
                "{\"op\":\"remove\",\"id\":2.5}|\"id\" must be the id of a member",
                "{\"op\":\"remove\",\"id\":2147483648}|\"id\" must be the id of a member",
                "{\"op\":\"remove\",\"id\":99999999999999999999}|\"id\" must be the id of a member",
                "{\"op\":\"prefetch\"}|\"keys\" is required for prefetch",
                "{\"op\":\"prefetch\",\"keys\":[]}|\"keys\" is required for prefetch",
                "{\"op\":\"prefetch\",\"keys\":\"a\"}|\"keys\" must be an array of strings",
                "{\"op\":\"prefetch\",\"keys\":[7]}|\"keys\" contains an invalid key",
                "{\"op\":\"prefetch\",\"keys\":[\"\"]}|\"keys\" contains an invalid key",
            })
    void rejectsAnInvalidRequestWithAReason(String body, String reason) {
        IOException exception = assertThrows(IOException.class, () -> read(body));
        assertTrue(
                String.valueOf(exception.getMessage()).startsWith(reason), exception::getMessage);
    }

    @Test
    void limitsTheNumberOfKeys() throws IOException {
        read(prefetch(256));
        IOException exception = assertThrows(IOException.class, () -> read(prefetch(257)));
        assertEquals("\"keys\" must not contain more than 256 keys", exception.getMessage());
    }

    private static String prefetch(int keys) {
        String all =
                IntStream.range(0, keys)
                        .mapToObj(i -> "\"k" + i + "\"")
                        .collect(Collectors.joining(","));
        return "{\"op\":\"prefetch\",\"keys\":[" + all + "]}";
    }
}
