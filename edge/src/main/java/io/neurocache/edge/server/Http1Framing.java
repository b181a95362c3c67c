package io.neurocache.edge.server;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestCheck;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.server.Http1Message.Rejected;
import io.neurocache.edge.server.Http1Message.Request;
import java.util.List;

/**
 * Turns a syntactically valid head into a request or a rejection, and evaluates what is specific to
 * HTTP/1.x: {@code Expect} and keep-alive (RFC 9110 §10.1.1, RFC 9112 §9.3). Stateless.
 */
final class Http1Framing {
    private Http1Framing() {}

    static Http1Message of(HeadParser parser, String scheme, ServerLimits limits) {
        boolean version11 = parser.version11();
        RequestCheck.Received received =
                new RequestCheck.Received(
                        version11 ? HttpVersion.HTTP_1_1 : HttpVersion.HTTP_1_0,
                        scheme,
                        parser.method(),
                        parser.target(),
                        "",
                        parser.fields());
        return switch (RequestCheck.check(received, limits.toRequestLimits())) {
            case RequestCheck.Rejected(int status, String reason) -> new Rejected(status, reason);
            case RequestCheck.Accepted accepted -> accepted(accepted, version11);
        };
    }

    private static Http1Message accepted(RequestCheck.Accepted accepted, boolean version11) {
        Fields fields = accepted.head().fields();
        long length = accepted.contentLength();
        String expected = version11 ? fields.combined("Expect") : null;
        if (expected != null && !expected.equalsIgnoreCase("100-continue")) {
            return new Rejected(417, "the expectation is not supported");
        }
        String connection = fields.combined("Connection");
        List<String> options = connection == null ? List.of() : Tokens.list(connection);
        return new Request(
                accepted.head(),
                version11,
                length,
                keepAlive(options, version11),
                expected != null && length != 0,
                version11 && length == 0 && isWebSocket(accepted.head(), options));
    }

    private static boolean keepAlive(List<String> options, boolean version11) {
        return !containsIgnoreCase(options, "close")
                && (version11 || containsIgnoreCase(options, "keep-alive"));
    }

    /**
     * Returns whether the client requests a WebSocket. Other upgrades are ignored, which RFC 9110
     * §7.8 allows: h2c would carry requests to the origin that no route has seen.
     */
    private static boolean isWebSocket(RequestHead head, List<String> options) {
        return containsIgnoreCase(options, "upgrade")
                && head.method().equals("GET")
                && "websocket".equalsIgnoreCase(head.fields().first("Upgrade"));
    }

    private static boolean containsIgnoreCase(List<String> options, String name) {
        for (int i = 0; i < options.size(); i++) {
            if (options.get(i).equalsIgnoreCase(name)) {
                return true;
            }
        }
        return false;
    }
}
