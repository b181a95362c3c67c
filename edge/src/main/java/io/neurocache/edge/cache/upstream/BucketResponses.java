package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.MediaTypes;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Interprets the responses of a storage bucket and adapts them for browsers. */
final class BucketResponses {
    private static final Pattern ERROR_CODE = Pattern.compile("<Code>([\\w.]{1,64})</Code>");

    /** The only codes with which a denied read can mean that the file is missing or archived. */
    private static final Set<String> OF_MISSING_FILE =
            Set.of("AccessDenied", "NoSuchKey", "InvalidObjectState");

    /** The codes that show a mistake in the configuration in any other error response. */
    private static final Set<String> SETUP_ERRORS =
            Set.of(
                    "NoSuchBucket",
                    "InvalidBucketName",
                    "ExpiredToken",
                    "InvalidToken",
                    "InvalidTokenId",
                    "AuthorizationHeaderMalformed",
                    "InvalidRegionName",
                    "IllegalLocationConstraintException",
                    "PermanentRedirect",
                    "TemporaryRedirect");

    /** Matches the headers that describe the storage, such as an object's owner. */
    private static final Pattern INTERNAL =
            Pattern.compile("(?i)(x-amz|x-goog|x-minio|x-seaweedfs|seaweed)-.*");

    private static final Set<String> FOLDER_TYPES =
            Set.of("application/x-directory", "httpd/unix-directory");

    /** The types that an object gets if its uploader does not choose one. */
    private static final Set<String> UNSET_TYPES =
            Set.of("", "binary/octet-stream", "application/x-www-form-urlencoded");

    /** Some servers keep this label from an upload, although they have decoded its body. */
    private static final String UPLOAD_CODING = "aws-chunked";

    private static final String CONTENT_ENCODING = "Content-Encoding";
    private static final String CONTENT_TYPE = "Content-Type";

    private BucketResponses() {}

    /** Returns whether a response describes a folder instead of a file. */
    static boolean isFolder(ResponseHead response) {
        Fields fields = response.fields();
        // SeaweedFS presents a directory as an empty file with an empty entity tag.
        return FOLDER_TYPES.contains(MediaTypes.of(fields))
                || ("\"\"".equals(fields.first("ETag"))
                        && "0".equals(fields.first("Content-Length")));
    }

    /** Returns the URL that an object's metadata redirects to, or null for an ordinary object. */
    static @Nullable String redirect(ResponseHead response) {
        String location = response.fields().first("x-amz-website-redirect-location");
        // Some servers send an empty header for every object.
        return location == null || location.isEmpty() ? null : location;
    }

    /**
     * Describes an error that only the operator can fix, or returns null for any other error. Each
     * provider has its own codes for a bad key or a suspended account, so every denial of a read
     * counts unless its code can mean a missing file.
     */
    static @Nullable String setupError(
            RequestHead request, ResponseHead response, CharSequence body) {
        Matcher error = ERROR_CODE.matcher(body);
        if (!error.find()) {
            return null;
        }
        String code = error.group(1);
        boolean isDenial = request.isRead() && response.status() >= 401 && response.status() <= 403;
        if (isDenial ? OF_MISSING_FILE.contains(code) : !SETUP_ERRORS.contains(code)) {
            return null;
        }
        String region = response.fields().first("x-amz-bucket-region");
        return "the bucket responded with "
                + code
                + "; check its name, region, keys and account"
                + (region == null ? "" : " (its region is " + Tokens.printable(region) + ")");
    }

    /** Removes the headers that visitors have no use for, and the coding of the object's upload. */
    static Fields withoutInternals(Fields object) {
        Fields fields = object.without(line -> INTERNAL.matcher(line.name()).matches());
        if (!Tokens.has(fields, CONTENT_ENCODING, UPLOAD_CODING)) {
            return fields;
        }
        String codings =
                Tokens.list(fields, CONTENT_ENCODING).stream()
                        .filter(coding -> !coding.equalsIgnoreCase(UPLOAD_CODING))
                        .collect(Collectors.joining(", "));
        Fields.Builder rest = fields.toBuilder().remove(CONTENT_ENCODING);
        return (codings.isEmpty() ? rest : rest.add(CONTENT_ENCODING, codings)).build();
    }

    /**
     * Returns the headers for a file of a static site, with a generic type replaced by the type of
     * the file's extension.
     *
     * @param requested the target that the visitor requested
     * @param file the target of the file that was found for it
     */
    static Fields ofSiteFile(ResponseHead response, String requested, String file) {
        Fields.Builder fields = response.fields().toBuilder();
        String type = MediaTypes.ofName(file);
        if ("text/html".equals(type) && response.fields().contains("ETag")) {
            // Browsers would estimate a lifetime from the date, and miss the next deployment.
            fields.remove("Last-Modified");
        }
        if (response.status() == 304) {
            fields.remove(CONTENT_TYPE);
        } else if (type != null) {
            String stated = MediaTypes.of(response.fields());
            // Applications store uploads as application/octet-stream so that they cannot run
            // scripts.
            boolean mayBeUpload =
                    requested.equals(file) && (type.endsWith("html") || type.endsWith("xml"));
            if (UNSET_TYPES.contains(stated)
                    || (stated.equals("application/octet-stream") && !mayBeUpload)) {
                fields.set(CONTENT_TYPE, type);
            }
        }
        return fields.build();
    }
}
