package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.neurocache.base.FetchCost;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.OriginRules;
import io.neurocache.edge.model.config.OriginSite;
import io.neurocache.edge.model.config.StaticSite;
import io.neurocache.edge.testing.ClientOptions;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualOriginPool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * An origin with {@code max-requests} and a pool that calls it, both in virtual time. The origin
 * keeps working if its connection closes. The target of a request selects what it does:
 *
 * <ul>
 *   <li>{@code /work/N} reads the body, works for N milliseconds, and responds.
 *   <li>{@code /early/N} sends its headers first, and then works for N milliseconds.
 *   <li>{@code /file/N} sends a megabyte at once, and the last byte N milliseconds later.
 *   <li>{@code /deaf/N} reads the body only after N milliseconds.
 *   <li>{@code /events}, {@code /grpc} and {@code /socket} start an endless stream.
 * </ul>
 */
final class LimitedOrigin implements AutoCloseable {
    static final int CONNECTIONS = 32;
    static final int FILE_BYTES = 1 << 20;

    private static final String OK = "HTTP/1.1 200 OK\r\n";
    private static final Duration MINUTE = Duration.ofMinutes(1);

    final VirtualOriginPool time;
    private final FakeOrigin server = FakeOrigin.inMemory(this::serve);
    private final List<RecordedCall> calls = new ArrayList<>();
    private OriginGroup group;
    private int working;
    private int peak;

    LimitedOrigin(int max) {
        var pooling =
                new OriginOptions.Pooling(
                        CONNECTIONS, CONNECTIONS, 1024, Duration.ofSeconds(10), MINUTE, MINUTE);
        time = new VirtualOriginPool(ClientOptions.with(OriginOptions.defaults(), pooling));
        group = limitTo(max);
    }

    /** Activates a configuration with the given limit. */
    OriginGroup limitTo(int max) {
        var rules =
                new OriginRules(
                        OriginRules.Balance.FIRST,
                        List.of(),
                        max,
                        MINUTE,
                        null,
                        StaticSite.OFF,
                        OriginRules.Http2.OFF,
                        FetchCost.DEFAULT,
                        /* showsMaintenance= */ false);
        group =
                new OriginGroup(
                        List.of(server.address()), MINUTE, MINUTE, "", rules, OriginSite.NONE);
        time.pool().configure(List.of(group));
        return group;
    }

    private void serve(Conversation with) throws IOException {
        for (var head = with.nextHead(); head != null; head = with.nextHead()) {
            String[] words = head.target().split("/", -1);
            Duration delay = Duration.ofMillis(words.length > 2 ? Long.parseLong(words[2]) : 0);
            if (words[1].equals("deaf")) {
                with.pause(delay);
            }
            with.readBody(head);
            switch (words[1]) {
                case "camera" -> with.send(OK + "Content-Type: multipart/x-mixed-replace\r\n\r\n");
                case "events" -> with.send(OK + "Content-Type: text/event-stream\r\n\r\n");
                case "grpc" -> with.send(OK + "Content-Type: application/grpc+proto\r\n\r\n");
                case "socket" ->
                        with.send(
                                "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\n"
                                        + "Upgrade: websocket\r\n\r\n");
                case "early" -> {
                    with.send(OK + "Transfer-Encoding: chunked\r\n\r\n1\r\no\r\n");
                    work(with, delay);
                    with.send("1\r\nk\r\n0\r\n\r\n");
                }
                case "file" -> {
                    with.send(OK + "Content-Length: " + (FILE_BYTES + 1) + "\r\n\r\n");
                    with.send(new byte[FILE_BYTES]);
                    with.pause(delay);
                    with.send("!");
                }
                default -> {
                    work(with, words[1].equals("deaf") ? Duration.ZERO : delay);
                    with.send(OK + "Content-Length: 2\r\n\r\nok");
                }
            }
            if (words.length == 2) {
                with.awaitEnd();
            }
        }
    }

    private void work(Conversation with, Duration duration) {
        peak = Math.max(peak, ++working);
        with.pause(duration);
        working--;
    }

    /** Returns the most requests on which the origin has worked at once. */
    int peak() {
        return peak;
    }

    /** Returns how many requests the node has refused or aborted. */
    long revoked() {
        OriginStats stats = time.pool().stats(server.address());
        return stats.calls(OriginStats.Result.OVERLOADED) + stats.calls(OriginStats.Result.SHED);
    }

    int openConnections() {
        return server.openConnections();
    }

    RecordedCall get(Object client, String target) {
        RequestHead head =
                target.equals("/socket")
                        ? OriginRig.request("GET", target, "Upgrade", "websocket")
                        : OriginRig.get(target);
        return send(call(client), head, 0);
    }

    /** Starts a download that pauses after each part, until the test resumes it. */
    RecordedCall download(Object client, String target) {
        RecordedCall call = call(client);
        call.onData(data -> {
            data.release();
            call.call().pause();
        });
        return send(call, OriginRig.get(target), 0);
    }

    /** Lets a download run to its end. */
    void hurry(RecordedCall download) {
        download.onData(ByteBuf::release).with(OriginCall::resume);
    }

    /**
     * Starts an upload with its first byte.
     *
     * @param length the length of the body, or -1 to send it in chunks
     */
    RecordedCall upload(Object client, String target, long length) {
        RequestHead head = OriginRig.request("POST", target);
        return send(call(client), head, length).with(to -> to.sendBody(RecordedCall.buffer("x")));
    }

    private RecordedCall call(Object client) {
        return new RecordedCall(time.loop(), time.pool(), group).from(client);
    }

    private RecordedCall send(RecordedCall call, RequestHead head, long length) {
        calls.add(call.send(head, length));
        time.passMillis(0);
        return call;
    }

    /** Returns how many requests would get a slot now, which it finds out by sending them. */
    int freeSlots() {
        List<RecordedCall> probes = new ArrayList<>();
        while (probes.isEmpty() || !probes.getLast().call().isQueued()) {
            probes.add(get("probe", "/work/1"));
        }
        probes.getLast().call().cancel();
        time.passMillis(1);
        return probes.size() - 1;
    }

    @Override
    public void close() {
        try (server;
                time) {
            calls.forEach(call -> call.with(OriginCall::cancel));
            time.passMillis(5000);
        }
    }
}
