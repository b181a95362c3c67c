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
 * Decides which responses the node compresses, and computes the headers of the compressed copies.
 *
 * <p>A compressed copy is a different representation of the resource, so it needs its own strong
 * entity tag. That tag is formed by appending the content coding to the origin's tag, as in {@code
 * "abc~br"}. A response that is compressed on the fly gets the weak tag {@code W/"abc~gzip"},
 * because its bytes depend on how the body arrived. The suffix shows that the origin's tag was
 * strong.
 */
public final class CompressionRules {
    /**
     * The size of the smallest body that is compressed. Compressing a smaller body would not save
     * any packets.
     */
    public static final int MIN_BYTES = 1024;

    /**
     * The size of the largest body that is compressed in one piece, which takes about ten seconds.
     * A response that is stored in slices can have any size.
     */
    public static final int MAX_BYTES = 256 << 20;

    /**
     * The size of the largest body that gets Brotli copies and deltas. For a body in gzip, the
     * limit also applies to the decoded size.
     */
    public static final int MAX_SMALL_BYTES = 8 << 20;

    private static final String ACCEPT_ENCODING = "Accept-Encoding";
    private static final String AVAILABLE_DICTIONARY = "Available-Dictionary";

    /**
     * The media types that compress well, in addition to text types and types that end in {@code
     * +json} or {@code +xml}.
     */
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

    /**
     * The digest and signature headers that describe the exact bytes. Trailer is included because
     * it may announce a digest or signature.
     */
    static final List<String> INTEGRITY_HEADERS =
            List.of(
                    "Content-Digest",
                    "Content-MD5",
                    "Digest",
                    "Repr-Digest",
                    "Signature",
                    "Trailer",
                    "Unencoded-Digest");

    /** The media types of files that are meant to stay compressed, such as {@code .tar.gz}. */
    private static final Pattern ARCHIVE =
            Pattern.compile("(?i)application/(x-)?(gzip|g?tar|tgz|compressed)");

    private static final String GZIP_SUFFIX = "~gzip\"";

    /** Matches the tag of a response that was compressed on the fly. */
    private static final Pattern ON_THE_FLY_TAG = Pattern.compile("W/(\"[^\"]*)" + GZIP_SUFFIX);

    private static final Pattern SUFFIX = Pattern.compile("~(br|gzip|dcb-[0-9a-f]{16})\"");

    private CompressionRules() {}

    /**
     * Returns whether a response gets compressed copies when it is stored in one piece. A body in
     * gzip qualifies too, because the node can decode it.
     *
     * @param length the length of the body in bytes, or -1 if it is unknown
     */
    public static boolean getsCopies(ResponseHead head, long length) {
        return (length < 0 || isWorthwhile(length))
                && (needsDecoding(head.fields())
                        ? length <= MAX_SMALL_BYTES && hasCompressibleContent(head)
                        : isCompressible(head));
    }

    /**
     * Returns whether a response may be compressed as it is. It must have status 200 or 404 and a
     * compressible media type, must not already be encoded, and must not specify {@code
     * no-transform}.
     */
    public static boolean isCompressible(ResponseHead head) {
        return !head.fields().contains("Content-Encoding") && hasCompressibleContent(head);
    }

    private static boolean hasCompressibleContent(ResponseHead head) {
        return (head.status() == 200 || head.status() == 404)
                && isCompressible(head.fields().first("Content-Type"))
                && allowsTransform(head.fields());
    }

    /**
     * Returns whether a response changes so rarely that the slowest Brotli setting is worthwhile.
     * That is true of static files. Pages are left out even in a directory, because a site has
     * thousands of them, and a crawler requests each one again.
     */
    public static boolean deservesBestBrotli(String key, ResponseHead head) {
        return head.status() == 200 && StaticFiles.isStatic(key, head.fields());
    }

    /** Returns whether the headers of a request or response lack {@code no-transform}. */
    public static boolean allowsTransform(Fields fields) {
        return !Tokens.has(fields, "Cache-Control", "no-transform");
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
     * Returns whether a pass-through response may be compressed on the fly. Responses with a digest
     * are excluded, because S3 and registry clients check it against the content. Event streams are
     * also excluded, because their messages are too short to benefit.
     *
     * @param length the length of the body in bytes, or -1 if it is unknown
     */
    public static boolean isCompressibleInPassing(Fields request, ResponseHead head, long length) {
        Fields fields = head.fields();
        return (length < 0 || isWorthwhile(length))
                && isCompressible(head)
                && !Storability.isStream(fields)
                && INTEGRITY_HEADERS.stream().noneMatch(fields::contains)
                && AcceptEncoding.weight(request, ContentCoding.GZIP.token()) > 0
                && allowsTransform(request);
    }

    /**
     * Returns whether a request may have been triggered by another site. That site could infer
     * secrets from the length of a compressed response (the BREACH attack).
     *
     * <p>Old browsers do not send Sec-Fetch-Site, so an https request from a browser is assumed to
     * be cross-site if that header is missing. Plain http requests never have the header, but are
     * allowed because their responses are not confidential anyway.
     */
    public static boolean mayBeCrossSite(Fields request, String scheme) {
        String site = request.combined("Sec-Fetch-Site");
        String agent = request.first("User-Agent");
        return site == null
                ? scheme.equals("https") && agent != null && agent.startsWith("Mozilla/")
                : !site.equals("same-origin") && !site.equals("none");
    }

    /** Returns the headers for a response that is compressed with gzip on the fly. */
    public static Fields ofOnTheFly(Fields fields) {
        Fields varying = withVary(fields, ACCEPT_ENCODING);
        return withWeakTag(ofCopy(varying, ContentCoding.GZIP, DictionaryRules.NONE)).toBuilder()
                .remove("Content-Length")
                .build();
    }

    /**
     * Returns the headers of a 304 for the given request. A client whose response was compressed on
     * the fly gets its weak tag back, because it could use a strong tag to request a range of other
     * bytes than it has.
     */
    public static Fields ofNotModified(Fields request, Fields response) {
        String tag = response.first("ETag");
        return tag != null
                        && EntityTags.anyMatch(
                                request, "If-None-Match", tag, CompressionRules::isOnTheFlyTag)
                ? Conditional.notModifiedFields(ofOnTheFly(response))
                : response;
    }

    /** Returns whether a response has an entity tag that identifies its exact bytes. */
    public static boolean hasStrongTag(Fields fields) {
        String tag = fields.first("ETag");
        return tag != null && !EntityTags.isWeak(tag);
    }

    /** Returns the same headers with a weak entity tag in place of a strong one. */
    public static Fields withWeakTag(Fields fields) {
        return hasStrongTag(fields)
                ? fields.toBuilder().set("ETag", "W/" + fields.first("ETag")).build()
                : fields;
    }

    /** Returns whether a body length is between {@link #MIN_BYTES} and {@link #MAX_BYTES}. */
    public static boolean isWorthwhile(long length) {
        return length >= MIN_BYTES && length <= MAX_BYTES;
    }

    /**
     * Returns the headers for the uncompressed version of a compressible response. Vary is extended
     * with the request headers that select a compressed copy.
     */
    public static Fields ofOriginal(Fields fields) {
        Fields varying = withVary(fields, ACCEPT_ENCODING);
        return DictionaryRules.mayVary(fields) ? withVary(varying, AVAILABLE_DICTIONARY) : varying;
    }

    /** Adds a header name to a response's Vary header, unless it is already listed. */
    public static Fields withVary(Fields fields, String name) {
        List<String> vary = Tokens.list(fields, "Vary");
        if (vary.stream().anyMatch(name::equalsIgnoreCase)) {
            return fields;
        }
        vary.add(name);
        return fields.toBuilder().set("Vary", String.join(", ", vary)).build();
    }

    /**
     * Returns the headers for a compressed copy. Digests and Accept-Ranges are removed, because
     * digests and byte ranges always refer to the original body.
     *
     * @param original the headers returned by {@link #ofOriginal}
     * @param dictionary the ID of the compression dictionary, or {@link DictionaryRules#NONE}
     */
    public static Fields ofCopy(Fields original, ContentCoding coding, long dictionary) {
        Fields varying =
                switch (coding) {
                    case BROTLI, GZIP -> original;
                    case DICTIONARY -> withVary(original, AVAILABLE_DICTIONARY);
                    case AVIF -> ofImage(original);
                };
        Fields.Builder fields =
                coding == ContentCoding.AVIF
                        ? withoutByteFields(varying).set("Content-Type", ImageRules.AVIF)
                        : withoutByteFields(varying).set("Content-Encoding", coding.token());
        String tag = original.first("ETag");
        return (tag == null ? fields : fields.set("ETag", tagOfCopy(tag, coding, dictionary)))
                .build();
    }

    /** Returns the headers for the original of an image that has an AVIF copy. */
    public static Fields ofImage(Fields fields) {
        return withVary(fields, "Accept");
    }

    /** Removes the headers that are valid only for the exact bytes that the origin sent. */
    private static Fields.Builder withoutByteFields(Fields fields) {
        return fields.toBuilder()
                .remove("Accept-Ranges")
                .remove("Content-Digest")
                .remove("Content-MD5")
                .remove("Digest")
                .remove("Repr-Digest");
    }

    /**
     * Returns whether a response must be decoded for a client for which the node {@linkplain
     * AcceptEncoding#addsGzip added gzip}. This also applies under {@code no-transform}, because
     * the node only undoes what it requested. Archives are left alone, because some servers label
     * them as encoded regardless of the request.
     */
    public static boolean needsDecoding(Fields response) {
        String coding = response.combined("Content-Encoding");
        String type = response.first("Content-Type");
        return AcceptEncoding.GZIP.equalsIgnoreCase(coding)
                && (type == null || !ARCHIVE.matcher(type).lookingAt());
    }

    /**
     * Returns the headers for a decoded response. Its entity tag is weak, so that it still
     * validates the response but never selects a range.
     */
    public static Fields ofDecoded(Fields encoded) {
        return withoutByteFields(withVary(withWeakTag(encoded), ACCEPT_ENCODING))
                .remove("Content-Encoding")
                .remove("Content-Length")
                .remove("Trailer")
                .build();
    }

    /**
     * Returns the entity tag for a compressed copy. A weak tag is left unchanged, because it
     * identifies the content rather than its exact bytes. A converted image has other content.
     */
    private static String tagOfCopy(String tag, ContentCoding coding, long dictionary) {
        if ((EntityTags.isWeak(tag) && coding != ContentCoding.AVIF) || !tag.endsWith("\"")) {
            return tag;
        }
        String id =
                dictionary == DictionaryRules.NONE
                        ? ""
                        : "-" + HexFormat.of().toHexDigits(dictionary);
        return tag.substring(0, tag.length() - 1) + "~" + coding.token() + id + "\"";
    }

    /**
     * Restores the origin's entity tags in the headers of a request that is forwarded. Otherwise, a
     * write whose {@code If-Match} tag came from a compressed response would always fail, and a
     * response that was compressed on the fly would never be confirmed with a 304.
     */
    public static Fields toOrigin(Fields request) {
        Fields restored = replace(request, "If-None-Match", ON_THE_FLY_TAG, "$1\"");
        restored = replace(restored, "If-Match", ON_THE_FLY_TAG, "$1\"");
        return replace(restored, "If-Match", SUFFIX, "\"");
    }

    private static Fields replace(Fields request, String name, Pattern part, String replacement) {
        String tags = request.combined(name);
        if (tags == null || tags.indexOf('~') < 0) {
            return request;
        }
        String replaced = part.matcher(tags).replaceAll(replacement);
        return replaced.equals(tags) ? request : request.toBuilder().set(name, replaced).build();
    }

    /**
     * Returns the headers from which to compute the Vary key of a response. If the origin did not
     * compress although it was asked to, or if the media type does not compress well, the encoding
     * headers are removed from Vary. The response can then serve requests with and without a range.
     * Available-Dictionary is also removed for gzip, because a peer has added it for its deltas.
     */
    public static Fields selecting(Fields response, Fields request) {
        List<String> vary = Tokens.list(response, "Vary");
        boolean mayHaveEncoding =
                response.contains("Content-Encoding")
                        || (AcceptEncoding.toOrigin(request).equals(AcceptEncoding.UNENCODED)
                                && isCompressible(response.first("Content-Type")));
        boolean isWithoutDictionary = !mayHaveEncoding || needsDecoding(response);
        if (!vary.removeIf(
                name ->
                        (!mayHaveEncoding && name.equalsIgnoreCase(ACCEPT_ENCODING))
                                || (isWithoutDictionary
                                        && name.equalsIgnoreCase(AVAILABLE_DICTIONARY)))) {
            return response;
        }
        Fields.Builder fields = response.toBuilder().remove("Vary");
        return (vary.isEmpty() ? fields : fields.add("Vary", String.join(", ", vary))).build();
    }

    /**
     * Returns whether the request's If-None-Match header shows that the client already has this
     * response.
     */
    public static boolean isKnown(Fields request, Fields response) {
        String tag = response.first("ETag");
        return tag != null
                && EntityTags.anyMatch(request, "If-None-Match", tag, CompressionRules::validates);
    }

    /**
     * Returns whether a tag from {@code If-None-Match} stands for a response with the given tag.
     */
    static boolean validates(String listed, String tag) {
        return EntityTags.weakMatch(listed, tag) || isOnTheFlyTag(listed, tag);
    }

    private static boolean isOnTheFlyTag(String listed, String tag) {
        return listed.endsWith(GZIP_SUFFIX)
                && listed.equals("W/" + tagOfCopy(tag, ContentCoding.GZIP, DictionaryRules.NONE));
    }
}
