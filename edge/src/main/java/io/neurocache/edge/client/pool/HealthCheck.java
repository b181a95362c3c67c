package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.config.OriginGroup;

/**
 * A request of the edge's own to one server: for the health path, or {@code HEAD /}. No client has
 * a part in it, so its status can take the server out.
 */
final class HealthCheck implements OriginListener {
    /** Distinguishes checks from client requests in the origin's log. */
    private static final Fields SENDER = Fields.of("User-Agent", "neurocache-health");

    /** Without it, many applications only redirect to https. */
    private static final Fields FOR_SITE =
            SENDER.toBuilder().add("X-Forwarded-Proto", "https").build();

    private final OriginServer server;
    private final OriginGroup group;
    private final OriginServer.Check kind;
    private final boolean hasPath;
    private int status;

    HealthCheck(OriginServer server, OriginServer.Check kind, OriginGroup group) {
        this.kind = kind;
        this.server = server;
        this.group = group;
        this.hasPath = kind.equals(server.path);
    }

    /** Returns whether a status says that a server has no application to pass requests to. */
    static boolean isUnavailable(int status) {
        return status >= 502 && status <= 504;
    }

    RequestHead request() {
        String host = group.site().healthHost();
        return new RequestHead(
                hasPath ? "GET" : "HEAD",
                server.origin.address.tls() ? "https" : "http",
                host,
                hasPath ? group.healthPath() : "/",
                (host.isEmpty() ? SENDER : FOR_SITE)
                        .toBuilder().setAll(group.site().healthFields()).build());
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        status = head.status();
    }

    @Override
    public void data(ByteBuf data) {
        data.release();
    }

    @Override
    public void end(Fields trailers) {
        boolean isError =
                hasPath
                        ? status >= 400
                        : isUnavailable(status) && server.origin.hasAlternatives(group);
        String what = hasPath ? "its health path" : "HEAD /";
        kind.end(isError ? what + " responds with " + status : null);
    }

    @Override
    public void failed(OriginFailure failure) {
        if (failure.kind() == OriginFailure.Kind.OVERLOADED) {
            // Says nothing about the server: clients can fill its queue.
            kind.cancel();
        } else {
            kind.end(hasPath ? failure.detail() : null);
        }
    }
}
