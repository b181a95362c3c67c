package io.neurocache.cluster.state;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.server.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a corrupt key in a branch page cannot damage a snapshot. Such a key directs updates
 * to the wrong leaf, while every entry still matches its checksum.
 */
class CorruptBranchTest {
    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void misdirectedUpdateDoesNotReachASnapshot(boolean isRemoval) throws IOException {
        try (TreeTable table = TreeTable.create(directory.resolve("kv.tree"))) {
            KvStateMachine machine = new KvStateMachine(table, PurgeHistory.MAX_BYTES, 1);
            // The fifth entry splits the leaf at key-4. The new branch is the last page in use.
            for (int i = 1; i <= 5; i++) {
                table.put(entry("key-" + i));
            }
            replaceLast(table.file(), "key-4", "key-5");
            if (isRemoval) {
                table.remove(ByteString.utf8("key-4"));
            } else {
                table.put(entry("key-4"));
            }
            machine.skip(1);

            SnapshotMeta meta = new SnapshotMeta(1, 1, Configuration.of(List.of(1)));
            try (StateMachine.Frozen frozen = machine.freeze()) {
                assertThatThrownBy(() -> frozen.write(meta, OutputStream.nullOutputStream()))
                        .hasMessageContaining("restart the node to repair it");
            }
        }
    }

    private static KvEntry entry(String key) {
        return new KvEntry(ByteString.utf8(key), ByteString.utf8("x".repeat(900)), 1);
    }

    private static void replaceLast(Path path, String text, String replacement) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(Files.readString(path, StandardCharsets.ISO_8859_1).lastIndexOf(text));
            file.writeBytes(replacement);
        }
    }
}
