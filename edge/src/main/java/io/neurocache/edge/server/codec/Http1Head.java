package io.neurocache.edge.server.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.neurocache.edge.http.HttpDate;
import java.nio.charset.StandardCharsets;

/** Writes HTTP/1.1 response heads as bytes. */
public final class Http1Head {
    private static final byte[][] STATUS_LINES = new byte[600][];

    static {
        for (int status = 100; status < STATUS_LINES.length; status++) {
            String line =
                    "HTTP/1.1 "
                            + status
                            + " "
                            + HttpResponseStatus.valueOf(status).reasonPhrase()
                            + "\r\n";
            STATUS_LINES[status] = line.getBytes(StandardCharsets.ISO_8859_1);
        }
    }

    private Http1Head() {}

    public static byte[] statusLine(int status) {
        return status < STATUS_LINES.length
                ? STATUS_LINES[status]
                : ("HTTP/1.1 " + status + " \r\n").getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns a complete error response, for a request that does not reach the handler. */
    public static ByteBuf errorResponse(ByteBufAllocator alloc, int status, String reason) {
        ByteBuf out = alloc.ioBuffer(256);
        out.writeBytes(statusLine(status));
        ByteBufUtil.writeAscii(
                out,
                "Date: "
                        + HttpDate.format(System.currentTimeMillis())
                        + "\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: "
                        + (reason.length() + 1)
                        + "\r\n\r\n"
                        + reason
                        + "\n");
        return out;
    }
}
