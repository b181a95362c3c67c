package io.neurocache.cluster.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Frames;
import io.neurocache.raft.wire.WireException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestReaderTest {
    private static final ByteString ALPHA = ByteString.utf8("alpha");

    private static WireException rejected(String json) {
        return assertThrows(WireException.class, () -> ClusterText.request(json));
    }

    private static void rejected(ErrorCode code, long id, String json) {
        WireException e = rejected(json);
        assertEquals(code, e.code(), e.getMessage());
        assertEquals(id, e.id());
        assertFalse(e.isFramingLost());
    }

    @Test
    void readsPut() throws WireException {
        assertEquals(
                new KvRequest.Put(1, ALPHA, ByteString.utf8("123"), WriteId.NONE),
                ClusterText.request(
                        "{\"id\":1,\"op\":\"put\",\"key\":\"alpha\",\"value\":\"123\"}"));
    }

    @Test
    void writeMayHaveClientAndSeq() throws WireException {
        assertEquals(
                new KvRequest.Del(4, ALPHA, new WriteId("c1", 7)),
                ClusterText.request(
                        "{\"id\":4,\"op\":\"del\",\"key\":\"alpha\",\"client\":\"c1\",\"seq\":7}"));
    }

    @Test
    void readsAreLinearizableByDefault() throws WireException {
        assertEquals(
                new KvRequest.Get(2, ALPHA, Consistency.LINEARIZABLE),
                ClusterText.request("{\"id\":2,\"op\":\"get\",\"key\":\"alpha\"}"));
        assertEquals(
                new KvRequest.Get(3, ALPHA, Consistency.STALE),
                ClusterText.request(
                        "{\"id\":3,\"op\":\"get\",\"key\":\"alpha\",\"read\":\"stale\"}"));
    }

    @Test
    void expectNullMeansAbsent() throws WireException {
        assertEquals(
                new KvRequest.Cas(
                        5, ALPHA, new Content.Absent(), ByteString.utf8("124"), WriteId.NONE),
                ClusterText.request(
                        "{\"id\":5,\"op\":\"cas\",\"key\":\"alpha\",\"expect\":null,"
                                + "\"value\":\"124\"}"));
    }

    @Test
    void scanWithoutFieldsReadsAllKeys() throws WireException {
        assertEquals(
                new KvRequest.Scan(
                        6,
                        ByteString.EMPTY,
                        ByteString.EMPTY,
                        1000,
                        false,
                        Consistency.LINEARIZABLE),
                ClusterText.request("{\"id\":6,\"op\":\"scan\"}"));
    }

    @Test
    void readsBinaryValuesFromBase64() throws WireException {
        KvRequest.Put put =
                assertInstanceOf(
                        KvRequest.Put.class,
                        ClusterText.request(
                                "{\"id\":1,\"op\":\"put\",\"key\":\"alpha\",\"value\":\"/wA=\","
                                        + "\"encoding\":\"base64\"}"));

        assertEquals(ByteString.wrap(new byte[] {(byte) 0xFF, 0}), put.value());
        assertEquals(
                "{\"id\":1,\"op\":\"put\",\"key\":\"alpha\",\"value\":\"/wA=\","
                        + "\"encoding\":\"base64\"}",
                ClusterText.text(put));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"op\":\"get\",\"key\":\"alpha\",\"id\":2}",
                " { \"id\" : 2 , \"op\" : \"get\" , \"key\" : \"alpha\" } ",
                "{\n\t\"id\":2,\r\n\"op\":\"get\",\"key\":\"alpha\"}",
                "{\"id\":2,\"op\":\"get\",\"key\":\"\\u0061lph\\u0061\"}",
                "{\"\\u0069d\":2,\"op\":\"get\",\"key\":\"alpha\"}",
                "{\"id\":2,\"op\":\"get\",\"key\":\"alpha\",\"later\":{\"a\":[1,2,{}]}}",
                "{\"id\":2,\"op\":\"get\",\"key\":\"alpha\",\"later\":1,\"later\":2}",
                "{\"id\":2,\"op\":\"get\",\"key\":\"alpha\",\"limit\":\"of another op\"}",
                "{\"id\":2,\"op\":\"get\",\"key\":\"alpha\",\"x\":12345678901234567890123456789}",
            })
    void acceptsEquivalentJson(String json) throws WireException {
        assertEquals(
                new KvRequest.Get(2, ALPHA, Consistency.LINEARIZABLE), ClusterText.request(json));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "null",
                "[]",
                "[{\"id\":1}]",
                "1",
                "{",
                "{\"id\"",
                "{\"id\":}",
                "{,}",
                "{\"op\":\"get\"}",
                "{\"id\":\"1\",\"op\":\"get\",\"key\":\"a\"}",
                "{\"id\":1.0,\"op\":\"get\",\"key\":\"a\"}",
                "{\"id\":-1,\"op\":\"get\",\"key\":\"a\"}",
                "{\"id\":9223372036854775808,\"op\":\"get\",\"key\":\"a\"}",
                "{\"id\":null,\"op\":\"get\",\"key\":\"a\"}",
                "{\"id\":01,\"op\":\"get\",\"key\":\"a\"}",
                "\u0000{\u0000}",
                "{\u0000}\u0000",
                "\uFEFF{\"id\":1,\"op\":\"get\",\"key\":\"a\"}",
            })
    void missingIdIsReportedWithoutId(String json) {
        rejected(ErrorCode.INVALID_REQUEST, WireException.NO_ID, json);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"id\":7}",
                "{\"id\":7,\"op\":\"get\",\"key\":\"a\"",
                "{\"id\":7,\"op\":\"get\",\"key\":\"a\"}}",
                "{\"id\":7,\"op\":\"get\",\"key\":\"a\"}{}",
                "{\"id\":7,\"op\":\"get\",\"key\":\"a\",}",
                "{\"id\":7,\"op\":\"get\",\"key\":\"a\",\"x\":\"\\q\"}",
                "{\"id\":7,\"op\":\"get\",\"key\":\"a\tb\"}",
                "{\"id\":7,\"op\":\"GET\",\"key\":\"a\"}",
                "{\"id\":7,\"op\":7,\"key\":\"a\"}",
                "{\"id\":7,\"op\":\"get\"}",
                "{\"id\":7,\"op\":\"get\",\"key\":7}",
                "{\"id\":7,\"op\":\"get\",\"key\":[\"a\"]}",
                "{\"id\":7,\"op\":\"get\",\"key\":\"a\",\"key\":\"b\"}",
                "{\"id\":7,\"id\":8,\"op\":\"get\",\"key\":\"a\"}",
                "{\"id\":7,\"op\":\"get\",\"key\":\"a\",\"read\":\"dirty\"}",
                "{\"id\":7,\"op\":\"put\",\"key\":\"a\"}",
                "{\"id\":7,\"op\":\"put\",\"key\":\"a\",\"value\":1}",
                "{\"id\":7,\"op\":\"put\",\"key\":\"a\",\"value\":null}",
                "{\"id\":7,\"op\":\"put\",\"key\":\"a\",\"value\":\"\\ud800\"}",
                "{\"id\":7,\"op\":\"put\",\"key\":\"a\",\"value\":\"?\",\"encoding\":\"base64\"}",
                "{\"id\":7,\"op\":\"put\",\"key\":\"a\",\"value\":\"\",\"encoding\":\"hex\"}",
                "{\"id\":7,\"op\":\"put\",\"key\":\"a\",\"value\":\"\",\"client\":\"c\"}",
                "{\"id\":7,\"op\":\"put\",\"key\":\"a\",\"value\":\"\",\"seq\":1}",
                "{\"id\":7,\"op\":\"put\",\"key\":\"a\",\"value\":\"\",\"client\":\"\",\"seq\":1}",
                "{\"id\":7,\"op\":\"put\",\"key\":\"a\",\"value\":\"\",\"client\":\"c\",\"seq\":0}",
                "{\"id\":7,\"op\":\"cas\",\"key\":\"a\",\"value\":\"\"}",
                "{\"id\":7,\"op\":\"scan\",\"limit\":0}",
                "{\"id\":7,\"op\":\"scan\",\"limit\":10001}",
                "{\"id\":7,\"op\":\"scan\",\"limit\":\"5\"}",
                "{\"id\":7,\"op\":\"scan\",\"prefix\":null}",
                "{\"id\":7,\"op\":\"scan\",\"keysOnly\":1}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":0,\"raft\":\"h:1\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"h\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"h:0\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"h:65536\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"h h:1\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"h:1\",\"edge\":\"0.0.0.0:2\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"0.0.0.0:7000\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"[::]:7000\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"[::1:7000\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"::1:7000\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"[]:7000\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"[host]:7000\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"http://h:1\"}",
                "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\"a:1,b:1\"}",
                "{\"id\":7,\"op\":\"removeMember\",\"member\":4294967297}",
                "{\"id\":7,\"op\":\"transferLeader\",\"member\":\"1\"}",
            })
    void invalidRequestIsRejectedWithItsId(String json) {
        rejected(ErrorCode.INVALID_REQUEST, 7, json);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.3:1", "n_3.example.com:65535", "[::1]:7000", "[fe80::1%e0]:1"})
    void membersHaveNamesOrLiteralAddresses(String address) throws WireException {
        assertEquals(
                new MemberRequest.AddMember(7, 4, address, "", false),
                ClusterText.request(
                        "{\"id\":7,\"op\":\"addMember\",\"member\":4,\"raft\":\""
                                + address
                                + "\"}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a\\u0000", "a\\n", "\\u007f", "\\u009f", "\\ud800", "\\udc00a"})
    void keysMustBeUnicodeWithoutControlCharacters(String key) {
        rejected(ErrorCode.INVALID_KEY, 7, "{\"id\":7,\"op\":\"get\",\"key\":\"" + key + "\"}");
    }

    @Test
    void keysAreLimitedTo1024Bytes() throws WireException {
        String longest = "\u00e4".repeat(512);
        assertNotNull(ClusterText.request("{\"id\":7,\"op\":\"get\",\"key\":\"" + longest + "\"}"));
        rejected(
                ErrorCode.INVALID_KEY, 7, "{\"id\":7,\"op\":\"get\",\"key\":\"" + longest + "a\"}");
    }

    @ParameterizedTest
    @CsvSource({"x, 1048576", "\u00e4, 524288", "\\u0000, 1048576"})
    @Tag("long")
    void valuesAreLimitedTo1MiB(String piece, int pieces) throws WireException {
        String start = "{\"id\":7,\"op\":\"put\",\"key\":\"a\",\"value\":\"";
        String longest = piece.repeat(pieces);

        assertNotNull(ClusterText.request(start + longest + "\"}"));
        rejected(ErrorCode.TOO_LARGE, 7, start + longest + "y\"}");
    }

    @Test
    @Tag("long")
    void writesLeaveSpaceForTheReplicationFrame() throws WireException {
        String rest = "\"op\":\"put\",\"key\":\"a\",\"value\":\"1\",\"x\":\"";
        String padding = "p".repeat(Frames.MAX_COMMAND_BYTES);
        rejected(ErrorCode.TOO_LARGE, 7, "{\"id\":7," + rest + padding + "\"}");
        assertNotNull(
                ClusterText.request("{\"id\":7,\"op\":\"status\",\"x\":\"" + padding + "\"}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    "op":"fence"                                 | "member" is missing or null
                    "op":"readSnapshot","index":1                | "offset" is missing or null
                    "op":"pending","index":null                  | "index" is missing or null
                    "op":"pending","index":-1                    | "index" must be between 0 and 9223372036854775807, not -1
                    "op":"pending","index":1.5                   | "index" must be an integer
                    "op":"pending","index":"1"                   | "index" must be an integer
                    "op":"pending","index":""                    | "index" must be an integer
                    "op":"pending","index":1,"index":2           | duplicate field, or invalid JSON
                    "op":"fence","member":4294967297             | "member" is out of range
                    "op":"drain","member":1,"draining":1         | "draining" must be true or false
                    "op":"drain","member":1,"draining":null      | "draining" must be true or false
                    "op":"scan","read":"dirty"                   | "read" must be one of ["linearizable","stale"]
                    "op":"scan","read":1                         | "read" must be one of ["linearizable","stale"]
                    "op":"addMember","member":1,"raft":7         | "raft" must be a string
                    "op":"prefetch","keys":"a"                   | "keys" must be a list
                    "op":"prefetch","keys":[]                    | "keys" must contain between 1 and 1000 items, not 0
                    "op":"prefetch","keys":["a",1]               | an item of "keys" must be a string
                    "op":"prefetch","keys":["a"],"members":[null]| an item of "members" is missing or null
                    "op":"purge","all":false                     | "all" must be true
                    "op":"purge","tags":[null]                   | an item of "tags" is missing or null
                    "op":"purge","all":true,"prefix":"a"         | a purge requires exactly one of "keys", "prefix", "tags", "all"
                    "op":"purge"                                 | a purge requires exactly one of "keys", "prefix", "tags", "all"
                    "op":"announce","member":1,"edge":"h:1"      | "fingerprints" is missing or null
                    "op":"place","member":1,"applied":1,"placed":[["a",1,"0f",1,1]],"removed":[] | the hash must be 4 bytes long: 1
                    """)
    void errorsNameTheFieldAndAcceptedValues(String fields, String message) {
        WireException e = rejected("{\"id\":7," + fields + "}");

        assertEquals(message, e.getMessage());
        assertEquals(ErrorCode.INVALID_REQUEST, e.code());
        assertEquals(7, e.id());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a\\n", "\\ud800"})
    void namesOfPurgesAreCheckedLikeKeys(String name) {
        rejected(
                ErrorCode.INVALID_KEY,
                7,
                "{\"id\":7,\"op\":\"purge\",\"tags\":[\"" + name + "\"]}");
    }

    @Test
    void longListsAreRejectedBeforeTheyAreInMemory() {
        String keys = "\"a\",".repeat(3_000_000);

        WireException e = rejected("{\"id\":7,\"keys\":[" + keys + "\"a\"],\"op\":\"purge\"}");

        assertEquals("an object must not have more than 65536 names and values", e.getMessage());
    }

    @Test
    void nestingDepthIsLimited() throws WireException {
        String start = "{\"id\":7,\"op\":\"status\",\"x\":";
        assertNotNull(ClusterText.request(start + "[".repeat(31) + "]".repeat(31) + "}"));
        rejected(
                ErrorCode.INVALID_REQUEST,
                7,
                start + "[".repeat(1_000_000) + "]".repeat(1_000_000) + "}");
    }

    @Test
    void invalidUtf8IsRejected() {
        // An overlong encoding of a slash, which lenient decoders accept.
        byte[] frame = "{\"id\":7,\"op\":\"get\",\"key\":\"a..b\"}".getBytes(UTF_8);
        int dots = new String(frame, UTF_8).indexOf("..");
        frame[dots] = (byte) 0xC0;
        frame[dots + 1] = (byte) 0xAF;

        WireException e =
                assertThrows(
                        WireException.class,
                        () -> new RequestReader().read(frame, 0, frame.length));
        assertEquals(ErrorCode.INVALID_REQUEST, e.code());
    }

    @Test
    void invalidUtf8IsRejectedInIgnoredFields() {
        byte[] frame = "{\"id\":7,\"op\":\"get\",\"key\":\"a\",\"client\":\"?c\"}".getBytes(UTF_8);
        frame[new String(frame, UTF_8).indexOf('?')] = (byte) 0xC3;

        assertThrows(WireException.class, () -> new RequestReader().read(frame, 0, frame.length));
    }

    @Test
    void keyAndValueAreSlicesOfTheFrame() throws WireException {
        byte[] frame =
                "  {\"id\":1,\"op\":\"put\",\"key\":\"alpha\",\"value\":\"123\"}  ".getBytes(UTF_8);
        Request request = new RequestReader().read(frame, 2, frame.length - 4);
        KvRequest.Put put = assertInstanceOf(KvRequest.Put.class, request);
        assertEquals(ByteString.utf8("alpha"), put.key());
        assertEquals(ByteString.utf8("123"), put.value());
        assertSame(frame, put.key().backing());
        assertSame(frame, put.value().backing());
    }
}
