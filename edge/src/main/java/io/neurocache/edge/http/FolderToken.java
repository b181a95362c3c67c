package io.neurocache.edge.http;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A path segment that grants temporary access to the folder before it, as in {@code
 * /film/expires=SECONDS&signature=HEX/index.m3u8}. Relative URLs inherit the segment, so one link
 * covers a playlist and everything that it lists. This class only parses tokens, and does not
 * verify them.
 *
 * @param folder the part of the URL before the token, which ends with a slash
 * @param expires the time of expiry in seconds since the epoch, as written in the URL
 * @param signature 64 hexadecimal digits
 * @param rest the path within the folder, followed by the query
 */
public record FolderToken(String folder, String expires, String signature, String rest) {
    /** The regular expression for the parameters of a signed link, with a group for each value. */
    public static final String PARAMETERS = "expires=(\\d{1,12})&signature=(\\p{XDigit}{64})";

    private static final Pattern SEGMENT = Pattern.compile("/" + PARAMETERS + "/");

    /** Returns the first token in the path of a URL or request target, or null if there is none. */
    public static @Nullable FolderToken find(String url) {
        if (!url.contains("/expires=")) {
            return null;
        }
        Matcher token = SEGMENT.matcher(url).region(0, Tokens.indexOf(url, '?', 0, url.length()));
        return token.find()
                ? new FolderToken(
                        url.substring(0, token.start() + 1),
                        token.group(1),
                        token.group(2),
                        url.substring(token.end()))
                : null;
    }

    /** Returns a URL or request target without its token, or unchanged if it has none. */
    public static String removeFrom(String url) {
        FolderToken token = find(url);
        return token == null ? url : token.unsigned();
    }

    /** Returns a request without the tokens in its target and in its Referer header. */
    public static RequestHead removeFrom(RequestHead request) {
        RequestHead plain = request.withTarget(removeFrom(request.target()));
        String referrer = request.fields().first("Referer");
        return referrer == null ? plain : plain.with("Referer", removeFrom(referrer));
    }

    /** Returns the URL in which this token was found, without the token. */
    public String unsigned() {
        return folder + rest;
    }

    /** Returns the URL up to the signature. */
    public String signedPart() {
        return folder + "expires=" + expires;
    }

    /**
     * Returns whether a target lies in the folder, however the origin interprets its path. Control
     * characters are rejected because URL parsers drop them, which turns {@code .%09.} into {@code
     * ..}.
     */
    public boolean covers(String target) {
        UrlPath path = UrlPath.of(target);
        return target.startsWith(folder) && !path.isAmbiguous() && !path.mayHaveControlCharacter();
    }

    /** Adds this token to a target that it {@linkplain #covers covers}. */
    public String addTo(String target) {
        return signedPart() + "&signature=" + signature + "/" + target.substring(folder.length());
    }
}
