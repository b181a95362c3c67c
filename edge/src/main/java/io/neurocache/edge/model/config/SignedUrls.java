package io.neurocache.edge.model.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.Check;
import io.neurocache.base.Sha256;
import io.neurocache.edge.http.FolderToken;
import io.neurocache.edge.http.RequestHead;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Verifies signed URLs against a list of secret keys. A link to one file ends with the query
 * parameters {@code expires=SECONDS} and {@code signature=HEX}, and a link to a folder has them in
 * a {@link FolderToken}. The signature is the HMAC-SHA256 of everything from the host up to {@code
 * &signature}. It covers the exact bytes of the URL, so it is not valid for an equivalent URL that
 * is encoded differently. Only a file's signed text contains a question mark, so one kind of link
 * cannot be turned into the other.
 */
public record SignedUrls(List<String> keys) {
    private static final Pattern END = Pattern.compile("[?&]" + FolderToken.PARAMETERS + "\\z");

    private static final Conditions READ = Conditions.ofMethods(List.of("GET"));

    static SignedUrls read(Mapping from, String key) {
        return new SignedUrls(from.list(key, 8, SignedUrls::key));
    }

    /**
     * Validates a signing key. Short keys are rejected because an attacker could brute-force them
     * offline from a single signed URL.
     */
    private static String key(String text) {
        Check.argument(
                text.length() >= 16,
                "a signing key must be at least 16 characters long; generate one with \"openssl"
                        + " rand -hex 32\"");
        return text;
    }

    /**
     * Returns whether a request is a GET or HEAD for an unexpired URL that is signed with one of
     * the keys.
     *
     * @param request the request as the client sent it, including any folder token
     * @param nowMillis the current time in milliseconds since the epoch
     */
    public boolean permit(RequestHead request, long nowMillis) {
        if (READ.match("", request, null) != Match.CERTAIN) {
            return false;
        }
        String target = request.target();
        FolderToken token = FolderToken.find(target);
        if (token != null) {
            return isFuture(token.expires(), nowMillis)
                    && haveSigned(request.authority(), token)
                    && token.covers(token.unsigned());
        }
        Matcher end = END.matcher(target);
        return isFound(end, target)
                && isFuture(end.group(1), nowMillis)
                && haveSigned(request.authority() + target.substring(0, end.end(1)), end.group(2));
    }

    private static boolean isFuture(String seconds, long nowMillis) {
        return Long.parseLong(seconds) * 1000 > nowMillis;
    }

    /**
     * Returns whether a token was made for this host with one of the keys, even if it has expired.
     */
    boolean haveSigned(String authority, FolderToken token) {
        return haveSigned(authority + token.signedPart(), token.signature());
    }

    private boolean haveSigned(String text, String hexSignature) {
        byte[] signed = text.getBytes(ISO_8859_1);
        byte[] signature = HexFormat.of().parseHex(hexSignature);
        return keys.stream()
                .anyMatch(key ->
                        MessageDigest.isEqual(Sha256.hmac(key.getBytes(UTF_8), signed), signature));
    }

    /**
     * Removes the {@code expires} and {@code signature} parameters from a request target without
     * verifying them.
     */
    static String unsigned(String target) {
        Matcher end = END.matcher(target);
        return isFound(end, target) ? target.substring(0, end.start()) : target;
    }

    private static boolean isFound(Matcher end, String target) {
        int query = target.indexOf('?');
        return query >= 0 && end.find(query);
    }

    @Override
    public String toString() {
        return keys.size() == 1 ? "with 1 key" : "with " + keys.size() + " keys";
    }
}
