package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import java.util.Set;

/**
 * Recognizes static files, which are scripts, styles, fonts, images, media and archives.
 *
 * <p>Both the extension and the media type must fit. Many applications answer {@code
 * /account/x.css} with the account page, and many draw a personal image at {@code /avatar}.
 * Documents such as PDF files are not included, because they are often personal.
 */
public final class StaticFiles {
    private static final Set<String> ASSETS =
            words(
                    """
                    js mjs cjs wasm css woff woff2 ttf otf eot
                    apng avif bmp gif heic ico jpeg jpg jxl png svg tif tiff webp
                    """);

    private static final Set<String> DOWNLOADS =
            words(
                    """
                    aac avi flac m4a m4s m4v mkv mov mp3 mp4 mpeg mpg oga ogg ogv opus ts wav webm
                    7z apk bz2 deb dmg gz iso jar rar rpm tar tgz whl xz zip zst
                    """);

    /** The subtypes of {@code text} and {@code application}, without any {@code x-} prefix. */
    private static final Set<String> SUBTYPES =
            words(
                    """
                    javascript ecmascript wasm css vnd.ms-fontobject ogg mp4 octet-stream
                    7z-compressed apple-diskimage bzip2 compressed-tar debian-package gtar-compressed gzip
                    iso9660-image java-archive rar-compressed redhat-package-manager rpm tar xz zip
                    zip-compressed zstd vnd.android.package-archive vnd.debian.binary-package vnd.rar
                    """);

    private static final Set<String> TYPES = words("audio font image video");

    private StaticFiles() {}

    private static Set<String> words(String text) {
        return Set.of(text.strip().split("\\s+"));
    }

    /** Returns whether a response with the given cache key and headers is a static file. */
    public static boolean isStatic(String key, Fields response) {
        return hasExtension(key) && hasType(MediaTypes.of(response));
    }

    /**
     * Returns whether the path of a URL, cache key or request target has the extension of a static
     * file.
     */
    public static boolean hasExtension(String url) {
        String extension = extension(url);
        return ASSETS.contains(extension) || DOWNLOADS.contains(extension);
    }

    /** Returns whether a URL has the extension of a media file or an archive. */
    static boolean isDownload(String url) {
        return DOWNLOADS.contains(extension(url));
    }

    private static String extension(String url) {
        String target = CacheKey.unconditional(url);
        int end = Tokens.indexOf(target, '?', 0, target.length());
        int dot = target.lastIndexOf('.', end);
        return dot > target.lastIndexOf('/', end)
                ? Tokens.lower(target.substring(dot + 1, end))
                : "";
    }

    private static boolean hasType(String type) {
        int slash = type.indexOf('/');
        if (slash < 0) {
            return false;
        }
        String subtype = type.substring(slash + (type.startsWith("/x-", slash) ? 3 : 1));
        return TYPES.contains(type.substring(0, slash))
                || SUBTYPES.contains(subtype)
                || subtype.startsWith("font-");
    }
}
