package io.neurocache.edge.http;

/**
 * The head of a request, independent of the HTTP version.
 *
 * <p>All strings are ISO-8859-1: each char is one byte on the wire, so values are forwarded
 * unchanged.
 *
 * @param method case-sensitive
 * @param scheme {@code http} or {@code https}, lower case
 * @param authority host with an optional port, normalized by {@link RequestCheck}; empty if the
 *     request had none
 * @param target path and query as received, or {@code *}
 * @param fields the field lines, without HTTP/2 pseudo-header fields
 */
public record RequestHead(
        String method, String scheme, String authority, String target, Fields fields) {
    private static final String GRPC = "application/grpc";

    public RequestHead withFields(Fields otherFields) {
        return new RequestHead(method, scheme, authority, target, otherFields);
    }

    /** Returns it with one line for a field, at the end. */
    public RequestHead with(String name, String value) {
        return withFields(fields.toBuilder().set(name, value).build());
    }

    public RequestHead without(String name) {
        return withFields(fields.toBuilder().remove(name).build());
    }

    public RequestHead withMethod(String otherMethod) {
        return new RequestHead(otherMethod, scheme, authority, target, fields);
    }

    public RequestHead withTarget(String otherTarget) {
        return new RequestHead(method, scheme, authority, otherTarget, fields);
    }

    /** Returns whether the method is safe (RFC 9110 §9.2.1). */
    public boolean isSafe() {
        return switch (method) {
            case "GET", "HEAD", "OPTIONS", "TRACE" -> true;
            default -> false;
        };
    }

    /** Returns whether a stored response may be used for this method: GET and HEAD. */
    public boolean isRead() {
        return method.equals("GET") || method.equals("HEAD");
    }

    /**
     * Returns whether this is a gRPC call. It requires HTTP/2, and both sides may be silent between
     * its messages.
     */
    public boolean isGrpc() {
        String type = fields.first("Content-Type");
        int length = GRPC.length();
        return type != null
                && method.equals("POST")
                && type.regionMatches(true, 0, GRPC, 0, length)
                && (type.length() == length || "+; ".indexOf(type.charAt(length)) >= 0);
    }
}
