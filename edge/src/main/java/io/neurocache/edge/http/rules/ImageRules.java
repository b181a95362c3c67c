package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ImageAccept;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.List;
import java.util.Set;

/**
 * Decides which images the node converts to AVIF, and which requests get the converted copy.
 *
 * <p>The conversion is lossy, so the copy is only for a browser that is about to display the image.
 * Every other client may rely on the exact bytes.
 */
public final class ImageRules {
    /** The media type of a converted copy. */
    public static final String AVIF = "image/avif";

    /** The size of the smallest image that is converted. A smaller one would save no packets. */
    public static final int MIN_BYTES = 2048;

    /** The size of the largest image that is converted. */
    public static final int MAX_BYTES = 8 << 20;

    /** The most pixels of an image that is converted. Each million needs about 50 MiB. */
    public static final int MAX_PIXELS = 8 << 20;

    private static final Set<String> TYPES = Set.of("image/jpeg", "image/png");

    /** A range refers to the original, and a cache in front of the node may ignore Vary. */
    private static final List<String> NEED_ORIGINAL = List.of("Range", "Via", "CDN-Loop");

    private ImageRules() {}

    /**
     * Returns whether the headers of a response allow converting it.
     *
     * @param length the length of the body in bytes
     */
    public static boolean isConvertible(ResponseHead head, long length) {
        Fields fields = head.fields();
        String disposition = fields.combined("Content-Disposition");
        return head.status() == 200
                && length >= MIN_BYTES
                && length <= MAX_BYTES
                && TYPES.contains(MediaTypes.of(fields))
                && fields.count("Content-Type") == 1
                && (disposition == null || isInline(disposition))
                && !fields.contains("Content-Encoding")
                && !fields.containsAny(CompressionRules.INTEGRITY_HEADERS)
                && CompressionRules.allowsTransform(fields);
    }

    /**
     * Returns whether a file is a JPEG or PNG image of a permitted size that would look the same as
     * AVIF. This reads only the file's structure, and decodes nothing.
     */
    public static boolean isConvertible(byte[] file) {
        return file.length <= MAX_BYTES && ImageStructure.isPlain(file);
    }

    /**
     * Returns whether a request may get the copy. Check this before If-None-Match, because a script
     * that fetches the image offers the tag of the copy that the browser has displayed.
     */
    public static boolean mayGetCopy(Fields request) {
        // Navigations list AVIF too, but they may end in a download.
        return "image".equals(request.combined("Sec-Fetch-Dest"))
                && !request.containsAny(NEED_ORIGINAL)
                && acceptsAvif(request)
                && CompressionRules.allowsTransform(request);
    }

    /** Wildcards do not count, because browsers without AVIF send them too. */
    private static boolean acceptsAvif(Fields request) {
        String accept = request.combined("Accept");
        return accept != null && ImageAccept.lists(accept, AVIF);
    }

    private static boolean isInline(String disposition) {
        int end = Tokens.indexOf(disposition, ';', 0, disposition.length());
        return Tokens.trim(disposition.substring(0, end)).equalsIgnoreCase("inline");
    }

    /**
     * Returns the headers from which those of the copy are derived. An image without a usable
     * entity tag gets one, because a date cannot tell the copy from the original in a revalidation.
     *
     * @param checksum the checksum of the original's bytes
     */
    public static Fields withTag(Fields original, int checksum) {
        String tag = original.first("ETag");
        return tag != null && tag.endsWith("\"")
                ? original
                : original.toBuilder()
                        .set("ETag", "W/\"" + Integer.toHexString(checksum) + "\"")
                        .build();
    }
}
