package io.neurocache.edge.server.codec;

import io.neurocache.edge.http.Field;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestCheck;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.server.limits.ServerLimits;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds a request head from an HTTP/2 or HTTP/3 header section: extracts the pseudo-header fields
 * (RFC 9113 §8.3, RFC 9114 §4.3) and leaves the rest to {@link RequestCheck}. Confined to one
 * request.
 */
public final class StreamHead {
    /** The result of reading a header section. */
    public sealed interface Result {
        /** Returns what could be read of the head. */
        RequestHead head();

        /** A request; {@code length} is its Content-Length, or -1. */
        record Valid(RequestHead head, long length) implements Result {}

        /** A valid request that the server does not accept. */
        record Rejected(RequestHead head, int status, String reason) implements Result {}

        /** Not a valid request: the stream is reset. The head has what could be read. */
        record Malformed(RequestHead head) implements Result {}
    }

    private static final ThreadLocal<@Nullable Field[]> RECENT =
            ThreadLocal.withInitial(() -> new Field[FieldLineCache.SLOTS]);

    private final @Nullable Field[] recent = RECENT.get();
    private final Fields.Builder fields = Fields.builder();
    private @Nullable StringBuilder cookies;
    private @Nullable String method;
    private @Nullable String scheme;
    private @Nullable String authority;
    private @Nullable String path;
    private boolean regularSeen;
    private boolean malformed;

    private StreamHead() {}

    public static Result read(
            Iterable<Map.Entry<CharSequence, CharSequence>> section,
            HttpVersion httpVersion,
            boolean secure,
            ServerLimits limits) {
        StreamHead head = new StreamHead();
        head.readAll(section);
        if (head.malformed || head.method == null || head.scheme == null || head.path == null) {
            return new Result.Malformed(head.asReceived());
        }
        RequestCheck.Received received =
                new RequestCheck.Received(
                        httpVersion,
                        secure ? "https" : "http",
                        head.method,
                        head.path,
                        head.authority == null ? "" : head.authority,
                        head.fields.build());
        return switch (RequestCheck.check(received, limits.toRequestLimits())) {
            case RequestCheck.Rejected(int status, String reason) ->
                    status == 400
                            ? new Result.Malformed(head.asReceived())
                            : new Result.Rejected(head.asReceived(), status, reason);
            case RequestCheck.Accepted accepted -> accepted(accepted);
        };
    }

    private RequestHead asReceived() {
        return new RequestHead(
                Objects.requireNonNullElse(method, ""),
                Objects.requireNonNullElse(scheme, ""),
                Objects.requireNonNullElse(authority, ""),
                Objects.requireNonNullElse(path, ""),
                fields.build());
    }

    private static Result accepted(RequestCheck.Accepted accepted) {
        String expected = accepted.head().fields().combined("expect");
        if (expected != null && !expected.equalsIgnoreCase("100-continue")) {
            return new Result.Rejected(accepted.head(), 417, "the expectation is not supported");
        }
        return new Result.Valid(accepted.head(), accepted.contentLength());
    }

    /** Returns the fields of a trailer section, or null if it has pseudo-header fields. */
    public static @Nullable Fields trailers(
            Iterable<Map.Entry<CharSequence, CharSequence>> section) {
        StreamHead head = new StreamHead();
        head.regularSeen = true;
        head.readAll(section);
        return head.malformed ? null : head.fields.build();
    }

    private void readAll(Iterable<Map.Entry<CharSequence, CharSequence>> section) {
        for (Map.Entry<CharSequence, CharSequence> field : section) {
            String name = field.getKey().toString();
            String value = field.getValue().toString();
            if (name.startsWith(":")) {
                pseudo(name, value);
            } else {
                regularSeen = true;
                regular(name, value);
            }
        }
        if (cookies != null) {
            fields.add("cookie", cookies.toString());
        }
    }

    /**
     * Adds a regular field. Cookies may be split into several fields (RFC 9113 §8.2.3), which are
     * joined here.
     */
    private void regular(String name, String value) {
        if (!name.equals("cookie")) {
            fields.add(recent(name, value));
        } else if (cookies == null) {
            cookies = new StringBuilder(value);
        } else {
            cookies.append("; ").append(value);
        }
    }

    /**
     * Returns a line that was checked before, if there is an equal one. The codec's table returns
     * the same strings for repeated fields, so their hash is known. Credentials are not kept.
     */
    private Field recent(String name, String value) {
        if (name.length() + value.length() > FieldLineCache.MAX_LINE_BYTES
                || name.endsWith("authorization")) {
            return new Field(name, value);
        }
        int slot = (name.hashCode() ^ value.hashCode()) & (recent.length - 1);
        Field line = recent[slot];
        if (line == null || !line.name().equals(name) || !line.value().equals(value)) {
            line = new Field(name, value);
            recent[slot] = line;
        }
        return line;
    }

    private void pseudo(String name, String value) {
        if (regularSeen) {
            malformed = true;
            return;
        }
        switch (name) {
            case ":method" -> method = once(method, value);
            case ":scheme" -> scheme = once(scheme, value);
            case ":authority" -> authority = once(authority, value);
            case ":path" -> path = once(path, value);
            default -> malformed = true;
        }
    }

    private String once(@Nullable String before, String value) {
        malformed |= before != null || value.isEmpty();
        return value;
    }
}
