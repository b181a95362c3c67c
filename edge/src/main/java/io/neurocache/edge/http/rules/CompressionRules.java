package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.AcceptEncoding;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Which stored responses get compressed copies, and the fields of these copies.
 *
 * <p>A copy is another representation of the same resource, so it has a strong entity tag of its
 * own: the origin's with the coding at the end, such as {@code "abc~br"}.
 */
public final class CompressionRules {
    /** A smaller body and its copy take the same number of packets. */
    public static final int MIN_BYTES = 1024;

    /** Compressing the longest body takes about half a second. */
    public static final int MAX_BYTES = 10 << 20;

    private static final String ACCEPT_ENCODING = "Accept-Encoding";
    private static final String AVAILABLE_DICTIONARY = "Available-Dictionary";

    /** Formats that are not compressed themselves, besides text, JSON and XML. */
    private static final Set<String> TYPES =
            Set.of(
                    "application/javascript",
                    "application/json",
                    "application/vnd.ms-fontobject",
                    "application/wasm",
                    "application/x-javascript",
                    "application/xml",
                    "font/otf",
                    "font/ttf",
                    "image/bmp",
                    "image/vnd.microsoft.icon",
                    "image/x-icon");

    /** Fields that compression would make wrong, or that announce such fields. */
    private static final List<String> PROOFS =
            List.of(
                    "Content-Digest",
                    "Content-MD5",
                    "Digest",
                    "Repr-Digest",
                    "Signature",
                    "Trailer");

    private static final Pattern SUFFIX = Pattern.compile("~(br|gzip|dcb-[0-9a-f]{16})\"");

    private CompressionRules() {}

    /**
     * Returns whether a response may have compressed copies: it is text or similar, not encoded
     * already, and its origin does not forbid to transform it.
     */
    public static boolean isCompressible(ResponseHead head) {
        Fields fields = head.fields();
        return (head.status() == 200 || head.status() == 404)
                && !fields.contains("Content-Encoding")
                && isCompressible(fields.first("Content-Type"))
                && !Tokens.has(fields, "Cache-Control", "no-transform");
    }

    private static boolean isCompressible(@Nullable String contentType) {
        if (contentType == null) {
            return false;
        }
        int semicolon = contentType.indexOf(';');
        String type =
                Tokens.lower(
                        Tokens.trim(
                                semicolon < 0 ? contentType : contentType.substring(0, semicolon)));
        return type.startsWith("text/")
                || type.endsWith("+json")
                || type.endsWith("+xml")
                || TYPES.contains(type);
    }

    /**
     * Returns whether a response for one client may be compressed as it passes. Clients of WebDAV,
     * S3 and registries compare strong tags and digests with those of the content. Events are too
     * short.
     *
     * @param length of the body; -1 if it is unknown
     */
    public static boolean isCompressibleInPassing(Fields request, ResponseHead head, long length) {
        Fields fields = head.fields();
        String tag = fields.first("ETag");
        return (tag == null || EntityTags.isWeak(tag))
                && (length < 0 || isWorthwhile(length))
                && isCompressible(head)
                && !Storability.isStream(fields)
                && PROOFS.stream().noneMatch(fields::contains)
                && AcceptEncoding.weight(request, ContentCoding.GZIP.token()) > 0
                && !Tokens.has(request, "Cache-Control", "no-transform");
    }

    /**
     * Returns whether another site may have made a browser send a request. It could then guess
     * secrets in a compressed response from its length (BREACH). Old browsers do not say who caused
     * a request, nor does any without https, where nothing is secret.
     */
    public static boolean mayBeCrossSite(Fields request, String scheme) {
        String site = request.combined("Sec-Fetch-Site");
        String agent = request.first("User-Agent");
        return site == null
                ? scheme.equals("https") && agent != null && agent.startsWith("Mozilla/")
                : !site.equals("same-origin") && !site.equals("none");
    }

    /** Returns the fields of a response that is compressed as it passes. */
    public static Fields ofPassing(Fields fields) {
        return ofCopy(withVary(fields, ACCEPT_ENCODING), ContentCoding.GZIP, DictionaryRules.NONE)
                .toBuilder()
                .remove("Content-Length")
                .build();
    }

    /** Returns whether a body is worth compressing, and not too long for it. */
    public static boolean isWorthwhile(long length) {
        return length >= MIN_BYTES && length <= MAX_BYTES;
    }

    /** Returns the fields of a response that has or will have copies. */
    public static Fields ofOriginal(Fields fields) {
        Fields varying = withVary(fields, ACCEPT_ENCODING);
        return DictionaryRules.mayVary(fields) ? withVary(varying, AVAILABLE_DICTIONARY) : varying;
    }

    /** Returns the fields of a response with another name in Vary. */
    static Fields withVary(Fields fields, String name) {
        List<String> vary = Tokens.list(fields, "Vary");
        if (vary.stream().anyMatch(name::equalsIgnoreCase)) {
            return fields;
        }
        vary.add(name);
        return fields.toBuilder().set("Vary", String.join(", ", vary)).build();
    }

    /**
     * Returns the fields of a copy. Digests of the original do not apply to it. Ranges always refer
     * to the original.
     *
     * @param original the result of {@link #ofOriginal}
     * @param dictionary the ID of its dictionary, or {@link DictionaryRules#NONE}
     */
    public static Fields ofCopy(Fields original, ContentCoding coding, long dictionary) {
        Fields.Builder fields =
                original.toBuilder()
                        .remove("Accept-Ranges")
                        .remove("Content-Digest")
                        .remove("Content-MD5")
                        .remove("Digest")
                        .remove("Repr-Digest")
                        .add("Content-Encoding", coding.token());
        String tag = original.first("ETag");
        return (tag == null ? fields : fields.set("ETag", tagOfCopy(tag, coding, dictionary)))
                .build();
    }

    /** Returns the tag of a copy. A weak one stays, because it identifies the content. */
    private static String tagOfCopy(String tag, ContentCoding coding, long dictionary) {
        if (EntityTags.isWeak(tag) || !tag.endsWith("\"")) {
            return tag;
        }
        String id =
                dictionary == DictionaryRules.NONE
                        ? ""
                        : "-" + HexFormat.of().toHexDigits(dictionary);
        return tag.substring(0, tag.length() - 1) + "~" + coding.token() + id + "\"";
    }

    /**
     * Returns entity tags as the origin knows them. Without this, a write that depends on a
     * compressed response ({@code If-Match}) would always fail.
     */
    public static String ofOrigin(String tags) {
        return tags.indexOf('~') < 0 ? tags : SUFFIX.matcher(tags).replaceAll("\"");
    }

    /**
     * Returns the fields by which to select a new response. If the client accepts gzip and the
     * origin sent none, the response is for all clients, because the edge compresses it.
     */
    public static Fields selecting(Fields response, Fields request) {
        List<String> vary = Tokens.list(response, "Vary");
        if (AcceptEncoding.weight(request, ContentCoding.GZIP.token()) <= 0
                || !vary.removeIf(name ->
                        name.equalsIgnoreCase(ACCEPT_ENCODING)
                                || name.equalsIgnoreCase(AVAILABLE_DICTIONARY))) {
            return response;
        }
        Fields.Builder fields = response.toBuilder().remove("Vary");
        return (vary.isEmpty() ? fields : fields.add("Vary", String.join(", ", vary))).build();
    }

    /** Returns whether a client that revalidates its copy has the response with these fields. */
    public static boolean isKnown(Fields request, Fields response) {
        String tag = response.first("ETag");
        return tag != null
                && EntityTags.anyMatch(request, "If-None-Match", tag, EntityTags::weakMatch);
    }
}
