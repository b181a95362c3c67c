package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.client.Priority;
import io.neurocache.edge.client.pool.Connector.Sharing;
import io.neurocache.edge.client.pool.PoolPolicy.Relief;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the connection pool's decision tables. */
class PoolPolicyTest {
    private static final int MAX_SLOTS = 4;
    private static final long NOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * A request in a table. Its first letter is its client, and words after a colon give its state.
     * It has had a connection for exactly a second, unless it is {@code young}.
     */
    private record Request(int index, String text) implements Slots.Holder {
        @Override
        public Object client() {
            return text.substring(0, 1);
        }

        @Override
        public Priority priority() {
            if (text.contains("stranger")) {
                return Priority.STRANGER;
            }
            return text.contains("background") ? Priority.BACKGROUND : Priority.VISITOR;
        }

        @Override
        public boolean wasConnectedAt(long nanos) {
            long ageNanos = TimeUnit.SECONDS.toNanos(1) - (text.contains("young") ? 1 : 0);
            return nanos >= NOW_NANOS - ageNanos;
        }

        @Override
        public boolean hasResponse() {
            return text.contains("private") || mayBeShared();
        }

        @Override
        public boolean mayBeShared() {
            return text.contains("shared");
        }

        @Override
        public boolean isHeldUpByClient() {
            return text.contains("paused");
        }
    }

    /**
     * An empty cell stands for all values. Together, the rows cover every combination of inputs.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # free slot | may evict | shared room | sharing     | opening | placement
                    false       | true      |             |             |         | EVICT
                    false       | false     |             |             |         | WAIT
                    true        |           | true        |             |         | SHARE
                    true        |           | false       | EXCLUSIVE   |         | OPEN
                    true        |           | false       | MULTIPLEXED | false   | OPEN
                    true        |           | false       | MULTIPLEXED | true    | WAIT
                    true        |           | false       | SINGLE      |         | WAIT
                    """)
    void choosesThePlacementForARequest(
            boolean hasFreeSlot,
            @Nullable Boolean mayEvict,
            @Nullable Boolean hasRoom,
            @Nullable Sharing sharing,
            @Nullable Boolean isOpening,
            PoolPolicy.Placement expected) {
        for (boolean evict : values(mayEvict)) {
            for (boolean room : values(hasRoom)) {
                for (Sharing kind :
                        sharing == null ? List.of(Sharing.values()) : List.of(sharing)) {
                    for (boolean opening : values(isOpening)) {
                        var offer =
                                new PoolPolicy.Offer(hasFreeSlot, evict, room, kind, () -> opening);
                        assertThat(PoolPolicy.place(offer))
                                .as("%s, opening: %s", offer, opening)
                                .isEqualTo(expected);
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # holders | waiting                  | index of the next
                    a a b b   | a b                      | 0
                    a a a b   | a b b                    | 1
                    a a a b   | a b c d                  | 2
                    a a a a   | a a                      | 0
                    a a a a   | a b:stranger             | 1
                    a a a a   | b:background a           | 1
                    a a a b   | a:background b:background | 1
                    """)
    void theClientWithTheFewestSlotsIsNext(String holders, String waiting, int expected) {
        List<Request> queue = requests(waiting);
        assertThat(PoolPolicy.nextInLine(queue, slots(holders))).isEqualTo(queue.get(expected));
    }

    /**
     * The waiting client is {@code w}. There are four slots, and a client that holds up to two is
     * not considered greedy.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # holders                     | relief
                    a b c d                       | none
                    a a b b                       | none
                    b a a a                       | revoke 1
                    w a a a                       | none
                    w w w w                       | none
                    a:young a a b                 | revoke 1
                    a:young a:young a:young b     | none
                    a:private a a b               | revoke 0
                    a:shared a a b                | stream 0
                    b:paused a a a                | revoke 1
                    a b:young:paused c:paused d   | stream 1
                    a b:young:private c:private d | stream 2
                    w:paused a b c                | none
                    w a:paused b c                | stream 1
                    w w a:paused b                | none
                    """)
    void freesASlotOfAGreedyClientOrASlowRequest(String holders, String expected) {
        String relief =
                switch (PoolPolicy.relieve(slots(holders), "w", MAX_SLOTS, NOW_NANOS)) {
                    case Relief.Revoke(Request holder) -> "revoke " + holder.index();
                    case Relief.Stream(Request holder) -> "stream " + holder.index();
                    case Relief.None() -> "none";
                };
        assertThat(relief).isEqualTo(expected);
    }

    private static List<Boolean> values(@Nullable Boolean cell) {
        return cell == null ? List.of(false, true) : List.of(cell);
    }

    private static List<Request> requests(String cell) {
        String[] words = cell.split(" ", -1);
        return IntStream.range(0, words.length).mapToObj(i -> new Request(i, words[i])).toList();
    }

    private static Slots<Request> slots(String cell) {
        var slots = new Slots<Request>();
        requests(cell).forEach(slots::add);
        return slots;
    }
}
