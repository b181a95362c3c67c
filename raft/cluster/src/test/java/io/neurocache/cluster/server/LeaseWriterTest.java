package io.neurocache.cluster.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class LeaseWriterTest {
    @Test
    void aRequestWaitsUntilTheLatestLeaseIsSaved() {
        MemoryLeaseStore store = new MemoryLeaseStore();
        List<Runnable> worker = new ArrayList<>();
        List<Long> savedWhenSent = new ArrayList<>();
        LeaseWriter writer = new LeaseWriter(store, worker::add, Runnable::run);
        writer.save(new LeaseStore.Saved(0, 0, 1, 1));
        writer.save(new LeaseStore.Saved(0, 0, 2, 1));
        writer.afterSaving(() -> savedWhenSent.add(Objects.requireNonNull(store.load()).index()));
        assertThat(savedWhenSent).isEmpty();
        assertThat(worker).hasSize(1);

        worker.getFirst().run();
        assertThat(savedWhenSent).containsExactly(2L);
    }
}
