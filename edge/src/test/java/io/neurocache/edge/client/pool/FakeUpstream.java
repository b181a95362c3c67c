package io.neurocache.edge.client.pool;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.cache.upstream.Upstream;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ByteRanges;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * An upstream without sockets that advances step by step. It has one object, serves ranges of it,
 * and fails on demand. Confined to one thread.
 */
public final class FakeUpstream implements Upstream {
    /** How an upstream behaves. */
    public enum Behavior {
        /** Responds correctly until it fails at the configured byte. */
        HONEST,
        /** Fails before it sends the response head. */
        DEAD,
        /** Responds with 404. */
        EMPTY_HANDED,
        /** Responds to a range request with the whole object. */
        IGNORES_RANGES,
        /** Sends one byte more than announced. */
        SENDS_MORE,
        /** Ends one byte early, as if the body were complete. */
        ENDS_EARLY,
        /** Responds with a range that begins one byte late. */
        MISSES_THE_START,
        /** Rejects every request. */
        REFUSES
    }

    public static final int NEVER = Integer.MAX_VALUE;

    public final List<RequestHead> requests = new ArrayList<>();
    public int cancelled;
    private final String name;
    private final byte[] object;
    private final Behavior behavior;
    private final Fields marks;
    private final boolean announcesLength;
    private final int chunk;

    /** The number of body bytes after which it fails. */
    private final int diesAfter;

    private final Queue<Runnable> steps;

    public FakeUpstream(Spec spec, byte[] object, Fields marks, Queue<Runnable> steps) {
        this.name = spec.name;
        this.behavior = spec.behavior;
        this.announcesLength = spec.announcesLength;
        this.chunk = spec.chunk;
        this.diesAfter = spec.diesAfter;
        this.object = object;
        this.marks = marks;
        this.steps = steps;
    }

    /** The options of an upstream. */
    public record Spec(
            String name, Behavior behavior, int diesAfter, int chunk, boolean announcesLength) {
        public static Spec honest(String name) {
            return new Spec(name, Behavior.HONEST, NEVER, 3, true);
        }

        public static Spec failingUpstreams(String name, int after) {
            return new Spec(name, Behavior.HONEST, after, 3, true);
        }

        public static Spec of(String name, Behavior behavior) {
            return new Spec(name, behavior, NEVER, 3, true);
        }

        public Spec withoutLength() {
            return new Spec(name, behavior, diesAfter, chunk, false);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean accepts(ResponseHead head) {
        return head.status() != 404;
    }

    @Override
    public OriginCall start(RequestHead request, OriginListener listener) {
        if (behavior == Behavior.REFUSES) {
            throw new IllegalArgumentException("not to me");
        }
        requests.add(request);
        Call call = new Call(request, listener);
        steps.add(call::step);
        return call;
    }

    /** One response, with one event per step. */
    private final class Call implements OriginCall {
        private final OriginListener listener;
        private final Queue<Runnable> script = new ArrayDeque<>();
        private boolean paused;
        private boolean over;

        Call(RequestHead request, OriginListener listener) {
            this.listener = listener;
            script(request);
        }

        private void script(RequestHead request) {
            if (behavior == Behavior.DEAD) {
                script.add(() -> fail(Kind.UNREACHABLE));
                return;
            }
            if (behavior == Behavior.EMPTY_HANDED) {
                script.add(() ->
                        listener.head(new ResponseHead(404, Fields.of("Content-Length", "0")), 0));
                script.add(() -> end());
                return;
            }
            ByteRanges.Selection part =
                    behavior == Behavior.IGNORES_RANGES
                            ? new ByteRanges.Whole()
                            : ByteRanges.select(
                                    request, new ResponseHead(200, marks), object.length, 0);
            switch (part) {
                case ByteRanges.Whole _ -> serve(200, 0, object.length);
                case ByteRanges.Single one -> {
                    int skip = behavior == Behavior.MISSES_THE_START && one.length() > 1 ? 1 : 0;
                    serve(206, (int) one.first() + skip, (int) one.last() + 1);
                }
                case ByteRanges.Multi _, ByteRanges.Unsatisfiable _ ->
                        serve(416, object.length, object.length);
            }
        }

        private void serve(int status, int from, int to) {
            Fields.Builder fields = marks.toBuilder();
            if (status == 206) {
                fields.add(
                        "Content-Range",
                        ByteRanges.contentRange(
                                new ByteRanges.Single(from, to - 1), object.length));
            }
            long length = announcesLength || status != 200 ? to - from : -1;
            script.add(() -> listener.head(new ResponseHead(status, fields.build()), length));
            int given = 0;
            int early = behavior == Behavior.ENDS_EARLY ? 1 : 0;
            for (int at = from; at < to - early && given < diesAfter; at += chunk) {
                int size = Math.min(Math.min(chunk, to - early - at), diesAfter - given);
                int start = at;
                script.add(() -> listener.data(Unpooled.copiedBuffer(object, start, size)));
                given += size;
            }
            if (diesAfter != NEVER && given >= Math.min(diesAfter, to - from)) {
                script.add(() -> fail(Kind.TRUNCATED));
            } else {
                if (behavior == Behavior.SENDS_MORE) {
                    script.add(() -> listener.data(Unpooled.copiedBuffer(new byte[] {'!'})));
                }
                script.add(this::end);
            }
        }

        private void end() {
            over = true;
            listener.end(Fields.EMPTY);
        }

        private void fail(Kind kind) {
            over = true;
            listener.failed(new OriginFailure(kind, name, "it died"));
        }

        private void step() {
            if (paused || over) {
                return;
            }
            Runnable event = script.poll();
            if (event != null) {
                event.run();
                steps.add(this::step);
            }
        }

        @Override
        public void pause() {
            paused = true;
        }

        @Override
        public void resume() {
            if (paused) {
                paused = false;
                steps.add(this::step);
            }
        }

        @Override
        public String upstream() {
            return "fake";
        }

        @Override
        public void cancel() {
            over = true;
            cancelled++;
        }

        @Override
        public void sendBody(ByteBuf data) {
            data.release();
        }

        @Override
        public void endBody(Fields trailers) {}

        @Override
        public boolean isWritable() {
            return false;
        }
    }
}
