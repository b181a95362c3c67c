package io.neurocache.edge.model.config;

import io.neurocache.base.Check;

/**
 * The region and credentials for accessing an S3-compatible bucket.
 *
 * @param region the region to use in request signatures, such as {@code eu-central-1}
 * @param accessKey the ID of the key, or an empty string for a public bucket
 * @param sessionToken the session token for temporary credentials, or an empty string for permanent
 *     credentials
 */
public record S3Access(String region, String accessKey, String secretKey, String sessionToken) {
    public S3Access {
        Check.argument(isWord(region), "the region must be a name such as eu-central-1");
        Check.argument(
                (isWord(accessKey) && isWord(secretKey)) || (accessKey + secretKey).isEmpty(),
                "the S3 credentials are incomplete or malformed");
        Check.argument(
                sessionToken.isEmpty() || isWord(sessionToken),
                "the S3 session token is malformed");
    }

    /** Returns whether there are no credentials, so that requests are sent without a signature. */
    public boolean isPublic() {
        return accessKey.isEmpty();
    }

    private static boolean isWord(String text) {
        return !text.isEmpty() && text.chars().allMatch(c -> c > ' ' && c < 0x7f);
    }

    /** Returns only the region, so that the credentials never end up in a log. */
    @Override
    public String toString() {
        return "S3 in " + region;
    }
}
