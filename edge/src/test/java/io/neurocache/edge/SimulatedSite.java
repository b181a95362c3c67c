package io.neurocache.edge;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the versions of a site's pages and produces the origin's responses. A page's ETag contains
 * its version and language, and its body is derived from both, so that any response can be
 * verified.
 */
final class SimulatedSite {
    /** The name of the page that is too large for the slab. */
    static final String LARGE = "/large";

    static final List<String> PATHS = List.of("/1", "/2", "/3", "/4", LARGE);
    private static final int LARGE_BYTES = 3 << 20;

    private final Random random;
    private final Map<String, Integer> versions = new HashMap<>();

    /** The version of each page when it was last purged: clients must not get an older one. */
    private final Map<String, Integer> purged = new HashMap<>();

    private final Set<String> troubled = new HashSet<>();

    SimulatedSite(Random random) {
        this.random = random;
    }

    int version(String path) {
        return versions.getOrDefault(path, 1);
    }

    int purgedVersion(String path) {
        return purged.getOrDefault(path, 1);
    }

    void edit(String path) {
        versions.merge(path, 2, (old, _) -> old + 1);
    }

    void purged(String path) {
        purged.put(path, version(path));
    }

    /** Records that something went wrong, so that clients may get errors. */
    void trouble(String path) {
        troubled.add(path);
    }

    boolean hadTrouble(String path) {
        return troubled.contains(path);
    }

    /** An origin response. The array is empty if the response has no body. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record Response(ResponseHead head, byte[] body, boolean hasLength, boolean isStorable) {}

    /** Returns one of the valid responses to a request. */
    Response respond(RequestHead request) {
        Response full = respondToGet(request);
        return request.method().equals("HEAD")
                ? new Response(full.head(), new byte[0], true, false)
                : full;
    }

    private Response respondToGet(RequestHead request) {
        String path = request.target();
        int version = version(path);
        String language = "de".equals(request.fields().first("Accept-Language")) ? "de" : "en";
        String tag = tag(path, version, language);
        int kind = random.nextInt(20);
        if (kind == 0) {
            trouble(path);
            return error(random.nextBoolean() ? 500 : 503);
        }
        if (kind == 1) {
            return new Response(
                    new ResponseHead(302, Fields.of("Location", "/2", "Content-Length", "0")),
                    new byte[0],
                    true,
                    false);
        }
        if (tag.equals(request.fields().first("If-None-Match"))) {
            Fields fields = Fields.of("ETag", tag, "Cache-Control", "max-age=5");
            return new Response(new ResponseHead(304, fields), new byte[0], true, true);
        }
        boolean isStorable = kind > 5;
        String control =
                switch (kind) {
                    case 2, 3 -> "no-store";
                    case 4, 5 -> "private";
                    case 6, 7, 8 -> "max-age=1, stale-while-revalidate=30";
                    case 9, 10, 11 -> "max-age=1, stale-if-error=60";
                    case 12 -> "no-cache";
                    default -> "max-age=60";
                };
        byte[] body = body(path, version, language);
        boolean hasLength = random.nextBoolean() && !path.equals(LARGE);
        Fields.Builder fields =
                Fields.of("ETag", tag, "Cache-Control", control, "Vary", "Accept-Language")
                        .toBuilder();
        String range = request.fields().first("Range");
        if (range != null) {
            int from = Integer.parseInt(range.replaceAll("bytes=(\\d+)-.*", "$1"));
            if (from < body.length) {
                String to = range.substring(range.indexOf('-') + 1);
                int last = to.isEmpty() ? body.length - 1 : Integer.parseInt(to);
                last = Math.min(last, body.length - 1);
                fields.add("Content-Range", "bytes " + from + "-" + last + "/" + body.length);
                byte[] part = java.util.Arrays.copyOfRange(body, from, last + 1);
                return new Response(new ResponseHead(206, fields.build()), part, true, false);
            }
        }
        return new Response(new ResponseHead(200, fields.build()), body, hasLength, isStorable);
    }

    private static Response error(int status) {
        byte[] body = "sorry".getBytes(StandardCharsets.US_ASCII);
        return new Response(new ResponseHead(status, Fields.EMPTY), body, true, false);
    }

    private static String tag(String path, int version, String language) {
        return "\"" + path.substring(1) + "." + version + "." + language + "\"";
    }

    private static byte[] body(String path, int version, String language) {
        String line = path + " " + version + " " + language + "\n";
        int bytes = path.equals(LARGE) ? LARGE_BYTES : 20 + 997 * version % 3000;
        return line.repeat(bytes / line.length() + 1)
                .substring(0, bytes)
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the complete body for an entity tag; null if the page never had that version. */
    byte @Nullable [] body(String path, String tag, int minVersion) {
        String[] parts = tag.replace("\"", "").split("\\.", -1);
        int version = Integer.parseInt(parts[1]);
        return ("/" + parts[0]).equals(path) && version >= minVersion && version <= version(path)
                ? body(path, version, parts[2])
                : null;
    }
}
