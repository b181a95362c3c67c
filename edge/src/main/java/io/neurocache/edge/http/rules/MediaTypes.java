package io.neurocache.edge.http.rules;

import io.neurocache.base.ContentKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Maps file extensions to media types for the formats that are common on the web. */
public final class MediaTypes {
    private static final Map<String, String> BY_EXTENSION =
            Map.ofEntries(
                    Map.entry("aac", "audio/aac"),
                    Map.entry("apng", "image/apng"),
                    Map.entry("atom", "application/atom+xml"),
                    Map.entry("avif", "image/avif"),
                    Map.entry("bmp", "image/bmp"),
                    Map.entry("cjs", "text/javascript"),
                    Map.entry("css", "text/css"),
                    Map.entry("csv", "text/csv"),
                    Map.entry("epub", "application/epub+zip"),
                    Map.entry("flac", "audio/flac"),
                    Map.entry("gif", "image/gif"),
                    Map.entry("gz", "application/gzip"),
                    Map.entry("heic", "image/heic"),
                    Map.entry("htm", "text/html"),
                    Map.entry("html", "text/html"),
                    Map.entry("ico", "image/x-icon"),
                    Map.entry("ics", "text/calendar"),
                    Map.entry("jpeg", "image/jpeg"),
                    Map.entry("jpg", "image/jpeg"),
                    Map.entry("js", "text/javascript"),
                    Map.entry("json", "application/json"),
                    Map.entry("jxl", "image/jxl"),
                    Map.entry("m3u8", "application/vnd.apple.mpegurl"),
                    Map.entry("m4a", "audio/mp4"),
                    Map.entry("m4s", "video/iso.segment"),
                    Map.entry("m4v", "video/mp4"),
                    Map.entry("map", "application/json"),
                    Map.entry("md", "text/markdown"),
                    Map.entry("mjs", "text/javascript"),
                    Map.entry("mkv", "video/matroska"),
                    Map.entry("mov", "video/quicktime"),
                    Map.entry("mp3", "audio/mpeg"),
                    Map.entry("mp4", "video/mp4"),
                    Map.entry("mpd", "application/dash+xml"),
                    Map.entry("oga", "audio/ogg"),
                    Map.entry("ogg", "audio/ogg"),
                    Map.entry("ogv", "video/ogg"),
                    Map.entry("opus", "audio/ogg"),
                    Map.entry("otf", "font/otf"),
                    Map.entry("pdf", "application/pdf"),
                    Map.entry("png", "image/png"),
                    Map.entry("rss", "application/rss+xml"),
                    Map.entry("svg", "image/svg+xml"),
                    Map.entry("tif", "image/tiff"),
                    Map.entry("tiff", "image/tiff"),
                    Map.entry("ts", "video/mp2t"),
                    Map.entry("ttf", "font/ttf"),
                    Map.entry("txt", "text/plain"),
                    Map.entry("vtt", "text/vtt"),
                    Map.entry("wasm", "application/wasm"),
                    Map.entry("wav", "audio/wav"),
                    Map.entry("webm", "video/webm"),
                    Map.entry("webmanifest", "application/manifest+json"),
                    Map.entry("webp", "image/webp"),
                    Map.entry("woff", "font/woff"),
                    Map.entry("woff2", "font/woff2"),
                    Map.entry("xhtml", "application/xhtml+xml"),
                    Map.entry("xml", "application/xml"),
                    Map.entry("xsl", "application/xml"),
                    Map.entry("zip", "application/zip"));

    private MediaTypes() {}

    /** Returns whether a response with these headers is an HTML or XHTML page. */
    public static boolean isHtml(Fields response) {
        return ContentKind.ofMediaType(response.first("Content-Type")) == ContentKind.PAGE;
    }

    /**
     * Returns the media type for a path or key, or null if its extension is unknown. Any query
     * string is ignored.
     */
    public static @Nullable String ofName(String name) {
        int query = name.indexOf('?');
        String path = query < 0 ? name : name.substring(0, query);
        int dot = path.lastIndexOf('.');
        return dot <= path.lastIndexOf('/') + 1
                ? null
                : BY_EXTENSION.get(Tokens.lower(path.substring(dot + 1)));
    }

    /**
     * Returns a response's media type in lower case and without parameters, or an empty string if
     * it has none.
     */
    public static String of(Fields response) {
        String type = Objects.requireNonNullElse(response.first("Content-Type"), "");
        return Tokens.lower(
                Tokens.trim(type.substring(0, Tokens.indexOf(type, ';', 0, type.length()))));
    }

    /** Returns whether a response's media type is JSON or a format that is based on JSON. */
    public static boolean isJson(Fields response) {
        return of(response).contains("json");
    }
}
