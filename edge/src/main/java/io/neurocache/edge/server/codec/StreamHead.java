package io.neurocache.edge.server.codec;

import io.neurocache.edge.http.Field;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestCheck;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.server.limits.ServerLimits;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds a request head from an HTTP/2 or HTTP/3 header section: extracts the pseudo-header fields
 * (RFC 9113 §8.3, RFC 9114 §4.3) and leaves the rest to {@link RequestCheck}. Confined to one
 * request.
 */
public final class StreamHead {

    private static final ThreadLocal<@Nullable Field[]> RECENT =
            ThreadLocal.withInitial(() -> new Field[FieldLineCache.SLOTS]);

    private final @Nullable Field[] recent = RECENT.get();
    private final Fields.Builder fields = Fields.builder();
    private @Nullable StringBuilder cookies;
    private String method = "";
    private String scheme = "";
    private String authority = "";
    private String path = "";
    private boolean pseudoSeen;
    private boolean regularSeen;
    private boolean malformed;

    public StreamHead(Iterable<Map.Entry<CharSequence, CharSequence>> section) {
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

    /** Checks the section as a request. Status 400 means that its stream must be reset. */
    public RequestCheck.Result check(HttpVersion version, boolean secure, ServerLimits limits) {
        if (malformed || method.isEmpty() || scheme.isEmpty() || path.isEmpty()) {
            return new RequestCheck.Rejected(400, "the request is malformed");
        }
        return limits.check(version, head(secure ? "https" : "http"));
    }

    /** Returns what could be read of a request that is rejected. */
    public RequestHead asReceived() {
        return head(scheme);
    }

    private RequestHead head(String withScheme) {
        return new RequestHead(method, withScheme, authority, path, fields.build());
    }

    /** Returns the section as trailers, or null if it is not valid as such. */
    public @Nullable Fields trailers() {
        Fields all = fields.build();
        String invalid = all.findName(line -> !line.is(FieldKind.TOKEN) || !line.hasValidValue());
        return pseudoSeen || invalid != null || all.count() > RequestCheck.MAX_FIELD_LINES
                ? null
                : all;
    }

    /** Joins cookies, which may be split into several fields (RFC 9113 §8.2.3). */
    private void regular(String name, String value) {
        if (!name.equals("cookie")) {
            fields.add(recent(name, value));
        } else if (cookies == null) {
            cookies = new StringBuilder(value);
        } else if (!value.isEmpty()) {
            // An empty value would leave a trailing space, which makes the request invalid.
            cookies.append("; ").append(value);
        }
    }

    /**
     * Returns a line that was checked before, if there is an equal one. The codec's table returns
     * the same strings for repeated fields, so their hash is known. Authorization is not kept.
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
        pseudoSeen = true;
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

    private String once(String before, String value) {
        malformed |= !before.isEmpty() || value.isEmpty();
        return value;
    }
}
