package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a running node tells the operator about a folder. */
class FolderIT {
    @TempDir Path folder;

    @Test
    @Tag("long")
    void theRuleFilesOfAStaticHostCauseOneWarning() throws Exception {
        Path site = Files.createDirectory(folder.resolve("site"));
        Files.writeString(site.resolve("_redirects"), "/company /about 301");
        Files.writeString(site.resolve("_headers"), "/*\n  X-Frame-Options: DENY");
        Path origins =
                Files.writeString(
                        folder.resolve("origins.yaml"),
                        "listen: []\nsites: [{ hosts: '*', origin: ./site }]");
        Path data = folder.resolve("data");
        try (NeurodProcess node =
                NeurodProcess.start(data, "--slab-size", "16m", "--origins", origins.toString())) {
            node.await(() -> node.log().contains("_redirects and _headers"), "the node warns");
            assertThat(node.get("/_redirects").statusCode()).isEqualTo(404);
            node.neuroctl(data, 0, "config", "reload");
            node.stop();
            assertThat(node.log()).containsOnlyOnce("_redirects").contains("guides/folder.md");
        }
    }
}
