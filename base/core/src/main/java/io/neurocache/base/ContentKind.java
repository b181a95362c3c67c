package io.neurocache.base;

import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A coarse classification of responses by their media type. */
public enum ContentKind {
    /** An HTML document. */
    PAGE,
    /** An image, script, style sheet, font, video or download. */
    FILE,
    /** An API response, feed or playlist, plain text, or a response without a media type. */
    DATA;

    private static final Set<String> FILE_EXTENSIONS =
            Set.of(
                    ("7z apk avi avif bmp bz2 css deb dmg doc docx eot exe flv gif gz ico iso jar"
                         + " jpeg jpg js m4a m4s mjs mov mp3 mp4 mpg ogg otf pdf png ppt pptx ps"
                         + " rar rpm svg swf tar tgz ts ttf wasm wav webm webp woff woff2 xbm xls"
                         + " xlsx xz zip")
                            .split(" "));

    private static final Set<String> DATA_EXTENSIONS =
            Set.of("atom", "csv", "json", "m3u8", "mpd", "rss", "txt", "xml");

    /** Classifies a response by its {@code Content-Type} header, which is null if it is absent. */
    public static ContentKind ofMediaType(@Nullable String contentType) {
        String type =
                contentType == null
                        ? ""
                        : before(contentType, ';').strip().toLowerCase(Locale.ROOT);
        return switch (type) {
            case "text/html", "application/xhtml+xml" -> PAGE;
            case "text/css", "text/javascript", "image/svg+xml" -> FILE;
            default -> isData(type) ? DATA : FILE;
        };
    }

    private static boolean isData(String type) {
        return type.isEmpty()
                || type.startsWith("text/")
                || type.endsWith("json")
                || type.endsWith("xml")
                || type.endsWith("mpegurl");
    }

    /**
     * Guesses the kind from a path's file extension, ignoring any query. This is meant for access
     * logs, which rarely record media types.
     */
    public static ContentKind ofPath(String target) {
        String path = before(target, '?');
        String extension = path.substring(path.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        if (FILE_EXTENSIONS.contains(extension)) {
            return FILE;
        }
        return DATA_EXTENSIONS.contains(extension) ? DATA : PAGE;
    }

    private static String before(String text, char delimiter) {
        int end = text.indexOf(delimiter);
        return end < 0 ? text : text.substring(0, end);
    }
}
