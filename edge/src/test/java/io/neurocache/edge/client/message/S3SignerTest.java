package io.neurocache.edge.client.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.S3Access;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class S3SignerTest {
    /** The credentials of the examples in Amazon's documentation. */
    private static final S3Access ACCESS =
            new S3Access(
                    "us-east-1",
                    "AKIAIOSFODNN7EXAMPLE",
                    "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY",
                    "");

    private static final Instant TIME = Instant.parse("2013-05-24T00:00:00Z");

    private static RequestHead signed(String method, String target, String... fields) {
        RequestHead head =
                new RequestHead(method, "https", "s3.example", target, Fields.of(fields));
        return S3Signer.sign(ACCESS, head, "/bucket", Fields.EMPTY, TIME);
    }

    /** The example "GET Object" of the Amazon S3 API reference. */
    @Test
    void signsAsDocumented() {
        Map<String, String> fields =
                Map.of(
                        "host",
                        "examplebucket.s3.amazonaws.com",
                        "range",
                        "bytes=0-9",
                        "x-amz-content-sha256",
                        "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
                        "x-amz-date",
                        "20130524T000000Z");
        assertEquals(
                "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/"
                        + "aws4_request,SignedHeaders=host;range;x-amz-content-sha256;x-amz-date,"
                        + "Signature="
                        + "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41",
                S3Signer.authorization(ACCESS, "GET", "/test.txt", new TreeMap<>(fields)));
    }

    @Test
    void replacesClientAuthAndAmzHeaders() {
        RequestHead head =
                signed(
                        "GET",
                        "/bucket/a",
                        "Authorization",
                        "Basic x",
                        "X-Amz-Acl",
                        "y",
                        "Range",
                        "z");
        assertEquals(1, head.fields().count("Authorization"));
        String authorization = String.valueOf(head.fields().first("Authorization"));
        assertThat(authorization).startsWith("AWS4-HMAC-SHA256 ");
        assertNull(head.fields().first("X-Amz-Acl"));
        assertEquals("z", head.fields().first("Range"));
    }

    /** The server computes the signature for the path in this form. */
    @ParameterizedTest
    @CsvSource({
        "/bucket/a b, /bucket/a%20b",
        "/bucket/a%2fb%7e?v=3, /bucket/a/b~",
        "/bucket/a+(1)%, /bucket/a%2B%281%29%25",
        "/bucket/%c3%A9, /bucket/%C3%A9",
        "/bucket/\u00c3\u00a9, /bucket/%C3%A9",
    })
    void sendsThePathAsItIsSigned(String target, String sent) {
        assertEquals(sent, signed("GET", target).target());
    }

    /** These requests would list the bucket, reveal its settings or escape from it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "/bucket",
                "/bucket/",
                "/bucket/?list-type=2",
                "/bucket//",
                "/bucket/.",
                "/bucket/%2e%2e/other/a",
                "/bucket/a/..",
                "/bucket/a/../..",
                "/other/a",
            })
    void doesNotSignAnythingButObjects(String target) {
        assertThat(signed("GET", target).fields().first("Authorization")).isNull();
    }

    @Test
    void doesNotSignWritesNorSubresources() {
        assertThat(signed("PUT", "/bucket/a").fields().first("Authorization")).isNull();
        assertThat(signed("DELETE", "/bucket/a").fields().first("Authorization")).isNull();
        assertEquals("/bucket/a", signed("GET", "/bucket/a?acl").target());
    }

    @Test
    void signsTheRoutesOwnAmzHeaders() {
        var head = new RequestHead("GET", "https", "s3.example", "/bucket/a", Fields.EMPTY);
        Fields sent =
                S3Signer.sign(
                                ACCESS,
                                head,
                                "/bucket",
                                Fields.of("X-Amz-Request-Payer", "requester"),
                                TIME)
                        .fields();
        assertThat(sent.all("x-amz-request-payer")).containsExactly("requester");
        assertThat(sent.first("Authorization")).contains(";x-amz-request-payer,");
    }

    @Test
    void aPublicBucketGetsNeitherCredentialsNorAQuery() {
        var head =
                new RequestHead(
                        "GET",
                        "https",
                        "s3.example",
                        "/bucket/a?acl",
                        Fields.of("Authorization", "x"));
        RequestHead sent =
                S3Signer.sign(
                        new S3Access("auto", "", "", ""), head, "/bucket", Fields.EMPTY, TIME);
        assertEquals("/bucket/a", sent.target());
        assertNull(sent.fields().first("Authorization"));
    }

    @Test
    void credentialsAreNotPrinted() {
        assertEquals("S3 in us-east-1", ACCESS.toString());
    }
}
