package io.neurocache.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Payload;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.StableLog;
import io.neurocache.raft.store.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that keeps the last command, on a disk that may be full. This class is not
 * thread-safe.
 */
final class OneValue implements StateMachine {
    private ByteString value = ByteString.EMPTY;
    private long appliedIndex;
    private boolean isFull;

    void setFull(boolean full) {
        isFull = full;
    }

    ByteString value() {
        return value;
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public void apply(Entry entry, @Nullable PendingOperation own) {
        if (entry.payload() instanceof Payload.Command(ByteString command)) {
            if (isFull) {
                throw new UncheckedIOException(new IOException("no space left on device"));
            }
            value = command;
        }
        appliedIndex = entry.index();
        if (own instanceof Confirmation request) {
            request.confirmed(entry.index());
        }
    }

    @Override
    public void open(StableLog log, SnapshotStore snapshots) {
        assertThat(log.lastIndex()).as("the log is always empty at first").isZero();
    }

    @Override
    public Frozen freeze() {
        ByteString frozen = value;
        return new Frozen() {
            @Override
            public void write(SnapshotMeta meta, OutputStream out) throws IOException {
                out.write(frozen.array());
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Runnable load(SnapshotStore snapshots) {
        throw new UnsupportedOperationException("no snapshots");
    }

    @Override
    public void releaseReplaced() {
        throw new UnsupportedOperationException("no snapshots");
    }

    @Override
    public void close(SnapshotMeta kept) {}
}
