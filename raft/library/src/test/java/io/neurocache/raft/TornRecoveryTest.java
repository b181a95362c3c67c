package io.neurocache.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests a server that crashes while it writes the entries of a cluster recovery. */
class TornRecoveryTest {
    private static final long TERM = Recovery.termAfter(1, 1);

    private static Driver start(MemoryLog log) {
        return Driver.of(1, new HardState(TERM, HardState.NONE), log, 1, 2, 3);
    }

    @Test
    void commandsWithoutTheConfigurationAreDiscarded() {
        Driver server = start(MemoryLog.ofTerms(1, 1, TERM, TERM));

        assertThat(server.node.lastIndex()).isEqualTo(2);
        server.receive(new Message.RequestVote(2, 1, TERM + 1, 3, 1, false));
        assertThat(server.node.votedFor()).isEqualTo(2);
    }

    @Test
    void repeatedRecoveryReplacesTheCommandsAndSurvivesARestart() {
        Driver server = start(MemoryLog.ofTerms(1, 1, TERM, TERM, TERM));
        long next = Recovery.termAfter(TERM, 1);
        Recovery recovery =
                new Recovery(next, 2, 1, new TreeSet<>(List.of(1)), Collections.emptySortedMap());

        server.step(
                new Event.RecoveryRequested(
                        Configuration.of(List.of(1)).withRecovery(recovery),
                        List.of(MemoryLog.command("purge"))));
        server.crash();

        assertThat(server.log.terms()).containsExactly(1L, 1L, next, next);
        assertThat(server.node.configuration().recovery()).isEqualTo(recovery);
    }

    @Test
    void entriesOfAnElectedLeaderAreKeptEvenIfItsTermLooksLikeARecovery() {
        MemoryLog log = MemoryLog.ofTerms(1, 1);
        log.write(
                List.of(
                        new Entry(TERM, 3, new Payload.Noop()),
                        new Entry(TERM, 4, MemoryLog.command("put"))));
        assertThat(start(log).node.lastIndex()).isEqualTo(4);

        log.snapshotTaken(new SnapshotMeta(3, TERM, Configuration.of(List.of(1, 2, 3))));
        log.compact(3);
        assertThat(start(log).node.lastIndex()).isEqualTo(4);
    }

    @Test
    void commandsFromAnotherServersRecoveryAreKept() {
        Driver server =
                Driver.of(
                        2,
                        new HardState(TERM + 1, HardState.NONE),
                        MemoryLog.ofTerms(1, TERM),
                        1,
                        2,
                        3);

        assertThat(server.node.lastIndex()).isEqualTo(2);
    }
}
