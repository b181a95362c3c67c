package io.neurocache.neurod.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.ByteString;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

final class LargeClusterConfigTest {
    private final Map<ByteString, Content> values = new HashMap<>();
    private final ClusterConfig config = new ClusterConfig(new Store(), 1, InstantSource.system());

    @Test
    void theHistoryKeepsFilesThatAreLargerThanAValue() throws Exception {
        String large = "- { path: /old, redirect: /new }\n".repeat(40_000);

        assertThat(config.apply("small", 0)).isPresent();
        assertThat(config.apply(large, 1)).isPresent();
        assertThat(config.apply(large + "#", 2)).isPresent();

        assertThat(config.history().keySet()).containsExactly(3L, 2L, 1L);
        assertThat(config.version(1).orElseThrow().text()).isEqualTo("small");
        assertThat(config.version(2).orElseThrow().text()).isEqualTo(large);
        assertThat(config.version(3).orElseThrow().text()).isEqualTo(large + "#");
        assertThat(config.version(0)).contains(ClusterConfig.Version.NONE);
        assertThat(config.version(4)).isEmpty();
    }

    private final class Store extends FakeClusterAccess {
        @Override
        public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
            switch (request.apply(1)) {
                case KvRequest.Put put -> store(put.key(), put.value());
                case KvRequest.Cas cas -> store(cas.key(), cas.value());
                default -> throw new AssertionError("an unexpected request");
            }
            callback.accept(new Reply.Written(1));
        }

        private void store(ByteString key, ByteString value) {
            assertThat(value.length()).isLessThanOrEqualTo(Limits.MAX_VALUE_BYTES);
            values.put(key, new Content.Value(value));
        }

        @Override
        public void readValue(ByteString key, Consumer<Optional<Content>> callback) {
            callback.accept(Optional.of(values.getOrDefault(key, new Content.Absent())));
        }
    }
}
