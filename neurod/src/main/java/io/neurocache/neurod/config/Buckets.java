package io.neurocache.neurod.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.S3Access;
import io.neurocache.neurod.config.NamedFile.Purpose;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Completes the settings of an S3 bucket from the variables that the AWS tools use. Each node does
 * this for itself, so the cluster's shared configuration never contains a key.
 */
record Buckets(Map<String, String> environment) {
    static final Buckets OF_PROCESS = new Buckets(System.getenv());

    private static final String SCHEME = "s3://";
    private static final String REGION = "s3-region";
    private static final String DEFAULT_REGION = "us-east-1";

    /// `s3-credentials` is a file in the format of `~/.aws/credentials`, whose first profile
    /// replaces the keys from the environment.
    private static final String CREDENTIALS = "s3-credentials";

    private static final String ACCESS_KEY = "AWS_ACCESS_KEY_ID";
    private static final String SECRET_KEY = "AWS_SECRET_ACCESS_KEY";

    static boolean isS3Url(String origin) {
        return origin.startsWith(SCHEME);
    }

    /**
     * Parses an origin, which may have the form {@code s3://bucket/folder}.
     *
     * @param region the value of {@code s3-region}, or null if it is not set
     * @throws IllegalArgumentException if the origin or one of the variables is invalid
     */
    OriginAddress address(String origin, @Nullable String region) {
        if (!isS3Url(origin)) {
            return OriginAddress.parse(origin);
        }
        Check.argument(
                origin.matches(SCHEME + "\\w[\\w.-]*(/.*)?"),
                "a bucket must be s3://BUCKET[/FOLDER]; set its server in AWS_ENDPOINT_URL");
        return OriginAddress.parse(
                endpoint(regionOrDefault(region)) + "/" + origin.substring(SCHEME.length()));
    }

    private String endpoint(String region) {
        String amazon =
                "https://s3." + region + ".amazonaws.com" + (region.startsWith("cn-") ? ".cn" : "");
        String url = variable("AWS_ENDPOINT_URL_S3", variable("AWS_ENDPOINT_URL", amazon));
        Check.argument(
                url.matches("https?://[^/@?#]+(/.*)?"),
                "AWS_ENDPOINT_URL must be a URL such as https://s3.example.com");
        return url.replaceFirst("/$", "");
    }

    private String regionOrDefault(@Nullable String configured) {
        String region =
                configured == null
                        ? variable("AWS_REGION", variable("AWS_DEFAULT_REGION", DEFAULT_REGION))
                        : configured;
        Check.argument(region.matches("[\\w-]+"), "the region must be a name such as eu-central-1");
        return region;
    }

    private String variable(String name, String otherwise) {
        String value = environment.getOrDefault(name, "");
        return value.isEmpty() ? otherwise : value;
    }

    /** Returns the value of {@code s3-region}, or null if the mapping does not set it. */
    static @Nullable String region(YamlMapping mapping) {
        return mapping.string(REGION, text -> text);
    }

    /**
     * Adds the region and credentials to a rule whose origin is a bucket. Errors are recorded on
     * the mapping.
     *
     * @param key the key under which the mapping lists the rule's origins
     */
    Rule withAccess(Rule rule, YamlMapping mapping, String key) {
        List<Boolean> areS3Urls = mapping.strings(key, Buckets::isS3Url);
        boolean hasS3Url = areS3Urls.contains(true);
        if (!hasS3Url && !mapping.has(REGION)) {
            mapping.requireFor(CREDENTIALS, REGION);
            return rule;
        }
        if (hasS3Url && areS3Urls.contains(false)) {
            mapping.addAtValue(key, "a list of origins must not mix s3:// with other schemes");
        } else if (rule.get(RouteKey.ORIGIN, List.of()).stream()
                .anyMatch(origin -> origin.path().isEmpty())) {
            mapping.addAtKey(
                    REGION, "with s3-region, the origin must name the bucket: https://HOST/BUCKET");
        }
        try {
            String region = regionOrDefault(region(mapping));
            Buckets keys =
                    mapping.has(CREDENTIALS)
                            ? mapping.file(CREDENTIALS, Purpose.CREDENTIALS, Buckets::read)
                            : this;
            S3Access access = keys == null ? null : keys.access(region);
            Check.argument(
                    hasS3Url || access == null || !access.isPublic(),
                    "s3-region requires AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the"
                            + " environment, or s3-credentials");
            return access == null ? rule : rule.with(RouteKey.S3, access);
        } catch (IllegalArgumentException e) {
            mapping.addAtKey(key, String.valueOf(e.getMessage()));
            return rule;
        }
    }

    /**
     * Returns the credentials from the variables. Without any, the bucket is taken to be public.
     *
     * @throws IllegalArgumentException if the credentials are incomplete or malformed
     */
    S3Access access(String region) {
        String accessKey = variable(ACCESS_KEY, "");
        String secretKey = variable(SECRET_KEY, "");
        Check.argument(
                accessKey.isEmpty() == secretKey.isEmpty(),
                ACCESS_KEY + " and " + SECRET_KEY + " must be set together");
        return new S3Access(region, accessKey, secretKey, variable("AWS_SESSION_TOKEN", ""));
    }

    /** Reads the first profile of a file in the format of {@code ~/.aws/credentials}. */
    private static Buckets read(Path file) throws IOException {
        Map<String, String> values = new HashMap<>();
        for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
            int equals = line.indexOf('=');
            if (line.startsWith("[") && !values.isEmpty()) {
                break;
            }
            if (equals > 0 && !line.startsWith("#")) {
                values.put(
                        line.substring(0, equals).strip().toUpperCase(Locale.ROOT),
                        line.substring(equals + 1).strip());
            }
        }
        if (values.getOrDefault(ACCESS_KEY, "").isEmpty() || !values.containsKey(SECRET_KEY)) {
            throw new IOException(
                    file + " must contain aws_access_key_id and aws_secret_access_key");
        }
        var keys = new Buckets(values);
        try {
            // The keys are valid in every region or in none.
            keys.access(DEFAULT_REGION);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        return keys;
    }
}
