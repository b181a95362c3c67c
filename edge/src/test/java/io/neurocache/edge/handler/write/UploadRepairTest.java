package io.neurocache.edge.handler.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.model.coherence.ObjectCatalog.Known;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which passes of the upload repair may skip listing the catalog. */
class UploadRepairTest {
    private static final Duration PASS = Duration.ofSeconds(5);
    private static final Known PAGE = new Known("page", 1, List.of(), 0, 0, false);
    private static final Known ORPHAN = new Known("upload", 1, List.of(), 1, 1, false);

    @TempDir Path folder;

    private List<Known> entries = List.of();
    private int listings;

    private VirtualEdge start() throws IOException {
        VirtualEdge rig =
                VirtualEdge.start(folder, Routes.NONE, edge -> new FakeCluster(edge::apply));
        rig.catalog().listWith(this::list);
        return rig;
    }

    private List<Known> list() {
        listings++;
        return entries;
    }

    @Test
    void skipsAnUnchangedCatalogWithoutUploads() throws Exception {
        try (VirtualEdge rig = start()) {
            entries = List.of(PAGE);
            rig.pass(PASS.multipliedBy(10));
            assertThat(listings).isOne();
        }
    }

    @Test
    void examinesANewUploadInEveryFollowingPass() throws Exception {
        try (VirtualEdge rig = start()) {
            rig.pass(PASS.multipliedBy(2));
            entries = List.of(PAGE, ORPHAN);
            rig.cluster().advance();
            for (int i = 0; i < 3; i++) {
                rig.pass(PASS);
                assertThat(rig.edge().uploads().orphaned()).isOne();
            }
        }
    }

    @Test
    void recoversFromAFailedListingThatLookedEmpty() throws Exception {
        try (VirtualEdge rig = start()) {
            rig.pass(PASS);
            assertThat(listings).isOne();
            entries = List.of(ORPHAN);
            rig.pass(Duration.ofMinutes(1));
            assertThat(rig.edge().uploads().orphaned()).isOne();
        }
    }
}
