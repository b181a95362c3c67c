package io.neurocache.cluster.server;

import org.jspecify.annotations.Nullable;

/** The lease that a simulated machine keeps between its processes. Single-threaded. */
public final class MemoryLeaseStore implements LeaseStore {
    private @Nullable Saved saved;
    private int saves;

    int saves() {
        return saves;
    }

    @Override
    public @Nullable Saved load() {
        return saved;
    }

    @Override
    public void save(Saved lease) {
        saved = lease;
        saves++;
    }
}
