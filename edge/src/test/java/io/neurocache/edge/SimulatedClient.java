package io.neurocache.edge;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeMap;
import io.netty.util.DefaultAttributeMap;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Visitor;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client that reads at its own pace, may disconnect early, and verifies its response. */
final class SimulatedClient implements Exchange {
    private final EventLoop loop;
    private final SimulatedSite site;
    private final RequestHead request;
    private final int minVersion;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private @Nullable ResponseHead head;
    private @Nullable Listener listener;
    private boolean isStuck;
    private boolean isEnded;
    private boolean isComplete;

    SimulatedClient(EventLoop loop, SimulatedSite site, RequestHead request) {
        this.loop = loop;
        this.site = site;
        this.request = request;
        this.minVersion = site.purgedVersion(request.target());
    }

    boolean isEnded() {
        return isEnded;
    }

    void setStuck(boolean stuck) {
        isStuck = stuck;
        Listener current = listener;
        if (!stuck && !isEnded && head != null && current != null) {
            current.writable();
        }
    }

    /** Disconnects. */
    void leave() {
        if (!isEnded) {
            end(false);
        }
    }

    private void end(boolean complete) {
        isEnded = true;
        isComplete = complete;
        Listener current = listener;
        if (current != null) {
            current.closed(complete);
        }
    }

    // ---- Response verification.

    private void check() {
        ResponseHead got = head;
        assertNotNull(got, "the response has no head");
        String path = request.target();
        byte[] content = body.toByteArray();
        String tag = got.fields().first("ETag");
        switch (got.status()) {
            case 200, 206 -> {
                assertNotNull(tag);
                byte[] whole = site.body(path, tag, minVersion);
                assertNotNull(whole, () -> "got " + tag + " after the purge of " + minVersion);
                if (!request.method().equals("HEAD")) {
                    assertArrayEquals(expected(got, whole), content);
                }
            }
            case 304 -> assertEquals(tag, request.fields().first("If-None-Match"));
            case 302, 416 -> assertEquals(0, content.length);
            default ->
                    assertTrue(
                            got.status() >= 500 && site.hadTrouble(path),
                            () -> "an error without a reason: " + got);
        }
    }

    private static byte[] expected(ResponseHead got, byte[] whole) {
        String range = got.fields().first("Content-Range");
        if (got.status() == 200 || range == null) {
            return whole;
        }
        String[] numbers = range.replaceAll("bytes (\\d+)-(\\d+)/\\d+", "$1 $2").split(" ", -1);
        return Arrays.copyOfRange(
                whole, Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]) + 1);
    }

    // ---- Methods that the edge calls.

    @Override
    public RequestHead request() {
        return request;
    }

    @Override
    public HttpVersion protocol() {
        return HttpVersion.HTTP_1_1;
    }

    @Override
    public Visitor visitor() {
        return new Visitor(remoteAddress().getAddress(), List.of(), request().scheme(), protocol());
    }

    @Override
    public boolean secure() {
        return false;
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    }

    @Override
    public AttributeMap connection() {
        return new DefaultAttributeMap();
    }

    @Override
    public EventLoop eventLoop() {
        return loop;
    }

    @Override
    public long requestBodyLength() {
        return 0;
    }

    @Override
    public void receiveBody(BodyReceiver receiver) {
        receiver.end(Fields.EMPTY);
    }

    @Override
    public void pauseBody() {}

    @Override
    public void resumeBody() {}

    @Override
    public void interim(ResponseHead interim) {
        assertEquals(103, interim.status());
    }

    @Override
    public void respond(ResponseHead response, ByteBuf storedFields, boolean bodyFollows) {
        String lines = storedFields.toString(StandardCharsets.ISO_8859_1);
        storedFields.release();
        if (isEnded) {
            return;
        }
        assertTrue(head == null, "a second response");
        Fields.Builder fields = response.fields().toBuilder();
        lines.lines()
                .forEach(line -> {
                    int colon = line.indexOf(": ");
                    fields.add(line.substring(0, colon), line.substring(colon + 2));
                });
        head = new ResponseHead(response.status(), fields.build());
        if (!bodyFollows) {
            check();
            end(true);
        }
    }

    @Override
    public void writeBody(ByteBuf data) {
        if (!isEnded) {
            assertNotNull(head);
            body.writeBytes(io.netty.buffer.ByteBufUtil.getBytes(data));
        }
        data.release();
    }

    @Override
    public void finish(Fields trailers) {
        if (!isEnded) {
            check();
            end(true);
        }
    }

    @Override
    public void abort(String cause) {
        if (!isEnded) {
            assertTrue(site.hadTrouble(request.target()), "aborted without a reason");
            assertFalse(isComplete);
            end(false);
        }
    }

    @Override
    public boolean isWritable() {
        return !isStuck;
    }

    @Override
    public void setListener(Listener next) {
        listener = next;
        if (isEnded) {
            next.closed(isComplete);
        }
    }
}
