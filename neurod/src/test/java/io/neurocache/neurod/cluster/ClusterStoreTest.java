package io.neurocache.neurod.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.cluster.state.TreeTable;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterStoreTest {
    private static final ByteString KEY = ByteString.utf8("key");
    private static final ByteString OURS = ByteString.utf8("ours");

    /** This value is too long to be kept in a session as the result of a compare-and-set. */
    private static final ByteString THEIRS = ByteString.utf8("theirs".repeat(1_000));

    private final ClusterStore store = new ClusterStore(new LostReplies());
    private TreeTable table;
    private KvStateMachine machine;

    /** Loses the first reply to each request, and lets another node write before the retry. */
    private final class LostReplies extends FakeClusterAccess {
        @Override
        public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
            Request sent = request.apply(1);
            apply(sent);
            apply(new KvRequest.Put(2, KEY, THEIRS, WriteId.NONE));
            callback.accept(apply(sent));
        }

        private Reply apply(Request request) {
            return machine.apply(machine.appliedIndex() + 1, request.encoded()).reply();
        }
    }

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        table = TreeTable.create(folder.resolve("tree"));
        machine = new KvStateMachine(table, PurgeHistory.MAX_BYTES, 1);
    }

    @AfterEach
    void close() throws IOException {
        table.close();
    }

    @Test
    void aRetryDoesNotUndoALaterWrite() throws Exception {
        store.write(KEY.text(), OURS);
        assertThat(machine.content(KEY)).isEqualTo(new Content.Value(THEIRS));
        store.delete(KEY.text());
        assertThat(machine.content(KEY)).isEqualTo(new Content.Value(THEIRS));
    }

    @Test
    void aRetriedReplacementReportsTheResultOfItsFirstAttempt() throws Exception {
        assertThat(store.replace(KEY.text(), new Content.Absent(), OURS)).isTrue();
        assertThat(store.replace(KEY.text(), new Content.Absent(), OURS)).isFalse();
    }
}
