package io.neurocache.cluster.admin;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * The bytes that visitors did not have to download, because a node sent them a smaller body than
 * the origin's. No byte counts twice, and only bodies that were sent completely count.
 *
 * @param compression the bytes saved against the body as the origin sent it
 * @param deltas the further bytes saved against the compressed copy
 * @param images the bytes saved against JPEG and PNG files
 */
public record BodySavings(long compression, long deltas, long images) {
    /** The savings of responses that were all sent unchanged. */
    public static final BodySavings NONE = new BodySavings(0, 0, 0);

    /** Returns the sum of these savings and {@code other}. */
    public BodySavings plus(BodySavings other) {
        return new BodySavings(
                compression + other.compression, deltas + other.deltas, images + other.images);
    }

    /** Returns what has been saved since the earlier total {@code other}. */
    public BodySavings minus(BodySavings other) {
        return new BodySavings(
                compression - other.compression, deltas - other.deltas, images - other.images);
    }

    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public long total() {
        return compression + deltas + images;
    }
}
