package io.neurocache.neurod.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the partial responses of htmx and Inertia, whose applications list one header in Vary. */
class FragmentsTest {
    private static final Map<String, String> COMPANIONS =
            Map.of(
                    "HX-Request",
                    "HX-Current-URL https://example.com/%d",
                    "X-Inertia",
                    "X-Requested-With XMLHttpRequest X-Inertia-Version"
                            + " 6b16b94d7c51cbe5b1fa42aac98241d5");

    @TempDir Path folder;

    @ParameterizedTest
    @CsvSource({
        "HX-Request, HX-Request, HX-Target, text/html, 4",
        "HX-Request, HX-Request, HX-Boosted, text/html, 4",
        "HX-Request, HX-Target, HX-Trigger, text/html, 4",
        "HX-Request, HX-Request, HX-Unknown, text/html, 6",
        "HX-Request, HX-Request, Turbo-Frame, text/html, 6",
        "HX-Request, HX-Current-URL, HX-Target, text/html, 7",
        "HX-Request, Accept, HX-Target, text/html, 7",
        "X-Inertia, X-Inertia, X-Inertia-Partial-Data, application/json, 4",
        "X-Inertia, X-Inertia, X-Inertia-Partial-Except, application/json, 4"
    })
    void partsAreCachedAndNeverMixedUp(
            String library, String vary, String selector, String type, int fetches)
            throws IOException {
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(
                                FakeOrigin.each((request, with) -> {
                                    String body =
                                            request.field(library) + " " + request.field(selector);
                                    with.send(
                                            FakeOrigin.lines(
                                                    "HTTP/1.1 200 OK",
                                                    "Cache-Control: public, max-age=600",
                                                    "Content-Type: " + type,
                                                    "Vary: " + vary,
                                                    "Content-Length: " + body.length(),
                                                    "",
                                                    body));
                                }));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            for (int round = 0; round < 2; round++) {
                String common =
                        library
                                + " true "
                                + Objects.requireNonNull(COMPANIONS.get(library))
                                        .replace("%d", "" + round);
                assertThat(rig.get("/list", common.split(" ")).body()).isEqualTo("true null");
                for (String part : List.of("a", "b")) {
                    String[] headers = String.join(" ", common, selector, part).split(" ");
                    assertThat(rig.get("/list", headers).body()).isEqualTo("true " + part);
                }
                assertThat(rig.get("/list").body()).isEqualTo("null null");
            }
            assertThat(origin.requests()).hasSize(fetches);
        }
    }
}
