package io.neurocache.edge.client.files;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.http.rules.MediaTypes;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the source code of PHP scripts. The node cannot run them, and they often contain
 * passwords, so directories and buckets treat them as missing.
 */
public final class PhpSource {
    /** How much of a file is searched for the tag with which a script starts. */
    public static final int START_BYTES = 128;

    /** Matches that tag, which may follow a byte order mark, a shebang line or blank lines. */
    private static final Pattern START =
            Pattern.compile("(?i)(\\xEF\\xBB\\xBF)?(#!.*)?\\s*<\\?(php|=|\\s)");

    /** Matches a PHP extension, even if a copy such as {@code a.php~} has added something to it. */
    private static final Pattern EXTENSION =
            Pattern.compile("(?i)\\.(php[st]?|pht(ml?)?|phar)(bak|old|orig)?(?![a-z])");

    /** The types of files that are only named after a script, as {@code intro.php.html} is. */
    private static final Pattern OTHER_TYPES =
            Pattern.compile(
                    "text/(html|css|javascript)|application/pdf|(audio|font|image|video)/.*");

    private PhpSource() {}

    /** Returns whether a file's name is that of a script, or of a backup or archive of one. */
    public static boolean isName(String name) {
        if (!EXTENSION.matcher(name).find()) {
            return false;
        }
        String type = typeOf(name);
        return type == null || !OTHER_TYPES.matcher(type).matches();
    }

    /**
     * Returns whether a file needs the check in {@link #isStart}, because it is plain text or has
     * an unknown type. That check finds Drupal's modules and copies such as {@code wp-config.bak}.
     */
    public static boolean needsReading(String name) {
        String type = typeOf(name);
        return type == null || type.equals("text/plain");
    }

    /** Returns whether the first {@link #START_BYTES} of a file are those of a script. */
    public static boolean isStart(ByteBuf start) {
        return START.matcher(start.toString(StandardCharsets.ISO_8859_1)).lookingAt();
    }

    private static @Nullable String typeOf(String name) {
        // In a file's name, a question mark does not start a query.
        return MediaTypes.ofName(name.replace('?', '_'));
    }
}
