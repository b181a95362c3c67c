package io.neurocache.neurod.acme;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.neurod.cluster.FakeClusterAccess;
import io.neurocache.raft.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class SealedStoreTest {
    @Test
    void requestsForChallengesCannotFillTheQueueOfRaft() {
        List<Consumer<Optional<Content>>> queue = new ArrayList<>();
        var store =
                new SealedStore(
                        new FakeClusterAccess() {
                            @Override
                            public void readValue(
                                    ByteString key, Consumer<Optional<Content>> callback) {
                                queue.add(callback);
                            }
                        });
        List<String> answers = new ArrayList<>();

        for (int i = 0; i <= SealedStore.MAX_FINDS; i++) {
            store.find("challenge", answers::add);
        }
        assertEquals(SealedStore.MAX_FINDS, queue.size());
        assertEquals(List.of(""), answers);

        queue.removeFirst().accept(Optional.empty());
        store.find("challenge", answers::add);
        assertEquals(SealedStore.MAX_FINDS, queue.size());
    }
}
