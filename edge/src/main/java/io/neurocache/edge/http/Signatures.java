package io.neurocache.edge.http;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Detects signed requests. The node normalizes request headers when it fetches a response for the
 * cache, which could invalidate a signature.
 */
public final class Signatures {
    /**
     * Distinguishes a signature in Authorization from a plain token or password. A signature has
     * either parameters or a key name followed by a colon.
     */
    private static final Pattern PARAMETERS = Pattern.compile("[:,]|=[^=]");

    /** Matches the names of headers that normalization may change or remove. */
    private static final Pattern CHANGED =
            Pattern.compile("accept-|content-|digest|range|if-", Pattern.CASE_INSENSITIVE);

    private Signatures() {}

    /**
     * Returns whether normalizing the request could break its signature. This is assumed for any
     * signature in the Authorization header. ActivityPub signatures, RFC 9421 signatures and
     * presigned URLs count only if they cover a header that normalization may change.
     */
    public static boolean isSigned(RequestHead request) {
        Fields fields = request.fields();
        int presigned = request.target().indexOf("-SignedHeaders=");
        return has(fields.first("Authorization"), PARAMETERS)
                || has(fields.first("Signature"), CHANGED)
                || has(fields.combined("Signature-Input"), CHANGED)
                || (presigned >= 0 && has(request.target().substring(presigned), CHANGED));
    }

    private static boolean has(@Nullable String text, Pattern part) {
        return text != null && part.matcher(text).find();
    }
}
