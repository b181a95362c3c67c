package io.neurocache.edge.model.config;

import io.neurocache.base.Check;

/**
 * The region and credentials of a private S3-compatible bucket.
 *
 * @param region the region that signatures are for, such as {@code eu-central-1}
 * @param sessionToken for temporary credentials; otherwise empty
 */
public record S3Access(String region, String accessKey, String secretKey, String sessionToken) {
    public S3Access {
        Check.argument(isWord(region), "the region must be a name such as eu-central-1");
        Check.argument(
                isWord(accessKey) && isWord(secretKey),
                "the S3 credentials are incomplete or malformed");
        Check.argument(
                sessionToken.isEmpty() || isWord(sessionToken),
                "the S3 session token is malformed");
    }

    private static boolean isWord(String text) {
        return !text.isEmpty() && text.chars().allMatch(c -> c > ' ' && c < 0x7f);
    }

    /** Returns the region only: credentials must not reach a log. */
    @Override
    public String toString() {
        return "S3 in " + region;
    }
}
