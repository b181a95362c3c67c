package io.neurocache.edge.http;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes requests whose signature would not survive the form of a shared request. */
public final class Signatures {
    /** What a plain token or password does not have: parameters, or a key's name and a colon. */
    private static final Pattern PARAMETERS = Pattern.compile("[:,]|=[^=]");

    /** The names of fields that a shared request does not have as they came. */
    private static final Pattern CHANGED =
            Pattern.compile("accept-|content-|digest|range|if-", Pattern.CASE_INSENSITIVE);

    private Signatures() {}

    /**
     * Returns whether a request is signed in Authorization, or whether another signature covers a
     * field that would change: that of ActivityPub, of RFC 9421 or of a presigned URL.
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
