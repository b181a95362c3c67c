package io.neurocache.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.testing.LinearTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SessionMapTest {
    private final SessionMap map = new SessionMap(200, 1);

    @Test
    void keepsNoObjectForTheSessionOfAPurge() {
        String client = "purge " + Long.MIN_VALUE + " " + Integer.MIN_VALUE;
        ClientSession session = new ClientSession();
        session.record(1, new Reply.Written(17));

        map.put(client, session);

        assertThat(map.get(client))
                .isNotSameAs(session)
                .usingRecursiveComparison()
                .isEqualTo(session);
    }

    @Test
    void behavesLikeALinkedHashMapInAccessOrder() {
        // Only the first two can be packed.
        List<String> prefixes = List.of("Aa", "BB", "ü", "x".repeat(40));
        SequencedMap<String, Reply> model = new LinkedHashMap<>(16, .75f, true);
        SplittableRandom random = new SplittableRandom(1);
        for (int index = 1; index <= 10_000; index++) {
            String client = prefixes.get(random.nextInt(prefixes.size())) + random.nextInt(200);
            ClientSession known = map.get(client);
            assertThat(known == null ? null : lastResult(known)).isEqualTo(model.get(client));

            ClientSession session = known == null ? new ClientSession() : known;
            session.record(session.lastSeq() + 1, new Reply.Written(index));
            map.put(client, session);
            model.put(client, new Reply.Written(index));
            if (map.size() > 300) {
                assertThat(map.removeOldest().getKey()).isEqualTo(model.pollFirstEntry().getKey());
            }
        }
        List<Map.Entry<String, Reply>> all = new ArrayList<>();
        map.forEach((client, session) -> all.add(Map.entry(client, lastResult(session))));
        assertThat(all).containsExactlyElementsOf(model.entrySet());
    }

    @Test
    void staysFastIfAllNamesHaveTheSameHashCode() {
        LinearTime.assertLinear(
                "colliding names",
                2048,
                count -> IntStream.range(0, count).mapToObj(SessionMapTest::collidingName).toList(),
                names -> {
                    SessionMap filled = new SessionMap(names.size(), 1);
                    names.forEach(name -> filled.put(name, new ClientSession()));
                });
    }

    /** Writes a number in binary, using two strings with the same hash code as the digits. */
    private static String collidingName(int number) {
        return Integer.toBinaryString(1 << 16 | number).replace("0", "Aa").replace("1", "BB");
    }

    private static Reply lastResult(ClientSession session) {
        return Objects.requireNonNull(session.result(session.lastSeq()));
    }
}
