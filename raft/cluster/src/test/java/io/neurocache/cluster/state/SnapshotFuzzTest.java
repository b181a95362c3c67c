package io.neurocache.cluster.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.store.SnapshotException;
import io.neurocache.testing.ParserLimits;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/**
 * Fuzzes the two inputs of the state machine: snapshots and the commands in the log. Whatever state
 * they lead to, the machine must be able to save it and to continue from the saved copy. A failure
 * here would stop every server of a cluster, and again at each start.
 *
 * <p>An input is an uncompressed snapshot, which may be empty, then a line {@code ---}, and then
 * one command in each line.
 */
@Tag("long")
final class SnapshotFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(1 << 20, 500);
    private static final int MAX_COMMANDS = 32;

    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        String[] parts = new String(input, ISO_8859_1).split("---\n", 2);
        byte[] snapshot = parts[0].getBytes(ISO_8859_1);
        LIMITS.check(snapshot.length, () -> restore(snapshot));
        Rig original = snapshot.length == 0 ? founded() : restore(snapshot);
        if (original == null) {
            return;
        }
        Rig copy = copyOf(original);
        long unusedIndexes = Long.MAX_VALUE - original.machine.appliedIndex();
        String log = parts.length == 2 ? parts[1] : "";
        List<String> commands = log.lines().limit(Math.min(MAX_COMMANDS, unusedIndexes)).toList();
        for (int i = 0; i < commands.size(); i++) {
            ByteString command = ByteString.wrap(commands.get(i).getBytes(ISO_8859_1));
            long index = original.machine.appliedIndex() + 1;
            assertThat(copy.machine.apply(index, command))
                    .isEqualTo(original.machine.apply(index, command));
            if (i == commands.size() / 2) {
                copy = copyOf(copy);
            }
        }
        assertThat(text(copyOf(copy))).isEqualTo(text(original));
    }

    private static Rig founded() {
        Rig rig = new Rig();
        rig.reconfigure(Rig.THREE);
        return rig;
    }

    private static @Nullable Rig restore(byte[] snapshot) throws IOException {
        try {
            return Rig.restored(snapshot);
        } catch (SnapshotException e) {
            assertThat(e).hasMessageStartingWith("the snapshot is corrupt: ");
            return null;
        }
    }

    private static Rig copyOf(Rig rig) throws IOException {
        Rig copy = Rig.restored(rig.snapshot());
        assertThat(text(copy)).isEqualTo(text(rig));
        assertThat(copy.machine.keys()).isNotNegative().isEqualTo(rig.machine.keys());
        return copy;
    }

    private static String text(Rig rig) throws IOException {
        return new String(rig.snapshot(), UTF_8);
    }
}
