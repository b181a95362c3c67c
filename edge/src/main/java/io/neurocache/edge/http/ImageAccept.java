package io.neurocache.edge.http;

/**
 * Normalizes the Accept header that browsers send for images. Every browser lists the same formats
 * in a different way, so an origin that varies on Accept would otherwise convert each image once
 * per browser. The parser does not allocate, because it runs on cache hits.
 */
public final class ImageAccept {
    private static final String AVIF = "image/avif";
    private static final String WEBP = "image/webp";
    private static final String JPEG_XL = "image/jxl";

    /**
     * The suffix of Chrome's Accept header. It is used because image servers are most likely to
     * have been tested with Chrome.
     */
    private static final String OTHERS = ",image/apng,image/svg+xml,image/*,*/*;q=0.8";

    private static final String AVIF_AND_WEBP = AVIF + "," + WEBP + OTHERS;
    private static final String ONLY_AVIF = AVIF + OTHERS;
    private static final String ONLY_WEBP = WEBP + OTHERS;

    private ImageAccept() {}

    /**
     * Replaces a browser's Accept header with a standard value that depends only on whether it
     * lists AVIF and WebP. Other values are returned unchanged, because an API client may depend on
     * its exact preferences.
     */
    static String normalized(String accept) {
        boolean prefersModernFormat =
                accept.startsWith(AVIF) || accept.startsWith(WEBP) || accept.startsWith(JPEG_XL);
        if (!prefersModernFormat || accept.equals(AVIF_AND_WEBP) || !isFromBrowser(accept)) {
            return accept;
        }
        if (lists(accept, AVIF)) {
            return lists(accept, WEBP) ? AVIF_AND_WEBP : ONLY_AVIF;
        }
        return lists(accept, WEBP) ? ONLY_WEBP : accept;
    }

    /**
     * Returns whether a header accepts every type, names only image formats, and gives a lower
     * weight only to wildcards.
     */
    private static boolean isFromBrowser(String accept) {
        boolean acceptsAll = false;
        int end;
        for (int next = 0; next < accept.length(); next = end + 1) {
            int start = accept.charAt(next) == ' ' ? next + 1 : next;
            end = Tokens.indexOf(accept, ',', start, accept.length());
            int typeEnd = Tokens.indexOf(accept, ';', start, end);
            boolean isUsual =
                    accept.startsWith("/*", typeEnd - 2)
                            ? AcceptEncoding.weight(accept, typeEnd, end) > 0
                            : typeEnd == end && accept.startsWith("image/", start);
            if (!isUsual) {
                return false;
            }
            acceptsAll |= accept.startsWith("*/*", start);
        }
        return acceptsAll;
    }

    /** Returns whether a header names a type without a weight, as browsers do. */
    public static boolean lists(String accept, String type) {
        int at = accept.indexOf(type);
        int end = at + type.length();
        return at >= 0 && (end == accept.length() || accept.charAt(end) == ',');
    }
}
