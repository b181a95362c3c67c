package io.neurocache.edge.cache.upstream;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.pool.FakeUpstream;
import io.neurocache.edge.client.pool.FakeUpstream.Behavior;
import io.neurocache.edge.client.pool.FakeUpstream.Spec;
import io.neurocache.edge.client.pool.PeerRig;
import io.neurocache.edge.client.pool.RecordingListener;
import io.neurocache.edge.http.Fields;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

/**
 * Checks that the listener gets either the correct bytes or a failure, however the upstreams
 * behave.
 */
class ResumingCallProperties {
    private static final int MAX_BYTES = 40;
    private static final Fields MARKS = Fields.of("ETag", "\"same\"");
    private static final Fields OTHER_MARKS = Fields.of("ETag", "\"other\"");

    /** An upstream, and whether it has a different object. */
    record Actor(Spec spec, boolean other) {}

    @Provide
    Arbitrary<List<Actor>> failingUpstreams() {
        return actors(Arbitraries.just(Behavior.HONEST), Arbitraries.just(false));
    }

    @Provide
    Arbitrary<List<Actor>> anyUpstreams() {
        Arbitrary<Behavior> manners =
                Arbitraries.of(Behavior.class).filter(behavior -> behavior != Behavior.REFUSES);
        return actors(manners, Arbitraries.of(true, false));
    }

    private static Arbitrary<List<Actor>> actors(
            Arbitrary<Behavior> manners, Arbitrary<Boolean> others) {
        Arbitrary<Integer> deaths =
                Arbitraries.integers()
                        .between(0, MAX_BYTES + 1)
                        .injectNull(0.2)
                        .map(after -> after == null ? FakeUpstream.NEVER : after);
        Arbitrary<Integer> chunks = Arbitraries.integers().between(1, 9);
        return Combinators.combine(manners, deaths, chunks, Arbitraries.of(true, false), others)
                .as((behavior, after, chunk, announces, other) ->
                        new Actor(
                                new Spec("s", behavior, after, chunk, announces || lies(behavior)),
                                other))
                .list()
                .ofMinSize(1)
                .ofMaxSize(6);
    }

    @Property
    void hidesAnyNumberOfFailuresBeforeAWorkingUpstream(
            @ForAll("failingUpstreams") List<Actor> actors,
            @ForAll @IntRange(min = 1, max = MAX_BYTES) int length,
            @ForAll long pauses) {
        List<Actor> all = new ArrayList<>(actors);
        all.add(new Actor(Spec.honest("good"), false));
        byte[] object = object(length, 0);
        RecordingListener received = run(all, length, pauses);
        boolean mayMissTheEnd = actors.stream().anyMatch(actor -> !actor.spec().announcesLength());
        if (received.trailers == null && mayMissTheEnd) {
            // All bytes of a body of unknown length arrived, and no upstream can confirm its end.
            assertArrayEquals(object, received.body(), received.detail());
            return;
        }
        assertNotNull(received.trailers, received.detail());
        assertArrayEquals(object, received.body());
    }

    @Property
    void neverDeliversWrongBytes(
            @ForAll("anyUpstreams") List<Actor> actors,
            @ForAll @IntRange(min = 0, max = MAX_BYTES) int length,
            @ForAll long pauses) {
        RecordingListener received = run(actors, length, pauses);
        assertTrue(received.isOver());
        byte[] mine = object(length, 0);
        byte[] others = object(length, 1);
        byte[] body = received.body();
        byte[] expected = isPrefix(body, mine) ? mine : others;
        assertTrue(isPrefix(body, expected), () -> Arrays.toString(body));
        if (received.trailers != null) {
            assertEquals(expected.length, body.length);
        }
    }

    /** Surplus or missing bytes are only detected if the length was announced. */
    private static boolean lies(Behavior behavior) {
        return behavior == Behavior.ENDS_EARLY || behavior == Behavior.SENDS_MORE;
    }

    private static boolean isPrefix(byte[] part, byte[] whole) {
        return part.length <= whole.length
                && Arrays.equals(part, 0, part.length, whole, 0, part.length);
    }

    private static byte[] object(int length, int kind) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) (2 * i + kind);
        }
        return bytes;
    }

    /** Runs all steps, pausing and resuming the call according to the given bits. */
    private static RecordingListener run(List<Actor> actors, int length, long pauses) {
        Queue<Runnable> steps = new ArrayDeque<>();
        List<Upstream> sources = new ArrayList<>();
        for (Actor each : actors) {
            sources.add(
                    new FakeUpstream(
                            each.spec(),
                            object(length, each.other() ? 1 : 0),
                            each.other() ? OTHER_MARKS : MARKS,
                            steps));
        }
        RecordingListener received = new RecordingListener();
        OriginCall call = ResumingCall.start(sources, PeerRig.get("/a"), received);
        for (int turn = 0; !received.isOver() && turn < 10_000; turn++) {
            if ((pauses >>> (turn % 64) & 1) == 1) {
                call.pause();
            } else {
                call.resume();
            }
            if (steps.isEmpty()) {
                call.resume();
            }
            Runnable step = steps.poll();
            if (step != null) {
                step.run();
            }
        }
        return received;
    }
}
