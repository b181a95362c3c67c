package io.neurocache.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The outcome of a request: why it failed, or the index at which it succeeded. */
record Outcome(long id, long index, @Nullable ErrorReply error) {
    /** A request that adds its outcome to a collection. */
    record Request(long id, long deadlineNanos, Collection<Outcome> outcomes)
            implements Confirmation {
        @Override
        public void confirmed(long index) {
            outcomes.add(new Outcome(id, index, null));
        }

        @Override
        public void failed(ErrorReply reason) {
            outcomes.add(new Outcome(id, 0, reason));
        }
    }

    static Outcome succeeded(long id, long index) {
        return new Outcome(id, index, null);
    }

    boolean isSuccess() {
        return error == null;
    }

    void assertFailed(ErrorCode code, String text) {
        assertNotNull(error, "it succeeded");
        assertEquals(code, error.code(), error.message());
        assertThat(error.message()).contains(text);
    }
}
