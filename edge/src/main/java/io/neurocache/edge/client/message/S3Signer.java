package io.neurocache.edge.client.message;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.model.config.S3Access;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prepares requests for S3-compatible buckets, and signs them with AWS Signature Version 4.
 *
 * <p>Clients must only be able to read objects. This class therefore signs only GET and HEAD
 * requests that specify an object key, and it removes their query strings. Without these
 * restrictions, requests such as {@code /bucket/} or {@code ?acl} would expose private information
 * about the bucket.
 */
public final class S3Signer {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final String NO_BODY = hex(Sha256.of(""));

    /**
     * The request headers that a bucket receives. Others could change what it does. For example,
     * SeaweedFS checks the signature against {@code X-Forwarded-Host}.
     */
    private static final List<String> FORWARDED =
            List.of(
                    "Accept-Encoding",
                    "Access-Control-Request-Headers",
                    "Access-Control-Request-Method",
                    "CDN-Loop",
                    "If-Match",
                    "If-Modified-Since",
                    "If-None-Match",
                    "If-Range",
                    "If-Unmodified-Since",
                    "Origin",
                    "Range");

    private S3Signer() {}

    /**
     * Returns the request to send to a bucket. It is signed only if it reads an object and there
     * are credentials.
     *
     * @param head the request, with the authority and target that the bucket's server will receive
     * @param bucketPath the prefix of the target, either {@code /bucket} or {@code /bucket/prefix}
     * @param configured the fixed values of the route's {@code request-headers}
     */
    public static RequestHead sign(
            S3Access access, RequestHead head, String bucketPath, Fields configured, Instant now) {
        Fields.Builder fields =
                head.fields().without(line -> !Tokens.isAmong(line.name(), FORWARDED)).toBuilder()
                        .add("User-Agent", "NeuroCache")
                        .setAll(configured);
        int query = head.target().indexOf('?');
        String raw = query < 0 ? head.target() : head.target().substring(0, query);
        String path = encode(ESCAPE.matcher(raw).replaceAll(S3Signer::decode));
        if (access.isPublic() || !head.isRead() || !isObject(path, bucketPath)) {
            return head.withTarget(path).withFields(fields.build());
        }
        SortedMap<String, String> signed = new TreeMap<>();
        // Servers reject x-amz-* headers that the signature does not cover.
        configured
                .without(line -> !Tokens.lower(line.name()).startsWith("x-amz-"))
                .forEach((name, value) -> signed.put(Tokens.lower(name), value));
        signed.put("host", head.authority());
        signed.put("x-amz-content-sha256", NO_BODY);
        signed.put("x-amz-date", TIME.format(now));
        if (!access.sessionToken().isEmpty()) {
            signed.put("x-amz-security-token", access.sessionToken());
        }
        String authorization = authorization(access, head.method(), path, signed);
        signed.forEach((name, value) -> {
            if (!name.equals("host")) {
                fields.set(name, value);
            }
        });
        fields.set("Authorization", authorization);
        return head.withTarget(path).withFields(fields.build());
    }

    private static boolean isObject(String path, String bucketPath) {
        return path.startsWith(bucketPath + "/")
                && UrlPath.of(path.substring(bucketPath.length())).isFile();
    }

    /**
     * Returns the {@code Authorization} header value for a request that has no query string or
     * body.
     *
     * @param path the path exactly as it will be sent, encoded by {@link #encode}
     * @param signed the headers to sign, keyed by lowercase name. They must include {@code host}
     *     and {@code x-amz-date}.
     */
    static String authorization(
            S3Access access, String method, String path, SortedMap<String, String> signed) {
        String names = String.join(";", signed.keySet());
        StringBuilder request = new StringBuilder(method).append('\n').append(path).append("\n\n");
        signed.forEach((name, value) ->
                request.append(name).append(':').append(value.strip()).append('\n'));
        request.append('\n').append(names).append('\n').append(NO_BODY);

        String time = signed.getOrDefault("x-amz-date", "");
        String day = time.substring(0, "yyyyMMdd".length());
        String scope = day + "/" + access.region() + "/s3/aws4_request";
        String text =
                ALGORITHM + "\n" + time + "\n" + scope + "\n" + hex(Sha256.of(request.toString()));
        byte[] key = ("AWS4" + access.secretKey()).getBytes(StandardCharsets.UTF_8);
        for (String part : scope.split("/", -1)) {
            key = hmac(key, part);
        }
        return "%s Credential=%s/%s,SignedHeaders=%s,Signature=%s"
                .formatted(ALGORITHM, access.accessKey(), scope, names, hex(hmac(key, text)));
    }

    /**
     * Decodes a percent-encoded byte into a single character, quoted for use as a regex
     * replacement.
     */
    private static String decode(MatchResult escape) {
        return Matcher.quoteReplacement(
                Character.toString(HexFormat.fromHexDigits(escape.group(1))));
    }

    /**
     * Percent-encodes every byte except unreserved characters and slashes, as S3 does when it
     * computes signatures.
     */
    private static String encode(String path) {
        StringBuilder encoded = new StringBuilder(path.length() + 16);
        for (int i = 0; i < path.length(); i++) {
            char c = path.charAt(i);
            if (Tokens.isAlphanumericOr("-._~/", c)) {
                encoded.append(c);
            } else {
                encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits((byte) c));
            }
        }
        return encoded.toString();
    }

    private static byte[] hmac(byte[] key, String text) {
        return Sha256.newMac(key).doFinal(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
