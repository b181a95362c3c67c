package io.neurocache.edge.client.files;

import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.rules.ByteRanges;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.Conditional;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.SurrogateControl;
import io.neurocache.edge.model.config.DirectorySettings;
import io.neurocache.edge.model.config.StaticSite;
import java.util.Objects;

/**
 * The status and headers of the response for a file, and the part of the file that is its body.
 *
 * @param offset the position of the body's first byte in the file
 * @param length the number of bytes to send
 */
record FileResponse(ResponseHead head, long offset, long length) {
    static final FileResponse MISSING = bodyless(404, Fields.EMPTY);

    /**
     * A copy of a larger file would save little, and displace responses that are costly to fetch.
     */
    private static final long MAX_CACHED_BYTES = 8 << 20;

    /**
     * Lets a browser use a file at once, and keep it as a dictionary. Unlike {@code immutable}, a
     * name that only looks like a hash costs no more than one outdated view.
     */
    private static final String USABLE_WHILE_REVALIDATING =
            "max-age=0, stale-while-revalidate=31536000";

    /** Evaluates a request's method, preconditions and range. */
    static FileResponse of(RequestHead request, FileVersion file, StaticSite site, long nowMillis) {
        if (!request.isRead()) {
            return bodyless(204, Fields.of("Allow", "GET, HEAD, OPTIONS"));
        }
        var whole = new ResponseHead(200, fields(request, file, site, nowMillis));
        if (file.size() > MAX_CACHED_BYTES && !request.fields().contains("Range")) {
            whole = compressible(request, whole, file.size());
        }
        return switch (Conditional.evaluate(request, whole, Conditional.Role.ORIGIN, nowMillis)) {
            case NOT_MODIFIED -> bodyless(304, Conditional.notModifiedFields(whole.fields()));
            case PRECONDITION_FAILED -> bodyless(412, Fields.of("Content-Length", "0"));
            case PROCEED -> selectRange(request, whole, file.size(), nowMillis);
        };
    }

    private static Fields fields(
            RequestHead request, FileVersion file, StaticSite site, long nowMillis) {
        String name = UrlPath.of(request.target()).literal().replace('?', '_');
        String type =
                Objects.requireNonNullElse(MediaTypes.ofName(name), "application/octet-stream");
        String caching =
                file.size() > MAX_CACHED_BYTES
                        ? "no-store"
                        : "max-age=" + DirectorySettings.LIFETIME.toSeconds();
        boolean hasHash = DictionaryRules.hasHash(name);
        String forNode = ";" + SurrogateControl.DEVICE;
        // The node itself must not adopt the window that is meant for browsers.
        String window = hasHash ? ", stale-while-revalidate=0" + forNode : "";
        Fields.Builder fields =
                Fields.builder()
                        .add("Date", HttpDate.format(nowMillis))
                        .add(
                                "Content-Type",
                                type.startsWith("text/") ? type + "; charset=utf-8" : type)
                        .add("Content-Length", Long.toString(file.size()))
                        .add("ETag", file.tag(nowMillis))
                        .add(
                                "Last-Modified",
                                HttpDate.format(
                                        Math.clamp(file.modified().toEpochMilli(), 0, nowMillis)))
                        .add("Accept-Ranges", "bytes")
                        // Browsers would otherwise estimate a lifetime, and miss the next change.
                        .add("Cache-Control", hasHash ? USABLE_WHILE_REVALIDATING : "no-cache")
                        .add(SurrogateControl.NAME, caching + forNode + window)
                        .add("X-Content-Type-Options", "nosniff");
        if (site.mayHoldUploads() && (type.endsWith("html") || type.endsWith("xml"))) {
            fields.add("Content-Security-Policy", "sandbox");
        }
        return fields.build();
    }

    /** Weakens the entity tag if that lets the node compress a file that it does not store. */
    private static ResponseHead compressible(RequestHead request, ResponseHead whole, long size) {
        return CompressionRules.isCompressibleInPassing(request.fields(), whole, size)
                ? whole.withFields(CompressionRules.withWeakTag(whole.fields()))
                : whole;
    }

    /** Several ranges get the whole file, from which the cache can cut them if it is stored. */
    private static FileResponse selectRange(
            RequestHead request, ResponseHead whole, long size, long nowMillis) {
        return switch (ByteRanges.select(request, whole, size, nowMillis)) {
            case ByteRanges.Single part -> {
                Fields fields =
                        whole.fields().toBuilder()
                                .set("Content-Length", Long.toString(part.length()))
                                .add("Content-Range", ByteRanges.contentRange(part, size))
                                .build();
                yield new FileResponse(new ResponseHead(206, fields), part.first(), part.length());
            }
            case ByteRanges.Unsatisfiable _ ->
                    bodyless(
                            416,
                            Fields.of(
                                    "Content-Length",
                                    "0",
                                    "Content-Range",
                                    ByteRanges.unsatisfiedContentRange(size)));
            case ByteRanges.Whole _, ByteRanges.Multi _ ->
                    new FileResponse(whole, 0, request.method().equals("HEAD") ? 0 : size);
        };
    }

    private static FileResponse bodyless(int status, Fields fields) {
        return new FileResponse(new ResponseHead(status, fields), 0, 0);
    }
}
