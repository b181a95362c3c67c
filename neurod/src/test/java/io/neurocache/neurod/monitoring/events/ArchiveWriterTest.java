package io.neurocache.neurod.monitoring.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.Purge.Target;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveWriterTest {
    @TempDir Path folder;
    private long now = 60_000_000;
    private EventArchive archive;
    private ArchiveWriter writer;

    @BeforeEach
    void open() throws IOException {
        archive = new EventArchive(folder, 1, () -> Instant.ofEpochMilli(now++));
        writer = new ArchiveWriter(archive, 1, () -> Instant.ofEpochMilli(now));
    }

    private void purge(Target target, boolean isLeader, String... names) {
        writer.applied(new Purge(target, List.of(names), false), now, isLeader);
    }

    private List<String> texts() {
        writer.flush();
        return archive.tick().stream().map(EventBody.Archived::text).toList();
    }

    @Test
    void leaderRecordsPurgesAndReceivingNodeRecordsKeys() {
        purge(Target.PREFIX, false, "a/follower");
        purge(Target.KEYS, true, "a/put");
        purge(Target.TAGS, true, "neurocache-url-" + "0".repeat(32));
        purge(Target.PREFIX, true, "//a/img/");
        purge(Target.PREFIX, true, "//a:8080/img/");
        purge(Target.PREFIX, true, "a/img/");
        List<String> keys = List.of("a/1", "a/2", "a/3", "a/4", "a/5", "a/6");
        writer.record(new Purge(Target.KEYS, keys, false), now);
        purge(Target.ALL, true);
        assertEquals(
                List.of(
                        "Purged a/img/**",
                        "Purged a/1, a/2, a/3, a/4 and 2 more",
                        "Purged everything"),
                texts());
    }

    @Test
    void coalescesAPurgeFloodWithoutHidingOtherTargets() {
        for (int i = 0; i < 1_000; i++) {
            purge(Target.TAGS, true, "t" + i);
        }
        now++;
        purge(Target.ALL, true);
        now += 60_000;
        purge(Target.TAGS, true, "later");
        List<String> texts = texts();
        assertEquals(
                List.of(
                        "Purged tag t19",
                        "980 more purges in the same minute",
                        "Purged everything",
                        "Purged tag later"),
                texts.subList(ArchiveWriter.PURGES_PER_MINUTE - 1, texts.size()));
    }

    @Test
    void theSharedEntryOfPurgesCountsAndListsThem() throws Exception {
        for (int i = 0; i < ArchiveWriter.PURGES_PER_MINUTE + 3; i++) {
            purge(Target.TAGS, true, "t" + i);
            texts();
        }
        assertThat(archive.find(Query.of("/?q=tag+t21")).events())
                .extracting(each -> each.text() + ": " + each.note())
                .containsExactly("3 more purges in the same minute: tag t20; tag t21; tag t22");
    }

    @Test
    void aPurgeWithinASiteNamesTheSite() {
        purge(Target.TAGS, true, "neurocache-host:a.test,news", "neurocache-site:default");
        assertEquals(List.of("Purged tag news on a.test, everything on the default site"), texts());
    }

    @Test
    void aPrefixThatIsPurgedAgainIsRecordedAgain() {
        purge(Target.PREFIX, true, "a/img/");
        now += 10_000;
        purge(Target.PREFIX, true, "a/img/");
        assertEquals(List.of("Purged a/img/**", "Purged a/img/**"), texts());
    }

    @Test
    void onlyTheNewLeaderRecordsItsElection() {
        writer.raft(new EventBody.Leader(2, 6, 0));
        writer.raft(new EventBody.Leader(1, 7, 0));
        writer.raft(new EventBody.Member("add", 4, "h:7000", ""));
        writer.raft(new EventBody.Commit(1, 1, 7, "leader"));
        assertEquals(List.of("n1 became leader", "n4 joined"), texts());
    }
}
